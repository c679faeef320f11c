import ClientConnections
import EventLoop
import Testing

/// Clients that send well-framed messages in an order, and with contents, that make no sense.
@Suite struct MessageOrderTests {
  /// The same messages for the same seed.
  @LoopActor private struct Messages {
    private var state: UInt64
    private static let statements = [
      "rows 3", "rows 600", "echo $1", "echo $1 $2", "insert a", "fail", "begin", "commit", "rollback", "", "notice x",
      "deallocate all", "copy t from stdin", "copy t to stdout", "unknown", "syntax error",
    ]
    private static let names = ["", "a", "b"]

    init(seed: UInt64) { state = seed &* 0x9e37_79b9_7f4a_7c15 | 1 }

    private mutating func number(below limit: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % limit
    }

    private mutating func name() -> [UInt8] { TestClient.text(Self.names[number(below: Self.names.count)]) }
    private mutating func statement() -> [UInt8] {
      TestClient.text(Self.statements[number(below: Self.statements.count)])
    }
    private mutating func formats() -> [UInt8] {
      let count = number(below: 4)
      return [0, UInt8(count)] + (0..<count).flatMap { _ in [0, UInt8(number(below: 3))] }
    }
    private mutating func values() -> [UInt8] {
      let count = number(below: 4)
      return [0, UInt8(count)]
        + (0..<count).flatMap { _ -> [UInt8] in
          number(below: 4) == 0 ? [255, 255, 255, 255] : [0, 0, 0, 1, UInt8(number(below: 256))]
        }
    }

    mutating func next() -> [UInt8] {
      switch number(below: 14) {
      case 0, 1: TestClient.message("Q", statement())
      case 2, 3: TestClient.message("P", name() + statement() + [0, 0])
      case 4, 5: TestClient.message("B", name() + name() + formats() + values() + formats())
      case 6, 7: TestClient.message("E", name() + [0, 0, 0, UInt8(number(below: 3))])
      case 8: TestClient.message("D", [number(below: 2) == 0 ? 0x53 : 0x50] + name())
      case 9: TestClient.message("C", [number(below: 2) == 0 ? 0x53 : 0x50] + name())
      case 10, 11: TestClient.message("S")
      case 12: TestClient.message("d", Array("1\tone\n".utf8))
      default: TestClient.message("BCDEPQdf".randomCharacter(number(below: 8)), values())
      }
    }
  }

  @Test @LoopActor func `Messages in any order are answered, or end their own connection`() async throws {
    let factory = FakeBackendFactory()
    let listener = try listen(factory)
    defer { listener.close() }
    var answered = 0
    for seed in 1...60 {
      let client = try await TestClient(port: listener.port)
      await client.start()
      var messages = Messages(seed: UInt64(seed))
      for _ in 0..<20 { client.send(messages.next()) }
      // Whatever state that has led to, this ends it.
      for tag in ["c", "S", "S"] as [Character] { client.send(tag) }
      client.send("Q", TestClient.text("rollback"))
      client.send("Q", TestClient.text("notice done"))
      while let (tag, body) = await client.next() {
        guard TestClient.show(tag, body) == "N NOTICE 00000: done" else { continue }
        answered += 1
        break
      }
      client.close()
    }
    #expect(answered > 30, "\(answered) of 60 sessions went on")
    await expectEventually { listener.connectionCount == 0 }
    #expect(factory.closes == 60)
  }
}

extension String {
  fileprivate func randomCharacter(_ place: Int) -> Character { self[index(startIndex, offsetBy: place)] }
}
