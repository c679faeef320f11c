import Metadata

/// Reads `Privileges` from PostgreSQL's catalog, at a source or in the cluster.
struct PostgresPrivileges {
  /// Each gives an object, a part of it, its owner and its ACL.
  private static let objectQueries = [
    """
    SELECT CASE WHEN relkind = 'S' THEN 'sequence ' ELSE 'table ' END || nspname || '.' || relname, '', relowner, relacl
    FROM \(PostgresDatabase.relations) WHERE relkind IN ('r', 'p', 'v', 'm', 'S')
    """,
    """
    SELECT 'function ' || nspname || '.' || proname, substr(p.oid::regprocedure::text, strpos(p.oid::regprocedure::text, '(')), proowner,
      coalesce(proacl, acldefault('f', proowner))
    FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace AND \(PostgresDatabase.isOfUser)
    WHERE p.oid NOT IN (SELECT objid FROM pg_depend WHERE deptype IN ('e', 'i'))
    """,
    """
    SELECT 'type ' || nspname || '.' || typname, '', typowner, coalesce(typacl, acldefault('T', typowner))
    FROM pg_type JOIN pg_namespace n ON n.oid = typnamespace AND \(PostgresDatabase.isOfUser)
    WHERE typtype IN ('e', 'd', 'r') OR typrelid IN (SELECT oid FROM pg_class WHERE relkind = 'c')
    """,
    "SELECT 'schema ' || nspname, '', nspowner, nspacl FROM pg_namespace n WHERE \(PostgresDatabase.isOfUser)",
    "SELECT 'the database', '', datdba, coalesce(datacl, acldefault('d', datdba)) FROM pg_database WHERE datname = current_database()",
  ]
  private static let columnQuery = """
    SELECT 'table ' || nspname || '.' || relname, ' (' || attname || ')', relowner, attacl
    FROM \(PostgresDatabase.relations) JOIN pg_attribute ON attrelid = c.oid WHERE attacl IS NOT NULL AND NOT attisdropped
    """
  private static let defaultsQuery = """
    SELECT coalesce('schema ' || nspname, 'the database'), ' for new ' || CASE defaclobjtype WHEN 'r' THEN 'tables' WHEN 'S' THEN 'sequences'
      WHEN 'f' THEN 'functions' WHEN 'T' THEN 'types' ELSE 'schemas' END || ' of ' || pg_get_userbyid(defaclrole), defaclrole, defaclacl
    FROM pg_default_acl LEFT JOIN pg_namespace n ON n.oid = defaclnamespace
    """

  let database: PostgresDatabase
  let plan: ImportPlan

  func all() throws -> Privileges {
    var result = try roles()
    let databaseOwner = try database.text(
      "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = current_database()")
    func role(_ name: String) -> String {
      name == "pg_database_owner" ? databaseOwner : name == plan.ownName ? plan.owner : name
    }
    for query in Self.objectQueries + [Self.columnQuery] + (plan.tables.isEmpty ? [Self.defaultsQuery] : []) {
      // Most objects share their ACL with others.
      var grants: [String: [[String]]] = [:]
      for row in try database.catalogTexts(
        "SELECT name, part, pg_get_userbyid(owner), acl FROM (\(query)) o (name, part, owner, acl)")
      {
        if query != Self.columnQuery {
          // A REVOKE of PUBLIC's defaults leaves no other trace.
          let privilege = query == Self.defaultsQuery ? "default privileges" : Privileges.ownership
          result.add(privilege, on: row[0], part: row[1], to: role(row[2]))
        }
        grants[row[3]] = try grants[row[3]] ?? self.grants(in: row[3])
        for grant in grants[row[3]] ?? [] where role(grant[1]) != role(row[2]) {
          result.add(grant[0], on: row[0], part: row[1], to: role(grant[1]))
          if grant[2] == "t" {
            result.add("GRANT OPTION FOR " + grant[0], on: row[0], part: row[1], to: role(grant[1]))
          }
        }
      }
    }
    for row in database.address.isSource ? try ownersRevokes() : [] {
      result.add(Privileges.ownersRevoke, on: "table " + row[1], to: row[0])
    }
    return result
  }

  /// Kunlog lacks MAINTAIN.
  private func grants(in list: String) throws -> [[String]] {
    guard !list.isEmpty, list != "{}" else { return [] }
    return try database.texts(
      """
      SELECT privilege_type, CASE WHEN grantee = 0 THEN 'PUBLIC' ELSE pg_get_userbyid(grantee) END, is_grantable
      FROM aclexplode(\(database.literal(list))::aclitem[]) WHERE privilege_type <> 'MAINTAIN'
      """)
  }

