import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Glibc
import Metadata
import MetadataClient
import MetadataLog
import MetadataService

/// `kunlog meta rebuild`: new meta nodes for a cluster that has lost all of them, but not its shards.
struct MetaRebuild: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rebuild",
    abstract: "Create new meta nodes for the surviving shards, after all meta nodes are lost.",
    discussion: """
      Stop compute nodes and cluster managers first, and leave the storage nodes running. In a quickstart cluster, \
      stop all nodes. The command recovers metadata newer than the backup from the storage nodes, and lists the \
      transactions whose outcome it cannot determine. It needs an admin's certificate.
      It stops first if replication slots, imports or an archive would not survive. If one meta node survives, use \
      'kunlog meta recover', which loses fewer recent changes.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Argument(help: "The newest file that 'kunlog meta backup' wrote. Optional if you pass --data.")
  var backup: String?

  @Option(
    name: .long,
    help: """
      A new directory, which gets one data directory for each new meta node. Not needed for a quickstart cluster.
      """)
  var into: String?

  @Option(
    name: .long, parsing: .singleValue,
    help: """
      A new meta node: id=host:port. Repeat. By default, the new nodes get the numbers and addresses of the lost \
      ones.
      """
  )
  var member: [Member] = []

  @Option(
    name: .long, parsing: .singleValue,
    help: """
      Commit the in-doubt transaction with this ID. Use this option if you know that the client saw COMMIT succeed. \
      May be repeated.
      """)
  var commit: [String] = []

  @Option(name: .long, parsing: .singleValue, help: "Roll back this in-doubt transaction. May be repeated.")
  var abort: [String] = []

  @Flag(name: .long, help: "Only say what would be done.")
  var dryRun = false

  @Flag(
    name: .long,
    help: """
      Continue even if a shard holds tables that are missing from every surviving copy of the metadata. Those \
      tables' rows are lost.
      """)
  var force = false

  @Flag(name: .long, help: "Continue even if replication slots or imports end, or a backup's archive gets a gap.")
  var acceptLoss = false

  @Flag(
    name: .long,
    help: """
      Cut the cluster off from all MySQL shards, if one has no primary. Their rows stay in the MySQL servers, but \
      statements on their tables fail. Needs --accept-loss.
      """)
  var withoutMysqlShards = false

  func validate() throws {
    guard backup != nil || cluster.data != nil else {
      throw ValidationError("Specify the last backup of the metadata.")
    }
    guard Set(commit).isDisjoint(with: abort) else {
      throw ValidationError("--commit and --abort name the same transaction.")
    }
    guard Set(member.map(\.id)).count == member.count, Set(member.map(\.endpoint)).count == member.count,
      member.allSatisfy({ $0.id > 0 })
    else { throw ValidationError("Each --member needs a unique id above 0, and a unique address.") }
  }

  @LoopActor
  func run() async throws {
    let directory = cluster.data.map { ClusterDirectory(path: $0) }
    let layout = try directory?.requireLayout()
    guard let directory, let layout, layout.machines == nil else {
      guard dryRun || into != nil else { throw ValidationError("Specify where the new directories go: --into DIR.") }
      if let into, FileSystem.exists(into) {
        throw CommandFailure(description: "\(into) exists. Name a new directory.")
      }
      return try await rebuild(layout, quickStart: nil)
    }
    guard into == nil, member.isEmpty else { throw ValidationError("A quick start takes neither --into nor --member.") }
    guard let lock = try? DirectoryLock(directory.path) else {
      throw CommandFailure(description: "Stop the quick start first: \(directory.command("quickstart stop"))")
    }
    defer { withExtendedLifetime(lock) {} }
    for meta in layout.processes(role: "meta").map({ directory.dataDirectory($0.name) })
    where (try? FileSystem.list(meta + "/metadata/log"))?.contains(where: { $0.hasSuffix(".log") }) == true {
      throw CommandFailure(
        description: "\(meta) still has a log. Use 'kunlog meta recover', or move that directory away.")
    }
    var storage = layout
    storage.processes.removeAll { $0.role != "storage" }
    let supervisor = Supervisor(layout: storage, directory: directory)
    do {
      try supervisor.startAll()
      try await rebuild(layout, quickStart: directory)
    } catch {
      await supervisor.stopAll()
      throw error
    }
    await supervisor.stopAll()
  }

  @LoopActor
  private func rebuild(_ layout: ClusterLayout?, quickStart: ClusterDirectory?) async throws {
    let saved = try backup.map { try BackupFile.read($0) }
    guard let clusterID = layout?.clusterIdentity ?? saved?.header.clusterID,
      saved?.header.clusterID ?? clusterID == clusterID
    else { throw CommandFailure(description: "The backup is of another cluster.") }
    let survey = ShardSurvey(clusterID: clusterID, tls: try cluster.tls())
    let (copy, silent) = await survey.newestCopy(
      of: layout?.processes(role: "storage").map(\.endpoint) ?? saved?.image.endpoints(of: .storage) ?? [])
    for node in silent { StandardStream.error.write("no copy of the metadata from \(node)\n") }
    guard var plan = RebuildPlan(backup: saved, copy: copy) else {
      throw CommandFailure(
        description: "No storage node has given a copy of the metadata. Start them, or name a backup.")
    }
    let image = plan.contents.image
    for node in image.nodes.values.sorted(by: { $0.id < $1.id })
    where node.role != .storage {
      guard await QuickstartGrowth.accepts(host: node.host, port: node.port) else { continue }
      throw CommandFailure(
        description: "\(node.name) still runs at \(node.host):\(node.port). Stop it, and repeat the command.")
    }
    let (lost, knownIndex, ahead) = try await survey.transactions(
      image, without: withoutMysqlShards ? image.shards(without: \.hasRaftGroup) : [])
    if let shard = ahead.first, !force {
      throw CommandFailure(
        description:
          "Shard \(shard) has followed the metadata beyond index \(image.index), the newest one found. Start all storage "
          + "nodes, or name a newer backup. With --force, rows of tables that were created or moved since are lost.")
    }
    let chosen = commit.map { ($0, TransactionOutcome.commit) } + abort.map { ($0, .abort) }
    try plan.decide(lost, chosen: Dictionary(chosen) { $1 }, after: knownIndex)
    if withoutMysqlShards { plan.leaveOutMySQLShards() }
    report(plan, backupIndex: saved?.image.index, copy)
    let losses = plan.losses(await RunningArchive.all(image, tls: survey.tls))
    if !losses.isEmpty { print((["A rebuild has these losses:"] + losses).joined(separator: "\n  ")) }
    guard !dryRun else { return print("Nothing was changed.") }
    guard losses.isEmpty || acceptLoss else {
      throw CommandFailure(description: "Nothing was changed. To rebuild with these losses, pass --accept-loss.")
    }
    try write(plan, quickStart)
  }

  private func report(_ plan: RebuildPlan, backupIndex: UInt64?, _ copy: ShardSurvey.Copy?) {
    let index = plan.contents.image.index
    if let backupIndex { print("The backup is at index \(backupIndex).") }
    if let copy, index != backupIndex {
      print("The storage node at \(copy.source) has the metadata up to index \(index).")
    }
    if plan.contents.header.historyAfter == nil {
      print(
        "The new log begins there, and lacks the earlier history: saved heads and the access audit's anchors will not match it. "
          + "Keep your backups and exports.")
    }
    for decision in plan.decided where decision.isCertain { print("Transaction \(decision.text).") }
    let doubts = plan.decided.filter { !$0.isCertain }
    guard !doubts.isEmpty else { return print("No transaction is in doubt.") }
    print("In doubt, because only their clients know what they were told (see --commit and --abort):")
    for doubt in doubts { print("  \(doubt.text)") }
  }

  @LoopActor
  private func write(_ plan: RebuildPlan, _ quickStart: ClusterDirectory?) throws {
    let image = plan.contents.image
    let former = image.nodes.values.filter { $0.role == .meta }.sorted { $0.id < $1.id }
    let members: [(name: String, node: MetaNodeConfiguration.Member)] =
      member.isEmpty
      ? former.map { ($0.name, .init(nodeID: $0.id, host: $0.host, port: $0.port)) }
      : member.map { ("meta-\($0.id)", .init(nodeID: $0.nodeID, host: $0.endpoint.host, port: $0.endpoint.port)) }
    let target = quickStart?.path ?? ClusterDirectory(path: into ?? "").path
    let temporary = quickStart == nil ? "\(target).partial-\(getpid())" : "\(target)/rebuilding"
    try FileSystem.remove(temporary)
    defer { try? FileSystem.remove(temporary) }
    let restore: MetaRestore
    do throws(MetaNodeError) {
      restore = try MetaRestore(
        plan.contents, clusterID: plan.contents.header.clusterID, members: members.map(\.node), principal: "rebuild",
        further: plan.events, index: plan.index)
    } catch { throw CommandFailure(description: error.description) }
    for (name, node) in members {
      let reader = try backup.map { try BackupReader($0) }
      var later = (plan.later ?? [])[...]
      try restore.write("\(temporary)/\(name)", node: node.nodeID) { try reader?.next() ?? later.popFirst() }
    }
    guard let quickStart else {
      try FileSystem.rename(temporary, target)
      return print(
        "Bring each directory in \(target) to its machine, and start the meta nodes with it. Then start managers and compute "
          + "nodes, and make a new backup. Never start the old meta nodes again.")
    }
    for (name, _) in members {
      try FileSystem.remove("\(target)/\(name)")
      try FileSystem.rename("\(temporary)/\(name)", "\(target)/\(name)")
    }
    print("Start the cluster, then make a new backup: \(quickStart.command("quickstart"))")
  }
}
