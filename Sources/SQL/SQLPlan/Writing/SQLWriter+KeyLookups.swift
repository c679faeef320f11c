import SQLTypes
import TabletSQL

/// Conditions that a GIN index serves: `@>`, `<@`, `&&`, `?`, `?|`, `?&`, `@?`, `@@`, `= ANY (column)`; for texts see `SQLWriter+TextLookups`.
///
/// SQLite has no such index. So the condition is preceded by one that it implies: the row's key is among those that the
/// index's key table has for the wanted keys.
extension SQLWriter {
  /// Rows of a common key are counted up to here, to find the rarest one.
  static let countedRows = 1000
  /// SQLite's limit for the operands of a UNION.
  private static let maximumUnion = 500

  /// A condition of WHERE or ON.
  mutating func filter(_ condition: TypedExpression) throws(SQLError) -> SQLText {
    try withLookups(condition.conjuncts) { writer throws(SQLError) in try writer.expression(condition) }
  }

  /// Several conditions.
  mutating func filter(all conditions: [TypedExpression]) throws(SQLError) -> SQLText {
    try withLookups(conditions.flatMap(\.conjuncts)) { writer throws(SQLError) in
      try writer.list(conditions).joined(separator: " AND ")
    }
  }

  private mutating func withLookups(
    _ conjuncts: [TypedExpression], _ write: (inout SQLWriter) throws(SQLError) -> SQLText
  ) throws(SQLError) -> SQLText {
    guard place == .storage, !inlinesConstants else { return try write(&self) }
    var lookups: [Int: SQLText] = [:]
    var served: [TypedExpression] = []
    for conjunct in conjuncts {
      guard let (relation, rows) = try keyRows(conjunct), lookups[relation] == nil,
        lookupRelation == relation || self.lookups[relation] == nil, !isSingle(relation, conjuncts)
      else { continue }
      lookups[relation] = rowKey(relation, rangeTable[relation].indexes.rowColumns, among: rows)
      served.append(conjunct)
    }
    guard !lookups.isEmpty else { return try implied(by: conjuncts) + write(&self) }
    let outer = replacements
    defer { replacements = outer }
    for conjunct in served { try skipIfExact(conjunct) }
    for relation in lookups.keys {
      // Else SQLite would prefer any index over a compared column.
      for column in Self.fixedColumns(relation, conjuncts, onlyEqual: false) {
        replacements[column] = "(+\(try plainExpression(column)))"
      }
    }
    let first = lookups.sorted { $0.key < $1.key }.map(\.value).joined(separator: " AND ")
    return "\(trusted: OptionalSQL.start)\(first) AND \(trusted: OptionalSQL.end)\(try write(&self))"
  }

  /// From now on, the condition is not tested if all rows that its lookup finds meet it.
  mutating func skipIfExact(_ condition: TypedExpression) throws(SQLError) {
    guard let isExact = try exactness(condition) else { return }
    let rest = try expression(condition)
    replacements[condition] = "(\(trusted: OptionalSQL.start)\(isExact) OR \(trusted: OptionalSQL.end)\(rest))"
  }

  /// Whether a GIN index of the relation serves the condition.
  func hasKeyTable(for condition: TypedExpression, of relation: Int) -> Bool {
    guard !rangeTable[relation].indexes.keys.isEmpty else { return false }
    var trial = self
    return (try? trial.keyRows(condition))?.relation == relation
  }

  /// Whether the condition selects a single row by a unique index, which is faster.
  private func isSingle(_ relation: Int, _ conjuncts: [TypedExpression]) -> Bool {
    var fixed: Set<Int> = []
    for case .column(_, let index, _) in Self.fixedColumns(relation, conjuncts, onlyEqual: true) { fixed.insert(index) }
    return rangeTable[relation].indexes.uniqueColumns.contains { $0.isSubset(of: fixed) }
  }

  /// Columns that are compared with values that do not depend on rows.
  private static func fixedColumns(
    _ relation: Int, _ conjuncts: [TypedExpression], onlyEqual: Bool
  ) -> Set<TypedExpression> {
    var columns: Set<TypedExpression> = []
    for case .call(let call) in conjuncts
    where call.arguments.count == 2 && call.signature.isNativeComparison && (!onlyEqual || call.signature.name == "=") {
      for (own, other) in [(0, 1), (1, 0)] where call.arguments[other].relations.isEmpty {
        if case .column(relation, _, _) = call.arguments[own].unwrapped {
          columns.insert(call.arguments[own].unwrapped)
        }
      }
    }
    return columns
  }

  /// A query for the keys of all rows that may meet a condition, as `p1`, `p2` …; nil if no index serves it.
  mutating func keyRows(_ condition: TypedExpression) throws(SQLError) -> (relation: Int, rows: SQLText)? {
    if let found = try textLookup(condition) { return found }
    switch condition {
    case .and(let items):
      for item in items { if let found = try keyRows(item) { return found } }
      return nil
    case .or(let items) where items.count <= Self.maximumUnion:
      var texts: [SQLText] = []
      var relation: Int?
      for item in items {
        guard let found = try keyRows(item), relation ?? found.relation == found.relation else { return nil }
        relation = found.relation
        texts.append("SELECT * FROM (\(found.rows))")
      }
      return relation.map { ($0, texts.joined(separator: " UNION ALL ")) }
    case .quantified(let signature, false, let value, let array)
    where signature.name == "=" && signature.isNativeComparison:
      guard let (relation, keys) = indexed(array), case .elements(let type) = keys.kind, Self.isFixed(value) else {
        return nil
      }
      let list: SQLText = "pg_array_build(\(type.elementType?.oid ?? 0), \(try expression(value)))"
      return (relation, rows(relation, keys, withAny: keys.kind.keys.sql(arguments: [list], types: [])))
    case .call(let call) where call.signature.kind == .infixOperator && call.arguments.count == 2:
      return try lookup(call)
    default: return nil
    }
  }