  /// Attributes and memberships.
  func roles() throws -> Privileges {
    var result = Privileges()
    let attributes = ["LOGIN", "CREATEDB", "INHERIT", "SUPERUSER", "CREATEROLE", "REPLICATION", "BYPASSRLS"]
    for row in try database.texts(
      "SELECT rolname, rolcanlogin, rolcreatedb, rolinherit, rolsuper, rolcreaterole, rolreplication, rolbypassrls FROM pg_roles"
    ) where !row[0].hasPrefix(ImportPlan.ownPrefix) {
      result.objects.insert("role " + row[0])
      for (name, value) in zip(attributes, row[1...]) where value == "t" {
        result.add(name, on: "role " + row[0], to: row[0])
      }
    }
    for row in try database.texts(
      "SELECT pg_get_userbyid(member), pg_get_userbyid(roleid), admin_option FROM pg_auth_members")
    where !row[0].hasPrefix(ImportPlan.ownPrefix) {
      result.add(Privileges.membership, on: "role " + row[1], to: row[0])
      if row[2] == "t" { result.add("ADMIN OPTION", on: "role " + row[1], to: row[0]) }
    }
    return result
  }

  // MARK: REVOKEs that Kunlog lacks

  /// An owner, its table, and a view or function through which others act as that owner.
  private func ownersRevokes() throws -> [[String]] {
    try database.texts(
      """
      SELECT rolname, nspname || '.' || relname, coalesce(
        (SELECT min('view ' || v.oid::regclass) FROM pg_depend JOIN pg_rewrite w ON classid = w.tableoid AND objid = w.oid
          JOIN pg_class v ON v.oid = ev_class
          WHERE refclassid = c.tableoid AND refobjid = c.oid AND v.oid <> c.oid AND v.relowner = r.oid AND EXISTS (
            SELECT FROM aclexplode(nullif(v.relacl, '{}')) WHERE grantee <> r.oid AND NOT has_table_privilege(r.oid, c.oid, privilege_type))),
        (SELECT min('function ' || p.oid::regprocedure) FROM pg_proc p WHERE prosecdef AND proowner = r.oid))
      FROM \(PostgresDatabase.relations) JOIN pg_roles r ON r.oid = relowner
      WHERE relkind <> 'S' AND NOT rolsuper AND NOT relacl @> (acldefault('r', relowner))[1] ORDER BY 1, 2
      """)
  }

  /// An owner can grant itself its privileges at any time, so it gains nothing. Those who only call its code would.
  func ownerFindings() throws -> [ImportFinding] {
    var noted: Set<String> = []
    return try (plan.keepsOwners ? ownersRevokes() : []).compactMap { row in
      let text = "The role \(row[0]) regains the privileges that it has revoked on its own table"
      guard row[2].isEmpty || !plan.tables.isEmpty else {
        return .obstacle(
          "\(text) \(row[1]), and others could use them through \(row[2]). Give the table another owner, or grant them again."
        )
      }
      return noted.insert(row[0]).inserted ? .note("\(text)s, such as \(row[1]).") : nil
    }
  }

  /// Throws if a role could use a built-in object in the cluster that the source has revoked from it.
  ///
  /// An immutable function only computes. What a hosting provider has revoked, its customer cannot grant.
  func checkBuiltInObjects(in cluster: any Database) throws {
    let revoked = try database.texts(
      """
      SELECT DISTINCT kind, name FROM (
        SELECT 'function', proname, tableoid, oid, proowner FROM pg_proc WHERE proacl IS NOT NULL AND provolatile <> 'i'
        UNION ALL SELECT 'table', relname, tableoid, oid, relowner FROM pg_class WHERE relacl IS NOT NULL AND relkind IN ('r', 'v')
      ) o (kind, name, class, id, owner) LEFT JOIN pg_init_privs ON classoid = class AND objoid = id AND objsubid = 0
      WHERE (id < 16384 OR (class, id) IN (SELECT classid, objid FROM pg_depend WHERE deptype = 'e'))
        AND coalesce(initprivs::text ~ '[{,]"?=', kind = 'function')
        AND pg_get_userbyid(owner) NOT IN ('rdsadmin', 'cloudsqladmin', 'alloydbadmin', 'azuresu', 'supabase_admin', 'cloud_admin')
        AND EXISTS (SELECT FROM pg_roles r WHERE rolcanlogin AND has_database_privilege(r.oid, current_database(), 'CONNECT') AND NOT
          CASE kind WHEN 'table' THEN has_table_privilege(r.oid, id, 'SELECT') ELSE has_function_privilege(r.oid, id, 'EXECUTE') END)
      ORDER BY 1, 2
      """)
    guard !revoked.isEmpty else { return }
    let known = try Set(
      cluster.texts("SELECT 'function', proname FROM pg_proc UNION ALL SELECT 'table', relname FROM pg_class"))
    let names = revoked.filter(known.contains).map { $0.joined(separator: " ") }
    guard names.isEmpty else {
      throw ImportFailure(
        "Kunlog lets every role use \(Proof.list(names)). If you accept that, grant the same to PUBLIC at the source")
    }
  }
}
