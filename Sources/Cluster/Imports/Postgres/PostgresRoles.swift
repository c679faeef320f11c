import Metadata

/// The roles of a PostgreSQL source that may connect to the database or that it names, with their groups.
struct PostgresRoles {
  private static let here = "(SELECT oid FROM pg_database WHERE datname = current_database())"

  private(set) var roles: [ImportedRole] = []
  private(set) var findings: [ImportFinding] = []
  private var places: [String: Int] = [:]

  init(of source: PostgresDatabase, _ plan: ImportPlan, readsObjects: Bool = true) throws {
    try readRoles(source)
    try ImportFailure.refuseEquivalent(names: roles.map(\.name))
    try readMemberships(source)
    try readSettings(source)
    if readsObjects, plan.tables.isEmpty { try readDefinedObjects(source, plan) }
    findings += roles.findings(plan)
  }

  private mutating func readRoles(_ source: PostgresDatabase) throws {
    let hasPasswords = try source.text("SELECT has_table_privilege('pg_authid', 'SELECT')") == "t"
    if !hasPasswords { findings.append(.note("The user may not read pg_authid, so new roles get no passwords.")) }
    let rows = try source.texts(
      """
      WITH RECURSIVE wanted (id) AS (
        SELECT oid FROM pg_roles WHERE has_database_privilege(oid, current_database(), 'CONNECT') OR oid IN (
          SELECT refobjid FROM pg_shdepend WHERE dbid = \(Self.here) OR classid = 'pg_database'::regclass AND objid = \(Self.here))
        UNION SELECT roleid FROM pg_auth_members JOIN wanted ON member = id)
      SELECT rolname, rolcanlogin, rolcreatedb, rolinherit, rolsuper, rolcreaterole, rolreplication, rolbypassrls, rolconnlimit,
        rolvaliduntil, rolpassword,
        EXISTS (SELECT FROM pg_policy, unnest(polroles) named WHERE NOT polpermissive AND pg_has_role(id, nullif(named, 0), 'USAGE'))
      FROM \(hasPasswords ? "pg_authid" : "pg_roles") JOIN wanted ON oid = id WHERE rolname !~ '^(pg_|kunlog_import_)' ORDER BY 1
      """)
    for row in rows {
      func flags(from start: Int, _ words: String...) -> [String] {
        zip(words, row[start...]).filter { $1 == "t" }.map(\.0)
      }
      var role = ImportedRole(
        name: row[0], options: flags(from: 1, "LOGIN", "CREATEDB", "INHERIT") + ["CONNECTION LIMIT " + row[8]],
        privilegedOptions: flags(from: 4, "SUPERUSER", "CREATEROLE", "REPLICATION", "BYPASSRLS"),
        restrictsMembers: row[11] == "t" && row[4] != "t", isStrict: row[4] != "t")
      if !row[9].isEmpty { role.options.append("VALID UNTIL " + source.literal(row[9])) }
      if RoleVerifier.isWellFormed(row[10]) {
        role.verifier = row[10]
      } else if hasPasswords, !row[10].isEmpty {
        findings.append(.note("The role \(role.name) has an MD5 password, which Kunlog cannot check. Set it again."))
      }
      places[role.name] = roles.count
      roles.append(role)
    }
  }

  private mutating func readMemberships(_ source: PostgresDatabase) throws {
    // The options INHERIT and SET exist since PostgreSQL 16.
    let rows = try source.texts(
      """
      SELECT rolname, pg_get_userbyid(roleid), bool_or(admin_option),
        bool_and(to_jsonb(m) ->> 'set_option' = 'false' OR rolinherit AND to_jsonb(m) ->> 'inherit_option' = 'false')
      FROM pg_auth_members m JOIN pg_roles r ON r.oid = member GROUP BY 1, 2 ORDER BY 1, 2
      """)
    for row in rows {
      guard let place = places[row[0]] else { continue }
      guard row[3] != "t" else {
        findings.append(
          .note("The role \(row[0]) does not become a member of \(row[1]): Kunlog lacks SET FALSE and INHERIT FALSE."))
        continue
      }
      roles[place].groups.append((row[1], row[2] == "t"))
    }
  }

  private mutating func readSettings(_ source: PostgresDatabase) throws {
    let rows = try source.texts(
      """
      SELECT pg_get_userbyid(setrole), setdatabase <> 0, unnest(setconfig) FROM pg_db_role_setting
      WHERE setrole <> 0 AND setdatabase IN (0, \(Self.here)) ORDER BY 1, 2, 3
      """)
    for row in rows {
      guard let place = places[row[0]] else { continue }
      roles[place].settings.append(row[2])
      guard row[1] == "t" else { continue }
      findings.append(.note("A new role \(row[0]) gets its setting \(row[2].prefix { $0 != "=" }) in all databases."))
    }
  }

  private mutating func readDefinedObjects(_ source: PostgresDatabase, _ plan: ImportPlan) throws {
    let rows = try source.texts(
      """
      SELECT rolname, min(name) FROM (
        SELECT proowner, 'function ' || oid::regprocedure FROM pg_proc WHERE prosecdef
        UNION ALL SELECT v.relowner, 'view ' || v.oid::regclass FROM pg_class v JOIN pg_rewrite w ON ev_class = v.oid
          JOIN pg_depend ON classid = w.tableoid AND objid = w.oid AND refclassid = v.tableoid JOIN pg_class t ON t.oid = refobjid
        WHERE t.relrowsecurity AND (t.relforcerowsecurity OR NOT pg_has_role(v.relowner, t.relowner, 'USAGE'))
          OR NOT has_any_column_privilege(v.relowner, t.oid, 'SELECT')
      ) defined (owner, name) JOIN pg_roles r ON r.oid = owner WHERE NOT rolsuper GROUP BY 1 ORDER BY 1
      """)
    for row in rows {
      if let place = places[row[0]] { roles[place].definedObject = row[1] }
      guard !plan.keepsOwners, row[0] != plan.owner else { continue }
      findings.append(
        .note("The \(row[1]) and others like it will run with the privileges of \(plan.owner), not of \(row[0])."))
    }
  }
}
