import Metadata
import SQLTypes
import TabletSQL

/// The global indexes of a table as a plan knows them, and how their entries follow from rows.
///
/// A write maintains exactly these. If it also wrote the entries of a newer index, an older writer could leave them outdated.
package final class EntryLayout: Sendable, Hashable {
  package let indexes: [GlobalIndex]
  /// The table's columns that any entry needs, from 0. A hidden one is -1.
  package let columns: [Int]
  /// The same as tablets number them.
  package let tabletColumns: [Int]
  private let coders: [EntryCoder]
  /// For each index, the places of its coder's attributes in `columns`.
  private let places: [[Int]]
  private let readsIndexValues: Bool
  /// Whether the first of `columns` is the hidden row key.
  private let hasHiddenKey: Bool
  /// Whether an index `hasRowAddress`.
  package let needsTablet: Bool

  /// nil if it has none.
  init?(_ table: TableDefinition, _ image: Image) {
    indexes = GlobalIndexes(image).of(table: table.id)
    guard !indexes.isEmpty else { return nil }
    coders = indexes.map { EntryCoder($0, table) }
    // Tablets have a hidden row key before the first attribute. Like a primary key, it shows that there is a row.
    let hiddenKey = image.rowKey(of: table.id) == nil ? [0] : []
    let numbers = hiddenKey + Set(coders.flatMap(\.attributes)).sorted()
    columns = numbers.map { (table.column(ofAttribute: $0) ?? 0) - 1 }
    tabletColumns = numbers.map { $0 - 1 + hiddenKey.count }
    places = coders.map { $0.attributes.compactMap(numbers.firstIndex) }
    hasHiddenKey = !hiddenKey.isEmpty
    needsTablet = indexes.contains(where: \.hasRowAddress)
    readsIndexValues = columns.dropFirst(hiddenKey.count).contains(-1)
  }

  /// The columns of the table, from 0, on which the global indexes of it or its partitions may depend.
  package static func columns(below table: TableDefinition, _ image: Image) -> Set<Int> {
    let layouts = image.leaves(of: table.id).compactMap { EntryLayout($0, image) }
    guard !layouts.contains(where: \.readsIndexValues) else { return Set(table.columns.indices) }
    return Set(layouts.flatMap(\.columns)).subtracting([-1])
  }

  /// For each of `indexes`, the entries of new rows; nil if only the shard's report can tell, or an expression fails.
  package func entries(ofRows rows: [[StoredValue]], _ evaluate: Evaluate) -> [[[StoredValue]]]? {
    guard !needsTablet else { return nil }
    let all = indexes.indices.compactMap { entries(in: $0, ofRows: rows, evaluate) }
    return all.count == indexes.count ? all : nil
  }

  /// The same for one index. An entry gets the address of no row.
  package func entries(in index: Int, ofRows rows: [[StoredValue]], _ evaluate: Evaluate) -> [[StoredValue]]? {
    let inputs = places[index].map { columns[$0] }
    guard !inputs.contains(-1) else { return nil }
    return try? rows.compactMap { row in
      try coders[index].entry(for: inputs.map { row[$0] }, at: [.integer(0), .integer(0)], evaluate)
    }
  }

  /// The entries to delete and then to insert for a series of changes. Those that come and go again, or stay, are left out.
  ///
  /// - Parameter changes: the old values of `columns`, then the new ones. Without a row, all are NULL. If it `needsTablet`,
  ///   the id of the row's tablet follows.
  package func difference(in index: Int, after changes: [ArraySlice<StoredValue>], _ evaluate: Evaluate)
    throws(SQLError) -> (
      removed: [[StoredValue]], added: [[StoredValue]]
    )
  {
    var entries: [(values: [StoredValue], balance: Int)] = []
    // By bytes, because an entry must have the row's own form of a value: -0 is not 0.
    var known: [[UInt8]: Int] = [:]
    // Without a row key in it, an entry can pass to another row. The builder may not have added it for the first one.
    let tellsRows = hasHiddenKey && !indexes[index].isReadable
    func count(_ values: ArraySlice<StoredValue>, _ step: Int, in tablet: StoredValue?) throws(SQLError) {
      guard values.contains(where: { !$0.isNull }),
        let entry = try coders[index].entry(
          for: places[index].map { values[values.startIndex + $0] }, at: [tablet ?? .null, values[values.startIndex]],
          evaluate)
      else { return }
      let name = RowCodec.encode(tellsRows ? entry + values.prefix(1) : entry)
      if let place = known[name] { return entries[place].balance += step }
      known[name] = entries.count
      entries.append((entry, step))
    }
    for change in changes {
      try count(change.prefix(columns.count), -1, in: change.last)
      try count(change.dropFirst(columns.count).prefix(columns.count), 1, in: change.last)
    }
    return (
      entries.filter { $0.balance < 0 }.map(\.values),
      entries.flatMap { repeatElement($0.values, count: max(0, $0.balance)) }
    )
  }

  package static func == (left: EntryLayout, right: EntryLayout) -> Bool {
    left.indexes.elementsEqual(right.indexes) { $0.entryTable.id == $1.entryTable.id }
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(indexes.count) }
}

