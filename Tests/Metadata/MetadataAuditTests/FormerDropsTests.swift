import Metadata
import MetadataAudit
import Testing

@Suite struct FormerDropsTests {
  @Test func `A search finds an old drop by its typed kind`() throws {
    let log = try AuditFixture()
    let attribute = Attachment(of: WellKnown.firstRole, .role(.bypassesRowSecurity)).written(at: 17)
    var (set, drop) = (log.records[1], log.records[2])
    (set.events, drop.events) = ([.attachment(.set(attribute))], [attribute.removal(at: 18)])
    var index = HistoryIndex(log.image)
    for record in [log.records[0], set, drop] { index.add(record) }
    var query = HistoryQuery()
    query.selection.kinds = ["roleattributedropped"]
    let plan = index.plan(query, present: log.image)
    #expect(plan.candidates.ranges == [drop.index...drop.index])
    #expect(index.find(query, plan.head, in: drop)?.record.events.map(\.kind) == ["RoleAttributeDropped"])
  }
}
