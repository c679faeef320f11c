import Execution
import Metadata
import SQLPlanner
import SQLTypes

/// Policies, triggers and publications that use a column which changes.
extension TableAlteration {
  /// Those of the table and its partitions.
  func attachments(using column: String) -> [Attachment] {
    after.family(of: id).flatMap { after.attachments[$0.id] ?? [] }.filter { $0.columns.contains(column) }
  }

  /// The commands that rename a column in the attachments' lists of columns. The statements of a rule cannot follow, so the
  /// log refuses to rename their columns.
  func renamingInAttachments(_ column: String, to newName: String) -> [Command] {
    func renamed(_ names: [String]) -> [String] { names.map { $0 == column ? newName : $0 } }
    return attachments(using: column).filter { $0.rule == nil && after.mysqlOrder(of: $0) == nil }.map { old in
      var attachment = old
      attachment.columns = renamed(old.columns)
      if let object = old.statisticsObject { attachment.statisticsObject?.columns = renamed(object.columns) }
      if var trigger = old.trigger {
        trigger.columns = renamed(trigger.columns)
        if Trigger.builtIns.values.contains(trigger.functionID.rawValue) {
          trigger.arguments = renamed(trigger.arguments)
        }
        attachment.content = .trigger(trigger)
      }
      return .attachment(.set(attachment))
    }
  }

  /// The commands that make statistics follow a renamed column, and forget one that is dropped or converted.
  func keptStatistics() -> [Command] {
    before.family(of: id).flatMap { old -> [Command] in
      guard let new = after.tables[old.id], var statistics = before.statistics(of: old.id) else { return [] }
      statistics.columns = statistics.columns.compactMap { measured in
        guard let number = old.columnNumber(measured.name),
          let column = new.column(ofAttribute: old.attributeNumber(ofColumn: number)).map({ new.columns[$0 - 1] }),
          column.type == old.columns[number - 1].type, !isRewritten || retypedColumns[measured.name] == nil
        else { return nil }
        var kept = measured
        kept.name = column.name
        return kept
      }
      return after.properties(of: old.id).setting(.statistics(statistics))
    }
  }

  /// Rewrites the conditions that name a renamed column, or in which a new name would hide another column.
  func keepConditions() throws(SQLError) {
    let changed = Set(before.family(of: id).filter { $0.columns != after.tables[$0.id]?.columns }.map(\.id))
    guard !changed.isEmpty else { return }
    let conditions = AttachedConditions(before: session.state.alterationPlanner(before), after: planner)
    for old in conditions.attachments(using: changed.contains) {
      if let new = conditions.withLaterColumns(old) {
        if new.conditions != old.conditions { try add(.attachment(.set(new))) }
      } else {
        guard isCascade, !droppedColumns.isEmpty, retypedColumns.isEmpty else { throw conditions.refusal(old) }
        try add(.attachment(.drop(old.id, parentID: old.parentID)))
      }
    }
  }
}
