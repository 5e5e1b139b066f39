import Basics
import Remoting

/// A position in `NameServer.views`, or `mainPort`.
package typealias ViewIndex = Int16

extension ViewIndex {
    /// No view: brokers have the addresses that they advertise.
    package static let mainPort: ViewIndex = -1
}

/// The clients that an answer is for.
struct Audience: Equatable {
    var view = ViewIndex.mainPort
    /// The zone whose brokers they want (protocol.md 2.7); nil for all zones.
    var zone: String?

    /// Whether `other` gets the same brokers or fewer, so that a report about this audience also covers it.
    func includes(_ other: Audience) -> Bool {
        (view == .mainPort || view == other.view) && (zone == nil || zone == other.zone)
    }

    /// Adds the members `view` and `zone`, each if it is set.
    func encode(_ responder: borrowing RouteResponder, to json: inout JSONWriter) {
        json.member("view", responder.name(of: view))
        json.member("zone", zone)
    }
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
