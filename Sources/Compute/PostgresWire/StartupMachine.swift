import SQLTypes
import SessionModel

/// The start of a connection (PostgreSQL 15 manual, 55.2.1): encryption, startup packet, authentication, opening the
/// session. `SessionMachine` takes over afterwards.
///
/// Pure: each input returns the messages to send and the next effect. Random bytes and cryptographic functions are
/// passed in.
package struct StartupMachine: Sendable {
  /// The state of the start.
  package enum State: Sendable, Equatable {
    /// Waiting for a packet without tag.
    case awaitingPacket
    /// The connection negotiates TLS.
    case startingTLS
    /// Looking up the role's verifier.
    case findingVerifier
    /// Waiting for the client to choose a mechanism and send client-first-message.
    case awaitingSASLInitial
    /// The client chose a mechanism without sending client-first-message, which follows separately.
    case awaitingSASLFirst
    /// Waiting for client-final-message.
    case awaitingSASLFinal
    /// The client is authenticated; opening its session.
    case openingSession
    /// The session runs, or the connection ends.
    case ended
  }

  /// The settings of the start.
  package struct Configuration: Sendable {
    /// Whether there is a certificate, so that TLS can be offered.
    package var offersTLS: Bool
    /// Whether clients without TLS are refused.
    package var requiresTLS: Bool
    /// The functions of SCRAM.
    package var cryptography: SCRAMCryptography
    /// Random bytes that stay the same while the process lives. They determine the salts of roles that do not exist.
    package var mockSecret: [UInt8]

    /// A configuration.
    package init(offersTLS: Bool, requiresTLS: Bool, cryptography: SCRAMCryptography, mockSecret: [UInt8]) {
      self.offersTLS = offersTLS
      self.requiresTLS = requiresTLS
      self.cryptography = cryptography
      self.mockSecret = mockSecret
    }
  }

  /// The client's identity and settings.
  package struct Request: Sendable, Equatable {
    /// The role.
    package let user: String
    /// The database; by default it has the name of the role.
    package let database: String
    /// The settings in the client's order, including those in `options`.
    package let settings: [StartupParameter]
    /// Whether it may send the commands of logical replication.
    package var replicates = false

    /// A request.
    package init(user: String, database: String, settings: [StartupParameter]) {
      self.user = user
      self.database = database
      self.settings = settings
    }
  }

  /// What the caller does after it has written the replies.
  package enum Effect: Sendable, Equatable {
    /// Read a packet without tag.
    case awaitPacket
    /// Read a tagged message.
    case awaitMessage
    /// Start TLS as the server, then call `tlsStarted`.
    case startTLS
    /// Look the role up, then call `verifierFound` or `failed`.
    case findVerifier(user: String)
    /// Open the session, then call `sessionOpened` or `failed`.
    case openSession(Request)
    /// Cancel the statement of another session, then close without an answer.
    case cancel(processID: Int32, secretKey: Int32)
    /// Start the session with `SessionMachine`.
    case begin
    /// Close the connection after sending the replies.
    case close
  }

  /// The result of an input.
  package struct Step: Sendable, Equatable {
    /// Messages to send, in order.
    package let replies: [BackendMessage]
    /// The effect to carry out after sending them.
    package let effect: Effect

    /// A step.
    package init(replies: [BackendMessage] = [], effect: Effect) {
      self.replies = replies
      self.effect = effect
    }
  }

  /// The state of the start.
  package private(set) var state = State.awaitingPacket
  private let configuration: Configuration
  private var isEncrypted = false
  private var hasAskedGSS = false
  private var hasAskedTLS = false
  package private(set) var request = Request(user: "", database: "", settings: [])
  private var exchange: SCRAMExchange?
  /// NegotiateProtocolVersion is sent with the first answer to the startup packet.
  private var pendingNegotiation: [BackendMessage] = []

  /// A machine for a new connection.
  package init(configuration: Configuration) { self.configuration = configuration }

  /// Handles a packet without tag.
  ///
  /// - Parameter unreadBytes: number of bytes that the client sent after it. There must be none after a request for
  ///   encryption,
  ///   because an attacker could insert commands before the handshake.
  package mutating func receive(_ packet: StartupPacket, unreadBytes: Int) -> Step {
    assert(state == .awaitingPacket)
    switch packet {
    case .cancelRequest(let processID, let secretKey):
      state = .ended
      return Step(replies: [], effect: .cancel(processID: processID, secretKey: secretKey))
    case .tlsRequest:
      guard !hasAskedTLS, !isEncrypted else { return refuse(Self.repeatedRequest) }
      guard unreadBytes == 0 else { return refuse(Self.dataAfterRequest("SSL")) }
      hasAskedTLS = true
      guard configuration.offersTLS else {
        return Step(replies: [.encryptionAnswer(accepted: false)], effect: .awaitPacket)
      }
      state = .startingTLS
      return Step(replies: [.encryptionAnswer(accepted: true)], effect: .startTLS)
    case .gssEncryptionRequest:
      guard !hasAskedGSS, !isEncrypted else { return refuse(Self.repeatedRequest) }
      guard unreadBytes == 0 else { return refuse(Self.dataAfterRequest("GSSAPI encryption")) }
      hasAskedGSS = true
      return Step(replies: [.encryptionAnswer(accepted: false)], effect: .awaitPacket)
    case .startup(let version, let parameters): return start(version: version, parameters)
    }
  }

  /// TLS has been established.
  package mutating func tlsStarted() -> Step {
    assert(state == .startingTLS)
    state = .awaitingPacket
    isEncrypted = true
    return Step(replies: [], effect: .awaitPacket)
  }

  /// The role was looked up.
  ///
  /// - Parameters:
  ///   - verifier: nil if the role does not exist or has no password.
  ///   - serverNonce: 18 fresh random bytes.
  ///   - certificateHash: of the server's certificate, for channel binding.
  package mutating func verifierFound(_ verifier: SCRAMVerifier?, serverNonce: [UInt8], certificateHash: [UInt8]? = nil)
    -> Step
  {
    assert(state == .findingVerifier)
    state = .awaitingSASLInitial
    exchange = SCRAMExchange(
      verifier: verifier, user: request.user, serverNonce: serverNonce, mockSecret: configuration.mockSecret,
      cryptography: configuration.cryptography, certificateHash: certificateHash)
    defer { pendingNegotiation = [] }
    return Step(
      replies: pendingNegotiation + [.authenticationSASL(mechanisms: exchange?.mechanisms ?? [])],
      effect: .awaitMessage)
  }

  /// In place of `verifierFound`: the client needs no password.
  package mutating func trusted() -> Step {
    state = .openingSession
    return Step(replies: pendingNegotiation + [.authenticationOK], effect: .openSession(request))
  }

  /// Handles a tagged message.
  package mutating func receive(_ message: FrontendMessage) -> Step {
    assert([.awaitingSASLInitial, .awaitingSASLFirst, .awaitingSASLFinal].contains(state))
    switch message {
    case .authenticationResponse(let body):
      do {
        return switch state {
        case .awaitingSASLInitial: try receiveSASLInitial(body)
        case .awaitingSASLFirst: try receiveSASLFirst(body)
        default: try receiveSASLFinal(body)
        }
      } catch {
        return refuse(error)
      }
    case .terminate:
      state = .ended
      return Step(replies: [], effect: .close)
    default:
      return refuse(
        SQLError(.protocolViolation, "expected SASL response, got another message type"))
    }
  }

  /// The session is open and its reported settings were sent.
  package mutating func sessionOpened(processID: Int32, secretKey: Int32, status: TransactionStatus) -> Step {
    assert(state == .openingSession)
    state = .ended
    return Step(
      replies: [.backendKeyData(processID: processID, secretKey: secretKey), .readyForQuery(status)],
      effect: .begin)
  }

  /// The start has failed: tells the client and ends the connection.
  package mutating func failed(_ error: SQLError) -> Step { refuse(error) }

  private mutating func refuse(_ error: SQLError) -> Step {
    state = .ended
    return Step(replies: [.errorResponse(.fatal, error)], effect: .close)
  }

  /// Version 3.2 as the startup packet encodes it. It only allows longer keys for cancelling, so the messages are those of 3.0.
  private static let newestVersion: UInt32 = 3 << 16 | 2

  private static let repeatedRequest = SQLError(.protocolViolation, "unsupported frontend protocol")

  private static func dataAfterRequest(_ kind: String) -> SQLError {
    SQLError(
      .protocolViolation, "received unencrypted data after \(kind) request",
      detail: "This could be either a client-software bug or evidence of an attempted man-in-the-middle attack.")
  }
}

