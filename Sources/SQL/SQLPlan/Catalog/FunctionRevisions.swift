import SQLTypes

/// The built-in functions that have a new implementation from `FeatureLevel.moreFunctions` on.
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
}
