import Metadata

/// Reads `Details` in MySQL's terms.
struct MySQLDetails {
  /// Each query gives a kind, an object, and a value for each subject.
  private typealias Query = (subjects: [String], sql: String)

  private static let programQueries: [Query] = [
    (
      ["the status", "ON COMPLETION", "STARTS", "the comment"],
      "'event', event_name, status = 'ENABLED', on_completion, starts, event_comment FROM information_schema.events WHERE event_schema"
    ),
    (
      ["DETERMINISTIC", "the data access", "the comment"],
      "lower(routine_type), routine_name, is_deterministic, sql_data_access, routine_comment FROM information_schema.routines WHERE routine_schema"
    ),
    (["the collation"], "'the', 'database', default_collation_name FROM information_schema.schemata WHERE schema_name"),
  ]
  private static let tableQueries: [Query] = [
    (
      ["the comment"],
      "'table', table_name, table_comment FROM information_schema.tables WHERE table_type <> 'VIEW' AND table_schema"
    ),
    (
      ["the comment"],
      "'column', concat(table_name, '.', column_name), column_comment FROM information_schema.columns WHERE column_comment <> '' AND table_schema"
    ),
  ]

  let database: MySQLDatabase
  let plan: ImportPlan

  func ofSource() throws -> Details {
    var details = Details()
    if let roles = try MySQLAccounts(of: database, plan, scope: .withDefiners)?.roles {
      details.roles = Set(roles.map(\.name))
      for role in roles { details.add(Details.password, of: "role", role.name, role.verifier ?? "") }
    }
    return try adding(Self.programQueries + Self.tableQueries, to: details)
  }

  /// - Parameter withGrants: the source hides its grants, so `PrivilegeComparison` compares none.
  func ofCluster(_ cluster: PostgresDatabase, withTables: Bool, withGrants: Bool) throws -> Details {
    var details = try PostgresDetails(database: cluster, plan: plan).roles()
    for entry in withGrants ? try database.privileges(plan, cluster: cluster).entries : []
    where !entry.isRoleAttribute && entry.privilege != Privileges.ownership {
      details.add("\(entry.privilege) on \(entry.object)\(entry.part)", of: "role", entry.role, "granted")
    }
    return try adding(Self.programQueries + (withTables ? Self.tableQueries : []), to: details)
  }

  private func adding(_ queries: [Query], to known: Details) throws -> Details {
    var details = known
    for (subjects, sql) in queries {
      for row in try database.texts("SELECT \(sql) = database()") {
        let object = row[1].replacing(MySQLDatabase.stoppedSuffix, with: "")
        for (subject, value) in zip(subjects, row[2...]) { details.add(subject, of: row[0], object, value) }
      }
    }
    return details
  }
}
