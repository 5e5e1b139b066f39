import Basics

/// Who a broker is to NameServers and clients (protocol.md 2.4, 6.1).
package struct BrokerIdentity: Hashable, Sendable {
    /// The cluster's name. Default `DefaultCluster`, as RocketMQ's.
    package var cluster: String
    /// The replica group's name: master and slaves share it.
    package var name: String
    /// 0 is the master, above 0 a slave.
    package var brokerID: Int64
    /// Where clients reach it.
    package var address: Address
    /// The zone of the replica group; nil leaves the field out.
    package var zone: String?
    /// What it sends as enableActingMaster; nil makes it a 4.9.8 broker (`release`), which knows no such field. Default false.
    package var enableActingMaster: Bool?
    /// After how long a silence the NameServers shall drop it; nil leaves the field out, which means 120 s.
    package var heartbeatTimeout: Duration?

    /// A broker with the defaults of a RocketMQ 5 broker.
    package init(
        cluster: String = "DefaultCluster", name: String, brokerID: Int64, address: Address, zone: String? = nil,
        enableActingMaster: Bool? = false, heartbeatTimeout: Duration? = nil
    ) {
        self.cluster = cluster
        self.name = name
        self.brokerID = brokerID
        self.address = address
        self.zone = zone
        self.enableActingMaster = enableActingMaster
        self.heartbeatTimeout = heartbeatTimeout
    }

    /// Where slaves would reach a RocketMQ broker: its port + 1. Here it is only told.
    package var haAddress: Address { Address(host: address.host, port: address.port &+ 1) }

    /// Whose brokers it behaves like. Setting it to 4.x takes `enableActingMaster` away.
    package var release: BrokerRelease {
        get { enableActingMaster == nil ? .v4 : .v5 }
        set { enableActingMaster = newValue == .v4 ? nil : enableActingMaster ?? false }
    }

    /// Whether it takes messages from producers.
    package var isMaster: Bool { brokerID == 0 }
}
