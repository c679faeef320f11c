import Metadata
import MySQLClient
import Replica
import StorageEngine

/// A shard's rows and log on its primary, for one period in which the wrapper leads. All methods block.
package final class PrimaryStore: Sendable {
  package static let maximumEntryBytes = LogTables.maximumBlobBytes

  package let rows: MySQLRowStore
  package let writer: LogWriter
  package let history: BinlogHistory
  /// Counts the periods of all leaders of the shard. Entries have it as their term.
  package let leadership: UInt64
  /// What it has found on the server.
  package let checkpoint: EngineState
  package let firstIndex: UInt64
  package let lastIndex: UInt64
  private let connections: StoreConnections
  private let lease: AcknowledgedSession

  /// Waits for the sessions of earlier leaders to end, and then for replicas to acknowledge the new leadership. They then have
  /// all that is on this server.
  package init(_ connections: StoreConnections, shard: ShardID, cluster: ClusterID, term: UInt64, hasReplicas: Bool)
    throws
  {
    let sessions = try (0..<MySQLRowStore.sessionCount).map { try connections.writer(named: "tables \($0)") }
    let log = try AcknowledgedSession(named: "log", hasReplicas: hasReplicas, connections)
    lease = try AcknowledgedSession(named: "lease", hasReplicas: hasReplicas, connections)
    let tables = LogTables(log.connection, connections)
    leadership = try tables.beginLeadership(of: shard, in: cluster, term: term)
    try log.commit()
    try tables.addMissingTables()
    history = BinlogHistory(connections)
    rows = try MySQLRowStore(connections, sessions: sessions, shard: shard, leadership: leadership)
    writer = try LogWriter(log, rows)
    checkpoint = try tables.checkpoint()
    let range = try tables.range()
    firstIndex = range.first > 0 ? min(range.first, checkpoint.index + 1) : checkpoint.index + 1
    (lastIndex, self.connections) = (max(range.last, checkpoint.index), connections)
  }

  /// Makes a write that replicas acknowledge. So no other server was the primary when it began. One thread may call it.
  package func renewLease() throws(RowStoreFailure) {
    try lease.commit("UPDATE _kunlog.lease SET renewals = renewals + 1")
  }

  /// See `ShardLog.entries`.
  package func entries(in range: ClosedRange<UInt64>, limitBytes: Int) throws(RowStoreFailure) -> [CommittedEntry] {
    try connections.reading { (connection) throws(MySQLFailure) in
      try LogTables(connection, connections).entries(in: range, limitBytes: limitBytes)
    }
  }

  package func checkpointIndex() throws(RowStoreFailure) -> UInt64 {
    try connections.reading { (connection) throws(MySQLFailure) in
      try LogTables(connection, connections).checkpointIndex()
    }
  }

  /// Deletes the entries before the index. The checkpoint must contain them, and the ends of the transactions that they prepare.
  package func trim(before index: UInt64) throws(RowStoreFailure) {
    try rows.withSession { (session) throws(RowStoreFailure) in
      try connections.attempting { () throws(MySQLFailure) in try LogTables(session, connections).trim(before: index) }
    }
  }
}
