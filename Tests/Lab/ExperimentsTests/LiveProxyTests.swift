import Basics
import EventLoop
import Platform
import TestSupport
import Testing

@testable import Experiments
@testable import LocalCluster

@Suite struct LiveProxyTests {
    @Test func aClearLinkPassesBytesAndTheEnd() throws {
        try withLoop { loop in
            let stage = try ProxyStage(loop)
            stage.connected { caller, peer in
                peer.send("hello")
                caller.send("good day")
                stage.waiting.wait {
                    caller.text == "hello" && peer.text == "good day"
                } then: {
                    caller.stream?.close()
                }
                stage.waiting.wait {
                    peer.closed != nil
                } then: {
                    #expect(peer.closed == .endOfStream)
                }
                stage.waiting.wait {
                    stage.proxy.openConnections == 0
                } then: {
                    loop.stop()
                }
            }
            return stage
        }
    }

    @Test func aDeadTargetBreaksTheCallersConnection() throws {
        try withLoop { loop in
            let port = try #require(ReservedPort())
            let proxy = try LinkProxy(platform: loop, to: port.address, seed: 1)
            let (caller, waiting) = (TestHandler(), Waiting(loop))
            _ = loop.connect(to: proxy.address, timeout: .seconds(10), options: StreamOptions(), handler: caller)
            waiting.wait {
                caller.closed != nil
            } then: {
                #expect(caller.isReset)
                loop.stop()
            }
            return (port, proxy, waiting)
        }
    }

    /// What is sent into a cut, and the close behind it, arrives after healing, in order. Through the other connection,
    /// which is not cut, the test knows that the loop has had its chance to pass something on.
    @Test func aCutHoldsBytesAndTheEndBack() throws {
        try withLoop { loop in
            let stage = try ProxyStage(loop)
            let open = try ProxyStage(loop)
            stage.connected { caller, peer in
                stage.cut(.toTarget, .toCaller)
                caller.send("one ")
                caller.send("two")
                caller.stream?.closeAfterWriting()
                open.connected { other, echo in
                    other.send("still there")
                    open.waiting.wait {
                        echo.text == "still there" && caller.closed != nil
                    } then: {
                        #expect(peer.received.isEmpty)
                        #expect(peer.closed == nil)
                        stage.heal()
                    }
                }
                stage.waiting.wait {
                    peer.closed != nil
                } then: {
                    #expect(peer.text == "one two")
                    #expect(peer.closed == .endOfStream)
                    loop.stop()
                }
            }
            return (stage, open)
        }
    }

    @Test func aOneWayCutLetsTheOtherWayPass() throws {
        try withLoop { loop in
            let stage = try ProxyStage(loop)
            stage.connected { caller, peer in
                stage.cut(.toTarget)
                caller.send("lost")
                peer.send("heard")
                stage.waiting.wait {
                    caller.text == "heard"
                } then: {
                    #expect(peer.received.isEmpty)
                    stage.heal()
                }
                stage.waiting.wait {
                    peer.text == "lost"
                } then: {
                    loop.stop()
                }
            }
            return stage
        }
    }

    /// The peer dies while its news cannot travel: the caller writes on into nothing, and learns it after healing.
    @Test func aDeathBehindACutIsLearnedAfterHealing() throws {
        try withLoop { loop in
            let stage = try ProxyStage(loop)
            stage.connected { caller, peer in
                stage.cut(.toCaller)
                peer.stream?.reset()
                stage.waiting.wait {
                    peer.closed != nil
                } then: {
                    caller.send("anybody?")
                    #expect(caller.closed == nil)
                    stage.heal()
                }
                stage.waiting.wait {
                    caller.closed != nil
                } then: {
                    #expect(caller.isReset)
                    loop.stop()
                }
            }
            return stage
        }
    }

    /// Through other connections the test knows that the loop has had its chance to read, and to pass something on.
    @Test func aConnectionMadeDuringACutDeliversNothingAndIsResetWhenItIsUsed() throws {
        try withLoop { loop in
            let (stage, open) = (try ProxyStage(loop), try ProxyStage(loop))
            stage.cut(.toCaller)
            let caller = stage.call()
            stage.waiting.wait {
                caller.stream != nil && stage.proxy.accepted == 1
            } then: {
                caller.send("lost")
                open.connected { other, echo in
                    other.send("read")
                    open.waiting.wait {
                        echo.text == "read"
                    } then: {
                        stage.heal()
                        stage.connected { _, _ in
                            #expect(caller.closed == nil)
                            caller.send("again")
                        }
                        stage.waiting.wait {
                            caller.closed != nil
                        } then: {
                            #expect(caller.isReset && stage.target.peers.map(\.text) == [""])
                            loop.stop()
                        }
                    }
                }
            }
            return (stage, open)
        }
    }

