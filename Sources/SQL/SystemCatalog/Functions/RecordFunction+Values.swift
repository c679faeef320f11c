import SQLPlan
import SQLTypes

extension RecordFunction {
  /// `pg_catalog_records`.
  static func values(_ view: CatalogView, _ arguments: [StoredValue]) throws(SQLError) -> StoredValue {
    guard arguments.count == 2, let number = arguments[0].integerValue, all.indices.contains(Int(number)),
      let text = arguments[1].textValue
    else { return .null }
    let function = all[Int(number)]
    let rows =
      function.name == "pg_get_publication_tables"
      ? try PostgresCatalog(view).publishedTables(of: text) : try function.rows(try ArrayText.parse(text).texts, view)
    return .text(ArrayText.text(rows.map(RecordText.text)))
  }

  private func rows(_ elements: [String?], _ view: CatalogView) throws(SQLError) -> [[String?]] {
    switch name {
    case "aclexplode": return elements.compactMap { $0 }.flatMap { AccessList.rows($0, view) }
    case "pg_options_to_table":
      return elements.compactMap { $0 }.map { option in
        let parts = option.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        return [String(parts[0]), parts.count > 1 ? String(parts[1]) : nil]
      }
    default: return elements.enumerated().map { [$1, String($0 + 1)] }
    }
  }
}
