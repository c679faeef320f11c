import BinaryCoding
import Metadata
import PostgresWire
import SQLTypes

/// The hash of an imported account with `caching_sha2_password`: `$A$`, thousands of rounds, `$`, a salt and a SHA-256 crypt digest.
package struct ImportedHash {
  /// MySQL's limit. The work grows with the square of the length.
  private static let maximumPasswordBytes = 256

  package let rounds: Int
  private let salt: [UInt8]
  private let digest: [UInt8]

  /// nil for another kind of verifier.
  package init?(_ verifier: String) {
    guard verifier.hasPrefix(RoleVerifier.sha2Prefix),
      let bytes = try? ByteaText.parseHexadecimal(Array(verifier.utf8).dropFirst(RoleVerifier.sha2Prefix.utf8.count)),
      bytes.count == 70, let thousands = UInt(String(decoding: bytes[3..<6], as: UTF8.self), radix: 16)
    else { return nil }
    (rounds, salt, digest) = (Int(thousands) * 1000, Array(bytes[7..<27]), Array(bytes[27...]))
  }

  package func matches(_ password: String) -> Bool {
    password.utf8.count <= Self.maximumPasswordBytes
      && constantTimeEqual(Self.text(crypt(Array(password.utf8))), digest)
  }

  /// The C library's `crypt` takes no salt of 20 bytes.
  private func crypt(_ key: [UInt8]) -> [UInt8] {
    func hash(_ parts: [[UInt8]]) -> [UInt8] { SCRAMCryptography.openSSL.sha256(parts.reduce(into: [], +=)) }
    func stretched(_ bytes: [UInt8], to count: Int) -> [UInt8] { (0..<count).map { bytes[$0 % bytes.count] } }
    let alternate = hash([key, salt, key])
    var parts = [key, salt, stretched(alternate, to: key.count)]
    for bit in 0..<Int.bitWidth - key.count.leadingZeroBitCount {
      parts.append(key.count >> bit & 1 == 1 ? alternate : key)
    }
    var result = hash(parts)
    let keyBytes = stretched(hash(Array(repeating: key, count: key.count)), to: key.count)
    let saltBytes = stretched(hash(Array(repeating: salt, count: 16 + Int(result[0]))), to: salt.count)
    for round in 0..<rounds {
      parts = [round % 2 == 1 ? keyBytes : result]
      if round % 3 != 0 { parts.append(saltBytes) }
      if round % 7 != 0 { parts.append(keyBytes) }
      parts.append(round % 2 == 1 ? result : keyBytes)
      result = hash(parts)
    }
    return result
  }

  /// crypt's own Base64, which permutes the bytes.
  private static func text(_ digest: [UInt8]) -> [UInt8] {
    let alphabet = Array("./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz".utf8)
    var text: [UInt8] = []
    for group in 0...10 {
      let first = group * 21
      let places: [Int] = group == 10 ? [31, 30] : [first, first + 10, first + 20].map { $0 % 30 }
      let bits = places.reduce(0) { $0 << 8 | Int(digest[$1]) }
      for digit in 0...places.count { text.append(alphabet[bits >> (6 * digit) & 63]) }
    }
    return text
  }
}
