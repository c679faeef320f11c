import Coordination
import Metadata
import SQLTypes

/// `AdvisoryLockKeeper` and the engine's locks, for one leadership.
final class ModelAdvisoryLockKeeper {
  enum Request {
    case take(AdvisoryHolds.Lock, waits: Bool)
    case release([[UInt8]])
  }

  private static let tablet = TabletID(rawValue: .max)

  private unowned let replica: ModelReplica
  private(set) var owners: AdvisoryOwners
  private var table = LockTable()
  /// The waits that have not ended.
  private var replies: [LockTable.Ticket: ModelReplica.Reply] = [:]

  init(_ replica: ModelReplica) { (self.replica, owners) = (replica, AdvisoryOwners(mutants: replica.world.mutants)) }

  var hasLocks: Bool { table.lockedRows(of: Self.tablet).values.contains { !$0.isEmpty } }

  func run(
    _ request: Request, for owner: TransactionName, epoch: UInt64, sequence: UInt64, reply: @escaping ModelReplica.Reply
  ) {
    guard replica.term != nil else { return reply(nil) }
    guard !replica.gate.roster.hasEnded(epoch) else { return reply(.fenced) }
    switch owners.admit(owner, epoch: epoch, sequence: sequence) {
    case .admitted: stopWait(of: owner)
    case .overtaken: return
    case .unrestored: return reply(.unrestored)
    }
    guard replica.leadsStill else { return reply(nil) }
    switch request {
    case .release(let names):
      grant(table.releaseRows(Self.tablet, Set(names), by: .transaction(owner)))
      reply(.done)
    case .take(let lock, let waits):
      switch acquire(lock, for: owner, waits: waits) {
      case .granted:
        replica.world.checker.checkKnown(lock, to: owner)
        replica.world.faults.aimAtGrant()
        reply(.done)
      case .waits(let ticket) where waits: replies[ticket] = reply
      case .waits, .deadlock, .fenced: reply(waits ? .refused : .held)
      }
    }
  }

  func restore(_ holders: [AdvisoryHolder]) {
    guard !owners.isRestored else { return }
    replica.world.tell("node \(replica.machine) restores \(holders)")
    for holder in holders {
      for lock in holder.locks where acquire(lock, for: holder.owner, waits: false) != .granted {
        return table = LockTable()
      }
    }
    owners.restore(holders)
    releaseRetired()
  }

  func releaseRetired() { for owner in owners.removeRetired(replica.gate.roster) { rollback(owner) } }

  func rollback(_ owner: TransactionName) {
    owners.remove(owner)
    stopWait(of: owner)
    grant(table.release(Self.tablet, by: .transaction(owner)))
  }

  private func acquire(_ lock: AdvisoryHolds.Lock, for owner: TransactionName, waits: Bool) -> LockTable.Answer {
    _ = table.acquire(Self.tablet, .shared, for: .transaction(owner), now: 0)
    let row = LockTable.Row(lock.name, lock.isShared ? .share : .update)
    let answer = table.acquireRow(Self.tablet, row, for: .transaction(owner), now: 0)
    if !waits { stopWait(of: owner) }
    return answer
  }

  private func stopWait(of owner: TransactionName) {
    guard let ticket = table.ticket(of: .transaction(owner)) else { return }
    replies.removeValue(forKey: ticket)?(.refused)
    grant(table.cancel(ticket) ?? [])
  }

  private func grant(_ tickets: [LockTable.Ticket]) {
    for ticket in tickets.sorted() { replies.removeValue(forKey: ticket)?(replica.leadsStill ? .done : nil) }
  }
}
