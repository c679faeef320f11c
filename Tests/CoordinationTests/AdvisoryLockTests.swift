import Coordination
import Metadata
import Testing

@Suite struct AdvisoryLockTests {
  private let exclusive = AdvisoryHolds.Lock(name: [1], isShared: false)
  private let shared = AdvisoryHolds.Lock(name: [1], isShared: true)
  private let owner = TransactionName([7])

  private func take(_ lock: AdvisoryHolds.Lock, isOfTransaction: Bool = false, _ holds: inout AdvisoryHolds) {
    _ = holds.beginRequest(for: lock)
    #expect(holds.granted(lock, isOfTransaction: isOfTransaction) == true)
  }

  @Test func `A name is released after its last use, until the shard confirms that`() {
    var holds = AdvisoryHolds()
    for _ in 1...2 { take(exclusive, &holds) }
    take(shared, isOfTransaction: true, &holds)
    #expect(holds.outlastsTransaction)
    #expect([shared, exclusive, exclusive, exclusive].map { holds.unlock($0) } == [false, true, true, false])
    #expect(!holds.outlastsTransaction)
    #expect(holds.dropUnused() == [])
    holds.transactionEnded()
    // Its commit may be in doubt, so a new leader must still learn of the lock.
    #expect(holds.report(owner: owner, epoch: 1).locks == [shared])
    for _ in 1...2 { #expect(holds.dropUnused() == [[1]]) }
    holds.released([[1]])
    #expect(holds.isEmpty && !holds.hasUnused)
  }

  @Test func `A request without an answer is followed by a release`() {
    var holds = AdvisoryHolds()
    _ = holds.beginRequest(for: exclusive)
    #expect(holds.dropUnused() == [[1]])
  }

  @Test func `A grant that arrives after the report to a new leader does not count`() {
    var holds = AdvisoryHolds()
    _ = holds.beginRequest(for: exclusive)
    #expect(holds.report(owner: owner, epoch: 1) == AdvisoryHolder(owner: owner, epoch: 1, sequence: 1, locks: []))
    #expect(holds.granted(exclusive, isOfTransaction: false) == false)
    take(exclusive, &holds)
    #expect(holds.covers(shared))
  }

  @Test func `A new leader admits nothing before it knows the holders, and no overtaken request afterwards`() {
    var owners = AdvisoryOwners()
    #expect(owners.admit(owner, epoch: 1, sequence: 6) == .unrestored)
    owners.restore([AdvisoryHolder(owner: owner, epoch: 1, sequence: 5, locks: [exclusive])])
    #expect([4, 7, 6].map { owners.admit(owner, epoch: 1, sequence: $0) } == [.overtaken, .admitted, .overtaken])
  }

  @Test func `Locks are free when their epoch is retired, not when it is fenced`() {
    var owners = AdvisoryOwners()
    owners.restore([AdvisoryHolder(owner: owner, epoch: 1, sequence: 1, locks: [exclusive])])
    #expect(owners.removeRetired(EpochRoster(EpochTable(count: 2, fenced: [1], retired: [2]), at: 1)) == [])
    #expect(owners.removeRetired(EpochRoster(EpochTable(count: 2, retired: [1, 2]), at: 2)) == [owner])
    #expect(owners.all == [])
  }
}