    /// A thousand small writes over a link whose jitter is larger than their distance.
    @Test func aDelayKeepsOrderAndTakesItsTime() throws {
        try withLoop { loop in
            let stage = try ProxyStage(loop)
            stage.set(.toTarget) { ($0.delay, $0.jitter) = (.milliseconds(60), .milliseconds(20)) }
            stage.connected { caller, peer in
                let began = loop.now
                let numbers = (0..<1_000).map { "\($0) " }
                for number in numbers { caller.send(number) }
                stage.waiting.wait {
                    peer.text == numbers.joined()
                } then: {
                    #expect(loop.now - began >= .milliseconds(40))
                    loop.stop()
                }
            }
            return stage
        }
    }

    @Test func lossCostsTimeAndNoBytes() throws {
        try withLoop { loop in
            let stage = try ProxyStage(loop)
            stage.set(.toTarget) { ($0.lossPerMille, $0.retransmission) = (300, .milliseconds(10)) }
            stage.connected { caller, peer in
                let began = loop.now
                let bytes = (0..<100_000).map { UInt8(truncatingIfNeeded: $0 &* 31 >> 3) }
                caller.send(bytes)
                stage.waiting.wait {
                    peer.received.count == bytes.count
                } then: {
                    #expect(peer.received == bytes)
                    // With this seed, as with nearly every one, some of the 69 packets is lost.
                    #expect(loop.now - began >= .milliseconds(10))
                    loop.stop()
                }
            }
            return stage
        }
    }

    @Test func bandwidthIsSharedByAllConnections() throws {
        try withLoop { loop in
            let stage = try ProxyStage(loop)
            stage.set(.toTarget) { $0.bytesPerSecond = 400_000 }
            stage.connected { first, firstPeer in
                stage.connected { second, secondPeer in
                    let began = loop.now
                    first.send([UInt8](repeating: 1, count: 50_000))
                    second.send([UInt8](repeating: 2, count: 50_000))
                    stage.waiting.wait {
                        firstPeer.received.count == 50_000 && secondPeer.received.count == 50_000
                    } then: {
                        #expect(loop.now - began >= .milliseconds(240))
                        loop.stop()
                    }
                }
            }
            return stage
        }
    }

    @Test func aResetBreaksBothEndsAndLaterConnectionsWork() throws {
        try withLoop { loop in
            let stage = try ProxyStage(loop)
            stage.connected { caller, peer in
                stage.proxy.reset()
                stage.waiting.wait {
                    caller.closed != nil && peer.closed != nil
                } then: {
                    #expect(caller.isReset)
                    #expect(peer.isReset)
                }
                stage.connected { caller, peer in
                    caller.send("again")
                    stage.waiting.wait {
                        peer.text == "again"
                    } then: {
                        loop.stop()
                    }
                }
            }
            return stage
        }
    }

    @Test func aHalfOpenConnectionIsDeadAndLaterOnesWork() throws {
        try withLoop { loop in
            let stage = try ProxyStage(loop)
            stage.connected { caller, peer in
                stage.proxy.goSilent()
                caller.send("into the void")
                peer.stream?.close()
                stage.connected { later, laterPeer in
                    later.send("hello")
                    stage.waiting.wait {
                        laterPeer.text == "hello" && peer.closed != nil
                    } then: {
                        #expect(peer.received.isEmpty)
                        #expect(caller.closed == nil)
                        loop.stop()
                    }
                }
            }
            return stage
        }
    }

    /// The machine at the other end has lost power and is back: who still speaks hears a reset, who is still does not.
    @Test func aForgottenConnectionIsResetWhenItIsUsed() throws {
        try withLoop { loop in
            let stage = try ProxyStage(loop)
            stage.connected { talker, talkersPeer in
                stage.connected { listener, listenersPeer in
                    stage.proxy.goSilent()
                    talkersPeer.stream?.reset()
                    listenersPeer.stream?.reset()
                    stage.waiting.wait {
                        talkersPeer.closed != nil && listenersPeer.closed != nil
                    } then: {
                        stage.proxy.forgetSilent()
                        talker.send("are you there?")
                    }
                    stage.waiting.wait {
                        talker.closed != nil
                    } then: {
                        #expect(talker.isReset)
                        #expect(talkersPeer.received.isEmpty)
                        #expect(listener.closed == nil)
                        loop.stop()
                    }
                }
            }
            return stage
        }
    }

