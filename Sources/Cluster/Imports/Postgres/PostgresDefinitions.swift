import Metadata
import SQLParser
import SQLTree
import SQLTypes

/// Gives the cluster the definitions of a PostgreSQL source. Only superusers and the import's owner can connect to the copy until it has all owners,
/// privileges and policies.
struct PostgresDefinitions: Definitions {
  private static let here = "pg_database d WHERE datname = current_database()"

  let source: PostgresDatabase
  let plan: ImportPlan
  let tables: [ImportedTable]

  func unsupportedSyntax() throws -> [ImportFinding] {
    try (objects("pre-data", "") + objects("post-data", "")).filter { $0.kind != "ACL" }.compactMap { object in
      let finding = ImportFinding.ifFailing(object.subject) {
        for case .unsupported(let name, _) in try SQLParser.parse(object.sql).map(\.statement) {
          throw ImportFailure("\(name) is not supported")
        }
      }
      guard finding != nil, object.kind == "COMMENT" else { return finding }
      return ImportFinding.note("The import leaves out the comment on \(object.name).")
    }
  }

  func createDatabase(in destination: Destination) throws {
    let (server, name) = (try destination.home.server.connect(destination.sockets), source.quoted(plan.database))
    // PostgreSQL 15 has added the provider's locale, and 17 has renamed it.
    let facts = try source.texts(
      """
      SELECT datcollate, datctype, coalesce(to_jsonb(d) ->> 'daticulocale', to_jsonb(d) ->> 'datlocale'), datconnlimit,
        shobj_description(oid, 'pg_database') FROM \(Self.here)
      """)[0]
    let order = facts[2].isEmpty ? facts[0] : facts[2]
    try server.run(
      "CREATE DATABASE \(name) TEMPLATE template0 LC_COLLATE \(server.literal(order)) LC_CTYPE \(server.literal(facts[1]))"
    )
    try server.run("REVOKE ALL ON DATABASE \(name) FROM PUBLIC")
    let isCopy = "datname = \(server.literal(plan.database))"
    for row in try server.texts("SELECT pid FROM pg_stat_activity WHERE \(isCopy)") {
      try server.run("SELECT pg_terminate_backend(\(row[0]))")
    }
    if !["C", "POSIX"].contains(String(order.prefix { $0 != "." })),
      try server.text("SELECT datcollate FROM pg_database WHERE \(isCopy)") == "C"
    {
      destination.note("Kunlog lacks the locale \(order), so text will sort by code point.")
    }
    if facts[3] != "-1" { destination.note("The import leaves out the database's CONNECTION LIMIT.") }
    if !facts[4].isEmpty { try server.run("COMMENT ON DATABASE \(name) IS \(server.literal(facts[4]))") }
    // The database's settings are meant for the application.
    for setting in [
      "default_transaction_read_only = off", "default_transaction_isolation = 'read committed'", "lock_timeout = 0",
    ] {
      try server.run("ALTER ROLE \(plan.ownName) SET \(setting)")
    }
    if plan.keepsSource { try noteFunctionsOfWayBack(destination) }
    try copyRolesAndSettings(to: destination, isFirst: true)
    try CommentCopies(from: source, to: destination).record()
  }

  func define(_ stage: DefinitionStage, snapshot: String, in destination: Destination, writer: any Database) throws {
    switch stage {
    case .beforeRows: return try createTables(snapshot, destination)
    case .afterRows:
      try run(objects("post-data", snapshot).filter { !$0.isPrimaryKey }, destination, skipsExisting: true)
      if !destination.isRehearsal { try open(destination) }
    case .beforeCut:
      try copyRolesAndSettings(to: destination, isFirst: false)
      try CommentCopies(from: source, to: destination).copy(tables)
    case .atCut: break
    }
    try MaterializedViewCopies(source: source, destination: destination, target: writer).copy()
  }

  func undoCut(in destination: Destination) {}

  var copiesGrantsAgain: Bool { false }

  func accessVersion() throws -> [String] {
    try PostgresRoles(of: source, plan, readsObjects: false).roles.map { "\($0.name) \($0.version)" } + settings()
  }

  func details(in destination: Destination?, isQuick: Bool) throws -> Details {
    try PostgresDetails(database: destination?.connect() ?? source, plan: plan).all()
  }

