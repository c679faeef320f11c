import Metadata

extension PostgresDatabase {
  /// Takes the steps that change nothing, and asks the server about the others.
  func missingPrivileges(_ plan: ImportPlan, _ tables: [ImportedTable]) throws -> [ImportFinding] {
    let needs = [
      (
        "has_database_privilege(current_database(), 'CREATE')",
        "The user may not create the import's publication: GRANT CREATE ON DATABASE \(address.database) TO \(address.user)."
      ),
      (
        "bool_or(has_function_privilege(oid, 'EXECUTE')) "
          + "FROM pg_proc WHERE proname = 'pg_logical_emit_message' AND proargtypes[2] = 'text'::regtype",
        "The user needs EXECUTE on pg_logical_emit_message, to send the proof's marker."
      ),
      ("has_language_privilege('plpgsql', 'USAGE')", "The user needs USAGE on the language plpgsql, to stop writes."),
      (
        "NOT current_setting('default_transaction_read_only')::bool",
        "The user's transactions are read-only by default."
      ),
      (
        "count(*) + 2 <= current_setting('max_replication_slots')::int FROM pg_replication_slots WHERE slot_name <> '\(plan.ownName)'",
        "The import needs two free replication slots. Raise max_replication_slots."
      ),
    ]
    var findings: [ImportFinding?] = try needs.map { try text("SELECT " + $0.0) == "t" ? nil : .obstacle($0.1) }
    findings.append(
      .ifFailing("opening two replication connections, which needs the attribute REPLICATION") {
        for connection in try (0..<2).map({ _ in try PostgresConnection(address, sockets, replicates: true) }) {
          try connection.run(Array("IDENTIFY_SYSTEM".utf8))
        }
      })
    if plan.keepsSource {
      findings.append(
        .ifFailing("the way back, which needs a superuser or SET on session_replication_role") {
          try PostgresDatabase(address, sockets).becomeWriter()
        })
    }
    return try findings.compactMap { $0 } + inaccessibleRelations(plan)
  }

  private func inaccessibleRelations(_ plan: ImportPlan) throws -> [ImportFinding] {
    let writes = plan.keepsSource ? "true" : "false"
    return try texts(
      """
      SELECT n.nspname, c.relname, CASE
        WHEN NOT has_schema_privilege(n.oid, 'USAGE') OR NOT has_table_privilege(c.oid, 'SELECT') THEN 'read'
        WHEN row_security_active(c.oid) THEN 'bypass the row-level security of'
        WHEN c.relkind IN ('r', 'p') AND NOT (has_table_privilege(c.oid, 'TRIGGER') AND has_table_privilege(c.oid, 'UPDATE, DELETE, TRUNCATE'))
          THEN 'stop the writes to'
        WHEN \(writes) AND c.relkind <> 'm' AND NOT (has_table_privilege(c.oid, 'UPDATE')
          AND (c.relkind = 'S' OR has_table_privilege(c.oid, 'INSERT') AND has_table_privilege(c.oid, 'DELETE'))) THEN 'write back to' END
      FROM \(Self.relations) WHERE c.relkind IN ('r', 'p', 'm', 'S') ORDER BY 1, 2
      """
    ).filter { !$0[2].isEmpty && ImportedTable(schema: $0[0], name: $0[1], columns: []).isNamed(by: plan.tables) }.map {
      .obstacle("The user may not \($0[2]) \($0[0]).\($0[1]).")
    }
  }
}
