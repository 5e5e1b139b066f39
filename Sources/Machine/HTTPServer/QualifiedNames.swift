import Basics

/// The host names, and the other names under which a resolver with these search domains finds the same hosts.
///
/// A Kubernetes pod, `POD.SERVICE.NAMESPACE.svc.DOMAIN`, is also found without the last parts. No other name is shortened, because the
/// result could belong to somebody else.
package func qualifiedNames(of hosts: [String], searchDomains: [String]) -> [String] {
    let names = hosts.filter { !Address(host: $0, port: 0).isNumeric }
    let full = names + names.flatMap { name in searchDomains.map { "\(name).\($0)" } }
    let pods = full.map { $0.split(separator: ".") }.filter { $0.firstIndex(of: "svc") == 3 }
    return full + pods.flatMap { labels in (2...4).map { labels.prefix($0).joined(separator: ".") } }
}
