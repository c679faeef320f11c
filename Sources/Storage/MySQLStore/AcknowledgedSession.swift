import MySQLClient
import StorageEngine

/// A session whose commits count only if replicas have acknowledged them.
///
/// MySQL also answers OK when semi-synchronous replication is switched off, or when the server shuts down. Its counters tell.
///
/// Unchecked: one thread uses it.
final class AcknowledgedSession: @unchecked Sendable {
  /// How many commits the server has answered with and without acknowledgements.
  private struct Counters {
    var isOn = false
    var acknowledged: UInt64 = 0
    var unacknowledged: UInt64 = 0
  }

  let connection: MySQLConnection
  private let connections: StoreConnections
  /// nil: the shard has no replicas.
  private var counters: Counters?

  init(named name: String, hasReplicas: Bool, _ connections: StoreConnections) throws(RowStoreFailure) {
    (self.connections, connection) = (connections, try connections.writer(named: name))
    if hasReplicas { counters = try readCounters(after: "") }
  }

  /// Runs a statement that commits a write.
  func commit(_ statement: String = "COMMIT") throws(RowStoreFailure) {
    guard let before = counters else {
      return try connections.requiring { () throws(MySQLFailure) in _ = try connection.run(statement) }
    }
    let after = try readCounters(after: statement + "; ")
    guard after.isOn, after.unacknowledged == before.unacknowledged, after.acknowledged > before.acknowledged else {
      throw connections.giveUp("the server has committed without the acknowledgements of its replicas")
    }
    counters = after
  }

  private func readCounters(after statement: String) throws(RowStoreFailure) -> Counters {
    let rows = try connections.requiring { () throws(MySQLFailure) in
      try connection.rows(statement + "SHOW GLOBAL STATUS LIKE 'Rpl\\_semi\\_sync\\_source\\_%'")
    }
    func value(_ name: String) -> String { rows.first { $0[0] == "Rpl_semi_sync_source_\(name)" }?[1] ?? "" }
    return Counters(
      isOn: value("status") == "ON", acknowledged: UInt64(value("yes_tx")) ?? 0,
      unacknowledged: UInt64(value("no_tx")) ?? 0)
  }
}
