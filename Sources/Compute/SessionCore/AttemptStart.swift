import EventLoop
import MySQLValues
import SQLTypes
import Settings

/// What a statement's functions can change in the session, as it was before an attempt. A statement that runs again by itself
/// first returns to it, so that its functions take effect once.
@LoopActor
package struct AttemptStart {
  private let session: SessionState
  private let notifications: Int
  private let advisoryLocks: Int
  private let warnings: Int
  private let triggerVariables: [ExactText: MySQLValue]
  private let settings: (values: SessionSettings, changes: Int)
  private let commitProgress: CommitProgress
  private let unsentKeys: Set<Int64>
  private let randomSeries: [StoredValue: RandomSeries]
  private let restoreVariables: @LoopActor () -> Void

  package init(_ session: SessionState) {
    self.session = session
    notifications = session.transaction?.pending.notifications.count ?? 0
    advisoryLocks = session.usedAdvisoryLocks?.mark ?? 0
    warnings = session.valueWarnings?.mark ?? 0
    settings = (session.settings, session.settingChanges)
    triggerVariables = session.routines.variables
    commitProgress = session.commitProgress
    unsentKeys = session.dialect.generatedKeys?.unsent ?? []
    randomSeries = session.scope?.randomSeries ?? [:]
    restoreVariables = session.dialect.saveVariables()
  }

  /// Throws 40001 if the attempt has released an advisory lock, which cannot be undone.
  package func restore() async throws(SQLError) {
    try await session.usedAdvisoryLocks?.release(to: advisoryLocks)
    if let transaction = session.transaction, transaction.pending.notifications.count > notifications {
      transaction.pending.notifications.removeSubrange(notifications...)
    }
    session.valueWarnings?.forget(after: warnings)
    session.routines.variables = triggerVariables
    session.commitProgress = commitProgress
    session.dialect.generatedKeys?.unsent = unsentKeys
    session.scope?.randomSeries = randomSeries
    restoreVariables()
    guard session.settingChanges != settings.changes else { return }
    session.settings.restore(settings.values)
    session.reportAllSettings()
  }
}
