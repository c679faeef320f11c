import SQLTypes

/// Applies the changes of many transactions as one. For tables with a key only their result is written: the rows that were
/// there are deleted, and those that remain are inserted. So the order of the changes, and unique values that have passed from
/// row to row, do not matter.
final class ChangeWriter {
  private struct Pending {
    /// By key: whether the table has the row, and its values at the end.
    var rows: [[UInt8]: (existed: Bool, values: [Field]?)] = [:]
    /// Of a table without a key.
    var lines: [UInt8] = []
    var bytes = 0

    /// Returns how much the memory has grown, which is little or nothing if the row is pending already.
    mutating func set(_ key: [UInt8], to values: [Field]?) -> Int {
      let former = rows[key]
      rows[key] = (former?.existed ?? (values == nil), values)
      return (former == nil ? 100 + key.count : 0) + (values?.memoryBytes ?? 0) - (former?.values?.memoryBytes ?? 0)
    }
  }

  private static let pendingBytes = 8 << 20
  private static let keysPerDelete = 500

  private let target: any Database
  private var tables: [ImportedTable]
  private var columns: [[ImportedTable.Column]]
  private var pending: [Int: Pending] = [:]
  private var bytes = 0
  private var isInTransaction = false
  /// Whether there are changes since the last commit.
  private(set) var hasChanges = false

  init(_ target: any Database, _ tables: [ImportedTable]) {
    (self.target, self.tables, columns) = (target, tables, tables.map(\.stored))
  }

  func add(_ change: SourceChange, to place: Int) throws {
    hasChanges = true
    let table = tables[place]
    guard !change.cascades else {
      try flush()
      return try writing(place, row: change.old) { try target.withForeignKeys { try write(change, to: place) } }
    }
    let new =
      change.unchanged.isEmpty ? change.new : try ImportFailure.about(table.text) { try wholeRow(change, place) }
    var added = 0
    if table.key.isEmpty {
      if let old = change.old {
        // The row may be pending. Other tables can wait, because foreign keys are not checked.
        try flush(only: place)
        try ImportFailure.about(table.text) { try write(SourceChange(old: old), to: place) }
      }
      if let new { pending[place, default: Pending()].lines += target.line(new, of: table) }
      added = 100 + (new?.memoryBytes ?? 0)
    } else {
      if let old = change.old { added += pending[place, default: Pending()].set(key(old, place), to: nil) }
      if let new { added += pending[place, default: Pending()].set(key(new, place), to: new) }
    }
    pending[place, default: Pending()].bytes += added
    bytes += added
    if bytes > Self.pendingBytes { try flush() }
  }

  /// The new row with the long values that the log has left out. An UPDATE could not write an identity column.
  private func wholeRow(_ change: SourceChange, _ place: Int) throws -> [Field]? {
    var (old, new) = (change.old ?? [], change.new)
    if change.unchanged.contains(where: { old[$0] == nil }) {
      let key = key(old, place)
      let query =
        Array("SELECT \(target.columnList(tables[place])) FROM \(only(place)) ".utf8) + condition(keys: [key], place)
      guard let row = try pending[place]?.rows[key]?.values ?? target.run(query).rows.first else {
        throw missingRow(place)
      }
      old = row
    }
    for column in change.unchanged { new?[column] = old[column] }
    return new
  }

  func redefine(_ place: Int, as table: ImportedTable) throws {
    if pending[place] != nil { try flush() }
    (tables[place], columns[place]) = (table, table.stored)
  }

  func truncate(_ place: Int) throws {
    hasChanges = true
    bytes -= pending.removeValue(forKey: place)?.bytes ?? 0
    try begin()
    try target.run("DELETE FROM \(only(place))")
  }

  /// Commits the changes together with the body's.
  func commit(with body: () throws -> Void) throws {
    try flush()
    try body()
    try target.run("COMMIT")
    (isInTransaction, hasChanges) = (false, false)
  }

  private func begin() throws {
    if !isInTransaction { try target.beginChanges() }
    isInTransaction = true
  }

  private func only(_ place: Int) -> String { target.ownRows(of: tables[place]) }

  /// MariaDB converts no character sets in a list of rows, and may scan the table for it. The cluster plans a list faster.
  private func listsKeys(_ place: Int) -> Bool { !target.address.isSource || tables[place].key.count == 1 }

  /// `(1, 'a')`, or `(id = 1 AND name = 'a')`
  private func key(_ row: [Field], _ place: Int) -> [UInt8] {
    let isListed = listsKeys(place)
    let parts = tables[place].key.map { number -> [UInt8] in
      let value = target.literal(row[number], of: columns[place][number])
      return isListed ? value : Array("\(target.quoted(columns[place][number].name)) = ".utf8) + value
    }
    return [40] + parts.joined(separator: (isListed ? "," : " AND ").utf8) + [41]
  }

