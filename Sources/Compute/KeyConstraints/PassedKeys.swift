import Metadata
import SQLPlanner

/// Finds the rows that take over a key which another row loses by an UPDATE or a DELETE: see `CascadeOrder`.
package struct PassedKeys {
  /// The round of rows that swap their keys.
  package static let cyclic = CascadeOrder.cyclic

  private let image: Image
  /// By foreign key.
  private var changes: [ObjectID: [CheckedKeys.Change]] = [:]

  package init(_ image: Image) { self.image = image }

  /// Adds the keys of one row.
  package mutating func add(_ keys: CheckedKeys, row: Int) {
    for (check, own) in zip(keys.checks.referenced, keys.changes) {
      changes[check.reference.key.id, default: []] += own.map { .init(old: $0.old, new: $0.new, row: row) }
    }
  }

  /// Whether no row takes over a key.
  package var isEmpty: Bool { order.rounds().isEmpty }

  /// The round of each row whose actions must wait. Empty if the rows are already in a fitting order.
  package func rounds() -> [Int: Int] {
    let order = order
    return order.followsRows ? [:] : order.rounds()
  }

  private var order: CascadeOrder {
    var order = CascadeOrder()
    for (id, changes) in changes where changes.contains(where: { $0.new != nil }) {
      guard let key = image.reference(id)?.key, key.options.onUpdate == .cascade,
        let parent = image.tables[key.referencedTableID]
      else { continue }
      order.add(changes, types: key.referencedColumns.map { parent.columns[$0 - 1].type })
    }
    return order
  }
}
