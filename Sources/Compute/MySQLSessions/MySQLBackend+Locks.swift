import EventLoop
import Execution
import Metadata
import MySQLValues
import PreparedStatements
import SQLPlanner
import SQLTree
import SQLTypes
import SystemViews
import TableLocking

// LOCK TABLES and GET_LOCK, which outlast transactions.
extension MySQLBackend {
  struct Locks {
    /// The locked tables, and those of them that are locked for reading.
    var tables: Set<ObjectID> = []
    var read: Set<ObjectID> = []
    /// How often GET_LOCK has given each name.
    var names: [ExactText: Int] = [:]
  }

  /// The key of an advisory lock. Those of PostgreSQL's functions have fewer parts.
  private static func key(_ name: String) -> [Int64] {
    [Digest.md5(Array(name.utf8)).reduce(0) { $0 << 8 | Int64($1) }, 0, 0]
  }

  /// Releases the locks that the session has, and takes these: READ keeps out writers, WRITE everybody.
  func lockTables(read: [RelationName], write: [RelationName]) async throws(SQLError) {
    guard session.state.tableLocks.kept > 0 || !read.isEmpty || !write.isEmpty else { return }
    (session.state.tableLocks.kept, locks.tables, locks.read) = (0, [], [])
    try await end(.commit)
    await session.state.tableLocks.release()
    var (shared, exclusive) = ([TableLock](), [TableLock]())
    try await session.lockCommands.take { () throws(SQLError) in
      (shared, exclusive) = (try tableLocks(on: read, .share), try tableLocks(on: write, .accessExclusive))
      return shared + exclusive
    }
    session.state.tableLocks.kept = session.state.tableLocks.mark
    locks.tables = Set((shared + exclusive).map(\.relation))
    locks.read = Set(shared.map(\.relation)).subtracting(exclusive.map(\.relation))
  }

  /// Sequences and temporary tables need none.
  private func tableLocks(on names: [RelationName], _ mode: TableLock.Mode) throws(SQLError) -> [TableLock] {
    var locks: [TableLock] = []
    for name in names {
      let id = try session.catalog.relation(catalogName(name)).id
      guard session.image.sequences[id] == nil, session.image.isShared(id) else { continue }
      locks += try session.lockCommands.locks(on: name, mode)
    }
    return locks
  }

  /// Call it before a definition that puts a new object in the table's place. The lock would stay with the old one.
  package func checkCanReplace(_ table: ObjectID) throws(SQLError) {
    guard locks.tables.contains(table) else { return }
    throw SQLError(
      .featureNotSupported, "replacing or repartitioning a table under LOCK TABLES is not supported",
      hint: "Run UNLOCK TABLES first.")
  }

  func checkTableLocks(_ command: PreparedCommand) throws(SQLError) {
    guard !locks.read.isEmpty, let table = command.analyzed?.writes.map(\.table).first(where: locks.read.contains)
    else {
      return
    }
    throw SQLError(
      mysql: 1099, "Table '\(session.image.tables[table]?.name ?? "")' was locked with a READ lock and can't be updated"
    )
  }

  func namedLock(_ function: String, _ name: String, seconds: Double) async throws(SQLError) -> StoredValue {
    let key = Self.key(name)
    switch (function, locks.names[name]) {
    case ("get_lock", let count):
      guard try await take(key, seconds: seconds) else { return .integer(0) }
      locks.names[name] = (count ?? 0) + 1
      return .integer(1)
    case ("is_used_lock", _?): return .integer(Int64(session.state.info.processID))
    case ("is_used_lock", nil): return try await LockRows(session: session).holder(ofAdvisory: key)
    case ("release_all_locks", _):
      let count = locks.names.values.reduce(0, +)
      while let name = locks.names.keys.first { _ = try await namedLock("release_lock", name.text, seconds: 0) }
      return .integer(Int64(count))
    case ("release_lock", let count?):
      locks.names[name] = count > 1 ? count - 1 : nil
      return .boolean(try await session.state.advisoryLocks.run("pg_advisory_unlock", key))
    case (_, nil) where try await LockRows(session: session).holder(ofAdvisory: key).isNull:
      return function == "release_lock" ? .null : .integer(1)
    default: return .integer(0)
    }
  }

  /// Asks for the lock until the time is over; a negative one has no end.
  private func take(_ key: [Int64], seconds: Double) async throws(SQLError) -> Bool {
    let start = Loop.now
    return try await session.state.inScope { scope throws(SQLError) in
      while try await !session.state.advisoryLocks.run("pg_try_advisory_lock", key) {
        guard seconds < 0 || Double(Loop.now - start) < seconds * 1e9 else { return false }
        // Others may need the slot of the local engine.
        try session.services.local.pause(scope.cancellation)
        try? await loopSleep(milliseconds: 20)
        try await session.services.local.resume(scope.cancellation)
        try scope.check()
      }
      return true
    }
  }
}
