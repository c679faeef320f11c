import SQLTypes

/// The built-in functions that have a new implementation from `FeatureLevel.revisedFunctions` on.
enum FunctionRevisions {
  /// nil also for constants that both implementations read alike, so that older indexes still serve the statement.
  static func sql(for signature: FunctionSignature, _ arguments: [TypedExpression]) -> String? {
    var last: StoredValue? { if case .constant(let value, _)? = arguments.last?.unwrapped { value } else { nil } }
    var places: String { arguments.indices.map { "$\($0 + 1)" }.joined(separator: ", ") }
    let types = signature.argumentTypes
    switch (signature.name, arguments.count) {
    case ("to_char", 2): return types[0].entry.map { "pg_to_char_\($0.name)_24($1, $2)" }
    case ("to_number", 2), ("to_date", 2), ("to_timestamp", 2): return "pg_\(signature.name)_24($1, $2)"
    case ("right", 2) where signature.implementation == .sqlite("pg_right"):
      return last == nil || last == .integer(Int64(Int32.min)) ? "pg_right_24($1, $2)" : nil
    case ("jsonb_set_lax", 5) where last?.textValue == nil: return "pg_jsonb_set_lax_24(\(places))"
    case ("ts_delete", 2) where types[1] == .text && last?.textValue == nil: return "pg_ts_delete_word($1, $2)"
    case ("ts_headline", _) where signature.resultType != .text:
      let configuration = types[0] == .regconfig ? "" : "pg_ts_configuration(), "
      return "pg_\(signature.resultType == .json ? "json" : "jsonb")_headline_24(\(configuration)\(places))"
    default: return nil
    }
  }

  /// The same for SIMILAR patterns and web searches, which are also revised in `FunctionGeneration.formerRoutines`.
  static func patternSQL(for signature: FunctionSignature, _ arguments: [TypedExpression]) -> String? {
    func literal(_ place: Int) -> String? {
      if case .constant(.text(let text), _) = arguments[place].unwrapped { text } else { nil }
    }
    switch signature.implementation {
    case .sqlite("pg_similar_to_escape"):
      guard literal(0)?.utf8.contains(UInt8(ascii: "\"")) != false else { return nil }
      return arguments.count == 1 ? #"pg_similar_regex($1, '\')"# : "pg_similar_regex($1, $2)"
    case .sqlite("pg_similar_escape"): return #"pg_similar_regex($1, ifnull($2, '\'))"#
    case .sqlite("pg_substring_similar"):
      if let pattern = literal(1), let escape = literal(2),
        (try? SimilarPattern.regularExpression(pattern, escape: escape))
          == (try? SimilarPattern.formerSubstringExpression(pattern, escape: escape))
      {
        return nil
      }
      return "pg_substring_regex($1, pg_similar_regex($2, $3))"
    case .sqlite("pg_websearch_to_tsquery"):
      return literal(1)?.contains(where: \.isNumber) == false ? nil : "pg_websearch_query($1, $2)"
    case .inline("pg_websearch_to_tsquery(pg_ts_configuration(), $1)"):
      return "pg_websearch_query(pg_ts_configuration(), $1)"
    default: return nil
    }
  }
}
