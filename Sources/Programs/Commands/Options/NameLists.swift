import Basics
import ClusterView
import NodeStartup
import TerminalText

/// NameServers; one without a port has the usual one.
///
/// - Parameter source: what messages call the list.
func nameServersListed(in text: String, _ source: String) throws -> [Address] {
    try namesListed(in: text).map { try nameServer($0, source) }
}

/// One NameServer.
func nameServer(_ text: String, _ source: String) throws -> Address {
    let address = try address(text, source, defaultPort: 9876)
    guard address.port != 0 else {
        throw failUsage("\(source) '\(printable(text))' has port 0, which cannot be connected to")
    }
    return address
}

/// An address of an option or a variable, which messages call `source`; else exit status 2.
func address(_ text: String, _ source: String, defaultPort: UInt16? = nil) throws -> Address {
    do {
        return try writtenAddress(text, source, defaultPort: defaultPort)
    } catch {
        throw failUsage(error)
    }
}
