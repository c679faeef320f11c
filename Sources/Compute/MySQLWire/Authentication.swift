import BinaryCoding
import SQLTypes

/// Checks a client's password by `mysql_native_password` or `caching_sha2_password`.
///
/// The first needs a verifier of its own. With the second, the client sends the password under TLS or RSA, and it is
/// checked against the role's SCRAM verifier; what that leaves in memory makes later logins short.
package struct Authentication {
  package enum Step: Sendable, Equatable {
    /// Send this and pass the answer to `receive`.
    case ask([UInt8])
    /// The same with 1 and the public key in PEM.
    case sendPublicKey
    /// Pass these bytes, decrypted with the private key, to `decrypted`.
    case decrypt([UInt8])
    /// Check this password, and remember its `cacheEntry`.
    case check(String)
    /// Send this, if there is something, and open the session.
    case accept([UInt8]?)
    case refuse
  }

  static let nativePlugin = "mysql_native_password"
  static let sha2Plugin = "caching_sha2_password"

  private enum Awaited { case nativeProof, sha2Proof, password }

  private let nonce: [UInt8]
  private let native: [UInt8]?
  private let cached: [UInt8]?
  private let isEncrypted: Bool
  private var awaited = Awaited.nativeProof

  /// - Parameter native: the role's `nativeVerifier`; nil if it has none.
  package init(nonce: [UInt8], native: String?, cached: [UInt8]?, isEncrypted: Bool) {
    (self.nonce, self.cached, self.isEncrypted) = (nonce, cached, isEncrypted)
    self.native = native.flatMap { try? ByteaText.parseHexadecimal(Array($0.utf8).dropFirst()) }
  }

  package static func nativeVerifier(_ password: some Sequence<UInt8>) -> String {
    "*" + ByteaText.hexadecimal(Digest.sha1(Digest.sha1(Array(password)))).uppercased()
  }
  package static func cacheEntry(_ password: String) -> [UInt8] { Digest.sha256(Digest.sha256(Array(password.utf8))) }

  /// - Parameter isNativeOnly: the role has no other verifier, so the client must switch.
  package mutating func begin(_ request: LoginRequest, isNativeOnly: Bool) -> Step {
    awaited = native == nil || request.plugin == Self.sha2Plugin && !isNativeOnly ? .sha2Proof : .nativeProof
    let plugin = awaited == .sha2Proof ? Self.sha2Plugin : Self.nativePlugin
    guard request.capabilities.contains(.plugins), request.plugin != plugin || request.proof.isEmpty else {
      return receive(request.proof)
    }
    return .ask([0xfe] + Array("\(plugin)\0".utf8) + nonce + [0])
  }

  package mutating func receive(_ answer: [UInt8]) -> Step {
    switch awaited {
    case .nativeProof:
      guard let native, answer.count == 20 else { return .refuse }
      return constantTimeEqual(Digest.sha1(Self.mixed(answer, Digest.sha1(nonce + native))), native)
        ? .accept(nil) : .refuse
    case .sha2Proof:
      guard answer.count == 32 else { return .refuse }
      if let cached, constantTimeEqual(Digest.sha256(Self.mixed(answer, Digest.sha256(cached + nonce))), cached) {
        return .accept([1, 3])
      }
      awaited = .password
      return .ask([1, 4])
    case .password: return answer == [2] ? .sendPublicKey : isEncrypted ? Self.check(answer) : .decrypt(answer)
    }
  }

  package func decrypted(_ bytes: [UInt8]) -> Step { Self.check(Self.mixed(bytes, nonce)) }

  private static func check(_ bytes: [UInt8]) -> Step {
    .check(String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self))
  }
  private static func mixed(_ bytes: [UInt8], _ key: [UInt8]) -> [UInt8] {
    bytes.enumerated().map { $1 ^ key[$0 % key.count] }
  }

}
