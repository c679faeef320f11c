/// The SQL functions `crc32` and `crc32c` of both dialects.
package enum CyclicChecksum: UInt32, CaseIterable, Sendable {
  // The reversed polynomials.
  case crc32 = 0xedb8_8320
  case crc32c = 0x82f6_3b78

  /// - Parameter earlier: the checksum of the bytes before these.
  package func of(_ bytes: some Sequence<UInt8>, after earlier: UInt32 = 0) -> UInt32 {
    var sum = ~earlier
    for byte in bytes {
      sum ^= UInt32(byte)
      for _ in 0..<8 { sum = sum & 1 == 0 ? sum >> 1 : sum >> 1 ^ rawValue }
    }
    return ~sum
  }
}
