import SQLTypes

/// `has_table_privilege([role,] object, [column,] privileges)` and its kin. Each argument but the last is a name or a number.
package enum PrivilegeQuestion: String, CaseIterable {
  case table, sequence, schema, database, column, role, function, type
  case anyColumn = "any_column"
  /// Privileges on these cannot be granted.
  case language, tablespace, parameter

  package var sqliteName: String { "pg_catalog_has_\(rawValue)" }

  /// Lines for `FunctionTableReader`.
  static let signatures = allCases.prefix { $0 != .language }.flatMap(lines)
  /// Without the forms that `CatalogSignatures` has.
  static let laterSignatures = [Self.language, .tablespace].flatMap(lines).filter {
    !$0.contains("privilege oid text =>")
  }
  .joined(separator: "\n")

  private static func lines(_ question: Self) -> [Substring] {
    let name = question == .role ? "pg_has_role" : "has_\(question.rawValue)_privilege"
    let objects =
      question == .column
      ? ["text text", "text int2", "oid text", "oid int2"] : [question == .role ? "name" : "text", "oid"]
    return ["", "name ", "oid "].flatMap { role in
      objects.map { Substring("\(name) \(role)\($0) text => bool stable \(question.sqliteName)") }
    }
  }

}
