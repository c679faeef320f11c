import ArgumentParser
import CommandSupport
import Deployment
import EventLoop
import Metadata
import MetadataClient

/// `kunlog meta member`: the members of the meta group.
struct MetaMember: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "member", abstract: "List and change the members of the group of meta nodes.",
    discussion: """
      The leader makes one membership change at a time, and the log stays writable. If a command is interrupted, \
      run it again to continue. A removed node's number is never reused.
      """,
    subcommands: [
      MemberList.self, MemberAdd.self, MemberPromote.self, MemberReplace.self, MemberRemove.self,
      MemberSetAddress.self,
    ])
}

/// Options of all commands for the group.
struct MetaGroupOptions: ParsableArguments {
  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "Give up after this many seconds. You can run the command again to continue.")
  var timeout = 600

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  func validate() throws {
    guard (1...86_400).contains(timeout) else {
      throw ValidationError("--timeout must be between 1 and 86400 seconds.")
    }
  }

  /// Runs the change, then shows the members.
  @LoopActor
  func run(_ body: @LoopActor (GroupOperator) async throws -> GroupMembership) async throws {
    let client = ReplicationGroupClient(endpoints: try cluster.metaEndpoints(), tls: try cluster.tls())
    defer { client.close() }
    let group = GroupOperator(client: client, words: .meta, timeoutSeconds: timeout) {
      StandardStream.error.write($0 + "\n")
    }
    let report = MembershipReport(try await body(group))
    cluster.remember(client.knownEndpoints)
    print(json ? report.json : report.table)
  }
}

/// `kunlog meta member list`.
struct MemberList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "List the meta nodes, their leader and their log positions.")

  @OptionGroup var options: MetaGroupOptions

  func run() async throws {
    try await options.run { group in try await group.membership() }
  }
}

/// `kunlog meta member add`.
struct MemberAdd: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "add",
    abstract: """
      Add a meta node. The node copies the metadata log, and becomes a voting member once it has caught up.
      """,
    discussion:
      "Start the node first, with an empty directory: kunlog meta --join --data DIR --node-id ID --listen HOST:PORT …")

  @Argument(help: "The new node: id=host:port.")
  var node: Member

  @Option(name: .long, help: "The new node's display name (default: meta-ID).")
  var name: String?

  @Flag(name: .long, help: "Add the node as a learner, which receives the log and serves reads but does not vote.")
  var learner = false

  @OptionGroup var options: MetaGroupOptions

  func run() async throws {
    try await options.run { group in
      try await group.add(node.nodeID, at: node.metadataEndpoint, name: name)
      if learner { return try await group.membership() }
      try await group.awaitCaughtUp(node.nodeID)
      return try await group.promote(node.nodeID)
    }
  }
}

/// `kunlog meta member promote`.
struct MemberPromote: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "promote", abstract: "Give a learner (a non-voting meta node) a vote, once it has caught up.")

  @Argument(help: "The learner's number.")
  var node: UInt64

  @OptionGroup var options: MetaGroupOptions

  func run() async throws {
    let id = NodeID(rawValue: node)
    try await options.run { group in
      try await group.awaitCaughtUp(id)
      return try await group.promote(id)
    }
  }
}

/// `kunlog meta member replace`.
struct MemberReplace: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "replace",
    abstract: "Replace a meta node atomically, once the new node has caught up.",
    discussion: """
      First start the new node in an empty directory, with \
      `kunlog meta --join --data DIR --node-id ID --listen HOST:PORT`.
      The old node may be down, as long as most of the meta nodes are up. If the old node is the leader, it hands \
      over leadership first.
      """)

  @Argument(help: "The number of the node to replace.")
  var node: UInt64

  @Option(
    name: .customLong("with"),
    help: """
      The new node: id=host:port. In a quickstart cluster you can omit this option; the new node is then started for \
      you.
      """)
  var new: Member?

  @Option(name: .long, help: "The new node's display name (default: meta-ID).")
  var name: String?

  @OptionGroup var options: MetaGroupOptions

  func validate() throws {
    guard new != nil || options.cluster.data != nil else {
      throw ValidationError("Specify the new node: --with ID=HOST:PORT.")
    }
    guard node != new?.id else {
      throw ValidationError(
        "The new node needs a new id: ids are never reused. "
          + "(If the node has moved: kunlog meta member set-address.)")
    }
  }

  @LoopActor
  func run() async throws {
    if let new { return try await replace(by: new, name: name) }
    let growth = try QuickstartGrowth(options.cluster.data!)
    let client = try await options.cluster.connect(principal: "operator")
    defer { client.stop() }
    guard client.image.nodes[NodeID(rawValue: node)]?.role == .meta else {
      throw CommandFailure(description: "There is no meta node \(node). See kunlog meta member list.")
    }
    let process = try await growth.addMeta(client.image)
    try await replace(
      by: Member(id: process.nodeID, endpoint: Endpoint(host: process.host, port: process.port)), name: process.name)
    try growth.directory.noteBegun(process.name)
  }

  private func replace(by new: Member, name: String?) async throws {
    let old = NodeID(rawValue: node)
    try await options.run { group in
      try await group.requireReplaceable(old, by: new.nodeID)
      try await group.add(new.nodeID, at: new.metadataEndpoint, name: name)
      try await group.awaitCaughtUp(new.nodeID)
      return try await group.swap(old, for: new.nodeID)
    }
  }
}

/// `kunlog meta member remove`.
struct MemberRemove: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "remove", abstract: "Permanently remove a meta node from the group.")

  @Argument(help: "The node's number.")
  var node: UInt64

  @OptionGroup var options: MetaGroupOptions

  func run() async throws {
    try await options.run { group in try await group.remove(NodeID(rawValue: node)) }
  }
}

/// `kunlog meta member set-address`.
struct MemberSetAddress: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "set-address", abstract: "Change a meta node's address.",
    discussion: "The node keeps its number and its data directory; restart it with the new --listen.")

  @Argument(help: "The node and its new address: id=host:port.")
  var node: Member

  @OptionGroup var options: MetaGroupOptions

  func run() async throws {
    try await options.run { group in try await group.setAddress(node.nodeID, to: node.metadataEndpoint) }
  }
}

/// `kunlog meta transfer`.
struct MetaTransfer: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "transfer", abstract: "Make another meta node the leader (a planned switchover), without downtime.")

  @Option(name: .long, help: "The new leader's number (default: the most up-to-date node).")
  var to: UInt64?

  @OptionGroup var options: MetaGroupOptions

  func run() async throws {
    try await options.run { group in try await group.transfer(to: to.map(NodeID.init(rawValue:))) }
  }
}

extension Member {
  /// The id in the metadata log.
  var nodeID: NodeID { NodeID(rawValue: id) }
  /// The address as a meta node's endpoint.
  var metadataEndpoint: MetadataEndpoint { MetadataEndpoint(host: endpoint.host, port: endpoint.port) }
}
