import Testing
import WireFormat

struct WireFormatTests {
  @Test func `A nested field has the same bytes whatever size was expected`() {
    let heads: [Int: [UInt8]] = [0: [10, 0], 127: [10, 127], 128: [10, 128, 1], 16_384: [10, 128, 128, 1]]
    var fields = FieldWriter(capacity: 0)
    for (count, head) in heads {
      let content = (0..<count).map { UInt8(truncatingIfNeeded: $0) }
      for expected in [0, 127, 128, 200_000] {
        fields.nested(1, expectedBytes: expected) { $0.append(content) }
        let written = fields.bytes
        #expect(written == head + content)
        fields.removeAll()
      }
    }
  }

  @Test func `Only well-formed fields in ascending order are complete`() {
    func read(_ bytes: [UInt8]) -> String? {
      bytes.withUnsafeBytes { bytes in
        var fields = FieldReader(bytes)
        let (number, text) = (fields.integer(1), fields.nested(2) { $0.string(1) } ?? "-")
        return fields.isComplete ? "\(number) \(text)" : nil
      }
    }
    let high = [UInt8](repeating: 255, count: 9)
    #expect(read([]) == "0 -")
    #expect(read([8, 172, 2, 18, 3, 10, 1, 97]) == "300 a")
    let (largest, tooLarge, tooLong): ([UInt8], [UInt8], [UInt8]) = (
      [8] + high + [1], [8] + high + [2], [18] + high + [1]
    )
    #expect(read(largest) == "18446744073709551615 -")
    let others: [[UInt8]] = [
      [8], [8, 128], [8, 128, 0], [8, 1, 8, 1], [18, 0, 8, 1], [18, 1], [18, 2, 16, 1], [18, 3, 10, 1, 255], tooLarge,
      tooLong,
    ]
    for bytes in others { #expect(read(bytes) == nil) }
  }
}
