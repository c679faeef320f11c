import Metadata
import SQLTypes
import Testing

/// Splits and merges in the log.
@Suite struct PieceTests {
  private func cluster() throws -> Fixture {
    var fixture = try Fixture.cluster()
    let columns = [ColumnDraft(name: "id", type: .int4), ColumnDraft(name: "name", type: .text)]
    try fixture.append(
      .createTable(draft("t", columns, keys: [KeyDraft(kind: .primaryKey, columns: ["id"])], shard: 1)))
    return fixture
  }

  private func pieces(_ fixture: Fixture) throws -> [TabletDefinition] { fixture.image.pieces(of: try fixture.id("t")) }

  private func plan(_ reshaping: Reshaping?) throws -> Command {
    var options = MigrationOptions()
    options.reshaping = reshaping
    let first = try #require(reshaping?.sources.first)
    return .migration(
      .plan(first, target: ShardID(rawValue: 1), epoch: nil, maximumRetries: nil, reason: "", options: options))
  }

  private func carryOut(_ reshaping: Reshaping?, _ fixture: inout Fixture) throws {
    let id = fixture.image.migrations.nextID
    try fixture.append(try plan(reshaping))
    let epoch = try #require(fixture.image.migrations.open[id]).plan.epoch
    let snapshot = MigrationSnapshot(
      nodeID: NodeID(rawValue: 1), shardIndex: 5, lengthBytes: 1, checksum: [UInt8](repeating: 0, count: 32))
    let steps: [MigrationStep] = [
      .snapshotTaken(snapshot), .transferred, .loaded, .caughtUp(shardIndex: 7), .cutWrites,
      .route(epoch: epoch, shardIndex: 9, rowsChecksum: []), .finish, .sourceDropped,
    ]
    for step in steps { try fixture.append(.migration(.advance(id, attempt: 0, step))) }
    #expect(fixture.image.migrations.ended[id]?.outcome == .completed)
  }

  private func bounds(_ fixture: Fixture) throws -> [String] {
    try pieces(fixture).map { fixture.image.boundText(of: $0) ?? "all" }
  }

  @Test func hashesAreSplitAndMergedAgain() throws {
    var fixture = try cluster()
    try carryOut(Reshaping(splitting: try pieces(fixture)[0], into: 2), &fixture)
    try carryOut(Reshaping(splitting: try pieces(fixture)[1], into: 3), &fixture)
    #expect(try bounds(fixture) == ["2 = 0", "6 = 1", "6 = 3", "6 = 5"].map { "hash of id % " + $0 })
    let epochs = try pieces(fixture).map(\.epoch)
    #expect(epochs[0] > 1 && epochs[1...].allSatisfy { $0 > epochs[0] })
    #expect(fixture.rejection(try plan(Reshaping(merging: Array(try pieces(fixture)[1...]), fixture.image))) == nil)
    #expect(Reshaping(merging: Array(try pieces(fixture)[1...2]), fixture.image) == nil)
    try carryOut(Reshaping(merging: try pieces(fixture), fixture.image), &fixture)
    #expect(try bounds(fixture) == ["all"])
    #expect(fixture.image.tabletCounts[ShardID(rawValue: 1)] == 1)
  }

  /// A table in two pieces, with a readable global index on `name`.
  private func indexed() throws -> (Fixture, GlobalIndex) {
    var fixture = try cluster()
    try fixture.append(.alterTable(try fixture.id("t"), [.addKey(KeyDraft(kind: .unique, columns: ["name"]))]))
    try carryOut(Reshaping(splitting: try pieces(fixture)[0], into: 2), &fixture)
    let index = try fixture.index("t_name_key")
    try fixture.append(
      .migration(.globalIndex(index.id, .request(.init()))), .migration(.globalIndex(index.id, .begin)))
    let global = try #require(GlobalIndexes(fixture.image).of(index: index))
    try fixture.append(.migration(.globalIndex(index.id, .complete(entryTableID: global.entryTable.id))))
    return (fixture, global)
  }

  @Test func entriesAreSpreadOverTheShardsAndRetiredByAMerge() throws {
    var (fixture, global) = try indexed()
    #expect(global.columns == [2, 1] && global.keyCount == 1 && global.enforcesUniqueness)
    #expect(fixture.image.tablets(of: global.entryTable.id).map(\.shardID.rawValue) == [1, 2])
    try carryOut(Reshaping(merging: try pieces(fixture), fixture.image), &fixture)
    #expect(GlobalIndexes(fixture.image).of(index: global.index)?.phase == .retiring)
    try fixture.append(.migration(.globalIndex(global.index.id, .end(entryTableID: global.entryTable.id))))
    #expect(fixture.image.tablets.count == 1)
  }

