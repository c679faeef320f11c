import SQLTypes

// A recursive UNION must find that `1 day` equals `24:00`. SQLite's collations apply only to texts, and an interval is a blob. So the
// recursion carries each interval as an array of one element, which is a text with a collation.
extension SQLWriter {
  /// What follows AS in WITH; nil unless it is such a recursion.
  mutating func definition(withIntervals table: CommonTableQuery, columns: SQLText, in query: Query) throws(SQLError)
    -> SQLText?
  {
    guard table.isRecursive, case .setOperation(.union, isAll: false, let start, let given) = table.query.body,
      table.query.columns.contains(where: \.type.isInterval)
    else { return nil }
    let own = given.ownRelations.filter {
      if case .commonTable(table.id) = rangeTable[$0].source { true } else { false }
    }
    var term = rangeTable.replace(in: given) {
      guard case .column(let id, let index, let type) = $0, own.contains(id), type.isInterval else { return nil }
      return Self.converted(.column(relation: id, index: index, .intervalArray), to: type, by: Self.element(of: "$1"))
    }
    guard case .select(var select) = term.body else { return nil }
    let rows = rangeTable.add(start, name: "")
    let values = start.columns.enumerated().map { Self.packed(.column(relation: rows, index: $0, $1.type)) }
    let first = Query(Select(targets: values, from: [.relation(rows)]))
    (select.targets, term.columns) = (select.targets.map(Self.packed), first.columns)
    var inner = table
    inner.query.body = .setOperation(.union, isAll: false, left: first, right: term.with(select))
    inner.query.columns = first.columns
    let list = table.query.columns.enumerated().map {
      $1.type.isInterval ? Self.element(of: "c\($0 + 1)") : "c\($0 + 1)"
    }
    let recursion: SQLText = "q\(table.id)(\(columns)) AS \(try definition(of: inner, in: query))"
    return "(WITH RECURSIVE \(recursion) SELECT \(trusted: list.joined(separator: ", ")) FROM q\(table.id))"
  }

  private static func element(of array: String) -> String { "pg_array_subscript(\(SQLType.interval.oid), \(array), 1)" }

  private static func packed(_ value: TypedExpression) -> TypedExpression {
    value.type.isInterval
      ? converted(value, to: .intervalArray, by: "pg_make_array(\(SQLType.interval.oid), $1)") : value
  }

  private static func converted(_ value: TypedExpression, to type: SQLType, by sql: String) -> TypedExpression {
    let signature = FunctionSignature(
      kind: .function, name: "recursion_interval", argumentTypes: [value.type], resultType: type, isStrict: false,
      implementation: .inline(sql))
    return .call(.init(signature: signature, arguments: [value], type: type))
  }
}

extension SQLType {
  fileprivate var isInterval: Bool { stored.oid == SQLType.interval.oid }
}
