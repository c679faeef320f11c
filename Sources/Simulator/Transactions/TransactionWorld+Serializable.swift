import Coordination
import Metadata

/// The check of a SERIALIZABLE transaction before it commits or prepares, as in the engine.
extension TransactionWorld {
  /// False: the transaction is refused, or `retry` is called once a rival has committed.
  func passesCheck(_ open: OpenTransaction, _ leader: ShardLeader, _ answer: ShardReply, retry: @escaping () -> Void)
    -> Bool
  {
    guard open.isSerializable else { return true }
    let rivals = leader.sealed.values.filter {
      $0.isSerializable && (open.hasRead(tabletWrittenBy: $0) || $0.hasRead(tabletWrittenBy: open))
        && !world.settings.shellMutants.contains(.ignoresRivals)
    }
    // Reads are not logged, so a transaction that an earlier leader has prepared may have read anything.
    let hasAdopted = leader.state.prepared.values.contains { leader.sealed[$0.name] == nil }
    // A prepared rival may wait for this transaction on another shard.
    guard !hasAdopted, rivals.allSatisfy(\.commitsAlone), readsHold(open, leader) else {
      history.failures[.serialization, default: 0] += 1
      ended(open.name, leader)
      answer(.failed(.serialization))
      return false
    }
    rivals.min { $0.name < $1.name }?.enders.append(retry)
    return rivals.isEmpty
  }

  private func readsHold(_ open: OpenTransaction, _ leader: ShardLeader) -> Bool {
    let state = leader.visibleState
    let areHere = open.checkedTablets.allSatisfy { tablet, epoch in
      state.tablets[tablet] != nil && !refuses(tablet, isWrite: true, leader)
        && leader.process.image.tablets[Cells.tabletID(tablet)]?.epoch == epoch
    }
    guard areHere else { return false }
    if let cells = open.checkedCells { return cells.allSatisfy { state.cell($0.key) == $0.value } }
    let snapshot = open.timestamp ?? .zero
    return open.checkedTablets.keys.allSatisfy { tablet in
      leader.shard.lastCommits[tablet] ?? .zero <= snapshot
        && !leader.shown.contains { $0.timestamp > snapshot && $0.prepared.tablets.contains(tablet) }
    }
  }
}
