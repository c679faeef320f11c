import Metadata

/// Copies the comments that the source has changed since pg_dump read them.
struct CommentCopies {
  private static let key = "comments"

  /// By what follows COMMENT ON.
  private var comments: [String: String] = [:]
  private let plan: ImportPlan
  private let destination: Destination
  private let cluster: PostgresDatabase
  private let versions: CopiedVersions

  init(from source: PostgresDatabase, to destination: Destination) throws {
    (plan, self.destination, cluster) = (destination.plan, destination, try destination.connect())
    versions = try CopiedVersions(plan, in: cluster)
    let rows = try source.catalogTexts(
      """
      SELECT CASE WHEN objsubid > 0 THEN 'column ' || identity WHEN type = 'table constraint' THEN 'constraint ' || identity
        WHEN type = 'domain constraint' THEN 'constraint ' || regexp_replace(identity, '^(("[^"]*")+|[^ ]+) on ', '\\1 on domain ')
        WHEN type = 'statistics object' THEN 'statistics ' || identity ELSE type || ' ' || identity END, description
      FROM pg_description, pg_identify_object(classoid, objoid, objsubid)
      WHERE (objoid >= 16384 OR objoid = to_regnamespace('public')) AND identity !~ 'pg_temp|kunlog_import_'
        AND type NOT IN ('publication', 'subscription', 'large object')
        AND (classoid, objoid) NOT IN (SELECT classid, objid FROM pg_depend WHERE deptype = 'e')
      UNION ALL SELECT \(source.literal("database " + source.quoted(plan.database))), shobj_description(oid, 'pg_database')
      FROM pg_database WHERE datname = current_database()
      """)
    for row in rows where !row[1].isEmpty { comments[row[0]] = row[1] }
  }

  /// Records the comments as copied.
  func record() throws { try versions.set(Self.key, rows: comments.map { [$0, $1] }) }

  /// Gives the cutover up once if the cluster refuses a comment, so that the operator hears of it.
  func copy(_ tables: [ImportedTable]) throws {
    guard let recorded = versions.rows(Self.key) else { return }
    var old: [String: String] = [:]
    for row in recorded { old[row[0]] = row[1] }
    var refused: [String] = []
    for object in Set(old.keys).union(comments.keys).sorted() where old[object] != comments[object] {
      let sql = "COMMENT ON \(object) IS \(comments[object].map { cluster.literal($0) } ?? "NULL")"
      do { try cluster.run(sql) } catch let failure as ImportFailure where failure.remedy != .retry {
        // The object may be dropped, or no part of the import.
        let isImported =
          plan.tables.isEmpty || failure.cause != .missingObject && tables.contains { object.contains($0.name) }
        if comments[object] != nil, isImported { refused.append(object) }
      }
    }
    try record()
    guard refused.isEmpty else {
      throw ImportFailure(
        "the cluster refuses the comment on \(Proof.list(refused)); the next cut goes on without that", .retry)
    }
  }
}
