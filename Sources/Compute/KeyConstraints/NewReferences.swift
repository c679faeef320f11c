import EventLoop
import Metadata
import SQLPlanner
import SQLTypes

/// Fails a statement of MySQL's dialect if its ON UPDATE actions return to its table and change a reference that it has just written.
///
/// InnoDB runs a row's actions before it writes the row's references, so `SET id = 11, parent = 9 WHERE id = 9` finds no parent.
@LoopActor
package final class NewReferences {
  private let access: any KeyAccess
  /// By foreign key.
  private var written: [ObjectID: [NormalizedKey: [[StoredValue]]]] = [:]
  private var overwritten: (keys: [[StoredValue]], reference: ReferenceChecks.Reference)?

  private typealias NormalizedKey = [StoredValue]

  /// - Parameter all: the keys of the statement's own writes.
  package init(of all: [CheckedKeys], _ access: any KeyAccess) {
    self.access = access
    for keys in all {
      let actions = KeyActions(access).possible(after: all.filter { $0.checks.tableID == keys.checks.tableID })
      for (id, new) in keys.newReferences {
        guard let action = actions.first(where: { $0.reference.key.id == id && $0.event == .update }) else { continue }
        for key in new.keys {
          let normalized = normalized(key, action.reference.key)
          written[id, default: [:]][normalized, default: []].append(key)
        }
      }
    }
  }

  /// Looks for new references that the actions for these keys are about to change.
  package func noteActions(for keys: CheckedKeys) async throws(SQLError) {
    guard !written.isEmpty, access.checksReferences(of: keys.checks.tableID) else { return }
    let checks = ForeignKeyChecks(access)
    for (reference, changes) in checks.groups(of: keys) where overwritten == nil && changes[0].new != nil {
      guard let new = written[reference.key.id] else { continue }
      let cascades = reference.key.options.onUpdate == .cascade
      // If only the key's letter case changes, a reference may already have the value that the cascade assigns.
      let reached = changes.flatMap { change in
        new[normalized(change.old, reference.key), default: []].filter { !cascades || $0 != change.new }
      }
      // A later row of an upsert may have replaced the reference.
      let used = try await checks.used(reached, reference)
      if !used.isEmpty { overwritten = (used, reference) }
    }
  }

  /// Comes after all actions. Throws 23503 if the key of such a reference is gone, and 0A000 if a row has that key now.
  package func check() async throws(SQLError) {
    guard let (keys, reference) = overwritten else { return }
    let checks = ForeignKeyChecks(access)
    if let key = try await checks.missing(keys, reference.key).first { try checks.refuseMissing(key, reference) }
    throw SQLError(
      .featureNotSupported,
      "changing a key and writing a reference to its old value in one statement is not supported "
        + "with the ON UPDATE action of foreign key \"\(reference.key.name)\"",
      hint: "Change the keys first, in a statement of its own.", constraint: reference.key.name)
  }

  private func normalized(_ values: [StoredValue], _ key: ForeignKeyDefinition) -> NormalizedKey {
    guard let parent = access.image.tables[key.referencedTableID] else { return values }
    return KeyColumns(key.referencedColumns, of: parent).identity(values)
  }
}
