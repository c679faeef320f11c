import SQLTypes
import TabletSQL

/// How the key table of a GIN or GiST index finds at least the rows that meet a condition.
struct KeyTableSearch {
  /// What `wanted` returns, and which rows are found.
  enum Form {
    /// A JSON array of keys: the rows with one of them, or with all.
    case anyKey, allKeys
    /// The same: the rows that have enough of them for the threshold of `pg_trgm` with this number.
    case similar(measure: Int)
    /// A `KeySearch`.
    case alternatives
    /// A JSON object: the rows with a key between a member's name and its value.
    case intervals
  }

  /// Only MySQL's MATCH has several.
  var parts: [TableIndexes.Keys]
  var form: Form
  var wanted: TypedExpression
  /// Whether all found rows meet the condition; nil if that is never known.
  var isExact: TypedExpression?
}

/// Finds the `KeyTableSearch`es for conditions on one table.
struct KeyTableAnalysis {
  /// SQLite's limit for the operands of a UNION.
  private static let maximumUnion = 500
  /// The similarity operators, with the operands that an index may cover and the number of their threshold.
  private static let similarities: [String: (sides: [Int], measure: Int)] = [
    "%": ([0, 1], 0), "<%": ([1], 1), "%>": ([0], 1), "<<%": ([1], 2), "%>>": ([0], 2),
  ]
  private static let mirrored = ["@>": "<@", "<@": "@>", "&&": "&&"]

  let relation: Int
  let rangeTable: RangeTable
  /// The key tables that have all wanted rows.
  let parts: [TableIndexes.Keys]

  /// One search for each branch of an OR; nil if no key table serves the condition.
  func searches(for condition: TypedExpression) -> [KeyTableSearch]? {
    guard !parts.isEmpty else { return nil }
    switch condition {
    case .or where condition.disjuncts.count <= Self.maximumUnion:
      let branches = condition.disjuncts.compactMap { $0.conjuncts.lazy.compactMap(searches).first }
      guard branches.count == condition.disjuncts.count else { return nil }
      return branches.joined().map { KeyTableSearch(parts: $0.parts, form: $0.form, wanted: $0.wanted) }
    case .quantified(let signature, false, let value, let array) where signature.isNativeEquality && isValue(value):
      guard let part = indexing(array).first, case .elements(let type) = part.kind, let element = type.elementType,
        value.relations.isEmpty || value.type.sqliteCollation == element.sqliteCollation
      else { return nil }
      return [search(part, .anyKey, keys(part, of: "pg_array_build(\(element.oid), $1)"), value)]
    case .quantified(let signature, false, let value, let names)
    where signature.implementation == .sqlite("pg_jsonb_exists") && isValue(names):
      let part = indexing(value).first { $0.kind == .document }
      return part.map { [search($0, .anyKey, "pg_index_jsonb_names($1)", names)] }
    case .call(let call) where !call.isRoutine:
      if let match = Self.mysqlMatch(in: call) { return words(match).map { [$0] } }
      guard call.signature.kind == .infixOperator, call.arguments.count == 2 else { return nil }
      for side in [0, 1] where isValue(call.arguments[1 - side]) {
        for part in indexing(call.arguments[side]) {
          if let found = search(part, for: call, side: side) { return [found] }
        }
      }
      return nil
    default: return nil
    }
  }

  /// Whether it is known before the table is read.
  private func isValue(_ value: TypedExpression) -> Bool {
    !value.freeRelations(rangeTable).contains(relation) && !value.isVolatile(rangeTable) && !value.hasAggregate
  }

  /// The key tables of this column or expression.
  private func indexing(_ value: TypedExpression) -> [TableIndexes.Keys] {
    guard value.relations == [relation], !value.hasSubquery else { return [] }
    let writer = SQLWriter(definitionOver: rangeTable, relation)
    guard let text = writer.definitionText(value.unwrapped, of: relation, isKey: false) else { return [] }
    return parts.filter { $0.value == text.plain || $0.value == writer.indexKey(text, value.type).plain }
  }