  private mutating func lookup(_ call: TypedExpression.Call) throws(SQLError) -> (relation: Int, rows: SQLText)? {
    var (column, value) = (call.arguments[0], call.arguments[1])
    var name = call.signature.name
    if name == "<@" || name == "&&" && indexed(column) == nil { swap(&column, &value) }
    if name == "<@" { name = "@>" }
    guard ["@>", "&&", "?", "?|", "?&", "@?", "@@"].contains(name), Self.isFixed(value),
      let (relation, keys) = indexed(column)
    else {
      return nil
    }
    let wanted = try expression(value)
    switch (name, keys.kind) {
    case ("@>", _):
      return (relation, rows(relation, keys, withAll: keys.kind.keys.sql(arguments: [wanted], types: [])))
    case ("&&", .elements):
      return (relation, rows(relation, keys, withAny: keys.kind.keys.sql(arguments: [wanted], types: [])))
    case ("@?", .document), ("@?", .paths), ("@@", .document), ("@@", .paths):
      guard value.type == .jsonpath else { return nil }
      let document: SQLText = "pg_bound_document(\(wanted), \(name == "@@" ? 1 : 0))"
      return (relation, rows(relation, keys, withAll: "pg_index_jsonb_paths(\(document))"))
    case ("?", .document): return (relation, rows(relation, keys, withAny: "pg_index_jsonb_name(\(wanted))"))
    case ("?|", .document): return (relation, rows(relation, keys, withAny: "pg_index_jsonb_names(\(wanted))"))
    case ("?&", .document): return (relation, rows(relation, keys, withAll: "pg_index_jsonb_names(\(wanted))"))
    default: return nil
    }
  }

  /// Whether it is the same for all rows.
  static func isFixed(_ value: TypedExpression) -> Bool {
    value.relations.isEmpty && !value.isVolatile && !value.hasSubquery
  }

  /// The part of a GIN index over this column or expression.
  ///
  /// - Parameter kind: nil for one with hashes.
  func indexed(_ value: TypedExpression, by kind: KeyTable.Kind? = nil) -> (relation: Int, keys: TableIndexes.Keys)? {
    let relations = value.relations
    guard relations.count == 1, let relation = relations.first,
      case let all = rangeTable[relation].indexes.keys.filter({ $0.kind == kind || kind == nil && !$0.kind.hasTexts }),
      !all.isEmpty, tables[relation]?.slot != nil,
      let text = definitionText(value.unwrapped, of: relation, isKey: false)
    else { return nil }
    return all.first { $0.value == text.plain || $0.value == indexKey(text, value.type).plain }.map { (relation, $0) }
  }

  // MARK: The key table

  /// Rows that have at least one of the keys.
  private func rows(
    _ relation: Int, _ keys: TableIndexes.Keys, withAny wanted: SQLText
  ) -> SQLText {
    "SELECT \(keyColumns(relation)) FROM \(keyTable(relation, keys)) WHERE k IN (SELECT value FROM json_each(\(wanted)))"
  }

  /// Rows that have the rarest of the keys; all rows if there are none, as in `data @> '{}'`.
  private func rows(
    _ relation: Int, _ keys: TableIndexes.Keys, withAll wanted: SQLText
  ) -> SQLText {
    let table = keyTable(relation, keys)
    let count: SQLText =
      "SELECT count(*) FROM (SELECT 1 FROM \(table) AS n WHERE n.k = e.value LIMIT \(Self.countedRows))"
    let rarest: SQLText = "SELECT e.value FROM json_each(\(wanted)) AS e ORDER BY (\(count)) LIMIT 1"
    return rows(
      relation, "SELECT \(keyColumns(relation)) FROM \(table) WHERE k = (\(rarest))", orAllIf: "\(wanted) = '[]'")
  }

  /// The rows whose keys a query returns, or all if the index cannot help.
  func rows(_ relation: Int, _ query: SQLText, orAllIf condition: SQLText) -> SQLText {
    let own = rangeTable[relation].indexes.rowColumns.map { SQLText(name: $0) }.joined(separator: ", ")
    return "\(query) UNION ALL SELECT \(own) FROM \(slot: .table(tables[relation]?.slot ?? 0)) WHERE \(condition)"
  }

  /// The columns of a key table that identify a row, each after a prefix such as `a.`.
  func keyColumns(_ relation: Int, after prefix: SQLText = "") -> SQLText {
    rangeTable[relation].indexes.rowColumns.indices.map { "\(prefix)p\($0 + 1)" }.joined(separator: ", ")
  }

  /// The condition that a row's key, which has these columns, is among those of a query. SQLite searches by several columns only
  /// if the query is no union.
  func rowKey(_ relation: Int, _ columns: [String], among rows: SQLText) -> SQLText {
    let key = columns.map { name -> SQLText in "\(qualifier(relation)).\(name: name)" }.joined(separator: ", ")
    return "(\(key)) IN (SELECT * FROM (\(rows)))"
  }

  func keyTable(_ relation: Int, _ keys: TableIndexes.Keys) -> SQLText {
    let slot = tables[relation]?.slot ?? 0
    return SQLText(slot: .keyTable(slot, part: keys.part, indexes: keys.indexes))
  }
}

extension SQLWriter.TableName {
  /// The tablet's slot in the template.
  var slot: Int? {
    switch self {
    case .slot(let slot), .written(let slot): slot
    default: nil
    }
  }
}
