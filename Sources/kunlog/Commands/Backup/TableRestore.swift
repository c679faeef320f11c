import CommandSupport
import Definitions
import Deployment
import EventLoop
import Imports
import LocalSQL
import Metadata
import MetadataAudit
import MetadataClient
import Passwords
import Reports
import SQLCatalog
import SQLTypes
import SystemCatalog

/// Brings tables from a temporary restored cluster into a running database.
@LoopActor
struct TableRestore {
  private let selection: TableSelection
  private let target: RestoreConnection.Login
  /// nil: the tables keep their schemas.
  private let schema: String?
  private let acceptsChanges: Bool
  /// Empty if the target is PostgreSQL, which has no pieces.
  private let splitTables: [TableDefinition]
  private var pieces: PieceRestore?

  private var image: Image { selection.image }

  /// Refuses a table that the image lacks, and a target that does not answer or cannot take the tables.
  ///
  /// - Parameter data: the target cluster's directory.
  init(
    _ names: [String], of database: String, in image: Image, to target: String, schema: String?, data: String?,
    acceptsChanges: Bool
  ) async throws {
    guard let found = image.database(named: database) else {
      throw CommandFailure(description: "At that moment, there was no database \(database).")
    }
    let tables = try names.map { try Self.table($0, of: found, in: image) }
    let schema = tables.allSatisfy { image.schemas[$0.schemaID]?.name == schema } ? nil : schema
    let selection = TableSelection(tables.map(\.id), of: found, in: image, newSchema: schema, parse: CatalogText.parse)
    for table in selection.tables {
      let shards = image.tablets(of: table.id).map(\.shardID)
      guard let shard = shards.first(where: { !image.capabilities(of: $0).isBackedUp }) else { continue }
      throw CommandFailure(
        description: "At that moment, table \(table.name) was on MySQL shard \(shard), so the backup lacks its rows. "
          + "Restore it from a backup of the MySQL servers.")
    }
    let (login, isKunlog) = try await RestoreConnection.Login(target: target).use { target in
      (target.login, try TableLoad(selection, into: target).isKunlog)
    }
    (self.selection, self.target, self.schema, self.acceptsChanges) = (selection, login, schema, acceptsChanges)
    splitTables = selection.tables.filter { isKunlog && image.isSplit($0.id) }
    guard !splitTables.isEmpty else { return }
    pieces = try await PieceRestore(splitTables, of: image, data: data, acceptsChanges: acceptsChanges)
  }

  private static func table(_ name: String, of database: DatabaseDefinition, in image: Image) throws -> TableDefinition
  {
    let reference = try ObjectReference(words: ["table", name])
    let schema = image.seen(from: database.id, temporarySchema: nil).schema(named: reference.schema)
    let candidates = image.tables.values.filter { $0.schemaID == schema?.id }
    guard let table = candidates.first(where: { $0.name == reference.name }) else {
      throw CommandFailure(
        description: "At that moment, database \(database.name) had no table \(reference.schema).\(reference.name)."
          + Spelling.suggestion(reference.name, among: candidates.map(\.name)))
    }
    return table
  }

  /// Only these need their data.
  var shards: Set<ShardID> { Set(selection.tables.flatMap { image.tablets(of: $0.id).flatMap(\.holders) }) }

  /// Copies the tables from the restored cluster in the directory, then splits them.
  func run(from directory: ClusterDirectory) async throws {
    let unsplit = try await copy(from: directory)
    try await pieces?.run(unsplit)
  }

  /// Starts the restored cluster for as long as it takes. Returns the tables that remain to be split.
  private func copy(from directory: ClusterDirectory) async throws -> [PieceRestore.Table] {
    let layout = try directory.requireLayout()
    let supervisor = Supervisor(layout: layout, directory: directory)
    do {
      try supervisor.startAll()
      let (source, selection) = try await prepare(directory, layout)
      let splits = try await target.use { [acceptsChanges, splitTables] target in
        try TableLoad(selection, into: target, acceptsChanges: acceptsChanges).run(
          from: RestoreConnection(source), locating: splitTables)
      }
      await supervisor.stopAll()
      return splits
    } catch {
      await supervisor.stopAll()
      throw error
    }
  }

  /// Gives a superuser of the copy a new password, waits until the copy works, and moves the tables to their new schema.
  private func prepare(_ directory: ClusterDirectory, _ layout: ClusterLayout) async throws -> (
    RestoreConnection.Login, TableSelection
  ) {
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
    let source = RestoreConnection.Login(
      localPort: layout.postgresPort, user: role.name, password: password, database: selection.database.name)
    guard schema != nil else { return (source, selection) }
    // The copy makes the move, because it also rewrites the names in defaults, policies and rules.
    let moves = selection.movesToNewSchema
    try await source.use { source in for move in moves { try source.run(move) } }
    try await client.catchUp()
    return (source, selection.described(by: client.image))
  }
}
