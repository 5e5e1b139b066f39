import Basics
import ClusterView
import NodeReport
import Remoting

/// Writes the list of clients for `/page/client-list` and `/page/clients`.
enum ClientListing {
    /// Topics listed for one client. A proxy or a dashboard looks up thousands.
    static let topicLimit = 20

    /// The clients whose address, language, release, view, consumer groups or topics contain `search`, in any case.
    static func json(_ report: CallerReport, matching search: String, page: ListPage) -> [UInt8] {
        let wanted = SearchText(search)
        let clients = report.clients.filter { client in
            [client.address, client.language, client.release ?? "", client.view ?? ""].contains(where: wanted.matches)
                || client.groups.contains(where: wanted.matches) || client.topics.contains { wanted.matches($0.name) }
        }
        return JSONWriter.object { json in
            page.encode(count: clients.count, to: &json)
            json.member("notes", report.notes)
            json.member("clients", clients[page.range(in: clients.count)]) { add($1, to: &$0) }
        }
    }

    private static func add(_ client: CallerReport.Client, to json: inout JSONWriter) {
        json.object { json in
            json.member("address", client.address)
            json.member("view", client.view)
            if client.isProxy { json.member("isProxy", true) }
            if client.isMonitor { json.member("isMonitor", true) }
            json.member("language", client.language)
            json.member("release", client.release ?? "version \(client.version)")
            json.member("nodes", client.nodes)
            json.member("usesTLS", client.usesTLS)
            json.member("connections", client.connections)
            json.member("groups", client.groups)
            json.member("ageMillis", client.topics.map(\.ageMillis).min() ?? client.ageMillis)
            json.member("topicCount", client.topics.count)
            json.member("topics", client.topics.prefix(topicLimit).map(\.name))
        }
    }
}
