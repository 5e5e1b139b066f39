/// Everything that can be wrong with a cluster, in the order of its harm to clients.
///
/// `status`, `diff`, the history, the metrics and the console read this list. Nodes send and store the
/// raw values, so they must not change. `Template` describes the placeholders.
package enum Problem: String, CaseIterable, Sendable, Encodable {
    // Critical: clients fail now.
    case allNodesDown = "mostNodesDown"
    case topicOutage, unreachableTopics, lostTopics, unregisteredTopics, orderedOutage
    case cutOffTopics, brokerlessTopics, viewOutage, routesDiffer
    case contested, sharedAddress, missedElection, duplicateID, addressClash, changedBrokerID
    // Warnings: brokers are missing, or do not reach a node.
    case unansweringMaster, isolated, partition, brokerOutOfSight, droppedTopics
    case masterless, masterLost, masterSilent, masterOutOfReach, silentBroker, silentAtNode
    case excludedBroker, silentPort, autoDrained, lostBroker, replacedMaster, absentMaster
    case sharedTopic
    case refusesBrokers, refusedBroker, refusedCluster, noBrokers, allBrokersCut, noHeartbeats
    case refusedClient, refused, missing, unmappedBroker, orderedTopic, contestedSlave
    // Warnings: clients must use another node.
    case nodeHung, nodeDown, nodeUnseen, nodeCloses, nodeUnverified, nodeDenies, connectionLimit
    case damagedStore, notReady, awaitsMasters, delaysService
    // Warnings: the answer depends on the node that a client asks.
    case brokerSilent, unregistered, justStarted, topic, content, permission, keyValue, drainDiffers, viewDiffers, other
    // Warnings: routes are right, but the next failure does more harm.
    case missingController
    case noLink, shutOut, nodeMisfit, otherLabel, otherKey, unlistedNode, otherProtocol, duplicateNode
    case otherTimings, certificate, storage, forbiddenStore, unsavedKeyValues, unsavedHistory, oldNodeList, clock
    case noPeers, reloadFailed, awaitsRestart, settingDiffers, versionOnly
    // Notices.
    case actingMaster, stoppedMaster, stoppedBroker, copiedBrokers, unprobedBroker, rejectedProbes
    case drained, wiped, sharedListedTopic, unreadQueues, missingTopic, staleQueues

    var entry: Entry {
        switch self {
        case .allNodesDown:
            Entry(
                level: .critical, alert: "HearsayAllNodesDown",
                sentence: Text("no node answers ({nodes*})", "所有节点均无响应（{nodes*}）"),
                advice: Text(
                    "running clients keep their routes, but new ones get none; see the line of each node",
                    "运行中的客户端仍可使用已有路由，新启动的客户端无法获取路由。请查看各节点的问题。"))
        case .topicOutage:
            Entry(
                level: .critical, alert: "HearsayTopicsUnwritable",
                sentence: Text(
                    "{number} {number|topic|topics} cannot be written ({topics*}): {subject} has no master[ at {nodes*}]",
                    "{number} 个 Topic 无法写入（{topics*}）：{subject} [在 {nodes*} 上]没有 Master"),
                advice: Text(
                    "bring the master of {subject} back",
                    "请恢复 {subject} 的 Master。"
                ).orDelete,
                several: Text(
                    "[{number} ]topics cannot be written[ ({topics*})]: {count} broker groups have no working master for them",
                    "[{number} 个 ]Topic 无法写入[（{topics*}）]：{count} 个 Broker 组没有可用的 Master"),
                adviceForSeveral: Text(
                    "bring these masters back",
                    "请恢复这些 Master。"))
        case .unreachableTopics:
            Entry(
                kind: .topicOutage, level: .critical, alert: "HearsayTopicsUnwritable",
                sentence: Text(
                    "{number} {number|topic|topics} cannot be written ({topics*}): the master of {subject} does not answer[ {nodes*}]",
                    "{number} 个 Topic 无法写入（{topics*}）：{subject} 的 Master [对 {nodes*} ]无响应"),
                advice: Text(
                    "check the master's host, process and listen port. A new firewall that blocks only the nodes' probes looks the same; hearsay doctor on a client's host shows the difference",
                    "请检查 Master 的主机、进程和监听端口。只拦截节点探测的新防火墙规则也会造成此现象，在客户端主机上运行 hearsay doctor 可加以区分。"))
        case .unregisteredTopics:
            Entry(
                kind: .topicOutage, level: .critical, alert: "HearsayTopicsUnwritable",
                sentence: Text(
                    "{number} {number|topic|topics} cannot be written ({topics*}): no master[ of {subject}] registers {number|it|them} with {nodes*}",
                    "{number} 个 Topic 无法写入（{topics*}）：没有[ {subject} 的] Master 向 {nodes*} 注册它们"),
                advice: Text.repairByHand(
                    "the master runs without them; if it has lost its store", "Master 正在运行，但没有这些 Topic。如果其存储已丢失"
                ).withIdleTopics.orDeleteQueues.orDelete.ending(),
                several: Text(
                    "[{number} ]topics cannot be written[ ({topics*})]: the masters of {count} broker groups run without them",
                    "[{number} 个 ]Topic 无法写入[（{topics*}）]：{count} 个 Broker 组的 Master 正在运行，但没有这些 Topic"),
                adviceForSeveral: Text.repairByHand(Text.lostStores.english, Text.lostStores.chinese).withIdleTopics
                    .ending(with: Self.commandsByHand))
        case .cutOffTopics:
            Entry(
                kind: .topicOutage, level: .critical, alert: "HearsayTopicsUnwritable",
                sentence: Text(
                    "{number} {number|topic|topics} cannot be written through {nodes*} ({topics*}): only other nodes receive heartbeats[ from the master of {subject}]",
                    "{number} 个 Topic 无法通过 {nodes*} 写入（{topics*}）：只有其他节点能收到[ {subject} 的 Master 的]心跳"),
                advice: Text.pathFromBrokers.then(
                    ". The masters run, so change no broker's role", "Master 仍在运行，请勿切换 Broker 的角色。"),
                several: Text(
                    "[{number} ]topics cannot be written through {nodes*}[ ({topics*})]: only other nodes receive heartbeats from {count} masters",
                    "[{number} 个 ]Topic 无法通过 {nodes*} 写入[（{topics*}）]：只有其他节点能收到 {count} 个 Master 的心跳"))
        case .unansweringMaster:
            Entry(
                kind: .topicOutage,
                sentence: Text(
                    "the master of {subject} runs but does not answer {nodes*}, which therefore {nodes|reports|report} an outage ({topics*})",
                    "{subject} 的 Master 仍在运行，但对 {nodes*} 无响应，因此被报告为无法写入（{topics*}）"),
                advice: Text(
                    "check the network between {nodes*} and the brokers, and the log of {nodes*}. The routes still work, although HearsayTopicsUnwritable fires",
                    "请检查 {nodes*} 与 Broker 之间的网络，以及 {nodes*} 的日志。虽然会触发 HearsayTopicsUnwritable，路由仍然可用。"),
                several: Text(
                    "{count} masters run but do not answer {nodes*}, which therefore {nodes|reports|report} an outage[ ({topics*})]",
                    "{count} 个 Master 仍在运行，但对 {nodes*} 无响应，因此被报告为无法写入[（{topics*}）]"))
        case .brokerlessTopics:
            Entry(
                kind: .topicOutage, level: .critical, alert: "HearsayTopicsUnwritable",
                sentence: Text(
                    "{number} {number|topic|topics} cannot be written ({topics*}): no broker registers with {nodes*}",
                    "{number} 个 Topic 无法写入（{topics*}）：没有 Broker 向 {nodes*} 注册"),
                advice: Text(
                    "check that the brokers run, and list {nodes*} in their namesrvAddr",
                    "请确认 Broker 正在运行，且其 namesrvAddr 包含 {nodes*}。"
                ).orDelete)
        case .viewOutage:
            Entry(
                level: .critical, alert: "HearsayTopicsUnwritable",
                sentence: Text(
                    "{number} {number|topic|topics} cannot be written through view {subject} ({topics*}): the view has no outer address for {brokers*}, and no other master takes {number|its|their} sends",
                    "{number} 个 Topic 无法通过地址视图 {subject} 写入（{topics*}）：该视图缺少 {brokers*} 的外部地址，且没有其他可写的 Master"),
                advice: Text(
                    "add the addresses to the view, or give it a default, and reload the nodes. If you have left them out on purpose, hearsay route[ --view {argument}] <TOPIC> shows why no other master takes the sends",
                    "请在该视图中补充地址或设置默认规则，然后重新加载各节点的配置。如果是有意省略，运行 hearsay route[ --view {argument}] <TOPIC> 可查看其他 Master 不可写的原因。"
                ))
        case .droppedTopics:
            Entry(
                sentence: Text(
                    "the master of {subject} no longer has {number} {number|topic|topics} ({topics*}), but routes still list {number|it|them} there",
                    "{subject} 的 Master 上已没有 {number} 个 Topic（{topics*}），但路由中仍有这些队列"),
                advice: Text.repairBySpread("if it has lost its store", "如果其存储已丢失").withIdleTopics.orDeleteQueues
                    .orDelete.ending(),
                several: Text(
                    "the masters of {count} broker groups no longer have[ {number}] topics[ ({topics*})], but routes still list them there",
                    "{count} 个 Broker 组的 Master 上已没有[ {number} 个] Topic[（{topics*}）]，但路由中仍有这些队列"),
                adviceForSeveral: Text.repairBySpread(Text.lostStores.english, Text.lostStores.chinese).withIdleTopics
                    .ending(with: Self.commandsOfSpread))
        case .lostTopics:
            Entry(
                kind: .topicOutage, level: .critical, alert: "HearsayTopicsUnwritable",
                sentence: Text(
                    "{number} {number|topic|topics} cannot be written ({topics*}): {subject} has left the routes[ of {nodes*}]",
                    "{number} 个 Topic 无法写入（{topics*}）：{subject} 已不在[ {nodes*} 的]路由中"))
        case .routesDiffer:
            Entry(
                kind: .topic, level: .critical,
                sentence: Text(
                    "consumers of {topics*} get different queues from different nodes: the nodes differ about {subject}",
                    "{topics*} 的消费者从不同节点得到不同的队列：各节点上 {subject} 的信息不一致"),
                advice: Text(
                    "some messages may be consumed twice, and others not at all; repair the difference about {subject}",
                    "部分消息可能被重复消费，另一部分可能无人消费。请修复与 {subject} 有关的差异。"),
                several: Text(
                    "consumers[ of {topics*}] get different queues from different nodes: the nodes differ about {count} broker groups",
                    "[{topics*} 的]消费者从不同节点得到不同的队列：各节点上 {count} 个 Broker 组的信息不一致"),
                adviceForSeveral: .runDiff)
        case .orderedOutage:
            Entry(
                kind: .topicOutage, level: .critical, alert: "HearsayTopicsUnwritable",
                sentence: Text(
                    "{number} {number|topic|topics} cannot be written ({topics*}): {number|its|their} orderTopicConf lists {subject}, which takes no sends[ at {nodes*}]",
                    "{number} 个 Topic 无法写入（{topics*}）：其 orderTopicConf 包含[在 {nodes*} 上]无法写入的 {subject}"),
                advice: Text(
                    "bring the master of {subject} back with these topics, or remove {subject} from their orderTopicConf (the topic's key in ORDER_TOPIC_CONFIG)",
                    "请恢复 {subject} 的 Master 及这些 Topic，或将 {subject} 从其 orderTopicConf（ORDER_TOPIC_CONFIG 中该 Topic 的键）中移除。"
                ),
                several: Text(
                    "[{number} ]topics cannot be written[ ({topics*})]: their orderTopicConf lists {count} broker groups that take no sends",
                    "[{number} 个 ]Topic 无法写入[（{topics*}）]：其 orderTopicConf 包含 {count} 个无法写入的 Broker 组"),
                adviceForSeveral: Text(
                    "bring these masters back, or remove their groups from the orderTopicConf (the topic's key in ORDER_TOPIC_CONFIG)",
                    "请恢复这些 Master，或将其 Broker 组从 orderTopicConf（ORDER_TOPIC_CONFIG 中该 Topic 的键）中移除。"))
        case .contestedSlave:
            Entry(
                kind: .duplicateID, alert: "HearsaySlavesContested",
                sentence: Text(
                    "{number} slaves register as {subject}, from {addresses*}, and the routes alternate between them",
                    "{number} 个 Slave（{addresses*}）都以 {subject} 的身份注册，路由在它们之间来回切换"),
                advice: Problem.contested.entry.advice)
        case .sharedAddress:
            Entry(
                level: .critical, alert: "HearsayCriticalProblem",
                sentence: Text(
                    "{brokers*} advertise the same address {subject}",
                    "{brokers*} 注册了同一个地址 {subject}"),
                advice: Text(
                    "give each broker an address that leads only to it (brokerIP1 and listenPort), then restart it",
                    "请为每个 Broker 配置只指向它自己的地址（brokerIP1 和 listenPort），然后重启。"),
                several: Text("{count} addresses are each advertised by several brokers", "{count} 个地址各自被多个 Broker 注册"))
        case .partition:
            Entry(
                sentence: Text(
                    "the network is partitioned: {subject} has no connection to any peer, and heartbeats reach only some nodes",
                    "网络已分区：节点 {subject} 与其他节点均无连接，心跳只能到达部分节点"),
                advice: Text(
                    "check the network between {subject} and the other hosts, and the log of {subject}. The brokers run, so change no broker's role",
                    "请检查 {subject} 与其他主机之间的网络，以及 {subject} 的日志。Broker 仍在运行，请勿切换其角色。"))
        case .brokerOutOfSight:
            Entry(
                sentence: Text(
                    "{subject} reaches none of the nodes that answered, but may reach another node",
                    "有响应的节点都收不到 {subject} 的心跳，但其他节点可能收得到"),
                advice: Text(
                    "check the network first, because brokers may run on the other side of a partition. Change no broker's role and delete nothing until hearsay status --all-nodes reaches every node, or you have seen that the broker is down",
                    "请先检查网络，Broker 可能仍在网络分区的另一侧运行。在 hearsay status --all-nodes 能访问所有节点或确认 Broker 已下线之前，请勿切换其角色，也不要删除任何内容。"
                ),
                several: Text(
                    "{count} brokers reach none of the nodes that answered, but may reach another node",
                    "有响应的节点都收不到 {count} 个 Broker 的心跳，但其他节点可能收得到"))
        case .nodeUnseen:
            Entry(
                kind: .nodeDown,
                sentence: Text(
                    "{subject} does not answer here, but gossips with its peers[: {detail}]",
                    "节点 {subject} 对本机无响应，但仍在与其他节点进行 Gossip 通信[：{detail}]"),
                advice: Text(
                    "check the network from here[ to {address}], and whether the node's host loses packets; then read the node's log",
                    "请检查本机[到 {address} ]的网络，以及该节点的主机是否丢包，然后查看节点日志。"))
        case .stoppedBroker:
            Entry(
                level: .notice,
                sentence: Text("{subject} has unregistered and shut down", "{subject} 已注销并停止"),
                advice: Text("start it again, unless it is retired", "如果它没有弃用，请重新启动。"),
                several: Text("{count} brokers have unregistered and shut down", "{count} 个 Broker 已注销并停止"),
                adviceForSeveral: Text("start them again, unless they are retired", "如果它们没有弃用，请重新启动。"))
        case .masterOutOfReach:
            Entry(
                kind: .masterless, alert: "HearsayGroupWithoutMaster",
                sentence: Text(
                    "broker group {subject} has no master at the nodes that answer",
                    "在有响应的节点上，Broker 组 {subject} 没有 Master"),
                advice: Text(
                    "change no broker's role until all nodes answer, or you have seen that the master is down: it may run on the other side of a partition",
                    "在所有节点恢复响应或确认 Master 已下线之前，请勿切换 Broker 的角色：Master 可能仍在网络分区的另一侧运行。"),
                several: Text(
                    "{count} broker groups have no master at the nodes that answer",
                    "在有响应的节点上，{count} 个 Broker 组没有 Master"))
        case .stoppedMaster:
            Entry(
                kind: .masterless, level: .notice,
                sentence: Text(
                    "the master of {subject} was drained, and has shut down", "Broker 组 {subject} 的 Master 已摘流并正常停止"),
                advice: Text("start it after the maintenance", "维护结束后请重新启动。"),
                several: Text("{count} masters were drained, and have shut down", "{count} 个 Master 已摘流并正常停止"),
                adviceForSeveral: Text("start them after the maintenance", "维护结束后请重新启动。"))
        case .copiedBrokers:
            Entry(
                kind: .missing, level: .notice,
                sentence: Text(
                    "{nodes*} {nodes|has just started and serves|have just started and serve} {subject} from a peer's copy",
                    "{nodes*} 刚刚启动，暂时使用从其他节点复制的 {subject}"),
                advice: Text(
                    "nothing: the next registration (30 s) replaces the copy", "无需处理。Broker 下一次注册（默认每 30 秒一次）后即恢复正常。"),
                several: Text(
                    "{nodes*} {nodes|has just started and serves|have just started and serve} {count} brokers from a peer's copy",
                    "{nodes*} 刚刚启动，暂时使用从其他节点复制的 {count} 个 Broker"))
        case .refusesBrokers:
            Entry(
                kind: .notReady, alert: "HearsayNotReady",
                sentence: Text(
                    "{subject} is not ready: it refuses the registrations of {brokers*}, which other nodes accept",
                    "节点 {subject} 尚未就绪：它拒绝了 {brokers*} 的注册，而其他节点接受这些注册"),
                advice: Text(
                    "restart no other node until {subject} accepts these registrations[. Set this at every node, and reload or restart: {setting}]",
                    "在 {subject} 接受这些注册之前，请勿重启其他节点。[请在每个节点上设置以下内容，然后重新加载或重启：{setting}]"))
        case .refusedBroker:
            Entry(
                alert: "HearsayRegistrationsRefused",
                sentence: Text(
                    "the registrations of {subject}[ from {host}] are refused[ by {nodes*}][: {detail}]",
                    "[来自 {host} 的 ]{subject} 的注册被[ {nodes*} ]拒绝[：{detail}]"),
                advice: Text(
                    "if the broker belongs to this cluster, give it the TLS or the account that it lacks, or change the nodes' rule or limit and reload or restart them; otherwise stop it[. A pod needs its whole network, because its address changes. This setting allows it: {setting}]",
                    "如果该 Broker 属于本集群，请为其配置所缺的 TLS 或账号，或修改各节点的规则或限制，然后重新加载或重启；否则请将其停止。[Pod 的地址会变化，因此需要允许其整个网段。以下设置可允许其注册：{setting}]"
                ),
                several: Text(
                    "the registrations of {count} brokers are refused[ by {nodes*}][, the first because {detail}]",
                    "{count} 个 Broker 的注册被[ {nodes*} ]拒绝[，第一个的原因：{detail}]"),
                adviceForSeveral: Text(
                    "if they belong to this cluster, give them the TLS or the account that they lack, or change the nodes' rule or limit and reload or restart the nodes; otherwise stop them[. Pods need their whole network, because their addresses change. This setting allows them: {setting}]",
                    "如果它们属于本集群，请为其配置所缺的 TLS 或账号，或修改各节点的规则或限制，然后重新加载或重启；否则请将其停止。[Pod 的地址会变化，因此需要允许其整个网段。以下设置可允许其注册：{setting}]"
                ))
        case .refusedCluster:
            Entry(
                kind: .refusedBroker, alert: "HearsayRegistrationsRefused",
                sentence: Text(
                    "the registrations of {subject}[ from {host}] are refused[ by {nodes*}][: {detail}]",
                    "[来自 {host} 的 ]{subject} 的注册被[ {nodes*} ]拒绝[：{detail}]"),
                advice: Text(
                    "if it is a stray broker, correct its namesrvAddr or stop it; otherwise correct its brokerClusterName, or add its cluster to access.register.clusters at every node[. This setting allows it: {setting}]",
                    "如果它是误接入的 Broker，请更正其 namesrvAddr 或将其停止；否则请更正其 brokerClusterName，或在每个节点的 access.register.clusters 中加入其集群。[以下设置可允许其注册：{setting}]"
                ),
                several: Text(
                    "the registrations of {count} brokers are refused[ by {nodes*}][, the first because {detail}]",
                    "{count} 个 Broker 的注册被[ {nodes*} ]拒绝[，第一个的原因：{detail}]"),
                adviceForSeveral: Text(
                    "if they are stray brokers, correct their namesrvAddr or stop them; otherwise correct their brokerClusterName, or add their clusters to access.register.clusters at every node[. This setting allows the first: {setting}]",
                    "如果它们是误接入的 Broker，请更正其 namesrvAddr 或将其停止；否则请更正其 brokerClusterName，或在每个节点的 access.register.clusters 中加入其集群。[以下设置可允许第一个注册：{setting}]"
                ))
        case .sharedTopic:
            Entry(
                alert: "HearsayTopicInSeveralClusters",
                sentence: Text(
                    "{number} {number|topic|topics} in use ({topics*}) {number|has|have} queues in the RocketMQ clusters {subject*}[ ({detail})]",
                    "{number} 个使用中的 Topic（{topics*}）在 RocketMQ 集群 {subject*} 中都有队列[（{detail}）]"),
                advice: Text(
                    "producers send to each of these clusters. If one is here by mistake, correct the namesrvAddr of its brokers; first consume the messages that they have taken, because consumers then lose the route to them. List the right clusters in access.register.clusters: that keeps others out, and makes this a notice",
                    "生产者会向其中每个集群发送消息。如果某个集群是误接入的，请更正其 Broker 的 namesrvAddr；此前请先消费完这些 Broker 已接收的消息，因为之后消费者将失去到它们的路由。请在 access.register.clusters 中列出正确的集群：其他集群将无法注册，本问题也会降为提示。"
                ))
        case .sharedListedTopic:
            Entry(
                kind: .sharedTopic, level: .notice,
                sentence: Text(
                    "{number} {number|topic|topics} in use ({topics*}) {number|has|have} queues in the listed RocketMQ clusters {subject*}[ ({detail})]",
                    "{number} 个使用中的 Topic（{topics*}）在允许注册的 RocketMQ 集群 {subject*} 中都有队列[（{detail}）]"),
                advice: Text(
                    "nothing, if that is intended. Otherwise consume the topic's messages in the wrong cluster, and then delete it from that cluster's brokers and routes",
                    "如果是有意为之，则无需处理。否则请先消费完该 Topic 在错误集群中的消息，再将其从该集群的 Broker 和路由中删除。"
                ))
        case .refusedClient:
            Entry(
                sentence: Text(
                    "the requests of host {subject} are refused repeatedly[ by {nodes*}][: {detail}]",
                    "主机 {subject} 的请求被[ {nodes*} ]反复拒绝[：{detail}]"),
                advice: Text(
                    "if it may use this cluster, change the access rule and reload the nodes, or give it credentials or TLS; otherwise stop it",
                    "如果允许它使用本集群，请修改访问规则并重新加载各节点的配置，或为其配置凭据或 TLS；否则请将其停止。"),
                several: Text("the requests of {count} hosts are refused repeatedly", "{count} 台主机的请求被反复拒绝"),
                adviceForSeveral: Text("hearsay events shows the reasons", "运行 hearsay events 可查看原因。"))
        case .nodeCloses:
            Entry(
                kind: .nodeDown,
                sentence: Text(
                    "{subject} accepts connections and closes them[: {detail}]", "节点 {subject} 接受连接后随即关闭[：{detail}]"),
                advice: Text(
                    "its port probably wants TLS or a client certificate: repeat the command with --tls, or also with --tls-certificate and --tls-key; the node's log gives the reason",
                    "该端口可能要求 TLS 或客户端证书，请加上 --tls（或再加上 --tls-certificate 和 --tls-key）重新执行命令。节点日志中有具体原因。"))
        case .nodeUnverified:
            Entry(
                kind: .nodeDown,
                sentence: Text("{subject} was not asked[: {detail}]", "未向节点 {subject} 发送请求[：{detail}]"),
                advice: Text(
                    "check that this is the node, and that its certificate is valid", "请确认该地址确实是此节点，且其证书有效。"))
        case .nodeDenies:
            Entry(
                kind: .nodeDown,
                sentence: Text(
                    "{subject} runs, but refuses these requests[: {detail}]", "节点 {subject} 正在运行，但拒绝了这些请求[：{detail}]"),
                advice: Text(
                    "if the port belongs to a view with clientsOnly, ask the node's main port; otherwise use a host or an account that its access rules allow",
                    "如果该端口属于设置了 clientsOnly 的地址视图，请改用节点的主端口；否则请使用访问规则允许的主机或账号。"))
        case .connectionLimit:
            Entry(
                sentence: Text(
                    "{subject} is at its connection limit and closes connections; {host} has the most ({number})",
                    "节点 {subject} 的连接数已达上限，正在关闭连接；{host} 的连接最多（{number} 个）"),
                advice: Text(
                    "look for a connection leak on {host}, or raise limits.connections",
                    "请检查 {host} 是否存在连接泄漏，或调高 limits.connections。"))
        case .missingController:
            Entry(
                sentence: Text(
                    "{subject} has enableControllerInNamesrv=true, but no controller runs for it[ at {address}]",
                    "节点 {subject} 设置了 enableControllerInNamesrv=true，但其 Controller 没有[在 {address} 上]运行"),
                advice: Text(
                    "Hearsay embeds no controller, and without most controllers no master is elected. On the node's host, hearsay check <FILE> copies its properties file to controller.conf, without configStorePath. Run mqcontroller -c controller.conf as the user that ran Apache's NameServer. If no controller belongs there, remove the setting and restart the node",
                    "Hearsay 没有内嵌 Controller；多数 Controller 不在运行时，无法选举 Master。请在该节点的主机上运行 hearsay check <FILE>，它会把配置文件复制为 controller.conf（去掉 configStorePath），然后以原先运行 Apache NameServer 的用户执行 mqcontroller -c controller.conf。如果该主机不需要 Controller，请删除此配置项并重启节点。"
                ),
                several: Text(
                    "{count} nodes have enableControllerInNamesrv=true, but no controller runs for them",
                    "{count} 个节点设置了 enableControllerInNamesrv=true，但其 Controller 没有运行"))
        case .reloadFailed:
            Entry(
                alert: "HearsayReloadFailed",
                sentence: Text(
                    "the last reload of {subject} has failed[ ({detail})], so it runs with its previous configuration",
                    "节点 {subject} 上一次重新加载配置失败[（{detail}）]，仍在使用之前的配置"),
                advice: Text(
                    "read the error in the log of {subject}, fix it, and reload again. Do not restart the node before that, because it may not start",
                    "请在 {subject} 的日志中查看错误，修正后再次重新加载。在此之前请勿重启该节点，否则它可能无法启动。"))
        case .awaitsRestart:
            Entry(
                sentence: Text(
                    "{subject} has reloaded settings that are not in force until it restarts[: {detail}]",
                    "节点 {subject} 重新加载的部分配置项需要重启后才能生效[：{detail}]"),
                advice: Text(
                    "restart the nodes one at a time, or undo the change and reload again", "请逐个重启节点，或撤销该修改后再次重新加载。"))
        case .damagedStore:
            Entry(
                kind: .notReady, alert: "HearsayNotReady",
                sentence: Text(
                    "{subject} is not ready: its key-value store is damaged, so it may lack drains and the order of topics",
                    "节点 {subject} 尚未就绪：其 KV 存储已损坏，可能缺少摘流标记和 Topic 的顺序配置"),
                advice: Text(
                    "start another node, which sends its key-values when it is ready; or run hearsay admin kv import with a backup",
                    "请启动其他节点，它就绪后会发送 KV 配置；或使用备份运行 hearsay admin kv import。"))
        case .settingDiffers:
            Entry(
                sentence: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in the setting {subject}[: {theirs} instead of {ours}]",
                    "{nodes*} 的配置项 {subject} 与 {others*} 不一致[：前者为 {theirs}，后者为 {ours}]"),
                advice: Text(
                    "give every node the same value, and reload it; restart it if its log asks for that. Flags, variables and hearsay admin config set override the file. Of keys and accounts, the content is compared",
                    "请为所有节点设置相同的值并重新加载；如果日志提示需要重启，请重启该节点。命令行参数、环境变量和 hearsay admin config set 会覆盖配置文件中的值。密钥和账号比较的是文件内容。"
                ))
        case .certificate:
            Entry(
                alert: "HearsayCertificateExpiring",
                sentence: Text(
                    "the {detail} certificate of {subject}[ expires within {number} {number|day|days}][{expired?} has expired]",
                    "节点 {subject} 的 {detail} 证书[将在 {number} 天内过期][{expired?}已过期]"),
                advice: Text("replace its files; the node loads them without a restart", "请替换证书文件。节点会自动加载，无需重启。"))
        case .unreadQueues:
            Entry(
                level: .notice,
                sentence: Text(
                    "topic {subject} has more write queues than read queues on {brokers*}, so consumers miss some messages",
                    "Topic {subject} 在 {brokers*} 上的写队列多于读队列，部分消息无法被消费"),
                advice: Text(
                    "raise the number of read queues with mqadmin updateTopic -b; give -r, -w, -p and any -o, -u or -s, because it resets omitted options",
                    "请用 mqadmin updateTopic -b 增加读队列数。省略的选项会被重置，因此请同时给出 -r、-w、-p 以及原有的 -o、-u、-s。"),
                several: Text("{count} topics have more write queues than read queues", "{count} 个 Topic 的写队列多于读队列"))
        case .isolated:
            Entry(
                kind: .notReady, alert: "HearsayIsolated",
                sentence: Text(
                    "{subject} is isolated: no peer answers it, and it receives no heartbeats",
                    "节点 {subject} 已被隔离：其他节点均无响应，也收不到任何心跳"),
                advice: Text(
                    "check the network of {subject} and its log, and keep clients away from it",
                    "请检查 {subject} 的网络和日志，并避免客户端使用该节点。"))
        case .masterless:
            Entry(
                alert: "HearsayGroupWithoutMaster", metricLabel: "masterless",
                sentence: Text(
                    "broker group {subject} has no master, so producers cannot send to it",
                    "Broker 组 {subject} 没有 Master，生产者无法向其发送消息"),
                advice: Text(
                    Text.mayHang.english
                        + "check on its host whether {subject}:0 runs. If it does, check its namesrvAddr and its network; if not, start it or promote a slave. If the group is meant to be read-only, set brokerPermission=4 in its broker.conf",
                    Text.mayHang.chinese
                        + "请先在主机上确认 {subject}:0 是否在运行。如果在运行，请检查其 namesrvAddr 和网络；否则请启动它，或把一个 Slave 切换为 Master。如果该组本应只读，请在 broker.conf 中设置 brokerPermission=4。"
                ),
                several: Text("{count} broker groups have no master", "{count} 个 Broker 组没有 Master"),
                adviceForSeveral: Text(
                    "check on their hosts whether the masters run. If one does, check its namesrvAddr and its network; if not, start it or promote a slave",
                    "请先在各主机上确认 Master 是否在运行。如果在运行，请检查其 namesrvAddr 和网络；否则请启动它，或把一个 Slave 切换为 Master。"))
        case .masterLost:
            Entry(
                kind: .masterless, alert: "HearsayGroupWithoutMaster",
                sentence: Text(
                    "broker group {subject} has no master: {subject}:0 disappeared without unregistering",
                    "Broker 组 {subject} 没有 Master：{subject}:0 未注销就已下线"))
        case .masterSilent:
            Entry(
                kind: .masterless, alert: "HearsayGroupWithoutMaster",
                sentence: Text(
                    "broker group {subject} has no master: {subject}:0 answers no node, and is excluded wherever a topic has "
                        + "another writable broker[, except in ordered topics ({topics*})]",
                    "Broker 组 {subject} 没有 Master：{subject}:0 对所有节点均无响应；只要 Topic 还有其他可写的 Broker，就不再向它发送消息[，顺序 Topic（{topics*}）除外]"
                ))
        case .contested:
            Entry(
                kind: .duplicateID, level: .critical, alert: "HearsayBrokersContested", metricLabel: "contested",
                sentence: Text(
                    "{number} brokers register as {subject}, from {addresses*}, and the routes alternate between them",
                    "{number} 个 Broker（{addresses*}）都以 {subject} 的身份注册，路由在它们之间来回切换"),
                advice: Text(
                    "if the group has elections, check that each broker reaches its controller or its DLedger peers, and that no store was copied with its file brokerIdentity; otherwise give each broker its own brokerName or brokerId in its broker.conf, then restart it",
                    "如果该组会自动选主，请确认每个 Broker 都能访问其 Controller 或 DLedger 成员，且没有连同 brokerIdentity 文件一起复制过存储；否则请在 broker.conf 中为每个 Broker 配置唯一的 brokerName 或 brokerId，然后重启。"
                ))
        case .silentBroker:
            Entry(
                sentence: Text("no node receives heartbeats from {subject}", "所有节点都收不到 {subject} 的心跳"),
                advice: Text(
                    Text.mayHang.english + "check its process and its log[ on {host}], and the network from that host",
                    Text.mayHang.chinese + "请检查该 Broker [在 {host} 上]的进程和日志，以及该主机的网络。"),
                several: Text("no node receives heartbeats from {count} brokers", "所有节点都收不到 {count} 个 Broker 的心跳"),
                adviceForSeveral: .checkBrokers)
        case .silentAtNode:
            Entry(
                kind: .silentBroker,
                sentence: Text(
                    "no heartbeat from {subject} has arrived for {seconds} s", "已有 {seconds} 秒未收到 {subject} 的心跳"))
        case .excludedBroker:
            Entry(
                kind: .silentBroker, alert: "HearsayBrokersAside", metricLabel: "excluded",
                sentence: Text(
                    "{subject} answers no node, and is excluded from routes[, except in ordered topics ({topics*})]",
                    "{subject} 对所有节点均无响应，已从路由中摘除[，顺序 Topic（{topics*}）除外]"))
        case .silentPort:
            Entry(
                alert: "HearsayBrokerPortSilent",
                sentence: Text(
                    "{subject} still registers, but its port has stopped answering", "{subject} 仍在注册，但其端口已不再响应"),
                advice: Text(
                    "sends to it probably fail; check its listen port and the firewall[ of {host}], or run hearsay drain",
                    "向它发送消息很可能失败。请检查[ {host} 上]该 Broker 的监听端口和防火墙，或运行 hearsay drain。"),
                several: Text(
                    "{count} brokers still register, but their ports have stopped answering",
                    "{count} 个 Broker 仍在注册，但其端口已不再响应"),
                adviceForSeveral: Text("check the firewalls in front of their listen ports", "请检查这些 Broker 监听端口前的防火墙。"))
        case .autoDrained:
            Entry(
                sentence: Text(
                    "{subject} is drained automatically[ at {nodes*} only]: its master does not answer",
                    "Broker 组 {subject} 的 Master 无响应，已自动摘流[（仅在 {nodes*} 上）]"),
                advice: Text(
                    "check the master's process and network; the drain ends with its first answer",
                    "请检查 Master 的进程和网络。Master 一旦响应，摘流会自动解除。"),
                several: Text(
                    "{count} broker groups are drained automatically[ at {nodes*} only]: their masters do not answer",
                    "{count} 个 Broker 组的 Master 无响应，已自动摘流[（仅在 {nodes*} 上）]"))
        case .missedElection:
            Entry(
                kind: .duplicateID, level: .critical, alert: "HearsayDivergence",
                sentence: Text(
                    "{nodes*} {nodes|has|have} missed a change of roles: {subject} is now {address}",
                    "{nodes*} 错过了一次主从切换：{subject} 现在是 {address}"),
                advice: Text.pathFromBrokers.then("; the next registration corrects the routes", "下一次注册会更正路由。"),
                several: Text(
                    "{nodes*} {nodes|has|have} missed a change of roles in {count} broker groups",
                    "{nodes*} 错过了 {count} 个 Broker 组的主从切换"))
        case .lostBroker:
            Entry(
                alert: "HearsayBrokerLost", metricLabel: "lost",
                sentence: Text("{subject} disappeared without unregistering", "{subject} 未注销就已下线"),
                advice: Text(
                    "check its process and its log[ on {host}], and the network from that host; if it was removed on purpose, this line goes away after an hour",
                    "请检查该 Broker [在 {host} 上]的进程和日志，以及该主机的网络。如果是有意下线，此问题会在一小时后自动消失。"),
                several: Text("{count} brokers disappeared without unregistering", "{count} 个 Broker 未注销就已下线"),
                adviceForSeveral: .checkBrokers)
        case .replacedMaster:
            Entry(
                kind: .lostBroker, alert: "HearsayBrokerLost",
                sentence: Text(
                    "the former {subject} at {address} has not returned after an election",
                    "原 {subject}（{address}）在主从切换后没有恢复"))
        case .absentMaster:
            Entry(
                alert: "HearsayBrokerLost",
                sentence: Text(
                    "{subject}[ at {address}] has shut down without a drain and has not returned, so its unread messages may be stranded",
                    "{subject}[（{address}）] 未摘流就已停止，且没有恢复，其中未消费的消息可能无法读取"),
                advice: Text(
                    "start it again. If it is retired and has no unread messages, end this warning with hearsay drain[ {argument}]",
                    "请重新启动它。如果它已弃用且没有未消费的消息，可运行 hearsay drain[ {argument}] 消除此警告。"),
                several: Text(
                    "{count} masters have shut down without a drain and have not returned, so their unread messages may be stranded",
                    "{count} 个 Master 未摘流就已停止，且没有恢复，其中未消费的消息可能无法读取"),
                adviceForSeveral: Text(
                    "start them again. For one that is retired and has no unread messages, end this warning with hearsay drain",
                    "请重新启动它们。对于已弃用且没有未消费消息的 Master，可运行 hearsay drain 消除此警告。"))
        case .noBrokers:
            Entry(
                alert: "HearsayNotReady",
                sentence: Text(
                    "{subject} is not ready: brokers register with other nodes, but none with {subject}",
                    "节点 {subject} 尚未就绪：Broker 只注册到了其他节点"),
                advice: Text(
                    "check that the brokers' namesrvAddr lists {subject}[ ({address})], then the network from the brokers to it, then its log",
                    "请确认 Broker 的 namesrvAddr 包含 {subject}[（{address}）]，然后检查 Broker 到该节点的网络，最后查看该节点的日志。"))
        case .allBrokersCut:
            Entry(
                kind: .noBrokers, alert: "HearsayLinkCut",
                sentence: Text(
                    "{subject} receives no heartbeats from {number} {number|broker|brokers}, and is not ready",
                    "节点 {subject} 收不到 {number} 个 Broker 的心跳，尚未就绪"),
                advice: Text(
                    "check that the brokers' namesrvAddr lists {subject}[ ({address})], then the network from the brokers to it, then its log",
                    "请确认 Broker 的 namesrvAddr 包含 {subject}[（{address}）]，然后检查 Broker 到该节点的网络，最后查看该节点的日志。"))
        case .noHeartbeats:
            Entry(
                kind: .missing, alert: "HearsayLinkCut", metricLabel: "cut",
                sentence: Text(
                    "{nodes*} {nodes|receives|receive} no heartbeats from {subject}[{brokers?} (read-only there)]",
                    "{nodes*} 收不到 {subject} 的心跳[{brokers?}（在该节点上只读）]"),
                advice: Text(
                    "check that the namesrvAddr of {subject} lists {nodes*}, then the network from {subject} to {nodes|that node|those nodes}, then {nodes|that node's log|their logs}",
                    "请确认 {subject} 的 namesrvAddr 包含 {nodes*}，然后检查 {subject} 到节点的网络，最后查看节点日志。"),
                several: Text(
                    "{nodes*} {nodes|receives|receive} no heartbeats from {count} brokers",
                    "{nodes*} 收不到 {count} 个 Broker 的心跳"),
                adviceForSeveral: .pathFromBrokers)
        case .refused:
            Entry(
                kind: .missing, alert: "HearsayRegistrationsRefused",
                sentence: Text("{nodes*} refused the registration of {subject}", "{nodes*} 拒绝了 {subject} 的注册"),
                advice: Text("the log of {nodes*} gives the reason", "请在 {nodes*} 的日志中查看原因。"),
                several: Text(
                    "{nodes*} refused the registration of {count} brokers", "{nodes*} 拒绝了 {count} 个 Broker 的注册"))
        case .missing:
            Entry(
                alert: "HearsayDivergence",
                sentence: Text("{nodes*} {nodes|lacks|lack} {subject}", "{nodes*} 上缺少 {subject}"),
                advice: .runDiff,
                several: Text("{nodes*} {nodes|lacks|lack} {count} brokers", "{nodes*} 上缺少 {count} 个 Broker"))
        case .addressClash:
            Entry(
                level: .critical, alert: "HearsayCriticalProblem",
                sentence: Text(
                    "outer addresses of view {subject} clash[: {detail}]", "地址视图 {subject} 中的外部地址有冲突[：{detail}]"),
                advice: Text(
                    "give each broker its own outer address; on one host, no two ports may be exactly 2 apart",
                    "请为每个 Broker 分配独立的外部地址。同一主机上的两个端口不能相差 2。"))
        case .changedBrokerID:
            Entry(
                level: .critical, alert: "HearsayCriticalProblem",
                sentence: Text(
                    "view {subject} maps {brokers*} by broker id, but the ids have changed",
                    "地址视图 {subject} 按 brokerId 映射 {brokers*}，但其 brokerId 已变化"),
                advice: Text(
                    "let each of these brokers advertise a stable DNS name (brokerIP1), map it by that host:port "
                        + "instead of its id, and reload the nodes; until then, the view's producers may be sent to a "
                        + "slave", "请让这些 Broker 注册固定的域名（brokerIP1），在视图中改按该域名和端口映射，然后重新加载各节点的配置。在此之前，该视图的生产者可能会连到 Slave。"
                ))
        case .unmappedBroker:
            Entry(
                sentence: Text(
                    "view {subject} has no outer address for {brokers*}", "地址视图 {subject} 缺少 {brokers*} 的外部地址"),
                advice: Text(
                    "add the addresses to the view, or give it a default, and reload the nodes; until then, the "
                        + "view's routes leave these brokers out",
                    "请在该视图中补充地址或设置默认规则，然后重新加载各节点的配置。在此之前，该视图的路由不包含这些 Broker。"))
        case .orderedTopic:
            Entry(
                sentence: Text(
                    "the order of topic {subject} lists {brokers*}, which its route lacks",
                    "顺序 Topic {subject} 的配置包含不在路由中的 {brokers*}"),
                advice: Text(
                    "start the missing brokers, or remove them from the key {subject} in ORDER_TOPIC_CONFIG; "
                        + "until then, sends to their queues fail, and RocketMQ's proxy fails for the whole topic",
                    "请启动缺失的 Broker，或将其从 ORDER_TOPIC_CONFIG 的 {subject} 中移除。在此之前，发往其队列的消息会失败，经 Proxy 访问时整个 Topic 不可用。"),
                several: Text(
                    "{count} ordered topics list broker groups that are not in their routes",
                    "{count} 个顺序 Topic 的配置包含不在路由中的 Broker 组"),
                adviceForSeveral: Text(
                    "start the missing brokers, or remove them from ORDER_TOPIC_CONFIG; hearsay route <TOPIC> shows"
                        + " both lists", "请启动缺失的 Broker，或将其从 ORDER_TOPIC_CONFIG 中移除。运行 hearsay route 可对比两份列表。"))
        case .nodeHung:
            Entry(
                alert: "HearsayNodeDown",
                sentence: Text("{subject} accepts connections but does not answer", "节点 {subject} 接受连接，但不响应请求"),
                advice: Text(
                    "check whether its host loses packets, and whether its process[ on {host}] is stopped, short of CPU or waiting for a disk; restart it only if it does not answer on its own host either",
                    "请检查其主机是否丢包，以及[ {host} 上的]进程是否被暂停、CPU 是否不足、是否在等待磁盘。只有在其本机上也无响应时，才重启该节点。"))
        case .nodeDown:
            Entry(
                alert: "HearsayNodeDown",
                sentence: Text("{subject} does not answer[: {detail}]", "节点 {subject} 无响应[：{detail}]"),
                advice: Text("start it, or check the network[ from here to {address}]", "请启动该节点，或检查[到 {address} 的]网络。"))
        case .notReady:
            Entry(
                alert: "HearsayNotReady",
                sentence: Text(
                    "{subject} is not ready[{refuses?}, and refuses lookups of unknown topics and of TBW102][: "
                        + "{detail}]", "节点 {subject} 尚未就绪[{refuses?}，会拒绝对未知 Topic 和 TBW102 的查询][：{detail}]"),
                advice: Text("the wait ends by itself; restart no other node until then", "等待会自行结束，在此之前请勿重启其他节点。"))
        case .awaitsMasters:
            Entry(
                kind: .notReady, alert: "HearsayNotReady",
                sentence: Text(
                    "{subject} is not ready: it waits up to {seconds} s for the master of {brokers*} to "
                        + "register[{refuses?}, and refuses lookups of unknown topics and of TBW102]",
                    "节点 {subject} 尚未就绪：正在等待 {brokers*} 的 Master 注册，最多还需 {seconds} 秒[{refuses?}，期间会拒绝对未知 Topic 和 TBW102 的查询]"
                ))
        case .delaysService:
            Entry(
                kind: .notReady, alert: "HearsayNotReady",
                sentence: Text(
                    "{subject} is not ready: needWaitForService delays route lookups for another {seconds} s",
                    "节点 {subject} 尚未就绪：因 needWaitForService，{seconds} 秒后才提供路由查询"))
        case .brokerSilent:
            Entry(
                kind: .missing,
                sentence: Text(
                    "{subject} stopped sending heartbeats, and its registration is missing at {nodes*}",
                    "{subject} 已停止发送心跳，{nodes*} 上没有其注册信息"),
                advice: Text(
                    "check that each broker is running; the other nodes remove it after its timeout",
                    "请确认 Broker 是否仍在运行。其他节点会在心跳超时后将其移除。"),
                several: Text(
                    "{count} brokers stopped sending heartbeats, and their registrations are missing at {nodes*}",
                    "{count} 个 Broker 已停止发送心跳，{nodes*} 上没有其注册信息"))
        case .unregistered:
            Entry(
                kind: .missing,
                sentence: Text("{subject} unregistered at {nodes*} only", "{subject} 只在 {nodes*} 上注销"),
                advice: Text(
                    "if a broker was stopped on purpose, the other nodes remove it after its timeout",
                    "如果 Broker 是有意停止的，其他节点会在心跳超时后将其移除。"),
                several: Text("{count} brokers unregistered at {nodes*} only", "{count} 个 Broker 只在 {nodes*} 上注销"))
        case .justStarted:
            Entry(
                kind: .missing,
                sentence: Text(
                    "{nodes*} {nodes|has just started and waits|have just started and wait} for {subject}",
                    "{nodes*} 刚刚启动，正在等待 {subject} 注册"),
                advice: Text("wait for the next registration (30 s)", "请等待 Broker 的下一次注册（默认每 30 秒一次）。"),
                several: Text(
                    "{nodes*} {nodes|has just started and waits|have just started and wait} for {count} brokers",
                    "{nodes*} 刚刚启动，正在等待 {count} 个 Broker 注册"))
        case .duplicateID:
            Entry(
                level: .critical,
                alert: "HearsayDivergence",
                sentence: Text(
                    "the address of {subject} is {address} at {others*}, but {addresses*} at {nodes*}",
                    "{subject} 的地址在 {others*} 上是 {address}，在 {nodes*} 上却是 {addresses*}"),
                advice: Text(
                    "after a move or an election, the old address is removed after its timeout. If both stay, check their namesrvAddr and the network to the nodes, and under a controller that no store was copied with its file brokerIdentity; only if both have this name and id in their broker.conf, give one of them another brokerName or brokerId",
                    "迁移或主从切换后，旧地址会在心跳超时后移除。如果两个地址一直存在，请检查它们的 namesrvAddr 以及到各节点的网络，使用 Controller 时还要确认没有连同 brokerIdentity 文件一起复制过存储；只有两者的 broker.conf 中名称和 id 都相同时，才修改其中一个的 brokerName 或 brokerId。"
                ),
                several: Text(
                    "{count} broker ids are registered from more than one address", "{count} 个 brokerId 从多个地址注册"),
                adviceForSeveral: .runDiff)
        case .topic:
            Entry(
                alert: "HearsayDivergence",
                sentence: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in the topics of {subject}",
                    "{nodes*} 上 {subject} 的 Topic 与 {others*} 不一致"),
                advice: .runDiff,
                several: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in {count} sets of topics",
                    "{nodes*} 上有 {count} 组 Topic 与 {others*} 不一致"))
        case .content:
            Entry(
                alert: "HearsayDivergence",
                sentence: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in the registration of {subject}",
                    "{nodes*} 上 {subject} 的注册信息与 {others*} 不一致"),
                advice: .runDiff,
                several: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in {count} registrations",
                    "{nodes*} 上有 {count} 项注册信息与 {others*} 不一致"))
        case .permission:
            Entry(
                alert: "HearsayDivergence",
                sentence: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in write permissions or topics[ of {subject}]",
                    "{nodes*} 上[ {subject} ]的写权限或 Topic 与 {others*} 不一致"),
                advice: .runDiff,
                several: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in {count} permissions",
                    "{nodes*} 上有 {count} 项权限与 {others*} 不一致"))
        case .keyValue:
            Entry(
                alert: "HearsayDivergence",
                sentence: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in key-values[: {subject}]",
                    "{nodes*} 上的 KV 配置与 {others*} 不一致[：{subject}]"),
                advice: .runDiff,
                several: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in {count} key-values",
                    "{nodes*} 上有 {count} 项 KV 配置与 {others*} 不一致"))
        case .drainDiffers:
            Entry(
                kind: .keyValue, alert: "HearsayDivergence",
                sentence: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in the drain of {subject}",
                    "{nodes*} 上 {subject} 的摘流状态与 {others*} 不一致"),
                advice: Text(
                    "repeat hearsay drain {argument}, or hearsay undrain {argument}, while all nodes run",
                    "请在所有节点都运行时重新执行 hearsay drain {argument} 或 hearsay undrain {argument}。"))
        case .viewDiffers:
            Entry(
                kind: .nodeMisfit,
                sentence: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in the rules of view {subject}",
                    "{nodes*} 上地址视图 {subject} 的规则与 {others*} 不一致"),
                advice: Text("give every node the same views, and reload", "请为所有节点配置相同的地址视图，然后重新加载。"))
        case .other:
            Entry(
                sentence: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in {subject}",
                    "{nodes*} 上的 {subject} 与 {others*} 不一致"),
                advice: Text(
                    "a node of a later release reports this; run hearsay diff of that release",
                    "此差异由较新版本的节点报告，请运行该版本的 hearsay diff。"),
                several: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in {count} items",
                    "{nodes*} 上有 {count} 项内容与 {others*} 不一致"))
        case .noLink:
            Entry(
                kind: .nodeMisfit, alert: "HearsayPeerUnreachable",
                sentence: Text(
                    "{subject} has no gossip connection to {nodes*}[: {detail}]",
                    "节点 {subject} 与 {nodes*} 之间没有 Gossip 连接[：{detail}]"),
                advice: Text(
                    "check the network between their gossip ports, and the gossip settings of both",
                    "请检查节点 Gossip 端口之间的网络，以及双方的 gossip 配置。"),
                several: Text("{count} pairs of nodes have no gossip connection", "{count} 对节点之间没有 Gossip 连接"))
        case .shutOut:
            Entry(
                kind: .nodeMisfit, alert: "HearsayGossipMisfit",
                sentence: Text(
                    "other nodes are up, but none gossips with {subject}", "其他节点正在运行，但都不与 {subject} 进行 Gossip 通信"))
        case .nodeMisfit:
            Entry(
                alert: "HearsayGossipMisfit",
                sentence: Text(
                    "{subject} is running but cannot gossip[ with {node}][: {detail}]",
                    "节点 {subject} 正在运行，但无法[与 {node} ]进行 Gossip 通信[：{detail}]"),
                advice: Text(
                    "check the gossip settings of both nodes, and the key or certificate files",
                    "请检查双方的 gossip 配置，以及密钥或证书文件。"))
        case .otherLabel:
            Entry(
                kind: .nodeMisfit, alert: "HearsayGossipMisfit",
                sentence: Text(
                    "the gossip label of {subject} is '{theirs}', but that of {node} is '{ours}'",
                    "节点 {subject} 的 Gossip 标签是“{theirs}”，而 {node} 的是“{ours}”"),
                advice: Text(
                    "give both nodes the same gossip.label, or remove the other cluster's address from the list "
                        + "of nodes", "请为两个节点设置相同的 gossip.label，或从节点列表中移除其他集群的地址。"))
        case .otherKey:
            Entry(
                kind: .nodeMisfit, alert: "HearsayGossipMisfit",
                sentence: Text(
                    "{subject} uses a different gossip key than {node}", "节点 {subject} 与 {node} 使用的 Gossip 密钥不同"),
                advice: Text(
                    "give both nodes the same gossip.preSharedKeys, and reload both",
                    "请为两个节点设置相同的 gossip.preSharedKeys，然后重新加载。"))
        case .unlistedNode:
            Entry(
                kind: .nodeMisfit, alert: "HearsayGossipMisfit",
                sentence: Text(
                    "{subject} and {node} cannot gossip: one of them does not list the other",
                    "节点 {subject} 与 {node} 无法进行 Gossip 通信：其中一方的节点列表缺少另一方"),
                advice: Text(
                    "if one of them was removed on purpose, stop it; otherwise give both nodes the same list of nodes, and reload both (SIGHUP)",
                    "如果其中一个节点是有意移除的，请将其停止；否则请为两个节点设置相同的节点列表并重新加载（SIGHUP）。")
            )
        case .otherProtocol:
            Entry(
                kind: .nodeMisfit, alert: "HearsayGossipMisfit",
                sentence: Text(
                    "{subject} supports versions {theirs} of the gossip protocol, but {node} uses version {ours}",
                    "节点 {subject} 支持的 Gossip 协议版本为 {theirs}，而 {node} 使用版本 {ours}"),
                advice: Text(
                    "upgrade the older node; until then the two cannot gossip", "请升级较旧的节点。在此之前，两者无法进行 Gossip 通信。"))
        case .duplicateNode:
            Entry(
                kind: .nodeMisfit, alert: "HearsayDuplicateNode",
                sentence: Text(
                    "two running nodes are named '{subject}'[: the copy on {host} is refused][{host?}, and the node on {address} keeps the name]",
                    "有两个运行中的节点都名为 {subject}[：{host} 上的副本已被拒绝][{host?}，该名称仍属于 {address} 上的节点]"),
                advice: Text(
                    "if the copy is meant to replace that node, point the node's address at it, and stop the old process; otherwise "
                        + "stop the copy, or give it its own gossip key and its own list of nodes; if it is meant to be another node, "
                        + "correct its name (--node)",
                    "如果该副本用于替换此节点，请将节点地址指向它，并停止旧进程。否则请停止该副本，或为其配置独立的 Gossip 密钥和节点列表。如果它本应是另一个节点，请更正其名称（--node）。"))
        case .otherTimings:
            Entry(
                kind: .nodeMisfit, alert: "HearsayGossipMisfit",
                sentence: Text(
                    "{subject} and {node} have different timings: {subject} has {theirs*}, but {node} has {ours*}",
                    "节点 {subject} 与 {node} 的时间参数不同：前者为 {theirs*}，后者为 {ours*}"),
                advice: Text(
                    "give both nodes the same timings in cluster.yaml; otherwise they apply different timeouts to"
                        + " the same broker", "请在 cluster.yaml 中为两个节点设置相同的时间参数，否则它们会对同一个 Broker 使用不同的超时时间。"))
        case .storage:
            Entry(
                alert: "HearsayStorageFailing",
                sentence: Text("{subject} cannot write to its disk[: {detail}]", "节点 {subject} 无法写入磁盘[：{detail}]"),
                advice: Text(
                    "free disk space, or make its data directory writable; the node recovers by itself",
                    "请释放磁盘空间，或使其数据目录可写。之后节点会自动恢复。"))
        case .forbiddenStore:
            Entry(
                kind: .storage, alert: "HearsayStorageFailing",
                sentence: Text(
                    "{subject} may not enter the directory of its key-value file, so it refuses key-value requests[: {detail}]",
                    "节点 {subject} 无权进入 KV 配置文件所在的目录，因此拒绝 KV 请求[：{detail}]"),
                advice: Text(
                    "give its user access, or change kvConfigPath or nodes.dataDirectory; then restart it",
                    "请为其运行用户授权，或修改 kvConfigPath 或 nodes.dataDirectory，然后重启该节点。"))
        case .unsavedKeyValues:
            Entry(
                kind: .storage, alert: "HearsayStorageFailing",
                sentence: Text(
                    "{subject} cannot write key-values to disk, so changes are refused[, and {number} "
                        + "{number|change of another node waits|changes of other nodes wait} in memory]: {detail}",
                    "节点 {subject} 无法把 KV 配置写入磁盘，因此拒绝变更[，另有 {number} 项来自其他节点的变更暂存于内存]：{detail}"))
        case .unsavedHistory:
            Entry(
                kind: .storage, alert: "HearsayStorageFailing",
                sentence: Text(
                    "{subject} cannot write its event history to disk: {detail}", "节点 {subject} 无法把事件历史写入磁盘：{detail}"))
        case .oldNodeList:
            Entry(
                sentence: Text(
                    "the node list of {subject}[ lacks {nodes*}][{nodes?}{others?} and][ still has {others*}]",
                    "节点 {subject} 的节点列表已过期[，缺少 {nodes*}][，仍包含 {others*}]"),
                advice: Text(
                    "give it the new list and reload it (SIGHUP); a list in a variable or a flag needs a restart",
                    "请更新它的节点列表并重新加载配置（SIGHUP）。通过环境变量或命令行参数指定的列表需要重启才能生效。"))
        case .noPeers:
            Entry(
                kind: .oldNodeList,
                sentence: Text(
                    "{subject} should gossip, but has no peer[: {host} is the only entry in its list of nodes, and also leads to {addresses*}]",
                    "节点 {subject} 已启用 Gossip，但没有任何对等节点[：其节点列表中只有 {host}，而该域名还指向 {addresses*}]"),
                advice: Text(
                    "list each node under its own name or address, or set gossip.discovery to a DNS name with the addresses of all nodes; then restart the nodes one at a time",
                    "请在节点列表中逐个列出各节点自己的域名或地址，或将 gossip.discovery 设为指向所有节点地址的域名，然后逐个重启节点。"),
                several: Text("{count} nodes should gossip, but have no peer", "{count} 个节点已启用 Gossip，但没有任何对等节点"))
        case .clock:
            Entry(
                alert: "HearsayGossipMisfit",
                sentence: Text(
                    "the clock of {subject} paused[ for up to {seconds} s], or runs slow",
                    "节点 {subject} 的时钟曾停顿[（最多 {seconds} 秒）]或走得过慢"),
                advice: Text(
                    "check for a paused virtual machine or a suspended host; the heartbeat ages from that node "
                        + "are corrected by this amount", "请检查虚拟机或主机是否曾被暂停。来自该节点的心跳时间已相应校正。"))
        case .versionOnly:
            Entry(
                sentence: Text(
                    "{nodes*} {nodes|differs|differ} from {others*} in DataVersions only",
                    "{nodes*} 与 {others*} 仅 DataVersion 不同"),
                advice: Text(
                    "clients see no difference; if it lasts, one of the nodes misses registrations",
                    "客户端不受影响。如果持续存在，说明有节点漏收了注册请求。"))
        case .actingMaster:
            Entry(
                level: .notice,
                sentence: Text(
                    "a slave acts as master in broker group {subject}", "Broker 组 {subject} 由 Slave 代理 Master"),
                advice: Text(
                    "start {subject}:0; until then, consumers read from the slave and producers use other groups",
                    "请启动 {subject}:0。在此之前，消费者从 Slave 消费，生产者改用其他 Broker 组。"),
                several: Text("a slave acts as master in {count} broker groups", "{count} 个 Broker 组由 Slave 代理 Master"),
                adviceForSeveral: Text("start the broker with id 0 in each group", "请在每个组中启动 brokerId 为 0 的 Broker。"))
        case .unprobedBroker:
            Entry(
                level: .notice, alert: "HearsayBrokersUnprobed",
                sentence: Text(
                    "{subject} has never answered a probe, so a failure of its host is noticed late",
                    "{subject} 从未响应探测，其主机故障要到心跳超时才会被发现"),
                advice: Text(
                    "let the nodes reach the brokers' listen ports; behind a NAT, set probes.advertisedNetworks",
                    "请允许节点访问 Broker 的监听端口。如果中间有 NAT，请设置 probes.advertisedNetworks。"),
                several: Text(
                    "{count} brokers have never answered a probe, so failures of their hosts are noticed late",
                    "{count} 个 Broker 从未响应探测，其主机故障要到心跳超时才会被发现"))
        case .rejectedProbes:
            Entry(
                kind: .unprobedBroker, level: .notice, alert: "HearsayBrokersUnprobed",
                sentence: Text(
                    "{subject} rejects probes without a certificate that it trusts, so a failure of its host is noticed late",
                    "{subject} 拒绝没有受信任证书的探测，其主机故障要到心跳超时才会被发现"),
                advice: Text(
                    "give the nodes a tls.certificate whose CA is in the brokers' tls.server.trustCertPath",
                    "请为节点配置 tls.certificate，其 CA 须包含在 Broker 的 tls.server.trustCertPath 中。"),
                several: Text(
                    "{count} brokers reject probes without a certificate that they trust, so failures of their hosts are noticed late",
                    "{count} 个 Broker 拒绝没有受信任证书的探测，其主机故障要到心跳超时才会被发现"))
        case .drained:
            Entry(
                level: .notice,
                sentence: Text(
                    "{subject} is drained[ at {nodes*} only]: producers do not send to it[{unforced?}, unless it "
                        + "is a topic's last writable broker]",
                    "Broker 组 {subject} 已摘流[（仅在 {nodes*} 上）]：生产者不再向其发送消息[{unforced?}，除非它是某个 Topic 最后一个可写的 Broker]"),
                advice: Text(
                    "after the maintenance, run hearsay undrain[ {argument}]",
                    "维护结束后，请运行 hearsay undrain[ {argument}] 恢复写入。"),
                several: Text(
                    "{count} broker groups are drained[ at {nodes*} only]", "{count} 个 Broker 组已摘流[（仅在 {nodes*} 上）]"))
        case .wiped:
            Entry(
                level: .notice,
                sentence: Text(
                    "the write permission of {subject} is wiped[ at {nodes*} only], until it reconnects or registers a new version of its topics",
                    "Broker 组 {subject} 的写权限已被清除[（仅在 {nodes*} 上）]，它重连或以新版本注册这些 Topic 后会恢复"),
                advice: Text(
                    "use hearsay drain to keep it read-only; to restore the permission, run hearsay admin perm "
                        + "add[ {argument}]", "如需保持只读，请改用 hearsay drain。运行 hearsay admin perm add[ {argument}] 可恢复写权限。"),
                several: Text(
                    "the write permission of {count} broker groups is wiped[ at {nodes*} only]",
                    "{count} 个 Broker 组的写权限已被清除[（仅在 {nodes*} 上）]"),
                adviceForSeveral: Text(
                    "to restore it, run hearsay admin perm add for each", "对每个组运行 hearsay admin perm add 可恢复写权限。"))
        case .staleQueues:
            Entry(
                level: .notice,
                sentence: Text(
                    "the nodes differ in stale queues of {subject}[ ({topics*})]: {nodes*} still {nodes|lists|list} queues that its master no longer registers",
                    "各节点上 {subject} 的残留队列不一致[（{topics*}）]：{nodes*} 仍列出其 Master 已不再注册的队列"),
                advice: Text(
                    "nothing, if the topics were removed there on purpose: the difference ends when all nodes have restarted. "
                        + "Otherwise hearsay doctor <TOPIC> prints the repair; run it before you restart another node"
                        + "[. Another node was asked to delete this topic; to finish that, run {deletion}]",
                    "如果这些 Topic 是有意移除的，则无需处理，所有节点重启后差异即消失。否则请在重启其他节点之前运行 hearsay doctor <TOPIC>，查看修复命令。[该 Topic 已在其他节点上删除；要完成删除，请运行 {deletion}]"
                ),
                several: Text(
                    "the nodes differ in stale queues of {count} broker groups[ ({topics*})], which their masters no longer register",
                    "各节点上 {count} 个 Broker 组的残留队列不一致[（{topics*}）]，其 Master 已不再注册这些队列"))
        case .missingTopic:
            Entry(
                level: .notice,
                sentence: Text(
                    "topic {subject} has no route, but is requested repeatedly[ by {addresses*}][; {nodes*} missed its deletion]",
                    "客户端[ {addresses*} ]反复查询没有路由的 Topic {subject}[；{nodes*} 未收到其删除请求]"),
                advice: Text(
                    "to see the cause, run hearsay route[ {argument}][{nodes?}; if it is retired, repeat hearsay admin topic delete {argument} while all nodes run]",
                    "运行 hearsay route[ {argument}] 可查看原因。[{nodes?}如果它已弃用，请在所有节点都运行时重新执行 hearsay admin topic delete {argument}。]"
                ),
                several: Text(
                    "clients keep requesting {count} topics that have no route[; {nodes*} missed their deletion]",
                    "客户端反复查询 {count} 个没有路由的 Topic[；{nodes*} 未收到其删除请求]"),
                adviceForSeveral: Text(
                    "hearsay route <TOPIC> shows the cause[{nodes?}; if they are retired, repeat the deletions while all nodes run]",
                    "运行 hearsay route 并指定 Topic，可查看原因。[{nodes?}如果它们已弃用，请在所有节点都运行时重新删除。]"))
        }
    }
}

