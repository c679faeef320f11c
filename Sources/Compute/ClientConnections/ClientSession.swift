import EventLoop
import Execution
import SQLTypes
import SessionCore

/// A client's connection in either protocol, as its listener sees it.
@LoopActor
package protocol ClientSession: SessionClient {
  var connection: Connection { get }
  var listener: ClientListener { get }
  /// Whether it has answered everything, and has no open transaction.
  var isBetweenTransactions: Bool { get }

  func start()
  func cancelStatement()
}

extension ClientSession {
  package var peerAddress: String { connection.peerAddress }
  package var localAddress: String { connection.localAddress }

  package var isEncrypted: Bool { connection.isEncrypted }

  package var host: String { peerAddress.hostOfAddress }

  package func stop(ends: Bool) { if ends { terminate(ClientListener.terminatedByCommand) } else { cancelStatement() } }

  package func endIfDrained() { if listener.isDraining, isBetweenTransactions { stop(ends: true) } }
}

extension SQLError {
  /// Errors that end the whole session (PostgreSQL 15 manual, appendix A: 57P0x and 25P03).
  package var endsSession: Bool {
    [
      .adminShutdown, .crashShutdown, .cannotConnectNow, .databaseDropped, .idleSessionTimeout,
      .idleInTransactionTimeout,
    ].contains(sqlState)
  }
}
