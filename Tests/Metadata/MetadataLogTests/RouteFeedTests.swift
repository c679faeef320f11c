import Metadata
import MetadataLog
import MetadataWire
import ProtocolMetadata
import SQLTypes
import Testing

@Suite struct RouteFeedTests {
  @Test("A schema's new name reaches routers with its tables, and a note does not")
  func renamedSchema() throws {
    var fixture = try LogFixture()
    let schema = try #require(fixture.leader.image.schemaNames["public"])
    let columns = [ColumnDraft(name: "id", type: .int4)]
    try fixture.append(
      .createTable(TableDraft(schemaID: schema, name: "t", ownerID: WellKnown.firstRole, columns: columns)))
    try fixture.commit()
    var feed = RouteFeed(fixture.leader.image)
    func tables(after command: Command) throws -> [String] {
      try fixture.append(command)
      let entry = try #require(fixture.log.last)
      let record = try Record(body: entry.body, index: entry.index, term: entry.term)
      return feed.updates(for: record, leaders: [:]).flatMap(\.tables).map { "\($0.schema).\($0.name)" }
    }
    #expect(try tables(after: note("a")) == [])
    #expect(try tables(after: .alterObject(schema, .name("shop"))) == ["shop.t"])
  }
}
