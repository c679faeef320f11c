import Metadata
import SQLTree
import SQLTypes

/// The conversion of a value to a column's type, in the text of a stored definition.
package struct StoredAssignment: AnalyzerPart {
  /// The function of `Planner.assignment(of:to:)`: the value, then the type's oid, modifier and collation.
  package static let function = ["kunlog", "assigned"]

  package let analyzer: Analyzer

  package init(analyzer: Analyzer) { self.analyzer = analyzer }

  /// A call of `function`; nil if it has other arguments.
  func value(of call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    let numbers = call.arguments.dropFirst().compactMap {
      if case .constant(.integer(let number), _) = $0 { number } else { nil }
    }
    guard (4...5).contains(call.arguments.count), numbers.count == 3, let oid = UInt32(exactly: numbers[0]),
      let modifier = Int32(exactly: numbers[1]), let collation = UInt16(exactly: numbers[2]),
      collation == 0 || TextCollation.all.contains(TextCollation(oid: collation))
    else { return nil }
    var type = planner.image.described(SQLType(oid: oid, modifier: modifier))
    guard type.entry != nil else { return nil }
    if collation != 0 { type = type.with(collation: TextCollation(oid: collation)) }
    typing.use(type)
    var value = try typing.coerceForAssignment(
      expressions.analyze(call.arguments[0], scope), to: type, column: "", at: call.location)
    // A fifth argument marks the trial of a conversion, which must fail wherever the shards would.
    if call.arguments.count == 5 { value = refusingNames(in: value) }
    // The value may bring the collation of its former column along.
    let plain = typing.retyped(value, type.withoutDomain)
    return type.category == .string ? .collate(plain, type.withoutDomain.collation ?? .standard) : plain
  }

  /// Whether the operation finds objects by their names within an array or a composite value. It would pass the compute node's
  /// trial, and then fail on the shards, which know no names.
  package func readsNames(_ value: TypedExpression) -> Bool {
    if case .element(let array, _, _) = value { return array.type.holdsNames }
    guard case .call(let call) = value else { return false }
    return call.arguments.contains { argument in
      let type = argument.type.elementType ?? argument.type
      if type.isRegistered {
        if case .sqliteTyped(let name) = call.signature.implementation, argument.type.isArray {
          return !["pg_array_cat", "pg_array_append", "pg_array_prepend", "pg_array_eq", "pg_array_ne"].contains(name)
        }
        return argument.type.isArray && call.isCast && call.type.isArray
      }
      return call.type.holdsNames && (type.category == .string || [.unknown, .json, .jsonb].contains(type))
        && ![.constant(.text("{}")), .constant(.null)].contains(argument.planParameter)
    }
  }

  /// Makes the operations that `readsNames` fail, unless their arrays and texts are empty.
  package func refusingNames(in given: TypedExpression) -> TypedExpression {
    let value = given.mapChildren { refusingNames(in: $0) }
    guard readsNames(given) else { return value }
    let tests = value.children.filter { $0.type.sqliteColumnType == "TEXT" }.map {
      typing.call(TypeResolver.rowFunction, [$0], .bool, .inline("(ifnull($1, '{}') = '{}')"))
    }
    let message =
      "looking up the names of objects in ALTER COLUMN TYPE is not supported; add a column, and fill it with UPDATE"
    let refusal = typing.call(
      TypeResolver.rowFunction, [], value.type, .inline("pg_raise('0A000', '\(message)')"))
    return .caseWhen(
      [.init(condition: typing.conjunction(tests), result: value)], otherwise: refusal, value.type)
  }
}