extension Problem {
    /// The two repairs of a lost store, with placeholders for all names. `StoreRepair` in ClusterView fills them in.
    package static let commandsOfSpread =
        "hearsay drain <BROKER> --wait && hearsay admin topic create <TOPIC> --spread --group <GROUP>"
        + " && hearsay doctor <TOPIC> --group <GROUP> && hearsay undrain <BROKER>"
    package static let commandsByHand =
        "hearsay drain <BROKER> --force --wait && mqadmin updateSubGroup -n <NAMESERVERS> -b <MASTER_ADDRESS> -g <GROUP>"
        + " && mqadmin updateTopic -n <NAMESERVERS> -b <MASTER_ADDRESS> -t <TOPIC> -r <READ> -w <WRITE> && sleep 60"
        + " && hearsay doctor <TOPIC> --group <GROUP> && hearsay undrain <BROKER>"
}

extension Problem.Text {
    /// The repair of a lost store for topics that other masters still have. The arguments are the condition.
    package static func repairBySpread(_ english: String, _ chinese: String = "") -> Self {
        Self(
            english + slaveFirst.english
                + ", stop no consumer, and spread all lost topics under a drain, with each of their consumer groups "
                + "(see docs/operations.md). That cannot be undone, and adds them to every master of the cluster. "
                + "It is not for FIFO or ordered topics, or for topics with fewer than two write queues on other masters",
            chinese + slaveFirst.chinese + "，不要停止任何消费者，并在摘流期间扩展（--spread）所有丢失的 Topic，同时指定它们的每个消费者组"
                + "（参见 docs/operations.md）。此操作无法撤销，且会把它们添加到集群的每个 Master。"
                + "它不适用于 FIFO Topic、顺序 Topic，以及在其他 Master 上的写队列少于两个的 Topic。")
    }

