import PostgresWire
import SQLTypes
import Testing

@Suite("Messages over the limit")
struct OversizedMessageTests {
  @Test("One is dropped as it arrives, its error names the limit, and the next message is read")
  func skipped() throws {
    var limits = FrontendDecoder.Limits()
    limits.messageBytes = 100
    var decoder = FrontendDecoder(limits: limits)
    decoder.phase = .session
    decoder.append([UInt8(ascii: "Q"), 0, 0, 0, 204] + [UInt8](repeating: 65, count: 150))
    #expect(try decoder.nextMessage() == nil)
    #expect(decoder.bufferedBytes == 5)
    decoder.append([UInt8](repeating: 65, count: 50) + [UInt8(ascii: "S"), 0, 0, 0, 4])
    guard case .malformed(_, let error)? = try decoder.nextMessage() else {
      Issue.record("the message was not refused")
      return
    }
    #expect(error.message == "message of 204 bytes is larger than the limit of 100 bytes")
    #expect(decoder.nextIsSync == true)
  }
}
