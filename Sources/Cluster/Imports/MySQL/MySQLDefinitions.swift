import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

/// Gives the cluster the definitions of a MySQL source. Accounts get their privileges once all objects have their definers.
struct MySQLDefinitions: Definitions {
  private struct Object {
    var kind: String
    var name: String
    var definer = ""
    /// A view's SQL SECURITY, or an event's time zone.
    var detail = ""

    var subject: String { "\(kind.lowercased()) \(name)" }
  }

  /// The offset of the source's own time zone, such as +01:00.
  private static let systemOffset = """
    replace(concat('+', time_format(timediff(convert_tz(utc_timestamp(), '+00:00', 'SYSTEM'), utc_timestamp()), '%H:%i')), '+-', '-')
    """

  let source: MySQLDatabase
  let plan: ImportPlan
  let tables: [ImportedTable]

  func unsupportedSyntax() throws -> [ImportFinding] {
    let modes: [(String, MySQLMode)] = [
      ("ANSI_QUOTES", .ansiQuotes), ("PIPES_AS_CONCAT", .pipesAsConcat), ("NO_BACKSLASH_ESCAPES", .noBackslashEscapes),
    ]
    return try (tablesAndRoutines() + views() + triggersAndEvents()).compactMap { object in
      .ifFailing(object.subject) {
        let (sql, mode, _) = try creation(of: object, definer: nil)
        _ = try MySQLParser.parse(sql, mode: MySQLMode(modes.filter { mode.contains($0.0) }.map(\.1)))
      }
    }
  }

  func createDatabase(in destination: Destination) throws {
    try CopiedVersions.drop(plan, in: destination.connect())
    try destination.home.server.connect(destination.sockets).run(
      "CREATE DATABASE \(source.quoted(plan.database)) COLLATE \(try source.text("SELECT @@collation_database"))")
    if let accounts = try MySQLAccounts(of: source, plan) { try RoleCopies(destination).copy(accounts.roles) }
    // The server tells only an abbreviation of its zone, which several zones share.
    let events = "events WHERE time_zone = 'SYSTEM' AND @@system_time_zone <> 'UTC' AND event_schema"
    for event in try objects("'EVENT', event_name, \(Self.systemOffset)", events) {
      destination.note(
        "The \(event.subject) gets the fixed offset \(event.detail) for the time zone SYSTEM, without daylight saving time. "
          + "To avoid that, create it again after SET time_zone with a zone's name.")
    }
  }

  func define(_ stage: DefinitionStage, snapshot: String, in destination: Destination, writer: any Database) throws {
    switch stage {
    case .beforeRows:
      try create(tablesAndRoutines(), destination)
      try destination.require("the defaults") { try MySQLDefaults(source: source).correct(tables, in: writer) }
      try createViews(destination)
      // They must not fire before the cutover, but a refusal must not come only then.
      try create(triggersAndEvents(), destination, isTrial: true)
      try undoCut(in: destination)
    case .afterRows, .beforeCut: try copyAccounts(destination)
    case .atCut: if !destination.isRehearsal { try create(triggersAndEvents(), destination) }
    }
  }

  func undoCut(in destination: Destination) throws {
    let session = try connect(destination)
    for object in try triggersAndEvents() {
      try session.run("DROP \(object.kind) IF EXISTS \(source.quoted(object.name))")
    }
  }

  // MARK: Objects

  private func objects(_ columns: String, _ table: String) throws -> [Object] {
    guard plan.tables.isEmpty else { return [] }
    return try source.texts("SELECT \(columns), definer FROM information_schema.\(table) = database() ORDER BY 2").map {
      Object(kind: $0[0], name: $0[1], definer: $0[3], detail: $0[2])
    }
  }

  private func tablesAndRoutines() throws -> [Object] {
    try tables.map { Object(kind: "TABLE", name: $0.name) }
      + objects("routine_type, routine_name, ''", "routines WHERE routine_schema")
  }

  private func views() throws -> [Object] {
    try objects("'VIEW', table_name, security_type", "views WHERE table_schema")
  }

  private func triggersAndEvents() throws -> [Object] {
    try source.triggers(of: tables).map { Object(kind: "TRIGGER", name: $0.name, definer: $0.definer) }
      + objects(
        "'EVENT', event_name, if(time_zone = 'SYSTEM', \(Self.systemOffset), time_zone)", "events WHERE event_schema")
  }

  private func connect(_ destination: Destination) throws -> any Database {
    let session = try destination.home.target.connect(destination.sockets)
    try session.becomeWriter()
    return session
  }

