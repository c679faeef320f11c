import SQLTypes

/// An addition to an index of a split table that finds rows without asking every piece (docs/design/global-indexes.md).
///
/// Its entries are the rows of a hidden table. A row has one entry, unless one of its `keyColumns` is NULL: then it has none.
/// With a `computedKey`, only the rows in the index have one, and NULL counts as a value under NULLS NOT DISTINCT.
/// The table gets a new `version` when the index appears or disappears, and when `isReadable` changes.
package struct GlobalIndex: Sendable, Hashable {
  /// Writers maintain the entries in every phase, and an entry that exists is always right.
  ///
  /// In the phases other than `readable`, a row's entry may be missing. So writers delete the old entry if it exists, then
  /// insert the new one, and still check a unique value in all pieces.
  /// They must change the newest entries: the builder may have added one after their snapshot.
  package enum Phase: Int, Sendable {
    case writeOnly = 1
    /// A builder adds the entries of older rows. It holds a row's lock while it adds the entry.
    case filling
    case readable
    /// It is about to be dropped, but older plans may still read it. Its table may no longer be split.
    case retiring
  }

  /// The choices that the index's definition leaves open.
  package struct Options: Sendable, Hashable {
    /// Entries have all columns that the table has when the build begins. Those of INCLUDE they always have.
    package var includesAllColumns: Bool
    /// Consecutive integers share a piece of the entry table.
    package var hashesRuns: Bool
    /// Further columns that entries have, by attribute number. Dropped ones are ignored.
    package var includedAttributes: Set<Int> = []
    package init(includesAllColumns: Bool = false, hashesRuns: Bool = false) {
      (self.includesAllColumns, self.hashesRuns) = (includesAllColumns, hashesRuns)
    }
  }

  package let index: IndexDefinition
  /// An ordinary table with a primary key, split by a hash of its first column. Its columns have the types and collations of
  /// the table's, without domains, but other names. It has no owner, no grants, and no schema in `Image.schemas`.
  package let entryTable: TableDefinition
  package let phase: Phase
  /// If it is `readable`: a snapshot has all entries if its metadata index is at least this.
  package let readableSince: UInt64
  /// For each column of the entry table, the table's column, from 1. None occurs twice. The first is the index's first. Among
  /// them are the index's other leading columns, the row key and the column by which the table is split.
  /// With a `computedKey`, only the last two.
  package let columns: [Int]
  package let computedKey: ComputedKey?
  /// The entry table's primary key is its first `keyCount` columns.
  package let keyCount: Int
  /// Whether the key is exactly that of a unique index, so that a duplicate entry is a violation of `index`.
  ///
  /// Otherwise the row key or the row's address follows the values. Without a `computedKey`, only the first value can then be NULL in a row, and entries
  /// ignore the index's condition.
  package let enforcesUniqueness: Bool

  /// The place of the first of `columns` in an entry.
  package var firstCopy: Int { computedKey == nil ? 0 : entryTable.columns.count - columns.count - 1 }

  /// Whether entries have `ComputedKey.addressNames`. They tell rows apart if the table has no row key, and a piece can have equal
  /// values until the key is checked.
  package var hasRowAddress: Bool { firstCopy > ComputedKey.keyNames.count }

  /// A query may use the entries only if each of these columns of the table is NOT NULL, or the query rejects NULL in it.
  /// Not for a `computedKey`.
  package var keyColumns: [Int] { Array(columns.prefix(keyCount)) }

  package var isReadable: Bool { phase == .readable }
}

/// What the log records about a global index, as a property of its table. Since feature level 29.
package struct GlobalIndexState: Sendable, Hashable {
  package var indexID: ObjectID
  /// What `GlobalIndexCommand.request` has asked for; nil if only the index's option asks for it, or nothing does.
  package var request: GlobalIndex.Options?
  /// nil until a build begins.
  package var entryTableID: ObjectID?
  package var phase = GlobalIndex.Phase.writeOnly
  package var readableSince: UInt64 = 0
  package var progress = GlobalIndexProgress()
  /// Why the last build was rolled back. No other begins until the index is requested again.
  package var failure: String?
  package init(indexID: ObjectID, request: GlobalIndex.Options? = nil) {
    (self.indexID, self.request) = (indexID, request)
  }

  /// One word or two: `waiting`, `failed`, or the phase.
  package var status: String {
    guard entryTableID != nil, failure == nil else { return failure == nil ? "waiting" : "failed" }
    return phase == .writeOnly ? "write-only" : "\(phase)"
  }

  /// For people.
  package var text: String {
    status + (failure.map { ": \($0)" } ?? (phase == .filling ? ", \(progress.rowCount) rows so far" : ""))
  }
}

/// How far a global index is filled.
package struct GlobalIndexProgress: Sendable, Hashable {
  package var rowCount: UInt64
  /// The pieces with lower ids are done.
  package var tabletID = TabletID(rawValue: 0)
  /// That piece's rows up to this row key have their entries. Empty at its start.
  package var lastKey: [StoredValue]
  package init(rowCount: UInt64 = 0, lastKey: [StoredValue] = []) {
    (self.rowCount, self.lastKey) = (rowCount, lastKey)
  }
}

