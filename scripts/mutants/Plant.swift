// Plants mutants: small changes to Swift code, each behind a number that the program reads at its start (HEARSAY_MUTANT), so that
// one build holds them all.
//
//   plant SEED COUNT SPARED FILE…
//
// Rewrites the files in place, lines staying where they are, and prints one line of JSON per mutant. SPARED is a file of numbers
// that are left out: those that do not compile.

import Foundation
import SwiftOperators
import SwiftParser
import SwiftSyntax

/// One place that can be changed.
struct Site: Encodable {
    /// Among all places; 0 = not counted yet.
    var number = 0
    var file: String
    var line: Int
    /// In UTF-8.
    var range: Range<Int>
    var kind: String
    /// What stands there now.
    var before: String
    /// What a mutant makes of it.
    var after: String
    /// Swift that does one or the other; `mutant(#N)` says whether it is on.
    var code: String
    /// The line on which it begins.
    var context: String
}

final class SiteFinder: SyntaxVisitor {
    var sites: [Site] = []
    private let file: String
    private let converter: SourceLocationConverter
    private let lines: [String]
    /// How many of them are around what is being visited.
    private var initializers = 0

    private static let opposites = [
        "<": "<=", "<=": "<", ">": ">=", ">=": ">", "==": "!=", "!=": "==", "&&": "||", "||": "&&", "+": "-", "-": "+",
        "&+": "&-", "&-": "&+", "+=": "-=", "-=": "+=", "..<": "...",
    ]
    /// Their calls are not dropped: they state what must hold, and do nothing.
    private static let claims: Set = [
        "precondition", "assert", "fatalError", "preconditionFailure", "assertionFailure",
    ]

    init(_ file: String, _ tree: some SyntaxProtocol) {
        self.file = file
        converter = SourceLocationConverter(fileName: file, tree: tree)
        lines = converter.sourceLines
        super.init(viewMode: .sourceAccurate)
    }

    private func add(_ node: some SyntaxProtocol, _ kind: String, after: String, _ code: String) {
        let start = node.positionAfterSkippingLeadingTrivia
        let line = converter.location(for: start).line
        let context = lines[line - 1].trimmingCharacters(in: .whitespacesAndNewlines)
        // Claims do nothing.
        if Self.claims.contains(where: { context.hasPrefix($0 + "(") }) { return }
        sites.append(
            Site(
                file: file, line: line,
                range: start.utf8Offset..<node.endPositionBeforeTrailingTrivia.utf8Offset, kind: kind,
                before: node.trimmedDescription, after: after, code: code, context: context))
    }

    override func visit(_ node: InfixOperatorExprSyntax) -> SyntaxVisitorContinueKind {
        guard let sign = node.operator.as(BinaryOperatorExprSyntax.self)?.operator.text,
            let other = Self.opposites[sign], !node.trimmedDescription.contains("\n")
        else { return .visitChildren }
        let (left, right) = (node.leftOperand.trimmedDescription, node.rightOperand.trimmedDescription)
        let (before, after) = ("\(left) \(sign) \(right)", "\(left) \(other) \(right)")
        if sign.hasSuffix("="), !["<=", ">=", "==", "!="].contains(sign) {
            add(node, "operator", after: after, "if mutant(#N) { \(after) } else { \(before) }")
        } else {
            add(node, "operator", after: after, "(mutant(#N) ? \(after) : \(before))")
        }
        return .visitChildren
    }

    override func visit(_ node: ConditionElementSyntax) -> SyntaxVisitorContinueKind {
        if case .expression(let condition) = node.condition, !condition.is(InfixOperatorExprSyntax.self) {
            let text = condition.trimmedDescription
            add(condition, "condition", after: "!(\(text))", "((\(text)) != mutant(#N))")
        }
        return .visitChildren
    }

    override func visit(_ node: BooleanLiteralExprSyntax) -> SyntaxVisitorContinueKind {
        let isTrue = node.literal.tokenKind == .keyword(.true)
        add(node, "truth", after: isTrue ? "false" : "true", isTrue ? "(!mutant(#N))" : "mutant(#N)")
        return .skipChildren
    }

    override func visit(_ node: IntegerLiteralExprSyntax) -> SyntaxVisitorContinueKind {
        let digits = node.literal.text.filter { $0 != "_" }
        guard let value = Int(digits), value < 1 << 30 else { return .skipChildren }
        add(node, "number", after: "\(value + 1)", "(mutant(#N) ? \(value + 1) : \(node.literal.text))")
        return .skipChildren
    }

