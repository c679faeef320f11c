/// Which transactions wait for which others, over all shards: finds deadlocks that no single shard can see.
///
/// Shards are queried one after another, so a cycle may combine waits that never existed at the same time. It counts
/// only if two consecutive reports contain the same waits.
package struct WaitGraph<Transaction: Hashable & Comparable & Sendable>: Sendable, Equatable {
  /// A wait; the resource distinguishes it from an earlier wait for the same transaction.
  package struct Wait: Hashable, Sendable {
    package var waiter: Transaction
    package var blocker: Transaction
    /// The tablet's id.
    package var resource: UInt64
    package init(waiter: Transaction, blocker: Transaction, resource: UInt64) {
      self.waiter = waiter
      self.blocker = blocker
      self.resource = resource
    }
  }

  private var waits: Set<Wait>

  package init(_ waits: some Sequence<Wait>) { self.waits = Set(waits) }

  /// The waits that the other report also contains.
  package func confirmed(by other: WaitGraph) -> WaitGraph { WaitGraph(waits.intersection(other.waits)) }

  /// The transactions for which these wait, directly or through others.
  package func blockers(of waiters: Set<Transaction>) -> Set<Transaction> {
    let byWaiter = Dictionary(grouping: waits, by: \.waiter)
    var (found, pending) = (Set<Transaction>(), Array(waiters))
    while let waiter = pending.popLast() {
      for wait in byWaiter[waiter] ?? [] where found.insert(wait.blocker).inserted { pending.append(wait.blocker) }
    }
    return found
  }

  /// One transaction of each cycle: the last in order, which is the youngest if names rise. Everyone who sees the same
  /// waits chooses the same victims.
  package func victims() -> Set<Transaction> {
    var blockers: [Transaction: Set<Transaction>] = [:]
    for wait in waits { blockers[wait.waiter, default: []].insert(wait.blocker) }
    var victims: Set<Transaction> = []
    while let circle = Self.circle(blockers), let last = circle.max() {
      victims.insert(last)
      blockers[last] = nil
    }
    return victims
  }

  /// The transactions of a cycle; nil if there is none.
  private static func circle(_ blockers: [Transaction: Set<Transaction>]) -> [Transaction]? {
    var done: Set<Transaction> = []
    for start in blockers.keys.sorted() where !done.contains(start) {
      var path: [(transaction: Transaction, rest: [Transaction])] = [(start, blockers[start, default: []].sorted())]
      var onPath: Set<Transaction> = [start]
      while var top = path.popLast() {
        guard let next = top.rest.popLast() else {
          onPath.remove(top.transaction)
          done.insert(top.transaction)
          continue
        }
        path.append(top)
        if onPath.contains(next) {
          return Array(path.map(\.transaction).drop { $0 != next })
        }
        guard !done.contains(next) else { continue }
        onPath.insert(next)
        path.append((next, blockers[next, default: []].sorted()))
      }
    }
    return nil
  }
}

extension WaitGraph<TransactionName> {
  /// The waits reported by shards. Batches of single writes at older nodes are omitted: they hold one tablet each, and their names are
  /// local to a shard.
  package init(reports: some Sequence<ShardTransactions>) {
    self.init(
      reports.flatMap(\.transactions).filter(\.name.isComputeNodes).flatMap { transaction in
        (transaction.wait?.blockers ?? []).filter { blocker in
          blocker.isComputeNodes && blocker.session != transaction.name.session
        }.map {
          Wait(waiter: transaction.name.session, blocker: $0.session, resource: transaction.wait!.tablet.rawValue)
        }
      })
  }
}
