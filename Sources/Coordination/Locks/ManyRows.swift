import SQLTypes

/// Row locks that no longer change, by `LockTable.Row.name`. They need not be in memory.
package protocol FrozenRows: Sendable {
  subscript(name: Int) -> RowLockStrength? { get }
}

/// Row locks in memory, about 15 bytes each.
///
/// Beyond some number they are spread over many tables, so that no growth of one holds up the loop.
package struct RecentRows: FrozenRows {
  /// A name is a hash value already, so one multiplication mixes it with a table's seed.
  private struct Name: Hashable {
    let value: Int
    func _rawHashValue(seed: Int) -> Int {
      let (high, low) = UInt(bitPattern: value ^ seed).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
      return Int(bitPattern: high ^ low)
    }
  }

  private static let spreadCount = 1 << 16
  private static let spreadTables = 1024

  private var tables: [[Name: RowLockStrength]] = [[:]]
  package private(set) var count = 0

  package func forEach(_ body: (_ name: Int, RowLockStrength) -> Void) {
    for table in tables { for (name, strength) in table { body(name.value, strength) } }
  }

  package fileprivate(set) subscript(name: Int) -> RowLockStrength? {
    get { tables[name & (tables.count - 1)][Name(value: name)] }
    set {
      let place = name & (tables.count - 1)
      count -= tables[place].count
      tables[place][Name(value: name)] = newValue
      count += tables[place].count
      guard tables.count == 1, count > Self.spreadCount else { return }
      let first = tables[0]
      (tables, count) = (Array(repeating: [:], count: Self.spreadTables), 0)
      for (name, strength) in first { self[name.value] = strength }
    }
  }
}

/// The row locks of an owner that has many in a tablet.
struct ManyRows: Sendable {
  private var recent = RecentRows()
  /// The oldest first. A later lock on a row replaces an earlier one.
  private var frozen: [any FrozenRows] = []
  /// Frozen locks that do not hold any more.
  private var released: Set<Int> = []

  /// Of those that are not frozen.
  var count: Int { recent.count }

  subscript(name: Int) -> RowLockStrength? {
    get {
      if let strength = recent[name] { return strength }
      guard !frozen.isEmpty, !released.contains(name) else { return nil }
      for rows in frozen.reversed() { if let strength = rows[name] { return strength } }
      return nil
    }
    set {
      recent[name] = newValue
      guard !frozen.isEmpty else { return }
      if newValue == nil { released.insert(name) } else { released.remove(name) }
    }
  }

  /// Returns the strength of the former lock; nil if there was none.
  mutating func hold(_ name: Int, _ strength: RowLockStrength) -> RowLockStrength? {
    let former = self[name]
    if former.map({ $0 < strength }) ?? true { self[name] = strength }
    return former
  }

  /// nil if there are no recent ones.
  mutating func freeze() -> RecentRows? {
    guard recent.count > 0 else { return nil }
    frozen.append(recent)
    defer { recent = RecentRows() }
    return recent
  }

  mutating func replaceLastFrozen(by copy: any FrozenRows) { if !frozen.isEmpty { frozen[frozen.count - 1] = copy } }
}
