import Metadata
import SQLTypes

// What a PostgreSQL source has, and how the cluster gets the same.
extension PostgresDatabase {
  /// Holds for the schemas of users, as `n`.
  static let isOfUser = "n.nspname !~ '^(pg_|information_schema$|kunlog_import_)'"
  /// The relations of users as `c`, in their schemas `n`.
  static let relations = "pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace AND \(isOfUser)"

  func tables(_ plan: ImportPlan) throws -> [ImportedTable] {
    let rows = try catalogTexts(
      """
      SELECT n.nspname, c.relname, pg_relation_size(c.oid), a.attname, format_type(a.atttypid, a.atttypmod), a.attgenerated <> '',
        a.attnum = ANY (i.indkey[0:i.indnkeyatts - 1]),
        a.atttypid IN (SELECT oid FROM pg_type WHERE typoutput::text IN ('float4out', 'float8out')), c.relkind
      FROM \(Self.relations)
      JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
      LEFT JOIN pg_index i ON i.indrelid = c.oid AND i.indimmediate
        AND (i.indisreplident OR i.indisprimary AND c.relreplident <> 'i')
      WHERE c.relkind IN ('r', 'p') ORDER BY 1, 2, a.attnum
      """)
    var tables: [ImportedTable] = []
    for row in rows {
      if tables.last?.schema != row[0] || tables.last?.name != row[1] {
        tables.append(
          ImportedTable(
            schema: row[0], name: row[1], columns: [], sizeBytes: UInt64(row[2]) ?? 0, isPartitioned: row[8] == "p"))
      }
      tables[tables.count - 1].add(
        .init(name: row[3], type: row[4], isGenerated: row[5] == "t", isInKey: row[6] == "t", isFloat: row[7] == "t"))
    }
    if tables.contains(where: \.isPartitioned) { tables = try HashPartitions(of: self).grouping(tables) }
    return tables.filter { $0.isNamed(by: plan.tables) }
  }

  /// Once such a table is published, the source refuses its updates: a virtual column cannot be part of a replica identity.
  private func virtualColumnFindings(_ tables: [ImportedTable]) throws -> [ImportFinding] {
    let rows = try texts(
      """
      SELECT n.nspname, c.relname, c.relreplident IN ('f', 'n') FROM \(Self.relations)
      WHERE c.oid IN (SELECT attrelid FROM pg_attribute WHERE attgenerated = 'v' AND NOT attisdropped)
      """)
    return tables.flatMap(\.leaves).filter { table in
      rows.contains { $0[0] == table.schema && $0[1] == table.name && ($0[2] == "t" || table.key.isEmpty) }
    }.map {
      .obstacle("The \($0.text) has a virtual generated column. Give it a primary key, and REPLICA IDENTITY DEFAULT.")
    }
  }

  func findings(_ plan: ImportPlan) throws -> [ImportFinding] {
    var findings: [ImportFinding] = []
    let state = try texts(
      """
      SELECT current_setting('wal_level'), pg_is_in_recovery(),
        current_setting('server_version_num')::int < 140000
      """)[0]
    if state[0] != "logical" {
      findings.append(.obstacle("The source has wal_level = \(state[0]). Set it to logical, and restart the source."))
    }
    if state[1] == "t" {
      findings.append(.obstacle("The source is a standby. Name its primary, and it with --standby."))
    }
    if state[2] == "t" { findings.append(.obstacle("The source is older than PostgreSQL 14.")) }
    findings += try standby?.findings(of: self) ?? []
    if let problem = PostgresDump.problem(for: address) { findings.append(.obstacle(problem)) }
    let tables = try tables(plan)
    let all = try plan.tables.isEmpty ? texts("SELECT nspname, relname FROM \(Self.relations)") : []
    try ImportFailure.refuseEquivalent(names: all.map { "\($0[0]).\($0[1])" } + tables.map(\.fullName))
    let others = try texts(
      """
      SELECT n.nspname, c.relname, CASE WHEN c.relkind = 'f' THEN 'is a foreign table'
        WHEN c.relpersistence = 'u' THEN 'is unlogged, so its changes cannot be followed' ELSE 'belongs to another role' END
      FROM \(Self.relations)
      WHERE c.relkind = 'f' OR c.relkind = 'r' AND (c.relpersistence = 'u' OR NOT pg_has_role(c.relowner, 'USAGE')) ORDER BY 1, 2
      """)
    for row in others
    where ImportedTable(schema: row[0], name: row[1], columns: []).isNamed(by: plan.tables)
      || tables.contains(where: { $0.includes(row[0], row[1]) })
    {
      findings.append(.obstacle("The table \(row[0]).\(row[1]) \(row[2])."))
    }
    findings += try HashPartitions(of: self).findings(plan, tables) + virtualColumnFindings(tables)
    for table in tables.flatMap(\.leaves) where table.key.isEmpty {
      findings.append(.note("The \(table.text) gets REPLICA IDENTITY FULL at the source."))
    }
    findings +=
      try PostgresRoles(of: self, plan).findings + PostgresPrivileges(database: self, plan: plan).ownerFindings()
    if plan.keepsSource, plan.tables.isEmpty, try !texts("SELECT 1 FROM pg_matviews").isEmpty {
      findings.append(.note("The way back cannot write materialized views. Refresh them after kunlog import reverse."))
    }
    if let name = try subscription(writing: tables) {
      findings.append(.note("The subscription \(name) is not imported. Disable it before the cutover."))
    }
    if plan.keepsSource { findings += try replicaTriggers(of: tables) }
    return try findings + missingTypes(in: tables)
      + (plan.tables.isEmpty ? missingObjects() : tiesToOthers(plan, tables))
  }

