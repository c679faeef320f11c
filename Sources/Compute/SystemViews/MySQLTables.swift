import EventLoop
import Execution
import ProtocolOperations
import Plans
import SQLTypes
import SQLite
import SessionCore
import Settings

/// The views of MySQL's `information_schema` that show what runs. SHOW has the same rows.
@LoopActor
package struct MySQLTables {
  private typealias Row = [String: StoredValue]
  private let session: ComputeSession

  package init(_ session: ComputeSession) { self.session = session }

  /// nil for other relations.
  func rows(of relation: VirtualRelation) async -> [[StoredValue]]? {
    let rows: [Row]
    switch relation.name {
    case "processlist": rows = await processes()
    case "innodb_trx", "innodb_lock_waits": rows = await transactions(onlyWaits: relation.name != "innodb_trx")
    case "global_status", "session_status":
      return await status(isGlobal: relation.name == "global_status").map { [.text($0[0].uppercased()), .text($0[1])] }
    case "global_variables", "session_variables", "system_variables", "user_variables":
      rows = session.state.dialect.programHost?.variableRows(of: relation.name) ?? []
    case "time_zone_name": return TimeZoneDatabase.names.enumerated().map { [.text($1), .integer(Int64($0 + 1))] }
    default: return nil
    }
    return rows.map { row in relation.columns.map { row[$0.name.lowercased()] ?? .null } }
  }

  /// The rows of SHOW PROCESSLIST.
  package func processes(columns: [String]) async -> [[StoredValue]] {
    await processes().map { row in columns.map { row[$0.lowercased()] ?? .null } }
  }

  private func processes() async -> [Row] {
    await session.host.activity.allSessions(for: session).filter { session.sees($0.user) }.map { other -> Row in
      let (isActive, microseconds) = (other.state == "active", session.services.clock() - other.stateChange)
      let query: StoredValue = isActive ? .text(other.query) : .null
      return [
        "id": .integer(Int64(other.pid)), "user": .text(other.user), "host": .text(other.client),
        "db": other.schema.isEmpty ? .null : .text(other.schema), "command": .text(isActive ? "Query" : "Sleep"),
        "time": .integer(microseconds / 1_000_000), "time_ms": .real(Double(microseconds) / 1000),
        "state": .text(other.state), "info": query, "info_binary": query,
        "stage": .integer(0), "max_stage": .integer(0), "progress": .real(0),
      ]
    }
  }

  /// A transaction has the ID of its session.
  private func transactions(onlyWaits: Bool) async -> [Row] {
    let nodes = await session.host.activity.all(for: session).map(\.activity)
    let blockers = await session.host.activity.blockers(nodes)
    return nodes.flatMap(\.sessions).filter { $0.pid != 0 && session.sees($0.user) }.flatMap { other -> [Row] in
      let (id, awaited) = (StoredValue.integer(Int64(other.pid)), blockers[other.pid] ?? [])
      if onlyWaits { return awaited.map { ["requesting_trx_id": id, "blocking_trx_id": .integer(Int64($0))] } }
      let isOpen =
        other.pid == session.state.info.processID ? session.transaction?.isBlock == true : other.state != "idle"
      guard isOpen else { return [] }
      let start = (other.transactionStart == 0 ? other.stateChange : other.transactionStart) - postgresEpochMicroseconds
      return [
        [
          "trx_id": id, "trx_mysql_thread_id": id, "trx_state": .text(awaited.isEmpty ? "RUNNING" : "LOCK WAIT"),
          "trx_started": .integer(start - start % 1_000_000),
          "trx_query": other.state == "active" ? .text(other.query) : .null,
        ]
      ]
    }
  }

  /// The rows of SHOW STATUS. A value that Kunlog could have, but does not count, is left out.
  package func status(isGlobal: Bool) async -> [[String]] {
    let loops = await session.host.activity.ofThisNode()
    let sessions = loops.flatMap(\.sessions).filter { $0.pid != 0 }
    var values = Dictionary(loops.flatMap { $0.counters.map { ($0, $1) } }, uniquingKeysWith: +)
    values["Max_used_connections"] = loops.compactMap { $0.counters["Max_used_connections"] }.max()
    values["Queries"] = values["Questions"]
    if !isGlobal, let own = session.state.dialect.programHost?.sessionStatus { values.merge(own) { $1 } }
    (values["Uptime"], values["Threads_connected"]) = (session.host.activity.uptimeSeconds, UInt64(sessions.count))
    values["Uptime_since_flush_status"] = values["Uptime"]
    values["Threads_running"] = UInt64(
      sessions.count { $0.state == "active" || $0.pid == session.state.info.processID })
    for name in Self.absent.split(whereSeparator: \.isWhitespace) { values[String(name)] = 0 }
    return values.sorted { $0.key < $1.key }.map { [$0, "\($1)"] }
  }

  /// Kunlog has no table cache, thread cache, query cache, key buffer, buffer pool, binary log, Aria tables or delayed inserts.
  private static let absent = """
    Aria_pagecache_blocks_not_flushed Aria_pagecache_blocks_unused Aria_pagecache_blocks_used
    Aria_pagecache_read_requests Aria_pagecache_reads Aria_pagecache_write_requests Aria_pagecache_writes
    Aria_transaction_log_syncs Binlog_commits Binlog_bytes_written Binlog_cache_disk_use Binlog_cache_use
    Binlog_stmt_cache_disk_use Binlog_stmt_cache_use Delayed_errors Delayed_insert_threads Delayed_writes
    Innodb_adaptive_hash_hash_searches Innodb_adaptive_hash_non_hash_searches Innodb_buffer_pool_pages_data
    Innodb_buffer_pool_bytes_data Innodb_buffer_pool_pages_dirty Innodb_buffer_pool_bytes_dirty
    Innodb_buffer_pool_pages_flushed Innodb_buffer_pool_pages_free Innodb_buffer_pool_pages_made_not_young
    Innodb_buffer_pool_pages_made_young Innodb_buffer_pool_pages_misc Innodb_buffer_pool_pages_old
    Innodb_buffer_pool_pages_total Innodb_buffer_pool_pages_lru_flushed Innodb_buffer_pool_pages_lru_freed
    Innodb_buffer_pool_pages_split Innodb_buffer_pool_read_ahead_rnd Innodb_buffer_pool_read_ahead
    Innodb_buffer_pool_read_ahead_evicted Innodb_buffer_pool_read_requests Innodb_buffer_pool_reads
    Innodb_buffer_pool_wait_free Innodb_buffer_pool_write_requests Innodb_dblwr_pages_written Innodb_dblwr_writes
    Key_blocks_not_flushed Key_blocks_unused Key_blocks_used Key_blocks_warm Key_read_requests Key_reads
    Key_write_requests Key_writes Not_flushed_delayed_rows Open_table_definitions Open_tables Opened_table_definitions
    Opened_tables Qcache_free_blocks Qcache_free_memory Qcache_hits Qcache_inserts Qcache_lowmem_prunes
    Qcache_not_cached Qcache_queries_in_cache Qcache_total_blocks Slave_connections Slave_open_temp_tables
    Slave_received_heartbeats Slave_retried_transactions Slave_skipped_errors Slaves_connected Slaves_running
    Slow_launch_threads Table_open_cache_active_instances Table_open_cache_hits Table_open_cache_misses
    Table_open_cache_overflows Threadpool_idle_threads Threadpool_threads Threads_cached Threads_created
    """
}
