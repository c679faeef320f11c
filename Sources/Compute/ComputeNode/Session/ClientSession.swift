import EventLoop
import SQLTypes

/// A client's connection in either protocol, as its listener sees it.
@LoopActor
protocol ClientSession: SessionClient {
  var connection: Connection { get }
  var listener: ClientListener { get }
  /// The role that has logged in.
  var user: String? { get }

  func start()
  func cancelStatement()
  /// Ends the session from outside: cancels its statement and tells the client.
  func terminate(_ error: SQLError)
}

extension ClientSession {
  var peerAddress: String { connection.peerAddress }

  func user(ofSession processID: Int32) -> String? { listener.session(processID)?.user }

  func stopSession(_ processID: Int32, ends: Bool) {
    guard let session = listener.session(processID) else { return }
    guard ends else { return session.cancelStatement() }
    session.terminate(ClientListener.terminatedByCommand)
  }
}
