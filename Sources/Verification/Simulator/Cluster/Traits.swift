import Basics
import ClusterSettings
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// Something that a drawn world may have. Each seed has some and lacks the others, so that rare ones meet (swarm testing).
package enum Trait: String, CaseIterable, Sendable {
    // Of the brokers that stay who they are.
    case ownTimeouts, oldBrokers, lightHeartbeats, actingMasters, zones
    // Of nomads: how they register, and what they do.
    case split, compressed, staticTopics, manyTopics, newIdentities, partialReach, silences
    // RocketMQ's settings of the nodes: the opposite of their default.
    case supportActingMaster, orderMessageEnable, returnOrderTopicConfigToBroker, enableAllTopicList, enableTopicList
    case deleteTopicWithBrokerRegistration, notifyMinBrokerIdChanged, needWaitForService
    // Ours.
    case twoWitnesses, gateUnknownTopics
    /// A limit so low that registrations of fifty topics count as large.
    case tightLimits
    /// Nodes list no peers, and find them under one name.
    case discovery
    /// Nothing befalls networks or clocks, so that every answer is known exactly.
    case calm

    // Odd ones (Oddities/).
    /// Nothing goes wrong but incidents, one after the other, each after a calm.
    case drills
    /// A nomad brings hundreds of brokers along for a while.
    case crowds
    /// See `Visit`, `Mistake` and `Tampering`.
    case strangers, mistakes, tampering
    /// Nodes store what requests change of their settings, or know that they cannot.
    case storedSettings
    /// Nodes are asked for too much (37), and for their accounts of themselves (38).
    case refusals, accounts

    // Of failure detection.
    /// Half of the brokers cannot be reached at their listen ports, as behind a NAT.
    case closedPorts
    /// Nodes do not dial brokers.
    case noProbes

    // Of routing (Faults/RoutingChanges.swift).
    /// Nodes have address views.
    case views
    /// Operators drain and undrain brokers.
    case drains
    /// Nodes drain silent brokers.
    case drainAfter
    /// Masters become read-only and writable again, as with `brokerPermission`.
    case readOnlyBrokers
    /// One more group elects its master.
    case roleSwitches
    /// Nodes reload their configuration, with other views each time.
    case reloads
    /// All nodes restart in turn within seconds, and then a broker fails.
    case rollingRestarts
    /// Brokers pause for a little longer than their timeouts.
    case nearMisses
    /// A node and its clients are cut from a broker, which sometimes restarts meanwhile.
    case siteCuts

    // Of the brokers' surroundings.
    /// Firewalls between nodes and brokers reject packets for a while.
    case rejects
    /// Half of the broker groups deny probes, as with ACL 1.0.
    case accessControl
    /// Half of the broker groups belong to another RocketMQ cluster.
    case secondCluster

    /// These are drawn after those of routing, so a run without them is the same in all other respects.
    package static let surroundings: [Trait] = [.rejects, .accessControl, .secondCluster]

    /// These are drawn last and have a schedule of their own, so a run without them is the same in all other respects.
    package static let routing: [Trait] = [
        .views, .drains, .drainAfter, .readOnlyBrokers, .roleSwitches, .reloads, .rollingRestarts, .nearMisses,
        .siteCuts,
    ]

    /// Only one world in six has any of these, and then each with even chances.
    private static let odd: Set<Trait> = [
        .drills, .crowds, .strangers, .mistakes, .tampering, .storedSettings, .refusals, .accounts,
    ]

    /// Whether it is one of those.
    package var isOdd: Bool { Self.odd.contains(self) }

    /// RocketMQ's settings, and what they are where the trait is.
    static let properties: [(trait: Trait, value: Bool)] = [
        (.supportActingMaster, true), (.orderMessageEnable, true), (.returnOrderTopicConfigToBroker, false),
        (.enableAllTopicList, false), (.enableTopicList, false), (.deleteTopicWithBrokerRegistration, true),
        (.notifyMinBrokerIdChanged, true), (.needWaitForService, true),
    ]

    /// Those that change a setting of the nodes.
    fileprivate static let settings = Set(
        properties.map(\.trait) + [
            .twoWitnesses, .gateUnknownTopics,
            .tightLimits, .discovery, .storedSettings, .refusals, .noProbes, .views, .drainAfter,
        ])

    /// One of so many worlds has it; what hides other things is rare.
    fileprivate var rarity: Int {
        switch self {
        case .returnOrderTopicConfigToBroker, .enableAllTopicList, .enableTopicList, .needWaitForService, .discovery: 10
        case .calm, .twoWitnesses, .deleteTopicWithBrokerRegistration, .tightLimits, .manyTopics, .ownTimeouts,
            .lightHeartbeats, .closedPorts, .noProbes, .drainAfter, .rollingRestarts, .nearMisses, .siteCuts, .rejects,
            .accessControl, .secondCluster:
            4
        default: 2
        }
    }

    /// Draws whether a world has it. Tests name seeds for the worlds that they give, so each trait keeps its place in the sequence
    /// of draws, and four places are unused.
    fileprivate func draw(oneIn rarity: Int, _ random: inout SeededGenerator) -> Bool {
        if self == .twoWitnesses { _ = random.next() }
        if [.twoWitnesses, .gateUnknownTopics, .strangers].contains(self) { _ = random.next() }
        return random.below(rarity) == 0
    }
}

