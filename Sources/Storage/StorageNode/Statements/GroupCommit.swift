import Coordination
import EventLoop
import Metadata
import StorageEngine

/// Lets single writes to one tablet share a commit, even if they write the same row.
///
/// They queue while an earlier group is being logged. The first one then runs like any request. Just before it commits, the
/// others run in its transaction. One that would wait for a lock, take long or fail there runs in a transaction of its own
/// instead.
///
/// Groups and their timers affect only speed. The engine's locks isolate the writes.
@LoopActor
final class GroupCommit {
  /// The writes that share a transaction.
  struct Group {
    fileprivate let tablet: TabletID
    fileprivate let host: TransactionName
    fileprivate let round: Int
    /// The writes besides the first.
    fileprivate(set) var guests: [ExecuteCall] = []
    /// The writes that have yet to run.
    fileprivate var candidates: ArraySlice<ExecuteCall> = []
    /// The write that waits for a worker.
    fileprivate var running: (write: ExecuteCall, wait: ExecuteCall.Wait)?

    var isComplete: Bool { running == nil }
  }

  /// Why a tablet's writes stay in the queue. An idle tablet has no state.
  private enum State {
    /// The first write has left the loop. If the writers of one row all started now, they would commit one by one.
    case starting(TransactionName, LoopTimer)
    /// There are several groups if a write has outlasted its head start.
    case committing(groups: Int)
  }

  private static let maximumGuests = 256
  /// How long a group waits for workers.
  private static let patienceMilliseconds = 100
  /// How long a tablet stays `starting`.
  private static let headStartMilliseconds = 2

  private let rounds = CommitRounds()
  private var queue: [(tablet: TabletID, write: ExecuteCall)] = []
  private var states: [TabletID: State] = [:]
  private var isScheduled = false
  /// The names of the guests in all groups.
  private(set) var guestNames: Set<TransactionName> = []

  func enqueue(_ write: ExecuteCall, for tablet: TabletID) {
    queue.append((tablet, write))
    schedule()
  }

  /// Runs the tablet's queued writes in a transaction that is about to commit. Call `end` when its outcome is known.
  func gather(for tablet: TabletID, in host: TransactionName) -> Group {
    switch states.updateValue(.committing(groups: 1), forKey: tablet) {
    case .starting(_, let timer): timer.cancel()
    case .committing(let groups): states[tablet] = .committing(groups: groups + 1)
    case nil: break
    }
    var group = Group(tablet: tablet, host: host, round: rounds.join())
    guard !queue.isEmpty else { return group }
    queue.removeAll { (queued, write) in
      guard queued == tablet, group.candidates.count < Self.maximumGuests else { return false }
      group.candidates.append(write)
      return true
    }
    // Searches run before the first wait, while the host's snapshot still has all commits.
    _ = group.candidates.partition { $0.writesOneRow }
    runCandidates(of: &group)
    return group
  }

  /// Runs the rest of a group that is not complete.
  func complete(_ group: Group, _ engine: any StorageEngine) async -> Group {
    var (group, isLate) = (group, false)
    // A wait with the rows of other sessions held could cause a deadlock.
    engine.setLockTimeout(-1, givesWay: false, of: group.host)
    let timer = LoopTimer(afterMilliseconds: Self.patienceMilliseconds) { [host = group.host] in
      isLate = true
      engine.interrupt(host)
    }
    defer { timer.cancel() }
    while let (write, wait) = group.running.take() {
      place(write, hasRun: (try? await wait()) != nil, in: &group)
      if !isLate { runCandidates(of: &group) }
    }
    queue.insert(contentsOf: exchange(&group.candidates, with: []).map { (group.tablet, $0) }, at: 0)
    return group
  }

  /// Stops at the first write that is worth waiting for.
  private func runCandidates(of group: inout Group) {
    while let write = group.candidates.popFirst() {
      let wait = write.run(asGuestOf: group.host)
      if let wait, write.step == .runFragments, write.writesOneRow { return group.running = (write, wait) }
      place(write, hasRun: wait == nil, in: &group)
    }
  }

  private func place(_ write: ExecuteCall, hasRun: Bool, in group: inout Group) {
    guard hasRun else { return write.restartAlone() }
    write.awaitLog()
    group.guests.append(write)
    guestNames.insert(write.id)
  }

  func end(_ group: Group) {
    for guest in group.guests { guestNames.remove(guest.id) }
    if case .committing(let groups) = states.removeValue(forKey: group.tablet), groups > 1 {
      states[group.tablet] = .committing(groups: groups - 1)
    }
    rounds.leave(group.round)
    schedule()
  }

  /// The queue no longer waits for this write to gather a group.
  func endHeadStart(of write: TransactionName, on tablet: TabletID) {
    guard case .starting(write, let timer) = states[tablet] else { return }
    timer.cancel()
    states[tablet] = nil
    schedule()
  }

  private func schedule() {
    guard !queue.isEmpty, !exchange(&isScheduled, with: true) else { return }
    rounds.whenOver { [self] in
      isScheduled = false
      while let place = queue.firstIndex(where: { states[$0.tablet] == nil }) {
        let (tablet, write) = queue.remove(at: place)
        write.proceed(at: .admit)
        guard write.hasWaited, states[tablet] == nil else { continue }
        let timer = LoopTimer(afterMilliseconds: Self.headStartMilliseconds) { [self, id = write.id] in
          endHeadStart(of: id, on: tablet)
        }
        states[tablet] = .starting(write.id, timer)
      }
    }
  }
}
