import CSQLite
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// A B-tree of an index while it is built: a table WITHOUT ROWID, with the records of SQLite's index or of a `KeyTable`.
///
/// Such a table takes no NULL in its key. So it is written through an imposter (sqlite.org/imposter.html), as SQLite's RBU
/// extension does. That is a test interface, which `plan` tries first.
struct IndexTree: Sendable {
  /// What the tree becomes in SQLite's schema.
  struct Target: Sendable {
    let name: String
    let text: String
    let keyTable: KeyTable?
    /// Tells it from other trees, without its name. A planned index may get another id.
    let form: String
  }

  static let prefix = "_kunlog_tree"

  var name = prefix
  let form: String
  /// The declarations and directions of the index's own columns, and of those that identify a row.
  let columns: [(declaration: String, direction: String)]
  let keyColumns: Int
  let isUnique: Bool
  /// The query for the entries of some rows. It takes what follows FROM, with a WHERE clause.
  let entries: @Sendable (_ rows: String) -> String

  /// The trees that a tablet lacks for these indexes. Throws if SQLite cannot build them this way.
  static func plan(
    _ table: TableDefinition, _ indexes: [IndexDefinition], _ former: FormerTable, _ connection: TabletConnection
  ) throws(EngineFailure) -> [IndexTree] {
    let (id, present) = (connection.tablet, try connection.objects().keys)
    let trial = try TabletConnection(path: nil, tablet: id, purpose: .applier, functions: .asNeeded)
    defer { trial.close() }
    try trial.run(former.text)
    var trees: [IndexTree] = []
    for index in indexes {
      for target in targets(id, table, index, former) where !present.contains(target.name) {
        var tree =
          if let keyTable = target.keyTable {
            IndexTree(keyTable, form: target.form, table, key: former.keyInTableOrder)
          } else {
            try IndexTree(target, of: index, table, former, trial)
          }
        tree.name += "\(trees.count + 1)"
        try trial.run(tree.creation(as: tree.name))
        try tree.declareImposter(on: trial)
        try trial.run("INSERT INTO \(tree.imposter) DEFAULT VALUES")
        trees.append(tree)
      }
    }
    return trees
  }

  static func targets(_ id: TabletID, _ table: TableDefinition, _ index: IndexDefinition, _ former: FormerTable)
    -> [Target]
  {
    var nameless = index
    nameless.id = ObjectID(rawValue: 0)
    let (trees, key) = (
      [index, nameless].map { TabletSchema.trees(id, table, $0, former.layout) }, former.keyInTableOrder
    )
    return zip(trees[0], trees[1]).map { Target(name: $0.name, text: $0.text, keyTable: nil, form: $1.text) }
      + KeyTable.tables(of: index, in: table).map {
        Target(name: $0.name, text: $0.text(table, key: key), keyTable: $0, form: $0.entries(of: "", key: key))
      }
  }

  private init(_ keyTable: KeyTable, form: String, _ table: TableDefinition, key: [String]) {
    columns = keyTable.columnTypes(table, key: key).map { ($0, "ASC") }
    (self.form, keyColumns, isUnique) = (form, 1, false)
    entries = { keyTable.entries(of: $0, key: key) }
  }

  /// - Parameter trial: has the empty table, on which SQLite tells what the index's records hold.
  private init(
    _ target: Target, of index: IndexDefinition, _ table: TableDefinition, _ former: FormerTable,
    _ trial: TabletConnection
  ) throws(EngineFailure) {
    try trial.run(target.text)
    let described = try trial.rows(
      "SELECT name, coll, \"desc\" FROM pragma_index_xinfo('\(target.name)') ORDER BY seqno")
    var values = index.parts.map { TabletSchema.keyText($0, table) }
    for row in described.dropFirst(values.count) {
      guard let name = row[0].textValue ?? former.rowID else {
        throw EngineFailure(error: SQLError(.featureNotSupported, "a column hides the row id"))
      }
      values.append(TabletSchema.quoted(name))
    }
    columns = described.map {
      ("COLLATE " + TabletSchema.quoted($0[1].textValue ?? "BINARY"), $0[2] == .integer(0) ? "ASC" : "DESC")
    }
    (form, keyColumns, isUnique) = (target.form, index.parts.count, target.text.hasPrefix("CREATE UNIQUE"))
    let condition = index.options.isOrdered ? index.options.condition?.storageExpression ?? "1" : "NULL"
    entries = { [values] in "SELECT \(values.joined(separator: ", ")) FROM \($0) AND (\(condition))" }
  }

  func creation(as name: String) -> String {
    let declared = columns.enumerated().map { "c\($0 + 1) \($1.declaration)" }
    let key = columns.enumerated().map { "c\($0 + 1) \($1.direction)" }
    return
      "CREATE TABLE \(name) (\(declared.joined(separator: ", ")), PRIMARY KEY (\(key.joined(separator: ", ")))) WITHOUT ROWID"
  }

  private var imposter: String { name + "_imposter" }

  /// A connection forgets it whenever it reads the schema again.
  func declareImposter(on connection: TabletConnection) throws(EngineFailure) {
    guard let root = try connection.integer("SELECT rootpage FROM main.sqlite_schema WHERE name = '\(name)'") else {
      throw EngineFailure(error: SQLError(.internalError, "the index's tree is gone"))
    }
    guard (try? connection.database().column("c1", of: imposter)) == nil else { return }
    kunlog_sqlite3_imposter(connection.handle, Int32(truncatingIfNeeded: root))
    defer { kunlog_sqlite3_imposter(connection.handle, 0) }
    try connection.execute([creation(as: imposter)])
  }

  // MARK: Statements

  func sortedEntries(of table: String) -> String {
    let order = columns.enumerated().map { place, column in
      let collation = column.declaration.firstRange(of: "COLLATE ").map { column.declaration[$0.lowerBound...] }
      return "\(place + 1) \(collation ?? "") \(column.direction)"
    }
    return entries("\(table) NOT INDEXED WHERE 1") + " ORDER BY \(order.joined(separator: ", "))"
  }

  func insertion(rows: Int = 1) -> String {
    let row = "(\(Array(repeating: "?", count: columns.count).joined(separator: ", ")))"
    // OR FAIL needs no statement journal.
    return "INSERT OR FAIL INTO \(imposter) VALUES \(Array(repeating: row, count: rows).joined(separator: ", "))"
  }

  var deletion: String { "DELETE FROM \(imposter) WHERE \(match(columns.count, by: "IS"))" }

  /// Counts the entries with a key. One with a NULL equals none.
  var keyCount: String { "SELECT count(*) FROM \(imposter) WHERE \(match(keyColumns, by: "="))" }

  private func match(_ count: Int, by comparison: String) -> String {
    (1...count).map { "c\($0) \(comparison) ?\($0)" }.joined(separator: " AND ")
  }
}
