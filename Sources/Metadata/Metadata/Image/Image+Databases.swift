import SQLTypes

extension SchemaDefinition {
  /// Its key in `Image.schemaNames`: each database has names of its own.
  var key: String { Self.key(name, in: databaseID) }

  package static func key(_ name: String, in database: ObjectID?) -> String {
    database.map { "\($0)\0\(name)" } ?? name
  }
}

extension Image {
  /// The catalog as a session sees it: the schemas of its database, and its own temporary one also as `pg_temp`.
  package func seen(from database: ObjectID, temporarySchema: ObjectID?) -> Image {
    var seen = self
    for schema in schemas.values where !schema.isVisible(from: database) { seen.schemas[schema.id] = nil }
    for installed in extensions.values where seen.schemas[installed.schemaID] == nil {
      seen.extensions[installed.id] = nil
    }
    seen.schemaNames = [:]
    for schema in seen.schemas.values { seen.schemaNames[schema.name] = schema.id }
    if let temporarySchema, schemas[temporarySchema] != nil { seen.schemaNames["pg_temp"] = temporarySchema }
    return seen
  }
}

/// `Image.seen` for one session. It is computed again only when the catalog has changed.
package struct SeenCatalog {
  private var last: (whole: Image, seen: Image)?

  package init() {}

  /// Each call must name the same database and schema.
  package mutating func of(_ image: Image, from database: ObjectID, temporarySchema: ObjectID?) -> Image {
    var seen = image
    if let last, last.whole.hasCatalog(of: image) {
      seen.takeCatalog(of: last.seen)
    } else {
      seen = image.seen(from: database, temporarySchema: temporarySchema)
      last = (image, seen)
    }
    return seen
  }
}

extension SchemaDefinition {
  fileprivate func isVisible(from database: ObjectID) -> Bool {
    [WellKnown.catalogSchema, WellKnown.informationSchema].contains(id)
      || databaseID ?? WellKnown.firstDatabase == database
  }
}
