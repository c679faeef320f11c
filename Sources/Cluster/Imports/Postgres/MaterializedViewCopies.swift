import Metadata
import SQLTypes

/// Copies the rows of materialized views. A refresh in the cluster would give other rows than the source's last refresh gave.
struct MaterializedViewCopies {
  let source: PostgresDatabase
  let destination: Destination
  /// A writer.
  let target: any Database

  /// Copies the views that the source has refreshed since the last call.
  func copy() throws {
    guard destination.plan.tables.isEmpty else { return }
    // Each refresh, also a concurrent one, updates the view's row of pg_class.
    let views = try source.texts(
      """
      SELECT n.nspname, c.relname, c.relispopulated, c.relfilenode || ' ' || c.xmin FROM \(PostgresDatabase.relations)
      WHERE c.relkind = 'm' ORDER BY c.oid
      """)
    guard !views.isEmpty else { return }
    let versions = try CopiedVersions(destination.plan, in: target)
    for row in views {
      let view = ImportedTable(schema: row[0], name: row[1], columns: [])
      guard case let name = target.name(of: view), versions[name] != row[3] else { continue }
      try destination.require("materialized view \(view.schema).\(view.name)") {
        // For an import this only empties the view, and marks whether it is populated.
        try target.run("REFRESH MATERIALIZED VIEW \(name) WITH \(row[2] == "t" ? "" : "NO ")DATA")
        if row[2] == "t" { try load(view) }
        try versions.set(name, to: row[3])
      }
    }
  }

  private func load(_ view: ImportedTable) throws {
    var lines: [UInt8] = []
    do {
      try scan(view, at: source.address) { line in
        lines += line
        if lines.count >= target.loadBytes { try target.load(exchange(&lines, with: []), into: view) }
      }
      try target.load(lines, into: view)
    } catch let failure as ImportFailure where failure.cause == .wrongKindOfObject {
      // An older compute node takes no rows, but has refreshed the view.
      var difference: UInt64 = 0
      try scan(view, at: source.address) { difference &+= $0.fnvHash }
      try scan(view, at: target.address) { difference &-= $0.fnvHash }
      if difference != 0 {
        throw ImportFailure("it is out of date at the source; refresh it, or upgrade the compute nodes")
      }
    }
  }

  private func scan(_ view: ImportedTable, at address: ServerAddress, each: ([UInt8]) throws -> Void) throws {
    let connection = try PostgresConnection(address, destination.sockets)
    try connection.run(Array("SET lock_timeout = '1s'; SET search_path = pg_catalog".utf8))
    let query = "SELECT * FROM \(source.name(of: view))" + (destination.isRehearsal ? " LIMIT 0" : "")
    try connection.run(Array("COPY (\(query)) TO STDOUT".utf8))
    while true {
      switch try connection.receive(waitingMilliseconds: 1000) {
      case .data(let line): try each(line)
      case .nothing: break
      case .end: return
      }
    }
  }
}
