import Coordination
import EventLoop
import Metadata
import StorageEngine
import StorageModel

/// The statements whose results must not be changed by others' inserts and updates, until their transactions end.
struct GapLocks {
  struct Lock {
    /// Ascends.
    let number: Int
    let owner: TransactionName
    /// The owner's innermost savepoint when it took the lock.
    let savepoint: UInt32?
    /// nil: it keeps out all watched writes.
    let statement: TransactionReads.Statement?
    /// In the tablet under which it is listed.
    var watched = WriteFootprint()
    /// Changes that the statement has seen were rolled back, so its marks may now stand for other changes.
    fileprivate var hasStaleMarks = false

    var isOfJoin: Bool { statement?.fragment.tablets.count ?? 0 > 1 }
  }

  /// Each watched write of another transaction runs them all twice. Beyond this number, one lock on all gaps takes their place.
  static let maximumPerTablet = 256

  private var locks: [TabletID: [Lock]] = [:]
  private(set) var lastNumber = 0

  /// Whether the transaction's locks cover the fragment.
  @LoopActor
  func covers(_ fragment: ShardFragment, _ session: ShardSession, _ transaction: EngineTransaction) -> Bool {
    let owner = transaction.id
    return fragment.tabletIDs.allSatisfy { tablet in
      let last = locks[tablet]?.last {
        $0.owner == owner
          && ($0.statement.map { $0.fragment == fragment } ?? $0.watched.contains(fragment.watchedWrites(in: tablet)))
      }
      guard let last, let statement = last.statement else { return last != nil }
      guard fragment.isSameSearch(in: session, as: statement.session) else { return false }
      return fragment.testsRowsIndependently
        || !last.hasStaleMarks && statement.marks == Self.marks(of: transaction, for: fragment)
    }
  }

  @LoopActor
  private static func marks(of transaction: EngineTransaction, for fragment: ShardFragment) -> [TabletID: Int] {
    var marks: [TabletID: Int] = [:]
    for tablet in fragment.tablets {
      if let mark = transaction.views[tablet.id]?.own.mark, mark > 0 { marks[tablet.id] = mark }
    }
    return marks
  }

  /// Locks the gaps in all tablets of the fragment.
  @LoopActor @discardableResult
  mutating func add(_ fragment: ShardFragment, _ session: ShardSession, for transaction: EngineTransaction) -> Lock {
    let (owner, marks) = (transaction.id, Self.marks(of: transaction, for: fragment))
    lastNumber += 1
    // The lock runs the fragment on rows of other transactions.
    var session = session
    session.noteError = nil
    let isFull = fragment.tabletIDs.contains { locks[$0]?.count { $0.owner == owner } ?? 0 >= Self.maximumPerTablet }
    var lock = Lock(
      number: lastNumber, owner: owner, savepoint: transaction.savepoint,
      statement: isFull ? nil : TransactionReads.Statement(fragment: fragment, session: session, marks: marks))
    for tablet in fragment.distinctTablets {
      lock.watched = fragment.watchedWrites(in: tablet)
      locks[tablet, default: []].append(lock)
    }
    return lock
  }

  func isHeld(_ lock: Lock, on tablet: TabletID) -> Bool {
    locks[tablet]?.contains { $0.number == lock.number } == true
  }

  /// Whether its owner has an older one.
  func hasLock(before lock: Lock, on tablet: TabletID) -> Bool {
    locks[tablet]?.contains { $0.owner == lock.owner && $0.number < lock.number } == true
  }

  /// Returns the numbers of the removed locks.
  mutating func removeAll(of owner: TransactionName, after number: Int) -> Set<Int> {
    var removed: Set<Int> = []
    remove {
      guard $0.owner == owner, $0.number > number else { return false }
      removed.insert($0.number)
      return true
    }
    return removed
  }

  mutating func removeAll(of owner: TransactionName) { if !locks.isEmpty { remove { $0.owner == owner } } }

  /// For a statement, or a try of one, that is undone. Gaps outlast a client's ROLLBACK TO, as each statement has a savepoint.
  mutating func removeAll(of owner: TransactionName, at savepoint: UInt32) {
    remove { $0.owner == owner && $0.savepoint == savepoint }
  }

  /// The owner has rolled its changes in the tablet back to the mark.
  mutating func noteRollback(by owner: TransactionName, in tablet: TabletID, to mark: Int) {
    for (place, lock) in (locks[tablet] ?? []).enumerated()
    where lock.owner == owner && lock.statement?.marks[tablet] ?? 0 > mark {
      locks[tablet]![place].hasStaleMarks = true
    }
  }

  private mutating func remove(where isGone: (Lock) -> Bool) {
    for tablet in Array(locks.keys) {
      locks[tablet]!.removeAll(where: isGone)
      if locks[tablet]!.isEmpty { locks[tablet] = nil }
    }
  }

  /// The locks of other transactions that watch such a write, and are younger than the one with this number.
  func locks(on tablet: TabletID, watching write: WriteFootprint, after number: Int = 0, against owner: TransactionName)
    -> [Lock]
  {
    locks[tablet]?.filter { $0.number > number && $0.owner != owner && $0.watched.overlaps(write) } ?? []
  }
}