  /// Gives the role that is to define an object; nil if that is the import's owner.
  private func definers(_ destination: Destination) throws -> (Object) throws -> String? {
    guard try plan.keepsOwners && RoleCopies(destination).wereCopied else { return { _ in nil } }
    let roles = Set(try destination.connect().texts("SELECT rolname FROM pg_roles").map { $0[0] })
    return { object in
      guard object.kind != "TABLE" else { return nil }
      let role = destination.name(ofRole: MySQLGrantTables.user(ofDefiner: object.definer))
      // The cluster would replace an unknown definer by the import's superuser.
      guard roles.contains(role) else {
        throw ImportFailure(
          "its definer '\(object.definer)' has no role in the cluster; change it, or choose an owner with --owner")
      }
      return role
    }
  }

  private func create(_ objects: [Object], _ destination: Destination, isTrial: Bool = false) throws {
    guard !objects.isEmpty else { return }
    let (session, definer) = (try connect(destination), try definers(destination))
    for object in objects {
      try destination.require(object.subject) {
        var (sql, mode, collation) = try creation(of: object, definer: definer(object))
        if isTrial, object.kind == "EVENT" { sql = sql.replacing(" PRESERVE ENABLE ", with: " PRESERVE DISABLE ") }
        if object.kind == "EVENT" { try session.run("SET time_zone = \(session.literal(object.detail))") }
        try session.run("SET sql_mode = \(session.literal(mode)), collation_connection = '\(collation.name)'")
        try session.run(sql)
      }
    }
  }

  private func createViews(_ destination: Destination) throws {
    var views = try views()
    guard !views.isEmpty else { return }
    let (session, cluster, definer) = (try connect(destination), try destination.connect(), try definers(destination))
    let all = views
    try session.run("SET sql_mode = ''")
    func create(_ view: Object) throws {
      let (sql, _, collation) = try creation(of: view, definer: nil)
      try session.run("SET collation_connection = '\(collation.name)'")
      try session.run(sql)
    }
    // Views may read each other in any order.
    while case let rest = views.filter({ (try? create($0)) == nil }), rest.count < views.count { views = rest }
    for view in views { try destination.require(view.subject) { try create(view) } }
    for view in all {
      let alter = "ALTER VIEW \(cluster.quoted(plan.database)).\(cluster.quoted(view.name))"
      try destination.require(view.subject) {
        // Older compute nodes ignore SQL SECURITY and DEFINER.
        if view.detail == "INVOKER" { try cluster.run("\(alter) SET (security_invoker = true)") }
        if let role = try definer(view) { try cluster.run("\(alter) OWNER TO \(cluster.quoted(role))") }
      }
    }
  }

  private func creation(of object: Object, definer: String?) throws -> (
    sql: String, mode: String, collation: MySQLCollation
  ) {
    let kind = object.kind
    let row = try (source.run("SHOW CREATE \(kind) \(source.quoted(object.name))").rows.first ?? []).map {
      kind == "TABLE" ? SQLTokens(bytes: $0 ?? [], mode: "").text : String(decoding: $0 ?? [], as: UTF8.self)
    }
    guard var sql = row.dropFirst().first(where: { $0.uppercased().hasPrefix("CREATE") }) else {
      throw ImportFailure("the user may not read its definition")
    }
    guard kind != "TABLE" else {
      // Like MariaDB, the cluster would skip these comments of MySQL 8.
      for (comment, feature) in [
        ("80023 INVISIBLE", "invisible columns"), ("80016 NOT ENFORCED", "checks that are not enforced"),
      ]
      where sql.contains("/*!\(comment) */") { throw ImportFailure("Kunlog lacks \(feature)") }
      return (sql, "", .standard)
    }
    if let start = sql.firstRange(of: " DEFINER=")?.upperBound {
      var quote: Character?
      let end = sql[start...].firstIndex { character in
        if character == quote {
          quote = nil
        } else if quote == nil, character == "`" || character == "\"" {
          quote = character
        }
        return quote == nil && character == " "
      }
      sql.replaceSubrange(start..<(end ?? start), with: definer.map(source.quoted) ?? "CURRENT_USER")
    }
    if kind == "TRIGGER" {
      // Its head is kept as it was written, and follows the RENAME of its table.
      let end =
        sql.split(whereSeparator: \.isWhitespace).first { $0.lowercased() == "each" }?.startIndex ?? sql.startIndex
      var head = String(sql[..<end]).replacing(MySQLDatabase.stoppedSuffix + "`", with: "`")
      for blank in [" ", "\n", "\t"] { head = head.replacing(blank + source.address.database + ".", with: blank) }
      sql = head + sql[end...]
    }
    let mode = kind == "VIEW" ? "" : row[1]
    let tokens = try SQLTokens(sql, mode: mode).removing(database: source.address.database) {
      try tables.map(\.name) + views().map(\.name)
    }
    let collation = try? MySQLCollation.named(row[kind == "VIEW" ? 3 : kind == "EVENT" ? 5 : 4])
    return (tokens.text, mode, collation ?? .standard)
  }

