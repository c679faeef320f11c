import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// What the writes of a tablet lock: rows, and the values of unique indexes.
///
/// A row is named by its stored key, a value of a unique index by the index and the value (`UniqueIndex`).
final class RowLocking: Sendable {
  typealias Row = TabletLocks.Row
  typealias RowKey = TabletLocks.RowKey
  typealias Identity = (kind: ChangeFormat.Kind, name: Int, old: Key?, new: Key?)

  /// What identifies a row in any piece. Equal keys have one name. The values are encoded like a row.
  struct Key: Equatable {
    var name: RowKey
    var values: [UInt8]
  }

  /// The places of a change's values. A caller that keeps it saves two allocations for each changeset.
  final class Places {
    fileprivate var old: [Range<Int>] = []
    fileprivate var new: [Range<Int>] = []
  }

  private let columnNames: [String]
  /// Indexes of the key's columns in the order of PRIMARY KEY, in which locking queries name rows too.
  private let key: [Int]
  private let uniqueIndexes: [UniqueIndex]
  /// Whether SQLite numbers the rows, because the table has no primary key.
  let hasHiddenKey: Bool

  var hasOnlyPrimaryKey: Bool { !hasHiddenKey && uniqueIndexes.isEmpty }

  /// Inputs of unique indexes that have several: if one of them changes, the recorder notes the others too.
  var columnGroups: [[Int]] { uniqueIndexes.map(\.inputs).filter { $0.count > 1 } }

  /// The columns whose changes lock no key or unique value.
  var plainColumns: [Int] { Set(columnNames.indices).subtracting(key + uniqueIndexes.flatMap(\.inputs)).sorted() }

  init(_ database: SQLiteDatabase, _ tablet: TabletID, _ columns: TabletColumns) throws(SQLiteError) {
    let table = TabletSchema.tableName(tablet)
    columnNames = columns.names
    key = columns.keyParts
    hasHiddenKey = columns.names.first == TabletSchema.hiddenKeyColumn
    var indexes: [UniqueIndex] = []
    for index in try database.prepare(
      "SELECT name, origin, sql FROM pragma_index_list('\(table)') LEFT JOIN main.sqlite_schema USING (name) "
        + "WHERE \"unique\" = 1 OR instr(sql, '\" \(TabletSchema.deferrableMark) ON \"') ORDER BY name"
    ).all() {
      let found = try UniqueIndex(
        index[0].textValue ?? "", sql: index[2].textValue ?? "", of: table, columns.names, database)
      // Rows with the same primary key have the same name, unless equal keys can differ in their bytes.
      if index[1].textValue != "pk" || !found.isExact { indexes.append(found) }
    }
    uniqueIndexes = indexes
  }

  // MARK: Changes

  /// What a changeset locks, except for `computedValues`. A row may come several times.
  func rows(of changeset: [UInt8], reusing places: Places = Places()) throws(ChangeReader.Failure) -> [Row] {
    guard !changeset.isEmpty else { return [] }
    var rows: [Row] = []
    func add(_ key: RowKey, _ strength: RowLockStrength) { rows.append(Row(key, strength)) }
    try Self.read(changeset, reusing: places) { kind, bytes, old, new in
      guard kind == .update else {
        rows.append(lock(of: old, bytes, .update))
        for index in uniqueIndexes { if let value = name(of: index, old, bytes) { add(value, .update) } }
        return
      }
      let isChanged = { (column: Int) in bytes[new[column].lowerBound] != ChangeFormat.unchangedTag }
      var written: [Range<Int>] { old.indices.map { isChanged($0) ? new[$0] : old[$0] } }
      var strength = key.contains(where: isChanged) ? RowLockStrength.update : .noKeyUpdate
      for index in uniqueIndexes where index.inputs.contains(where: isChanged) {
        // Other rows can refer to the values.
        if index.columns?.contains(where: isChanged) == true { strength = .update }
        for row in [old, written] { if let value = name(of: index, row, bytes) { add(value, .update) } }
      }
      rows.append(lock(of: old, bytes, strength))
      if strength == .update { rows.append(lock(of: written, bytes, strength)) }
    }
    return rows
  }

  private func lock(of row: [Range<Int>], _ bytes: UnsafeRawBufferPointer, _ strength: RowLockStrength) -> Row {
    guard key.count > 1 else { return Row(naming: UnsafeRawBufferPointer(rebasing: bytes[row[key[0]]]), strength) }
    var name = RowKey()
    name.reserveCapacity(key.reduce(0) { $0 + row[$1].count })
    for column in key { name += UnsafeRawBufferPointer(rebasing: bytes[row[column]]) }
    return Row(name, strength)
  }

  /// nil also if the value must be computed, or if an older version has not logged it.
  private func name(of index: UniqueIndex, _ row: [Range<Int>], _ bytes: UnsafeRawBufferPointer) -> RowKey? {
    index.columns.flatMap { Self.logged($0, row, bytes) }.flatMap(index.name(ofEncoded:))
  }

  /// The encoded values of columns; nil if the changeset lacks one.
  private static func logged(
    _ columns: [Int], _ row: [Range<Int>], _ bytes: UnsafeRawBufferPointer
  ) -> [Slice<UnsafeRawBufferPointer>]? {
    let parts = columns.map { bytes[row[$0]] }
    return parts.contains { $0.first == ChangeFormat.unchangedTag } ? nil : parts
  }

