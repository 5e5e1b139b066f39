// From bytes to a node tree, on libyaml's event parser. The tree is small by its limits, whatever the bytes: a file has
// at most 1 MiB, and depth, node count and text are bounded with every alias counted in full.

import Basics
import CYAML

/// What keeps a hostile file small.
enum YAMLLimits {
    /// A thousand times the shipped file.
    static let fileBytes = 1 << 20
    /// A valid file needs 6.
    static let depth = 32
    /// 1 MiB of one-letter scalars would be half a million nodes of some 50 bytes each; no cluster needs a tenth.
    static let nodes = 50_000
    /// Bytes of all scalars, with aliases expanded.
    static let textBytes = 4 * fileBytes
}

/// Why bytes are no document of ours. Parsing stops here: what follows could not be trusted.
struct YAMLSyntaxError: Error {
    var line: Int?
    var message: String
}

/// Pulls libyaml's events and builds the tree.
struct YAMLParser: ~Copyable {
    private enum Event {
        case scalar(String, quoted: Bool)
        case sequenceStart, sequenceEnd, mappingStart, mappingEnd
        case alias(String)
        case documentStart, documentEnd, streamStart, streamEnd
    }

    private let parser: UnsafeMutablePointer<yaml_parser_t>
    private let input: UnsafeBufferPointer<UInt8>
    private var line = 1
    /// The anchor of the last event.
    private var anchor: String?
    private var anchors: [String: (node: YAMLNode, size: Size)] = [:]
    /// Of the document so far.
    private var size = Size()

    private struct Size {
        var nodes = 0
        var bytes = 0
        var depth = 0
    }

    /// The file's one document; nil when it holds nothing but comments.
    static func document(in bytes: [UInt8]) throws(YAMLSyntaxError) -> YAMLNode? {
        guard bytes.count <= YAMLLimits.fileBytes else {
            throw YAMLSyntaxError(line: nil, message: "larger than 1 MiB")
        }
        return try bytes.withUnsafeBufferPointer { (input) throws(YAMLSyntaxError) in
            var parser = YAMLParser(input)
            return try parser.document()
        }
    }

    /// `input` must outlive the parser.
    private init(_ input: UnsafeBufferPointer<UInt8>) {
        self.input = input
        parser = .allocate(capacity: 1)
        precondition(yaml_parser_initialize(parser) == 1, "no memory for a YAML parser")
        yaml_parser_set_input_string(parser, input.baseAddress, input.count)
    }

    deinit {
        yaml_parser_delete(parser)
        parser.deallocate()
    }

    private mutating func document() throws(YAMLSyntaxError) -> YAMLNode? {
        var root: YAMLNode?
        while true {
            switch try next() {
            case .streamEnd: return root
            case .streamStart, .documentEnd: continue
            case .documentStart where root != nil: throw failure("only one YAML document is allowed in the file")
            default: root = try node(try next(), depth: 1)
            }
        }
    }

    /// The node that `event` begins.
    private mutating func node(_ event: Event, depth: Int) throws(YAMLSyntaxError) -> YAMLNode {
        let (name, before) = (anchor, size)
        size.depth = 0
        let start = line
        let node = YAMLNode(content: try content(event, depth: depth), line: start)
        if let name {
            if node.isNull { throw failure("an anchor (&name) without a value" + Self.quotesHint) }
            let own = Size(
                nodes: size.nodes - before.nodes, bytes: size.bytes - before.bytes, depth: size.depth - depth)
            anchors[name] = (node, own)
        }
        size.depth = max(size.depth, before.depth)
        return node
    }

    private mutating func content(_ event: Event, depth: Int) throws(YAMLSyntaxError) -> YAMLNode.Content {
        switch event {
        case .scalar(let text, let quoted):
            try grow(by: Size(nodes: 1, bytes: text.utf8.count), at: depth)
            return .scalar(text, quoted: quoted)
        case .sequenceStart:
            try grow(by: Size(nodes: 1), at: depth)
            return .sequence(try items(depth: depth))
        case .mappingStart:
            try grow(by: Size(nodes: 1), at: depth)
            return .mapping(try merged(try entries(depth: depth)))
        case .alias(let name):
            guard let (node, size) = anchors[name] else {
                throw failure("an alias (*name) without an anchor before it" + Self.quotesHint)
            }
            try grow(by: size, at: depth)
            return node.content
        default: preconditionFailure("libyaml began a node with \(event)")
        }
    }

    private mutating func grow(by more: Size, at depth: Int) throws(YAMLSyntaxError) {
        size = Size(
            nodes: size.nodes + more.nodes, bytes: size.bytes + more.bytes, depth: max(size.depth, depth + more.depth))
        guard size.depth <= YAMLLimits.depth else { throw failure("nested deeper than \(YAMLLimits.depth) levels") }
        guard size.nodes <= YAMLLimits.nodes else { throw failure("more than \(YAMLLimits.nodes) values") }
        guard size.bytes <= YAMLLimits.textBytes else { throw failure("more than 4 MiB of text with aliases expanded") }
    }

    /// Replaces `<<: *name` by those entries of the named mappings that the mapping lacks.
    private func merged(_ entries: [YAMLEntry]) throws(YAMLSyntaxError) -> [YAMLEntry] {
        var result = entries.filter { $0.key != "<<" }
        var keys = Set(result.map(\.key))
        for entry in entries where entry.key == "<<" {
            let sources = if case .sequence(let items) = entry.value.content { items } else { [entry.value] }
            for source in sources {
                guard case .mapping(let inherited) = source.content else {
                    throw YAMLSyntaxError(line: entry.line, message: "<< can merge only mappings, not \(source.kind)")
                }
                result += inherited.filter { keys.insert($0.key).inserted }
            }
        }
        return result
    }

