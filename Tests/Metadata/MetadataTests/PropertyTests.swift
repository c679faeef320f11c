import Metadata
import MetadataWire
import ProtocolMetadata
import Testing

@Suite struct PropertyTests {
  private static let other = ObjectID(rawValue: 16_390)

  /// Each with the name and text that feature level 17 records.
  static let samples: [(Property, String, String)] = [
    (.rowSecurity(.enabled), "row security", "on"), (.rowSecurity(.forced), "forced row security", "on"),
    (.role(.bypassesRowSecurity), "bypass row security", "on"), (.role(.noInherit), "no inherit", "on"),
    (.role(.replicates), "replication", "on"), (.role(.validUntil(-5)), "valid until", "-5"),
    (.inheritance(.parent(other, position: 2)), "parent 16390", "2"),
    (.inheritance(.child(other, position: 1)), "child 16390", "1"),
    (.inheritance(.inheritedColumns([1, 3])), "inherited columns", "1 3"),
    (.inheritance(.ownCheck("set x")), "own check set x", "true"),
    (.statistics(.init(rowCount: 7, timeMicroseconds: 1, isAutomatic: false, columns: [])), "statistics", "7 1 manual"),
    (.replicaIdentity(.full), "replica identity", "f"), (.replicaIdentity(.nothing), "replica identity", "n"),
    (.replicaIdentity(.index(other)), "replica identity", "16390"),
    (.unvalidatedCheck("\u{301}a"), "not valid \u{301}a", "true"),
    (.uncheckedReferences, "unchecked references", "on"),
    (.viewDefault(column: "a b", expression: "1"), "default a b", "1"),
    (.setting(name: "a.b", value: ""), "set a.b", ""), (.locale(.collate("de_DE")), "lc_collate", "de_DE"),
    (.locale(.collation(900)), "language", "900"), (.locale(.characterClasses("C")), "lc_ctype", "C"),
    (.claimedRuns([1...3, 9...9]), "claimed run", "1:3 9:9"),
  ]

  @Test(arguments: samples)
  func `A property is an option below feature level 29, and typed from then on`(
    property: Property, name: String, text: String
  ) throws {
    let old = Event.attachment(.set(Attachment(of: Self.other, property).written(at: 17)))
    #expect(old.wire.attachmentSet.name == name)
    #expect(old.wire.attachmentSet.content == .option(text))
    #expect(try Event(wire: old.wire) == old)
    #expect(old.typed.featureLevel == 29)
    #expect(try Event(wire: old.typed.wire) == old.typed)
  }

  @Test func `A property from before the upgrade is neither set twice nor left behind`() throws {
    var fixture = try Fixture.cluster()
    fixture.image.featureLevel = 17
    var properties: ObjectProperties { fixture.image.properties(of: WellKnown.firstRole) }
    let set = try #require(properties.setting(.role(.replicates)).first)
    #expect(try fixture.append(set).map(\.searchedKinds) == [["RoleAttributeSet", "AttachmentSet"]])
    let reset = try #require(properties.setting(.role(.replicates), false).first)
    try fixture.append(.raiseFeatureLevel(29))
    #expect(try fixture.append(set) == [])
    #expect(try fixture.append(reset).map(\.kind) == ["RoleAttributeDropped"])
    #expect(properties.all == [])
    #expect(try fixture.append(set).map(\.kind) == ["RoleAttributeSet"])
  }
}
