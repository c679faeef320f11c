import Backup
import Testing

@Test(
  "Pieces add up to the input however it arrives, and an insertion changes only those around it",
  arguments: 1...UInt64(5))
func pieces(seed: UInt64) {
  func cut(_ bytes: [UInt8], by size: Int) -> [[UInt8]] {
    var cutter = PieceCutter(bits: 8)
    let pieces = stride(from: 0, to: bytes.count, by: size).flatMap {
      bytes[$0...].prefix(size).withUnsafeBytes { cutter.add($0) }
    }
    return pieces + [cutter.rest]
  }
  let bytes = sequence(first: seed) { $0 &* 6_364_136_223_846_793_005 &+ 1 }.prefix(60_000).map { UInt8($0 >> 56) }
  let pieces = cut(bytes, by: 5000)
  #expect(Array(pieces.joined()) == bytes && pieces == cut(bytes, by: 77))
  #expect(Set(cut(bytes[..<9000] + [1, 2, 3] + bytes[9000...], by: 5000)).subtracting(pieces).count < pieces.count / 8)
}