  /// The values that a changeset locks in indexes with expressions or a condition.
  func computedValues(of changeset: [UInt8], on connection: TabletConnection) throws(EngineFailure) -> [Row] {
    var names: [RowKey] = []
    for index in uniqueIndexes where index.query != nil && !changeset.isEmpty {
      var rows: [[StoredValue]] = []
      do throws(ChangeReader.Failure) {
        try Self.read(changeset) { kind, bytes, old, new in
          let isChanged = { (column: Int) in bytes[new[column].lowerBound] != ChangeFormat.unchangedTag }
          guard kind != .update || index.inputs.contains(where: isChanged) else { return }
          for row in kind == .update ? [old, old.indices.map { isChanged($0) ? new[$0] : old[$0] }] : [old] {
            if let parts = Self.logged(index.inputs, row, bytes),
              let values = try? RowCodec.decode(Array(parts.joined()))
            {
              rows.append(values)
            }
          }
        }
      } catch {
        throw .damagedChanges(error, connection.tablet)
      }
      let database = try connection.database()
      do throws(SQLiteError) { names += try index.names(of: rows, on: database) } catch {
        throw EngineFailure(error, tablet: connection.tablet)
      }
    }
    return names.map { Row($0, .update) }
  }

  /// For each change: the name of its row, and the key that identifies the row in any piece, before and after the change.
  /// A key is nil if there is no row, or if the change lacks its columns.
  ///
  /// - Parameter indexName: that of `identifyingIndex`.
  func identities(in changeset: [UInt8], indexName: String?) throws(ChangeReader.Failure) -> [Identity] {
    let index = uniqueIndexes.first { $0.id == indexName.flatMap(TabletSchema.indexID) }
    var found: [Identity] = []
    try Self.read(changeset) { kind, bytes, first, new in
      func identity(_ row: [Range<Int>]) -> Key? {
        guard (index?.inputs ?? key).allSatisfy(row.indices.contains) else { return nil }
        let values = (index?.columns ?? key).flatMap { bytes[row[$0]] }
        if let index { return name(of: index, row, bytes).map { Key(name: $0, values: values) } }
        return hasHiddenKey ? nil : Key(name: values, values: values)
      }
      let last =
        kind == .update ? zip(first, new).map { bytes[$1.lowerBound] == ChangeFormat.unchangedTag ? $0 : $1 } : first
      found.append(
        (
          kind, lock(of: first, bytes, .update).name, kind == .insert ? nil : identity(first),
          kind == .delete ? nil : identity(last)
        ))
    }
    return found
  }

  /// Passes each change: its kind, the bytes, and the places of the values in its first and second row.
  static func read(
    _ changeset: [UInt8], reusing places: Places = Places(),
    _ body: (ChangeFormat.Kind, UnsafeRawBufferPointer, [Range<Int>], [Range<Int>]) -> Void
  ) throws(ChangeReader.Failure) {
    var failure: ChangeReader.Failure?
    changeset.withUnsafeBytes { bytes in
      do throws(ChangeReader.Failure) {
        var reader = try ChangeReader(bytes)
        while let kind = try reader.nextKind() {
          // Who alters a table has locked the whole tablet.
          guard kind != .definition else { throw .damaged(offset: reader.offset) }
          try reader.nextRow(into: &places.old)
          if kind == .update { try reader.nextRow(into: &places.new) }
          body(kind, bytes, places.old, places.new)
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
  func names(of row: [StoredValue], on database: SQLiteDatabase) throws(SQLiteError) -> [RowKey] {
    let visible = columnNames.indices.filter { !TabletSchema.isHidden(columnNames[$0]) }
    guard row.count == visible.count, !row.isEmpty else { return [] }
    let value = { (column: Int) in visible.firstIndex(of: column).map { row[$0] } ?? .null }
    var names = hasHiddenKey ? [] : [key.flatMap { RowCodec.encode([value($0)]) }]
    for index in uniqueIndexes {
      if let name = index.columns.flatMap({ index.name(of: $0.map(value)) }) { names.append(name) }
      names += try index.names(of: [index.inputs.map(value)], on: database)
    }
    return names
  }

  /// The rows that have the key or a unique value of one of these new rows.
  /// As in InnoDB, a row with the same primary key is locked against all changes.
  func rows(inTheWayOf inserts: [UInt8], _ strength: RowLockStrength, on connection: TabletConnection)
    throws(EngineFailure) -> [Row]
  {
    var proposed: [[StoredValue]] = []
    do throws(ChangeReader.Failure) {
      try Self.read(inserts) { _, bytes, row, _ in
        if let values = try? RowCodec.decode(Array(bytes[row[0].lowerBound..<row[row.count - 1].upperBound])) {
          proposed.append(values)
        }
      }
    } catch {
      throw .damagedChanges(error, connection.tablet)
    }
    let (database, keyNames) = (try connection.database(), key.map { TabletSchema.quoted(columnNames[$0]) })
    let select =
      "SELECT \(keyNames.joined(separator: ", ")) FROM \(TabletSchema.quoted(TabletSchema.tableName(connection.tablet)))"
    return try connection.checked { () throws(SQLiteError) in
      var found: [[StoredValue]] = []
      if !hasHiddenKey {
        let statement = try database.prepare(
          "\(select) WHERE \(keyNames.map { "\($0) = ?" }.joined(separator: " AND "))")
        for row in proposed { found += try statement.all(key.map { row[$0] }) }
      }
      let sharedCount = hasHiddenKey ? .max : found.count
      for index in uniqueIndexes {
        let statement = try database.prepare("\(select) WHERE \(index.test)")
        for value in try index.values(of: proposed.map { row in index.inputs.map { row[$0] } }, on: database) {
          found += try statement.all(value)
        }
      }
      return found.enumerated().map { Row(RowCodec.encode($1), $0 < sharedCount ? max(strength, .share) : strength) }
    }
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
