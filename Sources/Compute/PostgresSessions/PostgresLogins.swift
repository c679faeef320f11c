import ClientConnections
import EventLoop
import Execution
import Passwords
import PostgresWire

/// What the logins of PostgreSQL's clients share.
@LoopActor
struct PostgresLogins {
  let factory: any SessionBackendFactory
  /// Maximum sizes of messages.
  let limits: FrontendDecoder.Limits
  /// Gives roles that do not exist a stable salt, so that clients cannot tell them from others.
  let mockSecret = SecureRandom.bytes(32)
}

extension ClientListener {
  /// Starts to listen for PostgreSQL's clients.
  package convenience init(
    configuration: Configuration, factory: any SessionBackendFactory, limits: FrontendDecoder.Limits = .init()
  ) throws(NetworkError) {
    let logins = PostgresLogins(factory: factory, limits: limits)
    try self.init(configuration: configuration) { PostgresSession(connection: $0, listener: $1, logins: logins) }
  }
}
