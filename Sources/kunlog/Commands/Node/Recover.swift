import ArgumentParser
import CommandSupport
import Deployment
import FoundationEssentials
import Glibc
import ReplicationGroup

/// `kunlog meta recover`: the last resort when a majority of the meta nodes is permanently lost.
struct MetaRecover: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "recover",
    abstract: "Recover from one surviving meta node after a permanent loss of the majority. Runs offline.",
    discussion: """
      Stop the surviving node first. The command makes that node the only voting meta node. Changes that reached only \
      the lost nodes are lost, even if clients were told that they had committed. All changes in the surviving node's \
      log take effect, even those that were never confirmed to a client. If several nodes survive, run --dry-run on \
      each, and recover the node with the newest log. The newest log is the one whose last entry has the highest term \
      (election number); if the terms are equal, compare the entry numbers.
      Never start the lost nodes again. Afterwards, start this node as usual, and add new nodes with kunlog meta \
      member add.
      """)

  @OptionGroup var options: RecoveryOptions

  func run() async throws { try options.recover("meta", adding: "kunlog meta member add") }
}

/// `kunlog storage recover`: the same for a shard.
struct StorageRecover: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "recover",
    abstract: "Recover a shard from one surviving replica after a permanent loss of the majority. Runs offline.",
    discussion: """
      Stop the surviving node first. The shard loses the transactions that reached only the lost replicas. If such a \
      transaction also wrote to other shards, its changes on those shards stay committed. If several replicas survive, \
      run --dry-run on each, and recover the replica with the newest log. Afterwards, start this node as usual, add \
      new replicas, and create a new backup.
      """)

  @OptionGroup var options: RecoveryOptions

  func run() async throws { try options.recover("storage", adding: "kunlog storage add, or kunlog cluster apply") }
}

struct RecoveryOptions: ParsableArguments {
  @Option(
    name: .long, help: "The node's own data directory (in a quickstart cluster: the folder named after the node).")
  var data: String

  @Flag(name: .long, help: "Show the node's state, and change nothing.")
  var dryRun = false

  @Flag(name: .long, help: "Do not ask for confirmation.")
  var yes = false

  @Option(name: .long, help: "The operator's name to record in the metadata log (default: USER@HOST).")
  var principal: String?

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  func validate() throws {
    guard !json || yes || dryRun else {
      throw ValidationError("--json cannot ask for confirmation: add --yes or --dry-run.")
    }
  }

  func recover(_ role: String, adding: String) throws {
    let directory = ClusterDirectory(path: data).path
    let recovery: GroupRecovery
    do throws(RecoveryError) { recovery = try GroupRecovery(dataDirectory: directory, role: role) } catch {
      throw CommandFailure(description: error.description)
    }
    var report = RecoveryReport(recovery, data: directory)
    guard !recovery.isAlone else {
      recovery.cancel()
      throw CommandFailure(
        description: "Node \(recovery.nodeID) is the only member of its group: there is nothing to recover. Start it.")
    }
    if !json { say(report.text) }
    guard !dryRun, yes || isConfirmed(recovery) else {
      recovery.cancel()
      say(json ? report.json : "Nothing was changed.")
      return
    }
    do throws(RecoveryError) { try recovery.force(principal: principal ?? Self.operatorName) } catch {
      throw CommandFailure(description: error.description)
    }
    report.isDone = true
    say(
      json
        ? report.json
        : """
        Done: node \(recovery.nodeID) is the only voter, by entry \(recovery.forcedIndex) of term \(recovery.forcedTerm).
        Start it as before; it records this in the metadata log. Then add new nodes: \(adding).
        Never start the others again; delete their data directories.
        """)
  }

  private func say(_ text: String) { StandardStream.output.write(text + "\n") }

  private func isConfirmed(_ recovery: GroupRecovery) -> Bool {
    StandardStream.output.write("To go on, type the node's number (\(recovery.nodeID)): ")
    return readLine()?.trimmingCharacters(in: .whitespaces) == String(recovery.nodeID)
  }

  private static var operatorName: String {
    let environment = ProcessInfo.processInfo.environment
    let user = environment["SUDO_USER"] ?? environment["USER"] ?? "user \(getuid())"
    return "\(user)@\(ProcessInfo.processInfo.hostName)"
  }
}

/// What a recovery found and did.
struct RecoveryReport: Codable, Sendable {
  struct Node: Codable, Sendable {
    var id: UInt64
    var address: String
    var isVoter: Bool

    enum CodingKeys: String, CodingKey {
      case id, address
      case isVoter = "is_voter"
    }
  }

  var data: String
  var nodeID: UInt64
  /// The last entry durable on this node.
  var lastIndex: UInt64
  var lastTerm: UInt64
  /// The latest term known to the node; above `lastTerm` if an election followed the last entry.
  var term: UInt64
  /// The last entry known here to be committed.
  var committedAtLeast: UInt64
  /// The group's members, as far as this node knows.
  var members: [Node]
  /// What this log lost to damage; nil if nothing.
  var loss: String?
  var forcedIndex: UInt64
  var forcedTerm: UInt64
  /// Whether the node is now the only voter.
  var isDone = false

  enum CodingKeys: String, CodingKey {
    case data, members, loss, term
    case nodeID = "node_id"
    case lastIndex = "last_index"
    case lastTerm = "last_term"
    case committedAtLeast = "committed_at_least"
    case forcedIndex = "forced_index"
    case forcedTerm = "forced_term"
    case isDone = "is_done"
  }

  init(_ recovery: GroupRecovery, data: String) {
    self.data = data
    nodeID = recovery.nodeID
    lastIndex = recovery.last.index
    lastTerm = recovery.last.term
    term = recovery.term
    committedAtLeast = recovery.committedAtLeast
    members = recovery.members.map { Node(id: $0.member.id, address: $0.member.address, isVoter: $0.isVoter) }
    loss = recovery.loss
    forcedIndex = recovery.forcedIndex
    forcedTerm = recovery.forcedTerm
  }

  var json: String { JSONOutput.text(self) }

  /// For humans: what was found, and what may be lost.
  var text: String {
    let others = members.filter { $0.id != nodeID }.map {
      "node \($0.id) at \($0.address)\($0.isVoter ? "" : " (no voter)")"
    }
    var lines = [
      "Node \(nodeID) in \(data):",
      "  its log ends at entry \(lastIndex) of term \(lastTerm); the latest term that it knows is \(term)",
      "  of these, entries up to \(committedAtLeast) are known to be committed; what is after that may be or not",
      "  the group as it knows it: this node\(others.isEmpty ? "" : ", " + others.joined(separator: ", "))",
      "What may be lost: everything that the others have after entry \(lastIndex), although clients were told that it is done.",
      "What becomes true: entries up to \(lastIndex), although some may never have been acknowledged.",
    ]
    if let loss { lines.append("This log is damaged, and choosing it makes that final: \(loss)") }
    if !(members.first { $0.id == nodeID }?.isVoter ?? false) {
      lines.append("This node has no vote: a voter's log is the better choice where there is one.")
    }
    lines.append("Out for ever: \(others.isEmpty ? "nobody" : others.joined(separator: ", ")).")
    return lines.joined(separator: "\n")
  }
}