  private func settings() throws -> [String] {
    try source.texts(
      """
      SELECT unnest(setconfig), setdatabase FROM pg_db_role_setting
      WHERE setrole = 0 AND setdatabase IN (0, (SELECT oid FROM \(Self.here))) ORDER BY 2, 1
      """
    ).map { $0[0] }
  }

  /// A client of PostgreSQL cannot give up its privileges in a way that a function could not undo.
  private func noteFunctionsOfWayBack(_ destination: Destination) throws {
    let names = try source.texts(
      """
      SELECT DISTINCT p.oid::regprocedure::text FROM pg_proc p JOIN pg_depend ON refclassid = p.tableoid AND refobjid = p.oid
      WHERE NOT prosecdef AND NOT pg_has_role(proowner, current_user, 'MEMBER')
        AND (classid IN ('pg_constraint'::regclass, 'pg_class'::regclass) OR classid = 'pg_attrdef'::regclass AND provolatile = 'i') ORDER BY 1
      """
    ).map { $0[0] }
    guard !names.isEmpty else { return }
    destination.note(
      "On the way back, the source runs other roles' functions as \(source.address.user): \(Proof.list(names)).")
  }

  private func checkBuiltInObjects(_ destination: Destination) throws {
    try destination.require("a REVOKE on built-in objects") {
      try PostgresPrivileges(database: source, plan: plan).checkBuiltInObjects(in: destination.connect())
    }
  }

  private func copyRolesAndSettings(to destination: Destination, isFirst: Bool) throws {
    let roles = try RoleCopies(destination)
    guard isFirst || roles.wereCopied else { return }
    try roles.copy(PostgresRoles(of: source, plan).roles)
    try checkBuiltInObjects(destination)
    let settings = try settings()
    let (cluster, database) = (try destination.connect(), "DATABASE " + source.quoted(plan.database))
    let (versions, version) = (try CopiedVersions(plan, in: cluster), settings.joined(separator: "\n"))
    guard versions["settings"] ?? "" != version else { return }
    try cluster.run("ALTER \(database) RESET ALL")
    for setting in settings {
      try destination.store(setting: setting, for: database, called: "the database", in: cluster)
    }
    try versions.set("settings", to: version)
  }

  // MARK: pg_dump's objects

  private func objects(_ section: String, _ snapshot: String) throws -> [PostgresDump.Object] {
    var arguments = ["--section=" + section] + (snapshot.isEmpty ? [] : ["--snapshot=" + snapshot])
    if !plan.keepsOwners { arguments.append("--no-owner") }
    if !plan.tables.isEmpty { arguments += tables.flatMap(\.withDescendants).map { "--table=" + source.name(of: $0) } }
    return try source.readingCatalog { try PostgresDump.objects(of: source.snapshotAddress, arguments) }.filter {
      $0.kind != "MATERIALIZED VIEW DATA"
    }
  }

  private func createTables(_ snapshot: String, _ destination: Destination) throws {
    let (cluster, all) = (try destination.connect(), try objects("pre-data", snapshot))
    for schema in Set(tables.flatMap(\.withDescendants).map(\.schema)).sorted() where !plan.tables.isEmpty {
      try cluster.run("CREATE SCHEMA IF NOT EXISTS \(cluster.quoted(schema))")
    }
    // A primary key that came after the rows would make the cluster write them again.
    try run(all.filter { $0.kind != "ACL" } + objects("post-data", snapshot).filter(\.isPrimaryKey), destination)
    try copySchemaPrivileges(destination, cluster)
    // The extensions exist now.
    try checkBuiltInObjects(destination)
    let builtIn = try source.texts(
      """
      SELECT format('FUNCTION %I(%s)', proname, pg_get_function_identity_arguments(oid)), nspname
      FROM pg_proc p JOIN pg_depend ON classid = p.tableoid AND objid = oid AND deptype = 'e'
        JOIN pg_namespace n (id) ON id = pronamespace
      UNION ALL SELECT format('TABLE %I', relname), nspname
      FROM pg_class c JOIN pg_depend ON classid = c.tableoid AND objid = oid AND deptype = 'e'
        JOIN pg_namespace n (id) ON id = relnamespace
      """)
    let privileges = all.filter { object in
      guard object.kind == "ACL", !object.name.hasPrefix("SCHEMA ") else { return false }
      guard ["pg_catalog", "-"].contains(object.schema) || builtIn.contains([object.name, object.schema]) else {
        return true
      }
      destination.note("The import leaves out the privileges on \(object.name): Kunlog's built-in objects have none.")
      return false
    }
    try run(privileges, destination)
    guard !destination.isRehearsal else { return }
    // The source's functions will run as the owners of their tables.
    try cluster.run("REASSIGN OWNED BY \(plan.ownName) TO \(cluster.quoted(plan.owner))")
  }

