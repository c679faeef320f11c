import EventLoop
import MySQLServers
import MySQLStore
import Replica

/// Lets a primary serve reads without asking its replicas each time.
///
/// An acknowledged write shows that no other primary was elected before the write began. A later one waits for longer than the
/// lease before it writes anything (`ServerKeeper`).
@LoopActor
final class ReadLease {
  private typealias Waiter = (since: UInt64, resume: UnsafeContinuation<ReplicaError?, Never>)

  private static let nanoseconds = ServerKeeper.leaseMilliseconds * 1_000_000
  /// A read that waits for longer is told to look for the leader.
  private static let patienceMilliseconds = 3000

  private let store: PrimaryStore
  private let thread = WorkerThread(name: "lease")
  /// On the loop's clock.
  private var end: UInt64
  /// When the running renewal began.
  private(set) var renewingSince: UInt64?
  private var waiters: [Int: Waiter] = [:]
  private var lastWaiter = 0

  init(_ store: PrimaryStore, hasReplicas: Bool) { (self.store, end) = (store, hasReplicas ? 0 : .max) }

  /// Renews the lease in time, but only while there are reads.
  func isValid() -> Bool {
    let now = Loop.now
    if now + Self.nanoseconds / 2 >= end { renew() }
    return now < end
  }

  /// Returns once this server was the primary at some moment after the call.
  func confirm() async throws(ReplicaError) {
    guard !isValid() else { return }
    lastWaiter += 1
    let number = lastWaiter
    let timer = LoopTimer(afterMilliseconds: Self.patienceMilliseconds) { [self] in
      waiters.removeValue(forKey: number)?.resume.resume(returning: .timedOut)
    }
    defer { timer.cancel() }
    if let error = await withUnsafeContinuation({ waiters[number] = (Loop.now, $0) }) { throw error }
  }

  func renew() {
    guard renewingSince == nil else { return }
    let start = Loop.now
    renewingSince = start
    // A failure ends the leadership.
    thread.run({ [store] in (try? store.renewLease()) != nil }) { [self] isRenewed in
      guard isRenewed else { return }
      (end, renewingSince) = (start + Self.nanoseconds, nil)
      for (number, waiter) in waiters where waiter.since < end {
        waiters[number] = nil
        waiter.resume.resume(returning: nil)
      }
      if !waiters.isEmpty { renew() }
    }
  }

  func stop() {
    thread.shutdown()
    for waiter in exchange(&waiters, with: [:]).values { waiter.resume.resume(returning: .lostLeadership) }
  }
}
