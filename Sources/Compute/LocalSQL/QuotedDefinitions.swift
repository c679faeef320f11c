import SQLParser
import SQLTypes

/// Applies `quote_all_identifiers` to the results of `pg_get_viewdef` and similar functions.
enum QuotedDefinitions {
  /// By function, the text before and after a result that makes it a statement.
  private static let frames: [String: (before: String, after: String)] = [
    "get_expr": ("SELECT ", ""), "get_partition_constraintdef": ("SELECT ", ""), "get_serial_sequence": ("SELECT ", ""),
    "get_constraintdef": ("ALTER TABLE t ADD ", ""), "get_partkeydef": ("CREATE TABLE t () PARTITION BY ", ""),
    "get_function_arguments": ("CREATE FUNCTION f(", ")"), "get_function_identity": ("CREATE FUNCTION f(", ")"),
    "get_function_result": ("CREATE FUNCTION f() RETURNS ", ""), "get_function_sqlbody": ("CREATE FUNCTION f() ", ""),
    "get_indexdef": ("SELECT ", ""), "get_viewdef": ("", ""), "get_ruledef": ("", ""), "get_triggerdef": ("", ""),
    "get_functiondef": ("", ""), "statistics_definition": ("", ""), "statistics_keys": ("SELECT ", ""),
    "vector_types": ("CREATE FUNCTION f(", ")"), "regclass_out": ("SELECT ", ""), "regrole_out": ("SELECT ", ""),
    "regnamespace_out": ("SELECT ", ""),
  ]

  /// A definition that is kept as it was written may have keywords in lower case. It stays unquoted, so that it still parses.
  static func result(_ value: StoredValue, of function: String) -> StoredValue {
    guard let text = value.textValue, let frame = frames[String(function.dropFirst("pg_catalog_".count))] else {
      return value
    }
    func structure(_ sql: String) -> UInt64? {
      (try? SQLParser.fingerprint(sql)) ?? (try? SQLParser.fingerprint(frame.before + sql + frame.after))
    }
    let quoted = QuotedIdentifiers.all(in: text)
    return structure(text).map { $0 == structure(quoted) } == true ? .text(quoted) : value
  }
}
