import Coordination
import Metadata
import ProtocolStorage
import SQLTypes
import StorageEngine
import StorageModel
import StorageNode
import TestChance
import Testing

struct ShardLogTests {
  private static let table: TableDefinition = {
    var table = original
    table.definitionIndex = 41
    return table
  }()
  private static let original = TableDefinition(
    id: ObjectID(rawValue: 20000), schemaID: ObjectID(rawValue: 0), name: "t", ownerID: ObjectID(rawValue: 0),
    columns: [ColumnDefinition(name: "a", type: SQLType(oid: 1043, modifier: 14), isNotNull: true)],
    checks: [CheckDefinition(name: "c", expression: "(a <> '')", storageExpression: "\"a\" <> ''")])
  private static func index(_ id: UInt32, _ constraint: IndexDefinition.Constraint?) -> IndexDefinition {
    IndexDefinition(
      id: ObjectID(rawValue: id), schemaID: ObjectID(rawValue: 0), name: "i\(id)", tableID: original.id,
      parts: [IndexDefinition.Part(column: 1, isDescending: true, nullsFirst: true)], isUnique: constraint != nil,
      constraint: constraint)
  }

  private let ticket = CommitTicket(epoch: 5, slot: 2, sequence: 9)
  private var roster: EpochRoster {
    var roster = EpochRoster()
    (roster.metadataIndex, roster.last, roster.live, roster.fenced, roster.requiresEpochs) = (40, 7, [5, 7], [6], true)
    return roster
  }

  @Test("Every kind of entry is read as it was written")
  func entries() throws {
    let kinds: [ShardEntry.Kind] = [
      .transactions(
        [ShardEntry.Member(id: TransactionName([1, 2]), affected: [3, 0])],
        [TabletChangeset(tabletID: TabletID(rawValue: 7), bytes: [1, 1, 0, 9])]),
      .schema(
        metadataIndex: 42,
        [
          .create(
            TabletID(rawValue: 1), Self.table, indexes: [Self.index(1, .primaryKey), Self.index(2, .unique)],
            generation: 3),
          .drop(TabletID(rawValue: 2)), .createIndex(TabletID(rawValue: 3), Self.table, Self.index(4, nil)),
          .dropIndex(TabletID(rawValue: 5), ObjectID(rawValue: 6)), .clear(TabletID(rawValue: 7), generation: 8),
        ]),
      .part(transaction: 9, number: 3, piece: [0, 1, 255], isLast: false),
      .part(transaction: 9, number: 4, piece: [], isLast: true), .abandoned(transaction: 9), .mark(77),
      .schema(metadataIndex: 0, [.dropConflicts(TabletID(rawValue: 3), count: 2)]),
      .transactions(
        [], [TabletChangeset(tabletID: TabletID(rawValue: 300), bytes: .init(Array(repeating: 7, count: 20_000)))]),
      .roster(roster), .cancellation(ticket),
      .transactions(
        [
          ShardEntry.Member(id: TransactionName([1]), affected: [1], ticket: ticket),
          ShardEntry.Member(id: TransactionName([2]), affected: [], epoch: 7),
        ], [TabletChangeset(tabletID: TabletID(rawValue: 7), bytes: [1])]),
    ]
    for kind in kinds {
      var entry = ShardEntry(origin: ShardEntry.Origin(nodeID: 5, life: .max, sequence: 6), kind: kind)
      (entry.timeMicroseconds, entry.metadataIndex) = (-1, 300)
      (entry.timestamp, entry.oldestSnapshot) = (.init(metadataIndex: 4, microseconds: 1 << 50), .zero)
      let bytes = try entry.encoded()
      #expect(try ShardEntry.origin(of: bytes) == entry.origin)
      #expect(try ShardEntry(encoded: bytes) == entry)
    }
  }

  @Test("The entries of transactions are coded as protobuf codes them, also when they are damaged")
  func frequentEntries() throws {
    var chance = Chance(seed: 2)
    for _ in 0..<200 * Chance.factor {
      var entry = ShardEntry(origin: .init(nodeID: 5, life: chance.number(), sequence: 6), kind: Self.anyKind(&chance))
      (entry.timeMicroseconds, entry.metadataIndex) = (Int64(bitPattern: chance.number()), chance.number())
      if chance.flag() { entry.timestamp = Timestamp(metadataIndex: chance.number(), microseconds: chance.number()) }
      if chance.flag() { entry.oldestSnapshot = Timestamp(metadataIndex: chance.number()) }
      let written = try entry.encoded()
      let (origin, message) = (Array(written[..<24]), Array(written[24...]))
      #expect(try ShardEntry(unusual: written) == entry)
      #expect(try Kunlog_Storage_V1_ShardEntry(serializedBytes: message).serializedBytes() == message)
      for bytes in chance.variants(of: message).map({ origin + $0 }) {
        #expect((try? ShardEntry(encoded: bytes)) == (try? ShardEntry(unusual: bytes)))
      }
    }
  }

