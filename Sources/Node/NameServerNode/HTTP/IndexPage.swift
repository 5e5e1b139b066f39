import HTTPServer

/// `/api`: what there is besides the page.
enum IndexPage {
    private static let entries: [(path: String, text: String)] = [
        ("/", "the web console for the whole cluster"),
        ("livez", "liveness: 200 while the node answers"),
        ("readyz", "readiness: 200 if clients should use this node, otherwise 503 and the reason"),
        ("metrics", "metrics for Prometheus"), ("api/status", "the node's totals and counters"),
        ("api/brokers", "its broker table"),
        ("api/topics", "its topics (?prefix=, ?limit=, ?after=); /api/topics/NAME is the route that clients get"),
        ("api/gossip", "peers, divergences, protected and learned brokers"),
        ("api/events", "the latest changes of its tables"),
        ("api/history", "stored events and traffic (?since= and ?until= in milliseconds since 1970, ?latest=)"),
        ("api/stream", "live events, as server-sent events; /api/explain/NAME describes one broker group"),
        ("rocketmq/nsaddr", "the addresses of all NameServers, for RocketMQ's clients and brokers"),
    ]

    static func response(hasPage: Bool) -> HTTPResponse {
        var html =
            "<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>Hearsay</title>\n<h1>Hearsay</h1>\n<ul>\n"
        for (path, text) in entries where hasPage || path != "/" {
            html += "<li><a href=\"\(path)\">\(path == "/" ? "" : "/")\(path)</a>: \(text)</li>\n"
        }
        html += "</ul>\n</html>\n"
        return HTTPResponse(contentType: "text/html; charset=utf-8", body: Array(html.utf8))
    }
}
