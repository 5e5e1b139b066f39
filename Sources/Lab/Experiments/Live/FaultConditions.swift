import Basics
import LocalCluster

extension ProxyConditions {
    /// What all faults that are going on do to one way.
    ///
    /// - Parameter timeScale: by which delays and the time of retransmission, but not the bandwidth, are divided.
    static func on(_ link: Link, under faults: some Collection<Fault>, timeScale: Int) -> ProxyConditions {
        func combined(on way: Link) -> ProxyConditions {
            faults.compactMap { of($0, on: way, timeScale) }.reduce(ProxyConditions()) { $0.combined(with: $1) }
        }
        var conditions = combined(on: link)
        let roundTrip = conditions.lossPerMille > 0 ? conditions.delay + combined(on: link.reversed).delay : .zero
        conditions.retransmission = roundTrip + retransmission / timeScale
        return conditions
    }

    /// What one fault does to the way; nil when nothing, or only once.
    private static func of(_ fault: Fault, on link: Link, _ timeScale: Int) -> ProxyConditions? {
        var conditions = ProxyConditions()
        switch fault {
        case .cut(let links) where links.contains(link): conditions.isCut = true
        case .delay(let links, let time, let variation) where links.contains(link):
            (conditions.delay, conditions.jitter) = (time / timeScale, variation / timeScale)
        case .loss(let links, let perMille) where links.contains(link):
            (conditions.lossPerMille, conditions.isCut) = (min(perMille, greatestLoss), perMille >= 1000)
        case .bandwidth(let links, let limit) where links.contains(link): conditions.bytesPerSecond = max(limit, 1)
        case .powerLoss(let parties) where parties.contains(link.from) || parties.contains(link.to):
            conditions.isCut = true
        default: return nil
        }
        return conditions
    }
}
