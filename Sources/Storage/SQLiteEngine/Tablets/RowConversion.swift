import Metadata
import SQLTypes
import StorageEngine
import TabletSQL

/// Turns the rows of a tablet's present table into those of another definition, by SQL.
struct RowConversion {
  let former: FormerTable
  let table: TableDefinition
  /// Numbers of the new primary key's columns; empty: there is no key.
  let key: [Int]
  /// The changes of types that the present table does not have yet.
  let conversions: [ColumnConversion]

  private static let hidden = TabletSchema.quoted(TabletSchema.hiddenKeyColumn)

  init(_ former: FormerTable, _ table: TableDefinition, _ indexes: [IndexDefinition]) {
    self.former = former
    self.table = table
    let parts = indexes.first { $0.isRowKey }?.parts ?? []
    key = parts.map { table.attributeNumber(ofColumn: $0.column) }
    conversions = table.conversions.filter { $0.recordIndex > former.definitionIndex }
  }

  /// A heap stays one.
  var layout: TabletSchema.Layout { former.layout == .clustered || key.isEmpty ? .clustered : .heap(key: key) }

  private var keepsHidden: Bool { former.key.isEmpty && key.isEmpty }

  /// Numbers of the columns that are not dropped.
  private var living: [Int] {
    (1...table.attributeCount).filter { table.column(ofAttribute: $0) != nil || table.valueAttributes.contains($0) }
  }

  /// The columns of the new table that get a value.
  var targets: String {
    let names = TabletSchema.columnNames(table)
    return ((keepsHidden ? [Self.hidden] : []) + living.map { TabletSchema.quoted(names[$0 - 1]) })
      .joined(separator: ", ")
  }

  /// Their values, from `source`.
  var values: String {
    ((keepsHidden ? [Self.hidden] : []) + living.map(ColumnConversion.columnName)).joined(separator: ", ")
  }

  /// The order in which the new table stores them, from `source`.
  var order: String {
    let numbers = key.isEmpty ? former.key : key
    return numbers.isEmpty ? Self.hidden : numbers.map(ColumnConversion.columnName).joined(separator: ", ")
  }

  /// Whether the new row of a former one can be found by its key.
  var findsRows: Bool { !key.isEmpty || former.key.isEmpty }

  /// The new table's key, and its values, from `source`.
  var newKey: (columns: String, values: String) {
    guard !key.isEmpty else { return (Self.hidden, Self.hidden) }
    let names = TabletSchema.columnNames(table)
    return (
      key.map { TabletSchema.quoted(names[$0 - 1]) }.joined(separator: ", "),
      key.map(ColumnConversion.columnName).joined(separator: ", ")
    )
  }

  /// A query for rows with all columns by number. Applies the conversions record by record.
  ///
  /// - Parameter rows: what stands in FROM. It has the former table's columns.
  func source(of rows: String) -> String {
    let numbers = 1...max(table.attributeCount, former.columns.count)
    let key = former.key.isEmpty ? [Self.hidden] : []
    let first = numbers.map { number in
      let value =
        number <= former.columns.count
        ? TabletSchema.quoted(former.columns[number - 1])
        : TabletSchema.literal(
          table.column(ofAttribute: number).flatMap { table.columns[$0 - 1].missingValue } ?? .null)
      return "\(value) AS \(ColumnConversion.columnName(number))"
    }
    var source = "SELECT \((key + first).joined(separator: ", ")) FROM \(rows)"
    for index in Set(conversions.map(\.recordIndex)).sorted() {
      let expressions = Dictionary(
        conversions.filter { $0.recordIndex == index }.map { ($0.attribute, $0.storageExpression) },
        uniquingKeysWith: { _, last in last })
      let list = numbers.map { number in
        let name = ColumnConversion.columnName(number)
        return expressions[number].map { "(\($0)) AS \(name)" } ?? name
      }
      source = "SELECT \((key + list).joined(separator: ", ")) FROM (\(source))"
    }
    return source
  }
}

/// The present table in a tablet's file.
struct FormerTable: Equatable {
  /// Column names by number, without a hidden key; empty: SQLite has refused the table.
  var columns: [String] = []
  /// Numbers of the primary key's columns, in key order; empty: the key is hidden.
  var key: [Int] = []
  var indexes: Set<ObjectID> = []
  var definitionIndex: UInt64 = 0
  /// Its CREATE TABLE.
  let text: String

  var layout: TabletSchema.Layout { key.isEmpty || text.hasSuffix("WITHOUT ROWID") ? .clustered : .heap(key: key) }

  /// The name of the row id by which SQLite's indexes refer to a row; nil if they have the key, or a column has that name.
  var rowID: String? {
    guard !key.isEmpty else { return TabletSchema.hiddenKeyColumn }
    return layout == .clustered || columns.contains { $0.lowercased() == "_rowid_" } ? nil : "_rowid_"
  }

  init(_ connection: TabletConnection, _ id: TabletID) throws(EngineFailure) {
    let objects = try connection.objects()
    (text, indexes) = (objects[TabletSchema.tableName(id)]?.text ?? "", objects.indexes)
    if objects.hasDefinitionIndex {
      definitionIndex = UInt64(try connection.integer("SELECT definition_index FROM main._kunlog_tablet") ?? 0)
    }
    var places: [(place: Int64, number: Int)] = []
    for row in try connection.rows(
      "SELECT name, pk FROM pragma_table_info('\(TabletSchema.tableName(id))', 'main') ORDER BY cid")
    {
      guard let name = row[0].textValue, name != TabletSchema.hiddenKeyColumn else { continue }
      columns.append(name)
      if let place = row[1].integerValue, place > 0 { places.append((place, columns.count)) }
    }
    key = places.sorted { $0.place < $1.place }.map(\.number)
  }

  /// The columns by which rows are found.
  var keyNames: [String] { key.isEmpty ? [TabletSchema.hiddenKeyColumn] : key.map { columns[$0 - 1] } }

  /// See `TabletSchema.keyColumns`.
  var keyInTableOrder: [String] { key.isEmpty ? keyNames : key.sorted().map { columns[$0 - 1] } }

  /// All columns, with a hidden key.
  var allNames: [String] { (key.isEmpty ? [TabletSchema.hiddenKeyColumn] : []) + columns }
}
