// The property wrappers that declare arguments. What words were read as lies behind a reference, so that the parser can fill in a
// value that it only sees in a mirror; a copy that is changed gets a reference of its own.

/// A name with a value behind it: `--count 5`, `--count=5`, `-c 5`.
@propertyWrapper package struct Option<Value: ArgumentValue>: SingleDeclaration {
    var given: Given<Value>

    /// What the words say, or the default.
    package var wrappedValue: Value {
        get { given.value }
        set { given = Given(newValue, given.describe) }
    }

    /// An option with a default.
    package init(
        wrappedValue: Value, name: NameSpecification = .long, parsing: ParsingStrategy = .singleValue,
        help: ArgumentHelp = "", completion: CompletionKind = .default
    ) {
        self.init(name: name, parsing: parsing, help: help, completion: completion)
        self.wrappedValue = wrappedValue
    }

    /// An option without: it must be given, unless its type is optional.
    package init(
        name: NameSpecification = .long, parsing: ParsingStrategy = .singleValue, help: ArgumentHelp = "",
        completion: CompletionKind = .default
    ) {
        given = Given(nil) { property in
            var info = ArgumentInfo(.option, name.names(property), property, help, completion)
            info.parsingStrategy = parsing
            return info
        }
    }
}

/// How many words one mention of an option takes.
package enum ParsingStrategy: String, Encodable, Sendable {
    /// One.
    case singleValue = "default"
    /// All up to the next word with a dash, at least one.
    case upToNextOption
    /// One word that holds a list. If the option is repeated, the words are joined with commas.
    case list

    /// Descriptions of commands show a list as the single word that it is.
    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode((self == .list ? .singleValue : self).rawValue)
    }
}

/// A word without a name, told by its place.
@propertyWrapper package struct Argument<Value: ArgumentValue>: SingleDeclaration {
    var given: Given<Value>

    /// What the words say, or the default.
    package var wrappedValue: Value {
        get { given.value }
        set { given = Given(newValue, given.describe) }
    }

    /// An argument with a default.
    package init(wrappedValue: Value, help: ArgumentHelp = "", completion: CompletionKind = .default) {
        self.init(help: help, completion: completion)
        self.wrappedValue = wrappedValue
    }

    /// An argument without: it must be given, unless its type is optional.
    package init(help: ArgumentHelp = "", completion: CompletionKind = .default) {
        given = Given(nil) { ArgumentInfo(.positional, [], $0, help, completion) }
    }
}

/// A name alone, which is there or not: `--json`.
@propertyWrapper package struct Flag: SingleDeclaration {
    var given: Given<Bool>

    /// Whether it is there.
    package var wrappedValue: Bool {
        get { given.value }
        set { given = Given(newValue, given.describe) }
    }

    /// A flag that is not there by default.
    package init(wrappedValue: Bool, name: NameSpecification = .long, help: ArgumentHelp = "") {
        given = Given(wrappedValue) { ArgumentInfo(.flag, name.names($0), $0, help, .default) }
    }
}

extension Bool: ExpressibleByArgument {}

/// Arguments that several commands share.
@propertyWrapper package struct OptionGroup<Value: ParsableArguments>: Declaration {
    /// The group.
    package var wrappedValue = Value()
    private let title: String?

    /// - Parameter title: under which the help lists them.
    package init(title: String? = nil) { self.title = title }

    func declared(as property: String) -> [DeclaredArgument] {
        wrappedValue.declaredArguments.map { declared in
            var declared = declared
            declared.info.sectionTitle = title ?? declared.info.sectionTitle
            return declared
        }
    }

    func validate() throws { try wrappedValue.validateAll() }
}

/// A property that declares arguments.
protocol Declaration {
    func declared(as property: String) -> [DeclaredArgument]
    func validate() throws
}

/// A property that is one argument.
protocol SingleDeclaration: Declaration {
    associatedtype Value: ArgumentValue
    var given: Given<Value> { get }
}

extension SingleDeclaration {
    func declared(as property: String) -> [DeclaredArgument] { [given.declared(as: property)] }
    func validate() throws {}
}

/// One argument as the parser fills it in.
struct DeclaredArgument {
    var info: ArgumentInfo
    /// Whether there is a value, from a word or by default.
    var isFound: () -> Bool
    /// Reads a word; false when it means nothing.
    var take: (String) -> Bool
}

/// What words were read as.
final class Given<Value: ArgumentValue> {
    /// What others see of the argument, by the name of its property.
    let describe: (String) -> ArgumentInfo
    private let initial: Value?
    private var singles: [Value.Single] = []

    init(_ initial: Value?, _ describe: @escaping (String) -> ArgumentInfo) {
        (self.initial, self.describe) = (initial, describe)
    }

    private var found: Value? { singles.isEmpty ? initial ?? Value.value(of: []) : Value.value(of: singles) }

    var value: Value {
        guard let found else { preconditionFailure("an argument without default is read before the command line is") }
        return found
    }

    func declared(as property: String) -> DeclaredArgument {
        var info = describe(property)
        info.isOptional = found != nil
        info.isRepeating = Value.isRepeating
        info.allValues = Value.Single.allValueStrings
        info.allValueDescriptions = Value.Single.allValueDescriptions
        info.expectation = Value.Single.expectation
        let defaults = info.kind == .flag ? [] : initial?.singles.map(\.defaultValueDescription) ?? []
        info.defaultValue = defaults.isEmpty ? nil : defaults.joined(separator: ", ")
        if info.completion == .default, !info.allValues.isEmpty { info.completion = .list(info.allValues) }
        return DeclaredArgument(info: info, isFound: { self.found != nil }) { word in
            guard let single = Value.Single(argument: word) else { return false }
            self.singles.append(single)
            return true
        }
    }
}

extension ParsableArguments {
    /// Properties with their names, in the order in which they are written.
    private var declarations: [(property: String, declaration: any Declaration)] {
        Mirror(reflecting: self).children.compactMap { label, value in
            guard let label, let declaration = value as? any Declaration else { return nil }
            // The wrapper of `json` is stored as `_json`.
            return (String(label.drop { $0 == "_" }), declaration)
        }
    }

    var declaredArguments: [DeclaredArgument] { declarations.flatMap { $0.declaration.declared(as: $0.property) } }

    /// Groups first.
    func validateAll() throws {
        for (_, declaration) in declarations { try declaration.validate() }
        try validate()
    }
}
