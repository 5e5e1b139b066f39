import Basics
import HTTPServer
import Platform
import RemotingTransport

/// What a node shows to browsers at `/` and everything below `/page`.
///
/// The node knows nothing of what is on it: whoever starts the node hands it over (`HTTPOptions.page`).
package protocol NodePage: AnyObject {
    /// Answers a request whose path is empty or begins with `page`, now or later.
    func respond(to request: HTTPRequest, _ reply: HTTPReply)
    /// Ends all streams: the port is about to close.
    func stop()
}

/// What a node tells the page that it shows.
package struct NodePageSite {
    /// The node's own platform.
    package let platform: any Platform
    /// The cluster's label; empty for none.
    package let cluster: String
    /// The node's name.
    package let node: String
    /// All nodes of the cluster, as far as the configuration names them; this one alone when it names none. To be asked when
    /// they are needed, since the system may choose ports.
    package let nodes: () -> [(name: String, address: Address)]
    /// What the nodes are dialled with.
    package let dialling: any Platform
    /// What questions to the nodes are signed with; nil = they are not signed.
    package let sign: RequestSigner?
}

extension HTTPRequest {
    /// Whether it asks for the console's page, or for one of its styles and scripts.
    package var isForConsoleFile: Bool {
        path.isEmpty || path.count == 2 && path[0] == "page" && (path[1].hasSuffix(".js") || path[1].hasSuffix(".css"))
    }
}
