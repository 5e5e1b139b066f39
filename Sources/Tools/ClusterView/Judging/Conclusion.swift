/// The one rule for the exit status of a command and the verdict in its JSON. It takes what was asked, how much of that was
/// covered, and what was found.
package struct Conclusion: Hashable, Sendable {
    /// What the user has asked for. It decides the status if nothing could be covered.
    package enum Request: Sendable {
        /// A report about the nodes. Without an answer there is none, which is status 2.
        case report
        /// A route. Scripts must tell "no route" from "no answer", which is status 3.
        case route
        /// A change, a value or a health check. Without an answer it has failed, which is status 1.
        case task
    }

    package enum Coverage: Sendable { case nothing, part, all }

    private let request: Request
    private var coverage: Coverage
    private let hasFault: Bool

    /// - Parameter hasFault: whether what was covered has a negative result.
    package init(_ request: Request, _ coverage: Coverage, hasFault: Bool = false) {
        (self.request, self.coverage, self.hasFault) = (request, coverage, hasFault)
    }

    /// For a request to `total` nodes, of which `covered` have answered.
    package init(_ request: Request, covered: Int, of total: Int, hasFault: Bool = false) {
        self.init(request, covered == 0 ? .nothing : covered < total ? .part : .all, hasFault: hasFault)
    }

    /// The same conclusion, but at best for a part if something that was asked for is missing.
    package func partial(if isMissing: Bool) -> Conclusion {
        var conclusion = self
        if isMissing, coverage == .all { conclusion.coverage = .part }
        return conclusion
    }

    package var isOK: Bool { exitStatus == 0 }

    package var exitStatus: Int32 {
        switch (coverage, request) {
        case (.nothing, .report): 2
        case (.nothing, .route): 3
        case (.nothing, .task), (.part, _): 1
        case (.all, _): hasFault ? 1 : 0
        }
    }
}

extension Conclusion: Encodable {
    private enum CodingKeys: CodingKey { case isOK }

    package func encode(to encoder: any Encoder) throws {
        var members = encoder.container(keyedBy: CodingKeys.self)
        try members.encode(isOK, forKey: .isOK)
    }
}
