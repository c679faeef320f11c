import Metadata
import SQLTypes

/// Holds back a row whose new unique key still belongs to another row of the statement, until that row is written.
///
/// Unlike `RowwisePlan.reinsertsRows`, this keeps each update an update, and needs no notice from the planner. But it cannot swap
/// keys, and knows only keys of plain columns.
struct ShiftOrder {
  typealias Change = RowwiseWrite.Change

  private struct Key: Hashable {
    var index: Int
    var values: [StoredValue]
  }

  private let indexes: [(columns: [Int], nullsAreEqual: Bool)]
  private let types: [SQLType]
  /// The old keys of the statement's rows; false once the row has given its key up.
  private var isHeld: [Key: Bool] = [:]
  private var waiting: [Key: [(number: Int, change: Change)]] = [:]
  private var count = 0
  /// Whether a row has asked for the old key of another one, so that the order of the writes matters.
  private(set) var passesKeys = false
  /// Whether the table and its partitions have no other unique keys.
  let knowsAllKeys: Bool

  /// nil if the table has no such keys.
  init?(_ table: TableDefinition, _ image: Image) {
    types = table.columns.map(\.type)
    indexes = image.indexes(of: table.id).filter { index in
      index.isAlwaysUnique && index.options.condition == nil
        && index.parts.allSatisfy { $0.expression == nil && !table.columns[$0.column - 1].isGenerated }
    }.map { index in (index.parts.map { $0.column - 1 }, index.options.nullsAreEqual) }
    if indexes.isEmpty { return nil }
    let all = image.indexes(ofFamily: table.id).filter { $0.tableID == table.id || $0.parentID == nil }
    knowsAllKeys = all.count(where: \.isAlwaysUnique) == indexes.count
  }

  /// The changes whose keys have not become free, in their original order.
  var stillWaiting: [Change] { waiting.values.joined().sorted { $0.number < $1.number }.map(\.change) }

  func changesKey(_ change: Change) -> Bool {
    guard let old = change.old, let new = change.new else { return false }
    return indexes.contains { $0.columns.contains { old[$0] != new[$0] } }
  }

  mutating func hold(keysOf change: Change) { for key in keys(of: change.old) { isHeld[key] = true } }

  /// Those of these and of the waiting changes that can be written now, in the order in which they must be.
  mutating func ready(after changes: [Change]) -> [Change] {
    var ready: [Change] = []
    for change in changes {
      count += 1
      var pending = [(number: count, change: change)]
      while let next = pending.popLast() {
        let (old, new) = (keys(of: next.change.old), keys(of: next.change.new))
        let wanted = new.filter { isHeld[$0] != nil && !old.contains($0) }
        if !wanted.isEmpty { passesKeys = true }
        if let taken = wanted.first(where: { isHeld[$0] == true }) {
          waiting[taken, default: []].append(next)
          continue
        }
        ready.append(next.change)
        for key in old where !new.contains(key) {
          isHeld[key] = false
          pending += waiting.removeValue(forKey: key) ?? []
        }
      }
    }
    return ready
  }

  private func keys(of row: [StoredValue]?) -> [Key] {
    guard let row else { return [] }
    return indexes.enumerated().compactMap { place, index in
      let values = index.columns.map { KeyOrder.normalized(row[$0], types[$0]) }
      return index.nullsAreEqual || !values.contains(.null) ? Key(index: place, values: values) : nil
    }
  }
}
