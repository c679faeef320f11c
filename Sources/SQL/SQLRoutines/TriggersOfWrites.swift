import Metadata
import SQLPlanner

/// The triggers that a statement's writes may fire.
package struct TriggersOfWrites {
  private let all: [Attachment]
  private let image: Image

  package init(_ writes: [PlannedWrite], in image: Image) {
    all = writes.flatMap { $0.affectedTables(in: image) }.flatMap { image.triggers(of: $0) }
    self.image = image
  }

  /// Those of the tables that the actions of foreign keys may change after these writes.
  package init(actionsOf writes: [PlannedWrite], in image: Image) {
    self.init(image.attachments.isEmpty ? [] : PlannedWrite.actions(following: writes, in: image), in: image)
  }

  package var isEmpty: Bool { all.isEmpty }

  /// Whether the function or the statement-level WHEN of one must not see the written rows.
  package var includeStable: Bool {
    all.contains { attachment in
      guard let trigger = attachment.trigger else { return false }
      let called = [trigger.functionID] + (trigger.kind.contains(.row) ? [] : attachment.dependencies)
      return called.compactMap { image.functions[$0] }.contains { $0.volatility != .volatile && !$0.isMySQL }
    }
  }

  /// The functions of the triggers that run before a write has begun its next row.
  package var functionsBetweenRows: Set<ObjectID> {
    var found: Set<ObjectID> = []
    for attachment in all {
      guard let trigger = attachment.trigger, trigger.kind.contains(.row) else { continue }
      if trigger.kind.moment != .row || image.mysqlOrder(of: attachment) != nil { found.insert(trigger.functionID) }
      found.formUnion(attachment.dependencies.filter { $0 != trigger.functionID })
    }
    return found.filter { image.functions[$0] != nil }
  }
}
