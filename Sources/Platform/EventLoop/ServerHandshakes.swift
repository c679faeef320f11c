/// Takes accepted connections through the handshake of TLS, which may last 10 s, and hands them out.
@LoopActor
package final class ServerHandshakes {
  package static let standardMaximum = 1024

  private let tls: TLSConfiguration?
  private let maximum: Int
  private let onConnection: @LoopActor (Connection) -> Void
  private var underWay = 0
  /// Gets the connections that name an addressee (`Connection.connect`), before their handshakes.
  package var onAddressed: (@LoopActor (Connection, _ addressee: UInt8) -> Void)?

  /// - Parameters:
  ///   - tls: nil: connections are handed out at once.
  ///   - maximum: new connections are closed while this many handshakes are under way.
  package init(
    tls: TLSConfiguration?, maximum: Int = standardMaximum, onConnection: @escaping @LoopActor (Connection) -> Void
  ) throws(NetworkError) {
    if let tls { _ = try TLSContext.load(tls, .server) }
    (self.tls, self.maximum, self.onConnection) = (tls, maximum, onConnection)
  }

  package func admit(_ connection: Connection) {
    guard let tls else { return onConnection(connection) }
    guard underWay < maximum else { return connection.abort(.closed) }
    underWay += 1
    connection.onMade = { [self, unowned connection] outcome in
      underWay -= 1
      if case .established = outcome { onConnection(connection) }
    }
    guard let onAddressed else { return connection.startTLSServer(tls) }
    connection.readAddressee { [unowned connection] addressee in
      if let addressee { onAddressed(connection, addressee) } else { connection.startTLSServer(tls) }
    }
  }
}
