import FailureDetector

/// A copy of what the registry knows about a broker group, without its topics.
struct ServedGroup {
    struct Replica {
        var id: Int64
        var address: String
        /// The failure detector's name for it; nil if its slot has outlived its entry.
        var broker: BrokerID?
        /// Whether the failure detector has excluded it from routes.
        var isExcluded: Bool
        /// Whether it is excluded although nothing shows that its process has ended.
        var mayReturn: Bool
        /// Whether the failure detector has drained it.
        var isSilent: Bool
        var filterServers: [String] = []
    }

    var name: String
    var cluster = ""
    var zone: String?
    /// Whether a slave may act for a missing master.
    var actsAsMaster = false
    /// Ordered by id, excluded ones too.
    var replicas: [Replica] = []

    var master: Replica? { replicas.first { $0.id == 0 } }
    /// The replicas that are not excluded.
    var included: [Replica] { replicas.filter { !$0.isExcluded } }
}
