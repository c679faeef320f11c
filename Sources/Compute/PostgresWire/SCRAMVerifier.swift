import BinaryCoding

/// The cryptographic functions of SCRAM-SHA-256. They are passed in because this target is pure.
package struct SCRAMCryptography: Sendable {
  /// SHA-256 of a message: 32 bytes.
  package let sha256: @Sendable (_ message: [UInt8]) -> [UInt8]
  /// HMAC-SHA-256 of a message under a key: 32 bytes.
  package let hmac: @Sendable (_ key: [UInt8], _ message: [UInt8]) -> [UInt8]
  /// PBKDF2 with HMAC-SHA-256, 32 bytes long: `Hi` of RFC 5802.
  package let pbkdf2: @Sendable (_ password: [UInt8], _ salt: [UInt8], _ iterations: Int) -> [UInt8]

  /// The three functions.
  package init(
    sha256: @escaping @Sendable ([UInt8]) -> [UInt8],
    hmac: @escaping @Sendable ([UInt8], [UInt8]) -> [UInt8],
    pbkdf2: @escaping @Sendable ([UInt8], [UInt8], Int) -> [UInt8]
  ) {
    self.sha256 = sha256
    self.hmac = hmac
    self.pbkdf2 = pbkdf2
  }
}

/// What the server stores instead of a password (RFC 5802, section 3), in the format of PostgreSQL's
/// `pg_authid.rolpassword`.
package struct SCRAMVerifier: Sendable, Equatable {
  /// Rounds of PBKDF2; PostgreSQL 15 uses 4096.
  package let iterations: Int
  /// The salt.
  package let salt: [UInt8]
  /// SHA-256 of the client's key.
  package let storedKey: [UInt8]
  /// The key with which the server authenticates itself.
  package let serverKey: [UInt8]

  /// Rounds of a new verifier.
  package static let defaultIterations = 4096
  /// Bytes of a new verifier's salt.
  package static let saltLengthBytes = 16

  /// A verifier from its parts.
  package init(iterations: Int, salt: [UInt8], storedKey: [UInt8], serverKey: [UInt8]) {
    self.iterations = iterations
    self.salt = salt
    self.storedKey = storedKey
    self.serverKey = serverKey
  }

  /// A new verifier of a password.
  ///
  /// - Parameter salt: `saltLengthBytes` random bytes.
  package init(
    password: String, salt: [UInt8], iterations: Int = defaultIterations, cryptography: SCRAMCryptography
  ) {
    let salted = cryptography.pbkdf2(SASLprep.prepare(password), salt, iterations)
    let clientKey = cryptography.hmac(salted, Array("Client Key".utf8))
    self.init(
      iterations: iterations, salt: salt, storedKey: cryptography.sha256(clientKey),
      serverKey: cryptography.hmac(salted, Array("Server Key".utf8)))
  }

  /// Parses `SCRAM-SHA-256$<iterations>:<salt>$<StoredKey>:<ServerKey>`; nil if the text has another format.
  package init?(_ text: String) {
    let parts = text.split(separator: "$", omittingEmptySubsequences: false)
    guard parts.count == 3, parts[0] == "SCRAM-SHA-256" else { return nil }
    let round = parts[1].split(separator: ":", omittingEmptySubsequences: false)
    let keys = parts[2].split(separator: ":", omittingEmptySubsequences: false)
    guard round.count == 2, keys.count == 2, let iterations = Int(round[0]), iterations > 0,
      let salt = Base64.decode(round[1]), let storedKey = Base64.decode(keys[0]),
      let serverKey = Base64.decode(keys[1]), storedKey.count == 32, serverKey.count == 32
    else { return nil }
    self.init(iterations: iterations, salt: salt, storedKey: storedKey, serverKey: serverKey)
  }

  /// The format that PostgreSQL stores.
  package var text: String {
    "SCRAM-SHA-256$\(iterations):\(Base64.encode(salt))$\(Base64.encode(storedKey)):\(Base64.encode(serverKey))"
  }

  /// Whether the password matches.
  package func matches(_ password: String, cryptography: SCRAMCryptography) -> Bool {
    let other = SCRAMVerifier(password: password, salt: salt, iterations: iterations, cryptography: cryptography)
    return constantTimeEqual(other.storedKey, storedKey)
  }
}