  private static func anyKind(_ chance: inout Chance) -> ShardEntry.Kind {
    let id = GlobalTransactionID(
      coordinator: NodeID(rawValue: chance.number()), incarnation: chance.number(), sequence: chance.number())
    let members = chance.list { chance in
      let ticket = CommitTicket(epoch: chance.number(), slot: chance.uint32(), sequence: chance.number() | 1)
      return ShardEntry.Member(
        id: TransactionName(chance.bytes()), affected: chance.list { $0.number() }, epoch: 3,
        ticket: chance.flag() ? ticket : nil)
    }
    let changesets = chance.list { chance in
      TabletChangeset(
        tabletID: TabletID(rawValue: chance.number()), bytes: LargeBytes(chance.bytes()),
        marks: chance.list { ChangeMark(offset: Int($0.uint32()), ChangeLabel(sequence: $0.number())) })
    }
    let preparation = ShardEntry.Preparation(
      id: id, participants: chance.list { ShardID(rawValue: $0.uint32()) },
      timeMicroseconds: Int64(bitPattern: chance.number()))
    return chance.pick([
      .transactions(members, changesets), .transactions(members, changesets, preparation),
      .finish(id, chance.flag() ? .commit : .abort, decisionIndex: chance.number()),
      .part(transaction: chance.number(), number: chance.uint32(), piece: chance.bytes(), isLast: chance.flag()),
    ])
  }

  @Test("Bytes that are no entry are refused")
  func damaged() {
    #expect(throws: DamagedEntry.self) { try ShardEntry(encoded: [1, 2, 3]) }
    #expect(throws: DamagedEntry.self) { try ShardEntry(encoded: [UInt8](repeating: 0, count: 24)) }
    #expect(throws: (any Error).self) { try ShardEntry(encoded: [UInt8](repeating: 255, count: 60)) }
  }

  @Test("A snapshot has the roster and the outcomes of tickets")
  func outcomes() throws {
    var state = ShardState()
    state.outcomes.apply(roster)
    state.outcomes.apply(.init(ticket, index: 12, affected: [3, 0]))
    state.outcomes.apply(.init(CommitTicket(epoch: 8, slot: 0, sequence: 1), index: 0))
    #expect(state.outcomes.all.count == 2)
    #expect(try ShardState(encoded: state.encoded()).outcomes == state.outcomes)
  }

  @Test("The last commits without tickets are remembered, the oldest forgotten")
  func recent() throws {
    var state = ShardState(metadataIndex: 9)
    for number in 1...(CommitsBeforeEpochs.keptCount + 2) {
      state.recent.append(
        CommitsBeforeEpochs.Transaction(
          id: TransactionName(Array("\(number)".utf8)), index: UInt64(number), affected: [1]))
    }
    #expect(state.recent[TransactionName(Array("2".utf8))] == nil)
    #expect(state.recent[TransactionName(Array("3".utf8))]?.index == 3)
    #expect(state.recent.all.first?.index == 3)
    #expect(state.recent.all.last?.index == 8194)
    let read = try ShardState(encoded: state.encoded())
    #expect(read.metadataIndex == 9)
    #expect(read.recent.all == state.recent.all)
  }

  @Test("The difference between image and tablets: what to create, clear, index and drop")
  func reconciliation() {
    var image = Image()
    image.tables[Self.table.id] = Self.table
    for index in [Self.index(1, .primaryKey), Self.index(2, .unique), Self.index(3, nil)] {
      image.indexes[index.id] = index
    }
    image.indexesOfTable[Self.table.id] = [1, 2, 3].map { ObjectID(rawValue: $0) }
    for (tablet, shard, generation) in [(1, 1, 1), (2, 1, 5), (3, 2, 1)] as [(UInt64, UInt32, UInt64)] {
      image.tablets[TabletID(rawValue: tablet)] = TabletDefinition(
        id: TabletID(rawValue: tablet), tableID: Self.table.id, shardID: ShardID(rawValue: shard),
        generation: generation)
    }
    let tablets: [TabletID: TabletSummary] = [
      TabletID(rawValue: 2): TabletSummary(
        indexes: [ObjectID(rawValue: 2), ObjectID(rawValue: 9)], generation: 4, appliedIndex: 1,
        definitionIndex: 41),
      TabletID(rawValue: 8): TabletSummary(indexes: [], generation: 1, appliedIndex: 1),
    ]
    #expect(
      SchemaReconciler.changes(image, ShardID(rawValue: 1), tablets) == [
        .create(
          TabletID(rawValue: 1), Self.table,
          indexes: [Self.index(1, .primaryKey), Self.index(2, .unique), Self.index(3, nil)], generation: 1),
        .clear(TabletID(rawValue: 2), generation: 5), .dropIndex(TabletID(rawValue: 2), ObjectID(rawValue: 9)),
        .createIndex(TabletID(rawValue: 2), Self.table, Self.index(3, nil)), .drop(TabletID(rawValue: 8)),
      ])
    #expect(
      SchemaReconciler.changes(
        image, ShardID(rawValue: 1), tablets, of: Set([2, 3, 8].map { TabletID(rawValue: $0) })) == [
          .clear(TabletID(rawValue: 2), generation: 5), .dropIndex(TabletID(rawValue: 2), ObjectID(rawValue: 9)),
          .createIndex(TabletID(rawValue: 2), Self.table, Self.index(3, nil)), .drop(TabletID(rawValue: 8)),
        ])
    #expect(SchemaReconciler.changes(image, ShardID(rawValue: 1), tablets, of: []) == [])
    #expect(
      SchemaReconciler.changes(Image(), ShardID(rawValue: 1), [:]) == [])
  }
}
