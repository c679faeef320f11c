import Metadata

/// The versions of roles, privileges and materialized views that an import has copied. The source's log does not carry their changes,
/// so the cutover copies those again whose versions differ.
final class CopiedVersions {
  private let cluster: any Database
  private let table: String
  private var versions: [String: String] = [:]

  private static func schema(_ plan: ImportPlan) -> String { plan.ownName + "_copied" }

  /// - Parameter cluster: a connection to the import's database in PostgreSQL's dialect.
  init(_ plan: ImportPlan, in cluster: any Database) throws {
    let schema = Self.schema(plan)
    (self.cluster, table) = (cluster, schema + ".versions")
    if try cluster.text("SELECT to_regclass('\(table)')").isEmpty {
      // It has digests of password hashes, so it must not pass to the import's owner.
      let owner = cluster.quoted(try cluster.text("SELECT rolname FROM pg_roles WHERE rolsuper ORDER BY oid"))
      try cluster.run("CREATE SCHEMA IF NOT EXISTS \(schema) AUTHORIZATION \(owner)")
      try cluster.run("REVOKE ALL ON SCHEMA \(schema) FROM PUBLIC")
      try cluster.run("CREATE TABLE \(table) (name text PRIMARY KEY, version text)")
      try cluster.run("ALTER TABLE \(table) OWNER TO \(owner)")
    }
    for row in try cluster.texts("SELECT name, version FROM \(table)") { versions[row[0]] = row[1] }
  }

  subscript(name: String) -> String? { versions[name] }

  func set(_ name: String, to version: String) throws {
    guard versions[name] != version else { return }
    try cluster.run(
      "INSERT INTO \(table) VALUES (\(cluster.literal(name)), \(cluster.literal(version))) "
        + "ON CONFLICT (name) DO UPDATE SET version = excluded.version")
    versions[name] = version
  }

  /// A version that consists of rows, in no particular order.
  func rows(_ name: String) -> [[String]]? {
    versions[name]?.utf8.split(separator: 10).map { line in
      PostgresDatabase.fields(ofLine: Array(line) + [10]).map { String(decoding: $0 ?? [], as: UTF8.self) }
    }
  }

  func set(_ name: String, rows: [[String]]) throws {
    let lines = rows.map { String(decoding: PostgresDatabase.line($0.map { Array($0.utf8) }), as: UTF8.self) }
    try set(name, to: lines.sorted().joined())
  }

  static func drop(_ plan: ImportPlan, in cluster: any Database) throws {
    try cluster.run("DROP SCHEMA IF EXISTS \(schema(plan)) CASCADE")
  }
}
