/// Decisions that some participants may not have applied yet, and the past transactions of each coordinator, which are
/// never decided again.
///
/// Past transactions are those below a watermark, and ranges of resolved transactions above it. The watermark rises
/// when the ranges reach it, and with `settled`, when no participant will look up earlier ones any more.
package struct TransactionTable: Sendable, Equatable {
  /// The limit on open decisions of all coordinators.
  package static let maximumOpen = 65_536
  /// The limit on ranges above a coordinator's watermark.
  package static let maximumRanges = 1_024

  package var open: PersistentMap<GlobalTransactionID, OpenTransaction> = [:]
  package var coordinators: PersistentMap<NodeID, CoordinatorHistory> = [:]
  /// What undecided transactions define.
  package var definitions: PersistentMap<GlobalTransactionID, TransactionDefinitions> = [:]

  package init() {}

  /// Whether it was resolved, or is below its coordinator's watermark: it can no longer be decided unless it is open.
  package func isPast(_ id: GlobalTransactionID) -> Bool { coordinators[id.coordinator]?.isPast(id) ?? false }

  mutating func apply(_ event: TransactionEvent, at recordIndex: UInt64) {
    switch event {
    case .decided(let id, let outcome, let participants):
      definitions[id] = nil
      guard open[id] == nil, !isPast(id) else { return }
      open[id] = OpenTransaction(outcome: outcome, participants: participants, index: recordIndex)
      coordinators[id.coordinator, default: CoordinatorHistory()].began(id.incarnation)
    case .resolved(let id):
      open[id] = nil
      coordinators[id.coordinator, default: CoordinatorHistory()].resolved(id)
    case .settled(let before): coordinators[before.coordinator, default: CoordinatorHistory()].settled(before)
    case .definitionsAdded(let id, let events):
      definitions[id, default: TransactionDefinitions()].add(events, at: recordIndex)
    case .definitionsUndone(let id, let index): definitions[id]?.undo(after: index)
    }
  }
}

/// The past transactions of a coordinator.
package struct CoordinatorHistory: Sendable, Hashable {
  /// Resolved transactions of one incarnation, first and last inclusive.
  package struct Range: Sendable, Hashable {
    package var incarnation: UInt64
    package var first: UInt64
    package var last: UInt64
    package init(incarnation: UInt64, first: UInt64, last: UInt64) {
      self.incarnation = incarnation
      self.first = first
      self.last = last
    }
  }

  /// The highest known incarnation: earlier ones can only abort.
  package private(set) var incarnation: UInt64
  /// Everything before this one (by incarnation, then sequence) is past.
  package private(set) var settledIncarnation: UInt64
  package private(set) var settledSequence: UInt64
  /// Above the watermark; ascending, neither overlapping nor adjacent.
  package private(set) var ranges: [Range]

  package init(
    incarnation: UInt64 = 0, settledIncarnation: UInt64 = 0, settledSequence: UInt64 = 1, ranges: [Range] = []
  ) {
    self.incarnation = incarnation
    self.settledIncarnation = settledIncarnation
    self.settledSequence = settledSequence
    self.ranges = ranges
  }

  package func isPast(_ id: GlobalTransactionID) -> Bool {
    if isSettled(id.incarnation, id.sequence) { return true }
    let position = position(id)
    return position > 0 && contains(ranges[position - 1], id)
  }

  /// Whether resolving this transaction would create a new range.
  package func beginsRange(_ id: GlobalTransactionID) -> Bool {
    var copy = self
    copy.resolved(id)
    return copy.ranges.count > ranges.count
  }

  mutating func began(_ incarnation: UInt64) { self.incarnation = max(self.incarnation, incarnation) }

  mutating func resolved(_ id: GlobalTransactionID) {
    guard !isPast(id) else { return }
    began(id.incarnation)
    let position = position(id)
    let joinsLeft =
      position > 0 && ranges[position - 1].incarnation == id.incarnation
      && ranges[position - 1].last == id.sequence &- 1
    let joinsRight =
      position < ranges.count && ranges[position].incarnation == id.incarnation
      && ranges[position].first == id.sequence &+ 1
    switch (joinsLeft, joinsRight) {
    case (true, true):
      ranges[position - 1].last = ranges[position].last
      ranges.remove(at: position)
    case (true, false): ranges[position - 1].last = id.sequence
    case (false, true): ranges[position].first = id.sequence
    case (false, false):
      ranges.insert(Range(incarnation: id.incarnation, first: id.sequence, last: id.sequence), at: position)
    }
    raise()
  }

  mutating func settled(_ before: GlobalTransactionID) {
    began(before.incarnation)
    guard (before.incarnation, before.sequence) > (settledIncarnation, settledSequence) else { return }
    settledIncarnation = before.incarnation
    settledSequence = before.sequence
    let settled = (settledIncarnation, settledSequence)
    ranges.removeAll { ($0.incarnation, $0.last) < settled }
    raise()
  }

  private func isSettled(_ incarnation: UInt64, _ sequence: UInt64) -> Bool {
    (incarnation, sequence) < (settledIncarnation, settledSequence)
  }

  /// Moves the watermark past the first range if it has reached it.
  private mutating func raise() {
    guard let first = ranges.first, first.incarnation == settledIncarnation, first.first <= settledSequence,
      first.last < .max
    else { return }
    settledSequence = first.last + 1
    ranges.removeFirst()
  }

  /// The number of ranges that start at or before it.
  private func position(_ id: GlobalTransactionID) -> Int {
    var (low, high) = (0, ranges.count)
    while low < high {
      let middle = (low + high) / 2
      if (ranges[middle].incarnation, ranges[middle].first) <= (id.incarnation, id.sequence) {
        low = middle + 1
      } else {
        high = middle
      }
    }
    return low
  }

  private func contains(_ range: Range, _ id: GlobalTransactionID) -> Bool {
    range.incarnation == id.incarnation && range.first <= id.sequence && id.sequence <= range.last
  }
}

