/// A server's `server_uuid`. It belongs to the data directory, and outlasts a clone.
package struct ServerUUID: Sendable, Hashable, CustomStringConvertible {
  package let bytes: [UInt8]

  package init?(_ text: String) {
    let digits = text.compactMap(\.hexDigitValue)
    guard digits.count == 32 else { return nil }
    bytes = (0..<16).map { UInt8(digits[2 * $0] << 4 | digits[2 * $0 + 1]) }
  }

  package var description: String {
    bytes.indices.map { ([4, 6, 8, 10].contains($0) ? "-" : "") + String(256 + Int(bytes[$0]), radix: 16).dropFirst() }
      .joined()
  }
}