/// Commands about the global index of one index: `Command.migration(.globalIndex(indexID, …))`.
package enum GlobalIndexCommand: Sendable, Hashable {
  /// Asks for it, before or after the split. A compute node builds it once it fits and no migration of the table is open.
  /// Other options than before rebuild it. `WITH (global = false)` overrides the request.
  case request(GlobalIndex.Options)
  /// Takes the request back.
  case withdraw
  /// Creates the entry table. This and the rest are the steps of a builder.
  case begin
  case advance(entryTableID: ObjectID, GlobalIndexProgress)
  case complete(entryTableID: ObjectID)
  /// Without a failure, the index is built again afterwards.
  case retire(entryTableID: ObjectID, failure: String?)
  /// Drops the entry table of a retiring index.
  case end(entryTableID: ObjectID)
}

/// The global indexes of an image.
package struct GlobalIndexes {
  /// The `schemaID` of entry tables: PostgreSQL's `pg_toast`, which no image has.
  package static let schemaID = ObjectID(rawValue: 99)
  /// What operators see in its place.
  package static let schemaName = "(global index)"

  let image: Image

  package init(_ image: Image) { self.image = image }

  /// Those of a table or partition that writers must maintain, in any phase. Costs one lookup if there are none.
  package func of(table id: ObjectID) -> [GlobalIndex] { states(of: id).compactMap(resolve) }

  package func of(index: IndexDefinition) -> GlobalIndex? { state(of: index).flatMap(resolve) }

  package func of(entryTable table: TableDefinition) -> GlobalIndex? {
    table.indexOfEntries.flatMap { image.indexes[$0] }.flatMap(of(index:))
  }

  package func states(of tableID: ObjectID) -> [GlobalIndexState] {
    image.attachments[tableID]?.compactMap(\.globalIndex) ?? []
  }

  package func state(of index: IndexDefinition) -> GlobalIndexState? {
    states(of: index.tableID).first { $0.indexID == index.id }
  }

  /// `WITH (global = …)` of the index, or of the partitioned index above it.
  package func option(of index: IndexDefinition) -> Bool? {
    index.options.isGlobal ?? index.parentID.flatMap { image.indexes[$0] }.flatMap(option)
  }

  /// Why the index cannot be global in a table that is split by that column, from 1; nil if it can.
  package func obstacle(to index: IndexDefinition, splitBy column: Int?) -> String? {
    guard let table = image.tables[index.tableID], let column else { return "its table is not split by a column" }
    guard index.options.isOrdered, !index.options.isExclusion else { return "it is not a B-tree" }
    let hasRowKey = image.rowKey(of: table.id) != nil
    if needsComputedKey(index, splitBy: column), hasRowKey || index.isUnique { return nil }
    guard hasRowKey else { return "its table has no primary key" }
    guard let first = table.leadingColumns(of: index).first, table.columns[first - 1].type.isSplittable else {
      return "it does not begin with a column by which a table can be split"
    }
    return first == column ? "its table is split by its first column" : nil
  }

  /// Whether new entries get a `ComputedKey`, because copies of columns could not find the index's rows or its duplicates.
  package func needsComputedKey(_ index: IndexDefinition, splitBy column: Int?) -> Bool {
    guard image.featureLevel >= FeatureLevel.scaling, let table = image.tables[index.tableID] else {
      return false
    }
    guard index.parts[0].expression == nil else { return true }
    guard index.isUnique, !index.parts.contains(where: { $0.column == column }) else { return false }
    return !table.hasUniqueEntries(index) || !table.columns[index.parts[0].column - 1].type.isSplittable
      || image.rowKey(of: table.id) == nil
  }

  /// Whether its entries lack a `ComputedKey` that new ones would have.
  package func isOutdated(_ index: IndexDefinition) -> Bool {
    guard let global = of(index: index), global.computedKey == nil else { return false }
    return needsComputedKey(index, splitBy: image.pieceKey(of: index.tableID)?.column)
  }

  /// Whether a global index of the table is wanted and fits, but is neither readable nor has failed.
  package func isBuilding(_ tableID: ObjectID) -> Bool {
    image.indexes(of: tableID).contains {
      wanted($0) != nil && state(of: $0)?.failure == nil && of(index: $0)?.isReadable != true
    }
  }

  /// The tables with a global index to build or to drop, ascending.
  package var tablesWithWork: [ObjectID] {
    guard image.featureLevel >= FeatureLevel.scaling else { return [] }
    let retiring = image.attachments { $0.globalIndex?.phase == .retiring }.map(\.parentID)
    return Set(image.splitTables.lazy.filter(isBuilding)).union(retiring).sorted()
  }

  /// Whether no build may begin now, because its new `definitionIndex` would end a migration or a schema change.
  package func mustWait(_ table: TableDefinition) -> Bool {
    image.ancestry(of: table).contains { image.schemaChanges.ofObject[$0.id] != nil }
      || image.tablets(of: table.id).contains {
        image.migrations.open(of: $0.id).map { $0.phase.isForward || $0.phase == .reversing } ?? false
      }
  }

  /// nil if the index should not be global, or cannot be.
  package func wanted(_ index: IndexDefinition) -> GlobalIndex.Options? {
    let request = state(of: index)?.request
    guard option(of: index) ?? (request != nil),
      obstacle(to: index, splitBy: image.pieceKey(of: index.tableID)?.column) == nil
    else { return nil }
    return request ?? GlobalIndex.Options()
  }

  /// For an index that begins with a foreign key: the referenced table's piece for each of these pieces of entries. Entries belong on
  /// its shard, where an INSERT locks the referenced row anyway. nil unless that table is cut alike, and uses the same shards as the
  /// index's table.
  package func referencedPieces(of index: IndexDefinition, for entries: [Piece]) -> [TabletDefinition]? {
    guard let table = image.tables[index.tableID],
      !needsComputedKey(index, splitBy: image.pieceKey(of: table.id)?.column)
    else { return nil }
    let (first, shards) = (index.parts[0].column, Set(image.tablets(of: table.id).map(\.shardID)))
    for (_, key) in image.foreignKeys(of: table.id) {
      guard let place = key.columns.firstIndex(of: first), let split = image.pieceKey(of: key.referencedTableID),
        split.column == key.referencedColumns[place], split.hashing == entries.first?.hashing,
        split.type.isPlaced(like: table.columns[first - 1].type)
      else { continue }
      let all = image.tablets(of: key.referencedTableID)
      let found = entries.compactMap { entry in all.first { $0.piece?.bound == entry.bound } }
      if found.count == entries.count, Set(found.map(\.shardID)) == shards { return found }
    }
    return nil
  }

  /// The same for the present entries.
  package func referencedPieces(of global: GlobalIndex) -> [(entries: TabletDefinition, referenced: TabletDefinition)]?
  {
    let entries = image.tablets(of: global.entryTable.id)
    return referencedPieces(of: global.index, for: entries.compactMap(\.piece)).map {
      zip(entries, $0).map { ($0, $1) }
    }
  }

  private func resolve(_ state: GlobalIndexState) -> GlobalIndex? {
    guard let entries = state.entryTableID.flatMap({ image.tables[$0] }), let key = image.rowKey(of: entries.id),
      let index = image.indexes[state.indexID], let table = image.tables[index.tableID]
    else { return nil }
    let columns = entries.columns.compactMap { Int($0.name.dropFirst()).flatMap(table.column(ofAttribute:)) }
    let computed = ComputedKey(of: entries)
    let others = ComputedKey.keyNames + ComputedKey.addressNames + [ComputedKey.spellingName]
    guard columns.count == entries.columns.count(where: { !others.contains($0.name) }) else { return nil }
    return GlobalIndex(
      index: index, entryTable: entries, phase: state.phase, readableSince: state.readableSince, columns: columns,
      computedKey: computed, keyCount: key.parts.count,
      enforcesUniqueness: computed == nil ? table.hasUniqueEntries(index) : index.isAlwaysUnique)
  }
}

