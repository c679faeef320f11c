import Metadata
import SQLTypes

/// The phase `copying`: creates the database in the cluster, or goes on with an interrupted copy, and fills it from a snapshot.
struct FirstCopy {
  let run: ImportRun
  private var plan: ImportPlan { run.plan }

  func copy() throws {
    // A paused manager must not add rows of its older snapshot.
    if try run.targetExists() { try WayBack(run).endEarlierSessions() }
    let sources = try Sources(plan, run.sockets)
    let source = sources.reader
    let tables = try source.tables(plan)
    // It is read before the definitions are, so the proof notices any DDL in between.
    let schema = try sources.primary.schema(plan, tables)
    try SourceChanges(run: run).explaining(since: schema) { try copy(tables, schema, from: sources) }
  }

  private func copy(_ tables: [ImportedTable], _ schema: Schema, from sources: Sources) throws {
    let source = sources.reader
    let definitions = source.definitions(plan, tables)
    let privileges = definitions.copiesGrantsAgain ? nil : try sources.primary.privileges(plan, cluster: nil)
    let mark = "\(tables.map(Bookmark.digest)) \(schema.checksum) \(privileges?.checksum ?? 0)"
    let resumes = try canResume(mark)
    if !resumes { try createTarget(definitions) }
    let target = try run.writer()
    let bookmark = Bookmark(plan, in: target)
    try bookmark.create()
    let snapshot = try source.snapshot(plan, tables, readers: Workers.count, isFirst: true)
    try run.control.report(.copying)
    if !resumes {
      try definitions.define(.beforeRows, snapshot: snapshot.name, in: run.destination, writer: target)
      try bookmark.markCopy(mark)
    }
    try TableCopies(run, tables, run.workers(snapshot)).copy(resumes: resumes)
    // The source keeps old versions of rows for them.
    for reader in snapshot.readers { try reader.run("ROLLBACK") }
    try definitions.define(.afterRows, snapshot: snapshot.name, in: run.destination, writer: target)
    try SchemaBaselines(plan, in: target).store((schema.baseline, target.schema(plan, tables).baseline))
    try run.handOver()
    if let privileges {
      try PrivilegeComparison(run, source: sources.primary, target: target).storeBaseline(
        at: .copy, earlier: privileges)
    }
    try bookmark.start(at: snapshot.position, tables)
    try run.control.report(.catchingUp)
  }

  /// Whether an interrupted copy has created the tables, from the definitions that the source has now.
  private func canResume(_ mark: String) throws -> Bool {
    guard try run.targetExists() else { return false }
    let bookmark = Bookmark(plan, in: try run.targetAddress.connect(run.sockets))
    return try bookmark.exists() && bookmark.copyMark() == mark
  }

  private func createTarget(_ definitions: any Definitions) throws {
    guard try run.dropTarget() else {
      throw ImportFailure("the cluster has a database \(plan.database) already; drop it, or choose another name")
    }
    try definitions.createDatabase(in: run.destination)
  }
}
