import Coordination
import EventLoop
import Metadata

/// Lets single writes to one tablet share a commit, even if they write the same row.
///
/// They queue while an earlier group is being logged. The first one then runs like any request. Just before it commits, the
/// others run in its transaction. One that would wait or fail there runs in a transaction of its own instead, so a group never waits
/// for a lock.
@LoopActor
final class GroupCommit {
  /// A group that is being logged.
  struct Group {
    fileprivate let tablet: TabletID
    fileprivate let round: Int
    /// The writes besides the first.
    let guests: [ExecuteCall]
  }

  private static let maximumGuests = 256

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

  /// Runs the tablet's queued writes in a transaction, which must be sealed next. Call `end` when its outcome is known.
  func gather(for tablet: TabletID, in host: TransactionName) -> Group {
    var guests: [ExecuteCall] = []
    queue.removeAll { (queued, write) in
      guard queued == tablet, guests.count < Self.maximumGuests else { return false }
      if write.join(host) {
        guests.append(write)
        guestNames.insert(write.id)
      } else {
        LoopActor.post { write.proceed(at: .admit) }
      }
      return true
    }
    busyTablets.append(tablet)
    return Group(tablet: tablet, round: rounds.join(), guests: guests)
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
