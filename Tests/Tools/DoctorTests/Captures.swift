import Foundation
import Remoting
import TestSupport

/// One answer of a real broker about real consumers. Most Java members' `properties` are cut down to those that are read.
struct Capture: Decodable {
    var version: String
    var situation: String
    var broker: String
    var request: Int32
    var fields: [String: String]
    var code: Int32
    var remark: String?
    var body: String

    static let all = read("consumer-groups.jsonl")
    /// Each situation has two samples, about 30 s apart.
    static let watched = read("stuck-groups.jsonl")

    private static func read(_ name: String) -> [Capture] {
        (text(of: Repository.path("Tests/Tools/DoctorTests/\(name)")) ?? "").utf8
            .split(separator: 0x0A).compactMap { try? JSONDecoder().decode(Capture.self, from: Data($0)) }
    }

    func answer(to request: RemotingCommand = .init(request: 0)) -> RemotingCommand {
        .response(to: request, code: code, remark: remark, body: Array(body.utf8))
    }
}
