import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// A second file of a tablet, which gets its rows under another definition while others write them, and then takes the
/// place of the first one.
///
/// Triggers in the tablet's own file list what has changed since the copy began, with the former values
/// (`ChangeList`). Each step reads the tablet as of one moment: it repeats what has changed since the last step, then
/// copies the next rows by key. So the file always holds exactly the rows up to `position` as of some moment.
///
/// Each replica fills its own, at its own pace. They become equal when they take the tablet's place, since that is an
/// entry of the shard's log.
///
/// Unchecked: one job at a time uses it.
final class ShadowFile: ShadowWork, @unchecked Sendable {
  let id: TabletID
  let table: TableDefinition
  /// All indexes of the table.
  let indexes: [IndexDefinition]
  let path: String
  /// The tablet's own file.
  private let presentPath: String
  let former: FormerTable
  private let conversion: RowConversion
  private let layout: TabletSchema.Layout
  private var connection: TabletConnection?
  /// The key of the last row that was copied; nil: none yet, or all.
  private var position: [StoredValue]?
  private(set) var isCopied = false
  /// The number of the last change that was repeated.
  private var repeated: Int64 = 0
  private(set) var rows: UInt64 = 0
  private var builtIndexes = 0

  private static let cacheKilobytes = 16 << 10

  /// Blocks.
  init(
    id: TabletID, _ former: FormerTable, table: TableDefinition, indexes: [IndexDefinition], path: String,
    presentPath: String, allowsHeap: Bool
  ) {
    self.id = id
    self.former = former
    self.table = table
    self.indexes = indexes
    self.path = path
    self.presentPath = presentPath
    conversion = RowConversion(former, table, indexes)
    let needsHeap = TabletFile.occupancy(presentPath, id, heapBar: allowsHeap ? .lowered : nil)?.needsHeap == true
    layout = needsHeap && !conversion.key.isEmpty ? .heap(key: conversion.key) : conversion.layout
  }

  private var secondary: [IndexDefinition] { indexes.filter { !$0.isRowKey } }
  private var name: String { TabletSchema.quoted(TabletSchema.tableName(id)) }
  private var keys: String { ChangeList.list(former.keyNames) }

  // MARK: Rows

  /// Creates the file, without indexes. Blocks.
  func open(_ maker: TabletMaker) throws(EngineFailure) {
    // Rows must be found again while they change.
    guard !former.columns.isEmpty, conversion.findsRows else {
      throw EngineFailure(error: SQLError(.featureNotSupported, "the table cannot be copied"), tabletID: id)
    }
    let keyIndex = indexes.filter { $0.isRowKey }
    let content = try maker.content(id, table, indexes: keyIndex, layout)
    do throws(FileError) {
      for suffix in ["", "-wal", "-shm"] { try FileSystem.remove(path + suffix) }
      try FileSystem.write(path, content)
    } catch {
      throw EngineFailure(error: SQLError(error), tabletID: id)
    }
    let connection = try TabletConnection(path: path, tablet: id, purpose: .applier)
    self.connection = connection
    try connection.setCache(bytes: Self.cacheKilobytes << 10)
    try connection.attach(file: presentPath, as: "present")
  }

  private func open() throws(EngineFailure) -> TabletConnection {
    if let connection { return connection }
    throw EngineFailure(error: SQLError(.internalError, "the tablet's new file is not open"), tabletID: id)
  }

  /// Repeats what has changed, then copies up to `limit` further rows. Blocks.
  ///
  /// - Returns: how many changes it has repeated.
  @discardableResult
  func step(rows limit: Int) throws(EngineFailure) -> Int {
    let connection = try open()
    try connection.run("BEGIN")
    do throws(EngineFailure) {
      let changes = try repeatChanges(connection)
      if !isCopied, limit > 0 { try copy(limit, connection) }
      try connection.run("COMMIT")
      return changes
    } catch {
      connection.rollBack()
      throw error
    }
  }

  private func repeatChanges(_ connection: TabletConnection) throws(EngineFailure) -> Int {
    let last = try connection.integer("SELECT max(_kunlog_number) FROM present._kunlog_change") ?? 0
    let count = Int(last - repeated)
    guard count > 0 else { return 0 }
    guard isCopied || position != nil else {
      repeated = last
      return 0
    }
    let reach = position.map { " AND (\(keys)) <= (\(Self.literals($0)))" } ?? ""
    let new = "FROM present._kunlog_change WHERE _kunlog_number > \(repeated)\(reach)"
    // The first of several changes of a row has the values that are here.
    let gone =
      "(SELECT * FROM present._kunlog_change WHERE _kunlog_present AND _kunlog_number IN "
      + "(SELECT min(_kunlog_number) \(new) GROUP BY \(keys)))"
    let newKey = conversion.newKey
    try connection.run(
      "DELETE FROM main.\(name) WHERE (\(newKey.columns)) IN "
        + "(SELECT \(newKey.values) FROM (\(conversion.source(of: gone))))")
    try insert("(SELECT * FROM present.\(name) WHERE (\(keys)) IN (SELECT \(keys) \(new)))", connection)
    repeated = last
    return count
  }