  /// - Parameter skipsExisting: an interrupted run may have created some of them.
  private func run(_ objects: [PostgresDump.Object], _ destination: Destination, skipsExisting: Bool = false) throws {
    // The script changes the settings of its session.
    let (session, databaseOwner) = (try destination.connect(), try databaseOwner())
    // Otherwise a new index would call its functions as the superuser.
    try session.becomeWriter()
    for object in objects {
      guard object.kind != "COMMENT" else {
        try destination.attempt("the comment on \(object.name)") { try session.run(object.sql) }
        continue
      }
      let namesRoles = ["ACL", "DEFAULT ACL", "POLICY"].contains(object.kind)
      try destination.require(object.subject) {
        do {
          try session.run(namesRoles ? SQLTokens(object.sql).replacingRoles(with: destination.quoted) : object.sql)
        } catch let failure as ImportFailure {
          guard skipsExisting, !destination.isRehearsal, failure.cause == .duplicateObject else { throw failure }
        }
        // One REASSIGN OWNED hands over the rest.
        guard let ownership = object.ownership, object.owner != plan.owner else { return }
        try session.run(
          SQLTokens(ownership).replacingRoles {
            destination.quoted(role: $0 == "pg_database_owner" ? databaseOwner : $0)
          })
      }
    }
  }

  // MARK: Schemas and the database

  private func databaseOwner() throws -> String { try source.text("SELECT pg_get_userbyid(datdba) FROM \(Self.here)") }

  /// pg_dump omits what equals PostgreSQL's defaults, but Kunlog's schemas are open to all until the first REVOKE.
  private func copySchemaPrivileges(_ destination: Destination, _ cluster: any Database) throws {
    let list =
      "SELECT nspname, oid, pg_get_userbyid(nspowner) FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema$)'"
    let originals = try source.texts(list + " AND nspname !~ '^kunlog_import_'")
    for name in try cluster.texts(list).map({ $0[0] }) {
      let schema = "SCHEMA " + cluster.quoted(name)
      try cluster.run("REVOKE ALL ON \(schema) FROM PUBLIC")
      guard let original = originals.first(where: { $0[0] == name }) else { continue }
      if plan.keepsOwners {
        let owner = original[2] == "pg_database_owner" ? try databaseOwner() : original[2]
        try cluster.run("ALTER \(schema) OWNER TO \(destination.quoted(role: owner))")
      }
      try grant(
        "SELECT nspacl, nspowner FROM pg_namespace WHERE oid = \(original[1])", on: schema, destination, cluster)
    }
  }

  private func open(_ destination: Destination) throws {
    let (cluster, database) = (try destination.connect(), "DATABASE " + source.quoted(plan.database))
    try cluster.run("REASSIGN OWNED BY \(plan.ownName) TO \(cluster.quoted(plan.owner))")
    if plan.keepsOwners { try cluster.run("ALTER \(database) OWNER TO \(cluster.quoted(databaseOwner()))") }
    try grant(
      "SELECT coalesce(datacl, acldefault('d', datdba)), datdba FROM \(Self.here)", on: database, destination, cluster)
  }

  /// - Parameter query: gives the object's ACL and its owner.
  private func grant(_ query: String, on object: String, _ destination: Destination, _ cluster: any Database) throws {
    let rows = try source.texts(
      """
      SELECT privilege_type, pg_get_userbyid(nullif(grantee, 0)), is_grantable FROM (\(query)) o (acl, owner), aclexplode(acl)
      WHERE grantee <> owner
      """)
    for row in rows {
      let grantee = row[1].isEmpty ? "PUBLIC" : destination.quoted(role: row[1])
      try cluster.run("GRANT \(row[0]) ON \(object) TO \(grantee)" + (row[2] == "t" ? " WITH GRANT OPTION" : ""))
    }
  }
}
