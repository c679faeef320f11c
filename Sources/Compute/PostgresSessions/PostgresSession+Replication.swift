import ChangeStreams
import ClientConnections
import EventLoop
import Execution
import PostgresWire
import PreparedStatements
import SQLTypes
import SessionModel
import StreamFormats

/// A connection with `replication=database`.
extension PostgresSession: StreamClient {
  var encoding: ClientEncoding { output.encoding }

  /// Runs a command of the replication protocol; nil for SQL.
  func runReplication(_ text: String) async throws(SQLError) -> StatementResult? {
    guard let replication, let command = try ReplicationCommand(text) else { return nil }
    let result = try await replication.run(command, self)
    if case .start = command {
      output.append(.copyDone)
      output.append(.commandComplete(tag: "COPY 0"))
    }
    return result
  }

  func beginStream() {
    output.append(.copyBothResponse)
    // A stream can go on at another compute node at any time.
    isBetweenTransactions = true
  }

  func send(copyData bytes: [UInt8]) {
    let place = output.beginMessage(UInt8(ascii: "d"))
    output.append(bytes)
    output.endMessage(place)
  }

  func takeInput() throws(SQLError) -> (messages: [[UInt8]], isDone: Bool) {
    var (messages, isDone): ([[UInt8]], Bool) = ([], false)
    // What a client has confirmed before it has left counts.
    while !isDone, let message = try decoder.nextMessage() {
      switch message {
      case .copyData(let bytes): messages.append(bytes)
      case .copyDone: isDone = true
      case .terminate: connection.close()
      case .flush, .sync: break
      default: throw SQLError(.protocolViolation, "unexpected message during replication")
      }
    }
    resumeReading()
    endIfDrained()
    guard !messages.isEmpty || !isGone && connection.isOpen else {
      throw SQLError(.adminShutdown, "the client has gone")
    }
    return (messages, isDone)
  }
}
