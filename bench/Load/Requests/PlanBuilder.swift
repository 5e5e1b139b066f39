import Basics
import Remoting

/// Makes requests of a fleet, each body once for all brokers that share it.
struct PlanBuilder {
    private struct State: Hashable {
        let set: Int
        let state: Int
        let changed: Int
    }

    /// Connections that register the brokers before anything is measured.
    static let preparingConnections = 64

    let settings: WorkloadSettings
    let book: RequestBook
    private(set) var preparation: [[RequestBook.RequestID]] = []
    private var bodies: [State: RequestBook.Body] = [:]
    /// By set: the check of its topics' routes.
    private var routeChecks: [Int: Int] = [:]
    private var fleet: Fleet { settings.fleet }

    /// Begins with the bystanders' registrations.
    init(_ settings: WorkloadSettings) {
        self.settings = settings
        book = RequestBook(header: settings.fleet.header)
        guard let bystanders = settings.bystanders else { return }
        var others = PlanBuilder(WorkloadSettings(fleet: bystanders), book: book)
        others.registerFleet()
        preparation = others.preparation
    }

    /// Adds to a book that others fill too.
    init(_ settings: WorkloadSettings, book: RequestBook) {
        self.settings = settings
        self.book = book
    }

    /// The same with headers and registrations of another fleet's form.
    init(_ settings: WorkloadSettings, form: Fleet) {
        var settings = settings
        settings.fleet.header = form.header
        settings.fleet.style = form.style
        settings.fleet.isCompressed = form.isCompressed
        self.init(settings)
    }

    mutating func add(
        _ command: RemotingCommand, _ expectation: Expectation, body: RequestBook.Body = RequestBook.noBody
    ) -> RequestBook.RequestID { book.add(command, body: body, expecting: expectation) }

    /// All brokers register before anything is measured.
    mutating func registerFleet() {
        let registrations = (0..<fleet.brokers).map { firstRegistrations(of: $0) }
        let count = min(Self.preparingConnections, registrations.count)
        preparation += (0..<count).map { lane in
            stride(from: lane, to: registrations.count, by: count).flatMap { registrations[$0] }
        }
    }

    /// One request for each broker of the fleet and each bystander.
    mutating func unregistrations() -> [RequestBook.RequestID] {
        let own = (0..<fleet.brokers).map { unregistration(of: $0) }
        guard let bystanders = settings.bystanders else { return own }
        var others = PlanBuilder(WorkloadSettings(fleet: bystanders), book: book)
        return own + others.unregistrations()
    }

    /// One request for each topic that is looked up. A topic in use whose brokers leave is an outage until it is deleted.
    mutating func deletions() -> [RequestBook.RequestID] {
        book.askedTopics.sorted().map {
            add(fleet.command(RequestCode.deleteTopicInNameServer, [("topic", $0)]), .code(0))
        }
    }

    /// What makes an unknown broker known: a server refuses exactly one topic from it (protocol.md 2.5), so that one comes
    /// after none.
    mutating func firstRegistrations(of broker: Int) -> [RequestBook.RequestID] {
        guard fleet.topics == 1 else { return [registration(of: broker)] }
        var empty = fleet
        empty.topics = 0
        let body = book.keep(
            registration: empty.body(ofSet: broker / fleet.spread, state: 0), version: fleet.style.version)
        return [
            add(fleet.registration(of: broker, bodyCRC32: body.crc32), .code(0), body: body), registration(of: broker),
        ]
    }

    mutating func registration(of broker: Int, state: Int = 1, changed: Int = 0) -> RequestBook.RequestID {
        let key = State(set: broker / fleet.spread, state: state, changed: state % 2 == 0 ? 0 : changed)
        let body =
            bodies[key]
            ?? book.keep(
                registration: fleet.body(ofSet: key.set, state: state, changed: key.changed),
                version: fleet.style.version)
        bodies[key] = body
        return add(fleet.registration(of: broker, bodyCRC32: body.crc32), .code(0), body: body)
    }

    /// The registrations of a broker whose table goes through all states; if everything changes each time, there are two.
    mutating func changes(of broker: Int) -> [RequestBook.RequestID] {
        if settings.changedTopics >= fleet.topics {
            return [2, 3].map { registration(of: broker, state: $0, changed: fleet.topics) }
        }
        return TableState.allCases.map { change(of: broker, to: $0) }
    }

