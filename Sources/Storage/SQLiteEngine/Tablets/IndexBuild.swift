import CSQLite
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import Synchronization
import TabletSQL

/// Builds the B-trees of new indexes in the tablet's own file, in short transactions between those of the log.
///
/// SQLite sorts the entries of one version of the tablet. Once they are all in their trees, the rows that have changed since
/// (`ChangeList`) get their entries again. The entry that creates the indexes gives the trees their names. The file notes
/// which trees are filled, so a replay of that entry only has to repeat the changes.
///
/// Unchecked: one job at a time uses it, except for `interrupt`.
final class IndexBuild: ShadowWork, @unchecked Sendable {
  private static let changesPerStep = ShadowBuilder.closeChanges
  private static let filledTrees = IndexTree.prefix + "_filled"

  let table: TableDefinition
  let indexes: [IndexDefinition]
  private let id: TabletID
  private let path: String
  private let former: FormerTable
  private let trees: [IndexTree]
  private let spill: SpillStore
  private var start: FixedTablet?
  private var writer: TabletConnection?
  private let reader = Mutex<TabletConnection?>(nil)
  private var sorted: SQLiteStatement?
  /// How many trees have all entries of `start`.
  private var filled = 0
  private var batch: (bytes: [UInt8], count: Int, isLast: Bool) = ([], 0, false)
  private var entries: UInt64 = 0
  /// The number of the last change that was repeated.
  private var repeated: Int64 = 0
  /// Entries whose unique keys were taken, perhaps by a row whose change is still to be repeated.
  private var suspects: [(tree: IndexTree, entry: [StoredValue])] = []

  var isCopied: Bool { filled == trees.count }
  var rows: UInt64 { entries / UInt64(trees.count) }

  /// - Parameter start: the tablet right after `createTrees`; nil: they are filled.
  init(
    _ id: TabletID, _ trees: [IndexTree], _ start: FixedTablet?, _ former: FormerTable, table: TableDefinition,
    indexes: [IndexDefinition], path: String, spill: SpillStore
  ) {
    (self.trees, self.start, self.former, self.id) = (trees, start, former, id)
    (self.table, self.indexes, self.path, self.spill) = (table, indexes, path, spill)
    filled = start == nil ? trees.count : 0
  }

  /// Whether a tablet gets this definition by new trees alone.
  static func suffices(_ id: TabletID, _ former: FormerTable, _ table: TableDefinition, _ indexes: [IndexDefinition])
    -> Bool
  {
    let conversion = RowConversion(former, table, indexes)
    return former.key == conversion.key && conversion.conversions.isEmpty
      && former.columns == TabletSchema.columnNames(table)
      && (table.definitionIndex == former.definitionIndex
        || former.text == TabletSchema.tableStatement(id, table, indexes: indexes, former.layout))
  }

  /// Call it in the transaction that creates the `ChangeList`.
  static func createTrees(_ trees: [IndexTree], _ connection: TabletConnection) throws(EngineFailure) {
    guard !trees.isEmpty else { return }
    try connection.execute(trees.map { $0.creation(as: $0.name) } + ["CREATE TABLE \(filledTrees) (name, form)"])
  }

  /// The build that another process has left in the file, if it has filled trees of these indexes. Blocks.
  static func resumed(
    _ id: TabletID, table: TableDefinition, indexes: [IndexDefinition], path: String, spill: SpillStore
  ) throws(EngineFailure) -> IndexBuild? {
    let connection = try TabletConnection(path: path, tablet: id, purpose: .reader, functions: .never)
    defer { connection.close() }
    guard try connection.objects()[filledTrees] != nil else { return nil }
    let former = try FormerTable(connection, id)
    var filled = try connection.rows("SELECT name, form FROM \(filledTrees)")
    let trees = try IndexTree.plan(table, indexes, former, connection).compactMap { planned -> IndexTree? in
      guard let place = filled.firstIndex(where: { $0[1] == .text(planned.form) }) else { return nil }
      var tree = planned
      tree.name = filled.remove(at: place)[0].textValue ?? ""
      return tree
    }
    return trees.isEmpty
      ? nil : IndexBuild(id, trees, nil, former, table: table, indexes: indexes, path: path, spill: spill)
  }

