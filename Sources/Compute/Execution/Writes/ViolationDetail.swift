import Metadata
import SQLTypes
import ShardClient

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

  package func text(_ kind: ConstraintViolation.Kind, constraint: String?, _ row: [StoredValue]) -> String? {
    guard row.count >= table.columns.count else { return nil }
    switch kind {
    case .unique:
      // The values of expressions are not known here.
      guard let index = image.indexes(of: table.id).first(where: { $0.name == constraint }),
        index.parts.allSatisfy({ $0.expression == nil })
      else { return nil }
      return "\(key(index.parts, index.parts.map { row[$0.column - 1] })) already exists."
    case .notNull, .check:
      let values = table.columns.indices.map { cut(shown(row[$0], table.columns[$0].type)) }
      return "Failing row contains (\(values.joined(separator: ", ")))."
    }
  }

  /// `Key (a, lower(b))=(1, x)`, for the parts of an index and their values.
  package func key(_ parts: [IndexDefinition.Part], _ values: [StoredValue]) -> String {
    let names = parts.map { table.name(of: $0) }.joined(separator: ", ")
    let types = parts.map { $0.expression?.type ?? table.columns[$0.column - 1].type }
    let texts = zip(types, values).map { shown($1, $0) }.joined(separator: ", ")
    return "Key (\(names))=(\(texts))"
  }

  private func shown(_ value: StoredValue, _ type: SQLType) -> String {
    TypeOutput.text(value, as: type, context: context) ?? "null"
  }

  private func cut(_ text: String) -> String {
    guard text.utf8.count > Self.maximumValueBytes else { return text }
    return String(text.prefix(Self.maximumValueBytes)) + "..."
  }
}
