import Coordination
import Metadata

/// Snapshots as timestamps, with wall clocks that are up to two seconds apart and jump.
extension TransactionWorld {
  func now(_ leader: ShardLeader) -> Timestamp {
    if leader.skewMicroseconds == 0 || chance.below(8) == 0 { leader.skewMicroseconds = 1 + chance.below(2_000_000) }
    return Timestamp(metadataIndex: leader.metadataIndex, microseconds: world.now + leader.skewMicroseconds)
  }

  func answerClockQuestion(proposal: Timestamp?, _ leader: ShardLeader, _ answer: @escaping ShardReply) {
    confirm(leader) { isLeading in
      guard isLeading, leader.isServing else { return answer(.notLeader(nil)) }
      self.wait(leader, { .settle(leader.participant.unsettledTablets, $0) }) { _ in
        guard leader.isServing else { return answer(.notLeader(nil)) }
        if let proposal { leader.clock.observe(proposal) } else { _ = leader.clock.advance(to: self.now(leader)) }
        answer(.term(leader.term))
      }
    }
  }

  /// Waits for the commits that the snapshot covers, then reads or writes.
  func run(
    _ statement: ShardStatement, at timestamp: Timestamp, _ open: OpenTransaction, _ leader: ShardLeader,
    _ reply: @escaping ShardReply
  ) {
    guard leader.isServing else { return reply(.notLeader(nil)) }
    guard leader.clock.serves(timestamp, askedIn: statement.askedTerm) else { return reply(.failed(.serialization)) }
    let tablets = statement.epochs.keys.sorted().map { Cells.tabletID($0) }
    guard leader.clock.close(tablets, at: timestamp) == nil else {
      return after(1_000, leader.process) { self.run(statement, at: timestamp, open, leader, reply) }
    }
    wait(leader, { .settle(tablets, $0) }) { _ in
      guard leader.isServing else { return reply(.notLeader(nil)) }
      if let stale = self.staleRoute(statement, leader) { return reply(stale) }
      guard open.sequence == statement.sequence else { return reply(.failed(.lost)) }
      if statement.isGuess, statement.epochs.keys.contains(where: { leader.lastCommit(of: $0) > timestamp }) {
        return reply(.failed(.serialization))
      }
      if open.isRepeatableRead { open.timestamp = timestamp }
      if let write = statement.write { return self.write(write, statement.sequence, open, leader, reply) }
      let cells = statement.reads.compactMap { cell -> Cell? in
        let tablet = Cells.tablet(cell)
        let state =
          statement.former.contains(tablet) ? leader.departures[tablet]?[statement.epochs[tablet]!] : leader.state
        return open.written(cell) ?? state.map { leader.value(of: cell, in: $0, at: timestamp) }
      }
      open.noteReads(of: statement, cells)
      reply(cells.count == statement.reads.count ? .cells(cells) : .failed(.serialization))
    }
  }

  /// Whether a commit that a REPEATABLE READ transaction does not see has changed the cell.
  func hasChanged(_ cell: Int, since open: OpenTransaction, _ leader: ShardLeader) -> Bool {
    if let timestamp = open.timestamp {
      if let shown = leader.shownValues(of: cell).last { return shown.timestamp > timestamp }
      return leader.shard.commits[cell]?.last.map { $0.timestamp > timestamp && $0.index > leader.copiedIndex } ?? false
    }
    guard open.isRepeatableRead, let snapshot = open.snapshot else { return false }
    return leader.visibleState.versions[Cells.tablet(cell)] ?? 0 > snapshot.index
  }
}

extension ShardLeader {
  /// The last record of the metadata log that it knows of.
  var metadataIndex: UInt64 { max(process.image.index, state.decisionIndex) }

  func keepDeparting(_ tablet: Int) {
    guard let route = process.image.tablets[Cells.tabletID(tablet)], route.shardID == shard.id else { return }
    departures[tablet, default: [:]][route.epoch] = state
  }

  func lastCommit(of tablet: Int) -> Timestamp {
    let ahead = shown.filter { $0.prepared.writes.contains { Cells.tablet($0.cell) == tablet } }
    return ahead.map(\.timestamp).reduce(shard.lastCommits[tablet] ?? .zero, max)
  }

  func shownValues(of cell: Int) -> [(value: Cell, timestamp: Timestamp)] {
    shown.flatMap { commit in commit.prepared.writes.filter { $0.cell == cell }.map { ($0.value, commit.timestamp) } }
  }

  /// Undoes the commits in a state that are later than the timestamp, as far as it knows them.
  func value(of cell: Int, in state: SimulatedShard.State, at timestamp: Timestamp) -> Cell {
    if let shown = shownValues(of: cell).last(where: { $0.timestamp <= timestamp }) { return shown.value }
    return shard.commits[cell]?.first { $0.timestamp > timestamp && $0.index > copiedIndex && $0.index <= state.index }?
      .before
      ?? state.cell(cell)
  }
}

extension SimulatedShard {
  /// Call it before a commit is applied.
  func note(_ writes: [(cell: Int, value: Cell)], at timestamp: Timestamp) {
    for (cell, _) in writes { commits[cell, default: []].append((timestamp, state.index, state.cell(cell))) }
    for tablet in writes.map({ Cells.tablet($0.cell) }) {
      lastCommits[tablet] = max(timestamp, lastCommits[tablet] ?? .zero)
    }
  }
}
