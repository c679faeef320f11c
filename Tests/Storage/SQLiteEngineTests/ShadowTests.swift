import EventLoop
import Metadata
import SQLTypes
import SQLiteEngine
import StorageEngine
import StorageModel
import Testing

/// A tablet is copied for its next definition while it is written.
@LoopActor
struct ShadowTests {
  private static let tablet = TabletID(rawValue: 1)
  private static let rows = 3000

  private static func index(_ id: UInt32, on column: Int, isUnique: Bool = false) -> IndexDefinition {
    IndexDefinition(
      id: ObjectID(rawValue: id), schemaID: ObjectID(rawValue: 2200), name: "i\(id)",
      tableID: ObjectID(rawValue: 20000),
      parts: [IndexDefinition.Part(column: column)], isUnique: isUnique)
  }

  private static func fixture(keyed: Bool = true, isDurable: Bool = false) async throws -> EngineFixture {
    let fixture = EngineFixture()
    try await fixture.open()
    if isDurable { fixture.engine.makeDurable() }
    try await fixture.createAccounts(1, keyed: keyed, uniqueName: false)
    let id = try fixture.begin()
    try await fixture.write(
      "INSERT INTO t1 (id, name, amount) VALUES (?1, ?2, ?3)", 1, in: id,
      rows: (1...rows).map { [.integer(Int64($0 * 2)), .text("n\($0)"), .integer(Int64($0 % 100))] })
    try await fixture.commit(id)
    return fixture
  }

  /// New, changed and deleted rows, and rows with other keys.
  private static func disturb(_ fixture: EngineFixture, _ round: Int) async throws {
    for sql in [
      "INSERT INTO t1 (id, name, amount) VALUES (\(round * 2 + 1), 'new \(round)', 7)",
      "UPDATE t1 SET amount = amount + 1 WHERE id = \(round * 20)",
      "UPDATE t1 SET id = \(100_000 + round), name = 'moved \(round)' WHERE id = \(round * 22)",
      "DELETE FROM t1 WHERE id = \(round * 26)",
      "UPDATE t1 SET name = name || '!' WHERE id = \(round * 2 + 1)",
    ] { try await fixture.writeAlone(sql, 1) }
  }

  private static func untilReady(_ fixture: EngineFixture) async throws {
    while fixture.engine.shadow(of: tablet)?.isReady != true {
      let failure = fixture.engine.shadow(of: tablet)?.failure
      try #require(failure == nil, "\(String(describing: failure))")
      try await loopSleep(milliseconds: 2)
    }
  }

  private static func content(_ fixture: EngineFixture, _ definitionIndex: UInt64) async throws -> [[StoredValue]] {
    let id = try fixture.begin()
    let rows = try await fixture.read(
      "SELECT id, name, amount FROM t1 ORDER BY id", [1], columns: 3, definitionIndex: definitionIndex, in: id)
    await fixture.engine.rollback(id)
    return rows
  }

  /// The amounts become texts.
  private static var retyped: TableDefinition {
    var table = EngineFixture.accounts
    table.checks = []
    table.columns[2].type = .text
    table.definitionIndex = 50
    table.conversions = [
      ColumnConversion(
        recordIndex: 50, attribute: 3, storageExpression: "_kunlog_column_2 || CAST(_kunlog_column_3 AS TEXT)")
    ]
    return table
  }

  private static var keyedByName: IndexDefinition {
    var key = EngineFixture.primaryKey
    key.parts = [IndexDefinition.Part(column: 2)]
    return key
  }

  @Test(arguments: [0, 1, 2])
  func `A copy made beside writers holds what the alteration would have made at the end`(_ form: Int) async throws {
    let isKeyed = form != 2
    let (copied, plain) = (try await Self.fixture(keyed: isKeyed), try await Self.fixture(keyed: isKeyed))
    var table = Self.retyped
    if form == 1 { table.definitionIndex = 51 }
    let indexes = [form == 0 ? EngineFixture.primaryKey : Self.keyedByName, Self.index(20010, on: 3)]
    let change = TabletChange.alter(Self.tablet, table, indexes: indexes)
    try await copied.apply(.beginShadow(Self.tablet, table, indexes: indexes))
    for round in 1...40 {
      try await Self.disturb(copied, round)
      try await Self.disturb(plain, round)
    }
    try await Self.untilReady(copied)
    for round in 41...45 {
      try await Self.disturb(copied, round)
      try await Self.disturb(plain, round)
    }
    try await copied.apply(change)
    try await plain.apply(change)
    let expected = try await Self.content(plain, table.definitionIndex)
    #expect(expected.count > Self.rows - 10)
    #expect(try await Self.content(copied, table.definitionIndex) == expected)
    #expect(copied.engine.tablets[Self.tablet]?.indexes == [ObjectID(rawValue: 20010)])
    #expect(copied.engine.shadow(of: Self.tablet) == nil)
    #expect(FileSystem.exists("\(copied.directory)/tablets/t1-1.sqlite"))

    _ = try await copied.reopenUnclosed()
    #expect(!FileSystem.exists("\(copied.directory)/tablets/t1.sqlite"))
    #expect(copied.engine.tablets[Self.tablet]?.definitionIndex == table.definitionIndex)
    #expect(try await Self.content(copied, table.definitionIndex) == expected)
    await copied.finish()
    await plain.finish()
  }

