import Metadata
import SQLPlanner

/// A foreign key's action that a statement may cause.
package struct PossibleAction: Hashable {
  package let reference: ReferenceChecks.Reference
  /// What it does to the referring rows; empty for RESTRICT.
  package let event: Trigger.Kind
  /// false if another action causes it.
  package let isDirect: Bool

  /// nil for NO ACTION.
  init?(_ reference: ReferenceChecks.Reference, isDelete: Bool, isDirect: Bool) {
    let action = isDelete ? reference.key.options.onDelete : reference.key.options.onUpdate
    guard action != .noAction else { return nil }
    (self.reference, self.isDirect) = (reference, isDirect)
    event = action == .restrict ? [] : isDelete && action == .cascade ? .delete : .update
  }

  /// Whether it assigns a column by which the action of another foreign key finds its rows.
  package func overlaps(_ other: PossibleAction) -> Bool {
    event == .update && reference.tableID == other.reference.tableID && reference.key.id != other.reference.key.id
      && reference.key.columns.contains(where: other.reference.key.columns.contains)
  }

  /// These actions and all that may follow from them.
  package static func reached(from first: [PossibleAction], in image: Image) -> [PossibleAction] {
    var (found, pending, seen) = (first, first, Set(first))
    while let action = pending.popLast() {
      let next = action.following(in: image).filter { seen.insert($0).inserted }
      found += next
      pending += next
    }
    return found
  }

  private func following(in image: Image) -> [PossibleAction] {
    guard !event.isEmpty, let table = image.tables[reference.tableID] else { return [] }
    let assigned = reference.key.columns
    let own = image.references(to: table.id).filter { _, key in
      event == .delete || key.referencedColumns.contains { assigned.contains($0) || table.columns[$0 - 1].isGenerated }
    }
    func actions(_ keys: [(table: TableDefinition, key: ForeignKeyDefinition)], isDelete: Bool) -> [PossibleAction] {
      keys.compactMap { PossibleAction(.init(tableID: $0.id, key: $1), isDelete: isDelete, isDirect: false) }
    }
    // An updated row may leave a referenced partition.
    let below = image.references(below: table.id)
    return actions(own + below, isDelete: event == .delete) + actions(below, isDelete: true)
  }
}
