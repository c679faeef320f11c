import SQLTypes

// A recursive UNION compares its rows by SQLite's collations, which apply only to texts. So the recursion carries a value that needs
// another equality as a text with a collation.
extension SQLWriter {
  /// The text's type, and the SQL that converts `$1` to it and back.
  private typealias Packing = (type: SQLType, pack: String, unpack: String)

  /// What follows AS in WITH; nil unless it is such a recursion.
  mutating func definition(packing table: CommonTableQuery, columns: SQLText, in query: Query) throws(SQLError)
    -> SQLText?
  {
    guard table.isRecursive, case .setOperation(.union, isAll: false, let start, let given) = table.query.body,
      case let packings = table.query.columns.indices.map({ Self.packing(of: $0, in: table) }),
      packings.contains(where: { $0 != nil })
    else { return nil }
    func packed(_ values: [TypedExpression]) -> [TypedExpression] {
      zip(values, packings).map { value, packing in
        packing.map { Self.converted(value, to: $0.type, by: $0.pack) } ?? value
      }
    }
    let own = given.ownRelations.filter {
      if case .commonTable(table.id) = rangeTable[$0].source { true } else { false }
    }
    var term = rangeTable.replace(in: given) {
      guard case .column(let id, let index, let type) = $0, own.contains(id), let packing = packings[index] else {
        return nil
      }
      return Self.converted(.column(relation: id, index: index, packing.type), to: type, by: packing.unpack)
    }
    guard case .select(var select) = term.body else { return nil }
    let rows = rangeTable.add(start, name: "")
    let values = start.columns.enumerated().map { TypedExpression.column(relation: rows, index: $0, $1.type) }
    let first = Query(Select(targets: packed(values), from: [.relation(rows)]))
    (select.targets, term.columns) = (packed(select.targets), first.columns)
    var inner = table
    inner.query.body = .setOperation(.union, isAll: false, left: first, right: term.with(select))
    inner.query.columns = first.columns
    let list = packings.enumerated().map { ($1?.unpack ?? "$1").replacing("$1", with: "c\($0 + 1)") }
    let recursion: SQLText = "q\(table.id)(\(columns)) AS \(try definition(of: inner, in: query))"
    return "(WITH RECURSIVE \(recursion) SELECT \(trusted: list.joined(separator: ", ")) FROM q\(table.id))"
  }

  private static func packing(of column: Int, in table: CommonTableQuery) -> Packing? {
    if table.uncomparedColumns.contains(column) {
      return (.text, "(pg_pack($1) COLLATE PG_ALL_EQUAL)", "pg_unpack($1)")
    }
    // `1 day` equals `24:00`, and an interval is a blob.
    let oid = SQLType.interval.oid
    guard table.query.columns[column].type.stored.oid == oid else { return nil }
    return (.intervalArray, "pg_make_array(\(oid), $1)", "pg_array_subscript(\(oid), $1, 1)")
  }

  private static func converted(_ value: TypedExpression, to type: SQLType, by sql: String) -> TypedExpression {
    let signature = FunctionSignature(
      kind: .function, name: "recursion_value", argumentTypes: [value.type], resultType: type, isStrict: false,
      implementation: .inline(sql))
    return .call(.init(signature: signature, arguments: [value], type: type))
  }
}