    private mutating func change(of broker: Int, to state: TableState) -> RequestBook.RequestID {
        let key = State(set: broker / fleet.spread, state: state.rawValue, changed: -1)
        let body =
            bodies[key]
            ?? book.keep(
                registration: fleet.body(ofSet: key.set, state, changed: settings.changedTopics),
                version: fleet.style.version)
        bodies[key] = body
        return add(fleet.registration(of: broker, bodyCRC32: body.crc32), .code(0), body: body)
    }

    /// What broker 0 sends for each of `count` new topics, as RocketMQ's do: that topic alone, under a new DataVersion. It then
    /// leaves and returns, so that the topics are new again.
    mutating func newTopics(_ count: Int) -> [RequestBook.RequestID] {
        let increments = (0..<count).map { number in
            let bytes = RegistrationBody.encode(
                topics: [TopicConfig(topicName: fleet.topic(fleet.topics + number, of: 0))],
                dataVersion: fleet.dataVersion(2 + number), compressed: fleet.isCompressed, version: fleet.style.version
            )
            let body = book.keep(bytes)
            return add(fleet.registration(of: 0, bodyCRC32: body.crc32), .code(0), body: body)
        }
        return increments + [unregistration(of: 0), registration(of: 0)]
    }

    /// A request that costs a server next to nothing.
    mutating func keepAlive() -> RequestBook.RequestID {
        let fields = [("namespace", fleet.label), ("key", "none")]
        return add(fleet.command(RequestCode.getKVConfig, fields), .code(ResponseCode.queryNotFound))
    }

    mutating func unregistration(of broker: Int) -> RequestBook.RequestID {
        add(fleet.command(RequestCode.unregisterBroker, fleet.identity(of: broker)), .code(0))
    }

    mutating func versionQuery(of broker: Int) -> RequestBook.RequestID {
        var output = ByteWriter()
        fleet.dataVersion(1).encode(hasStateVersion: fleet.style == .v5, into: &output)
        return add(
            fleet.command(RequestCode.queryDataVersion, fleet.identity(of: broker)), .changed(false),
            body: book.keep(output.array()))
    }

    /// Lookups of up to so many topics, spread over the sets. A smaller last set is left out, so that all routes have one size.
    mutating func lookups(_ count: Int) -> [RequestBook.RequestID] {
        let sets = max(1, fleet.brokers / fleet.spread)
        return (0..<min(count, sets * fleet.topics)).map { lookup($0 / sets, of: $0 % sets) }
    }

    mutating func lookup(_ topic: Int, of set: Int) -> RequestBook.RequestID {
        let check =
            routeChecks[set] ?? book.keep(BodyCheck(.route(fleet.members(of: set).map(fleet.name(of:)).sorted())))
        routeChecks[set] = check
        book.askedTopics.insert(fleet.topic(topic, of: set))
        return add(fleet.lookup(fleet.topic(topic, of: set)), .body(check: check))
    }

    mutating func missingLookup() -> RequestBook.RequestID {
        add(fleet.lookup("nobody-has-this-topic"), .code(ResponseCode.topicNotExist))
    }

    mutating func topicList() -> RequestBook.RequestID {
        let check = book.keep(BodyCheck(.topics(fleet.sets * fleet.topics)))
        return add(fleet.command(RequestCode.getAllTopicListFromNameServer), .body(check: check))
    }

    /// The requests dealt out to `count` lanes. If there are fewer requests than lanes, each lane has them all.
    func dealt(_ requests: [RequestBook.RequestID], over count: Int) -> [[RequestBook.RequestID]] {
        guard requests.count >= count else { return rotated(requests, over: count) }
        return (0..<count).map { lane in stride(from: lane, to: requests.count, by: count).map { requests[$0] } }
    }

    /// The same requests for each of `count` lanes, each beginning elsewhere.
    func rotated(_ requests: [RequestBook.RequestID], over count: Int) -> [[RequestBook.RequestID]] {
        (0..<count).map { lane in
            let cut = lane * requests.count / count
            return Array(requests[cut...] + requests[..<cut])
        }
    }
}
