import Metadata

/// Renames the tables under LOCK TABLES. A rename takes 2 to 6 ms for each table, and a lock next to nothing.
struct MySQLStagedStop: StagedStop {
  /// Up to this many tables are renamed before the cutover is recorded, which even a crash of the source cannot undo.
  static let maximumPlainTables = 150

  let database: MySQLDatabase
  let tables: [ImportedTable]
  var holder: any Database { database }

  func lock() throws {
    let sql = "LOCK TABLES " + tables.map { database.name(of: $0) + " WRITE" }.joined(separator: ", ")
    // The cut's limit ends this.
    while true {
      do {
        try database.run(sql)
        break
      } catch let failure as ImportFailure where failure.cause == .lock {}
    }
    // It may hold no lock of a table, and could still commit.
    if let prepared = try database.texts("XA RECOVER").first {
      throw ImportFailure("\(database.address.text) has the prepared XA transaction \(prepared.last ?? "")", .retry)
    }
  }

  // A rename also locks the other tables of its foreign keys, whose writers queue behind it. So each attempt gets a second.

  func beginLasting() throws {
    try database.run("SET innodb_lock_wait_timeout = 1")
    let pairs = tables.map { (database.quoted($0.name), database.quoted($0.name + MySQLDatabase.stoppedSuffix)) }
    guard database.isMariaDB else {
      return try database.connection.send(
        "RENAME \(MySQLDatabase.mark) TABLE \(pairs.map { "\($0) TO \($1)" }.joined(separator: ", "))")
    }
    // MariaDB refuses RENAME TABLE under LOCK TABLES.
    let renames = pairs.map {
      "REPEAT SET @late = 0; ALTER \(MySQLDatabase.mark) TABLE \($0) RENAME TO \($1); UNTIL NOT @late END REPEAT;"
    }
    try database.connection.send(
      "BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR 1205 SET @late = 1 + sleep(1); \(renames.joined()) END")
  }

  func awaitLasting() throws {
    try database.sockets.retryingLocks(for: "locks at \(database.address.text), to rename the stopped tables") {
      attempt in
      if attempt > 0 { try beginLasting() }
      try database.connection.awaitResult()
    }
    try database.run("UNLOCK TABLES")
  }
}

extension MySQLDatabase {
  func stagedStop(of tables: [ImportedTable]) throws -> (any StagedStop)? {
    // MySQL 5.7 cannot rename locked tables.
    guard tables.count > MySQLStagedStop.maximumPlainTables && !version.hasPrefix("5.") else {
      return nil
    }
    return MySQLStagedStop(database: try MySQLDatabase(address, sockets), tables: tables)
  }

  func completeStagedStop(_ plan: ImportPlan) throws {
    // The earlier holder may still be renaming. Only an idle one, of a paused manager, is ended.
    let lock = "\(plan.ownName) 2"
    let busy = "SELECT 1 FROM information_schema.processlist WHERE id = IS_USED_LOCK('\(lock)') AND command <> 'Sleep'"
    while try !texts(busy).isEmpty || !seizeLock(lock) { try sockets.sleep(milliseconds: 100) }
    try stopRemaining(plan, tables(plan))
  }
}