  private var name: String { TabletSchema.quoted(TabletSchema.tableName(id)) }

  func isFor(_ table: TableDefinition, _ indexes: [IndexDefinition]) -> Bool {
    self.table == table && self.indexes == indexes
  }

  func open(_ maker: TabletMaker) throws(EngineFailure) {
    writer = try TabletConnection(path: path, tablet: id, purpose: .applier)
    try writer?.setCache(bytes: 16 << 20)
    let connection = try start.take()?.connection(spill)
    // SQLite sorts runs of this size as linked lists, so larger ones are slower.
    try connection?.setCache(bytes: 4 << 20)
    reader.withLock { $0 = connection }
  }

  func interrupt() { reader.withLock { $0?.interrupt() } }

  func remove() {
    closeReader()
    writer.take()?.close()
  }

  private func closeReader() {
    sorted = nil
    reader.withLock { $0.take() }?.close()
  }

  // MARK: Filling

  /// The first call for a tree sorts all of its entries.
  func read(rows limit: Int) throws(EngineFailure) {
    guard batch.count == 0, !batch.isLast, !isCopied, let connection = reader.withLock({ $0 }) else { return }
    let statement = if let sorted { sorted } else { try connection.prepare(trees[filled].sortedEntries(of: name)) }
    sorted = statement
    try connection.interruptibly {
      Result { () throws(EngineFailure) in
        try connection.checked { () throws(SQLiteError) in
          while batch.count < limit, batch.bytes.count < 4 << 20 {
            guard try statement.step() else { return batch.isLast = true }
            statement.appendRow(to: &batch.bytes)
            batch.count += 1
          }
        }
      }
    }.get()
  }

  func step(rows limit: Int) throws(EngineFailure) -> Int {
    guard let writer else { throw EngineFailure(error: SQLError(.internalError, "the index's build has ended")) }
    guard !isCopied else { return try repeatChanges(writer) }
    let tree = trees[filled]
    try write(writer) { () throws(EngineFailure) in
      try addBatch(to: tree, writer)
      guard batch.isLast else { return }
      try writer.execute([
        "INSERT INTO \(Self.filledTrees) VALUES ('\(tree.name)', \(TabletSchema.literal(.text(tree.form))))"
      ])
    }
    entries += UInt64(batch.count)
    if batch.isLast { (filled, sorted) = (filled + 1, nil) }
    if isCopied { closeReader() }
    batch = ([], 0, false)
    return 0
  }

  private func addBatch(to tree: IndexTree, _ writer: TabletConnection) throws(EngineFailure) {
    let many = tree.isUnique ? 1 : BulkInsert.rowCount
    let (insertOne, insertMany) = (try writer.prepare(tree.insertion()), try writer.prepare(tree.insertion(rows: many)))
    let count = tree.isUnique ? try writer.prepare(tree.keyCount) : nil
    defer { for statement in [insertOne, insertMany, count] { statement?.release() } }
    let isDistinct = try batch.bytes.withUnsafeBytes { [rowCount = batch.count] bytes in
      Result { () throws(EngineFailure) in
        try writer.checked { () throws(SQLiteError) in
          var (offset, left) = (0, rowCount)
          while left > 0 {
            if let count {
              _ = count.lend(bytes, at: offset, to: 1..<tree.keyColumns + 1)
              guard try count.step(), count.value(0) == .integer(0) else { return false }
              count.reset()
            }
            let (insert, rows) = left >= many ? (insertMany, many) : (insertOne, 1)
            offset = insert.lend(bytes, at: offset, to: 1..<rows * tree.columns.count + 1) ?? bytes.count
            _ = try insert.step()
            insert.reset()
            left -= rows
          }
          return true
        }
      }
    }.get()
    guard isDistinct else { throw Self.duplicate }
  }

  private static var duplicate: EngineFailure {
    EngineFailure(error: SQLError(.uniqueViolation, "duplicate key value violates a unique constraint"))
  }

