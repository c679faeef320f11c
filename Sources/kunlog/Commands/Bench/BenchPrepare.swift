import AccessControl
import ArgumentParser
import EventLoop
import FoundationEssentials
import Metadata
import RPC

/// `kunlog bench meta certificates`: creates an authority and certificates for a measurement's servers and client.
struct BenchCertificates: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "certificates", abstract: "Create a CA and certificates: ca.crt, NAME.crt, NAME.key.")

  @Option(name: .long, help: "An existing directory.")
  var directory: String

  @Argument(help: "The certificates' holders: NAME=ROLE. Nodes are numbered from 1.")
  var names: [String]

  func run() async throws {
    let authority = try CertificateAuthority.create(
      commonName: "kunlog bench", certificateFile: directory + "/ca.crt", keyFile: directory + "/ca.key")
    var nodes: UInt64 = 0
    for argument in names {
      let parts = argument.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2, let role = AccessRole(rawValue: parts[1]) else {
        throw ValidationError("'\(argument)' is not NAME=ROLE.")
      }
      if role.isNode { nodes += 1 }
      guard
        let identity = AccessIdentity(name: parts[0], role: role, nodeID: role.isNode ? NodeID(rawValue: nodes) : nil)
      else { throw ValidationError("'\(parts[0])' is not a valid certificate name.") }
      try authority.issue(
        identity, certificateFile: "\(directory)/\(parts[0]).crt", keyFile: "\(directory)/\(parts[0]).key")
    }
  }
}

/// `kunlog bench meta prepare`: waits for a leader and prepares the system; prints the leader's position.
struct BenchPrepare: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "prepare", abstract: "Wait for a leader and print its position among the endpoints.")

  @OptionGroup var target: BenchTarget

  @Option(name: .long, help: "Give the leadership to the member at this position (etcd only).")
  var transferTo: Int?

  @LoopActor
  func run() async throws {
    let (members, leader) = try await target.membersAndLeader()
    defer { for member in members { member.close() } }
    if let transferTo {
      guard members.indices.contains(transferTo), let from = members[leader] as? EtcdMember,
        let to = members[transferTo] as? EtcdMember
      else { throw ValidationError("--transfer-to must be the position of an etcd server.") }
      try await from.transfer(to: to)
      return
    }
    try await members[leader].prepare()
    try printJSON(["leader": leader])
  }
}

/// `kunlog bench meta reach`: waits until every member has applied a given index, or the highest one applied now.
struct BenchReach: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reach",
    abstract: "Wait until all members have applied a log position (index); print the time, index and Raft term.")

  @OptionGroup var target: BenchTarget

  @Option(name: .long, help: "The log position to wait for; 0: the highest that any member has applied so far.")
  var index: UInt64 = 0

  @Option(name: .long, help: "Seconds to wait.")
  var timeout = 60

  @LoopActor
  func run() async throws {
    var options = RPCOptions()
    options.initialBackoffMilliseconds = 5
    options.maximumBackoffMilliseconds = 10
    let members = try target.members(options: options)
    defer { for member in members { member.close() } }
    var goal = index
    if goal == 0 {
      for member in members { goal = max(goal, await member.state()?.appliedIndex ?? 0) }
    }
    let deadline = Loop.now + UInt64(max(0, timeout)) * 1_000_000_000
    for member in members {
      while await member.state()?.appliedIndex ?? 0 < goal {
        guard Loop.now < deadline else { throw ValidationError("Index \(goal) was not reached within \(timeout) s.") }
        try await loopSleep(milliseconds: 2)
      }
    }
    let reached = Loop.now
    var term: UInt64 = 0
    for member in members { term = max(term, await member.state()?.term ?? 0) }
    try printJSON(["index": goal, "nanoseconds": reached, "term": term])
  }
}
