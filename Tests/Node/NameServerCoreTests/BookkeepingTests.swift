import Basics
import Remoting
import Testing

@testable import NameServerCore

/// What no route shows: counters, events, and what is kept beside the tables.
@Suite struct BookkeepingTests {
    @Test(arguments: [RequestCode.getKVConfig, RequestCode.getKVListByNamespace, RequestCode.updateAndCreateTopic])
    func aRefusalCountsOnce(code: Int32) {
        let node = CoreNode()
        #expect(node.call(code, ["namespace": "n", "key": "k"]).code != ResponseCode.success)
        #expect(node.core.counters.errors == 1)
    }

    @Test func aGoodbyeUnderAnotherNameIsNoEvent() {
        let node = CoreNode()
        node.register()
        _ = node.takeDirectives()
        node.unregister(name: "broker-z")
        #expect(node.eventKinds == [])
    }

    @Test func theKeptListOfClustersFollowsTheTables() {
        let node = CoreNode()
        let empty = node.clusterInfo()
        node.register()
        let one = node.clusterInfo()
        #expect(one.contains("broker-a") && node.clusterInfo() == one)
        node.close(1)
        #expect(node.clusterInfo() == empty)
    }

    @Test func theMasterOfAnActingGroupHadAPlaceWhenItLeaves() {
        let node = CoreNode()
        node.register(Registration().with { $0.actingMaster = "true" })
        node.register(.slave(acting: "true"), from: 2)
        _ = node.takeDirectives()
        node.close(1)
        let lines = node.takeDirectives().compactMap { if case .event(let event) = $0 { event.text } else { nil } }
        #expect(lines == ["broker-a:0 at 10.0.0.1:10911 removed: its connection closed"])
    }

    @Test func aHandoverWaitsOnlyForTheRegistrationThatIsUnderWay() {
        var limits = NameServerLimits()
        limits.inlineBodyBytes = 0
        let node = CoreNode(limits: limits, tracking: KeyedHash(low: 1, high: 2))
        node.register()
        var seen: [Bool?] = []
        node.stepTopics = 1
        node.betweenSteps = { [unowned node] in seen = [0, 1].map { node.core.served(from: $0)?.isUnderWay } }
        node.register(Registration().with { ($0.name, $0.address) = ("broker-b", "10.0.0.2:10911") }, from: 2)
        #expect(seen == [false, true])
    }

    @Test(arguments: [0, 1]) func aCompressedBodyCountsSixteenTimes(above: Int) {
        let command = Registration().with { $0.compressed = true }.command
        var limits = NameServerLimits()
        limits.inlineBodyBytes = 16 * command.body.count - above
        #expect((CoreNode(limits: limits).handle(command).answer == nil) == (above > 0))
    }

    /// protocol.md 5.1 and 5.2; tools show them, though most mean nothing here.
    @Test func settingsHaveRocketMQsDefaults() {
        let lines = Set(CoreNode().call(RequestCode.getNameServerConfig).text.split(separator: "\n"))
        let defaults = """
            clientRequestThreadPoolNums=8 defaultThreadPoolNums=16 clientRequestThreadPoolQueueCapacity=50000
            defaultThreadPoolQueueCapacity=10000 unRegisterBrokerQueueCapacity=3000 waitSecondsForService=45
            clusterTest=false enableControllerInNamesrv=false listenPort=9876 serverWorkerThreads=8
            serverCallbackExecutorThreads=0 serverSelectorThreads=3 serverOnewaySemaphoreValue=256
            serverAsyncSemaphoreValue=64 serverChannelMaxIdleTimeSeconds=120 serverSocketSndBufSize=0
            serverSocketRcvBufSize=0 writeBufferHighWaterMark=0 writeBufferLowWaterMark=0 serverSocketBacklog=1024
            serverPooledByteBufAllocatorEnable=true useEpollNativeSelector=false serverNettyWorkerGroupEnable=true
            """
        #expect(defaults.split(whereSeparator: \.isWhitespace).filter { !lines.contains($0) } == [])
    }
}