  func valueLimits(of table: ImportedTable) -> [ValueLimit] {
    table.columns.filter(\.isFloat).map {
      ValueLimit(
        column: $0.name, condition: "\(quoted($0.name)) = 0 AND \(quoted($0.name))::text = '-0'",
        text: "-0, which becomes 0 below feature level 29", effect: .normalized)
    }
  }

  /// What the tables of `--table` share with those that stay behind.
  private func tiesToOthers(_ plan: ImportPlan, _ tables: [ImportedTable]) throws -> [ImportFinding] {
    let chosen = Set(tables.flatMap(\.withDescendants).map { "\($0.schema).\($0.name)" })
    return try texts(
      """
      WITH names AS (SELECT c.oid, nspname || '.' || relname AS name, relkind FROM \(Self.relations))
      SELECT DISTINCT a.name, b.name, shared FROM (
        SELECT inhparent, inhrelid, '' FROM pg_inherits
        UNION ALL SELECT o.refobjid, adrelid, s.name FROM names s
          JOIN pg_depend o ON o.classid = 'pg_class'::regclass AND o.objid = s.oid AND o.deptype IN ('a', 'i')
          JOIN pg_depend u ON u.refclassid = o.classid AND u.refobjid = s.oid
          JOIN pg_attrdef d ON u.classid = d.tableoid AND u.objid = d.oid WHERE relkind = 'S'
      ) ties (one, other, shared) JOIN names a ON a.oid = one JOIN names b ON b.oid = other ORDER BY 1, 2, 3
      """
    ).filter { chosen.contains($0[0]) && !chosen.contains($0[1]) }.map { row in
      let advice = "Add --table \(row[1])."
      if row[2].isEmpty { return .note("Queries of \(row[0]) will lack the rows of its child \(row[1]). \(advice)") }
      // The way back would rewind the source's sequence.
      return ImportFinding(
        isObstacle: plan.keepsSource,
        text:
          "The table \(row[1]) also uses the sequence \(row[2]), so both sides would hand out the same values. \(advice)"
      )
    }
  }

  /// Its writes would pass the triggers that stop all others.
  func subscription(writing tables: [ImportedTable]) throws -> String? {
    try texts(
      """
      SELECT nspname, relname, subname FROM \(Self.relations), pg_subscription_rel JOIN pg_subscription s ON s.oid = srsubid
      WHERE subenabled AND (srrelid = c.oid OR srrelid IN (SELECT pg_partition_ancestors(c.oid))) ORDER BY 3
      """
    ).first { row in tables.contains { $0.includes(row[0], row[1]) } }?[2]
  }

  /// No setting keeps these triggers from firing.
  private func replicaTriggers(of tables: [ImportedTable]) throws -> [ImportFinding] {
    try texts(
      "SELECT nspname, relname, tgname FROM \(Self.relations) JOIN pg_trigger ON tgrelid = c.oid WHERE tgenabled IN ('A', 'R') ORDER BY 1, 2, 3"
    ).filter { row in
      tables.contains { $0.includes(row[0], row[1]) } && !row[2].hasPrefix(ImportPlan.ownPrefix)
    }.map {
      .obstacle(
        "--keep-source cannot work: the trigger \($0[2]) of table \($0[0]).\($0[1]) would fire for what flows back. Remove its ENABLE ALWAYS or ENABLE REPLICA."
      )
    }
  }

  private func missingTypes(in tables: [ImportedTable]) throws -> [ImportFinding] {
    try texts(
      """
      SELECT n.nspname, c.relname, a.attname, coalesce(e.typname, t.typname) FROM \(Self.relations)
      JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped JOIN pg_type t ON t.oid = a.atttypid
      LEFT JOIN pg_type e ON e.oid = t.typelem AND t.typcategory = 'A'
      WHERE c.relkind = 'r' AND coalesce(e.typtype, t.typtype) IN ('b', 'r', 'm') ORDER BY 1, 2, 3
      """
    ).filter { row in SQLType.named(row[3]) == nil && tables.contains { $0.includes(row[0], row[1]) } }.map {
      .obstacle("The column \($0[2]) of table \($0[0]).\($0[1]) has the type \($0[3]), which Kunlog lacks.")
    }
  }

  private func missingObjects() throws -> [ImportFinding] {
    let known = BuiltInExtension.all.map(\.name) + ["plpgsql"]
    let extensions = try texts("SELECT extname FROM pg_extension ORDER BY 1").map { $0[0] }.filter {
      !known.contains($0)
    }
    let functions = try texts(
      """
      SELECT p.oid::regprocedure, lanname FROM pg_proc p JOIN pg_language l ON l.oid = prolang
      WHERE p.oid >= 16384 AND prokind <> 'a' AND lanname NOT IN ('sql', 'plpgsql')
        AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = p.oid AND deptype IN ('e', 'i')) ORDER BY 1
      """)
    let hasLargeObjects = try text("SELECT EXISTS (SELECT FROM pg_largeobject_metadata)") == "t"
    return extensions.map { .obstacle("Kunlog lacks the extension \($0).") }
      + functions.map { .obstacle("The function \($0[0]) is written in \($0[1]), which Kunlog lacks.") }
      + (hasLargeObjects
        ? [.obstacle("The source has large objects, which Kunlog lacks. Name the tables with --table.")] : [])
  }

  func definitions(_ plan: ImportPlan, _ tables: [ImportedTable]) -> any Definitions {
    PostgresDefinitions(source: self, plan: plan, tables: tables)
  }
}
