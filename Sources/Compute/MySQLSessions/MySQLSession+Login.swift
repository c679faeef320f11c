import ClientConnections
import EventLoop
import Execution
import Metadata
import MySQLValues
import MySQLWire
import Passwords
import PostgresWire
import SQLTypes

// The start of the connection: carries out the steps of `Authentication`.
extension MySQLSession {
  func greet() async throws(SQLError) {
    processID = listener.nextProcessID()
    let tls = listener.configuration.tls
    stream.send(Greeting.message(connection: processID, nonce: nonce, offersTLS: tls != nil))
    var request = try LoginRequest(await receive())
    if request.asksForTLS, let tls {
      connection.startTLSServer(tls, received: stream.takeInput())
      request = try LoginRequest(await receive())
    }
    guard connection.isEncrypted || !listener.configuration.requiresTLS else {
      throw SQLError(mysql: 3159, "This server takes only connections with TLS")
    }
    guard listener.admit(self) else { throw ClientListener.tooManyClients }
    capabilities = request.capabilities
    try await logIn(request)
    flush()
    stream.limitBytes = PacketStream.maximumMessageBytes
    if capabilities.contains(.compression) { stream.compression = .zlib }
  }

  func logIn(_ request: LoginRequest) async throws(SQLError) {
    do throws(SQLError) {
      try await logins.factory.beginLogin()
      let database = logins.factory.image.databases[WellKnown.firstDatabase]?.name ?? ""
      let verifier = logins.factory.verifier(user: request.user)
      let isAccepted =
        try listener.gate.trusts(self, user: request.user, database: database) ? true : try await authenticate(request)
      // The password may have changed during the exchange.
      try await logins.factory.awaitCatalog()
      guard isAccepted, verifier == logins.factory.verifier(user: request.user) else {
        throw SQLError(mysql: 1045, "Access denied for user '\(request.user)'@'\(host)' (using password: YES)")
      }
      try await logins.factory.checkLimitOfNode(user: request.user)
      try open(user: request.user, database: request.database, request.collation)
      backend?.session.state.audit?.loggedIn()
    } catch {
      listener.gate.failed(self, user: request.user, database: request.database, error, auditor: logins.factory)
      throw error
    }
  }

  /// Begins a new session in place of the present one.
  func open(user: String, database: String, _ collation: MySQLCollation) throws(SQLError) {
    backend.take()?.close()
    statements = [:]
    let backend = try MySQLBackend(user: user, client: self, collation: collation)
    self.backend = backend
    if !database.isEmpty { try backend.use(database) }
    stream.sendOK(backend.takeCompletion(), capabilities)
  }

  private func authenticate(_ request: LoginRequest) async throws(SQLError) -> Bool {
    // A role that does not exist fails like one with another password.
    let (scram, native) =
      logins.factory.verifier(user: request.user).map(RoleVerifier.parts) ?? (
        "", Authentication.nativeVerifier(SecureRandom.bytes(32))
      )
    let known = logins.passwords[request.user]
    var authentication = Authentication(
      nonce: nonce, native: native, cached: known?.verifier == scram ? known?.entry : nil,
      isEncrypted: connection.isEncrypted)
    var step = authentication.begin(request, isNativeOnly: scram.hasPrefix(RoleVerifier.nativePrefix))
    while true {
      switch step {
      case .ask(let message):
        stream.send(message)
        step = authentication.receive(try await receive())
      case .sendPublicKey: step = .ask([1] + (await logins.key.value.publicKey))
      case .decrypt(let bytes): step = authentication.decrypted(await logins.key.value.decrypt(bytes))
      case .check(let password):
        let isRight =
          SCRAMVerifier(scram)?.matches(password, cryptography: .openSSL) ?? ImportedHash(scram)?.matches(password)
        guard isRight == true else { return false }
        logins.passwords[request.user] = (scram, Authentication.cacheEntry(password))
        return true
      case .accept(let message):
        if let message { stream.send(message) }
        return true
      case .refuse: return false
      }
    }
  }
}
