import Metadata
import SQLTypes

/// `pg_description`, `pg_shdescription` and the functions that read them.
extension CatalogView {
  // The oids of catalogs in pg_class.
  private static let relationCatalog: UInt32 = 1259
  private static let schemaCatalog: UInt32 = 2615
  private static let functionCatalog: UInt32 = 1255
  private static let constraintCatalog: UInt32 = 2606
  private static let databaseCatalog: UInt32 = 1262
  private static let roleCatalog: UInt32 = 1260
  static let typeCatalog: UInt32 = 1247
  static let extensionCatalog: UInt32 = 3079

  private static let catalogs: [String: UInt32] = [
    "pg_class": relationCatalog, "pg_namespace": schemaCatalog, "pg_proc": functionCatalog,
    "pg_constraint": constraintCatalog, "pg_database": databaseCatalog, "pg_authid": roleCatalog,
    "pg_type": typeCatalog, "pg_extension": extensionCatalog, "pg_trigger": 2620, "pg_policy": 3256,
  ]

  private struct Description {
    var oid: UInt32
    var catalog: UInt32
    var column = 0
    var text: String
  }

  private var descriptions: [Description] {
    let own = image.comments.keys.sorted().flatMap { id in (image.comments[id] ?? []).compactMap(description) }
    guard let schema = image.schema(named: "public"), image.comment(on: schema.id) == nil else { return own }
    return [Description(oid: schema.id.rawValue, catalog: Self.schemaCatalog, text: Self.publicComment)] + own
  }

  /// What PostgreSQL says of the schema `public` from the start; dumps leave it out.
  private static let publicComment = "standard public schema"

  private func description(_ comment: Comment) -> Description? {
    guard let text = comment.text else { return nil }
    let id = comment.objectID
    switch comment.subject {
    case .column(let number):
      return Description(oid: id.rawValue, catalog: Self.relationCatalog, column: number, text: text)
    case .constraint(let name):
      return constraintOID(name, of: id).map { Description(oid: $0, catalog: Self.constraintCatalog, text: text) }
    case .object: return Description(oid: id.rawValue, catalog: catalog(of: id), text: text)
    }
  }

  func catalog(of id: ObjectID) -> UInt32 {
    if image.relation(id) != nil { return Self.relationCatalog }
    if image.schemas[id] != nil { return Self.schemaCatalog }
    if image.databases[id] != nil { return Self.databaseCatalog }
    if image.roles[id] != nil { return Self.roleCatalog }
    if image.types[id] != nil { return Self.typeCatalog }
    if let attachment = image.attachments.values.joined().first(where: { $0.id == id }) {
      return Self.catalogs["pg_" + attachment.kind] ?? 0
    }
    return image.extensions[id] != nil ? Self.extensionCatalog : Self.functionCatalog
  }

  private func constraintOID(_ name: String, of id: ObjectID) -> UInt32? {
    if let index = image.indexes(of: id).first(where: { $0.constraint != nil && $0.name == name }) {
      return Self.constraintOID(of: index)
    }
    guard let table = image.tables[id] else { return nil }
    if let key = table.foreignKeys.first(where: { $0.name == name }) { return key.id.rawValue }
    guard let place = table.checks.firstIndex(where: { $0.name == name }) else { return nil }
    return Self.checkOID(table, place)
  }

  private func isShared(_ description: Description) -> Bool {
    [Self.databaseCatalog, Self.roleCatalog].contains(description.catalog)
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
      return descriptions.first { $0.oid == oid && $0.catalog == Self.constraintCatalog }?.text
    }
    guard let text = image.comment(on: ObjectID(rawValue: oid)) else { return nil }
    guard let catalog else { return text }
    return description(Comment(objectID: ObjectID(rawValue: oid), text: text))?.catalog == Self.catalogs[catalog]
      ? text : nil
  }

  /// `col_description`.
  func comment(on oid: UInt32, column: Int) -> String? {
    image.comment(on: ObjectID(rawValue: oid), .column(column))
  }
}
