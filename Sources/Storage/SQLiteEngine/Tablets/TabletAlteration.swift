import Metadata
import SQLTypes
import StorageEngine
import TabletSQL

/// What a change of a tablet's schema means for the commits before it, in ascending order of damage.
enum SchemaEffect: Sendable, Comparable {
  case keepsRows
  /// The commits may lack the index's values, so conflicts with them cannot be found.
  case addsUniqueIndex
  /// The commits cannot be undone.
  case rewritesRows

  init(adding indexes: some Sequence<IndexDefinition>) {
    self = indexes.contains(where: \.isUnique) ? .addsUniqueIndex : .keepsRows
  }
}

/// Changes an existing tablet to new definitions of its table and indexes.
///
/// Names, defaults, constraints, and added or dropped columns only change the text of SQLite's schema, which is
/// replaced regardless of the table's size (sqlite.org/lang_altertable.html, section 7). Rows are rewritten only for
/// another primary key or converted values. Every replica gets the same rows.
struct TabletAlteration {
  let id: TabletID
  let table: TableDefinition
  let indexes: [IndexDefinition]

  private static let formerTable = "_kunlog_former"
  /// No tablet has this id.
  private static let trial = TabletID(rawValue: 0)

  private var name: String { "main.\(TabletSchema.quoted(TabletSchema.tableName(id)))" }
  private var secondary: [IndexDefinition] { indexes.filter { !$0.isRowKey } }

  /// Call it within a transaction of a connection that is closed after it.
  ///
  /// - Returns: also the refused definitions, with the reasons.
  func perform(
    _ connection: TabletConnection
  ) throws(EngineFailure) -> (effect: SchemaEffect, refusals: [TabletPart: String]) {
    let former = try FormerTable(connection, id)
    try ChangeList.drop(connection)
    try connection.setDefinitionIndex(table.definitionIndex)
    let wanted = Set(secondary.map(\.id))
    for index in former.indexes.subtracting(wanted).sorted() {
      try connection.dropIndex(index)
    }
    // Those that were refused are not in the schema.
    let formerRefusals = try connection.refusals(among: connection.objects())
    for case .index(let index) in formerRefusals.keys where !wanted.contains(index) {
      try connection.forgetRefusal(of: .index(index))
    }
    // Those of versions without key tables are made again.
    for index in secondary where !index.options.isOrdered && !former.indexes.contains(index.id) {
      try connection.dropIndex(index.id)
    }
    let conversion = RowConversion(former, table, indexes)
    let isRewritten = former.key != conversion.key || !conversion.conversions.isEmpty || former.columns.isEmpty
    try connection.dropSortedTrees(except: isRewritten ? [] : indexes, of: table)
    try connection.noteLanguageVersion()
    // The other indexes are created at the end.
    let kept = indexes.filter { $0.isRowKey || !isRewritten && former.indexes.contains($0.id) }
    let trees = kept.flatMap { TabletSchema.trees(id, table, $0, conversion.layout) }
    // Triggers name columns, so they are created again.
    var statements = try connection.names("trigger").map {
      "DROP TRIGGER main.\(TabletSchema.quoted($0))"
    }
    if isRewritten {
      statements += try connection.names("table").map {
        "DROP TABLE main.\(TabletSchema.quoted($0))"
      }
      statements += rewrite(conversion)
    } else {
      statements += try relabel(trees, conversion.layout, connection) + triggers(kept)
    }
    statements += trees.map(\.creation)
    var refusals: [TabletPart: String] = [:]
    // A text that SQLite cannot parse would damage the schema, so it is prepared first.
    var refusal = try connection.attempt([TabletSchema.tableStatement(Self.trial, table, indexes: indexes)])
    if refusal == nil { refusal = try connection.attempt(statements + [TabletSchema.trialStatement(id)]) }
    if let refusal {
      refusals[.table] = refusal.error.message
      try connection.note(refusal.error.message, .table)
      return (.rewritesRows, refusals)
    }
    if formerRefusals[.table] != nil { try connection.forgetRefusal(of: .table) }
    let added = secondary.filter { isRewritten || !former.indexes.contains($0.id) }
    for index in added { refusals[.index(index.id)] = try TabletFile.createIndex(connection, id, table, index) }
    // An older snapshot would find no rows by a new index value.
    let gainsValues = table.valueAttributes.contains { $0 > former.columns.count }
    return (isRewritten || gainsValues ? .rewritesRows : SchemaEffect(adding: added), refusals)
  }

  // MARK: The text alone

  private func relabel(_ trees: [TabletSchema.Tree], _ layout: TabletSchema.Layout, _ connection: TabletConnection)
    throws(EngineFailure) -> [String]
  {
    // Leave room: the triggers that are dropped before increment the schema version too.
    let version = (try connection.integer("PRAGMA main.schema_version") ?? 0) + 16
    var statements = ["PRAGMA writable_schema = ON"]
    let text = TabletSchema.tableStatement(id, table, indexes: indexes, layout)
    statements.append(replacement("table", TabletSchema.tableName(id), text))
    statements += trees.map { replacement("index", $0.name, $0.text) }
    return statements + ["PRAGMA main.schema_version = \(version)", "PRAGMA writable_schema = RESET"]
  }

  private func triggers(_ kept: [IndexDefinition]) -> [String] {
    let key = TabletSchema.keyColumns(table, indexes: indexes)
    return kept.flatMap { KeyTable.tables(of: $0, in: table) }.flatMap { $0.triggers(id, table, key: key) }
  }

  private func replacement(_ type: String, _ name: String, _ text: String) -> String {
    "UPDATE main.sqlite_schema SET sql = \(TabletSchema.literal(.text(text))) WHERE type = '\(type)' AND name = '\(name)'"
  }

  // MARK: The rows too

  private func rewrite(_ conversion: RowConversion) -> [String] {
    let create = TabletSchema.tableStatement(id, table, indexes: indexes, conversion.layout)
      .replacing("CREATE TABLE ", with: "CREATE TABLE main.", maxReplacements: 1)
    let former = conversion.former
    guard !former.columns.isEmpty else { return [create] }
    var statements = former.indexes.sorted().map {
      "DROP INDEX IF EXISTS main.\(TabletSchema.quoted(TabletSchema.indexName($0)))"
    }
    let old = TabletSchema.quoted(Self.formerTable)
    statements += ["ALTER TABLE \(name) RENAME TO \(old)", create]
    statements.append(
      "INSERT INTO \(name) (\(conversion.targets)) SELECT \(conversion.values) "
        + "FROM (\(conversion.source(of: "main.\(old)"))) ORDER BY \(conversion.order)")
    statements.append("DROP TABLE main.\(old)")
    return statements
  }
}
