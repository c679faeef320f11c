import Metadata
import SQLPlanner
import SQLTypes

/// One user's rows in `mysql.user`, `mysql.db` and the other grant tables.
struct MySQLGrantTables {
  let objects: CatalogView
  let role: RoleDefinition
  private var image: Image { objects.image }

  func rows(of relation: String) -> [CatalogRow] {
    let rows: [CatalogRow] =
      switch relation {
      case "user": [account + flags(granted(on: nil), hasAll: role.isSuperuser)]
      case "db": objects.names.schemas.compactMap(databaseRow)
      case "tables_priv": tables.compactMap(tableRow)
      case "columns_priv": tables.flatMap(columnRows)
      case "procs_priv": objects.routines.compactMap(routineRow)
      default: CatalogGrants(objects).memberships.filter { $0.memberID == role.id }.map(membershipRow)
      }
    return rows.map { $0 + ["Host": .text("%"), "User": .text(role.name)] }
  }

  /// Verifiers are never shown.
  private var account: CatalogRow {
    let hasNative = role.verifier.flatMap { RoleVerifier.parts($0).native } != nil
    return [
      "Create_user_priv": flag(role.canCreateRole || role.isSuperuser), "is_role": flag(!role.canLogin),
      "plugin": .text(hasNative ? "mysql_native_password" : "caching_sha2_password"),
      "max_user_connections": .number(max(0, Int(role.connectionLimit))), "max_questions": .integer(0),
      "max_updates": .integer(0), "max_connections": .integer(0), "max_statement_time": .real(0),
      "ssl_type": .text(""), "ssl_cipher": .text(""), "x509_issuer": .text(""), "x509_subject": .text(""),
      "password_expired": flag(false), "default_role": .text(""),
    ]
  }

  private func databaseRow(_ schema: SchemaDefinition) -> CatalogRow? {
    let words = granted(on: schema)
    return words.isEmpty ? nil : flags(words) + ["Db": .text(schema.name)]
  }

  private var tables: [TableDefinition] {
    image.grants.keys.sorted().compactMap { image.asTable($0) }.filter { objects.isSeen($0.schemaID) }
  }

  private func tableRow(_ table: TableDefinition) -> CatalogRow? {
    let (whole, columns) = (granted(on: table.id) { $0 == .object }, granted(on: table.id) { $0 != .object })
    if whole.isEmpty, columns.isEmpty { return nil }
    return naming(table) + [
      "Table_priv": list(whole.union(columns.intersection(["GRANT"]))),
      "Column_priv": list(columns.subtracting(["GRANT"])),
    ]
  }

  private func columnRows(_ table: TableDefinition) -> [CatalogRow] {
    table.columns.compactMap { column in
      let words = granted(on: table.id) { $0 == image.scope(ofColumn: column.name, of: table.id) }.subtracting(["GRANT"]
      )
      return words.isEmpty ? nil : naming(table) + ["Column_name": .text(column.name), "Column_priv": list(words)]
    }
  }

  private func naming(_ table: TableDefinition) -> CatalogRow {
    ["Db": .text(objects.names.schemaName(table.schemaID)), "Table_name": .text(table.name)]
  }

  private func routineRow(_ function: FunctionDefinition) -> CatalogRow? {
    let words = granted(on: function.id) { $0 == .object }
    if words.isEmpty { return nil }
    return [
      "Db": .text(objects.names.schemaName(function.schemaID)), "Routine_name": .text(function.name),
      "Routine_type": .text(function.isProcedure ? "PROCEDURE" : "FUNCTION"), "Proc_priv": list(words),
    ]
  }

  private func membershipRow(_ membership: RoleMembership) -> CatalogRow {
    ["Role": .text(objects.names.roleName(membership.roleID.rawValue)), "Admin_option": flag(membership.isAdmin)]
  }

  /// The privileges in capital letters; GRANT is the grant option.
  private func granted(on id: ObjectID, in isWanted: (PrivilegeScope) -> Bool) -> Set<String> {
    let own = (image.grants[id] ?? []).filter { $0.grantee == role.id && isWanted($0.scope) && !$0.mysqlWords.isEmpty }
    return Set(own.flatMap { $0.mysqlWords + ($0.grantOptions.isEmpty ? [] : ["GRANT"]) })
  }

  /// - Parameter schema: nil for `*.*`.
  private func granted(on schema: SchemaDefinition?) -> Set<String> {
    var words = granted(on: schema?.id ?? WellKnown.firstDatabase) { $0 == .contents || $0 == .object }
    for privilege in CreationPrivilege.allCases where privilege.isGranted(to: role.id, on: schema, image) == true {
      words.insert(privilege == .temporaryTable ? "CREATE TMP TABLE" : privilege.rawValue.uppercased())
    }
    // These come with acting as the owner.
    return words.contains("ALTER") ? words.union(["INDEX", "LOCK TABLES", "SHOW VIEW", "ALTER ROUTINE"]) : words
  }

  private func flags(_ words: Set<String>, hasAll: Bool = false) -> CatalogRow {
    var row: CatalogRow = [:]
    for column in MySQLSchema.relation(schema: "mysql", name: "user")?.columns ?? []
    where column.name.hasSuffix("_priv") {
      let word = column.name.uppercased().split(separator: "_" as Character).dropLast().joined(separator: " ")
      row[column.name] = flag(hasAll || words.contains(word))
    }
    return row
  }

  private func flag(_ isSet: Bool) -> StoredValue { .text(isSet ? "Y" : "N") }

  private func list(_ words: Set<String>) -> StoredValue {
    let labels = ["Select", "Insert", "Update", "Delete", "Execute", "Grant", "References", "Trigger"]
    return .text(labels.filter { words.contains($0.uppercased()) }.joined(separator: ","))
  }
}
