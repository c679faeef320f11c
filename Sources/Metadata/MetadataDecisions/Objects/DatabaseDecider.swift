import Metadata
import SQLTypes

/// Databases and temporary schemas.
struct DatabaseDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func createDatabase(_ name: String, _ owner: ObjectID) throws(Rejection) {
    try checkNewDatabase(name)
    try decision.checkRole(owner)
    let id = decision.nextID
    decision.emit(.databaseCreated(DatabaseDefinition(id: id, name: name, ownerID: owner)))
    decision.emit(.schemaCreated(SchemaDefinition(id: decision.nextID, name: "public", ownerID: owner, databaseID: id)))
  }

  private func checkNewDatabase(_ name: String) throws(Rejection) {
    try decision.checkName(name)
    guard decision.image.database(named: name) == nil else {
      throw Rejection(.duplicateDatabase, "database \"\(name)\" already exists")
    }
  }

  func alter(_ old: DatabaseDefinition, _ change: ObjectChange) throws(Rejection) {
    var database = old
    switch change {
    case .name(let name):
      guard old.id != WellKnown.firstDatabase else {
        throw Rejection(.objectInUse, "cannot rename database \"\(old.name)\": the cluster needs it")
      }
      try checkNewDatabase(name)
      database.name = name
    case .owner(let owner):
      try decision.checkRole(owner)
      guard owner != old.ownerID else { return }
      database.ownerID = owner
    case .schema: throw Rejection(.wrongObjectType, "a database is in no schema")
    }
    try decision.require(FeatureLevel.definitions, "changes of databases")
    decision.emit(.databaseAltered(database))
    // The schema `public` belongs to the database's owner, until it is given to somebody else.
    let key = SchemaDefinition.key("public", in: old.id == WellKnown.firstDatabase ? nil : old.id)
    if case .owner = change, let id = decision.image.schemaNames[key], decision.image.owner(of: id) == old.ownerID {
      try ObjectDecider(decision).alterObject(id, change)
    }
  }

  /// With everything that it contains.
  func dropDatabase(_ id: ObjectID) throws(Rejection) {
    guard let database = decision.image.databases[id] else {
      throw Rejection(.invalidCatalogName, "database with OID \(id) does not exist")
    }
    guard id != WellKnown.firstDatabase else {
      throw Rejection(.objectInUse, "cannot drop database \"\(database.name)\": the cluster needs it")
    }
    try StreamDecider(decision).dropSlots(of: database)
    let schemas = decision.image.schemas.values.filter { $0.databaseID == id }.map(\.id).sorted()
    for schema in schemas { try DropDecider(decision).dropSchema(schema, true) }
    decision.emit(.databaseDropped(id))
  }

  func createTemporarySchema(
    _ session: SessionReference, _ owner: ObjectID, _ database: ObjectID
  ) throws(Rejection) {
    try decision.checkRole(owner)
    guard decision.image.databases[database] != nil else {
      throw Rejection(.invalidCatalogName, "database with OID \(database) does not exist")
    }
    guard !decision.image.schemas.values.contains(where: { $0.session == session }) else { return }
    let id = decision.nextID
    decision.emit(
      .schemaCreated(
        SchemaDefinition(
          id: id, name: "pg_temp_\(id)", ownerID: owner,
          databaseID: database == WellKnown.firstDatabase ? nil : database, session: session)))
  }

  /// The sessions of a node that has failed or gone are over, and with them their temporary objects.
  func endSessions(of node: NodeID) {
    StreamDecider(decision).releaseSlots(of: node)
    for schema in decision.image.schemas.values.filter({ $0.session?.nodeID == node }).sorted(by: { $0.id < $1.id }) {
      // If that is refused, the schema stays until the node starts again.
      try? decision.attempt { () throws(Rejection) in try DropDecider(decision).dropSchema(schema.id, true) }
    }
  }

  func createSchema(_ name: String, _ owner: ObjectID, _ database: ObjectID?) throws(Rejection) {
    try decision.checkName(name)
    try decision.checkRole(owner)
    guard !name.hasPrefix("pg_") else {
      throw Rejection(
        .reservedName, "unacceptable schema name \"\(name)\"",
        detail: "The prefix \"pg_\" is reserved for system schemas.")
    }
    guard database.map({ decision.image.databases[$0] != nil }) ?? true else {
      throw Rejection(.invalidCatalogName, "database with OID \(database?.rawValue ?? 0) does not exist")
    }
    guard decision.image.schemaNames[SchemaDefinition.key(name, in: database)] == nil else {
      throw Rejection(.duplicateSchema, "schema \"\(name)\" already exists", subject: name)
    }
    decision.emit(
      .schemaCreated(SchemaDefinition(id: decision.nextID, name: name, ownerID: owner, databaseID: database)))
  }
}
