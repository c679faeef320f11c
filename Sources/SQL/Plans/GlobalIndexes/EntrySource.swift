import Metadata
import SQLTypes
import TabletSQL

/// A readable global index as plans use it (docs/design/global-indexes.md). A class, because each execution passes it on.
package final class EntrySource: Sendable {
  package let global: GlobalIndex
  /// The pieces of the entry table. Unless it is computed, its key column has the position that it has in the indexed table.
  package let entries: PartitionTree
  /// The pieces of the indexed table.
  package let pieces: PartitionTree
  package let table: TableDefinition
  package let coder: EntryCoder

  /// nil if entries cannot be read, or cannot tell a row's piece.
  package init?(_ global: GlobalIndex, _ image: Image) {
    guard global.isReadable, let table = image.tables[global.index.tableID], let key = image.pieceKey(of: table.id),
      global.columns.contains(key.column)
    else { return nil }
    var entries = PartitionTree(global.entryTable.id, image: image)
    guard !entries.root.isLoose, !entries.leaves.isEmpty else { return nil }
    if entries.root.isSplit, global.computedKey == nil { entries.root.keyColumns = [global.columns[0] - 1] }
    (self.global, self.entries, self.table) = (global, entries, table)
    coder = EntryCoder(global, table)
    pieces = PartitionTree(table.id, image: image)
    guard pieces.root.canPrune(by: key.type), entries.root.keyTypes.allSatisfy(entries.root.canPrune) else {
      return nil
    }
  }

  /// Those of a table or of one partition.
  package static func all(of table: ObjectID, in image: Image) -> [EntrySource] {
    GlobalIndexes(image).of(table: table).compactMap { EntrySource($0, image) }
  }

  /// Positions in the indexed table, from 0.
  package var splitColumn: Int { pieces.root.keyColumns[0] }
  package var keyColumns: [Int] { global.keyColumns.map { $0 - 1 } }

  /// More entries than these probably name every piece.
  package var maximumEntries: Int { min(max(64, 8 * pieces.leaves.count), 512) }

  /// Fragments without SQL, which tell a snapshot that the entries may be read.
  package var candidates: [Fragment] {
    entries.leaves.map {
      Fragment(shardID: $0.shardID, tablets: [$0], sql: "", parameters: [], columnCount: 0, isWrite: false)
    }
  }

  /// The piece of a row with this value in `splitColumn`.
  package func piece(of value: StoredValue) -> TabletID? {
    pieces.leaf(forKey: value).map { pieces.leaves[$0].tabletID }
  }

  /// Makes SQL for a piece of the table read a piece of the entries. SQLite flattens the subquery that renames their columns.
  package func reading(_ template: SQLTemplate) -> SQLTemplate {
    let names = zip(global.entryTable.columns, global.columns).map {
      "\(TabletSchema.quoted($0.name)) AS \(TabletSchema.quoted(table.columns[$1 - 1].name))"
    }
    var result = template
    // Entries have other columns.
    (result.keyParameters, result.partsWithKeys, result.partsOfPrefix) = ([], nil, nil)
    result.parts = template.parts.withoutPaths.flatMap { part -> [SQLTemplate.Part] in
      part == .table(0) ? [.text("(SELECT \(names.joined(separator: ", ")) FROM "), part, .text(")")] : [part]
    }
    return result
  }

  /// Whether `fragments(finding:)` can look up the index's values.
  package var findsValues: Bool { global.enforcesUniqueness || global.computedKey != nil }

  /// Queries that return `splitColumn` of each entry with one of these values of the index. A `ComputedKey` also takes first values.
  ///
  /// - Parameter isNumbered: the index of the value comes first. Otherwise they stop after more than `maximumEntries` rows.
  package func fragments(finding values: ArraySlice<[StoredValue]>, isNumbered: Bool = true) -> [Fragment] {
    let keys = values.map(coder.key)
    guard let width = keys.first?.count else { return [] }
    let names = global.entryTable.columns.prefix(width).map(\.name)
    let tests = names.enumerated().map { "e.\($1) = k.column\($0 + 2)" }.joined(separator: " AND ")
    let row = "(?" + String(repeating: ", ?", count: width) + ")"
    let results = (isNumbered ? "k.column1, e." : "e.") + table.entryName(ofColumn: splitColumn + 1)
    let groups = Dictionary(grouping: keys.indices) { entries.leaf(forKey: keys[$0][0]) ?? 0 }
    return groups.sorted { $0.key < $1.key }.map { leaf, places in
      let rows = places.map { _ in row }.joined(separator: ", ")
      let parameters = places.flatMap { [StoredValue.integer(Int64(values.startIndex + $0))] + keys[$0] }
      let template = SQLTemplate(
        parts: [
          .text("SELECT \(results) FROM (VALUES \(rows)) AS k CROSS JOIN "), .table(0),
          .text(" AS e WHERE \(tests)" + (isNumbered ? "" : " LIMIT \(maximumEntries + 1)")),
        ], parameters: parameters.map { .constant($0) }, columnCount: isNumbered ? 2 : 1)
      return template.fragment([entries.leaves[leaf]], [])
    }
  }
}

extension PartitionTree {
  /// For a table without partitions.
  func leaf(forKey value: StoredValue) -> Int? {
    root.leaf ?? root.child(forKey: [value]).flatMap { root.children[$0].node.leaf }
  }
}