  // MARK: Privileges

  var copiesGrantsAgain: Bool { true }

  func accessVersion() throws -> [String] {
    do {
      return try MySQLGrantTables(source, plan, scope: .grantTables).accounts.values.map(\.version).sorted()
    } catch let failure as ImportFailure where failure.cause == .denied { return [] }
  }

  func details(in destination: Destination?, isQuick: Bool) throws -> Details {
    guard let destination else { return try MySQLDetails(database: source, plan: plan).ofSource() }
    let target = try MySQLDatabase(destination.home.target, destination.sockets)
    return try MySQLDetails(database: target, plan: plan).ofCluster(
      destination.connect(), withTables: !isQuick, withGrants: !isQuick && accessVersion().isEmpty)
  }

  private func copyAccounts(_ destination: Destination) throws {
    let roles = try RoleCopies(destination)
    guard roles.wereCopied else { return }
    guard let accounts = try MySQLAccounts(of: source, plan) else {
      throw ImportFailure("the user may no longer read the database mysql")
    }
    try roles.copy(accounts.roles)
    let (session, cluster) = (try connect(destination), try destination.connect())
    // Nothing may run as the import's superuser once others can call it.
    if !destination.isRehearsal {
      try cluster.run("REASSIGN OWNED BY \(plan.ownName) TO \(cluster.quoted(plan.owner))")
    }
    let wanted = accounts.rights.flatMap { role, rights in
      // These are stored with the role, and an existing role is not altered.
      let omitted = roles.isNew(role) ? [] : MySQLGrantTables.creationPrivileges
      let isStrict = roles.isNew(role) && accounts.roles.contains { $0.name == role && $0.isStrict }
      return grants(of: rights.filter { !omitted.contains($0.privilege) }, to: role, isStrict: isStrict, destination)
    }
    let versions = try CopiedVersions(plan, in: cluster)
    let (version, separator) = (wanted.map(\.grant).joined(), "\u{1}" as Character)
    guard versions["grants"] != version else { return }
    try versions.set("grants", to: "incomplete")
    for revoke in (versions["revokes"] ?? "").split(separator: separator) { try session.run(String(revoke)) }
    try versions.set("revokes", to: wanted.map(\.revoke).joined(separator: String(separator)))
    for one in wanted { try destination.require(one.grant) { try session.run(one.grant) } }
    try versions.set("grants", to: version)
  }

  private func grants(of rights: [MySQLGrantTables.Right], to role: String, isStrict: Bool, _ destination: Destination)
    -> [(
      grant: String, revoke: String
    )]
  {
    guard !role.isEmpty || !destination.isRehearsal else { return [] }
    let grantee = role.isEmpty ? "PUBLIC" : source.quoted(destination.name(ofRole: role))
    return Dictionary(grouping: rights) { "\($0.object) \($0.isGrantable)" }.sorted { $0.key < $1.key }.compactMap {
      _, rights in
      var words = rights.map { $0.privilege + $0.column }
      // In the cluster these two make it act as the owner of all tables.
      if !Set(words).isSuperset(of: ["select", "insert", "update", "delete", "create", "alter", "drop"]),
        words.contains("alter") || words.contains("drop")
      {
        words.removeAll { $0 == "alter" || $0 == "drop" }
        destination.note("The role \(role) gets neither ALTER nor DROP, which would allow it more in Kunlog.")
      }
      if words.contains("create"), !words.contains("alter"), !isStrict {
        destination.note("The role \(role) will own the tables that it creates, and so have all privileges on them.")
      }
      guard !words.isEmpty else { return nil }
      let object = rights[0].object.isEmpty ? source.quoted(plan.database) + ".*" : rights[0].object
      let what = "\(words.joined(separator: ", ")) ON \(object)"
      return (
        "GRANT \(what) TO \(grantee)" + (rights[0].isGrantable ? " WITH GRANT OPTION" : ""),
        "REVOKE \(what) FROM \(grantee)"
      )
    }
  }
}
