import Basics
import Remoting

/// A position in `NameServer.views`, or `mainPort`.
public typealias ViewIndex = Int16

extension ViewIndex {
    /// No view: brokers have the addresses that they advertise.
    public static let mainPort: ViewIndex = -1
}

/// The clients that an answer is for.
struct Audience {
    var view = ViewIndex.mainPort
    /// The zone whose brokers they want (protocol.md 2.7); nil for all zones.
    var zone: String?
}

extension CommandHeader {
    var routeDialect: JSONDialect {
        // Newer clients need not say it, and the field need not be looked for.
        let dialect = JSONDialect(version: version, acceptsStandardOnly: false)
        if case .standard = dialect { return dialect }
        return JSONDialect(
            version: version, acceptsStandardOnly: boolean("acceptStandardJsonOnly") == true)
    }

    /// The zone a client wants its routes cut down to; nil when it did not ask or named a blank one.
    var wantedZone: String? {
        guard boolean("__ZONE_MODE") == true, let zone = string("__ZONE_NAME"),
            zone.contains(where: { !$0.isWhitespace })
        else { return nil }
        return zone
    }
}