  private func copy(_ limit: Int, _ connection: TabletConnection) throws(EngineFailure) {
    let after = position.map { "(\(keys)) > (\(Self.literals($0)))" }
    let next = try connection.rows(
      "SELECT \(keys) FROM present.\(name)\(after.map { " WHERE \($0)" } ?? "") ORDER BY \(keys) "
        + "LIMIT 1 OFFSET \(limit - 1)"
    ).first
    let conditions = [after, next.map { "(\(keys)) <= (\(Self.literals($0)))" }].compactMap(\.self)
    let condition = conditions.isEmpty ? "" : " WHERE " + conditions.joined(separator: " AND ")
    try insert("(SELECT * FROM present.\(name)\(condition))", connection)
    rows += UInt64(connection.changes)
    position = next
    isCopied = next == nil
  }

  private func insert(_ rows: String, _ connection: TabletConnection) throws(EngineFailure) {
    try connection.run(
      "INSERT INTO main.\(name) (\(conversion.targets)) SELECT \(conversion.values) "
        + "FROM (\(conversion.source(of: rows))) ORDER BY \(conversion.order)")
  }

  private static func literals(_ values: [StoredValue]) -> String {
    values.map(TabletSchema.literal).joined(separator: ", ")
  }

  // MARK: The end

  /// Builds the next index once all rows are copied; false: there is none. Blocks.
  func buildIndex() throws(EngineFailure) -> Bool {
    guard builtIndexes < secondary.count else { return false }
    let key = TabletSchema.keyColumns(table, indexes: indexes)
    for statement in TabletSchema.indexStatements(id, table, secondary[builtIndexes], key: key, layout) {
      try open().run(statement)
    }
    builtIndexes += 1
    return true
  }

  func isFor(_ table: TableDefinition, _ indexes: [IndexDefinition]) -> Bool { fits(table, indexes) != nil }

  /// The indexes under the ids that they have got, in this file's order; nil: it was made for another definition.
  ///
  /// - Parameter recorded: all indexes of the table in the log.
  func fits(_ recordedTable: TableDefinition, _ recorded: [IndexDefinition]) -> [IndexDefinition]? {
    func form(_ table: TableDefinition, _ indexes: [IndexDefinition]) -> [String] {
      [TabletSchema.tableStatement(id, table, indexes: indexes)]
        + table.conversions.filter { $0.recordIndex > former.definitionIndex }
        .map { "\($0.attribute) \($0.storageExpression)" }
    }
    guard form(table, indexes) == form(recordedTable, recorded) else { return nil }
    var rest = recorded
    guard rest.count == indexes.count else { return nil }
    var found: [IndexDefinition] = []
    for planned in indexes {
      let place = rest.firstIndex { other in
        var renamed = other
        renamed.id = planned.id
        return TabletSchema.indexStatements(id, recordedTable, renamed, key: [])
          == TabletSchema.indexStatements(id, table, planned, key: [])
      }
      guard let place else { return nil }
      found.append(rest.remove(at: place))
    }
    return found
  }

  /// Makes it equal to the tablet, which nothing changes meanwhile, and closes it. Blocks.
  ///
  /// - Parameters:
  ///   - ids: those of `indexes`, from `fits`.
  ///   - summary: what it contains from now on.
  func complete(indexes ids: [IndexDefinition], _ summary: TabletSummary) throws(EngineFailure) {
    while !isCopied { try step(rows: 50_000) }
    while try buildIndex() {}
    try step(rows: 0)
    let connection = try open()
    try connection.run("BEGIN IMMEDIATE")
    try connection.integer(
      "UPDATE main._kunlog_tablet SET applied_index = ?1, generation = ?2, definition_index = ?3",
      Int64(summary.appliedIndex), Int64(summary.generation), Int64(summary.definitionIndex))
    let renamed = zip(indexes, ids).filter { $0.id != $1.id }
    if !renamed.isEmpty {
      let key = TabletSchema.keyColumns(table, indexes: indexes)
      try connection.renumberKeyTables(renamed.map { ($0.id, $1.id) })
      for trigger in renamed.flatMap({ KeyTable.tables(of: $1, in: table) })
        .flatMap({ $0.triggers(id, table, key: key) })
      {
        try connection.run(trigger)
      }
      // Nobody else has the file open, so SQLite reads the new names when it is opened again.
      try connection.run("PRAGMA writable_schema = ON")
      for (planned, index) in renamed {
        let trees = [planned, index].map { TabletSchema.trees(id, table, $0, layout) }
        for (old, new) in zip(trees[0], trees[1]) {
          try connection.run(
            "UPDATE main.sqlite_schema SET name = '\(new.name)~', sql = \(TabletSchema.literal(.text(new.text))) "
              + "WHERE type = 'index' AND name = '\(old.name)'")
        }
      }
      // In two steps, as one may get the name that another one has had.
      try connection.run(
        "UPDATE main.sqlite_schema SET name = rtrim(name, '~') WHERE type = 'index' AND name GLOB '*~'")
      try connection.run("PRAGMA writable_schema = OFF")
    }
    try connection.run("COMMIT")
    try connection.run("PRAGMA main.wal_checkpoint(TRUNCATE)")
    close()
  }

  func close() {
    connection?.close()
    connection = nil
  }

  /// Closes and removes it. Blocks.
  func remove() {
    close()
    for suffix in ["", "-wal", "-shm"] { try? FileSystem.remove(path + suffix) }
  }
}

extension TabletConnection {
  /// Attaches a file for reading.
  fileprivate func attach(file: String, as name: String) throws(EngineFailure) {
    let location = TabletSchema.literal(.text("file:\(Self.escaped(file))?mode=rw"))
    let database = try database()
    try checked { () throws(SQLiteError) in try database.execute("ATTACH \(location) AS \(name)") }
  }
}
