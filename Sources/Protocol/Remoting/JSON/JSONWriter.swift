import Basics

/// Writes JSON front to back and places the commas. Allocates nothing but room in the output.
///
///     output.appendObject(.standard) { json in
///         json.member("name", "broker-a")
///         json.member("addresses", replicas) { json, replica in json.add(replica.address) }
///     }
///
/// A name is followed by its value. A member whose value is nil is left out.
public struct JSONWriter: ~Copyable {
    /// How strings, integer keys and wide numbers look.
    public let dialect: JSONDialect
    /// Valid as long as `ByteWriter.appendJSON` runs, which alone makes writers.
    /// It never changes, but as a `let` it causes false reports in the thread sanitizer; see scripts/testing/tsan_inout.c.
    private var output: UnsafeMutablePointer<ByteWriter>
    /// Where the text begins.
    private let start: Int
    private let isSpaced: Bool

    fileprivate init(_ output: UnsafeMutablePointer<ByteWriter>, _ dialect: JSONDialect, start: Int, isSpaced: Bool) {
        (self.output, self.dialect, self.start, self.isSpaced) = (output, dialect, start, isSpaced)
    }

    /// Another writer of the same text. There is no state but the text, so both may write in turn.
    func twin() -> JSONWriter { JSONWriter(output, dialect, start: start, isSpaced: isSpaced) }

    /// The bytes of a text by itself; see `ByteWriter.appendJSON`.
    public static func text(
        _ dialect: JSONDialect = .standard, isSpaced: Bool = false, _ write: (inout JSONWriter) -> Void
    ) -> [UInt8] {
        var output = ByteWriter(capacity: 4 << 10)
        output.appendJSON(dialect, isSpaced: isSpaced, write)
        return output.array()
    }

    /// The bytes of one object by itself.
    public static func object(_ dialect: JSONDialect = .standard, _ members: (inout JSONWriter) -> Void) -> [UInt8] {
        text(dialect) { $0.object(members) }
    }

    // MARK: Structure

    /// Appends a comma, unless what comes next is the first of its text, object or array, or has a name: a value ends with
    /// none of these characters.
    @inline(__always)
    private func separate() {
        guard output.pointee.count > start, let last = output.pointee.bytes.last else { return }
        switch last {
        case UInt8(ascii: "{"), UInt8(ascii: "["), UInt8(ascii: ":"), UInt8(ascii: " "): return
        default: output.pointee.append(UInt8(ascii: ","))
        }
        if isSpaced { output.pointee.append(UInt8(ascii: " ")) }
    }

    private func endName() {
        output.pointee.append(UInt8(ascii: ":"))
        if isSpaced { output.pointee.append(UInt8(ascii: " ")) }
    }

    private func begin(_ bracket: Unicode.Scalar) {
        separate()
        output.pointee.append(UInt8(ascii: bracket))
    }

    /// Begins an object; `endObject` must follow its members.
    public mutating func beginObject() { begin("{") }
    /// Ends the innermost object.
    public mutating func endObject() { output.pointee.append(UInt8(ascii: "}")) }
    /// Begins an array; `endArray` must follow its elements.
    public mutating func beginArray() { begin("[") }
    /// Ends the innermost array.
    public mutating func endArray() { output.pointee.append(UInt8(ascii: "]")) }

    /// Adds an object.
    public mutating func object(_ members: (inout JSONWriter) -> Void) {
        beginObject()
        members(&self)
        endObject()
    }

    /// Adds an array.
    public mutating func array(_ elements: (inout JSONWriter) -> Void) {
        beginArray()
        elements(&self)
        endArray()
    }

    /// Adds an array of what `add` adds for each element.
    public mutating func array<Elements: Sequence>(
        _ elements: Elements, _ add: (inout JSONWriter, Elements.Element) -> Void
    ) {
        beginArray()
        for element in elements { add(&self, element) }
        endArray()
    }

    // MARK: Values

    /// Adds a string.
    public mutating func add(_ text: String) {
        separate()
        output.pointee.appendJSON(string: text, dialect: dialect)
    }

    /// Adds a string that is there as bytes.
    public mutating func add(utf8 bytes: UnsafeRawBufferPointer) {
        separate()
        output.pointee.appendJSON(string: bytes, dialect: dialect)
    }

    /// Adds a number.
    public mutating func add(_ number: Int64) {
        separate()
        output.pointee.append(decimal: number)
    }

    /// Adds a number, at most the largest of 64 bits with a sign.
    @inlinable public mutating func add(_ number: some BinaryInteger) { add(Int64(clamping: number)) }

