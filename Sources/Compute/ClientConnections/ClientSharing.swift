import EventLoop

/// The loops of a node, as the listener of one of them sees them. They share the ports and the limit of sessions.
@LoopActor
package protocol ClientSharing: AnyObject, Sendable {
  /// Whether this loop has the ports. The others get their clients from it.
  var listens: Bool { get }
  /// Of all loops.
  var sessionCount: Int { get }

  /// Gives a new client to a loop that has fewer than this one; false if there is none.
  ///
  /// - Parameter protocolNumber: for `ClientListener.adopt`.
  func handOver(_ connection: Connection, protocolNumber: Int) -> Bool
  /// Tells the others how many this loop has.
  func publish(connections: Int, sessions: Int)
  func cancelElsewhere(processID: Int32, key: Int32) async
}
