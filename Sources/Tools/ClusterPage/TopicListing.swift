import Basics
import ClusterView
import HTTPServer
import Platform
import Remoting

/// Fills the table of `/page/topics` with routes, one batch at a time, and replies with it.
struct TopicListing {
    /// Brokers named for one topic. Further ones are only counted.
    private static let brokerLimit = 3

    let client: ClusterClient
    /// The position of the table's node.
    let node: Int
    let page: ListPage
    let reply: HTTPReply
    let done: () -> Void

    func start(_ search: TopicTable.Search, in source: TopicTable.Source, _ model: ClusterModel?) {
        client.platform.offload { [page] in
            TopicTable(search, in: source, ranking: .init(model), rows: page.range)
        } completion: {
            fill($0)
        }
    }

    private func fill(_ table: TopicTable) {
        let requests = table.nextRequests
        if requests.isEmpty || reply.isVoid {
            reply.send(.json(Self.json(table, page)))
            return done()
        }
        client.call(requests, at: node) { answers in
            client.platform.offload {
                var table = table
                table.take(answers)
                return table
            } completion: {
                fill($0)
            }
        }
    }

    private static func json(_ table: TopicTable, _ page: ListPage) -> [UInt8] {
        JSONWriter.object { json in
            json.member("node", table.node)
            page.encode(count: table.count, to: &json)
            json.member("topics", table.topics.map(\.name))
            json.member("hidden", table.hidden)
            json.member("hasAllClients", table.hasAllClients)
            json.member("hasAllRoutes", table.hasAllRoutes)
            json.member("knownForMillis", table.knownForMillis)
            json.member("notes", table.notes)
            json.member("rows", table.topics) { json, row in
                json.object { json in
                    json.member("name", row.name)
                    if row.isUnhealthy { json.member("isUnhealthy", true) }
                    json.member("brokerCount", row.brokers?.count)
                    json.member("brokers", Array((row.brokers ?? []).prefix(brokerLimit)))
                    json.member("read", row.readQueues)
                    json.member("write", row.writeQueues)
                    json.member("writable", row.writableQueues)
                    json.member("clients", row.clients)
                    json.member("ageMillis", row.lastAskedMillis)
                    row.state?.encode(to: &json)
                }
            }
        }
    }
}
