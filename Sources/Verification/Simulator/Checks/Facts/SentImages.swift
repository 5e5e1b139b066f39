import Basics
import GossipCore
import NameServerCore
import Oracle
import Remoting

/// Reads the images in the gossip frames that nodes send, and joins those that come in parts.
struct SentImages {
    /// By sender, receiver and kind of frame: the parts so far.
    private var parts: [[Int]: [UInt8]] = [:]

    /// The images that are complete with this frame.
    mutating func images(in frame: GossipWatch.Frame) -> [(summary: RegistrationSummary, image: PeerImage)] {
        var (bytes, part): ([UInt8], ImageChunk?)
        switch frame.message {
        case .item(let answer) where answer.image != nil: (bytes, part) = ([], answer.image)
        case .handover(let answer): (bytes, part) = (answer.images, answer.part)
        default: return []
        }
        if let part {
            let key = [frame.from, frame.to, Int(frame.message.kind.rawValue)]
            bytes = Array(parts[key, default: []].prefix(part.offset)) + part.bytes
            parts[key] = bytes
        }
        let summaries = frame.message.copies.map(\.summary)
        guard let run = try? RegistrationImages.decode(bytes, replicas: summaries.count) else { return [] }
        return summaries.enumerated().map { ($1, Self.image($0, in: run, $1.version)) }
    }

    private static func image(_ index: Int, in run: RegistrationImages, _ version: RegistrationVersion) -> PeerImage {
        var image = PeerImage(
            version: DataVersion(
                counter: version.counter, timestamp: version.timestamp, stateVersion: version.stateVersion))
        run.forEachTopic(of: index) { name, topic in
            let name = String(decoding: name, as: UTF8.self)
            if topic.marks.presence != .assumed {
                image.stale.insert(name)
            } else if topic.marks.isExtra {
                image.extra.insert(name)
            } else {
                image.registered[name] = QueueData(
                    readQueueNums: topic.readQueues, writeQueueNums: topic.writeQueues, perm: topic.permission,
                    topicSysFlag: topic.systemFlag)
            }
        }
        return image
    }
}
