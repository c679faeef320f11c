import Execution
import MySQLSessions
import ProtocolOperations

extension MySQLShow {
  /// The rows of SHOW STATUS. A value that Kunlog could have, but does not count, is left out.
  func status() async -> [[String]] {
    let loops = await session.host.activity.ofThisNode()
    let sessions = loops.flatMap(\.sessions).filter { $0.pid != 0 }
    var values = Dictionary(loops.flatMap { $0.counters.map { ($0, $1) } }, uniquingKeysWith: +)
    values["Queries"] = values["Questions"]
    if !show.isGlobal { values.merge(backend.counters.byName) { $1 } }
    (values["Uptime"], values["Threads_connected"]) = (backend.uptimeSeconds, UInt64(sessions.count))
    values["Threads_running"] = UInt64(
      sessions.count { $0.state == "active" || $0.pid == session.state.info.processID })
    for name in Self.absent.split(whereSeparator: \.isWhitespace) { values[String(name)] = 0 }
    return values.sorted { $0.key < $1.key }.map { [$0, "\($1)"] }
  }

  /// Kunlog has no table cache, thread cache, query cache, key buffer, buffer pool or binary log.
  private static let absent = """
    Binlog_cache_disk_use Binlog_cache_use Innodb_buffer_pool_pages_data Innodb_buffer_pool_pages_dirty Innodb_buffer_pool_pages_free
    Innodb_buffer_pool_pages_total Innodb_buffer_pool_read_requests Innodb_buffer_pool_reads Key_read_requests Key_reads
    Key_write_requests Key_writes Open_table_definitions Open_tables Opened_tables Qcache_hits Qcache_inserts
    Qcache_queries_in_cache Slave_open_temp_tables Slaves_connected Slaves_running Threads_cached Threads_created
    """
}
