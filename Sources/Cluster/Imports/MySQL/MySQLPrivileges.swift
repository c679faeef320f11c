import Metadata

/// Reads `Privileges` in MySQL's terms: from a source's grant tables, or from the cluster's SHOW GRANTS.
struct MySQLPrivileges {
  private static let whole = "the database"
  private static let objectQueries = [
    "'table', table_name, '', '' FROM information_schema.tables WHERE table_schema",
    "'table', table_name, definer, security_type FROM information_schema.views WHERE table_schema",
    "lower(routine_type), routine_name, definer, security_type FROM information_schema.routines WHERE routine_schema",
    "'event', event_name, definer, '' FROM information_schema.events WHERE event_schema",
  ]

  private(set) var all = Privileges()

  /// A source whose grant tables the user may not read has no objects, so nothing is compared.
  init(of database: MySQLDatabase, _ plan: ImportPlan, cluster: PostgresDatabase?) throws {
    if let cluster {
      all = try PostgresPrivileges(database: cluster, plan: plan).roles()
      for role in all.objects.map({ String($0.dropFirst("role ".count)) }) where !role.hasPrefix("pg_") {
        // The first line only tells whether it is a superuser.
        for row in try database.texts("SHOW GRANTS FOR \(database.quoted(role))").dropFirst() {
          add(shownGrant: row[0], to: role, in: database.address.database)
        }
      }
      do {
        for row in try database.texts("SHOW GRANTS FOR public") {
          add(shownGrant: row[0], to: "PUBLIC", in: database.address.database)
        }
      } catch let failure as ImportFailure where failure.remedy != .retry {
        // An older compute node does not show them.
      }
    } else {
      guard let accounts = try MySQLAccounts(of: database, plan, scope: .withDefiners) else { return }
      add(accounts)
    }
    all.objects.insert(Self.whole)
    for query in Self.objectQueries {
      for row in try database.texts("SELECT \(query) = database()") {
        let (object, definer) = (Self.name(row[0], row[1]), MySQLGrantTables.user(ofDefiner: row[2]))
        all.objects.insert(object)
        if !definer.isEmpty {
          all.add(Privileges.ownership, on: object, to: definer == plan.ownName ? plan.owner : definer)
        }
        if row[3] == "INVOKER" { all.add("SQL SECURITY INVOKER", on: object, to: "the caller") }
      }
    }
  }

  private static func name(_ kind: String, _ name: String) -> String {
    guard kind.lowercased() == "table" else { return "\(kind) \(name)".lowercased() }
    return "table " + name.replacing(MySQLDatabase.stoppedSuffix, with: "")
  }

  private static func words(_ sql: String) -> [String] {
    SQLTokens(sql, mode: "").normalized(ignoresCase: false).split(separator: "\0" as Character).map(String.init)
  }

  private mutating func add(_ privilege: String, on object: String, column: String?, to role: String, isGrantable: Bool)
  {
    // The cluster records these only for roles, and without a grant option of their own.
    let isCreation = MySQLGrantTables.creationPrivileges.contains(privilege.lowercased())
    guard !isCreation || role != "PUBLIC" else { return }
    all.add(privilege.uppercased(), on: object, part: column.map { " (\($0.lowercased()))" } ?? "", to: role)
    if isGrantable, !isCreation { all.add("GRANT OPTION", on: object, to: role) }
  }

  private mutating func add(_ accounts: MySQLAccounts) {
    for role in accounts.roles {
      all.objects.insert("role " + role.name)
      if role.options.contains("LOGIN") { all.add("LOGIN", on: "role " + role.name, to: role.name) }
      for (group, isAdmin) in role.groups {
        all.add(Privileges.membership, on: "role " + group, to: role.name)
        if isAdmin { all.add("ADMIN OPTION", on: "role " + group, to: role.name) }
      }
    }
    for (role, rights) in accounts.rights {
      // The cluster has these two only together.
      let pair = ["alter", "drop"]
      let hasPair = Set(rights.map(\.privilege)).isSuperset(of: pair)
      // A grant on a stopped table's name does not follow the table back.
      for right in rights
      where (hasPair || !pair.contains(right.privilege)) && !right.object.contains(MySQLDatabase.stoppedSuffix) {
        let words = Self.words(right.object)
        add(
          right.privilege, on: words.count < 2 ? Self.whole : Self.name(words[0], words[1]),
          column: Self.words(right.column).dropFirst().first, to: role.isEmpty ? "PUBLIC" : role,
          isGrantable: right.isGrantable)
      }
    }
  }

  /// `GRANT privilege [(column)], … ON [kind] database.name TO role@% [WITH GRANT OPTION]`
  private mutating func add(shownGrant line: String, to role: String, in database: String) {
    let words = Self.words(line)
    guard let dot = words.firstIndex(of: "."), dot > 3, ["*", database].contains(words[dot - 1]) else { return }
    let (isRoutine, isWhole) = (words[dot - 2] != "ON", words[dot + 1] == "*")
    let object = isWhole ? Self.whole : Self.name(isRoutine ? words[dot - 2] : "table", words[dot + 1])
    for item in words[1..<dot - (isRoutine ? 3 : 2)].split(separator: ",") {
      let every = isWhole ? MySQLGrantTables.privileges : MySQLGrantTables.tablePrivileges
      let name = item.prefix { $0 != "(" }
      for privilege in item.first == "ALL" ? every : [name.joined(separator: " ")] {
        add(
          privilege, on: object, column: item.dropFirst(name.count + 1).first, to: role,
          isGrantable: words.last == "OPTION")
      }
    }
  }
}
