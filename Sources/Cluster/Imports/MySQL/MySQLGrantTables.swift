import Metadata

/// What the tables of the database `mysql` say about one database.
struct MySQLGrantTables {
  /// One privilege on one object.
  struct Right: Hashable {
    var privilege: String
    /// As GRANT names a table or routine; empty for the whole database.
    var object = ""
    /// In parentheses.
    var column = ""
    var isGrantable = false

    var text: String { "\(object) \(privilege) \(column) \(isGrantable)" }
  }

  struct Account {
    var user: String
    var host: String
    /// False for a definer that has no account.
    var exists = true
    var verifier: String?
    var connectionLimit = -1
    var isLocked = true
    var isRole = false
    var isSuperuser = false
    var requiresTLS = false
    /// Whether it may create databases, and all kinds of objects in them.
    var createsAnywhere = false
    var isDefiner = false
    /// Whether it has more than global privileges.
    var isNamedInGrants = false
    var rights: Set<Right> = []
    /// `isActive`: without SET ROLE.
    var groups: [(name: String, isAdmin: Bool, isActive: Bool)] = []

    var text: String { "\(user)@\(host)" }
    var version: String {
      "\(text) \(verifier ?? "") \(connectionLimit) \([isLocked, isSuperuser, requiresTLS, createsAnywhere]) \(groups) \(rights.map(\.text).sorted())"
    }
    var ownsData: Bool { ["select", "insert", "update", "delete"].allSatisfy { has(Right(privilege: $0)) } }

    func has(_ right: Right) -> Bool {
      rights.contains(right) || rights.contains(Right(privilege: right.privilege, isGrantable: right.isGrantable))
    }

    fileprivate mutating func add(_ privileges: Set<String>, on object: String = "", column: String = "") {
      for privilege in privileges.intersection(
        object.isEmpty ? MySQLGrantTables.privileges : MySQLGrantTables.tablePrivileges + ["execute"])
      {
        for isGrantable in [false, privileges.contains("grant")] {
          rights.insert(Right(privilege: privilege, object: object, column: column, isGrantable: isGrantable))
        }
      }
    }
  }

  /// How much of the database's own catalog is read. Only the last depends on whether writes are stopped.
  enum Scope {
    case grantTables, withDefiners
    /// Also leaves out the privileges on objects that are gone or not imported.
    case existingObjects
  }

  static let tablePrivileges = ["select", "insert", "update", "delete", "references", "trigger"]
  static let creationPrivileges = ["create temporary tables", "create view", "create routine", "event"]
  /// Those that have an effect on a whole database in the cluster.
  static let privileges = tablePrivileges + ["execute", "create", "alter", "drop"] + creationPrivileges
  /// The columns of mysql.user and mysql.db, as a list like that of mysql.tables_priv.
  private static var list: String {
    let items = (privileges + ["grant"]).map {
      let column = $0.replacing("temporary tables", with: "tmp table").replacing(" ", with: "_")
      return "if(\(column)_priv = 'Y', '\($0)', NULL)"
    }
    return "concat_ws(',', \(items.joined(separator: ", ")))"
  }

  /// By `text`.
  private(set) var accounts: [String: Account] = [:]
  private let source: MySQLDatabase
  private let isMariaDB: Bool

  init(_ source: MySQLDatabase, _ plan: ImportPlan, scope: Scope) throws {
    (self.source, isMariaDB) = (source, source.isMariaDB)
    let hasRoles = !source.version.hasPrefix("5.")
    try readAccounts(hasRestrictions: hasRoles && !isMariaDB)
    try readDatabaseGrants()
    try readObjectGrants(on: scope == .existingObjects ? existingObjects(plan) : nil)
    if hasRoles { try readMemberships() }
    let kinds = [("triggers", "trigger"), ("views", "table"), ("routines", "routine"), ("events", "event")]
    for (table, prefix) in kinds.prefix(plan.tables.isEmpty ? 4 : 1) where scope != .grantTables {
      // DISTINCT would ignore letter case.
      for row in try source.texts(
        "SELECT definer FROM information_schema.\(table) WHERE \(prefix)_schema = database()")
      {
        let user = Self.user(ofDefiner: row[0])
        accounts[row[0], default: Account(user: user, host: String(row[0].dropFirst(user.count + 1)), exists: false)]
          .isDefiner = true
      }
    }
  }

  static func user(ofDefiner text: String) -> String {
    String(text[..<(text.lastIndex { $0 == "@" } ?? text.endIndex)])
  }

  private func words(_ list: String) -> Set<String> {
    Set(list.lowercased().split(separator: "," as Character).map(String.init))
  }

