import EventLoop
import Glibc
import MySQLClient
import MySQLTables
import SQLTypes
import StorageEngine
import Synchronization

/// All connections that a wrapper has to its server while it leads. If one is lost, all are closed.
package final class StoreConnections: Sendable {
  private struct State {
    var all: [ObjectIdentifier: MySQLConnection] = [:]
    var idleReaders: [MySQLConnection] = []
    /// Set once they are closed.
    var reason: String?
  }

  private final class Login: Sendable {
    let result = Mutex<Result<MySQLConnection, MySQLFailure>?>(nil)
  }

  /// READ COMMITTED takes no gap locks. Lists of keys must use their index.
  private static let settings = """
    SET SESSION autocommit = 1, transaction_isolation = 'READ-COMMITTED', completion_type = 'NO_CHAIN', max_execution_time = 0,
    wait_timeout = 31536000, net_write_timeout = 3600, range_optimizer_max_mem_size = 0, information_schema_stats_expiry = 0
    """

  let address: MySQLAddress
  private let onLoss: @Sendable (String) -> Void
  private let state = Mutex(State())

  /// - Parameter onLoss: called once, on any thread, unless `close` comes first.
  package init(_ address: MySQLAddress, onLoss: @escaping @Sendable (String) -> Void) {
    (self.address, self.onLoss) = (address, onLoss)
  }

  /// Makes all running and later calls fail. Does not block.
  package func close() { close(because: "the wrapper no longer leads") }

  /// Returns whether they were open.
  @discardableResult
  private func close(because reason: String) -> Bool {
    state.withLock { state in
      guard state.reason == nil else { return false }
      for connection in state.all.values { connection.interrupt() }
      state = State(reason: reason)
      return true
    }
  }

  /// Closes them because the state of the server is unknown, and returns the error to throw.
  func giveUp(_ reason: some CustomStringConvertible) -> RowStoreFailure {
    if close(because: reason.description) { onLoss(reason.description) }
    let cause = state.withLock { $0.reason ?? "" }
    return .lost(
      SQLError(
        .serializationFailure, "the shard has lost its MySQL server \(address.text)", detail: cause,
        hint: "Retry the transaction."))
  }

  /// Runs a body whose failure leaves the server in an unknown state.
  func requiring<Value>(_ body: () throws(MySQLFailure) -> Value) throws(RowStoreFailure) -> Value {
    do throws(MySQLFailure) { return try body() } catch { throw giveUp(error) }
  }

  /// The same for a body that MySQL may refuse.
  func attempting<Value>(_ body: () throws(MySQLFailure) -> Value) throws(RowStoreFailure) -> Value {
    do throws(MySQLFailure) { return try body() } catch {
      throw error.isConnectionLost
        ? giveUp(error) : .refused(SQLError(.systemError, "MySQL at \(address.text) answers: \(error)"))
    }
  }

  /// A login cannot be interrupted, and takes 10 s if the server is paused. So it runs on a thread that `close` leaves behind.
  private func logIn() throws(MySQLFailure) -> MySQLConnection {
    let (login, thread) = (Login(), WorkerThread(name: "login"))
    thread.post { [address] in
      let result = Result { () throws(MySQLFailure) in try MySQLConnection(address) }
      login.result.withLock { $0 = result }
    }
    thread.shutdown()
    while state.withLock({ $0.reason == nil }) {
      if let result = login.result.withLock({ $0 }) { return try result.get() }
      usleep(500)
    }
    throw MySQLFailure(number: 0, sqlState: "HY000", message: "the login was given up", isConnectionLost: true)
  }

  private func connect() throws(MySQLFailure) -> MySQLConnection {
    let connection = try logIn()
    state.withLock { state in
      if state.reason == nil { state.all[ObjectIdentifier(connection)] = connection } else { connection.interrupt() }
    }
    try Self.configure(connection)
    return connection
  }

  static func configure(_ connection: MySQLConnection) throws(MySQLFailure) {
    try connection.run(settings + "; " + MySQLTable.sessionSettings)
  }

  /// A connection for writes. Its lock makes it wait until the session of an earlier leader has ended, with all that it had sent.
  func writer(named name: String) throws(RowStoreFailure) -> MySQLConnection {
    let connection = try requiring { () throws(MySQLFailure) in try connect() }
    let answer = try requiring { () throws(MySQLFailure) in try connection.rows("SELECT GET_LOCK('kunlog \(name)', -1)")
    }
    guard answer == [["1"]] else { throw giveUp("the server does not grant the lock 'kunlog \(name)'") }
    return connection
  }

  /// A connection whose loss concerns only its user. It is closed when it is released.
  final class Separate {
    let value: MySQLConnection
    private let owner: StoreConnections

    fileprivate init(_ value: MySQLConnection, of owner: StoreConnections) { (self.value, self.owner) = (value, owner) }

    deinit {
      value.interrupt()
      owner.state.withLock { [id = ObjectIdentifier(value)] in $0.all[id] = nil }
    }
  }

  func separate() throws(MySQLFailure) -> Separate { Separate(try connect(), of: self) }

  /// Lends a connection for one query.
  func reading<Value>(_ body: (MySQLConnection) throws(MySQLFailure) -> Value) throws(RowStoreFailure) -> Value {
    let (idle, reason) = state.withLock { ($0.idleReaders.popLast(), $0.reason) }
    if let reason { throw giveUp(reason) }
    let connection: MySQLConnection
    do throws(MySQLFailure) { connection = if let idle { idle } else { try connect() } } catch {
      // A server that has no room for another session still serves the others.
      guard error.number == 1040 || error.number == 1203 else { throw giveUp(error) }
      throw .refused(
        SQLError(.tooManyConnections, "MySQL at \(address.text) answers: \(error)", hint: "Raise its max_connections."))
    }
    defer { state.withLock { if $0.reason == nil { $0.idleReaders.append(connection) } } }
    return try attempting { () throws(MySQLFailure) in try body(connection) }
  }
}

extension [UInt8] {
  mutating func append(sql text: String) { self += text.utf8 }
}

extension MySQLRow {
  func number(_ place: Int) -> UInt64 { self[place].flatMap { UInt64(String(decoding: $0, as: UTF8.self)) } ?? 0 }
  func bytes(_ place: Int) -> [UInt8] { self[place].map(Array.init) ?? [] }
  func text(_ place: Int) -> String? { self[place].map { String(decoding: $0, as: UTF8.self) } }
}
