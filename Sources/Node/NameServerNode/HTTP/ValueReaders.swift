import Basics
import HTTPServer
import Remoting

/// Decides who may read the values of key-values over HTTP.
package enum ValueReaders {
    /// Whether a reader may see key-values.
    ///
    /// The HTTP port has no authentication, and values can be secrets. Only a reader on this host is known to reach the nodes
    /// from the same address as the page does, so only then do the nodes' access rules apply to the reader.
    package static func admits(_ request: HTTPRequest, from remote: Address?) -> Bool {
        let named = Address(request.field("host") ?? "", defaultPort: 80)
        // Browsers do not speak HTTP/1.0. nginx does by default, and then adds no field that shows the proxy.
        return remote?.isLoopback == true && named?.isLoopback == true && !request.isVersion10 && !request.hasProxyField
    }

    /// The route for all other readers. Its `orderTopicConf` is a value of ORDER_TOPIC_CONFIG.
    package static func hidingValues(in route: TopicRouteData) -> TopicRouteData {
        var route = route
        if route.orderTopicConf != nil { route.orderTopicConf = "***" }
        return route
    }
}
