import SQLTypes

/// The order in which ON UPDATE CASCADE follows the rows of one statement.
///
/// A cascade finds child rows by the old key. After `id = id + 1`, the children of 2 must therefore move to 3 before those of 1
/// move to 2. The order is the same for all foreign keys, because several of them can lead to one column.
struct CascadeOrder {
  /// For each row, the rows that take over one of its old keys.
  private var successors: [Int: [Int]] = [:]
  private var predecessorCounts: [Int: Int] = [:]

  /// The round of rows that exchange their keys in a cycle, and of the rows that wait for them.
  static let cyclic = Int.max

  /// Adds the changes of one referenced key, whose columns have these types.
  mutating func add(_ changes: [CheckedKeys.Change], types: [SQLType]) {
    func normalized(_ key: [StoredValue]) -> [StoredValue] { zip(key, types).map { KeyOrder.normalized($0, $1) } }
    let owners = Dictionary(changes.map { (normalized($0.old), $0.row) }) { first, _ in first }
    for change in changes {
      guard let new = change.new, let owner = owners[normalized(new)], owner != change.row else { continue }
      successors[owner, default: []].append(change.row)
      predecessorCounts[change.row, default: 0] += 1
    }
  }

  /// Whether rows wait only for earlier ones.
  var followsRows: Bool { successors.allSatisfy { row, waiting in waiting.allSatisfy { $0 > row } } }

  /// The round of each row that has to wait, from 1 on. All other rows belong to round 0.
  func rounds() -> [Int: Int] {
    var waiting = predecessorCounts
    var rounds = waiting.mapValues { _ in Self.cyclic }
    var ready = successors.keys.filter { waiting[$0] == nil }
    var round = 0
    while !ready.isEmpty {
      round += 1
      for row in exchange(&ready, with: []).flatMap({ successors[$0] ?? [] }) {
        waiting[row, default: 0] -= 1
        guard waiting[row] == 0 else { continue }
        rounds[row] = round
        ready.append(row)
      }
    }
    return rounds
  }
}
