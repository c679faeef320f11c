import BinaryCoding
import SQLTypes

/// The server's side of a SCRAM-SHA-256 exchange (RFC 5802, 7677), with channel binding by `tls-server-end-point` (RFC 5929).
///
/// An unknown role goes through the same steps with a mock verifier and fails at the same step as a wrong password.
package struct SCRAMExchange: Sendable {
  /// The state of the exchange.
  private enum State: Sendable {
    case awaitingFirst
    case awaitingFinal(bareFirst: String, serverFirst: String, gs2Header: String)
    case done
  }

  /// The mechanism without channel binding.
  package static let mechanism = "SCRAM-SHA-256"

  private var state = State.awaitingFirst
  private let verifier: SCRAMVerifier
  private let isMock: Bool
  private let serverNonce: String
  private let cryptography: SCRAMCryptography
  private let certificateHash: [UInt8]?
  private var bindsChannel = false

  /// A new exchange.
  ///
  /// - Parameters:
  ///   - verifier: the role's verifier; nil if it has none.
  ///   - user: determines the mock salt, which stays the same between attempts.
  ///   - serverNonce: 18 random bytes.
  ///   - mockSecret: random bytes that stay the same while the process lives.
  package init(
    verifier: SCRAMVerifier?, user: String, serverNonce: [UInt8], mockSecret: [UInt8],
    cryptography: SCRAMCryptography, certificateHash: [UInt8]? = nil
  ) {
    (self.cryptography, self.certificateHash) = (cryptography, certificateHash)
    self.serverNonce = Base64.encode(serverNonce)
    isMock = verifier == nil
    let salt = cryptography.hmac(mockSecret, Array(user.utf8)).prefix(SCRAMVerifier.saltLengthBytes)
    self.verifier =
      verifier
      ?? SCRAMVerifier(
        iterations: SCRAMVerifier.defaultIterations, salt: Array(salt),
        storedKey: cryptography.hmac(mockSecret, [0]), serverKey: cryptography.hmac(mockSecret, [1]))
  }

  /// Those that the client may choose.
  package var mechanisms: [String] { (certificateHash == nil ? [] : [Self.mechanism + "-PLUS"]) + [Self.mechanism] }

  /// false if it is not offered.
  package mutating func choose(_ mechanism: String) -> Bool {
    bindsChannel = mechanism != Self.mechanism
    return mechanisms.contains(mechanism)
  }

  /// Handles client-first-message and returns server-first-message.
  ///
  /// - Throws: 08P01 for a malformed message, 0A000 for unsupported features.
  package mutating func receiveFirst(_ message: [UInt8]) throws(SQLError) -> [UInt8] {
    guard case .awaitingFirst = state else { preconditionFailure("client-first-message comes once") }
    guard let text = String(validating: message, as: UTF8.self), !text.utf8.contains(0) else {
      throw Self.malformed("The message is not valid text.")
    }
    // gs2-header: channel binding flag and authorization identity, each followed by a comma.
    let fields = text.split(separator: ",", maxSplits: 2, omittingEmptySubsequences: false)
    guard fields.count == 3 else { throw Self.malformed("The message ends too early.") }
    switch fields[0] {
    case "p=tls-server-end-point" where bindsChannel: break
    case _ where bindsChannel:
      throw Self.malformed("SCRAM-SHA-256-PLUS needs the channel binding tls-server-end-point.")
    // The client would bind the channel, but has seen no such offer: somebody has removed it.
    case "y" where certificateHash != nil:
      throw SQLError(.invalidAuthorizationSpecification, "SCRAM channel binding negotiation error")
    case "n", "y": break
    case _ where fields[0].hasPrefix("p="):
      throw Self.malformed(
        "The client selected SCRAM-SHA-256 without channel binding, but the SCRAM message includes channel binding data."
      )
    default: throw Self.malformed("Unexpected channel-binding flag \"\(fields[0].prefix(1))\".")
    }
    guard fields[1].isEmpty else {
      throw SQLError(.featureNotSupported, "client uses authorization identity, but it is not supported")
    }
    let attributes = fields[2].split(separator: ",", omittingEmptySubsequences: false)
    if attributes.first?.hasPrefix("m=") == true {
      throw SQLError(.featureNotSupported, "client requires an unsupported SCRAM extension")
    }
    // The user name in n= is ignored, as in PostgreSQL; the startup packet's name counts.
    guard attributes.count >= 2, attributes[0].hasPrefix("n="), attributes[1].hasPrefix("r=") else {
      throw Self.malformed("The user name or the nonce is missing.")
    }
    let clientNonce = attributes[1].dropFirst(2)
    guard !clientNonce.isEmpty, clientNonce.utf8.allSatisfy({ 0x21...0x7e ~= $0 }) else {
      throw SQLError(.protocolViolation, "non-printable characters in SCRAM nonce")
    }
    let serverFirst = "r=\(clientNonce)\(serverNonce),s=\(Base64.encode(verifier.salt)),i=\(verifier.iterations)"
    state = .awaitingFinal(
      bareFirst: String(fields[2]), serverFirst: serverFirst, gs2Header: "\(fields[0]),\(fields[1]),")
    return Array(serverFirst.utf8)
  }

  /// Handles client-final-message. Returns server-final-message, or nil if the password is wrong.
  ///
  /// - Throws: 08P01 for a malformed message.
  package mutating func receiveFinal(_ message: [UInt8]) throws(SQLError) -> [UInt8]? {
    guard case .awaitingFinal(let bareFirst, let serverFirst, let gs2Header) = state else {
      preconditionFailure("client-final-message follows client-first-message, once")
    }
    state = .done
    guard let text = String(validating: message, as: UTF8.self), !text.utf8.contains(0) else {
      throw Self.malformed("The message is not valid text.")
    }
    let attributes = text.split(separator: ",", omittingEmptySubsequences: false)
    guard attributes.count >= 3, attributes[0].hasPrefix("c="), attributes[1].hasPrefix("r="),
      let last = attributes.last, last.hasPrefix("p=")
    else { throw Self.malformed("An attribute is missing.") }
    guard attributes[0].dropFirst(2) == Base64.encode(gs2Header.utf8 + (bindsChannel ? certificateHash ?? [] : []))
    else {
      if bindsChannel { throw SQLError(.invalidAuthorizationSpecification, "SCRAM channel binding check failed") }
      throw SQLError(.protocolViolation, "unexpected SCRAM channel-binding attribute in client-final-message")
    }
    let nonce = serverFirst.dropFirst(2).prefix { $0 != "," }
    guard attributes[1].dropFirst(2) == nonce else {
      throw SQLError(.protocolViolation, "invalid SCRAM response", detail: "Nonce does not match.")
    }
    guard let proof = Base64.decode(last.dropFirst(2)), proof.count == 32 else {
      throw Self.malformed("Malformed proof in client-final-message.")
    }
    let withoutProof = text.dropLast(last.count + 1)
    let signed = Array("\(bareFirst),\(serverFirst),\(withoutProof)".utf8)
    let signature = cryptography.hmac(verifier.storedKey, signed)
    let clientKey = zip(proof, signature).map { $0 ^ $1 }
    let isRight = constantTimeEqual(cryptography.sha256(clientKey), verifier.storedKey)
    guard isRight, !isMock else { return nil }
    return Array("v=\(Base64.encode(cryptography.hmac(verifier.serverKey, signed)))".utf8)
  }

  private static func malformed(_ detail: String) -> SQLError {
    SQLError(.protocolViolation, "malformed SCRAM message", detail: detail)
  }
}
