import SQLTypes

/// Row locks that no longer change, by `LockTable.Row.name`. They need not be in memory.
package protocol FrozenRows: Sendable {
  subscript(name: Int) -> RowLockStrength? { get }
}

/// Row locks in memory, about 16 bytes each.
///
/// Beyond some number they are spread over many tables, so that no growth of one holds up the loop.
package struct RecentRows: FrozenRows {
  /// Open addressing over single numbers. A dictionary would miss the processor's cache three times for each row.
  private struct Table: Sendable {
    /// 0 is a free slot.
    private(set) var slots = [UInt64](repeating: 0, count: 8)
    private(set) var count = 0

    /// The low bits have chosen the table.
    private func home(_ number: UInt64) -> Int { Int(truncatingIfNeeded: number >> 16) & (slots.count - 1) }

    /// The row's slot, or the free one that it would get.
    func place(of key: UInt64) -> Int {
      var place = home(key)
      while slots[place] != 0, slots[place] & ~3 != key { place = (place + 1) & (slots.count - 1) }
      return place
    }

    mutating func put(_ number: UInt64) {
      let place = place(of: number & ~3)
      if slots[place] == 0 { count += 1 }
      slots[place] = number
      guard count * 4 > slots.count * 3 else { return }
      let old = exchange(&slots, with: [UInt64](repeating: 0, count: slots.count * 2))
      for number in old where number != 0 { slots[self.place(of: number & ~3)] = number }
    }

    /// The numbers behind it are put in again, because a search ends at the first free slot.
    mutating func remove(_ key: UInt64) {
      var next = place(of: key)
      guard exchange(&slots[next], with: 0) != 0 else { return }
      count -= 1
      while true {
        next = (next + 1) & (slots.count - 1)
        let number = exchange(&slots[next], with: 0)
        guard number != 0 else { return }
        slots[place(of: number & ~3)] = number
      }
    }
  }

  private static let spreadCount = 1 << 16
  private static let spreadTables = 256

  private var tables = [Table()]
  package private(set) var count = 0

  package init() {}

  /// A row's name as a number that is not 0, and whose lowest two bits are free for a strength.
  package static func key(_ name: Int) -> UInt64 { max(4, UInt64(truncatingIfNeeded: name) & ~3) }

  /// Each row's key with its strength, in no order.
  package var numbers: [UInt64] { tables.flatMap { $0.slots.filter { $0 != 0 } } }

  private func table(_ key: UInt64) -> Int { Int(truncatingIfNeeded: key >> 2) & (tables.count - 1) }

  package subscript(name: Int) -> RowLockStrength? {
    get {
      let key = Self.key(name)
      let number = tables[table(key)].slots[tables[table(key)].place(of: key)]
      return number == 0 ? nil : RowLockStrength(rawValue: Int(number & 3))
    }
    set {
      let key = Self.key(name)
      let place = table(key)
      count -= tables[place].count
      if let newValue { tables[place].put(key | UInt64(newValue.rawValue)) } else { tables[place].remove(key) }
      count += tables[place].count
      guard tables.count == 1, count > Self.spreadCount else { return }
      for number in exchange(&tables, with: Array(repeating: Table(), count: Self.spreadTables))[0].slots
      where number != 0 {
        tables[table(number)].put(number)
      }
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
