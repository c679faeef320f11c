import CSQLite
import Metadata
import SQLTypes
import SQLite
import StorageEngine
import TabletSQL

/// The B-tree of an index while it is built: a table WITHOUT ROWID, whose records are those of the index.
///
/// Such a table takes no NULL in its key. So it is written through an imposter (sqlite.org/imposter.html), as SQLite's RBU
/// extension does. That is a test interface, which `plan` tries first.
struct IndexTree: Sendable {
  struct Column: Sendable {
    /// As SQL over the table's columns.
    let value: String
    let collation: String
    let direction: String
  }

  static let prefix = "_kunlog_tree"

  let name: String
  /// The index's text without its name. A planned index may get another id.
  let form: String
  /// The index's own, and those that identify a row.
  let columns: [Column]
  let keyColumns: Int
  let isUnique: Bool
  private let condition: String?

  /// The trees that a tablet lacks for these indexes; empty if its rows must change too, or SQLite cannot build them this way.
  static func plan(
    _ table: TableDefinition, _ indexes: [IndexDefinition], _ former: FormerTable, _ connection: TabletConnection
  ) throws(EngineFailure) -> [IndexTree] {
    let (id, conversion) = (connection.tablet, RowConversion(former, table, indexes))
    let statement = TabletSchema.tableStatement(id, table, indexes: indexes)
    let stored = try connection.rows("SELECT sql FROM main.sqlite_schema WHERE name = '\(TabletSchema.tableName(id))'")
    guard former.key == conversion.key, conversion.conversions.isEmpty,
      former.columns == TabletSchema.columnNames(table),
      table.definitionIndex == former.definitionIndex || stored == [[.text(statement)]]
    else { return [] }
    let present = try connection.objectNames()
    do throws(EngineFailure) {
      let trial = try TabletConnection(path: nil, tablet: id, purpose: .applier)
      defer { trial.close() }
      try trial.run(statement)
      var trees: [IndexTree] = []
      for index in indexes where index.options.isOrdered {
        for (tree, form) in forms(id, table, index) where !present.contains(tree.name) {
          trees.append(try IndexTree(name: "\(prefix)\(trees.count + 1)", tree, form: form, of: index, table, trial))
        }
      }
      return trees
    } catch {
      return []
    }
  }

  static func forms(_ id: TabletID, _ table: TableDefinition, _ index: IndexDefinition)
    -> [(tree: TabletSchema.Tree, form: String)]
  {
    var nameless = index
    nameless.id = ObjectID(rawValue: 0)
    return Array(zip(TabletSchema.trees(id, table, index), TabletSchema.trees(id, table, nameless).map(\.text)))
  }

  /// - Parameter trial: has the empty table, on which SQLite tells what the index's records hold.
  private init(
    name: String, _ tree: TabletSchema.Tree, form: String, of index: IndexDefinition, _ table: TableDefinition,
    _ trial: TabletConnection
  ) throws(EngineFailure) {
    try trial.run(tree.creation)
    let described = try trial.rows("SELECT name, coll, \"desc\" FROM pragma_index_xinfo('\(tree.name)') ORDER BY seqno")
    columns = described.enumerated().map { place, row in
      let value =
        index.parts.indices.contains(place)
        ? TabletSchema.keyText(index.parts[place], table)
        : TabletSchema.quoted(row[0].textValue ?? TabletSchema.hiddenKeyColumn)
      return Column(
        value: value, collation: TabletSchema.quoted(row[1].textValue ?? "BINARY"),
        direction: row[2] == .integer(0) ? "ASC" : "DESC")
    }
    (self.name, self.form, keyColumns) = (name, form, index.parts.count)
    (isUnique, condition) = (tree.text.hasPrefix("CREATE UNIQUE"), index.options.condition?.storageExpression)
    try trial.run(creation(as: name))
    try declareImposter(on: trial)
    try trial.run("INSERT INTO \(imposter) DEFAULT VALUES")
  }

  func creation(as name: String) -> String {
    let declared = columns.enumerated().map { "c\($0 + 1) COLLATE \($1.collation)" }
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

  /// - Parameter rows: what follows FROM, with a WHERE clause.
  func entries(of rows: String) -> String {
    "SELECT \(columns.map(\.value).joined(separator: ", ")) FROM \(rows)" + (condition.map { " AND (\($0))" } ?? "")
  }

  func sortedEntries(of table: String) -> String {
    let order = columns.enumerated().map { "\($0 + 1) COLLATE \($1.collation) \($1.direction)" }
    return entries(of: "\(table) NOT INDEXED WHERE 1") + " ORDER BY \(order.joined(separator: ", "))"
  }

  var insertion: String {
    "INSERT INTO \(imposter) VALUES (\(columns.indices.map { "?\($0 + 1)" }.joined(separator: ", ")))"
  }

  var deletion: String { "DELETE FROM \(imposter) WHERE \(match(columns.count, by: "IS"))" }

  /// Counts the entries with a key. One with a NULL equals none.
  var keyCount: String { "SELECT count(*) FROM \(imposter) WHERE \(match(keyColumns, by: "="))" }

  private func match(_ count: Int, by comparison: String) -> String {
    (1...count).map { "c\($0) \(comparison) ?\($0)" }.joined(separator: " AND ")
  }
}

extension TabletConnection {
  func objectNames() throws(EngineFailure) -> Set<String> {
    Set(try rows("SELECT name FROM main.sqlite_schema").compactMap { $0[0].textValue })
  }
}
