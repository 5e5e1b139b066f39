import TestSupport
import Testing

@Suite(.ownThread, .needs(.python)) struct WrongPortTests {
    /// One client leaves after the handshake, and the other rejects the node's test certificate.
    @Test(arguments: ["_create_unverified_context", "create_default_context"], ["TLSv1_2", "TLSv1_3"])
    func aGRPCClientWithTLSIsNamed(context: String, version: String) throws {
        let node = try NameServerProcess()
        let script = """
            import socket, ssl
            context = ssl.\(context)()
            context.maximum_version = ssl.TLSVersion.\(version)
            context.set_alpn_protocols(["grpc-exp", "h2"])
            context.wrap_socket(socket.create_connection(("127.0.0.1", \(node.port))), server_hostname="localhost").close()
            """
        _ = try NodeProcess(OptionalTool.python.path(), arguments: ["-c", script]).waitForExit()
        #expect(
            poll(within: .seconds(60)) { node.process.errorText.contains("it uses gRPC") }, "\(node.process.errorText)")
    }
}