  private mutating func readAccounts(hasRestrictions: Bool) throws {
    let state =
      isMariaDB
      ? "is_role, (SELECT json_value(priv, '$.account_locked') IN ('1', 'true') FROM mysql.global_priv g WHERE g.user = u.user AND g.host = u.host)"
      : "'N', account_locked = 'Y'"
    // MySQL's partial revokes take global privileges away for a database.
    var revoked: [String: Set<String>] = [:]
    let restrictions = """
      SELECT concat(user, '@', host), name, db FROM mysql.user, json_table(user_attributes, '$.Restrictions[*]'
        COLUMNS (db text PATH '$.Database', NESTED PATH '$.Privileges[*]' COLUMNS (name text PATH '$'))) r
      """
    for row in hasRestrictions ? try source.texts(restrictions) : [] where row[2] == source.address.database {
      revoked[row[0], default: []].insert(row[1].lowercased())
    }
    for row in try source.texts(
      """
      SELECT user, host, \(Self.list), plugin, hex(authentication_string), max_user_connections, ssl_type, password_expired, super_priv,
        \(state), if(plugin = 'mysql_native_password', substr(authentication_string, 2), '') FROM mysql.user u
      """)
    {
      var account = Account(user: row[0], host: row[1])
      let privileges = words(row[2]).subtracting(revoked[account.text] ?? [])
      account.add(privileges)
      let verifier =
        row[3] == "caching_sha2_password" ? RoleVerifier.sha2Prefix + row[4] : RoleVerifier.nativePrefix + row[11]
      if RoleVerifier.isImported(verifier) { account.verifier = verifier }
      if let limit = Int(row[5]), limit != 0 { account.connectionLimit = max(0, limit) }
      (account.requiresTLS, account.isRole) = (!row[6].isEmpty, row[9] == "Y")
      account.isLocked = row[7] == "Y" || row[10] == "1"
      account.isSuperuser = row[8] == "Y" && privileges.isSuperset(of: Self.privileges + ["grant"])
      account.createsAnywhere = privileges.isSuperset(of: Self.creationPrivileges + ["create"])
      accounts[account.text] = account
    }
  }

  /// The server uses only one of the rows whose patterns match: the one without wildcards, if there is one.
  private mutating func readDatabaseGrants() throws {
    let hasPatterns = try source.texts("SHOW GLOBAL VARIABLES LIKE 'partial_revokes'").first?[1] != "ON"
    let rows = try source.texts(
      "SELECT concat(user, '@', host), db, \(Self.list) FROM mysql.db WHERE database() \(hasPatterns ? "LIKE" : "=") db"
    )
    for (account, rows) in Dictionary(grouping: rows, by: { $0[0] }) {
      let exact = rows.filter { $0[1].replacing("\\", with: "") == source.address.database }
      let lists = (exact.isEmpty ? rows : exact).map { words($0[2]) }
      accounts[account]?.add(lists.reduce(lists[0]) { $0.intersection($1) })
      accounts[account]?.isNamedInGrants = true
    }
  }

  /// Privileges outlast their tables and columns.
  private func existingObjects(_ plan: ImportPlan) throws -> [[String]: String] {
    var columns: [[String]: String] = [:]
    for row in try source.texts(
      "SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = database()")
    where ImportedTable(schema: source.address.database, name: row[0], columns: []).isNamed(by: plan.tables) {
      columns[["TABLE", row[0], ""]] = ""
      columns[["TABLE", row[0], row[1].lowercased()]] = "(\(source.quoted(row[1])))"
    }
    for row in try source.texts(
      "SELECT routine_type, lower(routine_name), '' FROM information_schema.routines WHERE routine_schema = database()")
    where plan.tables.isEmpty { columns[row] = "" }
    return columns
  }

  private mutating func readObjectGrants(on columns: [[String]: String]?) throws {
    for list in [
      "'TABLE', table_name, '', table_priv FROM mysql.tables_priv",
      "'TABLE', table_name, column_name, column_priv FROM mysql.columns_priv",
      "routine_type, lower(routine_name), '', proc_priv FROM mysql.procs_priv",
    ] {
      for row in try source.texts("SELECT concat(user, '@', host), \(list) WHERE db = database()") {
        let written = row[3].isEmpty ? "" : "(\(source.quoted(row[3])))"
        guard let column = columns == nil ? written : columns?[[row[1], row[2], row[3].lowercased()]] else { continue }
        let (privileges, object) = (words(row[4]), "\(row[1]) \(source.quoted(row[2]))")
        accounts[row[0]]?.add(privileges, on: object, column: column)
        accounts[row[0]]?.isNamedInGrants = true
      }
    }
  }

  private mutating func readMemberships() throws {
    let rows = try source.texts(
      isMariaDB
        ? """
        SELECT concat(user, '@', host), role, '', admin_option, hex(default_role) = hex(role)
        FROM mysql.roles_mapping JOIN mysql.user USING (user, host) ORDER BY 1, 2
        """
        : """
        SELECT concat(to_user, '@', to_host), from_user, from_host, with_admin_option, @@activate_all_roles_on_login
          OR (to_user, to_host, from_user, from_host) IN (SELECT user, host, default_role_user, default_role_host FROM mysql.default_roles)
        FROM mysql.role_edges ORDER BY 1, 2
        """)
    // MySQL's roles are locked accounts.
    for row in rows where accounts["\(row[1])@\(row[2])"]?.isLocked == true {
      accounts["\(row[1])@\(row[2])"]?.isRole = true
    }
    // The cluster's role of that name would stand for the account with any host.
    for row in rows where row[2] == "%" || accounts[row[1] + "@%"] == nil {
      let isActive = row[4] == "1" || accounts[row[0]]?.isRole == true
      accounts[row[0]]?.groups.append((row[1], row[3] == "Y", isActive))
    }
  }
}
