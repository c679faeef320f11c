import Metadata
import SQLTree
import SQLTypes
import TabletSQL

/// The expressions of CREATE INDEX.
extension Planner {
  /// Where an index has an expression.
  package enum IndexPlace: Sendable {
    case key, condition

    fileprivate var words: String { self == .key ? "index expression" : "index predicate" }
  }

  /// Translates a key or the condition of an index over the table's columns.
  ///
  /// - Parameter allowsRoutines: if the expression calls one, it becomes an `IndexValue`, which `numberValues` must complete.
  /// - Throws: 42P17 if its value could differ between calls.
  package func indexExpression(
    _ expression: Expression, _ place: IndexPlace, of table: TableDefinition, text: String?,
    allowsRoutines: Bool = false
  ) throws(SQLError) -> IndexExpression {
    let analyzer = Analyzer(planner: self, text: text)
    analyzer.clause = place == .key ? .indexExpression : .indexPredicate
    let scope = Scope(parent: nil)
    let id = analyzer.writes.addWritten(table, alias: nil, scope)
    let location = analyzer.location(expression)
    var typed = try analyzer.typing.blanks.trimmed(analyzer.expressions.analyze(expression, scope))
    if place == .condition { typed = try analyzer.typing.coerceToBoolean(typed, clause: "WHERE", at: location) }
    guard analyzer.parameterTypes.isEmpty else {
      throw analyzer.failure(.undefinedParameter, "there is no parameter $1", at: location)
    }
    guard !typed.hasSubquery else {
      throw analyzer.failure(.featureNotSupported, "cannot use subquery in \(place.words)", at: location)
    }
    guard analyzer.computed.isDeclaredImmutable(typed) else {
      throw analyzer.failure(
        .invalidObjectDefinition, "functions in \(place.words) must be marked IMMUTABLE", at: location)
    }
    try analyzer.refuseUseOfNames(in: typed)
    if typed.callsRoutine {
      guard allowsRoutines else {
        throw analyzer.unsupported(
          "a function that cannot be inlined in this place", at: location,
          hint: "Shards can only run functions that consist of one immutable expression.")
      }
      try analyzer.computed.checkIsComputable(over: table, id, at: location)
    }
    var writer = SQLWriter(
      rangeTable: analyzer.rangeTable, place: typed.callsRoutine ? .compute : .storage, tables: [id: .bare])
    writer.inlinesConstants = true
    let storage = try writer.expression(typed)
    guard writer.parameters.isEmpty else {
      throw analyzer.unsupported("a function of the session in an \(place.words)", at: location)
    }
    var translated = IndexExpression(
      expression: Quoting.withoutParentheses(try analyzer.expressions.storedText(expression, on: table)),
      storageExpression: (place == .key ? writer.indexKey(storage, typed.type) : storage).plain, type: typed.type)
    if typed.callsRoutine { translated.valueNumber = IndexExpression.unnumbered }
    return translated
  }
}
