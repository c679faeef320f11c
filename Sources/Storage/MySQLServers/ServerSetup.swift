import MySQLClient

/// A server's version and settings, and the account's privileges.
package struct ServerSetup: Sendable {
  /// The global variables.
  package var variables: [String: String]
  /// As SQL: `'kunlog'@'%'`.
  package var account: String
  /// The lines of SHOW GRANTS.
  package var grants: [String]
  /// The names of its filters of the binlog and of replication.
  package var filters: [String] = []
  /// Its replication channels other than the default one.
  package var namedChannels: [String] = []
  /// The other accounts whose replicas acknowledge its commits.
  package var strangeReplicas: [String] = []

  package init(variables: [String: String], account: String, grants: [String]) {
    (self.variables, self.account, self.grants) = (variables, account, grants)
  }

  init(_ session: ServerSession) throws(MySQLFailure) {
    let connection = session.connection
    let pairs = try connection.rows("SHOW GLOBAL VARIABLES").map { ($0[0] ?? "", $0[1] ?? "") }
    let name = try session.value("SELECT CURRENT_USER()") ?? ""
    let at = name.lastIndex(of: "@") ?? name.endIndex
    self.init(
      variables: Dictionary(pairs) { first, _ in first },
      account: ServerSession.literal(String(name[..<at])) + "@"
        + ServerSession.literal(String(name[at...].dropFirst())),
      grants: [])
    guard versionFault == nil else { return }
    grants = try session.column("SHOW GRANTS")
    guard isReadable else { return }
    filters = try session.column(
      "SELECT filter_name FROM performance_schema.replication_applier_global_filters WHERE filter_rule <> '' UNION "
        + "SELECT filter_name FROM performance_schema.replication_applier_filters WHERE filter_rule <> ''")
    for status in try connection.namedRows("SHOW BINARY LOG STATUS") {
      filters += ["Binlog_Do_DB", "Binlog_Ignore_DB"].filter { status[$0]?.isEmpty == false }
    }
    namedChannels = try session.column(
      "SELECT channel_name FROM performance_schema.replication_connection_configuration WHERE channel_name <> ''")
    strangeReplicas = try session.column(
      "SELECT DISTINCT processlist_user FROM performance_schema.user_variables_by_thread "
        + "JOIN performance_schema.threads USING (thread_id) WHERE processlist_command LIKE 'Binlog Dump%' "
        + "AND variable_name IN ('rpl_semi_sync_replica', 'rpl_semi_sync_slave') AND variable_value <> '0' "
        + "AND processlist_user <> \(ServerSession.literal(session.address.user))")
  }

  package var version: String { variables["version"] ?? "" }

  /// All that is wrong, and how to mend it.
  package var faults: [String] {
    if let versionFault { return [versionFault] }
    var faults = settingFaults + privilegeFaults
    if !filters.isEmpty {
      let names = filters.map { $0.lowercased() }.joined(separator: ", ")
      faults.append("it filters replication (\(names)); remove those options from my.cnf, and restart it")
    }
    faults += namedChannels.map {
      "it has the replication channel '\($0)'; remove it with STOP REPLICA and RESET REPLICA ALL FOR CHANNEL '\($0)'"
    }
    faults += strangeReplicas.map {
      "a replica of the user '\($0)' acknowledges its commits in place of the shard's servers; "
        + "set rpl_semi_sync_replica_enabled=OFF there, and reconnect it"
    }
    return faults
  }

  /// Whether the account can read what else the server has.
  var isReadable: Bool {
    versionFault == nil
      && heldPrivileges.isSuperset(of: ["SELECT", "PROCESS", "SHOW DATABASES", "REPLICATION CLIENT"])
  }

  var versionFault: String? {
    if version.lowercased().contains("mariadb") {
      return "it is MariaDB (\(version)), which can lose a prepared transaction in a crash; a shard needs MySQL 8.4"
    }
    return version.hasPrefix("8.4.") ? nil : "it has version \(version); a shard needs MySQL 8.4"
  }

  private var settingFaults: [String] {
    var faults = ServerRequirements.settings.compactMap { setting -> String? in
      let value = variables[setting.name] ?? "unknown"
      guard !setting.accepts(value) else { return nil }
      let when = setting.name == "lower_case_table_names" ? "initialize a new data directory" : "restart it"
      return "\(setting.name) is \(value), but \(setting.purpose); put \(setting.line) in my.cnf, and \(when)"
    }
    for plugin in ServerRequirements.plugins where variables[plugin.variable] == nil {
      faults.append("a plugin is missing; put plugin_load_add=\(plugin.library) in my.cnf, and restart it")
    }
    if variables["server_id"] == "0" { faults.append("server_id is 0; give each server a number of its own in my.cnf") }
    return faults
  }

  private var heldPrivileges: Set<String> {
    var held: Set<String> = []
    for line in grants where line.hasPrefix("GRANT ") {
      guard let end = line.firstRange(of: " ON "), line[end.upperBound...].hasPrefix("*.* TO ") else { continue }
      let names = line[..<end.lowerBound].dropFirst("GRANT ".count).split(separator: "," as Character)
      held.formUnion(names.map { String($0.drop { $0 == " " }) })
    }
    return held
  }

  private var privilegeFaults: [String] {
    let held = heldPrivileges
    let missing = ServerRequirements.privileges.filter { !held.contains($0) }
    let lack = "the account lacks privileges; run \(ServerRequirements.grant(missing, to: account))"
    return (missing.isEmpty ? [] : [lack])
      + grants.filter { $0.hasPrefix("REVOKE ") }.map { "the account is restricted (\($0)); grant that again" }
  }
}
