import EventLoop
import SegmentedLog
import Testing

@Suite struct HardwareChecksumTests {
  @Test(.enabled(if: HardwareChecksum.crc32c != nil, "the processor has no instruction for CRC-32C"))
  func theProcessorsChecksumIsTheOneInSwift() throws {
    let hardware = try #require(HardwareChecksum.crc32c)
    let digits = Array("123456789".utf8)
    #expect(~digits.withUnsafeBytes { hardware(~0, $0) } == 0xE306_9283)
    let bytes = (0..<9000).map { UInt8(truncatingIfNeeded: $0 &* 31 &+ $0 / 7) }
    for length in [0..<300, 4070..<4100, 8150..<8170, 8999..<9000].joined() {
      let (inSwift, inHardware) = bytes.prefix(length).withUnsafeBytes { (CRC32C.checksum($0), ~hardware(~0, $0)) }
      #expect(inSwift == inHardware)
    }
  }
}
