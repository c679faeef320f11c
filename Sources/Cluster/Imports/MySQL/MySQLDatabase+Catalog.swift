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
    let listed = try texts(
      "SELECT table_name, data_length FROM information_schema.tables WHERE \(here) AND table_type = 'BASE TABLE'")
    try ImportFailure.refuseEquivalent(names: listed.map { $0[0] })
    for row in listed where !row[0].hasPrefix("kunlog_import_") {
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
          name: row[1], type: row[2], isGenerated: isGenerated, isVirtual: row[3].contains("VIRTUAL"),
          isInKey: row[5] == "PRI", characterSet: row[4],
          cascades: acting.contains { $0 == [row[0], row[1]] }))
      tables[row[0]] = table
    }
    return tables.values.filter { $0.isNamed(by: plan.tables) }.sorted { $0.name < $1.name }
  }

  func findings(_ plan: ImportPlan) throws -> [ImportFinding] {
    let settings = Dictionary(try texts("SHOW GLOBAL VARIABLES").map { ($0[0], $0[1]) }) { first, _ in first }
    let wanted =
      [
        ("log_bin", "ON"), ("binlog_format", "ROW"), ("binlog_row_image", "FULL"), ("binlog_row_value_options", ""),
      ] + (plan.standby.isEmpty ? [] : [("log_slave_updates", "ON")])
    var findings: [ImportFinding] = wanted.compactMap { name, value in
      guard let present = settings[name], present != value else { return nil }
      return .obstacle(
        "\(address.text) has \(name) = \(present). Set it to '\(value)'\(name == "log_bin" ? ", and restart the server" : "")."
      )
    }
    let tables = try tables(plan)
    if findings.isEmpty { findings += missingLogPrivileges(plan, tables) }
    findings +=
      try MySQLAccounts(of: self, plan)?.findings ?? [
        .note(
          "The user may not read the database mysql, so no accounts or grants are imported, and \(plan.owner) becomes each definer."
        )
      ]
    let engines = try texts(
      """
      SELECT table_name, concat(engine, ', ', table_type) FROM information_schema.tables
      WHERE table_schema = database() AND table_type <> 'VIEW' AND (engine <> 'InnoDB' OR table_type <> 'BASE TABLE') ORDER BY 1
      """)
    for row in engines where ImportedTable(schema: address.database, name: row[0], columns: []).isNamed(by: plan.tables)
    {
      findings.append(
        .obstacle("The table \(row[0]) is no plain table of InnoDB (\(row[1])), so it has no consistent snapshot."))
    }
    for name in try texts("SHOW TABLES").map({ $0[0] }) where name.hasSuffix(Self.stoppedSuffix) {
      findings.append(.obstacle("The table \(name) was stopped by an earlier import. Rename or drop it."))
    }
    if plan.keepsSource, let trigger = try triggers(of: tables).first?.name {
      findings.append(
        .obstacle("--keep-source cannot work: the trigger \(trigger) would fire again for what flows back."))
    }
    findings += try MySQLDefaults(source: self).findings(tables)
    return try findings + tables.flatMap(obstacles) + obstacles(toFollowing: tables)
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

  func definitions(_ plan: ImportPlan, _ tables: [ImportedTable]) -> any Definitions {
    MySQLDefinitions(source: self, plan: plan, tables: tables)
  }

  /// In the order in which they fire.
  func triggers(of tables: [ImportedTable]) throws -> [(name: String, definer: String)] {
    let names = Set(tables.flatMap { [$0.name, $0.name + Self.stoppedSuffix] })
    return try texts(
      "SELECT trigger_name, event_object_table, definer FROM information_schema.triggers WHERE trigger_schema = database() ORDER BY action_order, 1"
    ).filter { names.contains($0[1]) }.map { ($0[0], $0[2]) }
  }
}
