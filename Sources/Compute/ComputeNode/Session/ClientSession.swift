import EventLoop
import SQLTypes

/// A client's connection in either protocol, as its listener sees it.
@LoopActor
protocol ClientSession: SessionClient {
  var connection: Connection { get }
  var listener: ClientListener { get }
  /// Whether it has answered everything, and has no open transaction.
  var isBetweenTransactions: Bool { get }

  func start()
  func cancelStatement()
  /// Ends the session from outside: cancels its statement and tells the client.
  func terminate(_ error: SQLError)
}

extension ClientSession {
  var peerAddress: String { connection.peerAddress }

  var host: String { peerAddress.hostOfAddress }

  func stop(ends: Bool) { if ends { terminate(ClientListener.terminatedByCommand) } else { cancelStatement() } }

  func endIfDrained() { if listener.isDraining, isBetweenTransactions { stop(ends: true) } }
}

extension String {
  /// The host of `host:port`, without brackets.
  var hostOfAddress: String { self[..<(lastIndex(of: ":") ?? endIndex)].filter { $0 != "[" && $0 != "]" } }
}
