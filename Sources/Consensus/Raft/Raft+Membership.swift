/// Membership changes (Raft paper, section 6; thesis, chapter 4) and leadership transfer (thesis, section 3.10).
///
/// A configuration takes effect once it is in the log. A change waits until the last one that changed the quorums, and
/// an entry of the leader's own term, are committed. Without the latter, two leaders could each change one voter and
/// end up with disjoint quorums.
struct Transfer: Sendable {
  var target: NodeID
  var deadline: UInt64
  var reason: LeadershipLoss
}

extension Raft {
  mutating func changeMembership(_ changes: [MembershipChange]) {
    guard role == .leader else { return effects.append(.refused(.notLeader(leaderID))) }
    guard transfer == nil else { return effects.append(.refused(.transferring)) }
    let isPending = commitIndex < firstIndexOfTerm || configurations.quorumIndex > commitIndex
    guard !isPending || options.mutants.contains(.changesMembersAtOnce), !configuration.isJoint else {
      return effects.append(.refused(.membershipChangePending))
    }
    for case .promote(let learner) in changes {
      let matchIndex = slot(of: learner).map { progress[$0].matchIndex } ?? 0
      guard matchIndex >= configurationIndex, matchIndex + options.promotionLagEntries >= terms.lastIndex else {
        return effects.append(.refused(.notCaughtUp(learner)))
      }
    }
    do {
      let index = appendConfiguration(try configuration.applying(changes))
      effects.append(.accepted(firstIndex: index, count: 1, term: hardState.term))
    } catch {
      effects.append(.refused(.membership(error)))
    }
  }

  @discardableResult
  mutating func appendConfiguration(_ members: Configuration) -> UInt64 {
    let index = append(.configuration, members.encoded())
    configurations.append(members, at: index)
    alignProgress()
    effects.append(.membersChanged(members, index: index))
    return index
  }

  /// After a commit: leaves a joint configuration, or hands over if this node is no longer a voter.
  mutating func continueMembershipChange() {
    guard configurationIndex <= commitIndex else { return }
    if configuration.isJoint {
      appendConfiguration(configuration.leavingJoint)
    } else if !configuration.isVoter(id), transfer == nil {
      // The others must learn from this leader that the change is committed, before it steps down.
      writeUnflushed()
      for slot in progress.indices { replicate(to: slot) }
      guard let target = furthestVoter else { return stepDown(.removed) }
      startTransfer(to: target, .removed)
    }
  }

  mutating func startTransfer(to target: NodeID, _ reason: LeadershipLoss) {
    transfer = Transfer(target: target, deadline: now + electionTimeoutMilliseconds, reason: reason)
    lease.isGivenUp = true
    isReplicationDue = true
    continueTransfer()
  }

  /// Tells the target to campaign once it has the whole log. A leader that leaves the group then steps down.
  mutating func continueTransfer() {
    guard let transfer, let slot = slot(of: transfer.target), progress[slot].matchIndex == terms.lastIndex else {
      return
    }
    send(.timeoutNow, to: transfer.target)
    if !configuration.isVoter(id) { stepDown(.removed) }
  }

  /// The target did not take over in time.
  mutating func abandonTransfer() {
    if let transfer { effects.append(.transferAbandoned(to: transfer.target)) }
    transfer = nil
    if !configuration.isVoter(id), configurationIndex <= commitIndex {
      stepDown(.removed)
    }
  }

  mutating func transferLeadership(to wanted: NodeID) {
    guard role == .leader else { return effects.append(.refused(.notLeader(leaderID))) }
    let target = wanted == 0 ? furthestVoter : wanted
    guard let target, target != id, configuration.voters.contains(target), slot(of: target) != nil else {
      return effects.append(.refused(.membership(.notMember(wanted))))
    }
    startTransfer(to: target, .transfer)
  }

  /// Steps down at once; tells the most up-to-date voter to take over without waiting for a timeout.
  mutating func handOver(_ reason: LeadershipLoss) {
    if let target = furthestVoter { send(.timeoutNow, to: target) }
    stepDown(reason)
  }

  private var furthestVoter: NodeID? {
    var best: Progress?
    for candidate in progress where candidate.isConnected && configuration.voters.contains(candidate.id) {
      if candidate.matchIndex > best?.matchIndex ?? 0 { best = candidate }
    }
    return best?.id
  }
}
