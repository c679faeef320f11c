import CSQLite

/// Brief work: what a thread may do that must neither wait nor compute for long, such as an event loop's.
extension SQLiteDatabase {
  /// Largest value or row.
  package static let briefBytes = 16 << 10
  /// The progress handler is called after this many steps of SQLite's virtual machine. A row by its key takes a few dozen.
  private static let stepsPerTick: Int32 = 500
  private static let hasCachedReads = kunlog_sqlite3_install_cached_reads() != 0

  /// Runs the body with limits. Its statements fail if they need more steps than given, a large value, another
  /// connection's lock, a page that the kernel does not have in memory, or a function that may take long. Commits start
  /// no checkpoint.
  ///
  /// Never inlined: the header's thread-local variable must be the one of this file.
  @inline(never)
  package func briefly(steps: Int, context: SessionContext?, _ body: () -> Void) {
    let database = handle.pointer
    var ticks = steps / Int(Self.stepsPerTick)
    let lengthLimit = sqlite3_limit(database, SQLITE_LIMIT_LENGTH, Int32(Self.briefBytes))
    sqlite3_busy_timeout(database, 0)
    sqlite3_wal_autocheckpoint(database, 0)
    kunlog_sqlite3_require_cached_reads(Self.hasCachedReads ? 1 : 0)
    context?.isBrief = true
    withUnsafeMutablePointer(to: &ticks) { ticks in
      sqlite3_progress_handler(
        database, Self.stepsPerTick,
        { pointer in
          let ticks = pointer!.assumingMemoryBound(to: Int.self)
          ticks.pointee -= 1
          return ticks.pointee < 0 ? 1 : 0
        }, ticks)
      body()
      sqlite3_progress_handler(database, 0, nil, nil)
    }
    context?.isBrief = false
    kunlog_sqlite3_require_cached_reads(0)
    sqlite3_wal_autocheckpoint(database, Int32(clamping: options.checkpointPages))
    sqlite3_busy_timeout(database, Int32(clamping: options.busyTimeoutMilliseconds))
    sqlite3_limit(database, SQLITE_LIMIT_LENGTH, lengthLimit)
  }
}

extension ScalarFunction {
  /// How the names of those functions begin that are quick for all arguments of brief work.
  static let briefPrefixes = [
    "pg_int2_", "pg_int4_", "pg_int8_", "pg_to_int", "pg_float4_", "pg_float8_", "pg_numeric_add", "pg_numeric_sub",
    "pg_modify_", "pg_now", "pg_timestamptz_to_", "mysql_brief", "pg_to_tsquery", "pg_plainto_tsquery",
    "pg_phraseto_tsquery", "pg_websearch_", "pg_ts_configuration", "pg_ts_defined", "pg_search_lexemes",
    "pg_search_is_exact",
    "pg_rarest_keys", "pg_int_to_numeric", "pg_timestamp_to_", "pg_bound_",
  ]
}