/// What the planner knows about a write's effect on the entries of global indexes.
package enum EntryEffect: Sendable {
  /// Only the shard can tell.
  case unknown
  /// It assigns none of their columns.
  case unchanged
  /// Each run inserts a row, whose indexed columns are exactly its parameters.
  case ofParameters
}

/// Makes the fragments that write an entry table.
package struct EntryRouter: Sendable {
  private let router: PartitionRouter
  private let insertion: SQLTemplate
  private let deletion: SQLTemplate
  private let deletesByKey: Bool

  /// nil if the entry table no longer exists.
  package init?(_ index: GlobalIndex, _ image: Image) {
    router = PartitionRouter(tree: PartitionTree(index.entryTable.id, image: image))
    guard !router.tree.leaves.isEmpty else { return nil }
    let names = index.entryTable.columns.map { TabletSchema.quoted($0.name) }
    let places = names.indices.map { "?\($0 + 1)" }
    func list(_ items: [String]) -> String { "(\(items.joined(separator: ", ")))" }
    func template(_ head: String, _ tail: String) -> SQLTemplate {
      SQLTemplate(parts: [.text(head), .table(0), .text(tail)], parameters: [], columnCount: 0)
    }
    insertion = template("INSERT INTO ", " \(list(names)) VALUES \(list(places))")
    deletesByKey = !index.hasRowAddress || index.enforcesUniqueness
    // While the index is filled, the entry with a row's unique value may be that of an unchecked duplicate.
    let condition = " WHERE " + index.entryCondition
    guard !deletesByKey else {
      deletion = template("DELETE FROM ", condition)
      return
    }
    // A row that has an entry with its present address must leave the older entry to its duplicate.
    let (key, tablet) = (names.prefix(index.keyCount).joined(separator: ", "), index.addressPlaces.lowerBound)
    var search = template("DELETE FROM ", " WHERE (\(key)) = (SELECT \(key) FROM ")
    search.parts += [.table(0), .text("\(condition) ORDER BY \(names[tablet]) <> \(places[tablet]) LIMIT 1)")]
    deletion = search
  }

  /// The parameters of each run are an entry.
  package func fragments(_ entries: [[StoredValue]], inserts: Bool) throws(SQLError) -> [RoutedRows] {
    var byLeaf: [Int: [Int]] = [:]
    for (place, entry) in entries.enumerated() { byLeaf[try router.leaf(for: entry), default: []].append(place) }
    return byLeaf.keys.sorted().map { leaf in
      let fragment = (inserts ? insertion : deletion).fragment(
        [router.tree.leaves[leaf]], [], isWrite: true, isKeyed: inserts || deletesByKey)
      return RoutedRows(fragment: fragment, rows: byLeaf[leaf] ?? [])
    }
  }
}

extension GlobalIndex {
  /// Whether a duplicate cannot get past its entries, so that nobody needs to look in all pieces.
  package var refusesDuplicates: Bool { isReadable && enforcesUniqueness }
}
