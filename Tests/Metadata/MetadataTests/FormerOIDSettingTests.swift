import Metadata
import SQLTypes
import Testing

@Suite struct FormerOIDSettingTests {
  @Test(arguments: [(SQLType.int4, String?.none), (.oid, "on"), (.oidArray, "on"), (.regclass, "on")])
  func `The rise to feature level 22 records whether a table stores oids`(type: SQLType, setting: String?) throws {
    var fixture = try Fixture.cluster()
    fixture.image.featureLevel = 21
    try fixture.append(.createTable(draft("t", [ColumnDraft(name: "c", type: type)])))
    try fixture.append(.raiseFeatureLevel(22))
    #expect(fixture.image.settings["sql.former_oids"] == setting)
  }
}