extension ClusterOptions {
    /// Lets the seed decide how many brokers there are, 3 to 60 and mostly few, and which traits the world has.
    public mutating func drawWorld() {
        var random = SeededGenerator(seed: seed ^ 0x57_4F52_4C44)
        let last = Trait.routing + Trait.surroundings
        traits = Set(Trait.allCases.filter { !$0.isOdd && !last.contains($0) && $0.draw(oneIn: $0.rarity, &random) })
        // Each piece of a table would delete the others.
        if traits.contains(.deleteTopicWithBrokerRegistration) { traits.remove(.split) }
        brokers = 3 + random.below(random.below(30) == 0 ? 58 : 4)
        nomads = 1 + random.below(4)
        if random.below(6) == 0 { traits.formUnion(Trait.allCases.filter { $0.isOdd && $0.draw(oneIn: 2, &random) }) }
        traits.formUnion(last.filter { random.below($0.rarity) == 0 })
        if traits.contains(.noProbes) { traits.remove(.drainAfter) }
        // Nodes with `refusals` allow two clusters, and the nomads use both.
        if traits.contains(.refusals) { traits.remove(.secondCluster) }
        hasOwnTimeouts = hasOwnTimeouts || traits.contains(.ownTimeouts)
    }

    /// The gossip mode that `hearsay init` writes.
    package static let initMode = GossipMode.protect

    /// Gives the nodes the settings that `hearsay init` writes, except for the mode. Call it after `drawWorld`.
    ///
    /// The brokers and the faults remain those of the seed. `InitSettingsTests` compares the result with a file of `hearsay init`.
    package mutating func useInitSettings() {
        removedTraits.formUnion(traits.intersection(Trait.settings))
        traits.subtract(Trait.settings)
    }

    /// What was drawn, in words.
    public var worldText: String {
        (["\(brokers) brokers", "\(nomads) nomads"] + Trait.allCases.filter(traits.contains).map(\.rawValue)).joined(
            separator: ", ")
    }

    /// Whether one broker, or group, has a trait of its world: every second one has.
    func has(_ trait: Trait, _ number: Int) -> Bool {
        guard traits.contains(trait) else { return false }
        var random = SeededGenerator(
            seed: trait.rawValue.utf8.reduce(seed ^ UInt64(number) << 40) { $0 &* 31 &+ UInt64($1) })
        return random.below(2) == 0
    }

    /// `probes.drainAfter`: below or above the 10 s after which a broker is suspect.
    var drainAfter: Duration? { traits.contains(.drainAfter) ? .seconds(has(.drainAfter, 0) ? 8 : 20) : nil }

    /// Section `nameserver` of a cluster.yaml.
    package var drawnProperties: PropertiesText {
        var text = PropertiesText()
        for (trait, value) in Trait.properties where traits.contains(trait) { text[trait.rawValue] = "\(value)" }
        return text
    }

    /// Applies the traits that are settings of a cluster.yaml.
    func applyTraits(to setup: inout NodeSetup) {
        (setup.probes.enabled, setup.probes.drainAfter) = (!traits.contains(.noProbes), drainAfter)
        if traits.contains(.discovery) {
            setup.gossip.discovery = Address(host: SimulatedNode.commonName, port: SimulatedNode.gossipPort)
        }
        if traits.contains(.twoWitnesses) { setup.gossip.witnesses = 2 }
        setup.gossip.gateUnknownTopics = traits.contains(.gateUnknownTopics)
    }

    /// Applies the traits that no setting can express.
    func applyTraits(to options: inout NodeOptions) {
        if traits.contains(.tightLimits) { options.limits.inlineBodyBytes = 8 << 10 }
        if traits.contains(.refusals) {
            (options.limits.clusters, options.limits.keyValueBytes) = (Refusals.clusters, Refusals.keyValueBytes)
        }
        if traits.contains(.storedSettings) {
            let keys = ["orderMessageEnable": "nodes.orderMessageEnable"]
            options.properties.origin = SettingsOrigin(file: has(.storedSettings, 0) ? "cluster.yaml" : nil, keys: keys)
            if has(.storedSettings, 1) { options.properties.configStorePath = "namesrv.properties" }
        }
    }
}

extension SeededGenerator {
    /// From 0 to one less than the bound.
    mutating func below(_ bound: Int) -> Int { bound <= 1 ? 0 : Int(next() % UInt64(bound)) }

    /// A time between so many seconds.
    mutating func nanoseconds(_ least: Int, _ most: Int) -> Int64 {
        Int64(least * 1_000_000_000 + below((most - least) * 1_000_000_000))
    }

    /// One of them.
    mutating func pick<Element>(_ all: [Element]) -> Element { all[below(all.count)] }
}
