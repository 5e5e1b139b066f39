import Remoting

/// RocketMQ's NameServer settings under RocketMQ's names (protocol.md 5.1, 5.2), as `namesrv.properties` holds them.
///
/// Integers are 32 bits wide where Java's are `int`. Only those that say so are read while the node runs; the others are
/// stored and reported, and some have no meaning for this server.
package struct NamesrvProperties: Hashable, Sendable {
    // MARK: Paths. No request can change them.

    /// Informative; empty for none.
    package var rocketmqHome = ""
    /// The key-value file; empty for none.
    package var kvConfigPath = ""
    /// Where 318 stores the settings; empty, the default, means nowhere: no request makes the node write a file that the
    /// operator has not named.
    package var configStorePath = ""
    /// Keys that 318 refuses besides the fixed ones, with `;` between them.
    package var configBlackList = "configBlackList;configStorePath;kvConfigPath"

    // MARK: Read while the node runs

    /// Whether routes carry `orderTopicConf`.
    package var orderMessageEnable = false
    /// Whether brokers get the order configuration back when they register.
    package var returnOrderTopicConfigToBroker = true
    /// Whether a slave is shown as the master of a group that lost it (2.6 step 5).
    package var supportActingMaster = false
    /// Serves 206.
    package var enableAllTopicList = true
    /// Serves 224, 311, 312, 313.
    package var enableTopicList = true
    /// Sends 905 (2.22).
    package var notifyMinBrokerIdChanged = false
    /// Whether routes are refused for a while after the start (4.9).
    package var needWaitForService = false
    /// For how many seconds.
    package var waitSecondsForService: Int32 = 45
    /// Whether a registration removes the topics it does not name (2.5 step 10a).
    package var deleteTopicWithBrokerRegistration = false

    // MARK: Read by the shell

    /// 0 lets the system choose.
    package var listenPort: Int32 = 9876
    /// An IP address.
    package var bindAddress = "0.0.0.0"
    /// Milliseconds between scans for silent brokers. 10,000 as in 4.x; 5.x has 5,000.
    package var scanNotActiveBrokerInterval: Int64 = 10_000
    /// Seconds after which a new connection that idles is closed; 0 or less never closes one, as Netty.
    package var serverChannelMaxIdleTimeSeconds: Int32 = 120
    /// Whether the node serves on for a while before it stops, and only says that it is not ready.
    package var enableShutdownGracefully = false
    /// For how many seconds.
    package var shutdownWaitTimeSeconds: Int32 = 30

    // MARK: Stored and reported only

    /// Cluster test mode, which this server does not have.
    package var productEnvName = "center"
    /// Cluster test mode, which this server does not have.
    package var clusterTest = false
    /// One thread serves everything.
    package var clientRequestThreadPoolNums: Int32 = 8
    /// One thread serves everything.
    package var defaultThreadPoolNums: Int32 = 16
    /// There is no queue.
    package var clientRequestThreadPoolQueueCapacity: Int32 = 50_000
    /// There is no queue.
    package var defaultThreadPoolQueueCapacity: Int32 = 10_000
    /// There is no queue, so none is ever full.
    package var unRegisterBrokerQueueCapacity: Int32 = 3_000
    /// There is no controller.
    package var enableControllerInNamesrv = false
    /// Netty's.
    package var serverWorkerThreads: Int32 = 8
    /// Netty's.
    package var serverCallbackExecutorThreads: Int32 = 0
    /// Netty's.
    package var serverSelectorThreads: Int32 = 3
    /// Netty's.
    package var serverOnewaySemaphoreValue: Int32 = 256
    /// Netty's.
    package var serverAsyncSemaphoreValue: Int32 = 64
    /// Bytes; 0 leaves it to the system.
    package var serverSocketSndBufSize: Int32 = 0
    /// Bytes; 0 leaves it to the system.
    package var serverSocketRcvBufSize: Int32 = 0
    /// Bytes; 0 leaves it to the server.
    package var writeBufferHighWaterMark: Int32 = 0
    /// Bytes; 0 leaves it to the server.
    package var writeBufferLowWaterMark: Int32 = 0
    /// Connections the system may hold for us to accept.
    package var serverSocketBacklog: Int32 = 1_024
    /// Netty's.
    package var serverPooledByteBufAllocatorEnable = true
    /// Netty's.
    package var useEpollNativeSelector = false
    /// Netty's.
    package var serverNettyWorkerGroupEnable = true

    /// `serverChannelMaxIdleTimeSeconds` as a time; nil for never.
    package var idleTimeout: Duration? {
        serverChannelMaxIdleTimeSeconds > 0 ? .seconds(Int64(serverChannelMaxIdleTimeSeconds)) : nil
    }

    /// Where the operator sets them, for nodes that have nowhere to store what requests change; nil says nothing of it.
    package var origin: SettingsOrigin?

    /// Keys of the `-c` file that RocketMQ does not know; reported, never read.
    package internal(set) var unknownKeys: [String: String] = [:]

    /// RocketMQ's defaults but for the scan interval, without paths.
    package init() {}

    /// RocketMQ's defaults with its usual places.
    ///
    /// - Parameters:
    ///   - home: `ROCKETMQ_HOME`.
    ///   - userHome: the user's home directory; the key-value file is `namesrv/kvConfig.json` below it.
    package init(home: String?, userHome: String?) {
        rocketmqHome = home ?? ""
        if let userHome { kvConfigPath = "\(userHome)/namesrv/kvConfig.json" }
    }
}
