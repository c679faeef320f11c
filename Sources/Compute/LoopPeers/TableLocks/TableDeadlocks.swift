import Coordination
import EventLoop
import Metadata
import OperationsWire
import ProtocolOperations
import TableLocking

/// Ends deadlocks with a table lock in them. While a session of this node waits for one, it asks all compute nodes and
/// shards who waits for whom. Waits count if they are seen twice in a row; each node applies the remedies of its own
/// sessions.
@LoopActor
final class TableDeadlocks {
  /// A session as all nodes sort it.
  private struct Session: Hashable, Comparable {
    var reference: SessionReference

    static func < (left: Self, right: Self) -> Bool {
      (left.reference.nodeID, left.reference.number) < (right.reference.nodeID, right.reference.number)
    }
  }

  /// Waits that have lasted this long are looked at only once a second.
  private static let longNanoseconds: UInt64 = 1_000_000_000

  private unowned let services: LoopServices
  private var previous: (waits: Set<TableLockWait<Session>>, starts: [Session: Int64]) = ([], [:])
  private var isLooking = false
  private var lookedAt: UInt64 = 0

  init(_ services: LoopServices) { self.services = services }

  func tick() {
    guard let latest = services.tableLocks.watched.values.compactMap(\.wait?.since).max() else {
      return previous = ([], [:])
    }
    guard !isLooking, Loop.now - latest < Self.longNanoseconds || Loop.now - lookedAt > Self.longNanoseconds else {
      return
    }
    (isLooking, lookedAt) = (true, Loop.now)
    LoopActor.start { [self, services] in
      await look(services)
      isLooking = false
    }
  }

  private func look(_ services: LoopServices) async {
    let (found, nodes) = await services.sessions.waits()
    let waits = Set(
      found.map {
        TableLockWait(
          Session(reference: $0.waiter), for: Session(reference: $0.blocker), isBehindRequest: $0.isBehindRequest)
      })
    var starts: [Session: Int64] = [:]
    for session in nodes.flatMap(\.sessions) where session.waitStart != 0 {
      starts[Session(reference: SessionReference(session.name))] = session.waitStart
    }
    let lasting = waits.intersection(previous.waits).filter { starts[$0.waiter] == previous.starts[$0.waiter] }
    previous = (waits, starts)
    for (session, remedy) in DeadlockRemedy.choose(for: lasting, starts: starts) {
      services.tableLocks.watched[session.reference]?.apply(remedy, toWaitFrom: starts[session])
    }
  }
}
