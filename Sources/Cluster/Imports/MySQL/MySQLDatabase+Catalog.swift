import Metadata
import SQLTypes

// What a MySQL source has, and how the cluster gets the same.
extension MySQLDatabase {
  /// Finds them also while they are renamed.
  func tables(_ plan: ImportPlan) throws -> [ImportedTable] {
    func own(_ name: String) -> String {
      name.hasSuffix(Self.stoppedSuffix) ? String(name.dropLast(Self.stoppedSuffix.count)) : name
    }
    let here = "table_schema = database()"
    var tables: [String: ImportedTable] = [:]
    for row in try texts(
      "SELECT table_name, data_length FROM information_schema.tables WHERE \(here) AND table_type = 'BASE TABLE'")
    where !row[0].hasPrefix("kunlog_import_") {
      tables[row[0]] = ImportedTable(
        schema: address.database, name: own(row[0]), columns: [], sizeBytes: UInt64(row[1]) ?? 0)
    }
    let acting = try texts(
      """
      SELECT k.referenced_table_name, k.referenced_column_name FROM information_schema.key_column_usage k
      JOIN information_schema.referential_constraints r
        ON r.constraint_schema = k.constraint_schema AND r.table_name = k.table_name AND r.constraint_name = k.constraint_name
      WHERE k.\(here) AND r.constraint_schema = database()
        AND (r.update_rule NOT IN ('RESTRICT', 'NO ACTION') OR r.delete_rule NOT IN ('RESTRICT', 'NO ACTION'))
      """)
    for row in try texts(
      """
      SELECT table_name, column_name, column_type, extra, character_set_name, column_key FROM information_schema.columns
      WHERE \(here) ORDER BY ordinal_position
      """)
    {
      guard var table = tables.removeValue(forKey: row[0]) else { continue }
      let isGenerated = ["VIRTUAL", "STORED", "PERSISTENT"].contains(where: row[3].contains)
      // The server also shows the first unique key without NULL as PRI.
      table.add(
        .init(
          name: row[1], type: row[2], isGenerated: isGenerated, isInKey: row[5] == "PRI", characterSet: row[4],
          cascades: acting.contains { $0 == [row[0], row[1]] }))
      tables[row[0]] = table
    }
    return tables.values.filter { $0.isNamed(by: plan.tables) }.sorted { $0.name < $1.name }
  }

  func findings(_ plan: ImportPlan) throws -> [ImportFinding] {
    let settings = Dictionary(try texts("SHOW GLOBAL VARIABLES").map { ($0[0], $0[1]) }) { first, _ in first }
    let wanted =
      [
        ("log_bin", "ON"), ("binlog_format", "ROW"), ("binlog_row_image", "FULL"), ("log_bin_compress", "OFF"),
        ("binlog_transaction_compression", "OFF"), ("binlog_row_value_options", ""),
      ] + (plan.standby.isEmpty ? [] : [("log_slave_updates", "ON")])
    var findings: [ImportFinding] = wanted.compactMap { name, value in
      guard let present = settings[name], present != value else { return nil }
      return .obstacle(
        "\(address.text) has \(name) = \(present). Set it to '\(value)'\(name == "log_bin" ? ", and restart the server" : "")."
      )
    }
    if settings["log_bin"] == "ON" {
      do { _ = try endOfLog() } catch {
        findings.append(.obstacle("\(error). The user needs REPLICATION CLIENT and REPLICATION SLAVE."))
      }
    }
    let tables = try tables(plan)
    let engines = try texts(
      """
      SELECT table_name, concat(engine, ', ', table_type) FROM information_schema.tables
      WHERE table_schema = database() AND table_type <> 'VIEW' AND (engine <> 'InnoDB' OR table_type <> 'BASE TABLE') ORDER BY 1
      """)
    for row in engines where plan.tables.isEmpty || plan.tables.contains(row[0]) {
      findings.append(
        .obstacle("The table \(row[0]) is no plain table of InnoDB (\(row[1])), so it has no consistent snapshot."))
    }
    for name in try texts("SHOW TABLES").map({ $0[0] }) where name.hasSuffix(Self.stoppedSuffix) {
      findings.append(.obstacle("The table \(name) was stopped by an earlier import. Rename or drop it."))
    }
    if plan.keepsSource, let trigger = try triggers(of: tables).first {
      findings.append(
        .obstacle("--keep-source cannot work: the trigger \(trigger) would fire again for what flows back."))
    }
    return findings + tables.flatMap(obstacles)
  }

