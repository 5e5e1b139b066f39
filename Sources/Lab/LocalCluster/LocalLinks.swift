import Basics
import Platform

/// The proxies between parties of which the first dials the second, and what is done to them. Whoever uses this says what a party is.
package final class LocalLinks<Party: Hashable> {
    private struct Wire {
        var caller: Party
        var callee: Party
        var proxy: LinkProxy
    }

    private var random: SeededGenerator
    /// In the order of their making, so that one seed is one run.
    private var wires: [Wire] = []
    private var conditions: (_ from: Party, _ to: Party) -> ProxyConditions = { _, _ in ProxyConditions() }

    /// - Parameter seed: decides what chance decides.
    package init(seed: UInt64) { random = SeededGenerator(seed: seed) }

    /// Makes the link on which one party dials another, and says where it is to be dialled.
    ///
    /// - Parameters:
    ///   - target: where the callee is. After it has moved, nobody answers any more where it was before.
    ///   - platform: makes the caller's connections.
    ///   - address: where the proxy listens.
    @discardableResult
    package func add(
        _ caller: Party, to callee: Party, at target: Address, on platform: any Platform,
        listeningAt address: Address = Address(host: "127.0.0.1", port: 0)
    ) throws(PlatformError) -> Address {
        let proxy = try LinkProxy(platform: platform, at: address, to: target, seed: random.next())
        if let old = index(caller, callee) {
            wires[old].proxy.close()
            wires[old].proxy = proxy
        } else {
            wires.append(Wire(caller: caller, callee: callee, proxy: proxy))
        }
        applyToProxies()
        return proxy.address
    }

    /// Where one party dials another; nil when there is no such link.
    package func address(_ caller: Party, to callee: Party) -> Address? {
        index(caller, callee).map { wires[$0].proxy.address }
    }

    private func index(_ caller: Party, _ callee: Party) -> Int? {
        wires.firstIndex { $0.caller == caller && $0.callee == callee }
    }

    /// Says how each way treats what is sent on it from now on, also on links that are made later.
    package func apply(_ conditions: @escaping (_ from: Party, _ to: Party) -> ProxyConditions) {
        self.conditions = conditions
        applyToProxies()
    }

    private func applyToProxies() {
        for wire in wires {
            wire.proxy.set(conditions(wire.caller, wire.callee), .toTarget)
            wire.proxy.set(conditions(wire.callee, wire.caller), .toCaller)
        }
    }

    /// The proxies of those pairs that are meant.
    package func proxies(where isMeant: (_ caller: Party, _ callee: Party) -> Bool) -> [LinkProxy] {
        wires.filter { isMeant($0.caller, $0.callee) }.map(\.proxy)
    }

    /// Ends everything.
    package func close() {
        for wire in wires { wire.proxy.close() }
        wires = []
    }
}

/// The arguments of `hearsay serve` that send its probes of a broker through a proxy. A node probes the advertised port at the
/// address that the registration came from, which is that of another proxy.
package func probeDetour(to advertised: Address, through proxy: Address) -> [String] {
    ["--detour", "\(Address(host: "127.0.0.1", port: advertised.port))=\(proxy)"]
}