extension TableDefinition {
  /// The option of an entry table that has the id of its index.
  package static let entriesOption = "entries_of"

  /// Whether its rows are the entries of a global index.
  package var isEntryTable: Bool { schemaID == GlobalIndexes.schemaID }

  package var indexOfEntries: ObjectID? {
    isEntryTable ? options[Self.entriesOption].flatMap { UInt32($0) }.map { ObjectID(rawValue: $0) } : nil
  }

  func qualifiedName(in image: Image) -> String {
    "\(isEntryTable ? GlobalIndexes.schemaName : image.schemas[schemaID]?.name ?? "").\(name)"
  }

  /// The name of a column, from 1, in entry tables. It lasts through renames, and drops of other columns.
  package func entryName(ofColumn column: Int) -> String { "c\(attributeNumber(ofColumn: column))" }

  /// The index's columns before the first part that a primary key could not have.
  package func leadingColumns(of index: IndexDefinition) -> [Int] {
    index.parts.prefix { $0.expression == nil && columns[$0.column - 1].type.sqliteKeyFunction == nil }.map(\.column)
  }

  /// Whether copies of its columns can enforce the index.
  package func hasUniqueEntries(_ index: IndexDefinition) -> Bool {
    index.isAlwaysUnique && index.options.condition == nil && !index.options.nullsAreEqual
      && Set(leadingColumns(of: index)).count == index.parts.count
  }
}

extension IndexOptions {
  /// `WITH (global = …)`.
  package var isGlobal: Bool? {
    parameters.contains("global=true") ? true : parameters.contains("global=false") ? false : nil
  }
}

extension Attachment {
  package var globalIndex: GlobalIndexState? {
    if case .property(.globalIndex(let state)) = content { state } else { nil }
  }
}