    override func visit(_ node: CodeBlockItemSyntax) -> SyntaxVisitorContinueKind {
        guard case .expr(let expression) = node.item, initializers == 0, isDeed(expression) else {
            return .visitChildren
        }
        add(expression, "statement", after: "", "if !mutant(#N) { \(expression.trimmedDescription) }")
        return .visitChildren
    }

    /// Whether something is done there, and not worked out.
    private func isDeed(_ expression: ExprSyntax) -> Bool {
        if let attempt = expression.as(TryExprSyntax.self) { return isDeed(attempt.expression) }
        if let call = expression.as(FunctionCallExprSyntax.self) {
            return !Self.claims.contains(call.calledExpression.trimmedDescription)
        }
        return expression.as(InfixOperatorExprSyntax.self)?.operator.is(AssignmentExprSyntax.self) ?? false
    }

    // All that an initializer does is needed.
    override func visit(_ node: InitializerDeclSyntax) -> SyntaxVisitorContinueKind {
        initializers += 1
        return .visitChildren
    }

    override func visitPost(_ node: InitializerDeclSyntax) { initializers -= 1 }

    // What must stay as it is written.
    override func visit(_ node: EnumCaseDeclSyntax) -> SyntaxVisitorContinueKind { .skipChildren }
    override func visit(_ node: AttributeSyntax) -> SyntaxVisitorContinueKind { .skipChildren }
    override func visit(_ node: IfConfigDeclSyntax) -> SyntaxVisitorContinueKind { .skipChildren }
    override func visit(_ node: SwitchCaseLabelSyntax) -> SyntaxVisitorContinueKind { .skipChildren }
    override func visit(_ node: StringLiteralExprSyntax) -> SyntaxVisitorContinueKind { .skipChildren }
}

extension Site {
    /// The lowest are drawn. By its text, so that a seed draws much the same mutants after the cores were edited.
    func lot(seed: UInt64) -> UInt64 {
        (file + context + before + after).utf8.reduce(seed) {
            let word = ($0 ^ UInt64($1)) &* 0xBF58_476D_1CE4_E5B9
            return word ^ (word >> 29)
        }
    }
}

let arguments = CommandLine.arguments
guard arguments.count > 4, let seed = UInt64(arguments[1]), let count = Int(arguments[2]) else {
    fatalError("usage: plant SEED COUNT SPARED FILE…")
}
let spared = Set(
    try String(contentsOfFile: arguments[3], encoding: .utf8).split(separator: "\n").compactMap { Int($0) })

var sources: [String: String] = [:]
var sites: [Site] = []
for file in arguments[4...] {
    let source = try String(contentsOfFile: file, encoding: .utf8)
    sources[file] = source
    // An operator that is not Swift's own leaves its expression unfolded, and so alone.
    let tree = OperatorTable.standardOperators.foldAll(Parser.parse(source: source), errorHandler: { _ in })
    let finder = SiteFinder(file, tree)
    finder.walk(tree)
    sites += finder.sites
}
for index in sites.indices { sites[index].number = index + 1 }

var chosen: [String: [Site]] = [:]
var left = count
for (_, site) in sites.map({ ($0.lot(seed: seed), $0) }).sorted(by: { $0.0 < $1.0 }) where left > 0 {
    // Not inside of one another.
    guard !chosen[site.file, default: []].contains(where: { $0.range.overlaps(site.range) }) else { continue }
    chosen[site.file, default: []].append(site)
    left -= 1
}

let encoder = JSONEncoder()
encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
for (file, planted) in chosen.sorted(by: { $0.key < $1.key }) {
    var bytes = Array(sources[file]!.utf8)
    for site in planted.sorted(by: { $0.range.lowerBound > $1.range.lowerBound }) where !spared.contains(site.number) {
        bytes.replaceSubrange(site.range, with: site.code.replacingOccurrences(of: "#N", with: "\(site.number)").utf8)
        print(String(decoding: try encoder.encode(site), as: UTF8.self))
    }
    if !sources[file]!.contains(/(?m)^import Basics$/) { bytes.insert(contentsOf: "import Basics; ".utf8, at: 0) }
    try Data(bytes).write(to: URL(fileURLWithPath: file))
}
