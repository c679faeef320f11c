import Metadata
import MySQLParser
import MySQLWire
import SQLTree
import PostgresWire
import SQLParser
import SQLPlan
import SQLTypes

extension Dialect {
  package static let postgres = Dialect(
    name: "postgres", parse: SQLParser.parse, functions: .planning,
    passwordVerifier: { password in
      guard SCRAMVerifier(password) == nil else { return password }
      let salt = SecureRandom.bytes(SCRAMVerifier.saltLengthBytes)
      return SCRAMVerifier(password: password, salt: salt, cryptography: .openSSL).text + " "
        + Authentication.nativeVerifier(password.utf8)
    })

  /// The verifier that a cluster at the image's feature level can keep.
  package func verifier(_ password: String, _ image: Image) -> String {
    image.featureLevel >= FeatureLevel.mysql
      ? passwordVerifier(password) : RoleVerifier.parts(passwordVerifier(password)).scram
  }

  /// Parses a text of the catalog. Views may be of either dialect.
  @Sendable static func parseStored(_ text: String) throws(SQLError) -> [ParsedStatementText] {
    if let query = try MySQLParser.parse(view: text) { return query }
    return try SQLParser.parse(text)
  }
}
