import SQLTypes

/// A session of a compute node, to which temporary objects belong.
package struct SessionReference: Sendable, Hashable {
  package var nodeID: NodeID
  /// The start of the node's process: microseconds since 2000-01-01 UTC. A node that has started again has no sessions
  /// of before.
  package var incarnation: UInt64
  package var number: UInt64
  package init(nodeID: NodeID, incarnation: UInt64, number: UInt64) {
    self.nodeID = nodeID
    self.incarnation = incarnation
    self.number = number
  }
}

extension SchemaDefinition {
  /// Its key in `Image.schemaNames`: each database has names of its own.
  var key: String { Self.key(name, in: databaseID) }

  static func key(_ name: String, in database: ObjectID?) -> String {
    database.map { "\($0)\0\(name)" } ?? name
  }
}

/// Databases and temporary schemas.
extension Decision {
  mutating func createDatabase(_ name: String, _ owner: ObjectID) throws(Rejection) {
    try checkNewDatabase(name)
    try checkRole(owner)
    let id = nextID
    emit(.databaseCreated(DatabaseDefinition(id: id, name: name, ownerID: owner)))
    emit(.schemaCreated(SchemaDefinition(id: nextID, name: "public", ownerID: owner, databaseID: id)))
  }

  private func checkNewDatabase(_ name: String) throws(Rejection) {
    try checkName(name)
    guard image.database(named: name) == nil else {
      throw Rejection(.duplicateDatabase, "database \"\(name)\" already exists")
    }
  }

  mutating func alter(_ old: DatabaseDefinition, _ change: ObjectChange) throws(Rejection) {
    var database = old
    switch change {
    case .name(let name):
      guard old.id != WellKnown.firstDatabase else {
        throw Rejection(.objectInUse, "cannot rename database \"\(old.name)\": the cluster needs it")
      }
      try checkNewDatabase(name)
      database.name = name
    case .owner(let owner):
      try checkRole(owner)
      guard owner != old.ownerID else { return }
      database.ownerID = owner
    case .schema: throw Rejection(.wrongObjectType, "a database is in no schema")
    }
    try require(FeatureLevel.grantors, "changes of databases")
    emit(.databaseAltered(database))
    // The schema `public` belongs to the database's owner, until it is given to somebody else.
    let key = SchemaDefinition.key("public", in: old.id == WellKnown.firstDatabase ? nil : old.id)
    if case .owner = change, let id = image.schemaNames[key], image.owner(of: id) == old.ownerID {
      try alterObject(id, change)
    }
  }

  /// With everything that it contains.
  mutating func dropDatabase(_ id: ObjectID) throws(Rejection) {
    guard let database = image.databases[id] else {
      throw Rejection(.invalidCatalogName, "database with OID \(id) does not exist")
    }
    guard id != WellKnown.firstDatabase else {
      throw Rejection(.objectInUse, "cannot drop database \"\(database.name)\": the cluster needs it")
    }
    let schemas = image.schemas.values.filter { $0.databaseID == id }.map(\.id).sorted()
    for schema in schemas { try dropSchema(schema, true) }
    emit(.databaseDropped(id))
  }

  mutating func createTemporarySchema(
    _ session: SessionReference, _ owner: ObjectID, _ database: ObjectID
  ) throws(Rejection) {
    try checkRole(owner)
    guard image.databases[database] != nil else {
      throw Rejection(.invalidCatalogName, "database with OID \(database) does not exist")
    }
    guard !image.schemas.values.contains(where: { $0.session == session }) else { return }
    let id = nextID
    emit(
      .schemaCreated(
        SchemaDefinition(
          id: id, name: "pg_temp_\(id)", ownerID: owner,
          databaseID: database == WellKnown.firstDatabase ? nil : database, session: session)))
  }

  /// The sessions of a node that has failed or gone are over, and with them their temporary objects.
  mutating func endSessions(of node: NodeID) {
    for schema in image.schemas.values.filter({ $0.session?.nodeID == node }).sorted(by: { $0.id < $1.id }) {
      var attempt = self
      do throws(Rejection) {
        try attempt.dropSchema(schema.id, true)
        self = attempt
      } catch {
        // It stays until the node starts again.
      }
    }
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

extension SchemaDefinition {
  fileprivate func isVisible(from database: ObjectID) -> Bool {
    [WellKnown.catalogSchema, WellKnown.informationSchema].contains(id)
      || databaseID ?? WellKnown.firstDatabase == database
  }
}
