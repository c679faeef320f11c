import Metadata
import MetadataDecisions
import MetadataWire
import SQLTypes
import Testing

@Suite struct EpochTests {
  private let node = NodeID(rawValue: 101)

  /// A compute node with three loops, which have no epochs yet.
  private func fixture() throws -> Fixture {
    var fixture = try Fixture.cluster()
    try fixture.append(
      .registerNode(NodeDefinition(id: node, role: .compute, name: "c", host: "h", port: 1, postgresPort: 2)),
      .node(.setLoops(node, count: 3)))
    return fixture
  }

  private func begin(_ loop: NodeID, _ fixture: inout Fixture) throws -> LoopEpoch {
    try fixture.append(.node(.beginEpoch(loop: loop)))
    return try #require(fixture.image.epochs.liveEpoch(of: loop))
  }

  @Test func `An epoch is fenced once and retired once, and the log refuses its requests from the fence on`() throws {
    var fixture = try fixture()
    let epoch = try begin(node, &fixture)
    let sent = AppendRequest(principal: "c", loopEpoch: epoch.number, commands: [.setSetting(name: "a", value: "b")])
    let request = try AppendRequest(wire: sent.wire(clusterID: nil))
    #expect(try decide(request, fixture.image).get().count == 1)
    let steps: [(NodeCommand, NodeEvent, EpochTable.State)] = [
      (.fenceEpoch(epoch.number, reason: "silent"), .epochFenced(epoch, reason: "silent"), .fenced),
      (.retireEpoch(epoch.number), .epochRetired(epoch), .retired),
    ]
    for (command, event, state) in steps {
      #expect(try fixture.append(.node(command)) == [.node(event)])
      #expect(try fixture.append(.node(command)) == [])
      #expect(fixture.image.epochs.state(of: epoch.number) == state)
      let rejection = #expect(throws: Rejection.self) { try decide(request, fixture.image).get() }
      #expect(rejection?.sqlState == .serializationFailure)
    }
  }

  @Test func `A new epoch fences the loop's former one, whose late fence does not hit the new one`() throws {
    var fixture = try fixture()
    let (former, new) = (try begin(node, &fixture), try begin(node, &fixture))
    #expect(fixture.image.epochs.fences == [former.number: "it has begun a new epoch"])
    #expect(try fixture.append(.node(.fenceEpoch(former.number, reason: "silent"))) == [])
    #expect(fixture.image.epochs.live == [new])
    #expect(
      fixture.rejection(.node(.beginEpoch(loop: NodeID(rawValue: 1))))?.message == "1 is not a loop of a compute node")
  }

  @Test func `A fence aborts the open definitions of its loop only`() throws {
    var fixture = try fixture()
    let epoch = try begin(node, &fixture)
    for (name, loop) in [("a", node), ("b", node.loop(1))] {
      let id = GlobalTransactionID(coordinator: loop, incarnation: 1, sequence: 1)
      let table = draft(name, [ColumnDraft(name: "n", type: .int4)])
      try fixture.append(.transaction(.addDefinitions(id, [.createTable(table)])))
    }
    try fixture.append(.node(.fenceEpoch(epoch.number, reason: "silent")))
    #expect(fixture.image.transactions.definitions.keys.map(\.coordinator) == [node.loop(1)])
  }

  @Test func `Loops get epochs with the feature level, and are fenced when they fail or are removed`() throws {
    var fixture = try fixture()
    fixture.image.featureLevel = 17
    #expect(fixture.rejection(.node(.beginEpoch(loop: node)))?.message.contains("need feature level 29") == true)
    try fixture.append(.raiseFeatureLevel(29))
    #expect(fixture.image.epochs.live.map(\.loop) == [node, node.loop(1), node.loop(2)])
    try fixture.append(.node(.setLoops(node, count: 2)))
    #expect(fixture.image.epochs.live.map(\.loop) == [node, node.loop(1)])
    for command in [Command.node(.markFailed(node, reason: "silent")), .removeNode(node)] {
      var ended = fixture
      try ended.append(command)
      #expect(ended.image.epochs.live == [])
      #expect(ended.image.epochs.fences.count == 3)
    }
  }

  @Test(arguments: 1...4 as ClosedRange<UInt64>)
  func `A snapshot, and the transition from any earlier image, give the same epochs`(seed: UInt64) throws {
    var (chance, fixture) = (SeededChance(seed: seed), try fixture())
    var images = [Image()]
    for step in 0..<40 {
      let number = fixture.image.epochs.unretired.randomElement(using: &chance)?.number ?? 1
      let commands: [NodeCommand] = [
        .beginEpoch(loop: node.loop(step % 3)), .fenceEpoch(number, reason: "step \(step)"), .retireEpoch(number),
      ]
      try fixture.append(.node(commands[Int.random(in: 0...2, using: &chance)]))
      var decoder = ImageDecoder()
      for part in try ImageEncoder.parts(of: fixture.image) { try decoder.add(part) }
      #expect(decoder.finished == fixture.image)
      for var image in images {
        for event in ImageTransition(from: image, to: fixture.image).events {
          image.apply(event, at: fixture.image.index)
        }
        #expect(image.epochs == fixture.image.epochs)
      }
      images.append(fixture.image)
    }
  }
}