    /// A sink that takes nothing stops the source before more than the limit waits in the proxy.
    @Test func aSlowSinkStopsTheSource() throws {
        try withLoop { loop in
            let (source, sink) = (StandInStream(), StandInStream())
            let flow = LinkFlow(platform: loop, pipe: LinkPipe(seed: 1)) { _ in }
            (flow.source, flow.sink) = (source, sink)
            sink.unsentBytes = 1 << 20
            let piece = [UInt8](repeating: 7, count: 64 << 10)
            for _ in 0..<4 {
                #expect(!source.isPaused)
                piece.withUnsafeBytes { flow.received($0) }
            }
            #expect(source.isPaused)
            #expect(sink.written == 0)
            sink.unsentBytes = 0
            let waiting = Waiting(loop)
            waiting.wait {
                sink.written == 256 << 10
            } then: {
                #expect(!source.isPaused)
                loop.stop()
            }
            return (flow, waiting)
        }
    }

    @Test func aSeedDecidesEveryDelay() {
        func arrivals(_ seed: UInt64) -> [Instant] {
            let pipe = LinkPipe(seed: seed)
            pipe.conditions.jitter = .milliseconds(50)
            pipe.conditions.delay = .milliseconds(50)
            pipe.conditions.lossPerMille = 300
            return (0..<100).map { pipe.arrival(of: $0 * 100, now: .zero) }
        }
        #expect(arrivals(5) == arrivals(5))
        #expect(arrivals(5) != arrivals(6))
    }

    @Test func aStallOfTheMachineIsTold() throws {
        try withLoop { loop in
            var told: [Duration] = []
            let watch = StallWatch(platform: loop) { told.append($0) }
            watch.start()
            // Longer than interval and limit together.
            pause(.milliseconds(650))
            let waiting = Waiting(loop)
            waiting.wait {
                !told.isEmpty
            } then: {
                #expect(told[0] >= StallWatch.limit)
                watch.stop()
                loop.stop()
            }
            return (watch, waiting)
        }
    }

    @Test func faultsAtTheSameTimeAddUp() {
        let link = Link(from: .broker(0), to: .node(1))
        func on(_ link: Link, _ faults: [Fault]) -> ProxyConditions { .on(link, under: faults, timeScale: 10) }
        let slow = Fault.delay([link], by: .seconds(1), jitter: .milliseconds(500))
        #expect(on(link.reversed, [.cut([link]), slow]) == on(link.reversed, []))
        #expect(on(link, [.cut([link])]).isCut)
        #expect(on(link, [.powerLoss([.node(1)])]).isCut)
        #expect(on(link.reversed, [.powerLoss([.node(1)])]).isCut)
        #expect(on(link, [slow, slow]).delay == .milliseconds(200))
        #expect(on(link, [slow, slow]).jitter == .milliseconds(100))
        #expect(on(link, [.loss([link], perMille: 500), .loss([link], perMille: 500)]).lossPerMille == 750)
        #expect(on(link, [.loss([link], perMille: 1000)]).isCut)
        let rates = [Fault.bandwidth([link], bytesPerSecond: 10_000), .bandwidth([link], bytesPerSecond: 900)]
        #expect(on(link, rates).bytesPerSecond == 900)
        #expect(on(link, []).retransmission == .milliseconds(20))
        let slowBack = Fault.delay([link.reversed], by: .seconds(3), jitter: .zero)
        #expect(on(link, [.loss([link], perMille: 1), slow, slowBack]).retransmission == .milliseconds(420))
    }
}

/// A stream of which the test says what it does.
private final class StandInStream: ByteStream {
    let id: UInt64 = 1
    let remoteAddress = Address(host: "stand-in", port: 1)
    let localAddress: Address? = nil
    var unsentBytes = 0
    private(set) var isPaused = false
    private(set) var written = 0

    func write(_ bytes: UnsafeRawBufferPointer) { written += bytes.count }
    func pauseReading() { isPaused = true }
    func resumeReading() { isPaused = false }
    func closeAfterWriting() {}
    func close() {}
}
