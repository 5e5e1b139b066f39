// Uses the declarations of release 0.1.0 that the failure detector has replaced, and traps at a wrong result.

import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Simulator

/// It is deprecated itself, so that it compiles without warnings.
@available(*, deprecated)
@main struct Program {
    static let token = ReplicaToken(number: 0)

    static func main() {
        constants()
        hearing()
        directives()
        nameServer()
        let story = Story()
        story.oneHostIsSilent()
        story.allHostsAreSilent()
        story.aNodePauses()
        story.aBrokerIsCutOff()
        story.aBrokerIsKilled()
    }

    static func constants() {
        precondition(GossipLimits.answerPatience == .seconds(5) && GossipLimits.answerReach == .seconds(2))
        precondition(GossipLimits.suspects == 1_024 && GossipLimits.usualSilence == .seconds(8))
        precondition(NameServer.quietSilence == .seconds(3) && NameServer.lookInterval == .milliseconds(500))
        let bugs: Set<PlantedBug> = [
            .beforeCloseCounts, .hungUnasked, .minorityDecides, .neverAsked, .openIsForEver, .silenceWhileStanding,
            .sparedForEver,
        ]
        precondition(bugs == [.doubtNeverKills, .excludesEarly, .excludesLate, .lifeIsNoVeto])
    }

    static func hearing() {
        var hearing = Hearing(
            lastHeard: .zero, registeredAt: .zero, isConnected: true, interval: .seconds(30), timeout: .seconds(120),
            signs: SignsOfLife(machineHeard: .zero))
        precondition(hearing.signs?.machineHeard == .zero && hearing.signs?.askedAt == nil)
        hearing.signs?.askedAt = .zero
        precondition(hearing.signs == SignsOfLife(machineHeard: .zero, askedAt: .zero))
    }

    static func directives() {
        guard case .watch(let connection) = Directive.watch(7), connection == 7,
            case .closed(let closed) = FirstHandChange.closed(token), closed == token
        else { preconditionFailure() }
        let directives: [GossipDirective] = [
            .ask(token), .bringBack(token, cause: ""), .giveUp(token), .hold(token, until: .zero, witness: ""),
            .putAside(token, .machineSilent, evidence: ""), .release(token),
        ]
        for directive in directives {
            switch directive {
            case .ask(let replica), .bringBack(let replica, _), .giveUp(let replica), .hold(let replica, _, _),
                .putAside(let replica, _, _), .release(let replica):
                precondition(replica == token)
            default: preconditionFailure()
            }
        }
    }

    static func nameServer() {
        var server = NameServer(properties: NamesrvProperties(), startedAt: .zero)
        server.closeGrace = .seconds(4)
        precondition(server.closeGrace == .seconds(4))
        server.removesAsStock = true
        precondition(server.removesAsStock && server.closeGrace == nil)
        var directives: [Directive] = []
        server.stoodStill(for: .zero, now: .zero)
        server.asked(token, now: .zero)
        server.beganLate(1, after: .seconds(6), now: .zero)
        server.machineHeard(on: 1, at: .zero, now: .zero, wallTime: WallTime(milliseconds: 0), directives: &directives)
        precondition(directives.isEmpty && server.connection(toAsk: token, now: .zero) == nil)
    }
}
