// The command lines and files that Java sees. They were tried with RocketMQ 4.9.7, 5.3.3 and 5.5.1, so try a change with
// ROCKETMQ_HOME (docs/lab/real-rocketmq.md). RocketMQ's own scripts are not used: they take 8 GB, and signals would miss their child.

import Basics

/// How Apache's programs are started in one arm.
struct RocketMQCommands {
    let installation: RocketMQInstallation
    let cluster: LiveCluster
    /// The path of hearsay-lab, which starts each JVM as a `BoundChild`.
    let launcher: String

    private var scenario: Scenario { cluster.scenario }
    /// Java expands the star itself.
    private var jars: String { "\(installation.directory)/lib/*" }

    /// RocketMQ 4.x does not start without such files. 5.x logs to `logs` in the home directory.
    static let logbackFiles = ["logback_broker.xml", "logback_namesrv.xml"]
    static let logback = "<configuration><root level=\"OFF\"/></configuration>\n"

    /// A process's own directory, which a restart keeps.
    func home(of party: Party) -> String {
        "\(cluster.directory)/home/\(scenario.name(of: party).replacing(":", with: "."))"
    }

    // MARK: Servers

    func nameServer(_ node: Int) -> Launch {
        let file = "\(cluster.directory)/\(scenario.nodes[node].name).properties"
        return server(.node(node), heap: "128m", ["org.apache.rocketmq.namesrv.NamesrvStartup", "-c", file])
    }

    func broker(_ broker: Int) -> Launch {
        server(.broker(broker), heap: "256m", ["org.apache.rocketmq.broker.BrokerStartup", "-c", brokerFile(broker)])
    }

    func brokerFile(_ broker: Int) -> String { "\(home(of: .broker(broker)))/broker.conf" }

    /// The last eight lines make the store small, and tolerate a busy host.
    func brokerProperties(_ broker: Int, nameServers: [Address]) -> String {
        let (replica, address) = (scenario.replicas[broker], cluster.brokers[broker])
        return """
            brokerClusterName=experiment
            brokerName=\(replica.group)
            brokerId=\(replica.id)
            brokerRole=\(replica.id == 0 ? "ASYNC_MASTER" : "SLAVE")
            namesrvAddr=\(nameServers.map(\.description).joined(separator: ";"))
            brokerIP1=\(address.host)
            brokerIP2=\(address.host)
            listenPort=\(address.port)
            registerNameServerPeriod=\((replica.heartbeat ?? scenario.timings.heartbeat).wholeMilliseconds)
            autoCreateTopicEnable=false
            storePathRootDir=\(home(of: .broker(broker)))/store
            mappedFileSizeCommitLog=33554432
            mappedFileSizeConsumeQueue=200000
            mappedFileSizeTimerLog=1048576
            timerWheelEnable=false
            maxHashSlotNum=50000
            maxIndexNum=200000
            waitTimeMillsInSendQueue=3000
            osPageCacheBusyTimeOutMills=5000

            """
    }

    /// The broker's `store/config/topics.json`. No character of a topic's name needs an escape.
    func topics(_ broker: Int) -> String {
        let topics = scenario.topics.filter { $0.groups.contains(scenario.replicas[broker].group) }.map {
            #""\#($0.name)": {"topicName": "\#($0.name)", "readQueueNums": \#($0.queues), "#
                + #""writeQueueNums": \#($0.queues), "perm": 6}"#
        }.joined(separator: ", ")
        return #"{"dataVersion": {"counter": 0, "timestamp": 1}, "topicConfigTable": {\#(topics)}}"# + "\n"
    }

    // MARK: Clients

    var classes: String { "\(cluster.directory)/classes" }
    var clientSource: String { "\(cluster.directory)/LabClient.java" }
    var compilation: [String] { [installation.javac, "-proc:none", "-cp", jars, "-d", classes, clientSource] }

    /// Where a client appends its lines of the history.
    func events(_ client: Int) -> String { "\(home(of: .client(client)))/events.jsonl" }

    func client(_ client: Int) -> Launch {
        let plan = scenario.clients[client]
        let nodes = (plan.nodes ?? Array(scenario.nodes.indices)).map {
            "\(scenario.nodes[$0].name)=\(cluster.nodes[$0])"
        }
        var arguments = [
            "LabClient", "role=\(plan.isProducer ? "producer" : "consumer")", "name=\(plan.name)",
            "topic=\(plan.topic)", "nodes=\(nodes.joined(separator: ","))",
            "pollMillis=\(scenario.timings.routePoll.wholeMilliseconds)", "events=\(events(client))",
            "first=\(cluster.nodes[scenario.firstNode(ofClient: client)])",
        ]
        if case .producer(let rate, let avoidsFaults) = plan.role {
            let number = Int(exactly: rate).map(String.init) ?? "\(rate)"
            arguments += ["rate=\(number)", "avoidFaults=\(avoidsFaults)", "keyed=\(plan.isKeyed)"]
        } else if let group = plan.group {
            arguments += ["group=\(group)", "rank=\(scenario.memberID(ofClient: client))"]
        }
        return java(.client(client), heap: "96m", classPath: "\(jars):\(classes)", arguments, readiness: .marked)
    }

    private func server(_ party: Party, heap: String, _ main: [String]) -> Launch {
        java(party, heap: heap, classPath: jars, main, readiness: .prints("boot success"))
    }

    private func java(
        _ party: Party, heap: String, classPath: String, _ main: [String], readiness: Launch.Readiness
    ) -> Launch {
        let options = [
            installation.java, "-XX:+IgnoreUnrecognizedVMOptions", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
            "--add-opens=java.base/java.nio=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED", "-Xmx\(heap)", "-Duser.home=\(home(of: party))",
            "-Drocketmq.home.dir=\(home(of: party))", "-cp", classPath,
        ]
        return Launch(
            executable: launcher, arguments: BoundChild.arguments(options + main), readiness: readiness)
    }
}
