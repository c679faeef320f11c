/// The form in which the log stores a role's password: a verifier of SCRAM-SHA-256 as in PostgreSQL's
/// `pg_authid.rolpassword`, `SCRAM-SHA-256$<iterations>:<salt>$<StoredKey>:<ServerKey>`. A blank and the
/// verifier of `mysql_native_password` may follow: `*` and 40 hexadecimal digits. Apart from the hashes of imported
/// MySQL accounts, the log accepts nothing else. From feature level 30 on, it stores them as `SealedText`.
package enum RoleVerifier {
  /// A key of 32 bytes in base64.
  private static let keyLengthBytes = 44
  private static let maximumLengthBytes = 512

  /// Begin the hash of an imported MySQL account, which follows in hexadecimal digits. Since feature level 29.
  package static let nativePrefix = "MYSQL-NATIVE$"
  package static let sha2Prefix = "MYSQL-SHA2$"

  /// Whether it is such a hash. It stands in the place of the SCRAM verifier, and serves only MySQL's protocol.
  package static func isImported(_ text: String) -> Bool {
    [(nativePrefix, 40), (sha2Prefix, 140)].contains { prefix, digits in
      text.hasPrefix(prefix) && text.utf8.count == prefix.utf8.count + digits
        && text.dropFirst(prefix.count).allSatisfy { $0.isASCII && $0.isHexDigit }
    }
  }

  /// The verifiers of the two protocols. Those of a seal without its secret match no password.
  package static func parts(_ stored: String) -> (scram: String, native: String?) {
    let text = SealedText.opened(stored) ?? stored
    if text.hasPrefix(nativePrefix) { return (text, "*" + String(text.dropFirst(nativePrefix.count))) }
    guard let blank = text.firstIndex(of: " ") else { return (text, nil) }
    return (String(text[..<blank]), String(text[blank...].dropFirst()))
  }

  /// Whether a text has this form, which does not reveal the password.
  package static func isWellFormed(_ whole: String) -> Bool {
    if isImported(whole) { return true }
    if SealedText.isSealed(whole) { return false }
    let (text, native) = Self.parts(whole)
    if let native, native.utf8.count != 41 || native.first != "*" || !native.dropFirst().allSatisfy(\.isHexDigit) {
      return false
    }
    let parts = text.split(separator: "$", omittingEmptySubsequences: false)
    guard text.utf8.count <= maximumLengthBytes, parts.count == 3, parts[0] == "SCRAM-SHA-256" else { return false }
    let round = parts[1].split(separator: ":", omittingEmptySubsequences: false)
    let keys = parts[2].split(separator: ":", omittingEmptySubsequences: false)
    guard round.count == 2, keys.count == 2, let iterations = Int32(round[0]), iterations > 0 else { return false }
    return isBase64(round[1]) && keys.allSatisfy { $0.utf8.count == keyLengthBytes && isBase64($0) }
  }

  private static func isBase64(_ text: Substring) -> Bool {
    let bytes = Array(text.utf8)
    let body = bytes.prefix { $0 != UInt8(ascii: "=") }
    guard !body.isEmpty, bytes.count % 4 == 0, bytes.count - body.count <= 2,
      bytes[body.count...].allSatisfy({ $0 == UInt8(ascii: "=") })
    else { return false }
    return body.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "+"), UInt8(ascii: "/"):
        true
      default: false
      }
    }
  }
}