  private func search(_ part: TableIndexes.Keys, _ form: KeyTableSearch.Form, _ sql: String, _ value: TypedExpression)
    -> KeyTableSearch
  {
    KeyTableSearch(parts: [part], form: form, wanted: .inline(sql, [value], .text))
  }

  private func keys(_ part: TableIndexes.Keys, of value: String = "$1") -> String {
    part.kind.keys.sql(arguments: [value], types: [])
  }

  /// - Parameter side: the operand that the key table covers.
  private func search(_ part: TableIndexes.Keys, for call: TypedExpression.Call, side: Int) -> KeyTableSearch? {
    let value = call.arguments[1 - side]
    // As if the indexed operand were on the left.
    let name = side == 0 ? call.signature.name : Self.mirrored[call.signature.name] ?? ""
    switch (part.kind, name) {
    case (.elements, "@>"):
      // NULL elements have no keys, and no array contains them.
      return search(part, .allKeys, "CASE WHEN $1 = '{}' THEN '[]' ELSE nullif(\(keys(part)), '[]') END", value)
    case (.document, "@>"), (.paths, "@>"): return search(part, .allKeys, keys(part), value)
    case (.elements, "&&"): return search(part, .anyKey, keys(part), value)
    case (.document, "@?"), (.paths, "@?"), (.document, "@@"), (.paths, "@@"):
      guard value.type == .jsonpath else { return nil }
      return search(part, .allKeys, "pg_index_jsonb_paths(pg_bound_document($1, \(name == "@@" ? 1 : 0)))", value)
    case (.document, "?"): return search(part, .anyKey, "pg_index_jsonb_name($1)", value)
    case (.document, "?|"): return search(part, .anyKey, "pg_index_jsonb_names($1)", value)
    case (.document, "?&"): return search(part, .allKeys, "pg_index_jsonb_names($1)", value)
    case (.ranges, "@>"), (.ranges, "<@"), (.ranges, "&&"):
      // Bytes would be read as a range.
      let isBytes = [SQLType.uuid, .bytea].contains(value.type.withoutDomain.base)
      let wanted = isBytes ? "pg_range_make('bytea', coalesce($1, x''), coalesce($1, x''), '[]')" : "$1"
      return search(part, .intervals, "pg_search_range('\(name)', \(wanted))", value)
    case (.lexemes, _) where ["@@", "@@@"].contains(call.signature.name):
      var found = search(part, .alternatives, "pg_search_lexemes($1)", value)
      found.isExact = .inline("pg_search_is_exact($1)", [value])
      return found
    case (.trigrams, _), (.asciiTrigrams, _):
      func pattern(_ text: String) -> KeyTableSearch {
        search(
          part, .alternatives, "pg_search_pattern(\(part.kind == .trigrams ? text : "pg_ascii_only(\(text))"))", value)
      }
      if name == "~~" || name == "~~*" { return pattern("$1") }
      if name == "~" || name == "~*", call.signature.argumentTypes == [.text, .text] {
        return pattern("pg_bound_pattern($1)")
      }
      guard let (sides, measure) = Self.similarities[call.signature.name], sides.contains(side) else { return nil }
      return search(part, .similar(measure: measure), keys(part), value)
    default: return nil
    }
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

  private func words(_ match: [TypedExpression]) -> KeyTableSearch? {
    let found = match.dropFirst(2).compactMap { indexing($0).first { $0.kind == .words } }
    guard !found.isEmpty, found.count == match.count - 2, isValue(match[0]) else { return nil }
    let wanted = TypedExpression.inline("pg_search_words($1, $2, \(found.count - 1))", Array(match.prefix(2)), .text)
    return KeyTableSearch(parts: found, form: .alternatives, wanted: wanted)
  }
}
