import ClusterView
import Doctor
import Remoting
import TerminalText

/// Why a topic is not complete.
struct Fault: Error, Hashable {
    /// The broker group or the NameServer, if it is about one.
    var server: String?
    var reason: String
    /// Whether it can end by itself, so that `--wait` tries again.
    var isTemporary = false
    /// Whether the server does not allow or know the request. `--force` then leaves out the check of a spread.
    var isDenied = false

    /// The same fault, where the command cannot do without the request.
    var required: Fault { Fault(server: server, reason: reason, isTemporary: isTemporary) }
    var unchecked: Fault {
        Fault(server: server, reason: "not checked: \(reason)", isTemporary: isTemporary, isDenied: isDenied)
    }

    /// Why a spread stops at a denied check.
    var uncheckedSpread: Fault {
        var fault = unchecked
        fault.reason += ". A spread cannot be undone; allow the request, or add --force to spread without this check"
        return fault
    }

    /// One line for each reason. It names every server, and some of the topics.
    static func lines(_ faults: [String: [Fault]]) -> [String] {
        var topics: [String: [String]] = [:]
        for (topic, faults) in faults {
            for (reason, same) in Dictionary(grouping: faults, by: \.reason) {
                let servers = enumeration(Set(same.compactMap(\.server)).sorted().map(clipped))
                topics[servers.isEmpty ? reason : "\(servers): \(reason)", default: []].append(topic)
            }
        }
        return topics.map { "\(listed($1)): \($0)" }.sorted()
    }
}

extension Fault {
    /// A request that has failed.
    ///
    /// - Parameters:
    ///   - task: completes "cannot".
    ///   - right: what the request needs under ACL 2.0.
    init(_ result: CallResult, at server: String, task: String, right: String = "Get") {
        let denial = Denial(try? result.get(), action: right)
        self.init(
            server: server, reason: "cannot \(task): \(denial?.text ?? clipped(result.reason))",
            isTemporary: result.code == nil || result.code == ResponseCode.systemBusy,
            isDenied: denial != nil || result.code == ResponseCode.requestCodeNotSupported)
    }
}
