import Metadata
import SQLTypes

/// The relations of `pg_catalog` and `information_schema`: views of the image, computed when a statement reads them.
/// Most relations of `kunlog` show the running cluster: the executor provides their rows.
package enum SystemRelations {
  /// All system relations; names are unique within a schema.
  package static let relations: [VirtualRelation] = SystemCatalogSchema.relations.map { shape in
    let columns = shape.columns
    var relation = VirtualRelation(
      schema: shape.schema, name: shape.name, oid: shape.oid, columns: columns, content: .catalog)
    for (name, key) in CatalogKey.all[shape.name] ?? [:] {
      if let place = columns.firstIndex(where: { $0.name == name }) { relation.keys[place] = key }
    }
    return relation
  }

  /// Those that the catalog lists itself.
  package static let listed = relations.filter(isListed)

  package static func isListed(_ relation: VirtualRelation) -> Bool {
    relation.schema != "kunlog" && relation.name != "pg_get_keywords"
  }

  package static func relation(schema: String, name: String) -> VirtualRelation? { byName[schema]?[name] }

  /// The relation with this oid in `pg_class`.
  package static func relation(oid: UInt32) -> VirtualRelation? { byOID[oid] }

  private static let byOID = Dictionary(relations.map { ($0.oid, $0) }, uniquingKeysWith: { first, _ in first })

  private static let byName: [String: [String: VirtualRelation]] = Dictionary(grouping: relations, by: \.schema)
    .mapValues { Dictionary($0.map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first }) }

}