  @Test func definitionsDropOnlyTheEntriesThatTheyOutdate() throws {
    let (start, global) = try indexed()
    let table = global.index.tableID
    let cases: [(command: Command, keepsEntries: Bool, buildsAgain: Bool)] = [
      (.alterTable(table, [.renameColumn("name", to: "n")]), true, false),
      (.alterTable(table, [.setType("name", .text, storageExpression: "'x'")]), false, true),
      (.alterTable(table, [.setType("id", .int8, storageExpression: nil)]), false, true),
      (.truncateTables([table], restartsSequences: false), false, true),
      (.alterTable(table, [.dropConstraint("t_pkey")]), false, true),
      (.alterTable(table, [.dropColumn("name")]), false, false),
      (.dropTables([table], isCascade: false), false, false),
    ]
    for (command, keepsEntries, buildsAgain) in cases {
      var fixture = start
      try fixture.append(command)
      #expect(fixture.image.isSplit(global.entryTable.id) == keepsEntries, "\(command)")
      #expect(GlobalIndexes(fixture.image).isBuilding(table) == buildsAgain, "\(command)")
    }
  }

  @Test func rangesCoverEachKeyOnce() throws {
    var fixture = try cluster()
    try carryOut(Reshaping(splitting: try pieces(fixture)[0], at: [.integer(10), .integer(20)]), &fixture)
    #expect(try bounds(fixture) == ["id < 10", "10 <= id < 20", "20 <= id"])
    let all = try pieces(fixture)
    for key in [StoredValue.integer(10), .integer(20), .integer(25), .null] {
      #expect(fixture.rejection(try plan(Reshaping(splitting: all[1], at: [key])))?.sqlState == .invalidParameterValue)
    }
    #expect(Reshaping(merging: [all[0], all[2]], fixture.image) == nil)
    try carryOut(Reshaping(merging: [all[0], all[1]], fixture.image), &fixture)
    #expect(try bounds(fixture) == ["id < 20", "20 <= id"])
  }

  @Test(arguments: [[(2, 0)], [(2, 0), (4, 1)], [(2, 0), (2, 0)], [(2, 0), (3, 1), (6, 5)], [(0, 0), (1, 0)]])
  func hashesWithGapsOrOverlapsAreRefused(bounds: [(Int, Int)]) throws {
    let fixture = try cluster()
    let products = bounds.map { Reshaping.Product(piece: Piece(bound: .hash(modulus: $0, remainder: $1))) }
    let reshaping = Reshaping(tableID: try fixture.id("t"), sources: try pieces(fixture).map(\.id), products: products)
    #expect(fixture.rejection(try plan(reshaping))?.sqlState == .invalidParameterValue)
  }

  @Test func aDefinitionEndsASplitAndIsNotRefused() throws {
    let id = try cluster().id("t")
    let definitions: [Command] = [
      .truncateTables([id], restartsSequences: false), .alterTable(id, [.renameColumn("name", to: "other")]),
    ]
    for definition in definitions + [.dropTables([id], isCascade: false)] {
      for isInTransaction in [true, false] where isInTransaction || definitions.contains(definition) {
        var fixture = try cluster()
        try fixture.append(try plan(Reshaping(splitting: try pieces(fixture)[0], into: 2)))
        try fixture.append(
          isInTransaction ? .transaction(.addDefinitions(transactionID(1, 1), [definition])) : definition)
        #expect(fixture.image.migrations.open.values.map(\.phase) == [.failed], "\(definition)")
      }
    }
  }

  @Test func onlyNewValuesOfTheKeyLoosenThePiecesAndANewUniqueIndexOutdatesPlans() throws {
    var fixture = try cluster()
    let id = try fixture.id("t")
    try carryOut(Reshaping(splitting: try pieces(fixture)[0], into: 2), &fixture)
    try fixture.append(.alterTable(id, [.setType("id", .int8, storageExpression: nil)]))
    try fixture.append(.createIndex(IndexDraft(name: "u", tableID: id, parts: [.init(column: 2)], isUnique: true)))
    #expect(try fixture.table("t").definitionIndex == fixture.image.index)
    #expect(fixture.image.indexes(of: id).map(fixture.image.spansPieces) == [false, true])
    try fixture.append(.alterTable(id, [.dropConstraint("t_pkey")]))
    #expect(try bounds(fixture) == ["hash of id % 2 = 0", "hash of id % 2 = 1"])
    try fixture.append(.alterTable(id, [.setType("id", .int8, storageExpression: "1")]))
    #expect(try bounds(fixture) == ["any rows", "any rows"])
  }

  @Test func newTablesGoToTheirNeighboursWhileThereIsRoom() throws {
    var fixture = try Fixture.cluster()
    func create(_ name: String, shard: UInt32? = nil) throws -> TabletDefinition? {
      try fixture.append(.createTable(draft(name, shard: shard)))
      return fixture.image.tablet(of: try fixture.id(name))
    }
    try fixture.append(.setSetting(name: RebalanceSettings.automaticName, value: "needed"))
    #expect(try ["a", "b", "c"].map { try create($0)?.shardID.rawValue } == [1, 1, 1])
    #expect(try create("pinned", shard: 2)?.isPinned == true)
    #expect(try create("d")?.shardID.rawValue == 1)
    try fixture.append(.setSetting(name: RebalanceSettings.crowdedName, value: "1"))
    #expect(try ["e", "f", "g", "h", "i"].allSatisfy { try create($0)?.shardID.rawValue == 2 })
  }
}
