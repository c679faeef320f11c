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
        ELSE type || ' ' || identity END, description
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
  func record() throws {
    let lines = comments.sorted { $0.key < $1.key }.flatMap {
      PostgresDatabase.line([Array($0.key.utf8), Array($0.value.utf8)])
    }
    try versions.set(Self.key, to: String(decoding: lines, as: UTF8.self))
  }

  func copy() throws {
    guard let recorded = versions[Self.key] else { return }
    var old: [String: String] = [:]
    for line in Array(recorded.utf8).split(separator: 10) {
      let texts = PostgresDatabase.fields(ofLine: Array(line) + [10]).map { String(decoding: $0 ?? [], as: UTF8.self) }
      old[texts[0]] = texts[1]
    }
    for object in Set(old.keys).union(comments.keys).sorted() where old[object] != comments[object] {
      let sql = "COMMENT ON \(object) IS \(comments[object].map { cluster.literal($0) } ?? "NULL")"
      // The object may be dropped, no part of the import, or of a kind that has no comments in the cluster.
      try destination.attempt("the comment on \(object)") { try cluster.run(sql) }
    }
    try record()
  }
}
