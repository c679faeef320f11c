import Metadata
import SQLTypes

/// Finds the rows that a transaction has moved to another piece under the same primary key. Their shards log a delete and an
/// insert, and subscribers get the update that they would get from the unsplit table.
struct PieceMoves {
  /// The changes of one piece of a log.
  struct Part {
    let piece: ShardTail.Piece
    let table: TableDefinition
    /// Whether all actions are published alike. If not, a real delete and insert must not be taken for a move.
    let isUniform: Bool
    let changes: [RowChange]
  }

  private struct Place: Hashable {
    let part: Int
    let change: Int
  }

  private let image: Image
  private var held: [Part] = []
  private var roomBytes = 1 << 20

  init(_ image: Image) { self.image = image }

  /// Returns the parts that need not wait for the transaction's end.
  mutating func add(_ part: Part) -> [Part] {
    if part.piece.definition.isEmpty {
      guard part.isUniform, image.rowKey(of: part.table.id).map(image.spansPieces) == true else { return [part] }
      roomBytes -= part.piece.changes.count
    } else {
      roomBytes = -1
    }
    held.append(part)
    return roomBytes < 0 ? exchange(&held, with: []) : []
  }

  /// Once all parts are added: those that have waited.
  func finish() -> [Part] {
    var replacements: [Place: [RowChange]] = [:]
    for parts in Dictionary(grouping: held.indices, by: { held[$0].table.id }).values where parts.count > 1 {
      let table = held[parts[0]].table
      guard let key = image.rowKey(of: table.id).map({ attributes(of: $0, table) }) else { continue }
      let unique = image.indexes(of: table.id).filter { $0.isUnique || $0.options.isExclusion }
        .flatMap { attributes(of: $0, table) }
      var histories: [[StoredValue]: [Place]] = [:]
      for part in parts {
        for (number, change) in held[part].changes.enumerated() {
          for value in change.values(of: key) {
            histories[value, default: []].append(Place(part: part, change: number))
          }
        }
      }
      for places in histories.values {
        guard let changes = updates(places, keeping: unique) else { continue }
        for place in places { replacements[place] = place == places[0] ? changes : [] }
      }
    }
    return held.enumerated().map { number, part in
      let changes = part.changes.enumerated().flatMap { replacements[Place(part: number, change: $0)] ?? [$1] }
      return Part(piece: part.piece, table: part.table, isUniform: part.isUniform, changes: changes)
    }
  }

  /// All changes of a row that has moved once, as updates. It must keep its unique values, because the logs do not tell their
  /// order among the changes of other rows.
  private func updates(_ places: [Place], keeping unique: [Int]) -> [RowChange]? {
    let runs: [[RowChange]] = Dictionary(grouping: places) { held[$0.part].piece.tabletID }.values
      .map { run in run.map { held[$0.part].changes[$0.change] } }
    guard runs.count == 2, let source = runs.firstIndex(where: { $0.last?.new == nil }) else { return nil }
    let (before, after) = (runs[source], runs[1 - source])
    let move = RowChange(old: before.last?.old, new: after[0].new)
    let changes = Array(before.dropLast()) + [move] + Array(after.dropFirst())
    guard after[0].old == nil, changes.allSatisfy({ $0.old != nil && $0.new != nil }) else { return nil }
    return changes.allSatisfy { $0.values(of: unique).count == 1 } ? changes : nil
  }

  /// Those on which the index may depend, from 0.
  private func attributes(of index: IndexDefinition, _ table: TableDefinition) -> [Int] {
    let isPlain = index.parts.allSatisfy { $0.expression == nil && !table.columns[$0.column - 1].isGenerated }
    guard isPlain, index.options.condition == nil else { return Array(0..<table.attributeCount) }
    return index.parts.map { table.attributeNumber(ofColumn: $0.column) - 1 }
  }
}

extension RowChange {
  /// What its old and new row have in these attributes.
  fileprivate func values(of attributes: [Int]) -> Set<[StoredValue]> {
    Set([old, new].compactMap { row in row.map { row in attributes.map { row[$0] } } })
  }
}
