import COpenSSL

/// Cryptographically secure random numbers.
package enum SecureRandom {
  /// The given number of random bytes.
  package static func bytes(_ count: Int) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    precondition(RAND_bytes(&bytes, Int32(count)) == 1, "the system has no randomness")
    return bytes
  }

  /// A random number of 32 bits.
  package static func int32() -> Int32 {
    bytes(4).reduce(0) { $0 << 8 | Int32($1) }
  }
}