  private func obstacles(in table: ImportedTable) -> [ImportFinding] {
    let long: [ImportFinding] =
      table.name.count + Self.stoppedSuffix.count > 63
      ? [.obstacle("The name of \(table.text) is too long to be renamed at the cut.")] : []
    return long
      + table.columns.filter { $0.kind == nil || !CharacterSets.knows($0.characterSet) }.map {
        .obstacle(
          "The column \($0.name) of \(table.text) is of \($0.kind == nil ? $0.type : $0.characterSet), which the import cannot read."
        )
      }
  }

  // MARK: Definitions

  func creation(ofDatabase name: String) throws -> String {
    "CREATE DATABASE \(quoted(name)) COLLATE \(try text("SELECT @@collation_database"))"
  }

  /// In the order in which they fire.
  private func triggers(of tables: [ImportedTable]) throws -> [String] {
    let names = Set(tables.flatMap { [$0.name, $0.name + Self.stoppedSuffix] })
    return try texts(
      "SELECT trigger_name, event_object_table FROM information_schema.triggers WHERE trigger_schema = database() ORDER BY action_order, 1"
    ).filter { names.contains($0[1]) }.map { $0[0] }
  }

  private func objects(_ kind: String, _ column: String, _ source: String) throws -> [(kind: String, name: String)] {
    try texts("SELECT \(kind), \(column) FROM information_schema.\(source) = database() ORDER BY 2").map {
      ($0[0], $0[1])
    }
  }

  func define(
    _ stage: DefinitionStage, _ plan: ImportPlan, _ tables: [ImportedTable], _ snapshot: String, in target: any Database
  ) throws {
    let session = try target.address.connect(sockets)
    try session.becomeWriter()
    let triggers = try triggers(of: tables).map { (kind: "TRIGGER", name: $0) }
    let events = plan.tables.isEmpty ? try objects("'EVENT'", "event_name", "events WHERE event_schema") : []
    switch stage {
    case .beforeRows:
      for table in tables { try create("TABLE", table.name, in: session) }
      guard plan.tables.isEmpty else { return }
      for (kind, name) in try objects("routine_type", "routine_name", "routines WHERE routine_schema") {
        try create(kind, name, in: session)
      }
      // Views may read each other in any order.
      var views = try objects("'VIEW'", "table_name", "views WHERE table_schema")
      while case let rest = views.filter({ (try? create($0.kind, $0.name, in: session)) == nil }), !views.isEmpty {
        if rest.count == views.count { try create("VIEW", rest[0].name, in: session) }
        views = rest
      }
    case .afterRows:
      // They must not fire before the cut, but a refusal must not come only then. This also undoes a cut that has failed.
      for (kind, name) in triggers + events {
        try session.run("DROP \(kind) IF EXISTS \(quoted(name))")
        guard kind == "TRIGGER" else { continue }
        try create(kind, name, in: session)
        try session.run("DROP \(kind) \(quoted(name))")
      }
    case .atCut: for (kind, name) in triggers + events { try create(kind, name, in: session) }
    }
  }

  private func create(_ kind: String, _ name: String, in target: any Database) throws {
    try ImportFailure.about("\(kind.lowercased()) \(name)") {
      let row = try texts("SHOW CREATE \(kind) \(quoted(name))").first ?? []
      guard var sql = row.dropFirst().first(where: { $0.uppercased().hasPrefix("CREATE") }) else {
        throw ImportFailure("the user may not read its definition")
      }
      // The source's users are not carried over.
      if kind != "TABLE", let start = sql.firstRange(of: " DEFINER=")?.lowerBound,
        let end = sql[start...].firstRange(of: kind == "VIEW" ? " SQL SECURITY " : " \(kind) ")?.lowerBound
      {
        sql.removeSubrange(start..<end)
      }
      // A trigger's text follows the RENAME of its table.
      if kind == "TRIGGER" { sql = sql.replacing(Self.stoppedSuffix + "`", with: "`", maxReplacements: 1) }
      if kind != "TABLE" { sql = sql.replacing(quoted(address.database) + ".", with: "") }
      try target.run("SET sql_mode = \(literal(kind == "TABLE" || kind == "VIEW" ? "" : row[1]))")
      try target.run(sql)
    }
  }

  func copyCounters(_ plan: ImportPlan, _ tables: [ImportedTable], to target: any Database) throws {
    for table in tables {
      // MySQL's information_schema has it from a cache.
      let options = try texts("SHOW CREATE TABLE \(name(of: table))")[0][1].split(separator: "\n) ").last ?? ""
      guard let mark = options.firstRange(of: "AUTO_INCREMENT=") else { continue }
      try target.run(
        "ALTER \(Self.mark) TABLE \(target.name(of: table)) AUTO_INCREMENT = \(options[mark.upperBound...].prefix(while: \.isNumber))"
      )
    }
  }
}
