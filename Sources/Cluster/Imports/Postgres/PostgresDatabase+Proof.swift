import Metadata
import SQLTypes

extension PostgresDatabase: Provable {
  private static let extensionMembers = "(SELECT objid FROM pg_depend WHERE deptype IN ('e', 'i'))"
  private static let sequencesPerQuery = 100
  private static let own = "nspname || '.' || c.relname"
  private static let others =
    "(SELECT o.oid AS id, nspname || '.' || relname AS other FROM pg_class o JOIN pg_namespace m ON m.oid = relnamespace) others"

  /// Each gives a kind, a schema, an object in it and a part of that object; then the three texts of `Schema.Definition`;
  /// then the tables whose writes the object affects.
  private static let schemaQueries = [
    """
    SELECT 'table', nspname, relname, '', concat_ws(' ', relkind, relpersistence, relrowsecurity, relforcerowsecurity),
      concat(CASE WHEN relkind = 'p' THEN pg_get_partkeydef(c.oid) END, pg_get_expr(relpartbound, c.oid)),
      c.oid
    FROM \(relations) WHERE relkind IN ('r', 'p', 'f')
    """,
    """
    SELECT 'table', nspname, relname, '', inhparent::regclass, '', '', other
    FROM \(relations) JOIN pg_inherits ON inhrelid = c.oid JOIN \(others) ON id = inhparent WHERE relkind IN ('r', 'p')
    """,
    """
    SELECT 'view', nspname, relname, '', relkind, concat(pg_get_viewdef(c.oid), reloptions), ''
    FROM \(relations) WHERE relkind IN ('v', 'm')
    """,
    """
    SELECT 'column', nspname, relname, attname,
      concat_ws(' ', format_type(atttypid, atttypmod), attnotnull, attidentity, attgenerated, atthasdef),
      concat(collname, ' ', pg_get_expr(adbin, adrelid)), attnum, \(own)
    FROM \(relations) JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
    LEFT JOIN pg_collation l ON l.oid = attcollation
    LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum WHERE relkind IN ('r', 'p', 'c') OR atthasdef
    """,
    """
    SELECT 'constraint', nspname, relname, conname, contype, pg_get_constraintdef(k.oid), '', \(own), other
    FROM \(relations) JOIN pg_constraint k ON conrelid = c.oid LEFT JOIN \(others) ON id = confrelid
    WHERE contype <> 'n' AND conparentid = 0
    """,
    """
    SELECT 'index', nspname, c.relname, i.relname, indisunique, pg_get_indexdef(indexrelid), '', CASE WHEN indisunique THEN \(own) END
    FROM \(relations) JOIN pg_index ON indrelid = c.oid JOIN pg_class i ON i.oid = indexrelid WHERE indisvalid AND NOT i.relispartition
    """,
    """
    SELECT 'statistics object', nspname, relname, stxname, stxkind, pg_get_statisticsobjdef_columns(s.oid), ''
    FROM \(relations) JOIN pg_statistic_ext s ON stxrelid = c.oid
    """,
    """
    SELECT 'trigger', nspname, relname, tgname, concat(tgtype, tgenabled), pg_get_triggerdef(t.oid), '', \(own)
    FROM \(relations) JOIN pg_trigger t ON tgrelid = c.oid WHERE NOT tgisinternal AND tgname !~ '^kunlog_import_'
    """,
    """
    SELECT 'rule', nspname, relname, rulename, '', pg_get_ruledef(r.oid), ev_enabled, \(own)
    FROM \(relations) JOIN pg_rewrite r ON ev_class = c.oid WHERE rulename <> '_RETURN'
    """,
    """
    SELECT 'policy', nspname, relname, polname, concat(polcmd, polpermissive),
      concat(pg_get_expr(polqual, c.oid), ';', pg_get_expr(polwithcheck, c.oid),
        (SELECT array_agg(quote_literal(rolname) ORDER BY rolname) FROM pg_roles WHERE oid = ANY (polroles))), '', \(own)
    FROM \(relations) JOIN pg_policy ON polrelid = c.oid
    """,
    """
    SELECT 'sequence', nspname, relname, '', concat_ws(' ', seqtypid, seqstart, seqincrement, seqmin, seqmax, seqcycle), '', ''
    FROM \(relations) JOIN pg_sequence ON seqrelid = c.oid
    """,
    """
    SELECT 'sequence', nspname, relname, '', concat(refobjid::regclass, ' ', attname), '', ''
    FROM \(relations) JOIN pg_depend ON objid = c.oid AND deptype = 'a'
    JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid WHERE relkind = 'S'
    """,
    """
    SELECT 'function', nspname, proname, '',
      concat_ws(' ', prokind, pronargs, prosecdef, proisstrict, provolatile, prosrc),
      CASE WHEN prokind = 'a' THEN p.oid::text ELSE pg_get_functiondef(p.oid) END, ''
    FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace AND \(isOfUser)
    WHERE p.oid NOT IN \(extensionMembers) AND (prokind = 'a' OR prolang NOT IN (SELECT oid FROM pg_language WHERE lanname = 'internal'))
    """,
    """
    SELECT 'type', nspname, typname, '',
      concat(typtype, typnotnull, (SELECT array_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = t.oid)),
      concat(format_type(typbasetype, typtypmod), typdefault,
        (SELECT array_agg(pg_get_constraintdef(k.oid) ORDER BY conname) FROM pg_constraint k WHERE contypid = t.oid)), ''
    FROM pg_type t JOIN pg_namespace n ON n.oid = typnamespace AND \(isOfUser) WHERE typtype IN ('e', 'd', 'r')
    """,
    """
    SELECT 'operator', nspname, oprname, '', '', concat_ws(' ', format_type(oprleft, NULL), format_type(oprright, NULL), oprcode), ''
    FROM pg_operator o JOIN pg_namespace n ON n.oid = oprnamespace AND \(isOfUser) WHERE o.oid NOT IN \(extensionMembers)
    """,
    """
    SELECT 'collation', nspname, collname, '', '', c.oid, ''
    FROM pg_collation c JOIN pg_namespace n ON n.oid = collnamespace AND \(isOfUser)
    """,
    """
    SELECT 'cast', '', format_type(castsource, NULL) || ' to ' || format_type(casttarget, NULL), '', castcontext, castfunc::regproc, ''
    FROM pg_cast WHERE oid >= 16384 AND oid NOT IN \(extensionMembers)
    """,
    "SELECT 'text search configuration', '', cfgname, '', '', '', '' FROM pg_ts_config WHERE oid >= 16384",
    "SELECT 'event trigger', '', evtname, '', '', evtfoid, '' FROM pg_event_trigger",
    "SELECT 'storage', '', 'of large objects', '', '', '', '' FROM pg_largeobject_metadata LIMIT 1",
    "SELECT 'extension', '', extname, '', '', '', '' FROM pg_extension",
    "SELECT 'schema', nspname, '', '', '', '', '' FROM pg_namespace n WHERE \(isOfUser)",
  ]

