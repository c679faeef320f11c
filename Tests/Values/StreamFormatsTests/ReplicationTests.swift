import SQLTypes
import StreamFormats
import TestChance
import Testing

struct ReplicationTests {
  private static let row: [LogicalMessage.Value] = [.null, .unchanged, .text([49]), .binary([0, 255]), .text([])]
  private static let messages: [LogicalMessage] = [
    .begin(commitLSN: .max, time: -5, transactionID: 7), .commit(commitLSN: 1, endLSN: 2, time: 3), .origin,
    .relation(16_384, schema: "é", name: "t", identity: 100, [.init(name: "a", isKey: true, typeID: 23, modifier: -1)]),
    .type(16_390, schema: "public", name: "mood"), .insert(1, row), .update(1, old: nil, row),
    .update(1, old: .init(isWhole: false, row), row), .delete(1, .init(isWhole: true, row)),
    .truncate([1, 2], restartsIdentity: true, cascades: false), .truncate([1], restartsIdentity: false, cascades: true),
  ]

  @Test func messagesAndFramesAreReadAsTheyWereWritten() throws {
    for message in Self.messages { #expect(try LogicalMessage(message.bytes[...]) == message) }
    for frame: ReplicationFrame in [
      .data(lsn: 5, [1, 2]), .keepalive(lsn: 6, wantsReply: true), .status(flushedLSN: 7, wantsReply: false),
      .standbyFeedback,
    ] {
      #expect(try ReplicationFrame(frame.bytes(at: 9)) == frame)
    }
    #expect(
      LogicalMessage.insert(258, [.text([55]), .null]).bytes == [73, 0, 0, 1, 2, 78, 0, 2, 116, 0, 0, 0, 1, 55, 110])
  }

  @Test func aMessageThatEndsEarlyIsRefused() {
    for message in Self.messages where message != .origin {
      for count in message.bytes.indices {
        #expect(throws: FormatError.self) { try LogicalMessage(message.bytes[..<count]) }
      }
    }
  }

  @Test func aDamagedMessageIsRefusedOrReadAsOneThatCanBeWrittenAgain() throws {
    var chance = Chance()
    for _ in 0..<20_000 {
      var bytes = Self.messages.randomElement(using: &chance)!.bytes
      bytes[bytes.indices.randomElement(using: &chance)!] = .random(in: 0...127, using: &chance)
      guard let message = try? LogicalMessage(bytes[...]) else { continue }
      #expect(try LogicalMessage(message.bytes[...]) == message)
    }
  }

  @Test func commandsAreReadAsClientsWriteThem() throws {
    #expect(try ReplicationCommand("SELECT 1") == nil)
    #expect(try ReplicationCommand(" identify_system;") == .identifySystem)
    #expect(
      try ReplicationCommand(#"CREATE_REPLICATION_SLOT "s" TEMPORARY LOGICAL pgoutput (SNAPSHOT 'use', TWO_PHASE)"#)
        == .createSlot("s", isTemporary: true, plugin: "pgoutput", .use))
    #expect(
      try ReplicationCommand("CREATE_REPLICATION_SLOT S LOGICAL \"pgoutput\" NOEXPORT_SNAPSHOT")
        == .createSlot("s", isTemporary: false, plugin: "pgoutput", .nothing))
    #expect(try ReplicationCommand("DROP_REPLICATION_SLOT s WAIT") == .dropSlot("s", waits: true))
    #expect(
      try ReplicationCommand(
        #"START_REPLICATION SLOT "s" LOGICAL 1/A ("proto_version" '3', binary, publication_names '"It''s", Two')"#)
        == .start("s", lsn: 0x1_0000_000A, .init(publications: ["It's", "two"], isBinary: true)))
  }

  @Test(arguments: [
    ("BASE_BACKUP", "0A000"), ("START_REPLICATION 0/0", "0A000"), ("CREATE_REPLICATION_SLOT s PHYSICAL", "0A000"),
    ("START_REPLICATION SLOT s LOGICAL x", "42601"), ("DROP_REPLICATION_SLOT \"s", "42601"),
    ("IDENTIFY_SYSTEM x", "42601"),
    ("START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '1')", "22023"),
    ("START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '1', publication_names 'p', colour 'red')", "22023"),
  ])
  func aWrongCommandIsRefused(text: String, state: String) {
    let error = #expect(throws: SQLError.self) { try ReplicationCommand(text) }
    #expect(error?.sqlState.rawValue == state)
  }
}
