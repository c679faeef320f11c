import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Metadata
import MetadataClient
import MetadataDecisions
import RPC
import Reports
import StorageNode

/// `kunlog shard add`.
struct ShardAdd: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "add", abstract: "Add a shard to a running cluster.",
    discussion: """
      In a quickstart cluster (--data DIR), the new storage nodes are started for you. Otherwise, start them first \
      (kunlog storage --shard N --member …, each with its certificate), and name them here: --member 31=host:port \
      --member 32=host:port --member 33=host:port

      The new shard starts empty. The cluster manager moves a share of the large and busy tables there; use kunlog \
      table move for other tables. A shard with --class cold receives only tables that have WITH (shard_class = cold), \
      and old partitions of tables that have an age limit, such as WITH (cold_after = '90 days').

      With --mysql, the shard keeps its rows in your MySQL 8.4 servers, and gets only the tables that you put there. \
      The command first checks the servers, and names everything that they lack. Each server gets a wrapper. If you \
      start the wrappers yourself (kunlog storage --mysql-server-file …), name them with --member, in the order of the \
      servers. See docs/guides/mysql-shards.md.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "For a quick start cluster only: the number of storage nodes to start for this shard.")
  var replicas = 3

  @Option(
    name: .long, parsing: .singleValue,
    help: "A storage node that you have started for the new shard: id=host:port. Repeat for each node."
  )
  var member: [Member] = []

  @Option(name: .long, help: "The new shard's number (default: the next one).")
  var number: UInt32?

  @Option(name: .long, help: "The new shard's name (default: the word 'shard' followed by the shard's number).")
  var name: String?

  @Option(
    name: .customLong("class"),
    help: """
      The shard's storage class, a label that decides which tables it gets: hot (for new tables by default), cold, or \
      another name (default: hot, or mysql with --mysql).
      """)
  var shardClass: String?

  @Option(name: .long, help: "Make a shard of these MySQL servers: mysql://USER@HOST:PORT,mysql://USER@HOST:PORT,…")
  var mysql: String?

  @Option(
    name: .long, help: "With --mysql: a file with the user's password (default: the variable KUNLOG_MYSQL_PASSWORD).")
  var passwordFile: String?

  @Flag(name: .long, help: "With --mysql: check the servers, and change nothing.")
  var dryRun = false

  /// How long the new nodes may take to elect a leader.
  private static let patienceMilliseconds = 30_000
  /// How long a MySQL shard may take to get its first primary, whose replicas may have to be cloned.
  private static let primarySeconds = 300

  /// Empty without `--mysql`.
  private func servers() throws -> [MySQLServerURL] {
    try mysql.map { try MySQLServerURL.list($0.split(separator: ",").map { $0.filter { $0 != " " } }) } ?? []
  }

  func validate() throws {
    let servers = try servers()
    guard !servers.isEmpty || passwordFile == nil && !dryRun else {
      throw ValidationError("--password-file and --dry-run need --mysql.")
    }
    guard servers.isEmpty || member.isEmpty || member.count == servers.count else {
      throw ValidationError("Name one --member for each server of --mysql, in the same order.")
    }
    guard (1...7).contains(replicas) else { throw ValidationError("--replicas must be between 1 and 7.") }
    guard !member.isEmpty || cluster.data != nil || dryRun else {
      throw ValidationError(
        "Specify the running storage nodes: --member ID=HOST:PORT for each. Only a quick start (--data DIR) starts them "
          + "by itself.")
    }
    guard shardClass.map(ShardClass.isName) ?? true else {
      throw ValidationError("--class must be a lower-case identifier, such as hot, cold or archive.")
    }
    guard servers.isEmpty || shardClass != ShardClass.hot else {
      throw ValidationError("A MySQL shard cannot be of class hot. Omit --class, or choose another name.")
    }
    guard Set(member.map(\.id)).count == member.count else { throw ValidationError("A node is given twice.") }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let shard = number ?? client.image.nextShardID.rawValue
    if client.image.shards[ShardID(rawValue: shard)] != nil {
      throw CommandFailure(description: "There is a shard \(shard) already. See kunlog shard list.")
    }
    if client.image.removedShards.contains(ShardID(rawValue: shard)) {
      throw CommandFailure(
        description: "Shard \(shard) was removed, and its number is never used again. The next one is "
          + "\(client.image.nextShardID).")
    }
    let password = mysql == nil ? "" : try MySQLPassword.read(file: passwordFile, option: "--password-file")
    if mysql != nil {
      try await checkServers(shard, password: password, client.image)
      guard !dryRun else { return print("The servers can become shard \(shard).") }
    }
    if member.isEmpty {
      try await addToQuickstart(client, shard, password: password)
    } else {
      let nodes = member.enumerated().map { place, member in
        NodeDefinition(
          id: NodeID(rawValue: member.id), role: .storage, name: "storage-\(shard)-\(place + 1)",
          host: member.endpoint.host, port: member.endpoint.port)
      }
      try check(nodes, client.image)
      try await register(client, shard, nodes)
    }
    guard mysql != nil else { return }
    client.warnWithoutManager("the shard gets its primary once one runs")
    try await client.catchUp()
    let probe = ClusterProbe(client: client, tls: try cluster.tls())
    defer { probe.close() }
    let primary = MySQLPrimary(of: ShardID(rawValue: shard), probe: probe, timeoutSeconds: Self.primarySeconds)
    print(primary.text(try await primary.awaitServing()))
  }

  /// Names everything that the servers lack, and asks whether the log would accept the shard.
  @LoopActor
  private func checkServers(_ shard: UInt32, password: String, _ image: Image) async throws {
    try MySQLShardSetup.checkLevel(image)
    let servers = try servers()
    let problems = try await MySQLShardSetup.problems(of: servers, password: password, image)
    guard problems.isEmpty else {
      throw CommandFailure(
        description: "Nothing was changed, because the servers are not ready (docs/guides/mysql-shards.md):\n"
          + problems.map { "  \($0)" }.joined(separator: "\n"))
    }
    // Placeholders, because a quick start has not chosen the wrappers yet.
    let nodes = servers.indices.map { place in
      let id = image.highestNodeID + 1 + UInt64(place)
      return NodeDefinition(
        id: NodeID(rawValue: id), role: .storage, name: "wrapper-\(id)", host: "wrapper", port: place + 1)
    }
    let request = AppendRequest(principal: "operator", commands: try commands(shard, nodes))
    if case .failure(let rejection) = decide(request, image) {
      throw CommandFailure(description: "Cannot add the shard: \(MetadataError.rejected(rejection).forOperators)")
    }
  }

  private func check(_ nodes: [NodeDefinition], _ image: Image) throws {
    for node in nodes {
      if let known = image.nodes[node.id] {
        throw CommandFailure(
          description:
            "Node \(node.id) is \(known.name) at \(known.host):\(known.port). A node's number is never used twice.")
      }
    }
  }

  // MARK: Quick start

  @LoopActor
  private func addToQuickstart(_ client: MetadataClient, _ shard: UInt32, password: String) async throws {
    let growth = try QuickstartGrowth(cluster.data!)
    let added =
      mysql == nil
      ? try await growth.addShard(shard, replicas: replicas, client.image)
      : try await growth.addShard(shard, servers: servers(), password: password, client.image)
    print("starting " + added.map { "\($0.name) (port \($0.port))" }.joined(separator: ", "))
    try await register(client, shard, added.map(\.definition), logs: "\(growth.directory.path)/log/")
    for process in added { try growth.directory.noteBegun(process.name) }
  }

  // MARK: Registration

  private func commands(_ shard: UInt32, _ nodes: [NodeDefinition]) throws -> [Command] {
    let id = ShardID(rawValue: shard)
    let draft = ShardDraft(
      id: id, name: name, replicas: nodes.map(\.id), shardClass: shardClass == ShardClass.hot ? nil : shardClass)
    let servers = Dictionary(uniqueKeysWithValues: zip(nodes.map(\.id), try servers()))
    return nodes.map { .registerNode($0) } + MySQLShardSetup.creation(draft, id: id, servers: servers)
  }

  /// Waits until the nodes answer and, unless they are wrappers, have a leader. Then registers them in the log.
  @LoopActor
  private func register(
    _ client: MetadataClient, _ shard: UInt32, _ nodes: [NodeDefinition], logs: String? = nil
  ) async throws {
    let tls = try cluster.tls()
    let channels = nodes.map { RPCChannel(host: $0.host, port: $0.port, tls: tls) }
    defer { for channel in channels { channel.close() } }
    let deadline = Loop.now + UInt64(Self.patienceMilliseconds) * 1_000_000
    var silent = nodes.map(\.name)
    var leads = mysql != nil
    while !leads || !silent.isEmpty {
      guard Loop.now < deadline else {
        let what =
          silent.isEmpty
          ? "The new nodes did not elect a leader within \(Self.patienceMilliseconds / 1000) s."
          : "\(silent.joined(separator: ", ")) did not answer within \(Self.patienceMilliseconds / 1000) s."
        throw CommandFailure(
          description: what + " The shard was not added; repeat the command once they run."
            + (logs.map { " Logs: \($0)" } ?? ""))
      }
      silent = []
      for (node, channel) in zip(nodes, channels) {
        guard let status = try? await StorageStatus.ask(channel, timeoutMilliseconds: 1000) else {
          silent.append(node.name)
          continue
        }
        try check(status, of: node, shard)
        leads = leads || status.role == "leader"
      }
      if !leads || !silent.isEmpty { try await loopSleep(milliseconds: 50) }
    }
    let commands = try commands(shard, nodes)
    do throws(MetadataError) {
      _ = try await client.append(commands)
    } catch {
      throw CommandFailure(description: "Cannot add the shard: \(error.forOperators)")
    }
    let shardClass = shardClass ?? (mysql == nil ? ShardClass.hot : ShardClass.mysql)
    let ofClass = shardClass == ShardClass.hot ? "" : ", class \(shardClass)"
    print("shard \(shard)\(ofClass) is added, with \(nodes.map(\.name).joined(separator: ", "))")
  }

  private func check(_ status: StorageStatus, of node: NodeDefinition, _ shard: UInt32) throws {
    let place = "The storage node at \(node.host):\(node.port)"
    guard (status.mysql == nil) == (mysql == nil) else {
      throw CommandFailure(
        description: mysql == nil
          ? "\(place) is a wrapper. Name its server with --mysql."
          : "\(place) is no wrapper. Start it with --mysql-server-file.")
    }
    guard status.nodeID == node.id, status.shardID.rawValue == shard else {
      throw CommandFailure(
        description:
          "\(place) is node \(status.nodeID) of shard \(status.shardID), not node \(node.id) of shard \(shard).")
    }
  }
}
