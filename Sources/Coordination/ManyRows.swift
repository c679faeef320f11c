import SQLTypes

/// The row locks of one owner, by `LockTable.Row.name`: about 15 bytes each.
///
/// Beyond some number they are spread over many tables, so that no growth of one holds up the loop.
struct ManyRows: Sendable {
  private static let spreadCount = 1 << 16
  private static let spreadTables = 1024

  private var tables: [[Int: RowLockStrength]] = [[:]]

  var isEmpty: Bool { tables.count == 1 && tables[0].isEmpty }

  var all: some Sequence<(key: Int, value: RowLockStrength)> { tables.joined() }

  subscript(name: Int) -> RowLockStrength? {
    get { tables[name & (tables.count - 1)][name] }
    set {
      tables[name & (tables.count - 1)][name] = newValue
      guard tables.count == 1, case let first = tables[0], first.count > Self.spreadCount else { return }
      tables = Array(repeating: [:], count: Self.spreadTables)
      for (name, strength) in first { self[name] = strength }
    }
  }
}
