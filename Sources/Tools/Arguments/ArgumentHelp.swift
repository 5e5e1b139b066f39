/// What the help says of an argument. A string is enough.
package struct ArgumentHelp: ExpressibleByStringInterpolation, Sendable {
    /// Whether the help lists an argument.
    package enum Visibility: Sendable {
        case `default`
        /// Only `--help-hidden` does.
        case hidden
    }

    let abstract: String
    let discussion: String
    let valueName: String?
    let isHidden: Bool

    /// - Parameters:
    ///   - abstract: one sentence.
    ///   - discussion: what else is to be known, in a paragraph of its own.
    ///   - valueName: what stands for the value, as in `--bind <host>`; the argument's name when left out.
    package init(
        _ abstract: String = "", discussion: String = "", valueName: String? = nil, visibility: Visibility = .default
    ) {
        (self.abstract, self.discussion, self.valueName) = (abstract, discussion, valueName)
        isHidden = visibility == .hidden
    }

    /// One sentence.
    package init(stringLiteral abstract: String) { self.init(abstract) }

    /// For what people need not know.
    package static let hidden = ArgumentHelp(visibility: .hidden)
}

/// What a shell offers as a value.
package enum CompletionKind: Hashable, Sendable {
    /// The words that a type lists, if it does.
    case `default`
    /// These words.
    case list([String])
    /// Files.
    case file
    /// Folders.
    case directory
}

/// Under which names an option is known; an array of them is several.
package struct NameSpecification: ExpressibleByArrayLiteral, Sendable {
    /// By the name of the property.
    let names: @Sendable (String) -> [ArgumentInfo.Name]

    /// The property's name: `--all-nodes` for `allNodes`.
    package static let long = NameSpecification { [.init(kind: .long, name: $0.dashed)] }

    /// Two dashes and this word.
    package static func customLong(_ name: String) -> Self { Self { _ in [.init(kind: .long, name: name)] } }

    /// One dash and this letter.
    package static func customShort(_ name: Character) -> Self { Self { _ in [.init(kind: .short, name: "\(name)")] } }

    private init(names: @escaping @Sendable (String) -> [ArgumentInfo.Name]) { self.names = names }

    /// Several names.
    package init(arrayLiteral all: Self...) { names = { property in all.flatMap { $0.names(property) } } }
}

extension String {
    /// `allNodes` as `all-nodes`.
    var dashed: String {
        reduce(into: "") { text, character in
            if character.isUppercase, !text.isEmpty { text += "-" }
            text += character.lowercased()
        }
    }
}
