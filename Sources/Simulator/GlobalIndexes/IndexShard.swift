import Coordination
import Metadata
import Plans
import SQLTypes

/// A row, an entry or a key: small integers and NULL.
typealias IndexRow = [StoredValue]
/// Without a row, it deletes the key.
typealias IndexWrite = (tablet: TabletTarget, key: IndexRow, row: IndexRow?)

/// A shard of the `IndexWorld`. A request that has to wait is repeated by its sender.
final class IndexShard {
  enum Outcome { case done, waits, fails }

  private unowned let world: IndexWorld
  var deafUntil: UInt64 = 0
  private var image: Image
  /// Of its piece of the table.
  private var definitionIndex: UInt64
  /// By tablet and key, each with the index of its decision.
  private var versions: [TabletID: [IndexRow: [(index: UInt64, row: IndexRow?)]]] = [:]
  private var prepared: [GlobalTransactionID: (name: TransactionName, shards: [ShardID], writes: [IndexWrite])] = [:]
  // A new leader has none of the following.
  private(set) var open: [TransactionName: [IndexWrite]] = [:]
  private var locks = LockTable()
  private var participant = CommitParticipant(patienceMilliseconds: 1000, decisionIndex: 0)

  init(_ world: IndexWorld) {
    (self.world, image) = (world, world.image)
    definitionIndex = world.image.tables[world.tableID]?.definitionIndex ?? 0
  }

  func tick() {
    if deafUntil <= world.nowMilliseconds { image = world.image }
    step(.metadata(image.transactions))
    step(.tick)
  }

  func failOver() {
    (open, locks) = ([:], LockTable())
    participant = CommitParticipant(patienceMilliseconds: 1000, decisionIndex: 0)
    for (id, transaction) in prepared {
      for write in transaction.writes { _ = lock([write.key], of: write.tablet, .update, transaction.name) }
      announce(id)
    }
  }

  // MARK: Statements

  /// Whether a request that was planned for this definition of the tablet may run now.
  func admit(_ tablet: TabletTarget, _ name: TransactionName) -> Outcome {
    open[name] = open[name] ?? []
    guard let table = image.tables[tablet.tableID] else {
      return tablet.tabletID < image.nextTabletID ? .fails : .waits
    }
    if !table.isEntryTable {
      let owner = LockTable.Owner.schemaChange(tablet.tabletID)
      if definitionIndex < table.definitionIndex, take(tablet, .exclusive, owner) {
        definitionIndex = table.definitionIndex
        _ = locks.release(tablet.tabletID, by: owner)
      }
      if tablet.definitionIndex > definitionIndex { return .waits }
      if tablet.definitionIndex < definitionIndex, world.options.mutant != .acceptsOldPlans { return .fails }
    }
    return participant.isUnsettled([tablet.tabletID]) ? .waits : .done
  }

  /// By key, with the transaction's own writes.
  func rows(of tablet: TabletTarget, _ name: TransactionName, at index: UInt64 = .max) -> [IndexRow: IndexRow] {
    var rows = versions[tablet.tabletID, default: [:]].compactMapValues { $0.last { $0.index <= index }?.row }
    for write in open[name] ?? [] where write.tablet.tabletID == tablet.tabletID { rows[write.key] = write.row }
    return rows
  }

  func lock(_ keys: [IndexRow], of tablet: TabletTarget, _ strength: RowLockStrength, _ name: TransactionName) -> Bool {
    let rows = keys.map { LockTable.Row($0.map { UInt8($0.integerValue ?? 0) }, strength) }
    return take(tablet, strength == .share ? .locksRows : .shared, .transaction(name))
      && (try? locks.takeRows(tablet.tabletID, rows, for: .transaction(name)).get()) != nil
  }

  private func take(_ tablet: TabletTarget, _ mode: LockTable.Mode, _ owner: LockTable.Owner) -> Bool {
    let answer = locks.acquire(tablet.tabletID, mode, for: owner, now: 0)
    if case .waits(let ticket) = answer { _ = locks.cancel(ticket) }
    return answer == .granted
  }

  func write(_ write: IndexWrite, _ name: TransactionName) -> Outcome {
    guard lock([write.key], of: write.tablet, .update, name) else { return .waits }
    world.tell("\(name) writes \(write.row ?? []) at \(write.key) of tablet \(write.tablet.tabletID)")
    open[name]?.append(write)
    return .done
  }

  // MARK: Commits

  /// Whether it has writes; nil if the transaction's locks were lost with a leader.
  func prepare(_ name: TransactionName, as id: GlobalTransactionID, among shards: [ShardID]) -> Bool? {
    guard let writes = open[name] else { return nil }
    if writes.isEmpty {
      release(name)
    } else if prepared.updateValue((name, shards, writes), forKey: id) == nil {
      world.checker.undecided[id, default: []] += writes
      announce(id)
    }
    return !writes.isEmpty
  }

  /// Ends a transaction unless it is prepared.
  func release(_ name: TransactionName) {
    guard !prepared.values.contains(where: { $0.name == name }) else { return }
    open[name] = nil
    for tablet in locks.holdings[name]?.tablets ?? [] { _ = locks.release(tablet, by: .transaction(name)) }
  }

  private func announce(_ id: GlobalTransactionID) {
    guard let (_, shards, writes) = prepared[id] else { return }
    step(.prepared(id, participants: shards, tablets: Set(writes.map(\.tablet.tabletID))))
  }

  func step(_ input: CommitParticipant.Input) {
    for effect in participant.step(input, now: world.nowMilliseconds) {
      switch effect {
      case .askToAbort(let id, let shards):
        world.result.transactions.doubts += 1
        world.requestDecision(id, .abort, shards)
      case .finish(let id, let outcome, let index):
        guard let (name, _, writes) = prepared.removeValue(forKey: id) else { continue }
        for (tablet, key, row) in writes where outcome == .commit {
          versions[tablet.tabletID, default: [:]][key, default: []].append((index, row))
        }
        release(name)
        step(.finished(id, decisionIndex: index))
      default: break
      }
    }
  }
}