    /// Adds a fraction, which must be finite, in the fewest digits that read back as the same; a whole number has no point.
    public mutating func add(_ number: Double) {
        precondition(number.isFinite, "JSON has no \(number)")
        if let whole = Int64(exactly: number), whole.magnitude < 1 << 53 { return add(whole) }
        separate()
        output.pointee.append(utf8: number.description)
    }

    /// Adds a number as fastjson does: in the standard dialect one beyond ±(2^53 − 1) goes into quotes (protocol.md 3.2).
    public mutating func add(wide number: Int64) {
        separate()
        output.pointee.appendJSON(integer: number, dialect: dialect)
    }

    /// Adds `true` or `false`.
    public mutating func add(_ value: Bool) {
        separate()
        output.pointee.appendJSON(boolean: value)
    }

    /// Adds `null`.
    public mutating func addNull() {
        separate()
        output.pointee.append("null")
    }

    /// Adds the value that `write` appends, or several with the commas between them.
    public mutating func add(_ write: (inout ByteWriter) -> Void) {
        separate()
        write(&output.pointee)
    }

    // MARK: Names

    /// Adds a member's name, which needs no escapes.
    public mutating func name(_ name: StaticString) {
        separate()
        output.pointee.append(UInt8(ascii: "\""))
        output.pointee.append(name)
        output.pointee.append(UInt8(ascii: "\""))
        endName()
    }

    /// Adds any text as a name.
    public mutating func key(_ text: String) {
        add(text)
        endName()
    }

    /// Adds any text that is there as bytes as a name.
    public mutating func key(utf8 bytes: UnsafeRawBufferPointer) {
        add(utf8: bytes)
        endName()
    }

    /// Adds the key of an integer-keyed map: bare in the legacy dialect.
    public mutating func key(_ number: Int64) {
        separate()
        output.pointee.appendJSON(integerKey: number, dialect: dialect)
        endName()
    }

    /// Adds a key that is an object, as fastjson writes the keys of some maps.
    public mutating func key(_ members: (inout JSONWriter) -> Void) {
        object(members)
        endName()
    }

    // MARK: Members

    /// Adds a member with a string.
    public mutating func member(_ name: StaticString, _ text: String?) {
        guard let text else { return }
        self.name(name)
        add(text)
    }

    /// Adds a member with a string that is there as bytes.
    public mutating func member(_ name: StaticString, utf8 bytes: UnsafeRawBufferPointer) {
        self.name(name)
        add(utf8: bytes)
    }

    /// Adds a member with a number.
    @inlinable public mutating func member(_ name: StaticString, _ number: (some BinaryInteger)?) {
        guard let number else { return }
        self.name(name)
        add(number)
    }

    /// Adds a member with a number as `add(wide:)` has it.
    public mutating func member(_ name: StaticString, wide number: Int64?) {
        guard let number else { return }
        self.name(name)
        add(wide: number)
    }

    /// Adds a member with a fraction as `add` has it.
    public mutating func member(_ name: StaticString, _ number: Double?) {
        guard let number else { return }
        self.name(name)
        add(number)
    }

    /// Adds a member with a boolean.
    public mutating func member(_ name: StaticString, _ value: Bool?) {
        guard let value else { return }
        self.name(name)
        add(value)
    }

    /// Adds a member with an object.
    public mutating func member(_ name: StaticString, _ members: (inout JSONWriter) -> Void) {
        self.name(name)
        object(members)
    }

    /// Adds a member with an array of strings.
    public mutating func member(_ name: StaticString, _ texts: [String]) {
        self.name(name)
        array(texts) { $0.add($1) }
    }

    /// Adds a member with an array of what `add` adds for each element.
    public mutating func member<Elements: Sequence>(
        _ name: StaticString, _ elements: Elements, _ add: (inout JSONWriter, Elements.Element) -> Void
    ) {
        self.name(name)
        array(elements, add)
    }
}

extension ByteWriter {
    /// Appends the JSON that `write` writes.
    ///
    /// - Parameters:
    ///   - resumes: whether the bytes so far are the beginning of the same text, and brackets of it are open.
    ///   - isSpaced: whether a blank follows commas and colons, for people.
    public mutating func appendJSON(
        _ dialect: JSONDialect = .standard, resumes: Bool = false, isSpaced: Bool = false,
        _ write: (inout JSONWriter) -> Void
    ) {
        let start = resumes ? 0 : count
        withUnsafeMutablePointer(to: &self) { output in
            var json = JSONWriter(output, dialect, start: start, isSpaced: isSpaced)
            write(&json)
        }
    }

    /// Appends one object.
    public mutating func appendObject(_ dialect: JSONDialect = .standard, _ members: (inout JSONWriter) -> Void) {
        appendJSON(dialect) { $0.object(members) }
    }
}
