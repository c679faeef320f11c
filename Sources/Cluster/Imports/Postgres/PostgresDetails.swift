import Metadata

/// Reads `Details` from PostgreSQL's catalog, at a source or in the cluster.
struct PostgresDetails {
  /// For each catalog: the kind of its objects, and the expression for a name.
  private static let commented = [
    (
      "pg_class", "relation",
      "concat(o.oid::regclass, (SELECT '.' || attname FROM pg_attribute WHERE attrelid = o.oid AND attnum = objsubid))"
    ),
    ("pg_proc", "function", "o.oid::regprocedure"), ("pg_type", "type", "o.oid::regtype"),
    ("pg_namespace", "schema", "nspname"),
    (
      "pg_constraint", "constraint",
      "concat(conname, ' on ', nullif(conrelid, 0)::regclass, nullif(contypid, 0)::regtype)"
    ),
    ("pg_trigger", "trigger", "concat(tgname, ' on ', tgrelid::regclass)"),
    ("pg_policy", "policy", "concat(polname, ' on ', polrelid::regclass)"),
    ("pg_rewrite", "rule", "concat(rulename, ' on ', ev_class::regclass)"),
    ("pg_operator", "operator", "concat_ws(' ', format_type(oprleft, NULL), oprname, format_type(oprright, NULL))"),
    ("pg_cast", "cast", "concat(castsource::regtype, ' to ', casttarget::regtype)"),
    ("pg_collation", "collation", "collname"), ("pg_extension", "extension", "extname"),
    ("pg_ts_config", "text search configuration", "cfgname"),
    ("pg_statistic_ext", "statistics object", "concat(stxname, ' on ', stxrelid::regclass)"),
  ]
  private static let here = "pg_database WHERE datname = current_database()"

  let database: PostgresDatabase
  let plan: ImportPlan

  func all() throws -> Details {
    var details = try roles()
    for (catalog, kind, name) in Self.commented {
      for row in try database.catalogTexts(
        """
        SELECT \(name), description FROM pg_description JOIN \(catalog) o ON o.oid = objoid
        WHERE classoid = '\(catalog)'::regclass AND (objoid >= 16384 OR objoid = 2200)
        """) where !row[0].contains("pg_temp")
      { details.add("the comment", of: kind, row[0], row[1]) }
    }
    details.add(
      "the comment", of: "database", plan.database,
      try database.text("SELECT shobj_description(oid, 'pg_database') FROM \(Self.here)"))
    for (_, name, value) in try settings(where: "setrole = 0") {
      details.add(name, of: "database", plan.database, value)
    }
    return details
  }

  func roles() throws -> Details {
    var details = Details(roles: [])
    let hasPasswords = try database.text("SELECT has_table_privilege('pg_authid', 'SELECT')") == "t"
    for row in try database.texts(
      """
      SELECT r.rolname, a.rolpassword, nullif(r.rolconnlimit, -1), nullif(r.rolvaliduntil, 'infinity'), shobj_description(r.oid, 'pg_authid')
      FROM pg_roles r JOIN \(hasPasswords ? "pg_authid" : "pg_roles") a ON a.oid = r.oid
      """) where !row[0].hasPrefix(ImportPlan.ownPrefix)
    {
      details.roles?.insert(row[0])
      for (subject, value) in zip([Details.password, "CONNECTION LIMIT", "VALID UNTIL", "the comment"], row[1...]) {
        details.add(subject, of: "role", row[0], value)
      }
    }
    for (role, name, value) in try settings(where: "setrole <> 0") where !role.hasPrefix(ImportPlan.ownPrefix) {
      details.add(name, of: "role", role, value)
    }
    return details
  }

  /// Those for this database come last, because they win.
  private func settings(where condition: String) throws -> [(role: String, name: String, value: String)] {
    try database.texts(
      """
      SELECT pg_get_userbyid(setrole), item FROM pg_db_role_setting, unnest(setconfig) item
      WHERE \(condition) AND setdatabase IN (0, (SELECT oid FROM \(Self.here))) ORDER BY setdatabase
      """
    ).filter { !$0[1].hasPrefix(ImportedRole.accessPrefix) }.map { row in
      (row[0], "the setting " + row[1].prefix { $0 != "=" }.lowercased(), String(row[1].drop { $0 != "=" }))
    }
  }
}
