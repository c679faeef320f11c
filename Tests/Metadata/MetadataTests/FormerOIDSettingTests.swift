import Metadata
import SQLTypes
import Testing

@Suite struct FormerOIDSettingTests {
  @Test(arguments: [
    [UInt32](), [7], [7, 70], [1, 9, 10, 11, 99, 100, 101, 700, 1000], Array(stride(from: 3, to: 1000, by: 7)),
  ])
  func `A setting lists exactly its objects, wherever they stand`(ids: [UInt32]) throws {
    var fixture = try Fixture.cluster()
    try fixture.append(.setSetting(name: "sql.former_schemas", value: ids.map { String($0) }.joined(separator: ",")))
    let image = fixture.image
    #expect((UInt32(0)...1001).filter { image.isListed(ObjectID(rawValue: $0), in: "sql.former_schemas") } == ids)
  }

  @Test(arguments: [(SQLType.int4, String?.none), (.oid, "on"), (.oidArray, "on"), (.regclass, "on")])
  func `The rise to feature level 29 records whether a table stores oids`(type: SQLType, setting: String?) throws {
    var fixture = try Fixture.cluster()
    fixture.image.featureLevel = 17
    try fixture.append(.createTable(draft("t", [ColumnDraft(name: "c", type: type)])))
    try fixture.append(.raiseFeatureLevel(29))
    #expect(fixture.image.settings["sql.former_oids"] == setting)
  }

  @Test(arguments: [(SQLType.numeric, false), (.numrange, true)])
  func `The rise to feature level 29 records the keys that compare bytes`(type: SQLType, isFormer: Bool) throws {
    var fixture = try Fixture.cluster()
    fixture.image.featureLevel = 17
    var table = draft("t", [ColumnDraft(name: "c", type: type)])
    table.keys = [KeyDraft(kind: .unique, columns: ["c"])]
    try fixture.append(.createTable(table))
    try fixture.append(.raiseFeatureLevel(29))
    let index = try #require(fixture.image.indexes.values.first { $0.name == "t_c_key" })
    #expect(fixture.image.settings["sql.former_keys"] == (isFormer ? String(index.id.rawValue) : nil))
  }

  @Test(arguments: [
    ("LOWER(c)", true), ("(c ~ 'a')::text", true), ("regexp_replace(c, 'a', '')", true), ("c || 'a'", false),
  ])
  func `The rise to feature level 29 records the databases that store results of text functions`(
    expression: String, isFormer: Bool
  ) throws {
    var fixture = try Fixture.cluster()
    fixture.image.featureLevel = 17
    var generated = ColumnDraft(name: "g", type: .text)
    (generated.defaultExpression, generated.isGenerated) = (expression, true)
    try fixture.append(.createTable(draft("t", [ColumnDraft(name: "c", type: .text), generated])))
    try fixture.append(.raiseFeatureLevel(29))
    let listed = isFormer ? String(WellKnown.firstDatabase.rawValue) : nil
    #expect(fixture.image.settings["sql.former_text_functions"] == listed)
  }

  @Test func `The rise to feature level 29 records the existing rules, and no later ones`() throws {
    var fixture = try Fixture.cluster()
    fixture.image.featureLevel = 17
    try fixture.append(.createTable(draft("t", [ColumnDraft(name: "c", type: .int4)])))
    let table = try #require(fixture.image.tables.values.first { $0.name == "t" }).id
    let rule = Trigger([.row, .rule, .instead, .delete], functionID: table)
    try fixture.append(.attachment(.set(Attachment(of: table, name: "former", .trigger(rule)))))
    try fixture.append(.raiseFeatureLevel(29))
    try fixture.append(.attachment(.set(Attachment(of: table, name: "later", .trigger(rule)))))
    try fixture.append(.raiseFeatureLevel(29))
    let former = try #require(fixture.image.attachment("rule", named: "former", of: table))
    #expect(fixture.image.settings["sql.former_rules"] == String(former.id.rawValue))
  }
}
