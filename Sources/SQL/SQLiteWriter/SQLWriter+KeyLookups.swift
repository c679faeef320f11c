import SQLTypes
import TabletSQL

/// SQLite has no GIN or GiST index. So a condition that one serves is preceded by another that it implies, the *lookup*: the
/// row's key is among those that a `KeyTableSearch` finds.
extension SQLWriter {
  /// A condition of WHERE or ON.
  package mutating func filter(_ condition: TypedExpression) throws(SQLError) -> SQLText {
    try filter(all: [condition])
  }

  /// Conditions for which SQLite chooses the indexes, after what lets it use key tables and B-trees.
  ///
  /// - Parameter given: the path of a left join's right side.
  package mutating func filter(all conditions: [TypedExpression], by given: AccessPath? = nil) throws(SQLError)
    -> SQLText
  {
    guard place == .storage, !inlinesConstants else { return try list(conditions).joined(separator: " AND ") }
    let (conjuncts, outer) = (conditions.flatMap(\.conjuncts), replacements)
    defer { replacements = outer }
    let found = given.map { [$0] } ?? paths?.keyTablePaths(for: conjuncts, self) ?? []
    // SQLite would prefer an implied range to a lookup. But a join may have no other index.
    let hasLookup = found.contains(where: \.tests.isEmpty)
    var text = try implied(by: conjuncts.filter { !hasLookup || $0.relations.count > 1 })
    for path in found {
      text += try onlyIf(path.tests) { (writer) throws(SQLError) in try writer.lookup(path) }
    }
    for path in found where path.tests.isEmpty { try rely(on: path, among: conjuncts) }
    return text + (try list(conditions).joined(separator: " AND "))
  }

  /// The condition that a row is among those that the path collects, followed by AND. SQLite searches by several columns only if
  /// the query is no union.
  mutating func lookup(_ path: AccessPath) throws(SQLError) -> SQLText {
    let outer = exchange(&offersChoices, with: false)
    defer { offersChoices = outer }
    let key = (path.table.rowColumns ?? []).map { name -> SQLText in "\(qualifier(path.relation)).\(name: name)" }
    let condition: SQLText = "(\(key.joined(separator: ", "))) IN (SELECT * FROM (\(try path.keys(&self))))"
    return "\(trusted: OptionalSQL.start)\(condition) AND \(trusted: OptionalSQL.end)"
  }

  /// Changes how the conditions are written from now on, as they follow the path's lookup.
  mutating func rely(on path: AccessPath, among conjuncts: [TypedExpression]) throws(SQLError) {
    guard case .keyTable(let served, let searches, _)? = path.rowKeys else { return }
    // Else SQLite would prefer a range of any index.
    for condition in TablePaths(path.table, where: conjuncts, reading: nil, rangeTable).indexedConditions {
      guard case .column = condition.key, replacements[condition.key] == nil,
        condition.needs.isEmpty || !path.neededRelations.isEmpty
      else { continue }
      replacements[condition.key] = "(+\(try plainExpression(condition.key)))"
    }
    guard let isExact = searches[0].isExact, !isExact.hasSubquery else { return }
    let (test, rest) = (try expression(isExact), try expression(served))
    replacements[served] = "(\(trusted: OptionalSQL.start)\(test) OR \(trusted: OptionalSQL.end)\(rest))"
  }
}

extension KeyTableSearch {
  /// A query for the keys of the rows, as `p1`, `p2` ….
  func sql(_ table: IndexedTable, _ writer: inout SQLWriter) throws(SQLError) -> SQLText {
    let (wanted, slot) = (try writer.expression(wanted), writer.tables[table.relation]?.slot ?? 0)
    let names = table.rowColumns ?? []
    let tables = parts.map { SQLText(slot: .keyTable(slot, part: $0.part, indexes: $0.indexes)) }
    let key = Self.key(names.count)
    let withAnyKey: SQLText = "SELECT \(key) FROM \(tables[0]) WHERE k IN (SELECT value FROM json_each(\(wanted)))"
    /// For values with which the index cannot help, as in `data @> '{}'`.
    func allRows(if condition: SQLText) -> SQLText {
      let own = names.map { name -> SQLText in "w.\(name: name)" }.joined(separator: ", ")
      return " UNION ALL SELECT \(own) FROM (SELECT 1 WHERE \(condition)) CROSS JOIN \(slot: .table(slot)) AS w"
    }
    switch form {
    case .anyKey: return withAnyKey
    case .allKeys:
      let count = Self.count("\(tables[0]) AS n WHERE n.k = e.value")
      let rarest: SQLText = "SELECT e.value FROM json_each(\(wanted)) AS e ORDER BY (\(count)) LIMIT 1"
      return "SELECT \(key) FROM \(tables[0]) WHERE k = (\(rarest))" + allRows(if: "\(wanted) = '[]'")
    case .similar(let measure):
      // A similar text has at least that share of the wanted trigrams. The margin covers rounding.
      let share: SQLText = "pg_similarity_threshold(\(measure))"
      let enough: SQLText = " GROUP BY \(key) HAVING count(*) >= \(share) * 0.9999 * json_array_length(\(wanted))"
      return withAnyKey + enough + allRows(if: "\(share) = 0")
    case .alternatives:
      let queries = tables.map { Self.alternatives(wanted, in: $0, keyCount: names.count) }
      return queries.joined(separator: " UNION ALL ") + allRows(if: "\(wanted) = '[[]]'")
    case .intervals:
      return "SELECT \(key) FROM json_each(\(wanted)) AS e CROSS JOIN \(tables[0]) WHERE k BETWEEN e.key AND e.value"
    }
  }

  /// Each alternative reads the rows of its rarest key, and looks the next keys up for each of them.
  private static func alternatives(_ search: SQLText, in table: SQLText, keyCount: Int) -> SQLText {
    func isWithin(_ key: SQLText) -> SQLText { "BETWEEN rtrim(\(key), char(1114111)) AND \(key)" }
    let (found, probed) = (key(keyCount, after: "a."), key(keyCount, after: "b."))
    let rows = count("\(table) WHERE k \(isWithin("e.value"))")
    let rarest: SQLText =
      "SELECT pg_rarest_keys(e.value, (\(rows))) AS j FROM json_each(\(search)) AS c, json_each(c.value) AS e GROUP BY c.key"
    let probes = (1..<KeySearch.probedKeys).map { place -> SQLText in
      " AND (o.k\(place) IS NULL OR EXISTS (SELECT 1 FROM \(table) AS b WHERE b.k = o.k\(place) AND (\(probed)) = (\(found))))"
    }
    // With OFFSET, SQLite reads the JSON once and not for each row.
    let columns = (0..<KeySearch.probedKeys).map { place -> SQLText in "j ->> \(place) AS k\(place)" }
    let chosen: SQLText = "SELECT \(columns.joined(separator: ", ")) FROM (\(rarest)) LIMIT -1 OFFSET 0"
    return "SELECT \(found) FROM (\(chosen)) AS o CROSS JOIN \(table) AS a WHERE a.k \(isWithin("o.k0"))"
      + probes.joined(separator: "")
  }

  /// Rows of a common key are counted only up to a limit, which is enough to find the rarest one.
  private static func count(_ rows: SQLText) -> SQLText { "SELECT count(*) FROM (SELECT 1 FROM \(rows) LIMIT 1000)" }

  /// The columns of a key table that identify a row, each after a prefix such as `a.`.
  private static func key(_ count: Int, after prefix: SQLText = "") -> SQLText {
    (0..<count).map { "\(prefix)p\($0 + 1)" }.joined(separator: ", ")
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
