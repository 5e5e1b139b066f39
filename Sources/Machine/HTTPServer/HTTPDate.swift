import Basics

/// The date of an answer's head: `Wed, 25 Nov 2026 22:56:36 GMT` (RFC 9110 section 5.6.7).
enum HTTPDate {
    static func text(_ time: WallTime) -> String { time.utcText("%a, %d %b %Y %T GMT") }
}
