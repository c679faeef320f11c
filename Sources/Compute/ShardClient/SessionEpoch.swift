import Coordination
import EventLoop

/// One epoch of this loop, as its sessions see it.
@LoopActor
package final class ServingEpoch {
  /// 0 below feature level 29. It changes once, when the level rises.
  package var number: UInt64
  package var hasEnded = false

  package init(_ number: UInt64) { self.number = number }
}

/// The epoch in which a session acts, and its commits that may still take effect. The session keeps its locks for those.
@LoopActor
package final class SessionEpoch: Equatable {
  package var serving: ServingEpoch
  private var openCommits = 0
  private var postponed: [@LoopActor () -> Void] = []

  package init(_ serving: ServingEpoch) { self.serving = serving }

  package convenience init(number: UInt64) { self.init(ServingEpoch(number)) }

  package var number: UInt64 { serving.number }
  package var hasEnded: Bool { serving.hasEnded }
  /// Once the epoch has ended, other nodes keep its locks until it is retired.
  package var mustKeepLocks: Bool { openCommits > 0 && !hasEnded }

  package func commitSent() { openCommits += 1 }

  package func commitEnded() {
    openCommits -= 1
    if openCommits == 0, !postponed.isEmpty { for body in exchange(&postponed, with: []) { LoopActor.post(body) } }
  }

  /// Runs the body once the open commits have ended.
  package func afterCommits(_ body: @escaping @LoopActor () -> Void) {
    if openCommits == 0 { body() } else { postponed.append(body) }
  }

  package nonisolated static func == (left: SessionEpoch, right: SessionEpoch) -> Bool { left === right }
}