/// The startup packet.
extension StartupMachine {
  private mutating func start(version: UInt32, _ parameters: [StartupParameter]) -> Step {
    let major = version >> 16
    let minor = version & 0xffff
    guard major == 3 else {
      return refuse(
        SQLError(
          .featureNotSupported,
          "unsupported frontend protocol \(major).\(minor): server supports 3.0 to 3.2"))
    }
    if configuration.requiresTLS, !isEncrypted {
      return refuse(
        SQLError(
          .invalidAuthorizationSpecification, "connections without SSL encryption are refused",
          hint: "Connect with sslmode=require."))
    }
    do {
      request = try Request(parameters)
    } catch {
      return refuse(error)
    }
    let unknownOptions = parameters.map(\.name).filter { $0.hasPrefix("_pq_.") }
    if version > Self.newestVersion || !unknownOptions.isEmpty {
      pendingNegotiation = [
        .negotiateProtocolVersion(newest: min(version, Self.newestVersion), unknownOptions: unknownOptions)
      ]
    }
    state = .findingVerifier
    return Step(replies: [], effect: .findVerifier(user: request.user))
  }

  private mutating func receiveSASLInitial(_ body: [UInt8]) throws(SQLError) -> Step {
    let (mechanism, data) = try MessageReader.read(body, Self.readSASLInitial)
    guard exchange?.choose(mechanism) == true else {
      throw SQLError(.protocolViolation, "client selected an invalid SASL authentication mechanism")
    }
    guard let data else {
      // Without an initial response, the server asks for it with an empty challenge (RFC 4422, section 3).
      state = .awaitingSASLFirst
      return Step(replies: [.authenticationSASLContinue([])], effect: .awaitMessage)
    }
    return try receiveSASLFirst(data)
  }

