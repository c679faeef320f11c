/// Ties members to their disks. A vote and an acknowledgement are promises kept on a disk: a member whose disk was
/// replaced (blank, swapped) has forgotten them and must not act under the old id (KAFKA-14077).
///
/// So the configuration records each member's disk when a leader first hears from it. Votes and acknowledgements from
/// another disk are not counted, and a node recorded with another disk neither votes nor campaigns. A leader's messages
/// are accepted from any disk: a node that is catching up may only know an old configuration.
extension Raft {
  /// Whether the configuration records another disk for this node.
  package var isForeignDisk: Bool {
    guard disk != 0, let recorded = configuration.disk(of: id), recorded != 0,
      !options.mutants.contains(.trustsAnyDisk)
    else { return false }
    return recorded != disk
  }

  /// Whether to process the message. False for promises from another disk than the member's, and for answers from
  /// non-members: a removed member that campaigned on its own must not depose a leader by its term (etcd #13196). Notes
  /// disks that are not recorded yet.
  mutating func isHeard(_ message: Message) -> Bool {
    guard let recorded = configuration.disk(of: message.from) else { return !message.body.isAnswer }
    guard recorded != message.fromDisk, !options.mutants.contains(.trustsAnyDisk) else { return true }
    guard recorded != 0 else {
      observedDisks[message.from] = message.fromDisk
      if role == .leader { recordDisks() }
      return true
    }
    if message.body.isFromLeader { return true }
    if reportedDisks[message.from] != message.fromDisk {
      reportedDisks[message.from] = message.fromDisk
      effects.append(.peerFault(from: message.from, "its disk is another one than that with which it joined"))
    }
    if role == .leader { send(.foreignDisk(recorded: recorded), to: message.from) }
    return false
  }

  /// As leader: records newly learned disks in the configuration. Quorums do not change, so this need not wait for
  /// other changes to commit.
  mutating func recordDisks() {
    if disk != 0 { observedDisks[id] = disk }
    let recorded = configuration.recording(observedDisks)
    observedDisks = [:]
    if recorded != configuration { appendConfiguration(recorded) }
  }
}

extension Message.Body {
  /// Whether only a leader sends it.
  var isFromLeader: Bool {
    switch self {
    case .appendRequest, .heartbeatRequest, .leaseRequest, .restOffer, .commitAdvanced, .timeoutNow, .promiseRecalled,
      .promiseAnswer, .readIndexResponse, .foreignDisk:
      return true
    case .preVoteRequest, .preVoteResponse, .voteRequest, .voteResponse, .appendAccepted, .appendRejected,
      .heartbeatResponse, .leaseGranted, .restAgreed, .promiseKept, .promiseQuestion, .readIndexRequest:
      return false
    }
  }

  /// Whether it answers a leader or a candidate and may count towards a quorum.
  fileprivate var isAnswer: Bool {
    switch self {
    case .preVoteResponse, .voteResponse, .appendAccepted, .appendRejected, .heartbeatResponse, .leaseGranted,
      .restAgreed, .promiseKept:
      return true
    case .preVoteRequest, .voteRequest, .appendRequest, .heartbeatRequest, .leaseRequest, .commitAdvanced, .timeoutNow,
      .restOffer, .promiseRecalled, .promiseQuestion, .promiseAnswer, .readIndexRequest, .readIndexResponse,
      .foreignDisk:
      return false
    }
  }
}
