import Metadata
import SQLPlanner
import SQLTypes

/// The definitions of a database as SQL that creates them again.
package struct SchemaScript {
  private static let preamble = [
    "SET client_encoding = 'UTF8'", "SET check_function_bodies = off", "SET timezone = 'UTC'",
    "SELECT pg_catalog.set_config('search_path', '', false)",
  ]

  let objects: CatalogView
  private let database: DatabaseDefinition
  private var image: Image { objects.image }

  package init(_ image: Image, database: DatabaseDefinition, parse: any StoredSQLParser) {
    var seen = image.seen(from: database.id, temporarySchema: nil)
    for schema in seen.schemas.values where schema.session != nil { seen.schemas[schema.id] = nil }
    objects = CatalogView(
      image: seen, session: SessionInfo(user: "", database: database.name, searchPath: []), parse: parse)
    self.database = database
  }

  /// The contents of the database, for an empty database of any name.
  ///
  /// - Parameter withRoles: also owners and privileges, and the roles that do not exist yet, without their passwords.
  package func text(withRoles: Bool) -> String {
    var (creations, memberships) = ([String](), [ScriptStatement]())
    for case .role(let role) in withRoles ? CatalogObject.all(.role, in: image) : [] {
      let all = PartStatements(objects).statements(of: .role(role))
      memberships += all.filter { $0.phase == .memberships }
      let attributes = all.filter { $0.phase == .cluster || $0.phase == .comments }.map(\.sql)
      creations.append(AccessStatements(objects).creation(of: role, followedBy: attributes))
    }
    return Self.joined(Self.preamble + creations + (memberships + contents).ordered(withRoles: withRoles))
  }

  /// A script for psql with all databases, and with what belongs to the whole cluster.
  ///
  /// No name of a database may contain a line break, which would end psql's `\connect`.
  package static func text(ofCluster image: Image, withRoles: Bool, parse: any StoredSQLParser) -> String {
    let scripts = image.databases.values.sorted { $0.id < $1.id }.map {
      SchemaScript(image, database: $0, parse: parse)
    }
    guard let objects = scripts.first?.objects else { return "" }
    let roles = withRoles ? CatalogObject.all(.role, in: image) : []
    let system = [WellKnown.catalogSchema, WellKnown.informationSchema].compactMap { CatalogObject.find($0, in: image) }
    let shared = (roles + CatalogObject.all(.database, in: image) + system).flatMap(
      PartStatements(objects).statements(of:)
    )
    .filter { $0.phase != .defaultPrivileges }
    // A new owner of a database also gets its schema `public`, so owners come before the contents. Settings come after
    // them, because they would apply to the script's own connections.
    let early: [ScriptStatement.Phase] = [.objects, .memberships, .owners]
    var pieces = [joined(preamble + shared.filter { early.contains($0.phase) }.ordered(withRoles: withRoles))]
    for script in scripts {
      pieces += [script.connection, joined(preamble + script.contents.ordered(withRoles: withRoles))]
    }
    pieces.append(joined(shared.filter { !early.contains($0.phase) }.ordered(withRoles: withRoles)))
    return pieces.joined(separator: "\n")
  }

  /// One object, with its indexes, keys, triggers and policies; empty if SQL does not define it.
  package func text(of id: ObjectID) -> String {
    guard let object = CatalogObject.find(id, in: image) else { return "" }
    let all = [object] + image.indexes(of: id).map(CatalogObject.index) + object.attached(in: image)
    return Self.joined(all.flatMap(PartStatements(objects).statements(of:)).ordered(withRoles: false))
  }

  private var connection: String {
    let value = database.name.unicodeScalars.map { ["\\": "\\\\", "'": "\\'", "\"": "\"\""][$0] ?? String($0) }.joined()
    return "\\connect -reuse-previous=on \"dbname='\(value)'\"\n"
  }

  private var contents: [ScriptStatement] {
    let (own, attached) = contents(pinsShards: false)
    return own + attached
  }

  /// `attached` defines the triggers, policies, publications and statistics objects.
  func contents(pinsShards: Bool) -> (own: [ScriptStatement], attached: [ScriptStatement]) {
    let schemas = CatalogObject.all(.schema, in: image).filter { !$0.id.isSystemSchema }
    let inSchemas = ObjectKind.allCases.flatMap { CatalogObject.all($0, in: image) }.filter {
      $0.schemaID.map(objects.isSeen) == true && $0.kind != .statistics
    }
    let order = CreationOrder(inSchemas, objects)
    let parts = PartStatements(objects, incomplete: order.incomplete, pinsShards: pinsShards)
    let attached = (order.ordered + [.database(database)]).flatMap { $0.attached(in: image) }
    var all = (schemas + order.ordered).flatMap(parts.statements(of:))
    // An open schema starts closed when it is created again.
    for schema in schemas.compactMap({ image.schemas[$0.id] })
    where image.featureLevel >= FeatureLevel.closedSchemas && image.isOpen(schema.id) && schema.name != "public" {
      let grant = "GRANT USAGE ON SCHEMA \(Quoting.name(schema.name)) TO PUBLIC"
      all.append(ScriptStatement(phase: .schemaGrants, sql: grant))
    }
    if image.schemaNames["public"] == nil {
      all.append(ScriptStatement(phase: .objects, sql: "DROP SCHEMA IF EXISTS public"))
    }
    all += parts.statements(of: .database(database)).filter { $0.phase == .defaultPrivileges }
    return (all, attached.flatMap(parts.statements(of:)))
  }

  private static func joined(_ statements: [String]) -> String {
    // A stored query can end in a comment.
    statements.map { $0 + ($0.split(separator: "\n").last?.contains("--") == true ? "\n;\n" : ";\n") }.joined(
      separator: "\n")
  }
}
