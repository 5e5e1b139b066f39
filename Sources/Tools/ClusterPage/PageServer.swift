import Basics
import HTTPServer
import NameServerNode
import Platform

/// A port that serves nothing but a page with its switches; on loopback only, since whoever reaches it can pull them.
/// The demo is the exception.
package final class PageServer: HTTPHandler {
    private let page: ClusterPage
    private let platform: any Platform
    private let switches: any PageSwitches
    private lazy var server: HTTPServer = {
        var options = HTTPServerOptions()
        options.takesPosts = true
        return HTTPServer(platform: platform, options: options, handler: self)
    }()

    /// A server that does not listen yet.
    package init(platform: any Platform, site: PageSite, switches: any PageSwitches) {
        (self.platform, self.switches) = (platform, switches)
        page = ClusterPage(platform: platform, site: site, switches: switches)
    }

    /// Where it listens; nil before `start` and after `stop`.
    package var address: Address? { server.address }

    /// Opens the port.
    package func start(at address: Address) throws(PlatformError) {
        precondition(switches.areAllowed(at: address), "the fault switches must listen on loopback, not on \(address)")
        try server.start(at: address)
    }

    /// Ends all streams and connections.
    package func stop() {
        page.stop()
        server.stop()
    }

    package func isFile(_ request: HTTPRequest) -> Bool { request.isForConsoleFile }

    /// Answers for the page.
    package func respond(to request: HTTPRequest, _ reply: HTTPReply) {
        if ClusterPage.serves(request) { return page.respond(to: request, reply) }
        if request.path == ["favicon.ico"] { return reply.send(HTTPResponse(.noContent, contentType: "", body: [])) }
        reply.send(HTTPResponse(.notFound, text: "404 Not Found: the page is at /"))
    }
}
