import Metadata
import MetadataWire
import Testing

struct StreamTests {
  private let one = SessionReference(nodeID: NodeID(rawValue: 1), incarnation: 1, number: 1)
  private let other = SessionReference(nodeID: NodeID(rawValue: 1), incarnation: 1, number: 2)
  private let position = StreamPosition(
    lsn: 5, timestamp: Timestamp(metadataIndex: 3, microseconds: 4), places: [ShardID(rawValue: 1): .init(index: 9)])

  private func plan(_ source: String = "mysql://ada@host/shop", in fixture: Fixture) -> Command {
    let owner = fixture.image.roles.values.first?.name ?? ""
    return .stream(.planImport(ImportPlan(name: "shop", source: source, database: "shop", owner: owner)))
  }

  private func report(
    _ phase: Import.Phase, problem: String = "", pauses: Bool = false,
    outcome: Import.Outcome? = .proved(Import.Proof())
  ) -> Command {
    .stream(.reportImport("shop", phase, Import.Progress(), problem: problem, pauses: pauses, outcome: outcome))
  }

  @Test func eachCutoverNeedsAProofOfItsOwn() throws {
    var fixture = try Fixture.cluster()
    let cut = Command.stream(.requestImport("shop", .cut))
    try fixture.append(plan(in: fixture), report(.ready), cut, report(.cutting))
    #expect(fixture.image.streams.imports["shop"]?.proof != nil)
    try fixture.append(report(.ready, problem: "too late"), cut)
    #expect(
      fixture.rejection(report(.cutting, outcome: nil))?.message == "import shop has no proof that both sides are equal"
    )
    try fixture.append(report(.cutting, problem: "no snapshot", outcome: nil))
    let state = try #require(fixture.image.streams.imports["shop"])
    #expect(state.phase == .ready && state.request == nil && state.proof == nil)
  }

  @Test func anUnfinishedResyncOutlastsAPauseAndHoldsTheCutoverBack() throws {
    var fixture = try Fixture.cluster()
    try fixture.append(plan(in: fixture), report(.ready), .stream(.requestImport("shop", .resync, tables: ["a"])))
    try fixture.append(
      report(.ready, problem: "b too", pauses: true), .stream(.requestImport("shop", .resync, tables: ["b"])))
    try fixture.append(.stream(.requestImport("shop", .cut)), report(.ready, outcome: .resynced(["b"])))
    #expect(fixture.rejection(report(.cutting))?.sqlState == .serializationFailure)
    try fixture.append(report(.ready, outcome: .resynced(["a"])), report(.cutting))
  }

  @Test func endedImportsCountTowardsNoLimit() throws {
    var fixture = try Fixture.cluster()
    let owner = fixture.image.roles.values.first?.name ?? ""
    for name in (1...100).map({ "i\($0)" }) {
      try fixture.append(.stream(.planImport(ImportPlan(name: name, source: "s", database: name, owner: owner))))
    }
    #expect(fixture.rejection(plan(in: fixture))?.message == "100 imports are under way")
    try fixture.append(
      .stream(.reportImport("i1", .aborted, Import.Progress(), problem: "", pauses: false)), plan(in: fixture))
  }

  @Test func onlyItsHolderMovesASlotAndNeverBackwards() throws {
    var fixture = try Fixture.cluster()
    let slot = ReplicationSlot(
      name: "s", databaseID: WellKnown.firstDatabase, isTemporary: false, holder: .init(one, processID: 7))
    try fixture.append(.stream(.createSlot(slot)), .stream(.advanceSlot("s", position, confirmedLSN: 6, by: one)))
    #expect(try fixture.append(.stream(.advanceSlot("s", position, confirmedLSN: 5, by: one))) == [])
    for command: StreamCommand in [
      .advanceSlot("s", position, confirmedLSN: 9, by: other), .dropSlot("s", former: nil),
    ] {
      #expect(fixture.rejection(.stream(command))?.message == "replication slot \"s\" is active for PID 7")
    }
    try fixture.append(.stream(.holdSlot("s", .init(other, processID: 8), former: one)), plan(in: fixture))
    #expect(fixture.rejection(.stream(.holdSlot("s", nil, former: one))) != nil)
    var decoder = ImageDecoder()
    for part in try ImageEncoder.parts(of: fixture.image) { try decoder.add(part) }
    #expect(decoder.finished?.streams == fixture.image.streams)
    #expect(fixture.image.streams.slots["s"]?.position == position)
  }

  @Test func aPasswordNeverReachesTheLog() throws {
    let fixture = try Fixture.cluster()
    for url in ["mysql://ada:secret@host/shop", "postgresql://ada@host/shop?password=secret"] {
      #expect(fixture.rejection(plan(url, in: fixture))?.message == "the URL of a source must not contain a password")
    }
  }

  @Test func aCutIsTriedOnceForEachRequestAndExcludesAnAbort() throws {
    var fixture = try Fixture.cluster()
    try fixture.append(plan(in: fixture), report(.ready))
    #expect(fixture.rejection(report(.cutting))?.sqlState == .serializationFailure)
    try fixture.append(.stream(.requestImport("shop", .cut)), report(.cutting))
    #expect(fixture.rejection(.stream(.requestImport("shop", .abort)))?.message == "import shop cannot abort now")
    try fixture.append(report(.ready, problem: "too late"))
    #expect(fixture.image.streams.imports["shop"]?.request == nil)
    try fixture.append(.stream(.requestImport("shop", .abort)), report(.ready, problem: "gone", pauses: true))
    #expect(fixture.image.streams.imports["shop"]?.isPaused == false)
    #expect(fixture.rejection(report(.cutting)) != nil)
  }

  @Test func aLateReportNeitherConfirmsNorTakesBackACut() throws {
    var fixture = try Fixture.cluster()
    try fixture.append(plan(in: fixture), report(.ready), .stream(.requestImport("shop", .cut)), report(.cutting))
    for undoing in [report(.cutting, problem: "no answer"), report(.ready, problem: "no answer")] {
      try fixture.append(undoing)
      #expect(fixture.rejection(report(.cut))?.sqlState == .serializationFailure)
    }
    try fixture.append(.stream(.requestImport("shop", .cut)), report(.cutting), report(.cut))
    for late in [report(.ready), report(.cutting, problem: "no answer")] {
      #expect(fixture.rejection(late)?.sqlState == .serializationFailure)
    }
  }

  @Test func aRestoredClusterHasNoSlotsAndLeavesTheSourceAlone() throws {
    var fixture = try Fixture.cluster()
    let slot = ReplicationSlot(name: "s", databaseID: WellKnown.firstDatabase, isTemporary: false, holder: nil)
    try fixture.append(.stream(.createSlot(slot)), plan(in: fixture))
    var image = fixture.image
    let id = try #require(image.clusterID)
    image.apply(
      .clusterRestored(RestoredCluster(clusterID: id, name: "b", originID: id, originIndex: 1, originHash: .zero)),
      at: 9)
    #expect(image.streams.slots.isEmpty && image.streams.imports["shop"]?.phase == .aborted)
  }
}