extension TransactionTable {
  /// The events that lead from an older table to this one.
  func events(since older: Self) -> [Event] {
    var events: [Event] = []
    for id in older.open.keys.sorted() where open[id] == nil {
      events.append(.transaction(.resolved(id)))
    }
    for (id, decision) in open.sorted(by: { $0.key < $1.key })
    where older.open[id] == nil {
      events.append(.transaction(.decided(id, decision.outcome, participants: decision.participants)))
    }
    for id in older.definitions.keys.sorted()
    where definitions[id] != older.definitions[id] {
      events.append(.transaction(.definitionsUndone(id, after: 0)))
    }
    for (id, definitions) in definitions.sorted(by: { $0.key < $1.key })
    where older.definitions[id] != definitions {
      events += definitions.steps.map { .transaction(.definitionsAdded(id, $0.events)) }
    }
    for (id, coordinator) in coordinators.sorted(by: { $0.key < $1.key }) {
      let before = GlobalTransactionID(
        coordinator: id, incarnation: coordinator.settledIncarnation, sequence: coordinator.settledSequence)
      let old = older.coordinators[id] ?? CoordinatorHistory()
      if (old.settledIncarnation, old.settledSequence) != (before.incarnation, before.sequence) {
        events.append(.transaction(.settled(before: before)))
      }
    }
    return events
  }
}

/// Events about transactions (transaction.proto). Since feature level 3.
package enum TransactionEvent: Sendable, Hashable {
  /// The first decision in the log is final. Participants are ascending.
  case decided(GlobalTransactionID, TransactionOutcome, participants: [ShardID])
  /// Every participant has finished: the image forgets the decision.
  case resolved(GlobalTransactionID)
  /// No transaction of that coordinator before this one will be looked up any more.
  case settled(before: GlobalTransactionID)
  /// Definitions that take effect with the transaction's commit (`TransactionDefinitions`). Since feature level 7.
  case definitionsAdded(GlobalTransactionID, [Event])
  /// ROLLBACK TO SAVEPOINT: definitions in records after this one are void. Since feature level 7.
  case definitionsUndone(GlobalTransactionID, after: UInt64)

  var header: EventHeader {
    switch self {
    case .decided: EventHeader(.transactionDecided, since: FeatureLevel.coordination)
    case .resolved: EventHeader(.transactionResolved, since: FeatureLevel.coordination)
    case .settled: EventHeader(.transactionsSettled, since: FeatureLevel.coordination)
    case .definitionsAdded:
      EventHeader(.definitionsAdded, since: FeatureLevel.definitions, concernsTablets: true)
    case .definitionsUndone: EventHeader(.definitionsUndone, since: FeatureLevel.definitions)
    }
  }

  var effect: EventEffect {
    switch self {
    case .decided(let id, _, let participants): .concerns([.node(id.coordinator)] + participants.map { .shard($0) })
    case .resolved(let id), .settled(let id), .definitionsUndone(let id, _): .concerns([.node(id.coordinator)])
    case .definitionsAdded(let id, let events): .concerns([.node(id.coordinator)] + events.flatMap(\.subjects))
    }
  }

  /// One line for people.
  package func text(_ names: some EventNames) -> String {
    switch self {
    case .decided(let id, let outcome, let participants):
      "\(id) \(outcome)"
        + (participants.isEmpty ? "" : ", shards \(participants.map(\.description).joined(separator: ", "))")
    case .resolved(let id): "\(id)"
    case .definitionsAdded(let id, let events):
      "\(id), in effect only if it commits: \(events.map(\.kind).joined(separator: ", "))"
    case .definitionsUndone(let id, let index): "\(id) rolled back to its savepoint at record \(index)"
    case .settled(let before):
      "node \(before.coordinator): all before incarnation \(before.incarnation), sequence \(before.sequence)"
    }
  }
}

/// Commands about transactions (transaction.proto).
package enum TransactionCommand: Sendable, Hashable {
  /// The answer is the final decision.
  case decide(GlobalTransactionID, TransactionOutcome, participants: [ShardID])
  case resolve(GlobalTransactionID)
  case settle(before: GlobalTransactionID)
  /// Definitions that take effect with the transaction's commit.
  case addDefinitions(GlobalTransactionID, [Command])
  /// Voids the definitions in records after this one.
  case undoDefinitions(GlobalTransactionID, after: UInt64)

  var header: CommandHeader {
    switch self {
    case .decide: CommandHeader(.decideTransaction, always: [.manager, .admin, .operator], own: [.compute, .storage])
    case .resolve: CommandHeader(.resolveTransaction, always: [.manager, .admin, .operator], own: .compute)
    case .settle: CommandHeader(.settleTransactions, always: [.manager, .admin, .operator], own: .compute)
    case .addDefinitions: CommandHeader(.addDefinitions, always: .admin, own: .compute)
    case .undoDefinitions: CommandHeader(.undoDefinitions, always: .admin, own: .compute)
    }
  }
}
