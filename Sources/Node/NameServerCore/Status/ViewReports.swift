// Address views in the node's status, and GET_ROUTE_IN_VIEW (29007), a request of ours: 105 with the ext field `view`.

import Basics
import Remoting

extension NameServer {
    /// For each view, the replicas without an outer address and the outer addresses that lead to the wrong broker.
    public var viewFaults: [(view: AddressView, unmapped: [String], clashes: [String])] {
        if views.isEmpty { return [] }
        let replicas = registry.sortedShownGroups().flatMap { group in
            registry.served(group).included.map {
                (name: registry.text(of: group), id: $0.id, address: $0.address)
            }
        }
        return views.map { view in
            let outer = replicas.map {
                (
                    label: "\($0.name):\($0.id)",
                    address: view.outerAddress(name: $0.name, id: $0.id, advertised: $0.address)
                )
            }
            let clashes = AddressView.clashes(outer.compactMap { one in one.address.map { (one.label, $0) } })
            return (view, outer.filter { $0.address == nil }.map(\.label), clashes)
        }
    }

    /// Adds the member `views`, if there are any.
    func encodeViews(to json: inout JSONWriter) {
        if views.isEmpty { return }
        json.member("views", viewFaults) { json, faults in
            json.object { json in
                json.member("name", faults.view.name)
                json.member("port", faults.view.port)
                json.member("rules", faults.view.rules)
                json.member("unmapped", faults.unmapped)
                json.member("clashes", faults.clashes)
            }
        }
    }
}
