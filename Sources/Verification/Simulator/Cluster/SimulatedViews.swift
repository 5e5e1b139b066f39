import Basics
import BrokerAgent

/// The gateway in front of a simulated cluster. It forwards `outer-HOST:PORT` to `HOST:PORT`.
enum Gateway {
    /// The port of the view that every node with the trait `views` has.
    static let viewPort: UInt16 = 19_876
    fileprivate static let prefix = "outer-"

    /// The address that clients outside dial for a broker.
    static func outer(_ inner: String) -> String { prefix + inner }

    /// The address that an outer one leads to; nil if the gateway does not forward it.
    static func inner(_ outer: String) -> String? {
        outer.hasPrefix(prefix) ? String(outer.dropFirst(prefix.count)) : nil
    }
}

extension ClusterOptions {
    /// The views in a node's configuration. Each reload switches between a template and a list, and adds or removes a second view.
    func views(afterReloads reloads: Int) -> [AddressView] {
        guard traits.contains(.views) else { return [] }
        var view = AddressView(name: "outside", port: Gateway.viewPort)
        if mapsAll(afterReloads: reloads) {
            view.template = Gateway.prefix + "{host}:{port}"
            return [view]
        }
        for index in 0..<electedBrokers.upperBound where isInView(broker: index, afterReloads: reloads) {
            let broker = identity(ofBroker: index)
            // An id changes its host at an election, so only the address identifies such a broker.
            let key = index < brokers ? "\(broker.name):\(broker.brokerID)" : "\(broker.address)"
            view.addresses[key] = Address(Gateway.outer("\(broker.address)"))
        }
        return [AddressView(name: "empty", port: Gateway.viewPort + 1), view]
    }

    /// Whether the view has a template, and so an outer address for every broker.
    func mapsAll(afterReloads reloads: Int) -> Bool { has(.views, 0) == reloads.isMultiple(of: 2) }

    /// Whether the view has an outer address for the broker. Without a template it lacks one in four.
    func isInView(broker index: Int, afterReloads reloads: Int) -> Bool {
        mapsAll(afterReloads: reloads) || has(.views, 2 * index + 1) || has(.views, 2 * index + 2)
    }
}
