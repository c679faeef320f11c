import COpenSSL
import Glibc
import SQLTypes

/// Encrypts and authenticates the files of backups with AES-256-GCM.
///
/// A file is a line with the format, a random salt of 32 bytes, the ciphertext, and a tag of 16 bytes. Each file has its own
/// key, HMAC-SHA256(secret, "file" + salt + name). So the nonce can be zero, and a renamed file fails the check.
package struct BackupKey: Sendable {
  private static let firstLine = Array("kunlog encrypted backup 1\n".utf8)
  private static let secretBytes = 32...4096
  private static let saltBytes = 32
  private static let tagBytes = 16
  private let secret: [UInt8]

  /// If the file is text, its encoding and white space are not part of the key, because editors change them.
  package init(file path: String) throws(BackupError) {
    var bytes = try Self.read(path)
    // PowerShell writes UTF-16.
    let isWide = bytes.starts(with: [0xff, 0xfe]) || bytes.starts(with: [0xfe, 0xff])
    let text = isWide ? bytes.dropFirst(2).filter { $0 != 0 } : Array(bytes.trimmingPrefix([0xef, 0xbb, 0xbf]))
    if text.allSatisfy({ (9...13).contains($0) || (32...126).contains($0) }), Self.secretBytes ~= bytes.count {
      bytes = text.filter { $0 > 32 }
    }
    guard Self.secretBytes ~= bytes.count else {
      throw BackupError("The key in \(path) must have 32 to 4096 bytes. To make one: openssl rand -hex 32 > FILE")
    }
    secret = bytes
  }

  /// Tells keys apart without revealing them.
  package var fingerprint: String { ByteaText.hexadecimal(Array(derive("fingerprint", []).prefix(8))) }

  /// Replaces a checksum in a file's name, where it would confirm a guess of the content.
  func mask(_ checksum: String) -> String { ByteaText.hexadecimal(derive("name", Array(checksum.utf8))) }

  package func encrypt(_ bytes: [UInt8], name: String) throws(BackupError) -> [UInt8] {
    var salt = [UInt8](repeating: 0, count: Self.saltBytes)
    var tag = [UInt8](repeating: 0, count: Self.tagBytes)
    guard RAND_bytes(&salt, Int32(salt.count)) == 1,
      let ciphertext = Self.cipher(bytes[...], key: derive("file", salt + name.utf8), tag: &tag, encrypts: true)
    else { throw BackupError("OpenSSL could not encrypt \(name). Check that its configuration allows AES-256-GCM.") }
    return Self.firstLine + salt + ciphertext + tag
  }

  /// nil unless `encrypt` returned exactly these bytes for this key and name.
  package func decrypt(_ file: [UInt8], name: String) -> [UInt8]? {
    let body = file.dropFirst(Self.firstLine.count)
    guard file.starts(with: Self.firstLine), body.count >= Self.saltBytes + Self.tagBytes else { return nil }
    let key = derive("file", Array(body.prefix(Self.saltBytes)) + name.utf8)
    var tag = Array(body.suffix(Self.tagBytes))
    return Self.cipher(body.dropFirst(Self.saltBytes).dropLast(Self.tagBytes), key: key, tag: &tag, encrypts: false)
  }

  private func derive(_ purpose: String, _ context: [UInt8]) -> [UInt8] {
    let message = Array(purpose.utf8) + context
    var result = [UInt8](repeating: 0, count: 32)
    guard HMAC(EVP_sha256(), secret, Int32(secret.count), message, message.count, &result, nil) != nil else {
      fatalError("OpenSSL has no HMAC-SHA256")
    }
    return result
  }

  private static func cipher(_ input: ArraySlice<UInt8>, key: [UInt8], tag: inout [UInt8], encrypts: Bool) -> [UInt8]? {
    guard let count = Int32(exactly: input.count), let context = EVP_CIPHER_CTX_new() else { return nil }
    defer { EVP_CIPHER_CTX_free(context) }
    let nonce = [UInt8](repeating: 0, count: 12)
    var output = [UInt8](repeating: 0, count: input.count)
    var length: Int32 = 0
    // GCM's final call writes no bytes.
    guard EVP_CipherInit_ex(context, EVP_aes_256_gcm(), nil, key, nonce, encrypts ? 1 : 0) == 1,
      input.withUnsafeBufferPointer({ EVP_CipherUpdate(context, &output, &length, $0.baseAddress, count) }) == 1,
      encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_SET_TAG, Int32(tagBytes), &tag) == 1,
      EVP_CipherFinal_ex(context, &output, &length) == 1,
      !encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, Int32(tagBytes), &tag) == 1
    else {
      ERR_clear_error()
      return nil
    }
    return output
  }

  /// Stops past the limit, because the path may name a device or a pipe.
  private static func read(_ path: String) throws(BackupError) -> [UInt8] {
    func failure() -> BackupError {
      let reason = String(cString: strerror(errno))
      return BackupError("The key file \(path) cannot be read: \(reason).")
    }
    guard let file = fopen(path, "rb") else { throw failure() }
    defer { fclose(file) }
    var bytes = [UInt8](repeating: 0, count: secretBytes.upperBound + 1)
    let count = fread(&bytes, 1, bytes.count, file)
    guard ferror(file) == 0 else { throw failure() }
    return Array(bytes.prefix(count))
  }
}