    /// The repair for topics that cannot be spread.
    package static func repairByHand(_ english: String, _ chinese: String = "") -> Self {
        Self(
            english + slaveFirst.english
                + ", stop the producers but no consumer, and create all lost consumer groups and topics under a drain. "
                + "Add the options for their former settings and types (see docs/operations.md)",
            chinese + slaveFirst.chinese + "，请停止生产者，但不要停止消费者，并在摘流期间创建所有丢失的消费者组和 Topic。"
                + "请补充选项，使其设置和类型与原来一致（参见 docs/operations.md）。")
    }

    /// Appends the commands of a repair. Nothing may follow them, because it would be pasted with them.
    package func ending(with commands: String = "{commands}") -> Self {
        Self(
            english + ". Under a controller, copy no store: start the broker empty, and leave the survivor running"
                + "[. To repair a lost store: \(commands)]",
            chinese + "使用 Controller 时不要复制存储：以空存储启动该 Broker，并保持幸存的 Broker 运行。[存储丢失后的修复命令：\(commands)]")
    }

    /// `addresses` are those of the group's slaves.
    private static let slaveFirst = Self(
        "[, first save the store of the slave at {addresses*}, which may still have the messages. "
            + "Unless you restore the master from it]",
        "[，请先备份 Slave（{addresses*}）的存储，消息可能仍在其中。如果不用它恢复 Master]")

