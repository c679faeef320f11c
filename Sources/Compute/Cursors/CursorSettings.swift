import EventLoop
import Metadata
import Plans
import SQLRoutines
import SQLTree
import SQLTypes
import SessionCore

/// The settings that a cursor's query has read at DECLARE. PostgreSQL may read them again at each FETCH.
@LoopActor
package struct CursorSettings {
  /// nil: any setting.
  private let names: Set<String>?
  private let declared: EarlyEffects.Snapshot

  /// nil if the query reads no setting.
  package init?(_ query: Statement?, _ plan: PlanDependencies, _ session: SessionState) {
    guard plan.readsSettings else { return nil }
    let (image, graph) = (session.image, session.callGraph)
    let views = plan.views.keys.compactMap { image.views[$0]?.query }
    let policies = plan.tables.keys.flatMap { image.attachments[$0] ?? [] }.compactMap { $0.policy?.condition }
    let stored = views.map(graph.effects(ofQuery:)) + policies.map(graph.effects(ofExpression:))
    names = SessionUse(of: [query.map { RoutineEffects($0) } ?? .unknown] + stored, in: graph).readSettings
    declared = EarlyEffects.Snapshot(session)
  }

  /// 0A000 if one of them has another value now.
  func failure(_ session: SessionState) -> SQLError? {
    let changed = EarlyEffects.Snapshot(session).changedSettings(since: declared)
    guard let name = changed.filter({ names?.contains($0) != false }).min() else { return nil }
    return SQLError(
      .featureNotSupported,
      "reading a cursor is not supported after a change of \"\(name)\", which the cursor's query reads",
      hint: "Restore the setting before FETCH, and before COMMIT if the cursor is WITH HOLD.")
  }
}
