import Basics
import Platform

/// Notices a node that hangs, or that somebody else has stopped. It would keep its last answers, and so have perfect figures.
final class SilenceWatch {
    /// Real seconds without an answer. A busy host delays answers by far less.
    static let limit = 10

    private let platform: any Platform
    private let isAnswering: (Int) -> Bool?
    private let onSilence: (Int) -> Void
    /// By node: the seconds since its last answer; nil until its present process has answered, because a JVM starts slowly.
    private var silences: [Int?]
    private lazy var timer = platform.makeTimer { [weak self] in self?.look() }

    /// Begins when all nodes answer.
    ///
    /// - Parameter isAnswering: whether a node has answered the last request; nil if it need not.
    init(platform: any Platform, nodes: Int, isAnswering: @escaping (Int) -> Bool?, onSilence: @escaping (Int) -> Void)
    {
        (self.platform, self.isAnswering, self.onSilence) = (platform, isAnswering, onSilence)
        silences = Array(repeating: 0, count: nodes)
        timer.start(at: platform.now + .seconds(1))
    }

    /// The node's process has started, ended, paused or resumed.
    func forget(_ node: Int) { silences[node] = nil }

    func stop() { timer.cancel() }

    private func look() {
        timer.start(at: platform.now + .seconds(1))
        for node in silences.indices {
            silences[node] = isAnswering(node).flatMap { $0 ? 0 : silences[node].map { $0 + 1 } }
            if silences[node] == Self.limit { onSilence(node) }
        }
    }
}