    /// The condition for several groups, whose slaves are not named.
    fileprivate static let lostStores = Self(
        "if they have lost their stores, first save those of any slaves, which may still have the messages. "
            + "For each master that you do not restore from its slave",
        "如果其存储已丢失，请先备份各 Slave 的存储，消息可能仍在其中。对每个不用 Slave 恢复的 Master")

    /// Nodes report only the topics in use.
    fileprivate var withIdleTopics: Self {
        Self(
            english
                + ". The list is not complete if idle topics are lost too; hearsay doctor <TOPIC> prints the right repair for any topic",
            chinese + "此列表不含无人使用的 Topic；hearsay doctor <TOPIC> 可给出任一 Topic 适用的修复命令。")
    }

    /// The price comes before the command.
    package var orDeleteQueues: Self {
        Self(
            english
                + "[. If a topic was removed there on purpose, delete its queues from the routes. That cannot be undone, "
                + "and nothing then warns of a lost store: {deletion} (once for each topic)]",
            chinese + "[如果某个 Topic 是有意从该 Master 移除的，请从路由中删除这些队列。此操作无法撤销，之后也不再有存储丢失的警告：{deletion} （每个 Topic 运行一次）。]")
    }

    /// `argument` is set only for a topic without a route.
    fileprivate var orDelete: Self {
        Self(
            english + "[. {argument} has no route; if it is retired, run hearsay admin topic delete {argument}]",
            chinese + "[{argument} 已没有路由；如果它已弃用，请运行 hearsay admin topic delete {argument}。]")
    }

