import CSQLite
import SQLTypes

/// A hash table over some columns of `InputRows`. It finds the rows that may be equal, in their order; SQLite compares them.
final class InputIndex {
  struct Key: Equatable {
    var column: Int
    /// nil: BINARY.
    var collation: String?
    /// For IS; with `=`, NULL equals nothing.
    var matchesNull: Bool
  }

  /// Rows are numbered from 1 here; 0 ends a chain.
  private struct Entry {
    var next: UInt32
    var hash: UInt32
  }

  let keys: [Key]
  /// A single search is quicker without a table.
  private var wasSearched = false
  private var table: (heads: SpillBuffer, entries: SpillBuffer)?

  init(_ keys: [Key]) { self.keys = keys }

  func forget() { (wasSearched, table) = (false, nil) }

  /// The hash of SQLite's values for the keys; nil if all rows must be compared.
  func hash(_ values: UnsafeMutablePointer<OpaquePointer?>, for rows: InputRows) throws(SQLError) -> UInt32? {
    var hash: UInt64 = 0
    for place in keys.indices {
      // SQLite may convert between a text and a number before it compares them.
      let (tags, type) = (rows.tags[keys[place].column], sqlite3_value_type(values[place]))
      let hasNumbers = tags & (InputValue.Tag.integer.bit | InputValue.Tag.real.bit) != 0
      let isNumber = type == SQLITE_INTEGER || type == SQLITE_FLOAT
      if type == SQLITE_TEXT && hasNumbers || isNumber && !hasNumbers && tags & InputValue.Tag.text.bit != 0 {
        return nil
      }
      hash = InputValue.mixed(hash &+ InputValue.hash(values[place], collation: keys[place].collation))
    }
    guard exchange(&wasSearched, with: true) else { return nil }
    if table == nil { try build(rows) }
    return UInt32(truncatingIfNeeded: hash)
  }

  private func build(_ rows: InputRows) throws(SQLError) {
    let (heads, entries) = (SpillBuffer(), SpillBuffer())
    let first = try heads.extend(by: (rows.count + 1) * 4).initializeMemory(
      as: UInt32.self, repeating: 0, count: rows.count + 1)
    let chained = try entries.extend(by: rows.count * MemoryLayout<Entry>.size).assumingMemoryBound(to: Entry.self)
    for row in (0..<rows.count).reversed() {
      var hash: UInt64 = 0
      for key in keys { hash = InputValue.mixed(hash &+ rows.value(row, key.column).hash(collation: key.collation)) }
      let bucket = Self.bucket(UInt32(truncatingIfNeeded: hash), of: rows.count + 1)
      chained[row] = Entry(next: first[bucket], hash: UInt32(truncatingIfNeeded: hash))
      first[bucket] = UInt32(row + 1)
    }
    table = (heads, entries)
  }

  private static func bucket(_ hash: UInt32, of count: Int) -> Int { Int((UInt64(hash) &* UInt64(count)) >> 32) }

  /// The first row with the hash, or the one after `previous`.
  func row(with hash: UInt32, after previous: Int?) -> Int? {
    guard let table, let entries = table.entries.start?.assumingMemoryBound(to: Entry.self),
      let heads = table.heads.start?.assumingMemoryBound(to: UInt32.self)
    else { return nil }
    var next = Int(previous.map { entries[$0].next } ?? heads[Self.bucket(hash, of: table.heads.count / 4)])
    while next > 0, entries[next - 1].hash != hash { next = Int(entries[next - 1].next) }
    return next > 0 ? next - 1 : nil
  }
}