  func schema(_ plan: ImportPlan, _ tables: [ImportedTable]) throws -> Schema {
    var (schema, chosen) = (Schema(), Set(tables.flatMap(\.withDescendants).map { [$0.schema, $0.name] }))
    if !plan.tables.isEmpty {
      let owned = try texts(
        """
        SELECT nspname, t.relname, c.relname FROM \(Self.relations) JOIN pg_depend ON objid = c.oid AND deptype IN ('a', 'i')
        JOIN pg_class t ON t.oid = refobjid WHERE c.relkind = 'S'
        """)
      for row in owned where chosen.contains([row[0], row[1]]) { chosen.insert([row[0], row[2]]) }
    }
    for query in Self.schemaQueries {
      for row in try catalogTexts(query) where plan.tables.isEmpty || chosen.contains([row[1], row[2]]) {
        let name = row[0] + " " + row[1...3].filter { !$0.isEmpty }.joined(separator: ".")
        schema.add(name, portable: row[4], wording: row[5], local: row[6]) {
          // Only PostgreSQL quotes each value of a function's settings.
          let lines = row[5].split(separator: "\n" as Character, omittingEmptySubsequences: false).map {
            row[0] == "function" && $0.hasPrefix(" SET ") ? String($0).replacing("'", with: "") : String($0)
          }
          return SQLTokens(lines.joined(separator: "\n"), mode: nil).normalized(ignoresCase: true)
        }
        for table in row[7...] { schema.mark(name, asAffecting: table) }
      }
    }
    return schema
  }

