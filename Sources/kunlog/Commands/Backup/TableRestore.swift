import CommandSupport
import Definitions
import Deployment
import EventLoop
import Foundation
import Metadata
import MetadataAudit
import MetadataClient
import Passwords
import Reports
import SQLTypes
import TabletSQL

/// Brings one table from a restored quick start into a running database, through pg_dump and psql.
@LoopActor
struct TableRestore {
  private let table: TableDefinition
  private let image: Image
  /// The database that had the table.
  private let database: String
  /// The running database, as psql's --dbname takes it.
  private let target: String
  /// nil: the one that the table had.
  private let schema: String?

  /// Refuses a table that the image lacks, and a target that does not answer or has such a table.
  init(_ name: String, of database: String, in image: Image, to target: String, schema: String?) async throws {
    let reference = try ObjectReference(words: ["table", name])
    let candidates = image.tables.values.filter { table in
      image.schemas[table.schemaID].map {
        $0.name == reference.schema && image.databases[$0.databaseID ?? WellKnown.firstDatabase]?.name == database
      } == true
    }
    guard let table = candidates.first(where: { $0.name == reference.name }) else {
      throw CommandFailure(
        description: "At that moment, database \(database) had no table \(reference.schema).\(reference.name)."
          + Spelling.suggestion(reference.name, among: candidates.map(\.name)))
    }
    (self.table, self.image, self.target, self.schema) = (
      table, image, target, schema == reference.schema ? nil : schema
    )
    self.database = database
    try await Self.run("pg_dump", ["--version"])
    let question = "SELECT to_regclass(\(TextFunctions.quoteLiteral(newName(table)))) IS NULL"
    guard try await Self.psql(["-d", target, "-c", question]) == "t\n" else {
      throw CommandFailure(
        description: "\(newName(table)) exists. A restore overwrites nothing: name another --schema.")
    }
  }

  /// Only these need their data.
  var shards: Set<ShardID> { Set(family(table).flatMap { image.tablets(of: $0.id).flatMap(\.holders) }) }

  /// Starts the restored quick start for as long as it takes.
  func copy(from directory: ClusterDirectory) async throws {
    let layout = try directory.requireLayout()
    let supervisor = Supervisor(layout: layout, directory: directory)
    let file = directory.path + "/table.sql"
    do {
      try supervisor.startAll()
      try await dump(to: file, login: try await logIn(directory, layout))
    } catch {
      await supervisor.stopAll()
      throw error
    }
    await supervisor.stopAll()
    StandardStream.error.write("writing \(newName(table))\n")
    try await Self.psql(["-d", target, "--single-transaction"] + schemaCreation + ["-f", file])
  }

  /// Gives a superuser of the copy a new password. Returns the environment for PostgreSQL's programs, once it works.
  private func logIn(_ directory: ClusterDirectory, _ layout: ClusterLayout) async throws -> [String: String] {
    guard let role = image.roles.values.filter(\.isSuperuser).min(by: { $0.id < $1.id }) else {
      throw CommandFailure(description: "The backup has no superuser.")
    }
    let tls = directory.tls("operator")
    let client = MetadataClient(
      .init(endpoints: try directory.metaEndpoints(), tls: tls, principal: "restore", clusterID: layout.clusterIdentity)
    )
    let probe = ClusterProbe(client: client, tls: tls)
    defer {
      probe.close()
      client.stop()
    }
    client.start()
    let password = ByteaText.hexadecimal(SecureRandom.bytes(24))
    _ = try await client.append([
      .alterRole(
        role.id, RoleChange(canLogin: true, password: .verifier(RoleVerifier.make(password: password, for: image))))
    ])
    let nodes = RollingRestart(
      directory: directory, machines: Machines([:], directory), probe: probe, timeoutSeconds: 3600)
    // First the shards elect their leaders. Only then is it known how much of their logs they must apply.
    for _ in 0..<2 { try await nodes.awaitHealth() }
    return ProcessInfo.processInfo.environment.filter { !$0.key.hasPrefix("PG") }.merging([
      "PGHOST": "127.0.0.1", "PGPORT": "\(layout.postgresPort)", "PGUSER": role.name, "PGPASSWORD": password,
      "PGDATABASE": database,
    ]) { $1 }
  }

  private func dump(to file: String, login: [String: String]) async throws {
    StandardStream.error.write("reading \(image.sqlName(of: table))\n")
    if let schema {
      let moves = family(table).flatMap {
        ["-c", "ALTER TABLE \(image.sqlName(of: $0)) SET SCHEMA \(TabletSchema.quoted(schema))"]
      }
      try await Self.psql(schemaCreation + moves, login)
    }
    try await Self.run("pg_dump", ["-f", file] + family(table).flatMap { ["-t", newName($0)] }, login)
  }

  private var schemaCreation: [String] {
    schema.map { ["-c", "CREATE SCHEMA IF NOT EXISTS \(TabletSchema.quoted($0))"] } ?? []
  }

  private func family(_ table: TableDefinition) -> [TableDefinition] {
    [table] + image.partitions(of: table.id).flatMap(family)
  }

  private func newName(_ table: TableDefinition) -> String {
    schema.map { TabletSchema.quoted($0) + "." + TabletSchema.quoted(table.name) } ?? image.sqlName(of: table)
  }

  @discardableResult
  private static func psql(_ words: [String], _ environment: [String: String]? = nil) async throws -> String {
    try await run("psql", ["-XAtq", "-v", "ON_ERROR_STOP=1"] + words, environment)
  }

  @discardableResult
  private static func run(_ program: String, _ words: [String], _ environment: [String: String]? = nil) async throws
    -> String
  {
    var text = ""
    guard
      let child = try? ChildProcess.spawn(
        executable: program, arguments: words, environment: environment,
        output: .pipe { text += String(decoding: $0, as: UTF8.self) })
    else { throw CommandFailure(description: "--table needs \(program): apt-get install postgresql-client") }
    guard await child.waitForExit() == .code(0) else {
      throw CommandFailure(description: "\(program) has failed, see above. The table was not restored.")
    }
    return text
  }
}
