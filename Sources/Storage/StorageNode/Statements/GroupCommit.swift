import Coordination
import EventLoop
import Metadata
import StorageEngine

/// Lets single writes to one tablet share a commit, even if they write the same row.
///
/// They queue while an earlier group is being logged. The first one then runs like any request. Just before it commits, the
/// others run in its transaction. One that would wait for a lock, take long or fail there runs in a transaction of its own
/// instead.
@LoopActor
final class GroupCommit {
  /// A group that is being logged.
  struct Group {
    fileprivate let tablet: TabletID
    fileprivate let round: Int
    /// The writes besides the first.
    fileprivate(set) var guests: [ExecuteCall] = []
    /// Those that `complete` has yet to run, on a worker.
    fileprivate(set) var candidates: [ExecuteCall] = []
  }

  private static let maximumGuests = 256
  /// A write of one row that takes longer does not hold up its group any further.
  private static let patienceMilliseconds = 100

  private let rounds = CommitRounds()
  private var queue: [(tablet: TabletID, write: ExecuteCall)] = []
  /// The tablet of each group that is being logged.
  private var busyTablets: [TabletID] = []
  private var isScheduled = false
  /// Of the guests in those groups.
  private(set) var guestNames: Set<TransactionName> = []

  func enqueue(_ write: ExecuteCall, for tablet: TabletID) {
    queue.append((tablet, write))
    schedule()
  }

  /// Runs the tablet's queued writes in a transaction that is about to commit. Call `end` when its outcome is known.
  func gather(for tablet: TabletID, in host: TransactionName) -> Group {
    var group = Group(tablet: tablet, round: rounds.join())
    busyTablets.append(tablet)
    queue.removeAll { (queued, write) in
      guard queued == tablet, group.guests.count + group.candidates.count < Self.maximumGuests else { return false }
      let hasJoined = write.join(host)
      if !hasJoined, write.writesOneRow { group.candidates.append(write) } else { place(write, hasJoined, &group) }
      return true
    }
    return group
  }

  func complete(_ group: Group, in host: TransactionName, _ engine: any StorageEngine) async -> Group {
    var group = group
    // A wait with the rows of other sessions held could cause a deadlock.
    engine.setLockTimeout(-1, of: host)
    for write in exchange(&group.candidates, with: []) {
      let timer = LoopTimer(afterMilliseconds: Self.patienceMilliseconds) { engine.interrupt(host) }
      place(write, await write.joinOnWorker(host), &group)
      timer.cancel()
    }
    return group
  }

  private func place(_ write: ExecuteCall, _ hasJoined: Bool, _ group: inout Group) {
    guard hasJoined else { return LoopActor.post { write.proceed(at: .admit) } }
    group.guests.append(write)
    guestNames.insert(write.id)
  }

  func end(_ group: Group) {
    for guest in group.guests { guestNames.remove(guest.id) }
    if let place = busyTablets.firstIndex(of: group.tablet) { busyTablets.remove(at: place) }
    rounds.leave(group.round)
    if !queue.isEmpty { schedule() }
  }

  private func schedule() {
    guard !exchange(&isScheduled, with: true) else { return }
    rounds.whenOver { [self] in
      isScheduled = false
      while let place = queue.firstIndex(where: { !busyTablets.contains($0.tablet) }) {
        queue.remove(at: place).write.proceed(at: .admit)
      }
    }
  }
}