    fileprivate func then(_ english: String, _ chinese: String) -> Self {
        Self(self.english + english, self.chinese + chinese)
    }

    /// All parts that a heartbeat passes. A node cannot see which of them has failed.
    fileprivate static let pathFromBrokers = Self(
        "check that the brokers' namesrvAddr lists {nodes*}, then the network from the brokers to {nodes|that node|those nodes}, then {nodes|that node's log|their logs}",
        "请确认 Broker 的 namesrvAddr 包含 {nodes*}，然后检查 Broker 到节点的网络，最后查看节点日志。")
    fileprivate static let runDiff = Self(
        "hearsay diff --all shows each difference and how to fix it", "运行 hearsay diff --all 可查看每项差异及处理方法。")
    /// It comes before the advice for a silent broker.
    fileprivate static let mayHang = Self(
        "[{hung?}its host accepts connections, so the process may hang or be overloaded; look at its GC log and at jstack, and restart it if it does not recover. Otherwise ]",
        "[{hung?}其主机仍接受连接，进程可能已挂起或过载。请查看 GC 日志和 jstack 输出，若不能恢复则重启。若非如此，]")
    fileprivate static let checkBrokers = Self(
        "check the network between these brokers and the nodes, then their processes and logs",
        "请检查这些 Broker 到各节点的网络，以及它们的进程和日志。")
}
