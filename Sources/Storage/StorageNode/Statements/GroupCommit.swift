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
/// Writes that search for their rows take turns, because row locks do not keep them from missing each other's changes.
@LoopActor
final class GroupCommit {
  /// A group that is being logged.
  struct Group {
    fileprivate let tablet: TabletID
    fileprivate let host: TransactionName
    fileprivate let round: Int
    /// The writes besides the first.
    fileprivate(set) var guests: [ExecuteCall] = []
    /// Those that `complete` has yet to run, on a worker.
    fileprivate(set) var candidates: [ExecuteCall] = []
  }

  private static let maximumGuests = 256
  /// A write that takes longer does not hold up others any further.
  private static let patienceMilliseconds = 100
  /// How long the queue waits for a first write that has left the loop. Writers of one row would otherwise all start, wait for
  /// each other's locks, and commit one by one.
  private static let headStartMilliseconds = 2

  private let rounds = CommitRounds()
  private var queue: [(tablet: TabletID, write: ExecuteCall)] = []
  /// The tablet of each group that is being logged.
  private var busyTablets: [TabletID] = []
  /// The transaction in which writes may search the tablet.
  private var turns: [TabletID: (holder: TransactionName, timer: LoopTimer?)] = [:]
  private var headStarts: [TabletID: LoopTimer] = [:]
  private var isScheduled = false
  /// Of the guests in those groups.
  private(set) var guestNames: Set<TransactionName> = []

  func enqueue(_ write: ExecuteCall, for tablet: TabletID) {
    queue.append((tablet, write))
    schedule()
  }

  /// Runs the tablet's queued writes in a transaction that is about to commit. Call `end` when its outcome is known.
  func gather(for tablet: TabletID, in host: TransactionName) -> Group {
    var group = Group(tablet: tablet, host: host, round: rounds.join())
    busyTablets.append(tablet)
    var maySearch = turns[tablet].map { $0.holder == host } ?? true
    if maySearch { turns[tablet]?.timer?.cancel() }
    queue.removeAll { (queued, write) in
      guard queued == tablet, group.guests.count + group.candidates.count < Self.maximumGuests else { return false }
      guard maySearch || !write.searches else { return false }
      let hasJoined = write.join(host)
      if write.searches, hasJoined {
        turns[tablet] = (host, nil)
      } else if write.searches {
        maySearch = false
        guard turns[tablet] == nil else { return false }
        beginTurn(of: write.id, on: tablet)
      }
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
    endTurn(of: group.host, on: group.tablet)
  }

  private func beginTurn(of holder: TransactionName, on tablet: TabletID) {
    // The holder may be waiting for a lock, and so may each of the others.
    let timer = LoopTimer(afterMilliseconds: Self.patienceMilliseconds) { [self] in
      turns[tablet] = nil
      queue.removeAll { (queued, write) in
        guard queued == tablet, write.searches else { return false }
        LoopActor.post { write.proceed(at: .admit) }
        return true
      }
    }
    turns[tablet] = (holder, timer)
  }

  func endTurn(of holder: TransactionName, on tablet: TabletID) {
    if turns[tablet]?.holder == holder { turns.removeValue(forKey: tablet)?.timer?.cancel() }
    endHeadStart(on: tablet)
  }

  private func endHeadStart(on tablet: TabletID) {
    headStarts.removeValue(forKey: tablet)?.cancel()
    if !queue.isEmpty { schedule() }
  }

  private func mayStart(_ write: ExecuteCall, on tablet: TabletID) -> Bool {
    !busyTablets.contains(tablet) && headStarts[tablet] == nil && (!write.searches || turns[tablet] == nil)
  }

  private func schedule() {
    guard !exchange(&isScheduled, with: true) else { return }
    rounds.whenOver { [self] in
      isScheduled = false
      while let place = queue.firstIndex(where: { mayStart($0.write, on: $0.tablet) }) {
        let (tablet, write) = queue.remove(at: place)
        if write.searches { beginTurn(of: write.id, on: tablet) }
        write.proceed(at: .admit)
        guard write.hasWaited else { continue }
        headStarts[tablet] = LoopTimer(afterMilliseconds: Self.headStartMilliseconds) { [self] in
          endHeadStart(on: tablet)
        }
      }
    }
  }
}
