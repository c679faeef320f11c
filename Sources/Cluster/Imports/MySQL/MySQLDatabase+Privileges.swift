import Metadata

extension MySQLDatabase {
  /// The server checks privileges before it looks for an object. So a step on an object that does not exist changes nothing, and
  /// its error tells whether the user may take it.
  func missingPrivileges(_ plan: ImportPlan, _ tables: [ImportedTable]) throws -> [ImportFinding] {
    let absent = "kunlog_import_\(UInt64.random(in: 0 ... .max))"
    var steps = [
      ("reading the tables, which needs SELECT on the database", "SELECT 1 FROM \(absent)"),
      (
        "stopping writes, which needs ALTER, DROP, CREATE and INSERT on the database",
        "RENAME TABLE \(absent) TO \(absent)_"
      ),
      ("writing the import's own table, which needs UPDATE on the database", "UPDATE \(absent) SET id = 1"),
      ("writing the import's own table, which needs DELETE on the database", "DELETE FROM \(absent)"),
    ]
    if plan.tables.isEmpty {
      steps.append(("listing routines, which needs EXECUTE on the database", "CALL \(absent)()"))
      steps.append(("listing events, which needs EVENT on the database", "SHOW EVENTS"))
    }
    if !isMariaDB {
      steps.append(("the snapshot, which needs LOCK TABLES on the database", "LOCK TABLES \(absent) READ"))
      steps.append(("the snapshot, which needs ALTER ROUTINE on the database", "DROP PROCEDURE \(absent)"))
    }
    if tables.count > MySQLStagedStop.maximumPlainTables {
      steps.append(("stopping writes, which needs LOCK TABLES on the database", "LOCK TABLES \(absent) WRITE"))
    }
    var findings = steps.map { subject, sql in
      ImportFinding.ifFailing(subject) {
        do { try run(sql) } catch let failure as ImportFailure where failure.cause == .missingObject {}
      }
    }
    if try !seesTriggers() { findings.append(.failure("listing triggers, which needs TRIGGER on the database")) }
    return findings.compactMap { $0 }
  }

  /// The server hides triggers without an error, and asks for SUPER before it checks anything else in CREATE TRIGGER.
  private func seesTriggers() throws -> Bool {
    try texts("SHOW GRANTS").joined().contains { line in
      guard let on = line.firstRange(of: " ON "), let end = line[on.upperBound...].firstRange(of: ".* TO "),
        line[..<on.lowerBound].contains("TRIGGER") || line.hasPrefix("GRANT ALL ")
      else { return false }
      let pattern = String(line[on.upperBound..<end.lowerBound].dropFirst().dropLast()).replacing("``", with: "`")
      return try pattern.isEmpty || text("SELECT database() LIKE \(literal(pattern))") == "1"
    }
  }

  /// For the server that gives the snapshot and the binlog.
  func missingLogPrivileges(_ plan: ImportPlan, _ tables: [ImportedTable]) -> [ImportFinding] {
    [
      ImportFinding.ifFailing("the snapshot, which needs XA_RECOVER_ADMIN") { try run("XA RECOVER") },
      ImportFinding.ifFailing("reading the binlog, which needs REPLICATION CLIENT and REPLICATION SLAVE") {
        let end = try endOfLog()
        _ = try feed(plan, tables, from: LogPosition(end)).next(before: .max)
      },
      (try? binlogStatus().hasDatabase) == false
        ? .obstacle("The binlog of \(address.text) leaves the database out. Change binlog-do-db or binlog-ignore-db.")
        : nil,
    ].compactMap { $0 }
  }
}
