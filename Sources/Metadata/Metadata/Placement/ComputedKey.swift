import SQLTypes

/// How compute nodes derive the key of an entry that cannot simply copy a row's columns. Since feature level 29.
///
/// Such an entry has `keyNames`, perhaps `addressNames`, then `GlobalIndex.columns`, then `spellingName`.
package struct ComputedKey: Sendable, Hashable {
  /// The index's first value and its other values, encoded so that equal values have equal bytes.
  package static let keyNames = ["head", "rest"]
  /// The tablet and the hidden key that the row had when it got the entry: see `GlobalIndex.hasRowAddress`.
  package static let addressNames = ["tablet", "hidden_key"]
  /// The values as the row has them, for error messages. NULL if the key has the same bytes.
  package static let spellingName = "spelling"
  private static let (queryOption, inputsOption) = ("key_query", "key_inputs")

  /// SQLite's SQL. It returns the index's values, or no row if the index's condition does not hold.
  package let query: String
  /// The attribute numbers of the query's parameters. They may be those of an `IndexValue`.
  package let inputs: [Int]

  package init(query: String, inputs: [Int]) { (self.query, self.inputs) = (query, inputs) }

  /// nil if its entries only copy columns.
  init?(of entryTable: TableDefinition) {
    guard let query = entryTable.options[Self.queryOption] else { return nil }
    self.init(
      query: query, inputs: entryTable.options[Self.inputsOption]?.split(separator: ",").compactMap { Int($0) } ?? [])
  }

  /// As options of the entry table.
  package var options: [String: String] {
    [Self.queryOption: query, Self.inputsOption: inputs.map { "\($0)" }.joined(separator: ",")]
  }
}
