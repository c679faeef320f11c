import Cancellation
import EventLoop
import LoopPeers
import SQLTypes

extension SessionState {
  /// Whether it has locks that outlast transactions, or listens.
  private var hasLastingState: Bool {
    !channels.isEmpty || tableLocks.kept > 0 || usedAdvisoryLocks?.holds.outlastsTransaction == true
  }

  /// The log refuses a request with this number once the session's locks may be lost.
  package var epochNumber: UInt64 { epoch.number }

  /// Whether statements may run without `awaitEpoch`.
  package var isServed: Bool { isServed(at: Loop.now) }

  func isServed(at time: UInt64) -> Bool {
    !epoch.hasEnded && services.loop.membership.hasLease(of: epoch.number, at: time)
  }

  /// Moves to the loop's present epoch, if nothing is left of the one that has ended.
  ///
  /// - Parameter isChaining: the running statement only begins the next transaction, so it relies on nothing.
  package func renewEpoch(isChaining: Bool = false) {
    guard epoch.hasEnded, transaction == nil, scope == nil || isChaining, !isClosed, !hasLastingState, !hasStaleLogin
    else { return }
    tableLocks.drop()
    usedAdvisoryLocks?.end()
    epoch.serving = services.loop.membership.current
  }

  /// Before a statement: waits a moment if the loop is joining the cluster. Throws 08006 if it cannot serve, and 40001 if the
  /// transaction belongs to an epoch that has ended.
  package func awaitEpoch() async throws(SQLError) {
    let membership = services.loop.membership
    if !membership.isCutOff { try await membership.awaitLease(of: membership.current) }
    if transaction == nil || !epoch.hasEnded { try await membership.awaitServing() }
    renewEpoch()
    try await membership.awaitLease(of: epoch.serving)
    if epoch.hasEnded { throw .fenced }
  }

  /// Before a read at followers, which may come long after its statement began.
  package func awaitLease() async throws(SQLError) {
    guard !isServed else { return }
    try await waiting { [self] () throws(SQLError) in try await services.loop.membership.awaitLease(of: epoch.serving) }
    if epoch.hasEnded { throw .fenced }
  }

  /// Waits until the epochs that are fenced now are retired.
  package func awaitRetirements() async throws(SQLError) {
    guard case let fenced = Array(services.loop.membership.epochs.fences.keys), !fenced.isEmpty else { return }
    try await waiting { [fences = services.loop.fences] () throws(SQLError) in
      guard await fences.areRetired(fenced, by: loopTime(inMilliseconds: Fences.patienceMilliseconds)) else {
        throw fences.unconfirmed
      }
    }
  }

  /// The loop has found itself fenced.
  package func epochEnded() {
    scope?.cancellation.stopWithCallers(.fenced)
    guard !hasLastingState else { return terminate(because: "its compute node was fenced") }
    tableLocks.drop()
  }

  /// Ends a session that cannot go on as its client expects.
  package func terminate(because reason: String) {
    client?.terminate(
      SQLError(
        .adminShutdown, "terminating connection because \(reason)",
        detail: "The session's locks, LISTEN commands and temporary tables are gone.", hint: "Connect again."))
  }
}
