import EventLoop
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// Reads and updates `_kunlog_tablet`, the table in which a tablet's file describes itself. `TabletMaker` creates it.
enum TabletFile {
  /// What a tablet's file contains.
  enum Finding: Sendable {
    case tablet(TabletSummary)
    /// The process ended while it created the file.
    case unfinished
    case damaged
    /// SQLite cannot open it because the disk is full.
    case noSpace(SQLError)
  }

  /// Prepares a file that another process has written and that nobody has open, and reads its description. Blocks.
  static func admit(_ path: String, _ id: TabletID) -> Finding {
    let finding = summary(path, id, isAlone: true)
    guard case .tablet(var summary) = finding, summary.hasOutdatedOrder else { return finding }
    do throws(EngineFailure) {
      let connection = try TabletConnection(path: path, tablet: id, purpose: .applier)
      defer { connection.close() }
      try connection.sortOutdatedTrees()
    } catch {
      return error.error.isForWantOfSpace(at: path) ? .noSpace(error.error) : .damaged
    }
    summary.hasOutdatedOrder = false
    return .tablet(summary)
  }

  /// Reads a tablet's description from its file. Blocks.
  ///
  /// - Parameter isAlone: nobody else has the file open. Then it can be read even if the disk is full.
  static func summary(_ path: String, _ id: TabletID, isAlone: Bool = false) -> Finding {
    // Without a write-ahead log the file is complete. Reading it as it is spares making and removing two files.
    if isAlone, !FileSystem.exists(path + "-wal"), let finding = try? read(path, id, .immutable) { return finding }
    do throws(EngineFailure) { return try read(path, id, .shared) } catch {
      guard error.error.isForWantOfSpace(at: path) else { return .damaged }
      if let size = try? FileSystem.size(path), size == 0 { return .unfinished }
      // Connections share a file (-shm) that may not exist yet. A single connection does not need it.
      if isAlone, let finding = try? read(path, id, .exclusive) { return finding }
      return .noSpace(error.error)
    }
  }

  private static func read(_ path: String, _ id: TabletID, _ sharing: SQLiteDatabase.Sharing) throws(EngineFailure)
    -> Finding
  {
    let connection = try TabletConnection(
      path: path, tablet: id, purpose: .reader, functions: .never, sharing: sharing)
    defer { connection.close() }
    let objects = try connection.objects()
    guard objects["_kunlog_tablet"] != nil,
      case let definitionIndex = objects.hasDefinitionIndex ? "definition_index" : "0",
      let row = try connection.rows("SELECT applied_index, generation, \(definitionIndex) FROM _kunlog_tablet").first,
      let index = row[0].integerValue, let generation = row[1].integerValue
    else { return .unfinished }
    var indexes = objects.indexes
    let refusals = try connection.refusals(among: objects)
    for case .index(let id) in refusals.keys { indexes.insert(id) }
    var summary = TabletSummary(
      indexes: indexes, generation: UInt64(generation), appliedIndex: UInt64(index),
      definitionIndex: UInt64(row[2].integerValue ?? 0), refusals: refusals)
    summary.notesChanges = objects["_kunlog_change"] != nil
    summary.hasOutdatedOrder = try !connection.outdatedTrees(among: objects).isEmpty
    if objects[ConflictTable.name] != nil { summary.conflicts = try ConflictTable(connection).count() }
    return .tablet(summary)
  }
}

extension TabletConnection {
  /// Records, within a transaction, that the tablet contains the shard's entries up to the index.
  func setAppliedIndex(_ index: UInt64) throws(EngineFailure) {
    try integer("UPDATE main._kunlog_tablet SET applied_index = ?1", Int64(index))
  }

  /// Records, within a transaction, which definition the tablet's table has, by `TableDefinition.definitionIndex`.
  package func setDefinitionIndex(_ index: UInt64) throws(EngineFailure) {
    if try !objects().hasDefinitionIndex {
      try run("ALTER TABLE main._kunlog_tablet ADD COLUMN definition_index INTEGER")
    }
    try integer("UPDATE main._kunlog_tablet SET definition_index = ?1", Int64(index))
  }
}

// Definitions that SQLite refused are stored in `_kunlog_refusal`, which is created with the first one.
extension TabletConnection {
  /// Runs statements within a transaction; the last one is only prepared. If SQLite refuses one because of its text,
  /// which happens the same on every replica, all of them are undone. Other failures, such as a full disk, are thrown.
  ///
  /// - Returns: why they were refused; nil: they were not.
  func attempt(_ statements: [String]) throws(EngineFailure) -> EngineFailure? {
    try run("SAVEPOINT definition")
    do throws(EngineFailure) {
      for statement in statements.dropLast() { try run(statement) }
      if let last = statements.last { _ = try prepare(last) }
      try run("RELEASE definition")
      return nil
    } catch {
      guard error.isRefusal else { throw error }
      try run("ROLLBACK TO definition")
      try run("RELEASE definition")
      return error
    }
  }

  /// Stores, within a transaction, why a definition was refused.
  func note(_ reason: String, _ part: TabletPart) throws(EngineFailure) {
    try run("CREATE TABLE IF NOT EXISTS _kunlog_refusal (part INTEGER PRIMARY KEY, reason TEXT)")
    let text = reason.split(separator: "'", omittingEmptySubsequences: false).joined(separator: "''")
    try run("INSERT OR REPLACE INTO _kunlog_refusal VALUES (\(part.number), '\(text)')")
  }

  /// Deletes, within a transaction, the refusal of a definition that was dropped.
  func forgetRefusal(of part: TabletPart) throws(EngineFailure) {
    guard try objects()["_kunlog_refusal"] != nil else { return }
    try run("DELETE FROM _kunlog_refusal WHERE part = \(part.number)")
  }

  func refusals(among objects: SchemaObjects) throws(EngineFailure) -> [TabletPart: String] {
    guard objects["_kunlog_refusal"] != nil else { return [:] }
    var refusals: [TabletPart: String] = [:]
    for row in try rows("SELECT part, reason FROM _kunlog_refusal") {
      let number = UInt32(truncatingIfNeeded: row[0].integerValue ?? 0)
      let part = number == 0 ? TabletPart.table : .index(ObjectID(rawValue: number))
      refusals[part] = row[1].textValue ?? ""
    }
    return refusals
  }
}

extension TabletPart {
  /// As stored in the file: the index's number, or 0 for the table.
  fileprivate var number: UInt32 {
    if case .index(let id) = self { id.rawValue } else { 0 }
  }
}

extension EngineFailure {
  /// Whether SQLite refused the statement's text, rather than failed because of disk or memory.
  var isRefusal: Bool {
    switch error.sqlState {
    case .queryCanceled, .diskFull, .outOfMemory, .dataCorrupted, .ioError, .readOnlySQLTransaction, .lockNotAvailable:
      false
    default: true
    }
  }
}
