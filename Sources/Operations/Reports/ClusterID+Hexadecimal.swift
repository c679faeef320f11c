import Metadata

extension ClusterID {
  /// Parses 32 hexadecimal digits; nil for anything else.
  package init?(hexadecimal text: String) {
    let digits = text.compactMap(\.hexDigitValue)
    guard digits.count == 32, text.count == 32 else { return nil }
    self.init(rawValue: stride(from: 0, to: 32, by: 2).map { UInt8(digits[$0] * 16 + digits[$0 + 1]) })
  }

  /// As 32 hexadecimal digits.
  package var hexadecimal: String {
    rawValue.map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
  }
}