  private func condition(keys: some Collection<[UInt8]>, _ place: Int) -> [UInt8] {
    guard listsKeys(place) else { return Array("WHERE ".utf8) + keys.joined(separator: " OR ".utf8) }
    let names = tables[place].key.map { target.quoted(columns[place][$0].name) }.joined(separator: ", ")
    return Array("WHERE (\(names)) IN (".utf8) + keys.joined(separator: [44]) + [41]
  }

  /// Runs a write of the table. The log keeps a refused row even after it has been corrected, so resuming alone may not help.
  ///
  /// - Parameter row: finds the refused one.
  private func writing(_ place: Int, row: @autoclosure () -> [Field]?, _ body: () throws -> Void) throws {
    let table = tables[place]
    try ImportFailure.about(table.text) {
      do { try body() } catch let failure as ImportFailure where failure.remedy == .resume {
        let name = row().map { table.rowText(key: target.keyText($0, of: table)) } ?? "the row"
        throw ImportFailure(
          "\(failure). Adapt the table and run `kunlog import resume`, or correct \(name)", .resync([table.fullName]))
      }
    }
  }

  /// Halves the pending rows until one remains that fails on its own. It rolls the transaction back.
  private func refusedRow(_ place: Int) throws -> [Field]? {
    func fails(_ part: ArraySlice<(key: [UInt8], row: [Field])>) throws -> Bool {
      try target.run("ROLLBACK")
      try target.beginChanges()
      _ = try delete(part.map(\.key), from: place)
      do { try insert(part.map(\.row), into: place) } catch let failure as ImportFailure where failure.remedy == .resume
      {
        return failure.cause != .duplicateKey
      }
      return false
    }
    var rows = (pending[place]?.rows ?? [:]).compactMap { key, value in value.values.map { (key: key, row: $0) } }[...]
    while case let half = rows.prefix(rows.count / 2), !half.isEmpty {
      rows = try fails(half) ? half : rows.dropFirst(half.count)
    }
    return try fails(rows) ? rows.first?.row : nil
  }

  private func flush(only table: Int? = nil) throws {
    try begin()
    for place in table.map({ [$0] }) ?? pending.keys.sorted() {
      guard let changes = pending[place] else { continue }
      try writing(place, row: try? refusedRow(place)) {
        let keys = changes.rows.filter(\.value.existed).map(\.key)
        guard try delete(keys, from: place) == keys.count else { throw missingRow(place) }
        try insert(changes.rows.values.compactMap(\.values), after: changes.lines, into: place)
      }
      pending[place] = nil
      bytes -= changes.bytes
    }
  }

  /// - Returns: the number of rows.
  private func delete(_ keys: [[UInt8]], from place: Int) throws -> Int {
    try stride(from: 0, to: keys.count, by: Self.keysPerDelete).reduce(0) { count, start in
      let filter = condition(keys: keys[start...].prefix(Self.keysPerDelete), place)
      return try count + target.run(Array("DELETE FROM \(only(place)) ".utf8) + filter).count
    }
  }

  private func insert(_ rows: [[Field]], after first: [UInt8] = [], into place: Int) throws {
    var lines = first
    for row in rows {
      lines += target.line(row, of: tables[place])
      if lines.count > target.loadBytes { try target.load(exchange(&lines, with: []), into: tables[place]) }
    }
    if !lines.isEmpty { try target.load(lines, into: tables[place]) }
  }

  /// Writes an update or delete as it is.
  private func write(_ change: SourceChange, to place: Int) throws {
    let old = change.old ?? []
    let filter =
      tables[place].key.isEmpty
      ? target.condition(forOneOf: old, in: tables[place]) : condition(keys: [key(old, place)], place)
    guard let new = change.new else {
      return try expect(1, in: place, Array("DELETE FROM \(only(place)) ".utf8) + filter)
    }
    let values = new.indices.map {
      Array("\(target.quoted(columns[place][$0].name)) = ".utf8) + target.literal(new[$0], of: columns[place][$0])
    }
    try expect(1, in: place, Array("UPDATE \(only(place)) SET ".utf8) + values.joined(separator: [44]) + [32] + filter)
    try target.checkValuesWereKept(in: tables[place])
  }

  private func expect(_ count: Int, in place: Int, _ sql: [UInt8]) throws {
    guard try target.run(sql).count == count else { throw missingRow(place) }
  }

  private func missingRow(_ place: Int) -> ImportFailure {
    ImportFailure(
      "\(target.address.text) lacks a row that has changed on the other side",
      .resync([tables[place].fullName]))
  }
}
