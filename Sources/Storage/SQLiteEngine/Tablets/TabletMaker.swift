import CSQLite
import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import Synchronization
import TabletSQL

/// Creates the files of new tablets. A tablet is made in memory, on a connection that is reused, and then written as a
/// whole file. Creating it in its file takes eight times as long: opening the file, registering PostgreSQL's functions
/// and creating SQLite's files beside it.
final class TabletMaker: Sendable {
  private let directory: EngineDirectory
  let hasOverlays: Bool
  private let hasChecksums = Atomic(false)
  /// The reused connection, with an empty database between two tablets; nil: opened when needed.
  private let kept = Mutex<(connection: TabletConnection, hasChecksums: Bool)?>(nil)

  /// - Parameter hasOverlays: whether the tablets' committed rows are in a `RowStore`.
  init(_ directory: EngineDirectory, hasOverlays: Bool = false) {
    (self.directory, self.hasOverlays) = (directory, hasOverlays)
  }

  func close() { kept.withLock { $0 = nil } }

  /// Files that are made from now on have a `PageChecksum` in each page.
  func addChecksums() { hasChecksums.store(true, ordering: .relaxed) }

  /// Creates the file with its table and indexes, replacing an existing one. If SQLite refuses the definition, the file
  /// says so. Blocks.
  func create(
    _ id: TabletID, _ table: TableDefinition, indexes: [IndexDefinition], generation: UInt64, index: UInt64
  ) throws(EngineFailure) -> TabletSummary {
    let (summary, content) = try made(id, table, indexes: indexes, .clustered, generation: generation, index: index)
    do throws(FileError) { try directory.writeTablet(id, content) } catch {
      throw EngineFailure(error: SQLError(error), tabletID: id)
    }
    return summary
  }

  /// The content of such a file. Throws if SQLite refuses the definition.
  func content(_ id: TabletID, _ table: TableDefinition, indexes: [IndexDefinition], _ layout: TabletSchema.Layout)
    throws(EngineFailure) -> [UInt8]
  {
    let (summary, content) = try made(id, table, indexes: indexes, layout, generation: 0, index: 0)
    guard let reason = summary.refusals.values.sorted().first else { return content }
    throw EngineFailure(error: SQLError(.featureNotSupported, reason), tabletID: id)
  }

  private func made(
    _ id: TabletID, _ table: TableDefinition, indexes: [IndexDefinition], _ layout: TabletSchema.Layout,
    generation: UInt64, index: UInt64
  ) throws(EngineFailure) -> (TabletSummary, [UInt8]) {
    let made: Result<(TabletSummary, [UInt8]), EngineFailure> = kept.withLock { kept in
      do throws(EngineFailure) {
        let hasChecksums = hasChecksums.load(ordering: .relaxed)
        let connection =
          if let kept, kept.hasChecksums == hasChecksums { kept.connection } else {
            try Self.connection(id, hasChecksums: hasChecksums)
          }
        // If this fails, the connection is not reused.
        kept = nil
        let made = try make(connection, id, table, indexes: indexes, layout, generation: generation, index: index)
        kept = (connection, hasChecksums)
        return .success(made)
      } catch {
        return .failure(error)
      }
    }
    return try made.get()
  }

  private static func connection(_ id: TabletID, hasChecksums: Bool) throws(EngineFailure) -> TabletConnection {
    let connection = try TabletConnection(path: nil, tablet: id, purpose: .applier)
    var reserved = Int32(hasChecksums ? PageChecksum.reservedBytes : 0)
    sqlite3_file_control(connection.handle, "main", SQLITE_FCNTL_RESERVE_BYTES, &reserved)
    return connection
  }

  /// Makes the tablet on the connection, copies the file's content, and rolls back.
  private func make(
    _ connection: TabletConnection, _ id: TabletID, _ table: TableDefinition, indexes: [IndexDefinition],
    _ layout: TabletSchema.Layout, generation: UInt64, index: UInt64
  ) throws(EngineFailure) -> (TabletSummary, [UInt8]) {
    try connection.run("BEGIN IMMEDIATE")
    try connection.run(
      """
      CREATE TABLE _kunlog_tablet (
        one INTEGER PRIMARY KEY CHECK (one = 1), format INTEGER, generation INTEGER, applied_index INTEGER,
        definition_index INTEGER)
      """)
    try connection.integer(
      "INSERT INTO _kunlog_tablet VALUES (1, 1, ?1, ?2, ?3)", Int64(generation), Int64(index),
      Int64(table.definitionIndex))
    try connection.noteLanguageVersion()
    if hasOverlays { try connection.run(ForkOverlay.creation) }
    var statements = TabletSchema.createStatements(id, table, indexes: indexes, layout)
    statements.append(TabletSchema.trialStatement(id))
    var refusals: [TabletPart: String] = [:]
    if let refusal = try connection.attempt(statements) {
      refusals[.table] = refusal.error.message
      try connection.note(refusal.error.message, .table)
    }
    let content = try connection.content()
    try connection.run("ROLLBACK")
    // The next tablet may have a table of the same name with other columns.
    connection.forgetStatements()
    let made = Set(indexes.filter { !$0.isRowKey }.map(\.id))
    let summary = TabletSummary(
      indexes: made, generation: generation, appliedIndex: index, definitionIndex: table.definitionIndex,
      refusals: refusals)
    return (summary, content)
  }
}

extension TabletConnection {
  /// The bytes of a database file in WAL mode with what the connection sees, including its open transaction.
  fileprivate func content() throws(EngineFailure) -> [UInt8] {
    guard var content = try database().serialized() else {
      throw EngineFailure(error: SQLError(.outOfMemory, "there is no memory for a new tablet"), tabletID: tablet)
    }
    // File format write and read versions (sqlite.org/fileformat.html, 1.3.3): 2 is WAL.
    content[18] = 2
    content[19] = 2
    if PageChecksum.isReserved(in: content) { PageChecksum.set(inPages: &content, first: 1) }
    return content
  }
}
