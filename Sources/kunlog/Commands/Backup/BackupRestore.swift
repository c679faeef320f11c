import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Metadata
import MetadataAudit
import MetadataService
import StorageNode

/// `kunlog backup restore`.
struct BackupRestore: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore", abstract: "Restore a backup into a new cluster, to a point in time.",
    discussion: """
      Without --description, the new cluster runs on this machine under 'kunlog quickstart', with one storage node per \
      shard and one node of each other role. To restore to your own servers, run this command with --description \
      instead of running 'kunlog cluster create'. The new cluster gets its own identity and certificates.
      With --table, the command restores a temporary cluster, copies the table from there into the database given \
      by --to, and deletes the temporary cluster.
      """)

  @OptionGroup var place: RepositoryOptions
  @OptionGroup var leftOut: LeftOutOption
  @Option(name: .long, help: "The new cluster's directory, which must not exist.")
  var into: String
  @Option(name: .long, help: "The time to restore to (default: the latest possible): \(AuditTime.help).")
  var time: String?
  @Option(
    name: .long,
    help: """
      Restore to just before the metadata change that follows this record of the metadata log. For example, if kunlog \
      log show lists a DROP TABLE as record 17, --index 16 restores every row change that each shard made before it \
      received the DROP.
      """)
  var index: UInt64?
  @Option(
    name: .long, help: "The new cluster's description file. It must list the same SQLite shards as the old cluster.")
  var description: String?
  @Option(name: .long, help: "Without --description: the new cluster's PostgreSQL port. Its MySQL port is one higher.")
  var postgresPort = 5501
  @Option(
    name: .long, help: "Without --description: the first of the ports that the new cluster uses between its nodes.")
  var nodePort = 7001

  @Option(
    name: .long,
    help:
      "Restore only this table, [SCHEMA.]NAME, with its partitions and child tables, into a running cluster. May be repeated."
  )
  var table: [String] = []

  @Option(name: .long, help: "With --table: the target database, as postgresql://USER@HOST:PORT/DATABASE.")
  var to: String?

  @Option(name: .long, help: "With --table: the table's database in the backup.")
  var database = "postgres"

  @Option(name: .long, help: "With --table: put the table into this schema, which is created if need be.")
  var schema: String?

  @Option(
    name: .long,
    help:
      "With --table: the target cluster's directory, which is needed to split a table into its pieces again (default: KUNLOG_DATA, or ~/.kunlog/cluster)."
  )
  var data: String?

  @Flag(
    name: .long,
    help:
      "With --table: accept rows that differ from the backup's and tables left unsplit, and add violated constraints as NOT VALID."
  )
  var acceptChanges = false

  func validate() throws {
    guard table.isEmpty ? to == nil && schema == nil : to != nil && description == nil else {
      throw ValidationError("--table needs --to and excludes --description; --to and --schema need --table.")
    }
    guard time == nil || index == nil else { throw ValidationError("Specify --time or --index, not both.") }
    guard [postgresPort, nodePort].allSatisfy((2...65_000).contains) else {
      throw ValidationError("Ports must lie between 2 and 65000.")
    }
  }

  @LoopActor
  func run() async throws {
    let directory = ClusterDirectory(path: into)
    guard !FileSystem.exists(directory.path) else {
      throw CommandFailure(
        description: "\(directory.path) exists. A restore overwrites nothing: name a directory that is not there yet.")
    }
    let moment = try time.map { text in
      guard let moment = AuditTime.parse(text, nowMicroseconds: Loop.wallClockMicroseconds()) else {
        throw ValidationError("--time '\(text)' is no time. Write \(AuditTime.help).")
      }
      return moment
    }
    let described = try description.map(ClusterDescription.init(file:))
    let point = try RestorePoint(place.open(), time: moment, index: index)
    if let damage = point.unreadNotes {
      StandardStream.error.write(
        "warning: \(damage)\nThat file comes after the target, but may record that a clock was wrong at the target's time. "
          + "Check the restored data, or restore with --index, which uses no clock.\n")
    }
    let image = point.contents.image
    // The restore of single tables refuses only those that are on such a shard.
    if to == nil { _ = try leftOut.shards(of: image) }
    let layout = try layout(described, image)
    let partial = ClusterDirectory(path: "\(directory.path).partial-\(layout.clusterID.prefix(8))")
    defer { try? FileSystem.remove(partial.path) }
    try partial.create(layout)
    if let to {
      let restore = try await TableRestore(
        table, of: database, in: image, to: to, schema: schema, data: data, acceptsChanges: acceptChanges)
      for endpoint in layout.processes.flatMap(\.endpoints)
      where await QuickstartGrowth.accepts(host: endpoint.host, port: endpoint.port) {
        throw CommandFailure(description: "\(endpoint) is taken. Choose another --node-port or --postgres-port.")
      }
      try write(point, layout, shards: restore.shards, into: partial)
      try await restore.run(from: partial)
      return print("Restored \(table.joined(separator: ", ")) as of \(AuditTime.text(point.time)).")
    }
    try write(point, layout, shards: Set(image.shards.keys), into: partial)
    try FileSystem.rename(partial.path, directory.path)
    print("Restored \(AuditTime.text(point.time)) (metadata index \(image.index)) into \(directory.path).")
    print(
      description.map { ClusterCreate.nextSteps(layout, directory, file: $0) }
        ?? "Start it: \(directory.command("quickstart"))")
    if let mysqlPort = layout.mysqlPort {
      print("Its port for PostgreSQL clients is \(layout.postgresPort), and for MySQL clients \(mysqlPort).")
    }
    for notice in try RestoredTopology(image, layout).notices { print(notice) }
    print(BackgroundWork.pauseNotice(resumedBy: directory.command("cluster resume")))
  }

  private func layout(_ described: ClusterDescription?, _ image: Image) throws -> ClusterLayout {
    let shards = image.shards.values.filter(\.capabilities.isBackedUp).map(\.id.rawValue).sorted()
    var empty = ClusterLayout.empty()
    empty.lastNodeID = image.highestNodeID
    if let described {
      guard described.shards.keys.sorted() == shards else {
        throw CommandFailure(
          description:
            "The description must have the shards of the backup: \(shards.map { "[shards.\($0)]" }.joined(separator: ", "))."
        )
      }
      guard described.shards.values.allSatisfy(\.servers.isEmpty) else {
        throw CommandFailure(
          description: "A backup is restored to SQLite shards. Take the key 'mysql' out of the description.")
      }
      return try described.layout(from: empty)
    }
    var layout = try ClusterDescription(localShards: shards, nodePort: nodePort, postgresPort: postgresPort).layout(
      from: empty)
    layout.machines = nil
    for place in layout.processes.indices { layout.processes[place].machine = nil }
    return layout
  }

  @LoopActor
  private func write(
    _ point: RestorePoint, _ layout: ClusterLayout, shards: Set<ShardID>, into directory: ClusterDirectory
  ) throws {
    let clusterID = layout.clusterIdentity!
    let metas = layout.processes(role: "meta")
    let restore = try MetaRestore(
      point.contents, clusterID: clusterID, clusterName: layout.name,
      members: metas.map { .init(nodeID: $0.id, host: $0.host, port: $0.port) },
      principal: "restore", further: try RestoredTopology(point.contents.image, layout).events)
    for meta in metas { try point.write(restore, node: meta.id, to: directory.dataDirectory(meta.name)) }
    for process in layout.processes {
      guard let shard = process.shard, shards.contains(ShardID(rawValue: shard)) else { continue }
      try point.write(
        StorageNodeConfiguration(
          clusterID: clusterID, shardID: ShardID(rawValue: shard), nodeID: process.id,
          members: layout.processes.filter { $0.shard == shard }.map { .init(id: $0.id, host: $0.host, port: $0.port) },
          dataDirectory: directory.dataDirectory(process.name), host: process.host, port: process.port,
          name: process.name))
    }
  }
}
