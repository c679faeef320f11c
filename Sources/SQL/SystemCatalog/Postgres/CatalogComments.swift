import Metadata
import SQLPlanner
import SQLTypes

/// `pg_description`, `pg_shdescription` and the functions that read them.
struct CatalogComments: CatalogPart {
  let objects: CatalogView
  init(_ objects: CatalogView) { self.objects = objects }

  private struct Description {
    var oid: UInt32
    var catalog: UInt32
    var column = 0
    var text: String
  }

  private var descriptions: [Description] {
    let own = image.comments.keys.sorted().flatMap { id in (image.comments[id] ?? []).compactMap(description) }
    guard let schema = image.schema(named: "public"), image.comment(on: schema.id) == nil else { return own }
    return [Description(oid: schema.id.rawValue, catalog: CatalogOID.schemaCatalog, text: Self.publicComment)] + own
  }

  /// What PostgreSQL says of the schema `public` from the start; dumps leave it out.
  private static let publicComment = "standard public schema"

  private func description(_ comment: Comment) -> Description? {
    guard let text = comment.text else { return nil }
    let id = comment.objectID
    switch comment.subject {
    case .column(let number):
      // Older versions kept the comments of dropped columns and constraints.
      guard image.tables[id]?.droppedAttributes.contains(number) != true else { return nil }
      return Description(oid: id.rawValue, catalog: CatalogOID.relationCatalog, column: number, text: text)
    case .constraint(let name):
      return constraintOID(name, of: id).map { Description(oid: $0, catalog: CatalogOID.constraintCatalog, text: text) }
    case .object: return Description(oid: id.rawValue, catalog: objects.catalog(of: id), text: text)
    }
  }

  /// nil if the table has no such constraint.
  func constraintOID(_ name: String, of id: ObjectID) -> UInt32? {
    if let index = image.indexes(of: id).first(where: { $0.isConstraint && $0.name == name }) {
      return CatalogOID.constraint(of: index)
    }
    guard let table = image.tables[id] else { return nil }
    if let key = table.foreignKeys.first(where: { $0.name == name }) { return key.id.rawValue }
    guard let place = table.checks.firstIndex(where: { $0.name == name }) else { return nil }
    return CatalogOID.check(table, place)
  }

  private func isShared(_ description: Description) -> Bool {
    [CatalogOID.databaseCatalog, CatalogOID.roleCatalog].contains(description.catalog)
  }

  func descriptionRows() -> [CatalogRow] {
    descriptions.filter { !isShared($0) }.map {
      [
        "objoid": .oid($0.oid), "classoid": .oid($0.catalog), "objsubid": .number($0.column),
        "description": .text($0.text),
      ]
    }
  }

  func sharedDescriptionRows() -> [CatalogRow] {
    descriptions.filter(isShared).map {
      ["objoid": .oid($0.oid), "classoid": .oid($0.catalog), "description": .text($0.text)]
    }
  }

  /// `obj_description` and `shobj_description`.
  ///
  /// - Parameter catalog: the name of the object's catalog; nil: any.
  func comment(on oid: UInt32, catalog: String?) -> String? {
    if image.schemas[ObjectID(rawValue: oid)]?.name == "public", catalog == nil || catalog == "pg_namespace" {
      return image.comment(on: ObjectID(rawValue: oid)) ?? Self.publicComment
    }
    guard !image.comments.isEmpty else { return nil }
    if catalog == "pg_constraint" {
      return descriptions.first { $0.oid == oid && $0.catalog == CatalogOID.constraintCatalog }?.text
    }
    guard let text = image.comment(on: ObjectID(rawValue: oid)) else { return nil }
    guard let catalog else { return text }
    return description(Comment(objectID: ObjectID(rawValue: oid), text: text))?.catalog == CatalogOID.catalogs[catalog]
      ? text : nil
  }

  /// `col_description`.
  func comment(on oid: UInt32, column: Int) -> String? {
    image.comments[ObjectID(rawValue: oid)]?.first { $0.subject == .column(column) }.flatMap(description)?.text
  }
}
