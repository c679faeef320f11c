import EventLoop
import SQLPlanner
import SQLTypes

/// The values of a running statement's `FrozenReads`. They are compared when a trigger or function returns, so a routine may
/// change a value if it restores it, and its error handlers cannot hide the failure.
@LoopActor
package final class FrozenValues {
  /// Each recheck repeats the statement's search.
  private static let maximumRechecks = 100

  private let variables: Set<String>
  /// nil: all settings.
  private let settings: [String]?
  private var values: [ExactText: StoredValue] = [:]
  private var settingChanges: Int?
  private var recheckCount = 0
  /// The statement's own write takes it, and sets `findsSameRows`.
  package var recheck: FrozenReads.Recheck?
  package var findsSameRows: (@LoopActor () async throws(SQLError) -> Bool)?

  package var hasVariables: Bool { !variables.isEmpty }

  /// - Parameter settings: the computed names of `reads.settings`; nil if they are not known.
  package init(_ reads: FrozenReads, settings: [String]?, _ session: SessionState) {
    (variables, self.settings, recheck) = (reads.variables, reads.hasAllSettings ? nil : settings, reads.recheck)
    refresh(session)
  }

  /// Accepts the session's present values.
  package func refresh(_ session: SessionState) {
    guard exchange(&settingChanges, with: session.settingChanges) != session.settingChanges || hasVariables else {
      return
    }
    values = [:]
    for name in variables {
      values[name] = (session.dialect.programHost?.variable(name) ?? session.routines.variables[name])?.value ?? .null
    }
    for name in settings ?? session.settings.all.keys.map(\.text) {
      // A routine cannot remove a setting that it has created; it can only empty it.
      if let value = session.settings.value(name), !value.isEmpty { values[name] = .text(value) }
    }
  }

  /// Throws 0A000 if a value has changed, unless the statement finds the same rows with the new one.
  package func check(_ session: SessionState) async throws(SQLError) {
    let former = values
    refresh(session)
    guard values != former,
      let name = Set(values.keys).union(former.keys).filter({ values[$0] != former[$0] }).map(\.text).min()
    else { return }
    recheckCount += 1
    if recheckCount <= Self.maximumRechecks, let findsSameRows {
      // The search may need the slot of the query that has called the function.
      if let scope = session.scope { try? session.services.local.pause(scope.cancellation) }
      if try await findsSameRows() { return }
    }
    throw SQLError(
      .featureNotSupported,
      "changing \"\(name)\" is not supported while a condition of a running statement or cursor reads it",
      hint: "Let the condition read a copy of the value, or process one row per statement.")
  }
}
