// The page: what a browser shows of a whole cluster.
//
//     browser ◀── HTML, CSS, JS ── PageAssets
//             ◀── events ───────── PageWatch ◀── ClusterPoller (only while somebody watches)
//             ◀── topics, routes, clients, history, key-values (on this host only) ── PageQuestions
//             ── switches ───────▶ PageSwitches (`hearsay run` and `hearsay demo` only)
//
// It is whole in itself: no other server is asked for anything, and it works through this one port.

import Basics
import ClusterView
import HTTPServer
import NameServerNode
import Platform
import Remoting

/// Serves the page of a cluster: `/` and everything below `/page`.
package final class ClusterPage {
    private let platform: any Platform
    private let site: PageSite
    private var control: PageControl?
    private lazy var watch: PageWatch = PageWatch(platform: platform, site: site) { [weak self] in
        self?.questions.close()
    }
    private lazy var questions: PageQuestions = PageQuestions(platform: platform, site: site) { [weak self] in
        self?.watch.model
    }

    /// - Parameter switches: what the page may switch; nil for nothing.
    package init(platform: any Platform, site: PageSite, switches: (any PageSwitches)? = nil) {
        self.platform = platform
        self.site = site
        control = switches.map { switches in
            PageControl(switches) { [weak self] in self?.watch.note($0) }
        }
        switches?.onChange = { [weak self] in self?.switched() }
    }

    /// Whether a request is for the page.
    package static func serves(_ request: HTTPRequest) -> Bool { request.path.isEmpty || request.path.first == "page" }

    /// Answers a request that `serves` says yes to.
    package func respond(to request: HTTPRequest, _ reply: HTTPReply) {
        if request.isPost {
            guard let control, request.path == ["page", "switch"] else {
                return reply.send(
                    .failure(.methodNotAllowed, "this page is read-only; only hearsay run injects faults"))
            }
            return reply.send(control.answer(request, from: reply.remoteAddress))
        }
        switch request.path.count {
        case 0: reply.send(PageAssets.page)
        case 2: respond(to: request.path[1], request, reply)
        default: reply.send(.failure(.notFound, "the page has no such path"))
        }
    }

    private func respond(to part: String, _ request: HTTPRequest, _ reply: HTTPReply) {
        let page = ListPage(request.parameter("page"))
        switch part {
        case "stream": open(reply)
        case "explain":
            guard let broker = named("broker", request, reply) else { return }
            let address = request.parameter("address")
            if address != nil, named("address", request, reply) == nil { return }
            guard let model = watch.model else {
                return reply.send(.failure(.conflict, "the nodes are not being polled; open /page/stream first"))
            }
            questions.explain(broker, at: address, model, reply)
        case "topics":
            questions.topics(
                .init(text: request.parameter("search") ?? "", includesSystem: request.parameter("system") != "hidden"),
                page: page, reply)
        case "route":
            guard let topic = named("topic", request, reply) else { return }
            let view = request.parameter("view")
            if view != nil, named("view", request, reply) == nil { return }
            questions.route(of: topic, inView: view, reply)
        case "clients":
            guard let topic = named("topic", request, reply) else { return }
            questions.clients(of: topic, matching: "", page: page, reply)
        case "broker-topics":
            guard let broker = named("broker", request, reply), let cluster = named("cluster", request, reply),
                let node = named("node", request, reply)
            else { return }
            let query = BrokerTopicScan.Query(
                broker: broker, cluster: cluster, node: node, search: request.parameter("search") ?? "",
                system: SystemTopics(of: watch.model), isRouted: request.parameter("routed") != "false")
            questions.brokerTopics(query, watch.model, reply)
        case "client-list":
            questions.clients(of: nil, matching: request.parameter("search") ?? "", page: page, reply)
        case "history":
            guard let span = span(request, reply) else { return }
            questions.history(of: span, reply)
        case "events":
            guard let span = span(request, reply) else { return }
            questions.events(of: span, reply)
        default: reply.send(PageAssets.parts[part] ?? .failure(.notFound, "the page has no such path"))
        }
    }

    /// Ends all streams.
    package func stop() {
        watch.stop()
        questions.close()
    }

    /// A name of the query, of 1 to 1,024 bytes; answers when there is none.
    private func named(_ parameter: StaticString, _ request: HTTPRequest, _ reply: HTTPReply) -> String? {
        if let name = request.parameter("\(parameter)"), !name.isEmpty, name.utf8.count <= PageQuestions.nameBytes {
            return name
        }
        reply.send(.failure(.badRequest, "\(parameter) must be 1 to \(PageQuestions.nameBytes) bytes long"))
        return nil
    }

    /// The time range in the parameter `seconds`; replies with an error if it is invalid.
    private func span(_ request: HTTPRequest, _ reply: HTTPReply) -> Duration? {
        if let seconds = Int64(request.parameter("seconds") ?? ""), 60...(30 * 86_400) ~= seconds {
            return .seconds(seconds)
        }
        reply.send(.failure(.badRequest, "seconds must be between 60 and 2592000"))
        return nil
    }

    private func open(_ reply: HTTPReply) {
        guard let stream = reply.openEventStream() else { return }
        var greeting = ByteWriter()
        greeting.appendEvent("hello") { output in
            output.appendObject { json in
                json.member("cluster", site.cluster)
                json.member("server", site.server)
                json.member("interval", site.interval.wholeMilliseconds)
                json.member("token", control?.token)
            }
        }
        if let control { greeting.appendEvent("switches") { $0.append(control.state()) } }
        watch.add(stream, greeting: greeting)
    }

    private func switched() {
        guard let control else { return }
        var event = ByteWriter()
        event.appendEvent("switches") { $0.append(control.state()) }
        watch.send(event)
    }
}

extension HTTPResponse {
    static func json(_ body: [UInt8]) -> HTTPResponse { HTTPResponse(contentType: "application/json", body: body) }

    static func failure(_ status: HTTPStatus, _ text: String) -> HTTPResponse {
        HTTPResponse(status, contentType: "application/json", body: JSONWriter.object { $0.member("error", text) })
    }
}
