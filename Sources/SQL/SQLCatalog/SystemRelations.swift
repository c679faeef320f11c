import Metadata
import SQLTypes

/// The relations of `pg_catalog` and `information_schema`: views of the image, computed when a statement reads them.
/// Most relations of `kunlog` show the running cluster: the executor provides their rows.
package struct SystemRelations: Sendable {
  /// Names are unique within a schema.
  package let all: [VirtualRelation]
  /// Those that the catalog lists itself.
  package let listed: [VirtualRelation]
  private let byOID: [UInt32: VirtualRelation]
  private let byName: [String: [String: VirtualRelation]]

  /// The relations that a version has.
  package static func of(_ version: PostgreSQLVersion) -> SystemRelations {
    switch version {
    case .v15: v15
    case .v16: v16
    case .v17: v17
    case .v18: v18
    }
  }

  private static let v15 = SystemRelations(.v15)
  private static let v16 = SystemRelations(.v16)
  private static let v17 = SystemRelations(.v17)
  private static let v18 = SystemRelations(.v18)

  private init(_ version: PostgreSQLVersion) {
    let changed = version == .v15 ? [] : SystemCatalogSchema.changes(upTo: version.rawValue)
    all = (SystemCatalogSchema.relations.filter { old in !changed.contains { $0.oid == old.oid } } + changed).map {
      shape in
      var relation = VirtualRelation(
        schema: shape.schema, name: shape.name, oid: shape.oid, columns: shape.columns, content: .catalog)
      for (name, key) in CatalogKey.all[shape.name] ?? [:] {
        if let place = shape.columns.firstIndex(where: { $0.name == name }) { relation.keys[place] = key }
      }
      return relation
    }
    listed = all.filter(Self.isListed)
    byOID = Dictionary(all.map { ($0.oid, $0) }) { first, _ in first }
    byName = Dictionary(grouping: all, by: \.schema).mapValues {
      Dictionary($0.map { ($0.name, $0) }) { first, _ in first }
    }
  }

  package static func isListed(_ relation: VirtualRelation) -> Bool {
    relation.schema != "kunlog" && relation.name != "pg_get_keywords"
  }

  package func relation(schema: String, name: String) -> VirtualRelation? { byName[schema]?[name] }

  /// The relation with this oid in `pg_class`.
  package func relation(oid: UInt32) -> VirtualRelation? { byOID[oid] }
}

extension SessionInfo {
  package var systemRelations: SystemRelations { .of(version) }
}
