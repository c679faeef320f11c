import Metadata
import MySQLWire
import PostgresWire
import SQLTypes

extension RoleVerifier {
  private static let maximumRounds = 100_000

  /// A login over MySQL's protocol computes the hash on the event loop, and users can choose their own hashes.
  package static func check(rounds: Int?) throws(SQLError) {
    guard let rounds, rounds > maximumRounds else { return }
    throw SQLError(
      .programLimitExceeded,
      "the password hash has \(rounds) rounds, but MySQL logins allow at most \(maximumRounds)",
      hint: "Set the password again, with fewer rounds.")
  }

  /// What the catalog keeps instead of a password, for both protocols. A verifier, as in a dump, is kept as it is.
  package static func make(password: String, iterations: Int = SCRAMVerifier.defaultIterations) -> String {
    guard SCRAMVerifier(password) == nil, !isImported(password) else { return password }
    let salt = SecureRandom.bytes(SCRAMVerifier.saltLengthBytes)
    return SCRAMVerifier(password: password, salt: salt, iterations: iterations, cryptography: .openSSL).text + " "
      + Authentication.nativeVerifier(password.utf8)
  }

  /// The verifier that a cluster at the image's feature level can keep.
  package static func make(password: String, for image: Image) -> String {
    let verifier = make(password: password)
    return image.featureLevel >= FeatureLevel.mysql ? verifier : parts(verifier).scram
  }
}
