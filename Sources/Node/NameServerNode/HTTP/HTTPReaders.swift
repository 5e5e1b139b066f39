import AccessControl
import Basics
import HTTPServer
import SecureTransport

extension HTTPShell {
    /// The response for a request that the access policy refuses; nil if it is allowed.
    func refusal(of request: HTTPRequest, _ reply: HTTPReply) -> HTTPResponse? {
        if isHealthCheck(request) || request.path == ["metrics"] { return nil }
        let policy = node.access.policy
        let tls = node.tls?.options
        let needsCertificate = tls?.mode == .enforcing && tls?.clientCertificates == .require
        for origin in request.origins(peer: reply.remoteAddress, local: reply.localAddress) {
            // Clients and brokers fetch the list of nodes before they can sign, or show a certificate.
            if request.path.first == "rocketmq",
                [.lookup, .register].contains(where: { policy.admits($0, from: origin) })
            {
                continue
            }
            let verdict = policy.judgeReader(from: origin, needsCertificate: needsCertificate)
            guard case .refused(let refusal) = verdict else { continue }
            node.access.note(refusal, of: "HTTP", from: origin)
            return HTTPResponse(.forbidden, text: "403 Forbidden: \(refusal.remark)")
        }
        return nil
    }

    /// Whether the reader's address may look up routes, and so may learn the names of topics.
    func isFromLookupNetworks(_ request: HTTPRequest, _ reply: HTTPReply) -> Bool {
        request.origins(peer: reply.remoteAddress, local: reply.localAddress).allSatisfy {
            node.access.policy.admits(.lookup, from: $0)
        }
    }
}

extension HTTPRequest {
    /// Whether a header field shows that a proxy forwards the request of another host.
    private var hasProxyField: Bool {
        ["forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip"].contains {
            field($0) != nil
        }
    }

    /// Where the request comes from. Behind a proxy there is one origin for each field that names the client, because the
    /// proxy may write only one of them and pass the other one on.
    fileprivate func origins(peer: Address?, local: Address?) -> [RequestOrigin] {
        var origin = RequestOrigin(peer: peer ?? Address(host: "an unknown address", port: 0))
        origin.isOwnHost = peer != nil && peer?.host == local?.host
        // Before 1.29.7, nginx uses HTTP/1.0 by default, and then adds no field.
        guard hasProxyField || isVersion10 && (origin.isOwnHost || origin.peer.isLoopback) else { return [origin] }
        let named = ["x-forwarded-for", "x-real-ip"].compactMap(field).map { list -> Address? in
            let last = String(list.split { $0 == "," || $0 == " " }.last ?? "")
            let address = IPAddress(host: last) == nil ? Address(last) : Address(host: last, port: 0)
            return address?.isNumeric == true ? address : nil
        }
        return (named.isEmpty ? [nil] : named).map { source in
            var proxied = origin
            proxied.forwarding = .proxied(source)
            return proxied
        }
    }
}
