import SQLTypes
import TabletSQL

/// Conditions that an index of texts serves: `@@`; LIKE, ILIKE, regular expressions and the similarity operators of `pg_trgm`; MySQL's MATCH.
extension SQLWriter {
  /// The similarity operators, with the operands that an index may cover and the number of their threshold.
  private static let similarities: [String: (columns: [Int], measure: Int)] = [
    "%": ([0, 1], 0), "<%": ([1], 1), "%>": ([0], 1), "<<%": ([1], 2), "%>>": ([0], 2),
  ]

  /// See `keyRows`; nil if no index of texts serves it.
  mutating func textLookup(_ condition: TypedExpression) throws(SQLError) -> (relation: Int, rows: SQLText)? {
    guard case .call(let call) = condition else { return nil }
    if let match = Self.mysqlMatch(in: call) { return try wordLookup(match) }
    if let (relation, keys, query) = operands(call, of: ["@@", "@@@"], [0, 1], .lexemes) {
      return (relation, rows(relation, [keys], matching: "pg_search_lexemes(\(try expression(query)))"))
    }
    if let lookup = try trigramLookup(call, .trigrams) { return lookup }
    return try trigramLookup(call, .asciiTrigrams)
  }

  private mutating func trigramLookup(_ call: TypedExpression.Call, _ kind: KeyTable.Kind) throws(SQLError) -> (
    relation: Int, rows: SQLText
  )? {
    func letters(_ text: SQLText) -> SQLText { kind == .trigrams ? text : "pg_ascii_only(\(text))" }
    if let (relation, keys, pattern) = operands(call, of: ["~~", "~~*"], [0], kind) {
      return (relation, rows(relation, [keys], matching: "pg_search_pattern(\(letters(try expression(pattern))))"))
    }
    if call.signature.argumentTypes == [.text, .text], !call.isRoutine,
      let (relation, keys, regex) = operands(call, of: ["~", "~*"], [0], kind)
    {
      let pattern = letters("pg_bound_pattern(\(try expression(regex)))")
      return (relation, rows(relation, [keys], matching: "pg_search_pattern(\(pattern))"))
    }
    guard let (columns, measure) = Self.similarities[call.signature.name],
      let (relation, keys, text) = operands(call, of: [call.signature.name], columns, kind)
    else { return nil }
    // A similar text has at least that share of the wanted trigrams. The margin covers rounding.
    let (wanted, share): (SQLText, SQLText) = (
      "pg_index_trigrams(\(letters(try expression(text))))", "pg_similarity_threshold(\(measure))"
    )
    let found: SQLText =
      "SELECT \(keyColumns(relation)) FROM \(keyTable(relation, keys)) WHERE k IN (SELECT value FROM json_each(\(wanted))) "
      + "GROUP BY \(keyColumns(relation)) HAVING count(*) >= \(share) * 0.9999 * json_array_length(\(wanted))"
    return (relation, rows(relation, found, orAllIf: "\(share) = 0"))
  }

  /// SQL for whether all rows that the lookup of this condition finds meet it; nil if that is never known.
  mutating func exactness(_ condition: TypedExpression) throws(SQLError) -> SQLText? {
    guard case .call(let call) = condition, let found = operands(call, of: ["@@", "@@@"], [0, 1], .lexemes) else {
      return nil
    }
    return "pg_search_is_exact(\(try expression(found.value)))"
  }

  /// The index over one of these operands of an operator, and the other operand if it is the same for all rows.
  private func operands(_ call: TypedExpression.Call, of names: [String], _ places: [Int], _ kind: KeyTable.Kind)
    -> (relation: Int, keys: TableIndexes.Keys, value: TypedExpression)?
  {
    guard call.signature.kind == .infixOperator, names.contains(call.signature.name) else { return nil }
    for place in places {
      var value = call.arguments[1 - place]
      // `FROM documents, to_tsquery('cat') AS query`.
      if case .column(let relation, let index, _) = value, case .single(let values) = rangeTable[relation].source,
        !nullable.contains(relation)
      {
        value = values[index]
      }
      if Self.isFixed(value), let (relation, keys) = indexed(call.arguments[place], by: kind) {
        return (relation, keys, value)
      }
    }
    return nil
  }

  // MARK: MATCH

  /// The query, the mode and the columns of a MATCH, if the call is true only where that has a score.
  private static func mysqlMatch(in call: TypedExpression.Call) -> [TypedExpression]? {
    var value = call.arguments.first
    if call.signature.name == "_convert", call.type == .bool {
      value = call.arguments[1]
    } else {
      guard call.signature.kind == .infixOperator, case .real(let bound)? = call.arguments.last?.literal,
        call.signature.name == ">" ? bound >= 0 : call.signature.name == "<>" && bound == 0
      else { return nil }
    }
    guard case .call(let match)? = value?.unwrapped, match.signature.name == "match",
      match.signature.implementation == .mysqlCall
    else { return nil }
    return Array(match.arguments.dropFirst())
  }

  private mutating func wordLookup(_ match: [TypedExpression]) throws(SQLError) -> (relation: Int, rows: SQLText)? {
    let indexes = match.dropFirst(2).compactMap { indexed($0, by: .words) }
    guard indexes.count == match.count - 2, Set(indexes.map(\.relation)).count == 1, Self.isFixed(match[0]) else {
      return nil
    }
    let search: SQLText =
      "pg_search_words(\(try expression(match[0])), \(try expression(match[1])), \(indexes.count - 1))"
    return (indexes[0].relation, rows(indexes[0].relation, indexes.map(\.keys), matching: search))
  }

  // MARK: The key tables

  /// Rows that a `KeySearch` finds in one of the key tables. Each alternative reads the rows of its rarest key, and looks
  /// the next ones up for each of them.
  private func rows(_ relation: Int, _ parts: [TableIndexes.Keys], matching search: SQLText) -> SQLText {
    func isWithin(_ key: SQLText) -> SQLText { "BETWEEN rtrim(\(key), char(1114111)) AND \(key)" }
    let queries = parts.map { keys -> SQLText in
      let table = keyTable(relation, keys)
      let count: SQLText =
        "SELECT count(*) FROM (SELECT 1 FROM \(table) WHERE k \(isWithin("e.value")) LIMIT \(Self.countedRows))"
      let rarest: SQLText =
        "SELECT pg_rarest_keys(e.value, (\(count))) AS j FROM json_each(\(search)) AS c, json_each(c.value) AS e GROUP BY c.key"
      let probes = (1..<KeySearch.probedKeys).map { place -> SQLText in
        " AND (o.k\(place) IS NULL OR EXISTS (SELECT 1 FROM \(table) AS b WHERE b.k = o.k\(place) AND (\(keyColumns(relation, after: "b."))) = (\(keyColumns(relation, after: "a.")))))"
      }
      // With OFFSET, SQLite reads the JSON once and not for each row.
      let columns = (0..<KeySearch.probedKeys).map { place -> SQLText in "j ->> \(place) AS k\(place)" }
      let chosen: SQLText = "SELECT \(columns.joined(separator: ", ")) FROM (\(rarest)) LIMIT -1 OFFSET 0"
      return
        "SELECT \(keyColumns(relation, after: "a.")) FROM (\(chosen)) AS o CROSS JOIN \(table) AS a WHERE a.k \(isWithin("o.k0"))\(probes.joined(separator: ""))"
    }
    return rows(relation, queries.joined(separator: " UNION ALL "), orAllIf: "\(search) = '[[]]'")
  }
}
