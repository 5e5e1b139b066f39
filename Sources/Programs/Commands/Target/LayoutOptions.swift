import Arguments
import Basics
import ClusterView
import EventLoop
import Remoting

/// The options with which the lab reads a running cluster.
package struct LayoutOptions: ParsableArguments {
    @Option(
        name: [.customShort("n"), .long], parsing: .list,
        help: "Read the cluster of these NameServers, separated by semicolons or commas.")
    var namesrv: String?
    @Option(help: "Read the cluster of the nodes in this cluster.yaml.", completion: .file) var config: String?
    @OptionGroup var tls: TLSClientOptions
    @OptionGroup var signing: SigningOptions
    @Option(help: "How long to wait for a node.") var timeout = TimeArgument(.seconds(3))

    package init() {}

    /// The environment never names a cluster here, because without one the lab takes its own.
    package var namesCluster: Bool { namesrv != nil || config != nil }

    /// The options with which another command reaches the same cluster.
    package var words: [String] {
        let values = [
            ("-n", namesrv), ("--config", config), ("--tls-authority", tls.tlsAuthority),
            ("--tls-certificate", tls.tlsCertificate), ("--tls-key", tls.tlsKey), ("--access-key", signing.accessKey),
            ("--secret-key-file", signing.secretKeyFile),
        ]
        return values.flatMap { name, value in value.map { [name, $0] } ?? [] } + (tls.tls ? ["--tls"] : [])
            + (tls.tlsInsecure ? ["--tls-insecure"] : [])
    }

    /// Reads the named nodes and those that they report.
    ///
    /// - Parameter names: hosts to look up besides those of nodes and brokers. Nil looks up none at all.
    package func layout(resolving names: [String]?) throws -> ClusterLayout {
        var options = TargetOptions()
        (options.nameServers.namesrv, options.nameServers.config) = (namesrv, config)
        (options.nameServers.tls, options.nameServers.signing) = (tls, signing)
        let target = try ClusterTarget(options, timeout: timeout, willWiden: true).widened()
        var layout: ClusterLayout = try SurveyRun(target).result { LayoutReader($0).read(completion: $1) }
        layout.gaps += target.notes
        guard let names else { return layout }
        let brokers = layout.groups.values.flatMap(\.brokerAddrs.values).compactMap { Address($0) }
        let hosts = (layout.nodes + brokers).filter { !$0.isNumeric }.map(\.host)
        layout.resolved = BlockingLookup.addresses(of: Set(hosts + names).sorted())
        return layout
    }
}
