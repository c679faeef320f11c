import COpenSSL
import CZlib
import MySQLValues
import SQLTypes

/// MySQL's functions of encryption and compression, from feature level 29 on.
enum MySQLEncodingFunctions {
  /// MariaDB's default `max_allowed_packet`.
  private static let maximumUncompressedBytes = 16 << 20

  static let all: [ScalarFunction] = [
    ScalarFunction("mysql_aes_encrypt", 2) { a, _ in aes(a.blob(0), key: a.blob(1), encrypts: true) },
    ScalarFunction("mysql_aes_decrypt", 2) { a, _ in aes(a.blob(0), key: a.blob(1), encrypts: false) },
    // The length in four bytes, zlib's stream, and a point if the stream ends with a blank.
    ScalarFunction("mysql_compress", 1) { a, _ throws(SQLError) in
      let bytes = a.blob(0)
      if bytes.isEmpty { return a[0] }
      var length = compressBound(uLong(bytes.count))
      var stream = [UInt8](repeating: 0, count: Int(length))
      guard compress(&stream, &length, bytes, uLong(bytes.count)) == Z_OK else {
        throw SQLError(.outOfMemory, "ZLIB: Not enough memory")
      }
      let result = withUnsafeBytes(of: UInt32(bytes.count).littleEndian) { [UInt8]($0) } + stream.prefix(Int(length))
      return .blob(result.last == 0x20 ? result + [0x2e] : result)
    },
    ScalarFunction("mysql_uncompress", 1) { a, session throws(SQLError) in
      guard let expected = uncompressedLength(a.blob(0), session) else { return .null }
      if a.blob(0).isEmpty { return a[0] }
      let stream = Array(a.blob(0).dropFirst(4))
      var length = uLong(min(expected, maximumUncompressedBytes))
      var bytes = [UInt8](repeating: 0, count: Int(length))
      switch uncompress(&bytes, &length, stream, uLong(stream.count)) {
      case Z_OK: return .blob(Array(bytes.prefix(Int(length))))
      case Z_BUF_ERROR where expected > maximumUncompressedBytes:
        throw SQLError(mysql: 1256, "Uncompressed data size too large; the maximum size is \(maximumUncompressedBytes)")
      default:
        session.conversion.warn?(corrupted)
        return .null
      }
    },
    ScalarFunction("mysql_uncompressed_length", 1) { a, session in
      uncompressedLength(a.blob(0), session).map { .integer(Int64($0)) } ?? .null
    },
  ]

  private static let corrupted = SQLError(mysql: 1259, "ZLIB: Input data corrupted")

  private static func uncompressedLength(_ bytes: [UInt8], _ session: SessionContext) -> Int? {
    guard (1...4).contains(bytes.count) else {
      return bytes.prefix(4).reversed().reduce(0) { $0 << 8 | Int($1) } & 0x3fff_ffff
    }
    session.conversion.warn?(corrupted)
    return nil
  }

  /// AES-128 in ECB mode with PKCS #7 padding. A longer key is folded into 16 bytes by XOR.
  private static func aes(_ input: [UInt8], key written: [UInt8], encrypts: Bool) -> StoredValue {
    var key = [UInt8](repeating: 0, count: 16)
    for (place, byte) in written.enumerated() { key[place % 16] ^= byte }
    let cipher = EVP_CIPHER_CTX_new()
    defer { EVP_CIPHER_CTX_free(cipher) }
    var (body, tail) = ([UInt8](repeating: 0, count: input.count + 16), [UInt8](repeating: 0, count: 16))
    var (bodyLength, tailLength): (Int32, Int32) = (0, 0)
    guard EVP_CipherInit_ex(cipher, EVP_aes_128_ecb(), nil, key, nil, encrypts ? 1 : 0) == 1,
      EVP_CipherUpdate(cipher, &body, &bodyLength, input, Int32(input.count)) == 1,
      EVP_CipherFinal_ex(cipher, &tail, &tailLength) == 1
    else {
      // TLS would take the thread's queued error for its own.
      ERR_clear_error()
      return .null
    }
    return .blob(Array(body.prefix(Int(bodyLength)) + tail.prefix(Int(tailLength))))
  }
}
