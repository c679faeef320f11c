import Logging
import MySQLClient
import StorageEngine
import Synchronization

/// Reads the pages of one `StoredVersion` from a replica, so that the copy of a whole table spares the primary.
///
/// Any replica will do that has the version's commits, and none of a later leader: all its other commits are noted for undoing.
final class ReplicaReader: Sendable {
  private enum State {
    case untried
    /// - Parameter renames: the table's, when the replica had caught up.
    case reading(MySQLConnection, renames: Int)
    case unavailable
  }

  private static let catchUpSeconds = 2
  private static let silenceSeconds: UInt32 = 10

  private let replicas: [MySQLAddress]
  private let leadership: UInt64
  private let table: StoredTable
  private let connections: StoreConnections
  private let state = Mutex(State.untried)

  init(_ table: StoredTable, replicas: [MySQLAddress], leadership: UInt64, _ connections: StoreConnections) {
    (self.table, self.replicas, self.leadership, self.connections) = (table, replicas, leadership, connections)
  }

  /// Runs a query. false: its rows are void, and the primary must answer this query and all later ones. Blocks.
  func run(_ sql: [UInt8], each: (MySQLRow) -> Void) -> Bool {
    state.withLock { state in
      if case .unavailable = state { return false }
      if case .untried = state { state = connect() }
      guard case .reading(let connection, let renames) = state, (try? connection.run(sql, each: each)) != nil,
        (try? connection.rows("SELECT leadership FROM _kunlog.shard")) == [["\(leadership)"]], table.renames == renames
      else {
        state = .unavailable
        guard !replicas.isEmpty else { return false }
        let name = table.description.shape.definition.table.name
        Logger(label: "wrapper").warning("reads table \(name) from the primary, because no replica has kept up with it")
        return false
      }
      return true
    }
  }

  private func connect() -> State {
    let renames = table.renames
    let executed = try? connections.reading { (connection) throws(MySQLFailure) in
      try connection.rows("SELECT @@global.gtid_executed")
    }
    guard renames % 2 == 0, let gtids = executed?.first?[0] else { return .unavailable }
    for address in replicas {
      guard let connection = try? MySQLConnection(address, silenceSeconds: Self.silenceSeconds),
        (try? StoreConnections.configure(connection)) != nil,
        (try? connection.rows("SELECT WAIT_FOR_EXECUTED_GTID_SET('\(gtids)', \(Self.catchUpSeconds))")) == [["0"]]
      else { continue }
      return .reading(connection, renames: renames)
    }
    return .unavailable
  }
}
