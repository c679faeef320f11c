import EventLoop
import Execution
import Metadata
import MySQLValues
import SQLPlan
import SQLTree
import SQLTypes

// LOCK TABLES and GET_LOCK, which outlast transactions.
extension MySQLBackend {
  struct TableLocks {
    /// A second session, whose transaction keeps writers from the tables that are locked for reading.
    var holder: ComputeSession?
    var read: Set<ObjectID> = []
    /// The keys of advisory locks for the tables that are locked for writing.
    var written: [[Int64]] = []
    /// How often GET_LOCK has given each name.
    var names: [ExactText: Int] = [:]
  }

  /// The key of an advisory lock. Those of PostgreSQL's functions have fewer parts.
  private static func key(_ name: String, isTable: Bool) -> [Int64] {
    [Digest.md5(Array(name.utf8)).reduce(0) { $0 << 8 | Int64($1) }, isTable ? 1 : 0, 0]
  }

  /// Releases the locks that the session has, and takes these.
  func lockTables(read: [RelationName], write: [RelationName]) async throws(SQLError) {
    guard tableLocks.holder != nil || !tableLocks.written.isEmpty || !read.isEmpty || !write.isEmpty else { return }
    try await end(.commit)
    tableLocks.holder.take()?.close()
    tableLocks.read = []
    while let key = tableLocks.written.popLast() { _ = try await session.advisoryLocks.run("pg_advisory_unlock", key) }
    let written = Set(try write.map { name throws(SQLError) in try session.catalog.relation(name).id })
    let others = try read.map { name throws(SQLError) in try session.catalog.relation(name) }.filter {
      !written.contains($0.id) && session.image.sequences[$0.id] == nil
        && session.image.schemas[$0.schemaID]?.session == nil
    }.sorted { $0.id < $1.id }
    for key in written.sorted().map({ Self.key("\($0)", isTable: true) }) {
      guard try await take(key, seconds: Double(variables.seconds("lock_wait_timeout")), inQuery: false) else {
        throw SQLError(.lockNotAvailable, "lock timeout")
      }
      tableLocks.written.append(key)
    }
    if !written.isEmpty {
      warn(SQLError(.featureNotSupported, "A WRITE lock keeps out only those who ask for the same lock"))
    }
    guard !others.isEmpty else { return }
    let holder = try client.logins.factory.session(
      user: session.user, database: session.database,
      parameters: [("lock_timeout", "\(variables.seconds("lock_wait_timeout"))s")], client: client)
    tableLocks.holder = holder
    do {
      let names = others.map { RelationName(schema: session.image.schemas[$0.schemaID]?.name, name: $0.name) }
      for tree in [
        Statement.transaction(TransactionStatement(kind: .begin)), .lockTables(names, mode: 5, isNoWait: false),
      ] {
        _ = try await holder.execute(PreparedCommand(text: "", tree: tree), parameters: [], endsTransaction: false)
      }
      tableLocks.read = Set(others.map(\.id))
    } catch {
      tableLocks.holder.take()?.close()
      throw error
    }
  }

  func checkTableLocks(_ command: PreparedCommand) throws(SQLError) {
    guard tableLocks.holder != nil, let table = command.analyzed?.writtenTable, tableLocks.read.contains(table) else {
      return
    }
    throw SQLError(
      mysql: 1099, "Table '\(session.image.tables[table]?.name ?? "")' was locked with a READ lock and can't be updated"
    )
  }

  func namedLock(_ function: String, _ name: String, seconds: Double) async throws(SQLError) -> StoredValue {
    let key = Self.key(name, isTable: false)
    switch (function, tableLocks.names[name]) {
    case ("get_lock", let count):
      guard try await take(key, seconds: seconds, inQuery: true) else { return .integer(0) }
      tableLocks.names[name] = (count ?? 0) + 1
      return .integer(1)
    case ("release_all_locks", _):
      let count = tableLocks.names.values.reduce(0, +)
      while let name = tableLocks.names.keys.first { _ = try await namedLock("release_lock", name.text, seconds: 0) }
      return .integer(Int64(count))
    case ("release_lock", let count?):
      tableLocks.names[name] = count > 1 ? count - 1 : nil
      return .boolean(try await session.advisoryLocks.run("pg_advisory_unlock", key))
    case (_, nil) where try await take(key, seconds: 0, inQuery: true):
      _ = try await session.advisoryLocks.run("pg_advisory_unlock", key)
      return function == "release_lock" ? .null : .integer(1)
    default: return .integer(0)
    }
  }

  /// Asks for the lock until the time is over; a negative one has no end.
  ///
  /// - Parameter inQuery: the caller is a function of the local engine, whose slot others may need.
  private func take(_ key: [Int64], seconds: Double, inQuery: Bool) async throws(SQLError) -> Bool {
    let start = Loop.now
    return try await session.inScope { scope throws(SQLError) in
      while try await !session.advisoryLocks.run("pg_try_advisory_lock", key) {
        guard seconds < 0 || Double(Loop.now - start) < seconds * 1e9 else { return false }
        if inQuery { try session.services.local.pause(scope) }
        try? await loopSleep(milliseconds: 20)
        if inQuery { try await session.services.local.resume(scope) }
        try scope.check()
      }
      return true
    }
  }
}
