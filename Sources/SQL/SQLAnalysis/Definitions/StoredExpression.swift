import SQLTree
import SQLTypes

/// An expression that the catalog keeps as text: a check, a default, the key of an index, the condition of a policy.
///
/// Its names do not depend on the search path. Without a schema, a function or an operator is built in, a type is built in
/// or in the schema `public`, and a collation is the oldest one of its name. See `Analyzer.readsStoredText`.
package struct StoredExpression {
  /// The function that encloses such an expression within a statement.
  static let marker = ["kunlog", "stored_expression"]
  /// The parser takes only statements, so locations count this prefix too.
  package static let prefix = "SELECT "

  package let text: String
  private let parsed: Expression?

  package init(_ text: String, parse: any StoredSQLParser) {
    self.text = text
    parsed = (try? parse(Self.prefix + text))?.first?.statement.onlyExpression
  }

  /// SQL for the expression within a statement that the compute node writes.
  package static func enclosed(_ text: String) -> String { "\(marker.joined(separator: "."))(\(text)\n)" }

  /// The syntax tree, for `Planner.forStoredText`.
  package func tree() throws(SQLError) -> Expression {
    guard let parsed else { throw SQLError(.internalError, "expression \"\(text)\" of the catalog cannot be read") }
    return parsed
  }

  /// The text as a new definition would store it, which a dump and reload leaves unchanged.
  package func standardText() throws(SQLError) -> String { try ExpressionText.text(tree()) }

  /// The tree for any planner, also as a part of a statement.
  package func enclosedTree() throws(SQLError) -> Expression {
    .function(FunctionCall(name: Self.marker, arguments: [try tree()]))
  }

  /// Whether it was written in MySQL's dialect, where names of columns may be in any letter case.
  package var isMySQL: Bool {
    nodes.contains { if case .function(let call) = $0 { call.name == ["mysql", "expression"] } else { false } }
  }

  /// Whether it names a column of its table. Subqueries, which only policies have, need `StoredReferences`.
  package func reads(_ column: String) -> Bool { !locations(of: column).isEmpty }

  /// The text with another name for a column of its table.
  package func replacing(_ column: String, with newName: String) -> String {
    var edit = TextEdit(Self.prefix + text)
    for location in locations(of: column) { edit.replace(edit.name(at: location), with: quoteIdentifier(newName)) }
    return edit.result(from: Self.prefix.utf8.count)
  }

  private func locations(of column: String) -> [SourceLocation] {
    let ignoresCase = isMySQL
    return nodes.compactMap { node in
      guard case .column(let words, false, let location) = node, let name = words.last else { return nil }
      return name == column || ignoresCase && name.lowercased() == column.lowercased() ? location : nil
    }
  }

  private var nodes: [Expression] { parsed?.nodes ?? [] }
}

extension Planner {
  /// The planner for texts that come from the catalog instead of the client.
  package var forStoredText: Planner {
    var planner = self
    planner.readsStoredText = true
    return planner
  }
}

extension Analyzer {
  /// Whether names are resolved by the rules of `StoredExpression`. A function's body follows the search path, unless it is bound.
  var readsStoredText: Bool {
    context.depth != routine.depth || context.depth == context.storedDepth || routine.variables?.isBound == true
      || context.text == nil && [.defaultValue, .generation, .check].contains(clause)
  }

  /// Whether the text may come from the catalog, where types and collations can lack schemas that are not in the search path.
  var mayReadStoredText: Bool {
    context.text == nil || planner.bodyAnalyzers != nil || routine.variables?.ruleOwner != nil
  }

  /// Analyses the argument of `StoredExpression.marker`. Clients can write that too, so it changes no check of privileges.
  package func analyze(stored expression: Expression, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let outer = context
    defer { context = outer }
    (context.text, context.storedDepth) = (nil, context.depth)
    return try expressions.analyze(expression, scope)
  }
}

extension Expression {
  /// Itself and all its parts, outside of subqueries.
  var nodes: [Expression] {
    var (pending, all) = ([self], [Expression]())
    while let node = pending.popLast() {
      all.append(node)
      pending += node.operands
    }
    return all
  }

  /// The argument of `StoredExpression.marker`; nil for other expressions.
  package var storedContent: Expression? {
    guard case .function(let call) = self, call.name == StoredExpression.marker, call.arguments.count == 1 else {
      return nil
    }
    return call.arguments[0]
  }
}
