import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// What the writes of a tablet lock: rows, and the values of unique indexes.
///
/// A row is named by its stored key, a value of a unique index by the index and the value. If equal values can have
/// different bytes, or an index is over expressions, all its values have one name, and their writers wait for each other.
/// A value of a partial index is locked whether or not the row meets the condition.
struct RowLocking: Sendable {
  typealias Row = TabletLocks.Row
  typealias RowKey = TabletLocks.RowKey

  struct UniqueIndex: Sendable {
    /// The index's id; 0 for the primary key.
    var number: UInt32
    /// Indexes of its columns; nil if it is over expressions.
    var columns: [Int]?
    /// Indexes of all columns that decide about a row's value in it, also those of its expressions and its condition.
    var inputs: [Int]
    /// Whether equal values have equal bytes, once texts are folded.
    var isExact: Bool
    /// Those of its columns that are compared as `FoldedText`.
    var folded: Set<Int> = []

    /// A column's part of a name.
    func name(_ column: Int, _ encoded: [UInt8]) -> RowKey {
      guard folded.contains(column) else { return encoded }
      var reader = RowReader(encoded)
      guard case .text(let text)? = try? reader.next() else { return encoded }
      return RowCodec.encode([.text(FoldedText.key(text))])
    }
  }

  /// Begins the names of index values. Names of rows begin with the tag of a value, which is smaller.
  private static let indexTag: UInt8 = 0xF0

  private let columnNames: [String]
  /// Indexes of the key's columns.
  private let key: [Int]
  private let uniqueIndexes: [UniqueIndex]
  /// Whether SQLite numbers the rows, because the table has no primary key.
  let hasHiddenKey: Bool

  /// Inputs of unique indexes that have several: if one of them changes, the recorder notes the others too.
  var columnGroups: [[Int]] { uniqueIndexes.filter { $0.columns != nil && $0.inputs.count > 1 }.map(\.inputs) }

  init(_ database: SQLiteDatabase, _ tablet: TabletID, _ columns: TabletColumns) throws(SQLiteError) {
    let table = TabletSchema.tableName(tablet)
    columnNames = columns.names
    key = columns.key
    hasHiddenKey = columns.names.first == TabletSchema.hiddenKeyColumn
    let isExact = { (column: Int, collation: String) throws(SQLiteError) -> Bool in
      let type = try database.column(columns.names[column], of: table).type
      return collation == "BINARY" && ["INTEGER", "TEXT", "BLOB"].contains(type)
    }
    var indexes: [UniqueIndex] = []
    for index in try database.prepare(
      "SELECT name, origin, sql FROM pragma_index_list('\(table)') LEFT JOIN main.sqlite_schema USING (name) "
        + "WHERE \"unique\" = 1 ORDER BY name"
    ).all() {
      let name = index[0].textValue ?? ""
      let parts = try database.prepare(
        "SELECT cid, coll FROM pragma_index_xinfo('\(name)') WHERE key = 1 ORDER BY seqno"
      ).all()
      let places = parts.map { Int($0[0].integerValue ?? -1) }
      // The SQL of a tablet quotes every column. A constant that looks like one only makes writers wait.
      let definition = Array((index[2].textValue ?? "").utf8)
      let inputs = columns.names.indices.filter {
        places.contains($0) || definition.contains(TabletSchema.quoted(columns.names[$0]).utf8)
      }
      var found = UniqueIndex(
        number: TabletSchema.indexID(name)?.rawValue ?? 0, columns: places.allSatisfy { $0 >= 0 } ? places : nil,
        inputs: inputs, isExact: true)
      for (place, part) in zip(places, parts) where place >= 0 {
        if part[1].textValue == SQLType.foldedCollation {
          found.folded.insert(place)
          continue
        }
        guard try isExact(place, part[1].textValue ?? "") else {
          found.isExact = false
          break
        }
      }
      // Rows with the same primary key have the same name, unless equal keys can differ in their bytes.
      if index[1].textValue != "pk" || !found.isExact || !found.folded.isEmpty { indexes.append(found) }
    }
    uniqueIndexes = indexes
  }

  // MARK: Changes

  /// What a changeset locks.
  func rows(of changeset: [UInt8]) throws(ChangeReader.Failure) -> [Row] {
    guard !changeset.isEmpty else { return [] }
    var rows: [Row] = []
    var places: [RowKey: Int] = [:]
    func add(_ key: RowKey, _ strength: RowLockStrength) {
      if let place = places[key] {
        rows[place].strength = max(rows[place].strength, strength)
      } else {
        places[key] = rows.count
        rows.append(Row(key, strength))
      }
    }
    try Self.read(changeset) { kind, bytes, old, new in
      guard kind == .update else {
        add(name(of: old, bytes), .update)
        for index in uniqueIndexes { if let value = name(of: index, old, bytes) { add(value, .update) } }
        return
      }
      let isChanged = { (column: Int) in bytes[new[column].lowerBound] != ChangeFormat.unchangedTag }
      let written = old.indices.map { isChanged($0) ? new[$0] : old[$0] }
      var strength = key.contains(where: isChanged) ? RowLockStrength.update : .noKeyUpdate
      for index in uniqueIndexes where index.inputs.contains(where: isChanged) {
        // Other rows can refer to the values.
        if index.columns?.contains(where: isChanged) == true { strength = .update }
        for row in [old, written] { if let value = name(of: index, row, bytes) { add(value, .update) } }
      }
      add(name(of: old, bytes), strength)
      if strength == .update { add(name(of: written, bytes), strength) }
    }
    return rows
  }