  /// Reads the mechanism and the initial response, which is nil if missing.
  private static func readSASLInitial(
    _ reader: inout MessageReader
  ) throws(SQLError) -> (mechanism: String, data: [UInt8]?) {
    let mechanism = try reader.readString()
    let length = try reader.readInt32()
    guard length >= 0 else {
      try reader.expectEnd()
      return (mechanism, nil)
    }
    guard Int(length) == reader.remainingCount else {
      throw SQLError(.protocolViolation, "invalid SASLInitialResponse")
    }
    return (mechanism, reader.readRest())
  }

  private mutating func receiveSASLFirst(_ data: [UInt8]) throws(SQLError) -> Step {
    guard let answer = try exchange?.receiveFirst(data) else { preconditionFailure("an exchange was begun") }
    state = .awaitingSASLFinal
    return Step(replies: [.authenticationSASLContinue(answer)], effect: .awaitMessage)
  }

  private mutating func receiveSASLFinal(_ body: [UInt8]) throws(SQLError) -> Step {
    guard let answer = try exchange?.receiveFinal(body) else {
      return refuse(
        SQLError(.invalidPassword, "password authentication failed for user \"\(request.user)\""))
    }
    exchange = nil
    state = .openingSession
    return Step(
      replies: [.authenticationSASLFinal(answer), .authenticationOK], effect: .openSession(request))
  }
}

extension StartupMachine.Request {
  /// Reads the settings of a startup packet.
  init(_ parameters: [StartupParameter]) throws(SQLError) {
    var user = ""
    var database = ""
    var settings: [StartupParameter] = []
    var replicates = false
    for parameter in parameters where !parameter.name.hasPrefix("_pq_.") {
      switch parameter.name {
      case "user": user = parameter.value
      case "database": database = parameter.value
      case "options": settings += try StartupOptions.settings(parameter.value)
      case "replication":
        replicates = parameter.value == "database"
        guard replicates || ["false", "off", "no", "0", ""].contains(parameter.value.lowercased()) else {
          throw SQLError(
            .featureNotSupported, "physical replication connections are not supported",
            hint: "For logical replication, connect with replication=database.")
        }
      default: settings.append(parameter)
      }
    }
    guard !user.isEmpty else {
      throw SQLError(.invalidAuthorizationSpecification, "no PostgreSQL user name specified in startup packet")
    }
    self.init(user: user, database: database.isEmpty ? user : database, settings: settings)
    self.replicates = replicates
  }
}

/// The startup packet's `options`: command-line arguments of a PostgreSQL server process. Only settings are supported.
package enum StartupOptions {
  /// Parses `-c name=value`, `-cname=value` and `--name=value`, separated by blanks. A backslash quotes the next
  /// character.
  package static func settings(_ options: String) throws(SQLError) -> [StartupParameter] {
    var settings: [StartupParameter] = []
    var words = split(options)[...]
    while let word = words.popFirst() {
      var assignment: Substring
      if word == "-c" {
        guard let next = words.popFirst() else { throw invalid(word) }
        assignment = next[...]
      } else if word.hasPrefix("-c") || word.hasPrefix("--") {
        assignment = word.dropFirst(2)
      } else {
        throw invalid(word)
      }
      guard let equals = assignment.firstIndex(of: "="), equals > assignment.startIndex else { throw invalid(word) }
      // On PostgreSQL's command line, dashes in names stand for underscores.
      let name = String(assignment[..<equals].map { $0 == "-" ? "_" : $0 })
      settings.append(
        StartupParameter(name: name, value: String(assignment[assignment.index(after: equals)...])))
    }
    return settings
  }

  private static func invalid(_ word: String) -> SQLError {
    SQLError(.syntaxError, "invalid command-line argument for server process: \(word)")
  }

  private static func split(_ options: String) -> [String] {
    var words: [String] = []
    var word: String?
    var isQuoted = false
    for character in options.unicodeScalars {
      if isQuoted {
        word = (word ?? "") + String(character)
        isQuoted = false
      } else if character == "\\" {
        isQuoted = true
      } else if character.properties.isWhitespace {
        if let finished = word { words.append(finished) }
        word = nil
      } else {
        word = (word ?? "") + String(character)
      }
    }
    if let finished = word { words.append(finished) }
    return words
  }
}