  @Test func `An index that got another number than its copy expected is taken from it`() async throws {
    let fixture = try await Self.fixture()
    let indexes = [EngineFixture.primaryKey, Self.index(20010, on: 3)]
    try await fixture.apply(.beginShadow(Self.tablet, EngineFixture.accounts, indexes: indexes))
    try await Self.untilReady(fixture)
    try await Self.disturb(fixture, 1)
    try await fixture.apply(.createIndex(Self.tablet, EngineFixture.accounts, Self.index(20044, on: 3)))
    #expect(FileSystem.exists("\(fixture.directory)/tablets/t1-1.sqlite"))
    #expect(fixture.engine.tablets[Self.tablet]?.indexes == [ObjectID(rawValue: 20044)])
    #expect(
      try await fixture.readAlone("SELECT count(*) FROM t1 INDEXED BY i20044 WHERE amount = 7", [1])
        == fixture.readAlone("SELECT count(*) FROM t1 NOT INDEXED WHERE amount = 7", [1]))
    try await Self.disturb(fixture, 2)
    await fixture.finish()
  }

  @Test(arguments: [true, false])
  func `A compacted tablet is smaller, and has what was written during the copy`(_ isKeyed: Bool) async throws {
    let (copied, plain) = (try await Self.fixture(keyed: isKeyed), try await Self.fixture(keyed: isKeyed))
    for fixture in [copied, plain] { try await fixture.writeAlone("DELETE FROM t1 WHERE id > 600", 1) }
    let before = try #require(await copied.engine.occupancy(of: Self.tablet))
    let indexes = isKeyed ? [EngineFixture.primaryKey] : []
    try await copied.apply(.beginShadow(Self.tablet, EngineFixture.accounts, indexes: indexes))
    for round in 1...10 { for fixture in [copied, plain] { try await Self.disturb(fixture, round) } }
    // A replica without a copy keeps its file.
    for fixture in [copied, plain] { try await fixture.apply(.compact(Self.tablet)) }
    for fixture in [copied, plain] { try await Self.disturb(fixture, 11) }
    #expect(try await Self.content(copied, 0) == Self.content(plain, 0))
    let after = try #require(await copied.engine.occupancy(of: Self.tablet))
    #expect(before.fill < 0.4 && after.fill > 0.8 && after.fileBytes < before.fileBytes / 2, "\(before) \(after)")
    #expect(copied.engine.shadowedTablets == [])
    for fixture in [copied, plain] { await fixture.finish() }
  }

  @Test func `A copy is not taken if the tablet has lost an index meanwhile`() async throws {
    let fixture = try await Self.fixture()
    let index = Self.index(20010, on: 3)
    try await fixture.apply(.createIndex(Self.tablet, EngineFixture.accounts, index))
    try await fixture.apply(
      .beginShadow(Self.tablet, EngineFixture.accounts, indexes: [EngineFixture.primaryKey, index]))
    for change in [TabletChange.dropIndex(Self.tablet, index.id), .compact(Self.tablet)] {
      try await fixture.apply(change)
    }
    _ = try await fixture.reopenUnclosed()
    #expect(fixture.engine.tablets[Self.tablet]?.indexes == [])
    #expect(fixture.engine.shadowedTablets == [])
    await fixture.finish()
  }

  @Test func `Rows that contradict a unique index end the copy, and refuse the index`() async throws {
    let fixture = try await Self.fixture()
    let unique = Self.index(20010, on: 3, isUnique: true)
    let indexes = [EngineFixture.primaryKey, unique]
    try await fixture.apply(.beginShadow(Self.tablet, EngineFixture.accounts, indexes: indexes))
    while fixture.engine.shadow(of: Self.tablet)?.failure == nil { try await loopSleep(milliseconds: 2) }
    #expect(fixture.engine.shadow(of: Self.tablet)?.failure?.sqlState == .uniqueViolation)
    try await fixture.apply(.endShadow(Self.tablet))
    #expect(fixture.engine.shadowedTablets == [])
    try await Self.disturb(fixture, 1)
    try await fixture.apply(.createIndex(Self.tablet, EngineFixture.accounts, unique))
    #expect(fixture.engine.tablets[Self.tablet]?.refusals.keys.map { $0 } == [.index(unique.id)])
    await fixture.finish()
  }

  // MARK: Indexes that are built in place

  private static func kinds(_ id: UInt32) -> [IndexDefinition] {
    func expression(_ text: String, _ type: SQLType) -> IndexExpression {
      IndexExpression(expression: text, storageExpression: text, type: type)
    }
    var (descending, computed, partial) = (index(id, on: 3), index(id, on: 3), index(id, on: 2, isUnique: true))
    descending.parts = [IndexDefinition.Part(column: 3, isDescending: true), IndexDefinition.Part(column: 1)]
    computed.parts = [IndexDefinition.Part(column: 0, expression: expression("nullif(\"amount\" % 3, 0)", .int4))]
    partial.options.condition = expression("\"amount\" < '50'", .bool)
    var (trigrams, elements) = (index(id, on: 2), index(id, on: 3))
    trigrams.parts[0].operatorClass = "gin_trgm_ops"
    trigrams.options = IndexOptions(method: "gin")
    trigrams.options.hasTypedKeys = true
    elements.parts = [IndexDefinition.Part(column: 0, expression: expression("'[' || \"amount\" || ', 1]'", .jsonb))]
    elements.options = trigrams.options
    (elements.options.condition, elements.options.hasExtendedKeys) = (partial.options.condition, true)
    return [index(id, on: 3), index(id, on: 2, isUnique: true), descending, computed, partial, trigrams, elements]
  }

  /// By way of large rows, which are deleted again.
  private static func makeHeap(_ fixture: EngineFixture) async throws {
    #expect(await fixture.engine.occupancy(of: tablet)?.needsHeap == false)
    try await fixture.writeAlone("INSERT INTO t1 SELECT -id, hex(zeroblob(9000)), 0 FROM t1 LIMIT 60", 1)
    try await fixture.checkpoint()
    #expect(await fixture.engine.occupancy(of: tablet)?.needsHeap == true)
    try await fixture.apply(.beginShadow(tablet, EngineFixture.accounts, indexes: [EngineFixture.primaryKey]))
    try await fixture.apply(.compact(tablet))
    #expect(await fixture.engine.occupancy(of: tablet)?.needsHeap == false)
    try await fixture.writeAlone("DELETE FROM t1 WHERE id < 0", 1)
  }

  @Test func `One very large value among small rows calls for a heap`() async throws {
    let fixture = try await Self.fixture(isDurable: true)
    try await fixture.writeAlone("UPDATE t1 SET name = name || hex(zeroblob(400))", 1)
    for (bytes, needsHeap) in [(50_000, false), (300_000, true)] {
      try await fixture.writeAlone("UPDATE t1 SET name = hex(zeroblob(\(bytes))) WHERE id = 3000", 1)
      try await fixture.checkpoint()
      #expect(await fixture.engine.occupancy(of: Self.tablet)?.needsHeap == needsHeap)
    }
    await fixture.finish()
  }

  @Test func `A heap keeps its key and the order of its indexes through alterations`() async throws {
    let (heap, plain) = (try await Self.fixture(isDurable: true), try await Self.fixture())
    try await Self.makeHeap(heap)
    for row in ["NULL, 'a', 1", "2, 'a', 1"] {
      let id = try heap.begin()
      let failure = await #expect(throws: EngineFailure.self) {
        try await heap.write("INSERT INTO t1 VALUES (\(row))", 1, in: id)
      }
      #expect(failure?.constraint == (row.first == "N" ? .notNull(column: "id") : .primaryKey(columns: ["id"])))
      await heap.engine.rollback(id)
    }
    let index = Self.index(20010, on: 3)
    var renamed = EngineFixture.accounts
    (renamed.columns[0].name, renamed.definitionIndex) = ("number", 40)
    for change in [
      TabletChange.createIndex(Self.tablet, EngineFixture.accounts, index),
      .alter(Self.tablet, renamed, indexes: [EngineFixture.primaryKey, index]),
      .alter(Self.tablet, Self.retyped, indexes: [Self.keyedByName, index]),
    ] {
      for fixture in [heap, plain] { try await fixture.apply(change) }
      #expect(try await heap.checksum(1) == plain.checksum(1))
      let (id, definition) = (try heap.begin(), heap.engine.tablets[Self.tablet]?.definitionIndex ?? 0)
      let columns = try await heap.read(
        "SELECT cid FROM pragma_index_xinfo('i20010')", [1], definitionIndex: definition, in: id)
      #expect(columns == [2, definition == 50 ? 1 : 0, -1].map { [.integer($0)] })
      await heap.engine.rollback(id)
    }
    for fixture in [heap, plain] { await fixture.finish() }
  }

  @Test(arguments: [0, 5])
  func `After a restart, an index takes the trees that the last checkpoint has`(kind: Int) async throws {
    let (built, plain) = (try await Self.fixture(isDurable: true), try await Self.fixture())
    built.engine.takeCheckpoint = { try? await built.checkpoint() }
    let planned = [EngineFixture.primaryKey, Self.kinds(20010)[kind]]
    try await built.apply(.beginShadow(Self.tablet, EngineFixture.accounts, indexes: planned))
    try await Self.untilReady(built)
    let trees = try await built.readAlone("SELECT rootpage FROM sqlite_schema WHERE name GLOB '*tree?' ORDER BY 1", [1])
    await built.closeAndRenew()
    try await built.open()
    for fixture in [built, plain] {
      try await Self.disturb(fixture, 1)
      try await fixture.apply(.createIndex(Self.tablet, EngineFixture.accounts, Self.kinds(20044)[kind]))
    }
    let query = "SELECT rootpage FROM sqlite_schema WHERE name GLOB '?20044*' AND rootpage > 0 ORDER BY 1"
    #expect(try await built.readAlone(query, [1]) == trees)
    #expect(try await built.checksum(1) == plain.checksum(1))
    for fixture in [built, plain] { await fixture.finish() }
  }

  enum Storage: CaseIterable { case clustered, withoutKey, heap }

  @Test(arguments: 0..<7, Storage.allCases)
  func `An index that is built beside writers has the entries of one that is built at once`(kind: Int, storage: Storage)
    async throws
  {
    let isKeyed = storage != .withoutKey
    let built = try await Self.fixture(keyed: isKeyed, isDurable: true)
    let plain = try await Self.fixture(keyed: isKeyed)
    if storage == .heap { try await Self.makeHeap(built) }
    let planned = (isKeyed ? [EngineFixture.primaryKey] : []) + [Self.kinds(20010)[kind]]
    try await built.apply(.beginShadow(Self.tablet, EngineFixture.accounts, indexes: planned))
    for round in 1...12 {
      if round == 9 { try await Self.untilReady(built) }
      if round == 5 { try await built.checkpoint() }
      for fixture in [built, plain] {
        try await Self.disturb(fixture, round)
        // More changes than one step repeats, among them NULLs and unique values that pass to other rows.
        guard round % 4 == 3 else { continue }
        try await fixture.writeAlone("UPDATE t1 SET name = '~' || name, amount = nullif(id % \(round), 1)", 1)
        try await fixture.writeAlone("UPDATE t1 SET name = 'n' || (id + \(round * 2)) WHERE id % 2 = 0", 1)
      }
    }
    let tree = try await built.readAlone("SELECT rootpage FROM sqlite_schema WHERE name = '_kunlog_tree1'", [1])
    for fixture in [built, plain] {
      try await fixture.apply(.createIndex(Self.tablet, EngineFixture.accounts, Self.kinds(20044)[kind]))
      try await Self.disturb(fixture, 13)
    }
    #expect(try await built.readAlone("SELECT rootpage FROM sqlite_schema WHERE name = 'i20044'", [1]) == tree)
    #expect(try await built.checksum(1) == plain.checksum(1))
    let files = try FileSystem.list("\(built.directory)/tablets")
    #expect(!files.contains { $0.hasPrefix(storage == .heap ? "t1-2" : "t1-") })
    for fixture in [built, plain] { await fixture.finish() }
  }

  @Test(arguments: [true, false])
  func `A duplicate ends the build of a unique index, which leaves nothing behind`(comesLater: Bool) async throws {
    let fixture = try await Self.fixture(isDurable: true)
    let (duplicate, objects) = ("INSERT INTO t1 VALUES (1, 'n7', 0)", "SELECT name FROM sqlite_schema ORDER BY 1")
    let before = try await fixture.readAlone(objects, [1])
    if !comesLater { try await fixture.writeAlone(duplicate, 1) }
    let planned = [EngineFixture.primaryKey, Self.index(20010, on: 2, isUnique: true)]
    try await fixture.apply(.beginShadow(Self.tablet, EngineFixture.accounts, indexes: planned))
    if comesLater {
      try await Self.untilReady(fixture)
      try await fixture.writeAlone(duplicate, 1)
    }
    for _ in 0..<5000 where fixture.engine.shadow(of: Self.tablet)?.failure == nil {
      try await loopSleep(milliseconds: 2)
    }
    #expect(fixture.engine.shadow(of: Self.tablet)?.failure?.sqlState == .uniqueViolation)
    try await fixture.apply(.endShadow(Self.tablet))
    #expect(try await fixture.readAlone(objects, [1]) == before)
    await fixture.finish()
  }
}
