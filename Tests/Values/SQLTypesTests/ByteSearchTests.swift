import SQLTypes
import Testing

struct ByteSearchTests {
  /// Each edge of a byte's range at each place of texts of all lengths up to two words and a half.
  private static let samples: [[UInt8]] = (0...20).flatMap { count in
    let plain = [UInt8](repeating: 0x41, count: count)
    return [plain]
      + plain.indices.flatMap { place in
        [[0], [1], [9], [10], [10, 11], [0x7f], [0x80], [0xbf, 0xc0], [0xff, 1], [0, 1]].map { odd in
          Array((plain[..<place] + odd + plain[place...]).prefix(count))
        }
      }
  }

  @Test func `Eight bytes at a time give what one at a time gives`() {
    for bytes in Self.samples {
      bytes.withUnsafeBytes { raw in
        #expect(raw.isPlainASCII == bytes.allSatisfy { $0 > 0 && $0 < 0x80 })
        #expect(raw.characterCount == bytes.count { $0 & 0xc0 != 0x80 })
        for start in 0...min(3, bytes.count) {
          let expected = bytes[start...].firstIndex { $0 == 0 || $0 == 10 || $0 == 0xff } ?? bytes.count
          #expect(raw.firstPlace(from: start, of: 0, 10, 0xff) == expected)
        }
      }
    }
  }
}
