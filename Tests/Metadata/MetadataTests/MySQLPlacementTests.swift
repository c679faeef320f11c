import Metadata
import SQLTypes
import Testing

/// What goes to MySQL shards, and what they refuse. Shard 1 is an SQLite shard, and shards 2 and 3 are MySQL shards.
@Suite struct MySQLPlacementTests {
  private let makeDefault = Command.setSetting(name: ShardClass.defaultSettingName, value: "mysql")
  private let indexRefusal = "a MySQL shard cannot have index \"i\" of table \"t\""

  private func cluster() throws -> Fixture { try Fixture.cluster(sqlite: 1, mysql: 2) }

  private func table(_ name: String, _ options: [String: String] = [:], shard: UInt32? = nil) -> Command {
    var draft = draft(name, keys: [KeyDraft(kind: .primaryKey, columns: ["id"])], shard: shard)
    draft.options = options
    return .createTable(draft)
  }

  private func shards(_ fixture: Fixture, _ name: String) throws -> [UInt32] {
    fixture.image.leaves(of: try fixture.id(name)).flatMap { fixture.image.tablets(of: $0.id) }.flatMap(\.holders)
      .map(\.rawValue)
  }

  private func move(_ fixture: Fixture, to target: UInt32, _ options: MigrationOptions = .standard) throws -> Command {
    let tablet = try #require(fixture.image.tablet(of: try fixture.id("t")))
    return .migration(
      .plan(tablet.id, target: ShardID(rawValue: target), epoch: nil, maximumRetries: nil, reason: "", options: options)
    )
  }

  /// InnoDB cannot have it.
  private func index(_ fixture: Fixture) throws -> Command {
    var options = IndexOptions()
    options.method = "gin"
    return .createIndex(
      IndexDraft(name: "i", tableID: try fixture.id("t"), parts: [.init(column: 1)], options: options))
  }

  private var publishAll: Command {
    var publication = Publication()
    publication.hasAllTables = true
    return .attachment(.set(Attachment(of: WellKnown.firstDatabase, name: "p", .publication(publication))))
  }

  // Placement.

  @Test func aTableGoesThereOnlyWhenAskedTo() throws {
    var fixture = try cluster()
    try fixture.append(table("a"), table("b"), table("c", shard: 3), table("d", ["shard_class": "mysql"]))
    #expect(try ["a", "b", "c", "d"].flatMap { try shards(fixture, $0) } == [1, 1, 3, 2])
    #expect(fixture.rejection(table("e", ["shard_class": "hot"], shard: 2))?.sqlState == .invalidObjectDefinition)
  }

  @Test func partitionsSpreadOverTheDefaultClass() throws {
    var fixture = try cluster()
    try fixture.append(makeDefault)
    try fixture.append(.createTable(draft("t", partitioning: PartitioningDraft(strategy: .hash, columns: ["id"]))))
    for remainder in 0..<4 {
      let place = PartitionMembership(parentID: try fixture.id("t"), bound: .hash(modulus: 4, remainder: remainder))
      try fixture.append(.createTable(draft("t\(remainder)", [], partition: place)))
    }
    #expect(try shards(fixture, "t") == [2, 3, 2, 3])
    try fixture.append(table("h", ["shard_class": "hot"]))
    #expect(try shards(fixture, "h") == [1])
  }

