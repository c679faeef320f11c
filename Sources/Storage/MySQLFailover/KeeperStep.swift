import Metadata

/// The next thing that a keeper does. After each step it looks at the server again.
package enum KeeperStep: Sendable, Equatable {
  /// Nothing is to be done now.
  case wait(ServerState, problem: String? = nil)
  /// The same, and the wrapper reports this vote for the promised term.
  case vote(Vote)
  /// Makes the promise durable.
  case record(Promise)
  /// Looks at another server, and decides again.
  case inspect(MySQLReplication.Server)
  /// Catches up with the metadata log, and decides again.
  case readMetadata
  case lead
  case resign
  /// Changes the server.
  case change(ServerChange)
}

/// Statements for the keeper's own server.
package enum ServerChange: Sendable, Equatable {
  /// Ends the wrapper's writing sessions, lets waiting commits finish without acknowledgements, and forbids writes.
  case fence
  /// Sets up semi-synchronous replication, and then allows writes.
  case promote(acknowledgements: Int)
  /// Sets the source of a server that has none.
  case attach(MySQLReplication.Server)
  /// Connects to the source, and keeps the relay log.
  case startReceiving(MySQLReplication.Server)
  case stopReceiving
  case startApplying
  /// Removes the source and the relay log, with a transaction that has arrived in part.
  case forgetSource
  /// Forgets the GTIDs of a server without data: those of the statements that created its accounts.
  case resetGTIDs
  /// Begins to replace all data by a clone of that server.
  case rebuild(from: MySQLReplication.Server, reason: String)
  case cancelClone
}
