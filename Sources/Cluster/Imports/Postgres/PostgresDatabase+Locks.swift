import Metadata
import SQLTypes

// The statements that wait for the application's transactions. None holds a lock that blocks the application while it waits
// for another, so none can make the application's transaction the victim of a deadlock.
extension PostgresDatabase {
  /// Autovacuum yields only to a lock request that has waited for `deadlock_timeout`, which only a superuser can shorten.
  static let sourceSettings = """
    SET array_nulls = on; SET xmloption = content; SET quote_all_identifiers = off; SET lock_timeout = '1s';
    SELECT set_config('deadlock_timeout', '500ms', false) WHERE current_setting('is_superuser') = 'on'
    """

  static let readLocks = ["AccessShareLock", "RowShareLock"]

  /// Runs a statement that locks the tables, and gives each attempt a second.
  ///
  /// - Parameter compatible: the modes that do not block the statement. The status does not name their holders.
  func run(
    _ sql: String, locking tables: [String], beside compatible: [String] = [], to purpose: String, attempts: Int = .max,
    pauses: Bool = true
  )
    throws
  {
    let list = tables.map { "to_regclass(\(literal($0)))" }.joined(separator: ", ")
    let subject =
      "a lock on \(tables.count == 1 ? "table " + tables[0] : "the tables") at \(address.text), to \(purpose)"
    let holders =
      "datname = current_database() AND pid IN (SELECT pid FROM pg_locks WHERE granted AND relation IN (\(list))"
      + compatible.map { " AND mode <> '\($0)'" }.joined() + ")"
    try sockets.retryingLocks(for: subject + oldestSession(where: holders), attempts: attempts, pauses: pauses) { _ in
      do { try run("BEGIN; SET LOCAL lock_timeout = '1s'; \(sql); COMMIT") } catch {
        _ = try? run("ROLLBACK")
        throw error
      }
    }
  }

  /// Repeats a read of definitions while the application holds an exclusive lock. Call it outside of a transaction.
  func readingCatalog<Value>(_ body: () throws -> Value) throws -> Value {
    let locks = """
      pg_locks WHERE mode = 'AccessExclusiveLock' AND relation IN (SELECT oid FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm'))
        AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
      """
    func subject() -> String {
      let table = (try? text("SELECT ' on table ' || relation::regclass::text FROM \(locks)")) ?? ""
      return "a lock\(table) at \(address.text), to read definitions"
        + oldestSession(where: "pid IN (SELECT pid FROM \(locks))")
    }
    return try sockets.retryingLocks(for: subject()) { _ in try body() }
  }

  func catalogTexts(_ sql: String) throws -> [[String]] { try readingCatalog { try texts(sql) } }

  /// For a status; empty if the server does not tell.
  private func oldestSession(where condition: String) -> String {
    let pid = try? Int(text("SELECT pid FROM pg_stat_activity WHERE \(condition) ORDER BY xact_start LIMIT 1"))
    return pid.map { " (the oldest transaction has PID \($0))" } ?? ""
  }

  /// Sets REPLICA IDENTITY FULL where the log would not identify a row. A publication makes updates of such a table fail.
  func identifyRows(of tables: [ImportedTable]) throws {
    let rows = try texts(
      """
      SELECT nspname, relname, relreplident = 'f' FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE relreplident = 'f' OR relreplident = 'd' AND c.oid IN (SELECT indrelid FROM pg_index WHERE indisprimary AND indimmediate)
        OR relreplident = 'i' AND c.oid IN (SELECT indrelid FROM pg_index WHERE indisreplident)
      """)
    let identified = Set(rows)
    for table in tables
    where !identified.contains([table.schema, table.name, "t"])
      && (table.key.isEmpty || !identified.contains([table.schema, table.name, "f"]))
    {
      // In the cluster, a table of MySQL's dialect may have partitions.
      let partitions =
        try address.isSource
        ? []
        : texts(
          "SELECT inhrelid::regclass::text FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid AND relispartition WHERE inhparent = \(literal(name(of: table)))::regclass"
        )
      for name in partitions.map({ $0[0] }) + [name(of: table)] {
        try run("ALTER TABLE \(name) REPLICA IDENTITY FULL", locking: [name], to: "set its replica identity")
      }
    }
  }

  /// Returns the name and the position of the slot's snapshot, which lasts as long as the holder.
  func createSlot(_ slot: String) throws -> (name: String, lsn: UInt64, holder: AnyObject) {
    let holder = try PostgresConnection(address, sockets, replicates: true)
    let subject = "the open transactions at \(address.text) to end, to create a replication slot"
    let row = try sockets.retryingLocks(for: subject + oldestSession(where: "backend_xid IS NOT NULL")) { attempt in
      // This wait blocks nobody. With a fixed limit it would never succeed beside a steady flow of long transactions.
      try holder.run(Array("SET lock_timeout = \(1000 << min(attempt, 12))".utf8))
      return try holder.run(Array("CREATE_REPLICATION_SLOT \(slot) LOGICAL pgoutput EXPORT_SNAPSHOT".utf8)).rows.first
    }
    let texts = (row ?? []).map { String(decoding: $0 ?? [], as: UTF8.self) }
    guard texts.count > 2, let lsn = LSNText.value(texts[1]) else {
      throw ImportFailure("\(address.text) has made no slot")
    }
    return (texts[2], lsn, holder)
  }
}
