import SQLTypes

/// Applies the changes of many transactions as one. For tables with a key only their result is written: the rows that were
/// there are deleted, and those that remain are inserted. So the order of the changes, and unique values that have passed from
/// row to row, do not matter.
final class ChangeWriter {
  private struct Pending {
    /// By key: whether the table has the row, and its line at the end.
    var rows: [[UInt8]: (existed: Bool, line: [UInt8]?)] = [:]
    /// Of a table without a key.
    var lines: [UInt8] = []
  }

  private static let pendingBytes = 4 << 20
  private static let keysPerDelete = 500

  private let target: any Database
  private let tables: [ImportedTable]
  private let columns: [[ImportedTable.Column]]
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
    guard change.old == nil || !table.key.isEmpty && change.unchanged.isEmpty && !change.cascades else {
      try flush()
      return try ImportFailure.about(table.text) {
        try change.cascades ? target.withForeignKeys { try write(change, to: place) } : write(change, to: place)
      }
    }
    if let old = change.old {
      pending[place, default: Pending()].rows[key(old, place), default: (true, nil)].line = nil
    }
    let line = change.new.map { target.line($0, of: table) }
    if let new = change.new, !table.key.isEmpty {
      pending[place, default: Pending()].rows[key(new, place), default: (false, nil)].line = line
    } else if let line {
      pending[place, default: Pending()].lines += line
    }
    bytes += 100 + (line?.count ?? 0)
    if bytes > Self.pendingBytes { try flush() }
  }

  func truncate(_ place: Int) throws {
    (hasChanges, pending[place]) = (true, nil)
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
    if !isInTransaction { try target.run("BEGIN") }
    isInTransaction = true
  }

  /// The table without those that inherit from it.
  private func only(_ place: Int) -> String {
    (target.address.dialect == .mysql ? "" : "ONLY ") + target.name(of: tables[place])
  }

  /// `(1, 'a')`
  private func key(_ row: [Field], _ place: Int) -> [UInt8] {
    [40] + tables[place].key.map { target.literal(row[$0], of: columns[place][$0]) }.joined(separator: [44]) + [41]
  }

  private func condition(keys: some Collection<[UInt8]>, _ place: Int) -> [UInt8] {
    let names = tables[place].key.map { target.quoted(columns[place][$0].name) }.joined(separator: ", ")
    return Array("WHERE (\(names)) IN (".utf8) + keys.joined(separator: [44]) + [41]
  }

  private func flush() throws {
    try begin()
    for (place, changes) in pending.sorted(by: { $0.key < $1.key }) {
      try ImportFailure.about(tables[place].text) {
        let keys = changes.rows.filter(\.value.existed).map(\.key)
        for start in stride(from: 0, to: keys.count, by: Self.keysPerDelete) {
          let part = keys[start...].prefix(Self.keysPerDelete)
          try expect(part.count, Array("DELETE FROM \(only(place)) ".utf8) + condition(keys: part, place))
        }
        var lines = changes.lines
        for case let line? in changes.rows.values.lazy.map(\.line) {
          lines += line
          if lines.count > target.loadBytes { try target.load(exchange(&lines, with: []), into: tables[place]) }
        }
        if !lines.isEmpty { try target.load(lines, into: tables[place]) }
      }
    }
    (pending, bytes) = ([:], 0)
  }

  /// Writes an update or delete as it is.
  private func write(_ change: SourceChange, to place: Int) throws {
    let old = change.old ?? []
    let filter =
      tables[place].key.isEmpty
      ? target.condition(forOneOf: old, in: tables[place]) : condition(keys: [key(old, place)], place)
    guard let new = change.new else { return try expect(1, Array("DELETE FROM \(only(place)) ".utf8) + filter) }
    // A column of the key that stays is left out: it may be one that only the server generates.
    let assigned = new.indices.filter {
      !change.unchanged.contains($0) && !(tables[place].key.contains($0) && old[$0] == new[$0])
    }
    let values = assigned.map {
      Array("\(target.quoted(columns[place][$0].name)) = ".utf8) + target.literal(new[$0], of: columns[place][$0])
    }
    if !values.isEmpty {
      try expect(1, Array("UPDATE \(only(place)) SET ".utf8) + values.joined(separator: [44]) + [32] + filter)
    }
  }

  private func expect(_ count: Int, _ sql: [UInt8]) throws {
    guard try target.run(sql).count != count else { return }
    throw ImportFailure(
      "\(target.address.text) lacks a row that has changed on the other side; somebody else has written there",
      .copyAgain)
  }
}
