import EventLoop
import PreparedStatements
import SQLTypes
import SessionModel

/// The client as the backend sees it.
@LoopActor
package protocol SessionClient: AnyObject {
  /// The process ID that `pg_backend_pid()` returns and cancel requests carry.
  var processID: Int32 { get }

  /// What a request to cancel must carry besides; nil: its protocol has no such requests.
  var cancelKey: Int32? { get }

  /// The client's address as `host:port`, for `pg_stat_activity` and messages.
  var peerAddress: String { get }

  /// The address that the client has connected to.
  var localAddress: String { get }

  /// Whether the connection uses TLS.
  var isEncrypted: Bool { get }

  /// Sends a NOTICE or WARNING.
  func report(_ notice: SQLNotice)

  /// Tells the client the value of a setting. The backend calls this for each of `SettingTable.reportedNames` when the
  /// session opens, and after each change.
  func reportSetting(name: String, value: String)

  /// `DEALLOCATE`: drops a statement that the client prepared by message; nil drops all.
  ///
  /// - Returns: whether there was one. If not, the backend looks for one made by PREPARE and throws 26000 if there is
  ///   none.
  func deallocatePreparedStatement(named name: String?) -> Bool

  /// For `EXECUTE`: a statement that the client prepared by message.
  func preparedStatement(named name: String) -> (any ParsedStatement)?

  /// The names of those statements.
  var preparedStatementNames: [String] { get }

  /// Cancels the session's statement, or ends the session with 57P01.
  func stop(ends: Bool)

  /// Ends the session from outside: cancels its statement and tells the client.
  func terminate(_ error: SQLError)

  /// Passes on a NOTIFY.
  func notify(_ channel: String, payload: String, from processID: Int32)

  /// Sends pending output; false if the client does not read it.
  func flushAndDrain() async -> Bool
}

extension SessionClient {
  package func preparedStatement(named name: String) -> (any ParsedStatement)? { nil }
  package var preparedStatementNames: [String] { [] }
  package var cancelKey: Int32? { nil }
  package var localAddress: String { "" }
  package var isEncrypted: Bool { false }
  package func stop(ends: Bool) {}
  package func terminate(_ error: SQLError) {}
  package func notify(_ channel: String, payload: String, from processID: Int32) {}
  package func flushAndDrain() async -> Bool { true }
}

extension String {
  /// The port of `host:port`.
  package var portOfAddress: Int64? { split(separator: ":").last.flatMap { Int64($0) } }

  /// The host of `host:port`, without brackets.
  package var hostOfAddress: String { self[..<(lastIndex(of: ":") ?? endIndex)].filter { $0 != "[" && $0 != "]" } }
}