    private mutating func items(depth: Int) throws(YAMLSyntaxError) -> [YAMLNode] {
        var items: [YAMLNode] = []
        while true {
            let event = try next()
            if case .sequenceEnd = event { return items }
            items.append(try node(event, depth: depth + 1))
        }
    }

    private mutating func entries(depth: Int) throws(YAMLSyntaxError) -> [YAMLEntry] {
        var entries: [YAMLEntry] = []
        while true {
            let event = try next()
            if case .mappingEnd = event { return entries }
            guard case .scalar(let key, _) = event else {
                throw failure("a key must be a single value" + Self.quotesHint)
            }
            try grow(by: Size(bytes: key.utf8.count), at: depth)
            let keyLine = line
            entries.append(YAMLEntry(key: key, line: keyLine, value: try node(try next(), depth: depth + 1)))
        }
    }

    /// The next event, copied out of libyaml's memory; `line` is its line from here on.
    private mutating func next() throws(YAMLSyntaxError) -> Event {
        var event = yaml_event_t()
        guard yaml_parser_parse(parser, &event) == 1 else { throw parserFailure() }
        defer { yaml_event_delete(&event) }
        (line, anchor) = (event.start_mark.line + 1, nil)
        switch event.type {
        case YAML_STREAM_START_EVENT: return .streamStart
        case YAML_STREAM_END_EVENT: return .streamEnd
        case YAML_DOCUMENT_START_EVENT: return .documentStart
        case YAML_DOCUMENT_END_EVENT: return .documentEnd
        case YAML_ALIAS_EVENT: return .alias(Self.name(event.data.alias.anchor) ?? "")
        case YAML_SEQUENCE_END_EVENT: return .sequenceEnd
        case YAML_MAPPING_END_EVENT: return .mappingEnd
        case YAML_SEQUENCE_START_EVENT:
            try refuseTag(event.data.sequence_start.tag)
            anchor = Self.name(event.data.sequence_start.anchor)
            return .sequenceStart
        case YAML_MAPPING_START_EVENT:
            try refuseTag(event.data.mapping_start.tag)
            anchor = Self.name(event.data.mapping_start.anchor)
            return .mappingStart
        case YAML_SCALAR_EVENT:
            let scalar = event.data.scalar
            try refuseTag(scalar.tag)
            anchor = Self.name(scalar.anchor)
            let text = String(decoding: UnsafeBufferPointer(start: scalar.value, count: scalar.length), as: UTF8.self)
            return .scalar(text, quoted: scalar.style != YAML_PLAIN_SCALAR_STYLE)
        default: preconditionFailure("libyaml event \(event.type.rawValue)")
        }
    }

    private static func name(_ anchor: UnsafeMutablePointer<yaml_char_t>?) -> String? {
        anchor.map { String(cString: $0) }
    }

    /// It does not show the text, which may be a secret.
    private static let quotesHint = "; text that begins with one of * & ! % @ ` : [ { or contains \": \" needs quotes"

    private func refuseTag(_ tag: UnsafeMutablePointer<yaml_char_t>?) throws(YAMLSyntaxError) {
        if tag != nil { throw failure("YAML tags (!name) are not supported" + Self.quotesHint) }
    }

    private func failure(_ message: String) -> YAMLSyntaxError { YAMLSyntaxError(line: line, message: message) }

    /// libyaml's own words, with the hint that its most frequent complaint lacks.
    private func parserFailure() -> YAMLSyntaxError {
        let error = parser.pointee
        let problem = error.problem.map { String(cString: $0) } ?? "not enough memory"
        if error.error == YAML_READER_ERROR {
            let line = 1 + input.prefix(error.problem_offset).count { $0 == 0x0A }
            return YAMLSyntaxError(line: line, message: "not valid UTF-8: \(problem)")
        }
        if problem == "could not find expected ':'", !mayNeedQuotes(line: error.context_mark.line) {
            // libyaml notices it only at the next key.
            let message = "not valid YAML: write key: value, with a colon and a space"
            return YAMLSyntaxError(line: error.context_mark.line + 1, message: message)
        }
        let position = error.problem_mark
        var message = "not valid YAML: \(problem)"
        if let context = error.context { message += " (\(String(cString: context)))" }
        if position.index < input.count, input[position.index] == 0x09 { message += "; indent with spaces, not tabs" }
        if let address = bareIPv6Address(before: position.line) {
            message += "; \(address) needs quotes, because a bracket begins a list: \"\(address)\""
        } else if mayNeedQuotes(line: position.line)
            || error.context != nil && mayNeedQuotes(line: error.context_mark.line)
        {
            message += Self.quotesHint
        }
        return YAMLSyntaxError(line: position.line + 1, message: message)
    }

    /// Whether a line, counted from 0, has characters that mean something to YAML outside quotes.
    private func mayNeedQuotes(line: Int) -> Bool {
        let text = input.split(separator: 0x0A, omittingEmptySubsequences: false).dropFirst(line).first ?? input[..<0]
        return text.contains { "*&!%@`[{|>".utf8.contains($0) } || text.count { $0 == UInt8(ascii: ":") } > 1
    }

    /// An IPv6 address with a port that stands without quotes on a line, counted from 0, or on the one before.
    private func bareIPv6Address(before line: Int) -> String? {
        let lines = input.split(separator: 0x0A, omittingEmptySubsequences: false).prefix(line + 1).suffix(2)
        let words = lines.reversed().flatMap { $0.split { " \t\r,{}".utf8.contains($0) } }
        return words.lazy.filter { $0.first == 0x5B }.map { String(decoding: $0, as: UTF8.self) }.first {
            Address($0)?.host.contains(":") ?? false
        }
    }
}
