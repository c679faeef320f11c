import EventLoop
import KeyConstraints
import Metadata
import SQLAnalysis
import SQLRoutines
import SQLTypes
import SessionCore

/// Decides whether triggers can tell the order of the foreign key actions that follow some writes.
@LoopActor
struct ActionObservers {
  let actions: [PossibleAction]
  private let keys: [CheckedKeys]
  private let session: SessionState
  /// The triggers that the actions may fire, without BEFORE triggers that only compute their row.
  private var fired: [ArmedTrigger]
  /// The commands of rules run once for each parent row.
  private let firesRules: Bool

  init(of keys: [CheckedKeys], _ writes: WriteExecution, _ scope: StatementScope) async throws(SQLError) {
    (self.keys, session) = (keys, writes.session)
    actions = KeyActions(writes.keyAccess(scope)).possible(after: keys)
    fired = actions.flatMap(writes.triggers.armed)
    firesRules = actions.contains {
      !$0.event.isEmpty && !writes.triggers.rules(ofAction: $0.event, on: $0.reference.tableID).isEmpty
    }
    let before = fired.filter { $0.trigger.kind.contains(.before) }
    guard !before.isEmpty, !before.contains(where: \.conditionUsesState) else { return }
    let functions = Set(before.map(\.trigger.functionID))
    let areBlind = try await session.interpreting {
      try $0.seeOnlyTheirRow(before) && !$0.mayUseSequences(functions) && !$0.mayChangeSettings(functions)
    }
    if areBlind { fired.removeAll { $0.trigger.kind.contains(.before) } }
  }

  /// Whether the actions must run breadth first. Throws 0A000 if they must, but would then change the wrong rows.
  ///
  /// - Parameter waiting: the AFTER triggers of the writes.
  func needBreadthFirst(_ waiting: [ArmedTrigger]) async throws(SQLError) -> Bool {
    if fired.isEmpty, !firesRules, try await !useTables(waiting) { return false }
    guard let shared = actions.first(where: { actions.contains(where: $0.overlaps) }), passesKeys else { return true }
    guard try await useTables(waiting + fired) else { return false }
    let table = session.catalog.name(of: shared.reference.tableID)
    throw SQLError(
      .featureNotSupported,
      "shifting keys is not supported if two cascades reach one column of \"\(table)\" and a trigger may use a table that they change",
      hint: "First give the rows unused keys, in a statement of its own.")
  }

  /// Whether the actions of one write must run row by row.
  ///
  /// - Parameter own: its row-level AFTER triggers.
  func needTurns(_ own: [ArmedTrigger]) async throws(SQLError) -> Bool {
    if firesRules { return true }
    if fired.contains(where: { $0.trigger.kind.contains(.row) || !own.isEmpty && $0.trigger.kind.contains(.before) }) {
      return true
    }
    // A statement trigger follows the last write to its table, and the rows decide which indirect action comes last.
    if Set(fired.map(\.relation)).count > 1, actions.contains(where: { !$0.isDirect }) { return true }
    return try await seeProgress(own)
  }

  /// Whether triggers can tell only the order in which they fire, and `ActionBatch` can restore it.
  func allowSortedBatches(_ own: [ArmedTrigger]) async throws(SQLError) -> Bool {
    let direct = actions.filter(\.isDirect)
    guard !firesRules, keys.count == 1, keys[0].rowCount > 1, !keys[0].hasUpdates,
      case let tables = direct.flatMap({ session.image.family(of: $0.reference.tableID).map(\.id) }),
      Set(tables).count == tables.count, !fired.contains(where: { $0.trigger.kind.contains(.before) }),
      fired.allSatisfy({ $0.trigger.kind.contains(.row) }) || actions.count == 1, direct.allSatisfy(canSortRows)
    else { return false }
    return try await !seeProgress(own)
  }

  /// Only rows that wait for AFTER triggers still have their parent's key.
  private func canSortRows(of action: PossibleAction) -> Bool {
    let (image, triggers) = (session.image, Triggers(session: session))
    func firesRowTriggers(_ action: PossibleAction) -> Bool {
      triggers.armed(by: action).contains { $0.trigger.kind.moment == .row }
    }
    let reached = PossibleAction.reached(from: [action], in: image)
    guard firesRowTriggers(action) else { return !reached.contains(where: firesRowTriggers) }
    return ParentRows(action.reference, image) != nil
      && (action.event == .delete || reached.count == 1 && image.tables[action.reference.tableID]?.partitioning == nil)
  }

  /// Whether a trigger may see for which rows the actions have run so far.
  private func seeProgress(_ own: [ArmedTrigger]) async throws(SQLError) -> Bool {
    try await useTables(own + (Set(actions.map(\.reference.key.id)).count > 1 ? fired : []))
  }

  private var passesKeys: Bool {
    var passed = PassedKeys(session.image)
    for (number, row) in keys.map(\.changesByRow).joined().enumerated() { passed.add(row, row: number) }
    return !passed.isEmpty
  }

  private func useTables(_ triggers: [ArmedTrigger]) async throws(SQLError) -> Bool {
    try await Triggers(session: session).mayUse(actions.map(\.reference.tableID), triggers)
  }
}

extension Triggers {
  /// Whether one of the triggers may read or write one of the tables.
  func mayUse(_ tables: [ObjectID], _ triggers: [ArmedTrigger]) async throws(SQLError) -> Bool {
    guard !tables.isEmpty, !triggers.isEmpty else { return false }
    let writes = Set(tables).map { PlannedWrite(table: $0, events: .update) }
    let functions = Set(triggers.map(\.trigger.functionID))
    return try await session.interpreting { try $0.mayUseTables(of: writes, from: functions) }
  }

  fileprivate func rules(ofAction event: Trigger.Kind, on table: ObjectID) -> [ArmedTrigger] {
    armed([.row, .rule], event, on: table).filter { !session.image.isFormerRule($0.id, $0.trigger) }
  }

  /// Actions fire no triggers of MySQL's dialect.
  fileprivate func armed(by action: PossibleAction) -> [ArmedTrigger] {
    let image = session.image
    guard !action.event.isEmpty, let table = image.tables[action.reference.tableID] else { return [] }
    let mayMove = action.event == .update && table.partitioning != nil
    var found: [ArmedTrigger] = []
    for member in image.family(of: table.id) where !image.triggers(of: member.id).isEmpty {
      let columns = Set(texts: action.reference.key.columns.map { table.columns[$0 - 1].name })
      for event in mayMove ? [.insert, .update, .delete] : [action.event] {
        for moment: Trigger.Kind in [.before, [.before, .row], .row, []] {
          found += armed(moment, event, on: member.id, columns: columns)
        }
      }
    }
    return found.filter { image.functions[$0.trigger.functionID]?.isMySQL != true }
  }
}
