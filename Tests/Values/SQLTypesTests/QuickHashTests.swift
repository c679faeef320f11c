import SQLTypes
import Testing

struct QuickHashTests {
  /// Dictionaries use the last bits.
  private func fullestBucket(_ hashes: [Int]) -> Int {
    Dictionary(grouping: hashes) { $0 & 4095 }.values.map(\.count).max() ?? 0
  }

  @Test(arguments: [0, 12, 32, 50]) func `Numbers with a pattern are spread`(shift: UInt64) {
    #expect(fullestBucket((0..<4096 as Range<UInt64>).map { QuickHash.of($0 << shift, seed: 7) }) < 20)
  }

  @Test(arguments: [("", ""), ("SELECT ", " FROM a_long_name"), ("a long text before ", "")])
  func `Texts that differ in a few bytes are spread`(before: String, after: String) {
    let texts = (0..<4096).map { Array("\(before)\($0)\(after)".utf8) }
    #expect(fullestBucket(texts.map { text in text.withUnsafeBytes { QuickHash.of($0, seed: 7) } }) < 20)
  }
}
