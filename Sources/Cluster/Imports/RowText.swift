// Messages name a row by its key, and by no other value: the metadata log keeps them for ever.

extension ImportedTable {
  static let shownKeyBytes = 200

  func rowText(key text: [UInt8]) -> String {
    guard !key.isEmpty else { return "a row" }
    let shown =
      String(decoding: text.prefix(Self.shownKeyBytes), as: UTF8.self) + (text.count > Self.shownKeyBytes ? "…" : "")
    return "the row with key (\(key.map { stored[$0].name }.joined(separator: ", ")))=(\(UserData.marked(shown)))"
  }
}

extension SQLSession {
  /// `1, 'a'`
  ///
  /// - Parameter columns: the table's stored ones, for callers with many rows.
  func keyText(_ row: [Field], of table: ImportedTable, columns: [ImportedTable.Column]? = nil) -> [UInt8] {
    let columns = columns ?? table.stored
    let parts = table.key.map { place -> [UInt8] in
      guard let value = row[place], !value.isEmpty, columns[place].kind != .binary,
        !value.hasByte(where: { !(48...57).contains($0) })
      else { return literal(row[place], of: columns[place]) }
      return value
    }
    return Array(parts.joined(separator: [44, 32]))
  }
}