  private func name(of row: [Range<Int>], _ bytes: UnsafeRawBufferPointer) -> RowKey {
    key.count == 1 ? Array(bytes[row[key[0]]]) : key.flatMap { Array(bytes[row[$0]]) }
  }

  /// nil if the value is null, of which there may be many, or if an older version has not logged it.
  private func name(of index: UniqueIndex, _ row: [Range<Int>], _ bytes: UnsafeRawBufferPointer) -> RowKey? {
    let columns = index.columns ?? []
    for column in columns {
      let tag = bytes[row[column].lowerBound]
      if tag == 0 || tag == ChangeFormat.unchangedTag { return nil }
    }
    return Self.prefix(index) + (index.isExact ? columns.flatMap { index.name($0, Array(bytes[row[$0]])) } : [])
  }

  private static func prefix(_ index: UniqueIndex) -> RowKey {
    [indexTag] + (0..<4).map { UInt8(truncatingIfNeeded: index.number >> ($0 * 8)) }
  }

  private static func read(
    _ changeset: [UInt8],
    _ body: (ChangeFormat.Kind, UnsafeRawBufferPointer, [Range<Int>], [Range<Int>]) -> Void
  ) throws(ChangeReader.Failure) {
    var failure: ChangeReader.Failure?
    changeset.withUnsafeBytes { bytes in
      do throws(ChangeReader.Failure) {
        var reader = try ChangeReader(bytes)
        var old: [Range<Int>] = []
        var new: [Range<Int>] = []
        while let kind = try reader.nextKind() {
          // Who alters a table has locked the whole tablet.
          guard kind != .definition else { throw .damaged(offset: reader.offset) }
          try reader.nextRow(into: &old)
          if kind == .update { try reader.nextRow(into: &new) }
          body(kind, bytes, old, new)
        }
      } catch {
        failure = error
      }
    }
    if let failure { throw failure }
  }

  // MARK: A row that violates a constraint

  /// The names of a row and of its unique values, given all visible columns; empty if the row is unknown. A constraint that
  /// the row violates may hold again after others who have locked one of them.
  func names(of row: [StoredValue]) -> [RowKey] {
    let visible = columnNames.indices.filter { !TabletSchema.isHidden(columnNames[$0]) }
    guard row.count == visible.count, !row.isEmpty else { return [] }
    let value = { (column: Int) in visible.firstIndex(of: column).map { row[$0] } ?? .null }
    var names = hasHiddenKey ? [] : [key.flatMap { RowCodec.encode([value($0)]) }]
    for index in uniqueIndexes {
      let values = (index.columns ?? []).map(value)
      guard !values.contains(.null) else { continue }
      names.append(
        Self.prefix(index)
          + (index.isExact ? zip(index.columns ?? [], values).flatMap { index.name($0, RowCodec.encode([$1])) } : []))
    }
    return names
  }

  // MARK: Hidden keys

  /// The hidden keys of inserted rows; nil if there are none.
  func newHiddenKeys(in changeset: [UInt8]) throws(ChangeReader.Failure) -> ClosedRange<Int64>? {
    guard hasHiddenKey, !changeset.isEmpty else { return nil }
    var found: ClosedRange<Int64>?
    try Self.read(changeset) { kind, bytes, row, _ in
      guard kind == .insert, let id = Self.hiddenKey(row, bytes) else { return }
      found = min(found?.lowerBound ?? id, id)...max(found?.upperBound ?? id, id)
    }
    return found
  }

  /// Adds a number to these hidden keys, as each transaction numbers its new rows by what it sees.
  static func renumbered(
    _ changeset: [UInt8], _ keys: ClosedRange<Int64>, by distance: Int64
  ) throws(ChangeReader.Failure) -> [UInt8] {
    var places: [(offset: Int, key: Int64)] = []
    try read(changeset) { _, bytes, old, _ in
      if let id = hiddenKey(old, bytes), keys.contains(id) { places.append((old[0].lowerBound + 1, id + distance)) }
    }
    var result = changeset
    for (offset, key) in places {
      for byte in 0..<8 { result[offset + byte] = UInt8(truncatingIfNeeded: key >> (byte * 8)) }
    }
    return result
  }

  /// An integer: its tag, then 8 bytes in little-endian order (`RowCodec`).
  private static func hiddenKey(_ row: [Range<Int>], _ bytes: UnsafeRawBufferPointer) -> Int64? {
    guard row[0].count == 9, bytes[row[0].lowerBound] == 1 else { return nil }
    return Int64(littleEndian: bytes.loadUnaligned(fromByteOffset: row[0].lowerBound + 1, as: Int64.self))
  }
}
