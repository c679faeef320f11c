import Cancellation
import Coordination
import EventLoop
import Metadata
import SQLTypes
import ShardClient

/// Ends deadlocks between transactions that wait for each other on several shards. (Each shard ends its own deadlocks.)
///
/// While a request takes longer than `deadlock_timeout`, the detector asks the shards which transactions wait for which. All compute nodes choose
/// the same victims from that (`WaitGraph`), and each ends its own.
@LoopActor
package final class DeadlockDetector {
  private static let intervalMilliseconds = 50
  /// Requests older than this that wait for no lock are checked less often.
  private static let longMilliseconds: UInt64 = 1000
  private static let longIntervalMilliseconds: UInt64 = 500

  private struct Waiting {
    var transaction: TransactionName
    var scope: CancellationScope
    /// From when on it is checked, on the loop's clock.
    var since: UInt64
  }

  private struct Key: Hashable {
    let number: Int

    func _rawHashValue(seed: Int) -> Int { QuickHash.of(UInt64(number), seed: seed) }
  }

  private let shards: any ShardAccess
  private var requests: [Key: Waiting] = [:]
  private var nextNumber = 0
  private var timer: LoopTimer?
  private var isAsking = false
  private var previous = WaitGraph<TransactionName>([])
  /// Transactions of this node that waited at the last check.
  private var waiters: Set<TransactionName> = []
  private var lastAsked: UInt64 = 0
  /// Number of ended transactions since the start.
  package private(set) var victims: UInt64 = 0

  private let counter: HoldingCounter

  package init(shards: any ShardAccess, counter: HoldingCounter) {
    self.shards = shards
    self.counter = counter
  }

  /// Watches a request that may wait for a lock. Returns a number for `end`.
  package func begin(_ transaction: [UInt8], _ scope: CancellationScope, afterNanoseconds delay: UInt64) -> Int {
    nextNumber += 1
    counter.took(.lockWatch)
    requests[Key(number: nextNumber)] = Waiting(
      transaction: TransactionName(transaction).session, scope: scope,
      since: Loop.roughlyNow + delay)
    if timer == nil {
      timer = LoopTimer(
        afterMilliseconds: Self.intervalMilliseconds, repeatMilliseconds: Self.intervalMilliseconds
      ) { [self] in tick() }
    }
    return nextNumber
  }

  package func end(_ number: Int) {
    if requests.removeValue(forKey: Key(number: number)) != nil { counter.gaveBack(.lockWatch) }
  }

  private func tick() {
    guard !requests.isEmpty else {
      timer?.cancel()
      timer = nil
      previous = WaitGraph([])
      return
    }
    let now = Loop.now
    let isUrgent = requests.values.contains { request in
      now >= request.since
        && ((now - request.since) / 1_000_000 < Self.longMilliseconds || waiters.contains(request.transaction)
          || now - lastAsked > Self.longIntervalMilliseconds * 1_000_000)
    }
    guard isUrgent, !isAsking else { return }
    isAsking = true
    lastAsked = now
    LoopActor.start {
      await self.look()
      self.isAsking = false
    }
  }

  /// Asks the shards at which the overdue requests wait, then those at which their blockers wait, and so on. That finds every
  /// cycle through an overdue request.
  private func followWaits() async -> [ShardTransactions] {
    let now = Loop.now
    var followed = Set(requests.values.filter { $0.since <= now }.map(\.transaction))
    guard let own = followed.first else { return [] }
    var (asked, reports) = (Set<ShardID>(), [ShardTransactions]())
    // A cycle through a request that gives way is then never seen twice.
    let hadCycle = !previous.victims().isEmpty
    while followed.allSatisfy(own.hasLoop) {
      let resources = requests.values.filter { followed.contains($0.transaction) }.flatMap { $0.scope.resources }
      let next = Set(resources.compactMap { ($0 as? ShardReader)?.request.shardID }).subtracting(asked)
      guard !next.isEmpty else { return reports }
      asked.formUnion(next)
      reports += await shards.waits(on: next.contains, suspectsDeadlock: hadCycle).values
      followed.formUnion(WaitGraph(reports: reports).blockers(of: followed))
    }
    // A transaction of another loop may wait anywhere.
    return await reports + shards.waits(on: { !asked.contains($0) }, suspectsDeadlock: hadCycle).values
  }

  private func look() async {
    let reports = await followWaits()
    let graph = WaitGraph(reports: reports)
    waiters = Set(reports.flatMap(\.transactions).filter { $0.wait != nil }.map(\.name.session))
    let victims = graph.confirmed(by: previous).victims()
    previous = graph
    for request in requests.values where victims.contains(request.transaction) {
      self.victims &+= 1
      request.scope.stop(
        SQLError(
          .deadlockDetected, "deadlock detected",
          detail: "The transaction waited for another one that, over several shards, waited for it.",
          hint: "Retry the transaction."))
    }
  }
}