  private func write(_ writer: TabletConnection, _ body: () throws(EngineFailure) -> Void) throws(EngineFailure) {
    try writer.run("BEGIN IMMEDIATE")
    defer { writer.rollBack() }
    for tree in trees { try tree.declareImposter(on: writer) }
    try body()
    try writer.commitToFile()
  }

  // MARK: Following changes

  /// For each listed change, removes the entry of the row as it was, and enters the row as it is now. A later change of that
  /// row is listed with these values, so the order of the steps does not matter.
  private func repeatChanges(_ writer: TabletConnection) throws(EngineFailure) -> Int {
    let last = try writer.integer("SELECT max(_kunlog_number) FROM _kunlog_change") ?? 0
    let count = min(Int(last - repeated), Self.changesPerStep)
    guard count > 0 else { return 0 }
    let end = repeated + Int64(count)
    let changes = "_kunlog_change WHERE _kunlog_number > ?1 AND _kunlog_number <= ?2"
    let key = ChangeList.list(former.keyNames)
    let (database, range) = (try writer.database(), [StoredValue.integer(repeated), .integer(end)])
    var isDistinct = true
    try write(writer) { () throws(EngineFailure) in
      try writer.checked { () throws(SQLiteError) in
        for tree in trees {
          let old = try database.query(tree.entries("\(changes) AND _kunlog_present"), range)
          let new = try database.query(
            tree.entries("\(name) WHERE (\(key)) IN (SELECT \(key) FROM \(changes))"), range)
          for entry in old + new { try database.run(tree.deletion, entry) }
          for entry in new { try database.run(tree.insertion(), entry) }
          if tree.isUnique { suspects += new.map { (tree, $0) } }
        }
        for (tree, entry) in exchange(&suspects, with: []) {
          let count = try database.query(tree.keyCount, Array(entry.prefix(tree.keyColumns)))[0][0].integerValue
          if count ?? 0 > 1 { suspects.append((tree, entry)) }
        }
        isDistinct = suspects.isEmpty || end < last
      }
    }
    guard isDistinct else { throw Self.duplicate }
    repeated = end
    return count
  }

  // MARK: The end

  func serves(_ recorded: [IndexDefinition], of recordedTable: TableDefinition) -> Bool {
    let forms = recorded.flatMap { IndexTree.targets(id, recordedTable, $0, former) }.map(\.form)
    return TabletSchema.columnNames(recordedTable) == former.columns && trees.contains { forms.contains($0.form) }
  }

  /// Brings the trees up to the tablet, which nothing changes meanwhile, and ends the work.
  func complete() throws(EngineFailure) {
    while !isCopied {
      try read(rows: 50_000)
      _ = try step(rows: 0)
    }
    while try step(rows: 0) > 0 {}
    remove()
  }

  /// Makes the trees those of the indexes with their definitions, within a transaction of a connection that is closed after it.
  func attach(to recorded: [IndexDefinition], of recordedTable: TableDefinition, _ connection: TabletConnection)
    throws(EngineFailure)
  {
    let present = try connection.objects().keys
    var (unused, statements) = (trees, [String]())
    for index in recorded {
      let targets = IndexTree.targets(id, recordedTable, index, former).filter { !present.contains($0.name) }
      // With its own tree, a GIN index counts as complete.
      guard targets.allSatisfy({ target in unused.contains { $0.form == target.form } }) else { continue }
      for target in targets {
        guard let place = unused.firstIndex(where: { $0.form == target.form }) else { continue }
        let (type, table) = target.keyTable == nil ? ("index", TabletSchema.tableName(id)) : ("table", target.name)
        statements.append(
          "UPDATE main.sqlite_schema SET type = '\(type)', name = '\(target.name)', tbl_name = '\(table)', "
            + "sql = \(TabletSchema.literal(.text(target.text))) WHERE name = '\(unused.remove(at: place).name)'")
      }
    }
    let version = (try connection.integer("PRAGMA main.schema_version") ?? 0) + 1
    try connection.execute(
      ["PRAGMA writable_schema = ON"] + statements
        + ["PRAGMA main.schema_version = \(version)", "PRAGMA writable_schema = RESET"])
  }
}
