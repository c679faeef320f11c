import Coordination
import Metadata
import Testing

/// Two tables of a group on their way from shard 1 to shard 2.
struct SiblingGateTests {
  private let one = MigrationID(rawValue: 1)
  private let two = MigrationID(rawValue: 2)
  private var image = Image()
  private var gate = SiblingGate()

  init() {
    for number: UInt32 in [1, 2] {
      let (id, tablet) = (ObjectID(rawValue: 20_000 + number), TabletID(rawValue: UInt64(number)))
      var table = TableDefinition(id: id, schemaID: id, name: "t", ownerID: id, columns: [])
      table.options[TableDefinition.groupOption] = "g"
      let plan = MigrationPlan(
        id: MigrationID(rawValue: UInt64(number)), tabletID: tablet, source: ShardID(rawValue: 1),
        target: ShardID(rawValue: 2), epoch: 1, maximumRetries: 3, reason: "", options: MigrationOptions())
      image.apply(.tableCreated(table), at: 1)
      image.apply(.tabletCreated(TabletDefinition(id: tablet, tableID: id, shardID: plan.source)), at: 1)
      record(.planned(plan))
    }
    record(.caughtUp(one, shardIndex: 1))
  }

  private mutating func record(_ events: MigrationEvent...) {
    for event in events { image.apply(.migration(event), at: 2) }
  }

  private func cut(_ id: MigrationID) -> MigrationCommand { .advance(id, attempt: 0, .cutWrites) }

  @Test mutating func `One record cuts the writes of both, once both have caught up`() {
    #expect(gate.admit([cut(one)], of: one, image) == [.init(migrations: [one], commands: [])])
    record(.caughtUp(two, shardIndex: 1))
    #expect(gate.admit([cut(two)], of: two, image) == [])
    #expect(gate.admit([cut(one)], of: one, image) == [.init(migrations: [one, two], commands: [cut(one), cut(two)])])
    #expect(gate.due(image) == [])
  }

  @Test mutating func `A route is given up if the sibling's cut has ended, and the move fails if the sibling does`() {
    let route = MigrationCommand.advance(one, attempt: 0, .route(epoch: 1, shardIndex: 1, rowsChecksum: []))
    record(.writesCut(one), .writesCut(two))
    #expect(gate.admit([route], of: one, image) == [])
    record(.retried(two, attempt: 1, resumesAt: .caughtUp, reason: ""))
    #expect(
      gate.due(image).flatMap(\.commands) == [
        .expireCut(one, attempt: 0, reason: "migration 2 of its group is not ready")
      ])
    record(.failed(two, reason: ""))
    #expect(
      gate.admit([route], of: one, image).flatMap(\.commands) == [
        .fail(one, reason: "migration 2 of its group has failed")
      ])
  }
}
