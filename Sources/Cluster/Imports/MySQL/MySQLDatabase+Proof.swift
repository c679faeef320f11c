import Metadata
import SQLTypes

extension MySQLDatabase: Provable {
  /// Each gives a kind, an object and a part of that object; then the three texts of `Schema.Definition`; then a table whose
  /// writes the object affects; then what `MySQLWording` needs.
  ///
  /// A table's identity is its name, by which the binlog is followed. Triggers and events reach the cluster only at the cutover.
  private static let schemaQueries = [
    """
    SELECT 'table', table_name, '', '', table_collation, concat(engine, table_type, table_comment)
    FROM information_schema.tables WHERE table_schema = database() AND table_type <> 'VIEW'
    """,
    """
    SELECT 'column', table_name, column_name,
      concat_ws(' ', replace(data_type, 'json', 'longtext'), is_nullable, column_type LIKE '%unsigned%',
        IF(data_type IN ('char', 'varchar', 'binary', 'varbinary', 'decimal', 'enum', 'set'), column_type, '')),
      concat_ws(' ', column_type, collation_name, extra, generation_expression, hex(column_default)),
      concat(ordinal_position, column_comment), table_name, column_type, collation_name, extra, generation_expression, column_default, column_default IS NULL
    FROM information_schema.columns WHERE table_schema = database()
    """,
    """
    SELECT 'index', table_name, index_name, concat_ws(' ', seq_in_index, column_name, non_unique), sub_part, '', IF(non_unique = 0, table_name, '')
    FROM information_schema.statistics WHERE table_schema = database()
    """,
    """
    SELECT 'foreign key', table_name, constraint_name,
      concat_ws(' ', ordinal_position, column_name, referenced_table_name, referenced_column_name), '', '', referenced_table_name
    FROM information_schema.key_column_usage WHERE table_schema = database() AND referenced_table_name IS NOT NULL
    """,
    """
    SELECT 'foreign key', table_name, constraint_name, replace(concat(update_rule, delete_rule), 'NO ACTION', 'RESTRICT'), '', '', table_name
    FROM information_schema.referential_constraints WHERE constraint_schema = database()
    """,
    """
    SELECT 'partition', table_name, partition_name, '', concat_ws(' ', partition_method, partition_expression, partition_description), '',
      table_name
    FROM information_schema.partitions WHERE table_schema = database() AND partition_name IS NOT NULL
    """,
    """
    SELECT 'trigger', event_object_table, trigger_name, concat(action_timing, event_manipulation), action_statement, '', event_object_table
    FROM information_schema.triggers WHERE trigger_schema = database()
    """,
    """
    SELECT 'view', table_name, '', '', concat_ws(' ', view_definition, check_option), concat(security_type, definer)
    FROM information_schema.views WHERE table_schema = database()
    """,
    """
    SELECT lower(routine_type), routine_name, '', '', routine_definition, concat(security_type, definer, created)
    FROM information_schema.routines WHERE routine_schema = database()
    """,
    """
    SELECT lower(routine_type), specific_name, '',
      concat_ws(' ', ordinal_position, parameter_mode, lower(parameter_name), dtd_identifier LIKE '%unsigned%'),
      concat(ordinal_position, dtd_identifier), '', '', dtd_identifier
    FROM information_schema.parameters WHERE specific_schema = database()
    """,
    """
    SELECT 'event', event_name, '', concat_ws(' ', execute_at, interval_field, interval_value, ends),
      event_definition, ''
    FROM information_schema.events WHERE event_schema = database()
    """,
  ]

  /// MariaDB's, MySQL's. MariaDB stands in for the type json with a check.
  private static let checkQueries = [
    """
    SELECT 'checks of', table_name, '', '', check_clause, '', table_name FROM information_schema.check_constraints
    WHERE constraint_schema = database() AND check_clause NOT LIKE 'json_valid(%'
    """,
    """
    SELECT 'checks of', table_name, '', nullif(enforced, 'YES'), check_clause, '', table_name FROM information_schema.check_constraints
    JOIN information_schema.table_constraints USING (constraint_schema, constraint_name) WHERE constraint_schema = database()
    """,
  ]

  /// The server also puts the suffix into the names that it has generated for constraints.
  private func unstopped(_ text: String) -> String {
    text.contains(Self.stoppedSuffix) ? text.replacing(Self.stoppedSuffix, with: "") : text
  }

  var isOracles: Bool { address.isSource && !isMariaDB }

  func schema(_ plan: ImportPlan, _ tables: [ImportedTable]) throws -> Schema {
    let hasChecks =
      try !address.isSource || !texts("SHOW TABLES FROM information_schema LIKE 'CHECK_CONSTRAINTS'").isEmpty
    let chosen = Set(tables.map { unstopped($0.name) })
    let wording = MySQLWording(database: address.database, tables: tables.map(\.name), isOracles: isOracles)
    var schema = Schema()
    for query in Self.schemaQueries + (hasChecks ? [Self.checkQueries[wording.isOracles ? 1 : 0]] : []) {
      for row in try texts(query)
      where !(row[1].hasPrefix(ImportPlan.ownPrefix) && ["table", "index"].contains(row[0])) {
        // Views have no columns while their tables are renamed.
        guard case let object = unstopped(row[1]), chosen.contains(object) || plan.tables.isEmpty && row[0] != "column"
        else { continue }
        let name = "\(row[0]) \(object)" + (row[2].isEmpty ? "" : "." + unstopped(row[2]))
        schema.add(name, portable: unstopped(row[3]), wording: unstopped(row[4]), local: row[5]) {
          (row[0] == "event" ? self.creation(ofEvent: row[1]).map(wording.body) : nil) ?? wording.normalized(row)
        }
        if row.count > 6 { schema.mark(name, asAffecting: unstopped(row[6])) }
      }
    }
    return schema
  }