  @Test func theDefaultClassKeepsAShard() throws {
    var fixture = try Fixture.cluster(sqlite: 2, mysql: 1)
    try fixture.append(.shard(.setClass(ShardID(rawValue: 2), "cold")), makeDefault)
    #expect(
      fixture.rejection(.shard(.remove(ShardID(rawValue: 3))))?.message
        == "shard 3 cannot be removed: it is the last one of the default class mysql")
    let name = ShardClass.defaultSettingName
    #expect(
      fixture.rejection(.setSetting(name: name, value: "other"))?.message == "no shard of class other takes tables")
    #expect(fixture.rejection(.setSetting(name: name, value: "cold"))?.sqlState == .featureNotSupported)
    try fixture.append(.shard(.remove(ShardID(rawValue: 1))))
  }

  @Test func aClusterOfOnlyMySQLShardsUsesThem() throws {
    var fixture = try Fixture.cluster(sqlite: 0, mysql: 1)
    try fixture.append(table("t"))
    #expect(try shards(fixture, "t") == [1])
    #expect(fixture.rejection(table("m", ["shard": "all"]))?.message == "MySQL shard 1 cannot hold mirror table \"m\"")
  }

  @Test func aTableWithoutAClassBelongsWhereItWasMoved() throws {
    var fixture = try cluster()
    try fixture.append(table("t"))
    try fixture.append(try move(fixture, to: 2))
    var classifier = ShardClassifier(fixture.image, timeMicroseconds: 0)
    #expect(classifier.answer(for: try #require(fixture.image.tablet(of: try fixture.id("t")))).shardClass == "mysql")
  }

  @Test func mirrorsLeaveThemOut() throws {
    var fixture = try cluster()
    try fixture.append(makeDefault, table("t", ["shard": "all"]))
    #expect(try shards(fixture, "t") == [1])
    #expect(fixture.image.missingCopies.isEmpty)
    var options = MigrationOptions.standard
    options.addsCopy = true
    #expect(
      fixture.rejection(try move(fixture, to: 2, options))?.message == "MySQL shard 2 cannot hold a copy of table \"t\""
    )
  }

  @Test func aMoveThereEndsAnAutomaticMirror() throws {
    var fixture = try cluster()
    try fixture.append(table("t"))
    let want = Command.migration(.mirror(try fixture.id("t"), .setWanted(true)))
    try fixture.append(want)
    try fixture.append(try move(fixture, to: 2))
    #expect(fixture.image.mirrors.isEmpty)
    #expect(fixture.rejection(want)?.message == "MySQL shard 2 cannot hold table \"t\" with an automatic mirror")
  }

  @Test func aGroupDrawsNoTableFromAnotherShard() throws {
    var fixture = try cluster()
    try fixture.append(table("a", ["tablegroup": "g"], shard: 2), table("t"), table("u", shard: 2))
    #expect(
      fixture.rejection(.setTableOptions(try fixture.id("t"), set: ["tablegroup": "g"], reset: []))?.message
        == "table \"t\" cannot join table group \"g\" from another shard")
    try fixture.append(.setTableOptions(try fixture.id("u"), set: ["tablegroup": "g"], reset: []))
  }

  // Refusals.

  @Test func aDefinitionIsRefusedAtOnceAndInATransaction() throws {
    var fixture = try cluster()
    try fixture.append(table("t", shard: 2))
    for command in [try index(fixture), .transaction(.addDefinitions(transactionID(1, 1), [try index(fixture)]))] {
      let rejection = try #require(fixture.rejection(command))
      #expect(rejection.message.hasPrefix(indexRefusal))
      #expect(rejection.sqlState == .featureNotSupported)
      #expect(rejection.hint != nil)
    }
  }

  @Test func aDefinitionAndAMoveExcludeEachOther() throws {
    var indexed = try cluster()
    try indexed.append(table("t"))
    var moving = indexed
    try indexed.append(try index(indexed))
    #expect(indexed.rejection(try move(indexed, to: 2))?.message.hasPrefix(indexRefusal) == true)
    let toClass = Command.setTableOptions(try indexed.id("t"), set: ["shard_class": "mysql"], reset: [])
    #expect(indexed.rejection(toClass)?.message.hasPrefix(indexRefusal) == true)
    let id = moving.image.migrations.nextID
    try moving.append(try move(moving, to: 2))
    #expect(moving.rejection(try index(moving))?.message.hasPrefix(indexRefusal) == true)
    try moving.append(.migration(.fail(id, reason: "")))
    try moving.append(try index(moving))
  }

  @Test func piecesAndGlobalIndexesAreRefused() throws {
    var fixture = try cluster()
    try fixture.append(table("t", shard: 2))
    var options = MigrationOptions.standard
    options.reshaping = Reshaping(splitting: try #require(fixture.image.tablet(of: try fixture.id("t"))), into: 2)
    #expect(
      fixture.rejection(try move(fixture, to: 2, options))?.message
        == "table \"t\" cannot be split: it is on MySQL shard 2")
    let key = try fixture.id("t_pkey")
    for command in [
      Command.migration(.globalIndex(key, .request(.init()))),
      .setTableOptions(key, set: ["global": "true"], reset: []),
    ] {
      #expect(fixture.rejection(command)?.message == "MySQL shard 2 cannot hold global index \"t_pkey\"")
    }
  }

  @Test func noPublicationIncludesATableThere() throws {
    let message = "publication \"p\" cannot include table \"t\" on MySQL shard 2"
    var (there, published) = (try cluster(), try cluster())
    try there.append(table("t", shard: 2))
    #expect(there.rejection(publishAll)?.message == message)
    try published.append(publishAll)
    #expect(published.rejection(table("t", shard: 2))?.message == message)
    try published.append(table("t"))
    #expect(published.rejection(try move(published, to: 2))?.message == message)
  }

  @Test func aCommitIsRefusedIfItsTableHasBeenPublishedMeanwhile() throws {
    var fixture = try cluster()
    try fixture.append(.transaction(.addDefinitions(transactionID(1, 1), [table("t", shard: 2)])))
    try fixture.append(publishAll)
    #expect(fixture.rejection(transaction(1, 1, .commit, shards: []))?.sqlState == .featureNotSupported)
    try fixture.append(transaction(1, 1, .abort, shards: []))
  }

  @Test func aShardThatARestoreLeftOutTakesNoTablesAndGoesWhenItIsEmpty() throws {
    var fixture = try cluster()
    try fixture.append(table("t", shard: 2))
    let shard = ShardID(rawValue: 2)
    for node in try #require(fixture.image.shards[shard]).replicas {
      fixture.image.apply(.replicaRemoved(shard, node), at: fixture.image.index)
    }
    #expect(fixture.image.shards[shard]?.mysql?.servers.isEmpty == true)
    #expect(fixture.rejection(table("u", shard: 2))?.message == "shard 2 has no servers: it takes no tablets")
    #expect(fixture.rejection(try move(fixture, to: 1))?.message == "table \"t\" has no rows to move")
    #expect(fixture.rejection(.shard(.remove(shard)))?.message == "shard 2 has 1 tablets without rows")
    try fixture.append(.dropTables([try fixture.id("t")], isCascade: false))
    try fixture.append(table("u", ["shard_class": "mysql"]))
    #expect(try shards(fixture, "u") == [3])
    try fixture.append(.shard(.remove(shard)))
  }
}
