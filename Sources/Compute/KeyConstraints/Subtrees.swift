import EventLoop
import Metadata
import SQLPlanner
import SQLTypes

/// Follows a foreign key that refers to its own table, level by level.
@LoopActor
package struct Subtrees {
  private typealias Key = [StoredValue]

  private let access: any KeyAccess

  package init(_ access: any KeyAccess) { self.access = access }

  /// Counts the rows that descend from an earlier one of these rows. nil if a row has no key.
  package func countDescendants(among rows: CheckedKeys, by key: ForeignKeyDefinition) async throws(SQLError) -> Int? {
    guard let table = access.image.tables[key.referencedTableID],
      let place = rows.checks.referenced.firstIndex(where: { $0.reference.key.id == key.id }),
      case let given = rows.changes[place].map(\.old), given.count == rows.rowCount
    else { return nil }
    let (parent, width) = (KeyColumns(key.referencedColumns, of: table), key.columns.count)
    var (children, level, seen) = ([Key: [Key]](), given, Set(given))
    while !level.isEmpty {
      for batch in BoundKeyStatement.batches(exchange(&level, with: []), of: access.batchSize) {
        for row in try await access.newestRows(of: key.statement(.findChildren, on: table, keys: batch)) {
          let child = Array(row.suffix(width))
          guard !child.contains(.null) else { continue }
          children[parent.identity(Array(row.prefix(width))), default: []].append(child)
          if seen.insert(child).inserted { level.append(child) }
        }
      }
    }
    var (reached, count) = (Set<Key>(), 0)
    for row in given {
      if reached.contains(row) { count += 1 }
      var pending = [row]
      while let next = pending.popLast() {
        if reached.insert(next).inserted { pending += children[parent.identity(next)] ?? [] }
      }
    }
    return count
  }
}
