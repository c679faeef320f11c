import ChangeStreams
import ClientConnections
import Execution
import Passwords
import PostgresWire
import SQLTypes
import SessionModel

/// The start of the connection: carries out the effects of `StartupMachine`.
extension PostgresSession {
  /// Returns true if the session is open.
  func startUp() async -> Bool {
    let configuration = listener.configuration
    var startup = StartupMachine(
      configuration: StartupMachine.Configuration(
        offersTLS: configuration.tls != nil, requiresTLS: configuration.requiresTLS, cryptography: .openSSL,
        mockSecret: logins.mockSecret))
    var step = StartupMachine.Step(replies: [], effect: .awaitPacket)
    while true {
      for reply in step.replies { output.append(reply) }
      if case .errorResponse(_, let error)? = step.replies.last {
        let request = startup.request
        listener.gate.failed(self, user: request.user, database: request.database, error, auditor: logins.factory)
      }
      switch step.effect {
      case .awaitPacket:
        decoder.phase = .startup
        guard let next = await receivePacket(&startup) else { return false }
        step = next
      case .awaitMessage:
        decoder.phase = .authentication
        guard let next = await receiveAnswer(&startup) else { return false }
        step = next
      case .startTLS:
        flush()
        // TLS is only offered if it is configured.
        guard let tls = configuration.tls else { return false }
        connection.startTLSServer(tls)
        step = startup.tlsStarted()
      case .findVerifier(let user): step = await findVerifier(user, &startup)
      case .openSession(let request): step = await open(request, &startup)
      case .cancel(let processID, let secretKey):
        await listener.cancel(processID: processID, secretKey: secretKey)
        return false
      case .begin:
        decoder.phase = .session
        isBetweenTransactions = true
        flush()
        return !isGone
      case .close: return false
      }
      if isGone { return false }
    }
  }

  private func receivePacket(_ startup: inout StartupMachine) async -> StartupMachine.Step? {
    while true {
      do {
        if let packet = try decoder.nextStartupPacket() {
          return startup.receive(packet, unreadBytes: decoder.bufferedBytes)
        }
      } catch {
        return startup.failed(error)
      }
      guard await waitForInput() else { return nil }
    }
  }

  private func receiveAnswer(_ startup: inout StartupMachine) async -> StartupMachine.Step? {
    while true {
      do {
        if let message = try decoder.nextMessage() { return startup.receive(message) }
      } catch {
        return startup.failed(error)
      }
      guard await waitForInput() else { return nil }
    }
  }

  private func findVerifier(_ user: String, _ startup: inout StartupMachine) async -> StartupMachine.Step {
    guard admit() else {
      return startup.failed(ClientListener.tooManyClients)
    }
    do {
      try await logins.factory.beginLogin()
      let text = try await logins.factory.authenticationVerifier(user: user)
      if try listener.gate.trusts(self, user: user, database: startup.request.database) { return startup.trusted() }
      checkedVerifier = text
      return startup.verifierFound(
        text.flatMap { SCRAMVerifier($0) }, serverNonce: SecureRandom.bytes(18),
        certificateHash: connection.ownCertificateHash)
    } catch {
      return startup.failed(error)
    }
  }

  private func open(
    _ request: StartupMachine.Request, _ startup: inout StartupMachine
  ) async -> StartupMachine.Step {
    do throws(SQLError) {
      if let checkedVerifier, try await logins.factory.authenticationVerifier(user: request.user) != checkedVerifier {
        throw SQLError(
          .invalidAuthorizationSpecification, "the password of \"\(request.user)\" has changed during the login")
      }
      let backend = try await logins.factory.makeSession(
        user: request.user, database: request.database,
        parameters: request.settings.map { ($0.name, $0.value) }, client: self)
      self.backend = backend
      (backend as? ComputeSession)?.warnOfIncompleteDump()
      if request.replicates {
        guard let session = backend as? ComputeSession, let slots = session.host.slots as? ReplicationSlots else {
          throw SQLError(.featureNotSupported, "replication connections are not supported here")
        }
        replication = try ReplicationSession(session, slots)
      }
      return startup.sessionOpened(
        processID: processID, secretKey: secretKey, status: backend.transactionStatus)
    } catch {
      return startup.failed(error)
    }
  }
}
