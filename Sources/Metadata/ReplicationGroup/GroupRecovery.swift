import EventLoop
import Metadata
import Raft
import Replica
import SegmentedLog

/// The data directory of a stopped meta or storage node, which is to go on alone. Blocks: for commands only.
package final class GroupRecovery {
  /// The node's id.
  package let nodeID: UInt64
  /// The last durable entry.
  package let last: LogPosition
  /// The node's current term.
  package let term: UInt64
  /// The last entry known to be committed: the snapshot's. There may be more.
  package let committedAtLeast: UInt64
  /// The members according to this log, and which of them vote.
  package let members: [(member: Member, isVoter: Bool)]
  /// What the log has lost through damage; nil: nothing.
  package let loss: String?
  /// The entry that will make the node the only voter.
  package let forcedIndex: UInt64
  /// Its term.
  package let forcedTerm: UInt64

  private let dataDirectory: String
  private let lock: DirectoryLock
  private let log: ForcedRecovery
  private let forced: ForcedConfiguration
  private let earlier: QuorumRecovery?

  /// Opens the directory.
  /// - Throws: if it contains no log of such a node, or a process uses it.
  package init(dataDirectory: String, role: String) throws(RecoveryError) {
    let folder = role == "meta" ? "metadata" : "log"
    self.dataDirectory = dataDirectory
    guard FileSystem.isDirectory("\(dataDirectory)/\(folder)/log") else {
      throw RecoveryError(
        description:
          "\(dataDirectory) is not the data directory of a \(role) node: it contains no \(folder)/log. "
          + "Name the one that the node is started with (kunlog \(role) --data)")
    }
    do {
      lock = try DirectoryLock(dataDirectory)
      log = try ForcedRecovery(dataDirectory: "\(dataDirectory)/\(folder)")
    } catch { throw RecoveryError(description: "\(error)") }
    guard let forced = log.forced else {
      throw RecoveryError(
        description:
          "node \(log.identity.nodeID) in \(dataDirectory) belongs to no group: it was never added to one, or was "
          + "removed. Nothing can be recovered from it; use another survivor")
    }
    // An unreadable one is replaced.
    earlier = try? QuorumRecovery.read(dataDirectory)
    self.forced = forced
    nodeID = log.identity.nodeID
    last = log.recovered.terms.lastPosition
    term = log.recovered.hardState.term
    committedAtLeast = log.recovered.snapshot.index
    members = forced.before.members.map { ($0, forced.before.isVoter($0.id)) }
    loss = log.loss?.description
    forcedIndex = forced.entry.index
    forcedTerm = forced.entry.term
  }

  /// Whether the node is already the only voter.
  package var isAlone: Bool { forced.before.voters == [nodeID] && !forced.before.isJoint && members.count == 1 }

  /// Makes this node the only voter.
  package func force(principal: String) throws(RecoveryError) {
    var former = Set(earlier?.formerMembers ?? [])
    for member in earlier?.members ?? [] where member.id != nodeID { former.insert(member.id) }
    let recovery = QuorumRecovery(
      index: forced.entry.index, term: forced.entry.term, principal: principal,
      timeMicroseconds: Loop.wallClockMicroseconds(), last: last, members: forced.before.members,
      formerMembers: former.sorted())
    // First: a node that continues alone must know from the start which members to ignore. Without the entry it has no
    // effect.
    try recovery.write(dataDirectory)
    do throws(LogStoreError) {
      try log.force(forced)
      try log.close()
    } catch { throw RecoveryError(description: "\(error)") }
  }

  /// Leaves everything unchanged.
  package func cancel() { try? log.close() }
}
