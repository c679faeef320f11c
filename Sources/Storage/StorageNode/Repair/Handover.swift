import EventLoop
import Logging
import Metadata
import Replica
import StorageEngine

/// Keeps the leadership with replicas that can serve. Raft only compares logs, so it may elect one that wants tablets,
/// or that is still busy with a slow entry, such as an index that it has to build again.
@LoopActor
final class Handover {
  /// How long a new leader may take to apply its log before the others are asked.
  private static let patienceMilliseconds = 1000

  private let others: OtherReplicas
  private let logger: Logger
  private var watch: Task<Void, Never>?
  private var service: StorageService { others.service }
  private var replica: Replica<ShardStateMachine> { others.replica }
  private var isBehind: Bool { replica.status.role == .leader && !service.machine.isLeader }

  init(_ others: OtherReplicas, logger: Logger) {
    (self.others, self.logger) = (others, logger)
    replica.onChange = { [weak self] _ in self?.watchIfBehind() }
  }

  func stop() {
    replica.onChange = nil
    watch?.cancel()
  }

  private func watchIfBehind() {
    watch?.cancel()
    guard isBehind else { return }
    watch = LoopActor.start { [self] in
      while (try? await loopSleep(milliseconds: Self.patienceMilliseconds)) != nil, isBehind { await attempt() }
    }
  }

  /// Hands over to a voter that is better off. Returns whether this replica no longer leads.
  @discardableResult
  func attempt() async -> Bool {
    guard replica.status.role == .leader else { return true }
    for member in others.members where member.isVoter {
      guard let status = await others.status(of: NodeID(rawValue: member.id)), let reason = advantage(of: status)
      else { continue }
      logger.notice("hands over to \(others.name(status.nodeID)), which \(reason)")
      if service.machine.isLeader { _ = await service.drain(seconds: 1) }
      defer { service.holds = .nothing }
      if (try? await replica.transferLeadership(to: member.id)) != nil { return true }
    }
    return false
  }

  private func advantage(of other: StorageStatus) -> String? {
    let wanted = service.engine.wantedTablets
    if wanted.isStrictSuperset(of: other.wantedTablets) { return "has tablets that this replica lacks" }
    let commit = replica.status.commitIndex
    guard isBehind, wanted.isSuperset(of: other.wantedTablets), service.effectiveIndex < commit,
      other.effectiveIndex >= commit
    else { return nil }
    return "has applied the whole log"
  }

  /// See `GroupAdmin.objection`.
  func objection(to id: NodeID, isLearner: Bool) async -> String? {
    guard service.engine.isDurable else { return nil }
    let name = others.name(id)
    guard let status = await others.status(of: id) else { return isLearner ? "\(name) does not answer" : nil }
    // It may have acknowledged a snapshot whose list of tablets it has not read yet.
    guard !isLearner || status.appliedIndex + 1 >= replica.status.firstIndex else { return "\(name) is catching up" }
    let count = status.wantedTablets.count { !service.engine.wantedTablets.contains($0) }
    return count == 0 ? nil : "\(name) still has to fetch \(count) of \(status.tablets) tablets"
  }
}
