import Metadata
import SQLTypes

/// The DETAIL of a violated constraint for a row that was to be inserted, as PostgreSQL prints it.
package struct ViolationDetail {
  let table: TableDefinition
  let image: Image
  let context: ConversionContext

  package init(table: TableDefinition, image: Image, context: ConversionContext) {
    (self.table, self.image, self.context) = (table, image, context)
  }

  /// Longer values are truncated.
  private static let maximumValueBytes = 64

  /// The detail for NOT NULL and CHECK; nil if the row is not known.
  package func failingRow(_ row: [StoredValue]) -> String? {
    guard row.count >= table.columns.count else { return nil }
    let values = table.columns.indices.map { cut(shown(row[$0], table.columns[$0].type)) }
    return "Failing row contains (\(values.joined(separator: ", ")))."
  }

  /// Adds a key to a unique violation: as its detail, and as its subject for MySQL's wording.
  package func explain(
    _ error: SQLError, duplicate values: [StoredValue], of parts: [IndexDefinition.Part],
    _ words: String = "already exists"
  ) -> SQLError {
    var error = error.about(texts(parts, values).joined(separator: "-"))
    error.detail = "\(key(parts, values)) \(words)."
    return error
  }

  /// The detail for the keys of two rows that violate an exclusion constraint.
  package func conflict(_ parts: [IndexDefinition.Part], _ keys: [StoredValue], with words: String) -> String {
    let other = key(parts, Array(keys.dropFirst(parts.count))).dropFirst("Key".count)
    return "\(key(parts, Array(keys.prefix(parts.count)))) conflicts with \(words)\(other)."
  }

  /// `Key (a, lower(b))=(1, x)`, for the parts of an index and their values.
  package func key(_ parts: [IndexDefinition.Part], _ values: [StoredValue]) -> String {
    let names = parts.map { table.name(of: $0) }.joined(separator: ", ")
    return "Key (\(names))=(\(texts(parts, values).joined(separator: ", ")))"
  }

  private func texts(_ parts: [IndexDefinition.Part], _ values: [StoredValue]) -> [String] {
    zip(parts, values).map { shown($1, $0.expression?.type ?? table.columns[$0.column - 1].type) }
  }

  private func shown(_ value: StoredValue, _ type: SQLType) -> String {
    TypeOutput.text(value, as: type, context: context) ?? "null"
  }

  private func cut(_ text: String) -> String {
    guard text.utf8.count > Self.maximumValueBytes else { return text }
    return String(text.prefix(Self.maximumValueBytes)) + "..."
  }
}

extension SQLError {
  /// 23505, without its detail.
  package static func duplicate(in index: IndexDefinition, of table: TableDefinition, _ image: Image) -> SQLError {
    SQLError(
      .uniqueViolation, "duplicate key value violates unique constraint \"\(index.name)\"",
      schema: image.schemas[table.schemaID]?.name, table: table.name, constraint: index.name)
  }
}