  /// information_schema drops the escapes of strings, and each server does so in its own way.
  private func creation(ofEvent name: String) -> String? {
    (try? texts("SHOW CREATE EVENT \(quoted(name))"))?.first?.dropFirst(3).first
  }

  func privileges(_ plan: ImportPlan, cluster: PostgresDatabase?) throws -> Privileges {
    try MySQLPrivileges(of: self, plan, cluster: cluster).all
  }

  func scanForComparison(_ table: ImportedTable, each: ([UInt8], () -> [Field]) throws -> Void) throws {
    let columns = table.stored
    let (kinds, documents) = (columns.map(\.kind), columns.indices.filter { columns[$0].type == "json" })
    try rows(of: table) { row in
      var row = row
      // MySQL writes a document in its own way, and the cluster as it was given.
      for place in documents {
        guard let bytes = row[place],
          let value = try? JSONParser.parseAcceptingZero(String(decoding: bytes, as: UTF8.self))
        else {
          continue
        }
        row[place] = Array(value.asMySQLKeepsIt.text.utf8)
      }
      try each(Self.line(row, kinds)) { row }
    }
  }

  /// The marker shows whether the binlog has the database.
  func unpublished(_ plan: ImportPlan, among tables: [ImportedTable]) -> ImportedTable? { nil }

  /// A session can set `sql_log_bin = 0`.
  func logVersion(_ plan: ImportPlan) -> String? { nil }

  func send(marker: String, _ plan: ImportPlan, to reader: any Database) throws {
    try Bookmark(plan, in: self).write(marker: marker)
    while try reader !== self && !Bookmark(plan, in: reader).has(marker: marker) { try sockets.sleep(milliseconds: 20) }
  }

  /// Sessions of this dialect cannot take a slot's snapshot. So writers wait for these few milliseconds.
  func snapshot(_ plan: ImportPlan, _ tables: [ImportedTable], inStreamOf cluster: PostgresDatabase) throws -> Snapshot
  {
    let readers = try (0..<Workers.count).map { _ in try MySQLDatabase(address, sockets) }
    for reader in readers { try reader.run("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ") }
    let holder = try MySQLDatabase(address, sockets)
    try sockets.retryingLocks(for: "the open transactions in the cluster to end", attempts: 3) { _ in
      _ = try holder.run("LOCK TABLES " + tables.map { name(of: $0) + " READ" }.joined(separator: ", "))
    }
    for reader in readers { try reader.run("START TRANSACTION WITH CONSISTENT SNAPSHOT") }
    let position = LogPosition(try cluster.endOfLog())
    try holder.run("UNLOCK TABLES")
    return Snapshot(readers: readers, position: position)
  }

  func sequencesQuery(_ cluster: PostgresDatabase) -> String {
    """
    SELECT relname, seqrelid, seqmax FROM pg_sequence JOIN pg_depend ON objid = seqrelid AND deptype IN ('a', 'i')
    JOIN pg_class c ON c.oid = refobjid JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = \(cluster.literal(address.database))
    """
  }

  func counters(_ tables: [ImportedTable], only names: Set<String>?) throws -> [String: Counter] {
    // Otherwise MySQL answers from a cache.
    if isOracles, try !texts("SHOW VARIABLES LIKE 'information_schema_stats_expiry'").isEmpty {
      try run("SET information_schema_stats_expiry = 0")
    }
    var (values, counters) = ([String: UInt64](), [String: Counter]())
    for row in try texts(
      "SELECT table_name, auto_increment FROM information_schema.tables WHERE table_schema = database()")
    {
      values[quoted(row[0])] = UInt64(row[1])
    }
    for table in tables where names?.contains(table.name) != false {
      counters[table.name] = values[name(of: table)].map {
        Counter(value: max(1, Int64(clamping: $0)), isCalled: false)
      }
    }
    return counters
  }

  func set(counters new: [String: Counter], _ tables: [ImportedTable]) throws {
    let old = try counters(tables, only: nil)
    for table in tables {
      guard let counter = new[table.name] else { continue }
      let next = counter.isCalled && counter.value < .max ? counter.value + 1 : counter.value
      guard next > old[table.name]?.value ?? 1 else { continue }
      try run("ALTER \(Self.mark) TABLE \(name(of: table)) AUTO_INCREMENT = \(next)")
    }
  }
}

extension JSONValue {
  /// MySQL keeps a number as a 64-bit integer or as a double. Numbers and strings become strings with different prefixes.
  fileprivate var asMySQLKeepsIt: JSONValue {
    switch self {
    case .number:
      let (digits, nearest) = (text, Double(text) ?? 0)
      let isInteger = Int64(digits) != nil || UInt64(digits) != nil
      return .string("n" + (isInteger ? digits : Int64(exactly: nearest).map { "\($0)" } ?? "\(nearest)"))
    case .array(let elements): return .array(elements.map(\.asMySQLKeepsIt))
    case .object(let members):
      return .object(normalizing: members.map { Member(key: $0.key, value: $0.value.asMySQLKeepsIt) })
    case .string(let text): return .string("s" + text)
    case .null, .boolean: return self
    }
  }
}
