import NameServerNode

extension ClusterPage: NodePage {
    /// The page that a node shows of its cluster, for `HTTPOptions.page`.
    package convenience init(of node: NodePageSite) {
        var site = PageSite(cluster: node.cluster, server: node.node, nodes: node.nodes)
        site.dialling = node.dialling
        site.sign = node.sign
        self.init(platform: node.platform, site: site)
    }
}