  func privileges(_ plan: ImportPlan, cluster: PostgresDatabase?) throws -> Privileges {
    try PostgresPrivileges(database: self, plan: plan).all()
  }

  func scanForComparison(_ table: ImportedTable, each: ([UInt8], () -> [Field]) throws -> Void) throws {
    let floats = table.stored.enumerated().filter(\.element.dropsNegativeZero).map(\.offset)
    try scan(table) {
      let line = Self.withPlainZeros($0, at: floats)
      try each(line) { Self.fields(ofLine: line) }
    }
  }

  func unpublished(_ plan: ImportPlan, among tables: [ImportedTable]) throws -> ImportedTable? {
    // PostgreSQL 14 has no row filters.
    let isWhole = address.isSource ? "to_jsonb(r) ->> 'prqual' IS NULL" : "true"
    // A partition may be published through its parent.
    let published = Set(
      try texts(
        """
        WITH own AS (SELECT prrelid FROM pg_publication_rel r JOIN pg_publication p ON p.oid = prpubid
          WHERE pubname = '\(plan.ownName)' AND pubinsert AND pubupdate AND pubdelete AND pubtruncate AND \(isWhole))
        SELECT nspname, relname FROM \(Self.relations) WHERE c.oid IN (SELECT prrelid FROM own)
          OR relispartition AND c.oid IN (SELECT inhrelid FROM pg_inherits JOIN own ON inhparent = prrelid)
        """))
    return tables.flatMap(\.leaves).first { !published.contains([$0.schema, $0.name]) }
  }

  /// A table must leave the publication to become unlogged, and gets a new entry when it returns or its filter changes.
  func logVersion(_ plan: ImportPlan) throws -> String? {
    try text(
      """
      SELECT concat(p.xmin, (SELECT array_agg(r.oid ORDER BY r.oid) FROM pg_publication_rel r WHERE prpubid = p.oid))
      FROM pg_publication p WHERE pubname = '\(plan.ownName)'
      """)
  }

  /// A row of a new table would stop the subscribers of the source's own publications for all tables.
  func send(marker: String, _ plan: ImportPlan, to reader: any Database) throws {
    try run(
      "SET LOCAL synchronous_commit = local; SELECT pg_logical_emit_message(true, '\(plan.ownName)', '\(marker)')")
  }

  func snapshot(_ plan: ImportPlan, _ tables: [ImportedTable], inStreamOf cluster: PostgresDatabase) throws -> Snapshot
  {
    try snapshot(plan, tables, readers: Workers.count, isFirst: false)
  }

  func sequencesQuery(_ cluster: PostgresDatabase) -> String {
    """
    SELECT '"' || replace(nspname, '"', '""') || '"."' || replace(relname, '"', '""') || '"', c.oid, seqmax
    FROM \(Self.relations) JOIN pg_sequence ON seqrelid = c.oid
    """
  }

  func counters(_ tables: [ImportedTable], only wanted: Set<String>?) throws -> [String: Counter] {
    let names = try texts(sequencesQuery(self)).map { $0[0] }.filter { wanted?.contains($0) != false }
    var counters: [String: Counter] = [:]
    for start in stride(from: 0, to: names.count, by: Self.sequencesPerQuery) {
      let queries = names[start...].prefix(Self.sequencesPerQuery).map {
        "SELECT \(literal($0)), last_value, is_called FROM \($0)"
      }
      for row in try texts(queries.joined(separator: " UNION ALL ")) {
        counters[row[0]] = Int64(row[1]).map { Counter(value: $0, isCalled: row[2] == "t") }
      }
    }
    return counters
  }

  func set(counters new: [String: Counter], _ tables: [ImportedTable]) throws {
    let calls = try counters(tables, only: Set(new.keys)).compactMap { name, old in
      new[name].flatMap { $0 == old ? nil : "SELECT setval(\(literal(name)), '\($0.value)', \($0.isCalled));" }
    }.sorted()
    for start in stride(from: 0, to: calls.count, by: Self.sequencesPerQuery) {
      try run(calls[start...].prefix(Self.sequencesPerQuery).joined())
    }
  }
}
