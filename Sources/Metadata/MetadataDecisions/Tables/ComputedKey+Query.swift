import Metadata
import SQLTypes

extension ComputedKey {
  /// Uses the text of the tablets' own index, so that both agree. Columns are named by number, so a rename changes nothing.
  package init(for index: IndexDefinition, of table: TableDefinition) {
    var attributes: [ExactText: Int] = [:]
    for attribute in 1...table.attributeCount {
      let name = table.column(ofAttribute: attribute).map { table.columns[$0 - 1].name }
      if let name = name ?? table.valueColumn(ofAttribute: attribute) {
        attributes[ExactText(name.quoted(with: "\""))] = attribute
      }
    }
    var inputs: [Int] = []
    func input(_ attribute: Int) -> String {
      if !inputs.contains(attribute) { inputs.append(attribute) }
      return "_input_\(attribute)"
    }
    func text(_ stored: IndexExpression) -> String {
      // The key is encoded from the value itself, not from what SQLite compares in its place.
      let tokens = StoredTokens(String(stored.storageExpression.trimmingPrefix(stored.type.sqliteKeyFunction ?? "")))
      return tokens.replacing { attributes[ExactText(tokens[$0])].map { (1, input($0)) } }
    }
    let values = index.parts.map { $0.expression.map(text) ?? input(table.attributeNumber(ofColumn: $0.column)) }
    let condition = index.options.condition.map { " WHERE " + text($0) } ?? ""
    let row = inputs.enumerated().map { place, attribute in
      let collation = table.column(ofAttribute: attribute).flatMap { table.columns[$0 - 1].type.sqliteCollation }
      return ", ?\(place + 1)\(collation.map { " COLLATE \($0)" } ?? "") AS _input_\(attribute)"
    }
    let source = "(SELECT 1\(row.joined()))"
    self.init(query: "SELECT \(values.joined(separator: ", ")) FROM \(source)\(condition)", inputs: inputs)
  }
}
