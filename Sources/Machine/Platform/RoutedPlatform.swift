import Basics

/// A platform on which some addresses are reached through others: whoever runs on it dials links and does not know.
///
/// A stream's `remoteAddress` is the one really dialled.
package final class RoutedPlatform: ForwardingPlatform {
    /// Where connections are really made.
    package let base: any Platform
    private let route: (Address) -> Address

    /// - Parameter route: where a connection to an address really goes; asked for each connection.
    package init(_ base: any Platform, route: @escaping (Address) -> Address) {
        (self.base, self.route) = (base, route)
    }

    /// Connects where the address is routed.
    package func connect(
        to address: Address, timeout: Duration, options: StreamOptions, handler: any StreamHandler
    ) -> any ByteStream {
        base.connect(to: route(address), timeout: timeout, options: options, handler: handler)
    }
}
