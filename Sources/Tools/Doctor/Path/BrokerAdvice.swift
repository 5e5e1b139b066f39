/// The advice for a broker that cannot be reached, which `admin topic create` gives too.
package enum BrokerAdvice {
    package static let correctAddress =
        "correct brokerIP1 and listenPort in its broker.conf and restart it, or map its address in a view"

    package static func fix(for failure: PortFailure) -> String {
        failure.fix(for: "broker").map { "\($0). If the address is wrong, \(correctAddress)" } ?? correctAddress
    }
}
