import COpenSSL
import CZlib
import ClientConnections
import EventLoop
import Execution
import MySQLWire

/// What the logins of MySQL's clients share.
@LoopActor
final class MySQLLogins {
  let factory: SessionFactory
  let makeDefinitions: @LoopActor () -> any MySQLDefinitionRunner
  /// The port in use.
  var port = 0
  /// The cache of `caching_sha2_password`, by role. An entry holds as long as the role has that verifier.
  var passwords: [ExactText: (verifier: String, entry: [UInt8])] = [:]
  /// Made for the first client that needs it, away from the loop.
  lazy var key = Task.detached { PasswordKey() }

  init(_ factory: SessionFactory, makeDefinitions: @escaping @LoopActor () -> any MySQLDefinitionRunner) {
    (self.factory, self.makeDefinitions) = (factory, makeDefinitions)
  }
}

extension ClientListener {
  /// Also listens for MySQL's clients.
  /// - Returns: the port.
  @discardableResult
  package func listenForMySQL(
    host: String, port: Int, factory: SessionFactory,
    makeDefinitions: @escaping @LoopActor () -> any MySQLDefinitionRunner
  ) throws(NetworkError) -> Int {
    let logins = MySQLLogins(factory, makeDefinitions: makeDefinitions)
    logins.port = try listen(host: host, port: port) { MySQLSession(connection: $0, listener: $1, logins: logins) }
    EventScheduler(logins, self)
    return logins.port
  }
}

/// The RSA key with which clients without TLS encrypt their passwords.
///
/// Unchecked: using the key does not change it.
final class PasswordKey: @unchecked Sendable {
  private let key = kunlog_RSA_key()

  deinit { EVP_PKEY_free(key) }

  /// In PEM.
  var publicKey: [UInt8] {
    let memory = BIO_new(BIO_s_mem())
    defer { BIO_free(memory) }
    PEM_write_bio_PUBKEY(memory, key)
    var start: UnsafeMutablePointer<CChar>?
    let count = kunlog_BIO_memory(memory, &start)
    return Array(UnsafeRawBufferPointer(start: start, count: count))
  }

  /// Nothing if the bytes were not encrypted with it.
  func decrypt(_ bytes: [UInt8]) -> [UInt8] {
    let context = EVP_PKEY_CTX_new(key, nil)
    defer {
      EVP_PKEY_CTX_free(context)
      ERR_clear_error()
    }
    var plain = [UInt8](repeating: 0, count: 256)
    var count = plain.count
    guard EVP_PKEY_decrypt_init(context) == 1, EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_OAEP_PADDING) == 1,
      EVP_PKEY_decrypt(context, &plain, &count, bytes, bytes.count) == 1
    else { return [] }
    return Array(plain.prefix(count))
  }
}

extension PacketCompression {
  static let zlib = PacketCompression { plain in
    var count = compressBound(uLong(plain.count))
    var packed = [UInt8](repeating: 0, count: Int(count))
    return compress2(&packed, &count, plain, uLong(plain.count), Z_BEST_SPEED) == Z_OK
      ? Array(packed.prefix(Int(count))) : plain
  } inflate: { packed, expected in
    var (plain, count) = ([UInt8](repeating: 0, count: expected), uLong(expected))
    return uncompress(&plain, &count, packed, uLong(packed.count)) == Z_OK && count == expected ? plain : nil
  }
}
