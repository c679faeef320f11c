import Metadata
import SQLTypes

/// The SQL that creates a tablet's table in SQLite. The engine runs it. A compute node runs it first on a database in
/// memory, so that a definition that SQLite refuses never reaches the metadata log.
package enum TabletSchema {
  /// Where a table with a primary key has its rows.
  package enum Layout: Sendable, Equatable {
    /// In the key's B-tree (WITHOUT ROWID). A search reads each row whole that it compares.
    case clustered
    /// Under row ids, with an index for the key, whose columns have these numbers. That suits large rows.
    case heap(key: [Int])
  }

  /// The declared type of an integer key in a heap. With INTEGER it would be the row id, and NULL would become a new number.
  package static let heapKeyType = "INT"

  /// The first column of a table without a primary key.
  package static let hiddenKeyColumn = "_kunlog_row_id"

  /// The declared type of a float column without an affinity. REAL stores whole numbers as integers, and so -0 as 0.
  package static let exactFloatType = "REAL_BLOB"

  /// The name of a tablet's table.
  package static func tableName(_ id: TabletID) -> String { "t\(id.rawValue)" }
  /// The name of an index in its tablet's file.
  package static func indexName(_ id: ObjectID) -> String { "i\(id.rawValue)" }

  /// The name of an index's second B-tree: see `IndexDefinition.languages`.
  package static func sortedName(_ id: ObjectID) -> String { indexName(id) + sortedSuffix }
  package static let sortedSuffix = "_sorted"

  /// The inverse of `indexName`.
  package static func indexID(_ name: some StringProtocol) -> ObjectID? {
    guard name.first == "i", let number = UInt32(name.dropFirst()) else { return nil }
    return ObjectID(rawValue: number)
  }

  /// Quotes a name for SQLite.
  package static func quoted(_ name: String) -> String { name.quoted(with: "\"") }

  /// Whether users do not see the column: the hidden key, an index value, or a dropped column.
  package static func isHidden(_ column: String) -> Bool {
    column == hiddenKeyColumn || column.hasPrefix(IndexValue.columnPrefix) || isDropped(column)
  }

  package static func isDropped(_ column: String) -> Bool { column.hasPrefix(droppedColumnPrefix) }

  private static let droppedColumnPrefix = "_kunlog_dropped_"

  /// The names of the tablet's columns by number, without a hidden key. Dropped columns keep their place, so that rows
  /// need not be rewritten.
  package static func columnNames(_ table: TableDefinition) -> [String] {
    guard !table.droppedAttributes.isEmpty else { return table.declaredColumns.map(\.name) }
    return (1...table.attributeCount).map { number in
      table.column(ofAttribute: number).map { table.columns[$0 - 1].name } ?? table.valueColumn(ofAttribute: number)
        ?? "\(droppedColumnPrefix)\(number)"
    }
  }

  /// The statements that create the table and its indexes, in order.
  package static func createStatements(
    _ id: TabletID, _ table: TableDefinition, indexes: [IndexDefinition], _ layout: Layout = .clustered
  ) -> [String] {
    let key = keyColumns(table, indexes: indexes)
    return [tableStatement(id, table, indexes: indexes, layout)]
      + indexes.flatMap { indexStatements(id, table, $0, key: key, layout) }
  }

  /// The columns that identify a row, in the table's order.
  package static func keyColumns(_ table: TableDefinition, indexes: [IndexDefinition]) -> [String] {
    guard let key = indexes.first(where: { $0.isRowKey }) else { return [hiddenKeyColumn] }
    return table.names(
      of: key.parts.map(\.column).sorted { table.attributeNumber(ofColumn: $0) < table.attributeNumber(ofColumn: $1) })
  }

  /// The statement that creates the table.
  package static func tableStatement(
    _ id: TabletID, _ table: TableDefinition, indexes: [IndexDefinition], _ layout: Layout = .clustered
  ) -> String {
    var parts: [String] = []
    let primaryKey = indexes.first { $0.isRowKey }
    if primaryKey == nil { parts.append("\(quoted(hiddenKeyColumn)) INTEGER PRIMARY KEY") }
    for (place, name) in columnNames(table).enumerated() {
      let column = table.column(ofAttribute: place + 1).map { table.columns[$0 - 1] }
      parts.append(column.map { columnText($0, isHeapKey: layout.heapKey.contains(place + 1)) } ?? quoted(name))
    }
    for check in table.checks {
      parts.append("CONSTRAINT \(quoted(check.name)) CHECK (\(check.storageExpression))")
    }
    if let primaryKey {
      let columns = primaryKey.parts.map { quoted(table.columns[$0.column - 1].name) }
      parts.append("PRIMARY KEY (\(columns.joined(separator: ", ")))")
    }
    return "CREATE TABLE \(quoted(tableName(id))) (\(parts.joined(separator: ", ")))"
      + (primaryKey == nil || layout != .clustered ? "" : " WITHOUT ROWID")
  }

  /// A `tableStatement` whose columns may all be null, except those of the primary key.
  package static func withoutNotNull(_ statement: String) -> String {
    let constraint = Array(" NOT NULL".utf8)
    var (kept, depth, quote) = ([UInt8](), 0, UInt8?.none)
    for byte in statement.utf8 {
      kept.append(byte)
      if let open = quote {
        if byte == open { quote = nil }
        continue
      }
      switch Unicode.Scalar(byte) {
      case "'", "\"": quote = byte
      case "(": depth += 1
      case ")": depth -= 1
      // Deeper down it is part of a check.
      case "L" where depth == 1 && kept.suffix(constraint.count).elementsEqual(constraint):
        kept.removeLast(constraint.count)
      default: break
      }
    }
    return String(decoding: kept, as: UTF8.self)
  }

  /// The statements that create an index and fill it.
  ///
  /// - Parameters:
  ///   - key: see `keyColumns`.
  ///   - filled: key tables that exist already.
  package static func indexStatements(
    _ id: TabletID, _ table: TableDefinition, _ index: IndexDefinition, key: [String], _ layout: Layout = .clustered,
    except filled: Set<String> = []
  ) -> [String] {
    trees(id, table, index, layout).map(\.creation)
      + KeyTable.tables(of: index, in: table).flatMap {
        (filled.contains($0.name) ? [] : [$0.creation(table, key: key), $0.filling(id, key: key)])
          + $0.triggers(id, table, key: key)
      }
  }

  /// The condition of an index without rows.
  package static let emptyCondition = "WHERE NULL"
  /// The same in files of versions without key tables.
  package static let formerEmptyCondition = "WHERE 0"

  /// In the text of an index that is not unique for SQLite, but whose values are locked as if it were.
  package static let deferrableMark = "/* deferrable */"

  /// An index of SQLite.
  package struct Tree {
    package let name: String
    /// As SQLite's schema has it.
    package let text: String

    /// The statement that creates it, unless it exists.
    package var creation: String { text.replacing(" INDEX ", with: " INDEX IF NOT EXISTS main.", maxReplacements: 1) }
  }

  /// SQLite's indexes for an index: its own, unless the rows are stored by it, and the one in the order of its languages.
  package static func trees(
    _ id: TabletID, _ table: TableDefinition, _ index: IndexDefinition, _ layout: Layout = .clustered
  ) -> [Tree] {
    var condition = index.options.condition.map { " WHERE \($0.storageExpression)" } ?? ""
    // SQLite has no index for the operators of GIN and GiST. Such an index stays empty; see `KeyTable`.
    if !index.options.isOrdered { condition = " " + emptyCondition }
    // Plans rely on equal values being in the order of the primary key, which SQLite adds itself if the table is clustered.
    let tail = index.isUnique ? [] : layout.heapKey.map { quoted(columnNames(table)[$0 - 1]) }
    func target(_ keys: [String]) -> String {
      let parts = zip(keys, index.parts).map { $1.isDescending ? $0 + " DESC" : $0 } + tail
      return "ON \(quoted(tableName(id))) (\(parts.joined(separator: ", ")))" + condition
    }
    let keys = index.parts.map { keyText($0, table) }
    var trees: [Tree] = []
    if !index.isRowKey {
      let (name, kind) = (indexName(index.id), index.isAlwaysUnique ? "UNIQUE INDEX" : "INDEX")
      let mark = index.options.deferral == nil || !index.isUnique ? "" : deferrableMark + " "
      trees.append(Tree(name: name, text: "CREATE \(kind) \(quoted(name)) " + mark + target(keys)))
    }
    if case let languages = index.languages(in: table), !languages.isEmpty {
      let name = sortedName(index.id)
      let sorted = zip(keys, languages).map { key, language in
        language.map { "(\(key)) COLLATE \($0.sqliteLanguageName)" } ?? key
      }
      trees.append(Tree(name: name, text: "CREATE INDEX \(quoted(name)) " + target(sorted)))
    }
    return trees
  }

  /// The text of an index's key part, also for ON CONFLICT.
  package static func keyText(_ part: IndexDefinition.Part, _ table: TableDefinition) -> String {
    if let expression = part.expression { return expression.storageExpression }
    let column = table.columns[part.column - 1]
    return column.type.sqliteKeyFunction.map { "\($0)(\(quoted(column.name)))" } ?? quoted(column.name)
  }

  /// A write for testing a definition. SQLite compiles CHECK expressions and index keys completely only when a write is
  /// prepared, not when the table is created.
  package static func trialStatement(_ id: TabletID) -> String {
    "INSERT INTO \(quoted(tableName(id))) DEFAULT VALUES"
  }

  /// A line of SQLite's plan as it would be if the table were clustered.
  package static func clustered(planLine line: String) -> String {
    var words = line.split(separator: " ", omittingEmptySubsequences: false)
    guard let place = words.firstIndex(where: { $0.hasPrefix("sqlite_autoindex_t") }),
      let using = words[..<place].lastIndex(of: "USING")
    else { return line }
    words.replaceSubrange(using...place, with: words[0] == "SCAN" ? [] : ["USING PRIMARY KEY"])
    return words.joined(separator: " ")
  }

  private static func columnText(_ column: ColumnDefinition, isHeapKey: Bool) -> String {
    let type = column.keepsNegativeZero ? exactFloatType : column.type.sqliteColumnType
    var text = "\(quoted(column.name)) \(isHeapKey && type == "INTEGER" ? heapKeyType : type)"
    if let collation = column.type.sqliteCollation { text += " COLLATE \(collation)" }
    if column.isNotNull || isHeapKey { text += " NOT NULL" }
    // The default is the value for rows older than the column. New rows always have a value for every column.
    guard let value = column.missingValue else { return text }
    guard column.keepsNegativeZero, case .real = value else { return text + " DEFAULT \(literal(value))" }
    // SQLite would read the default 1.0 as an integer, and -0.0 as 0.
    return text + " DEFAULT (CAST(\(literal(.blob(Array(literal(value).utf8)))) AS REAL))"
  }

  /// A value as an SQL literal.
  package static func literal(_ value: StoredValue) -> String {
    switch value {
    case .null: "NULL"
    case .integer(let number): "\(number)"
    case .real(let number): number.isFinite ? "\(number)" : number > 0 ? "9e999" : "-9e999"
    // A zero byte would end the statement.
    case .text(let text) where text.utf8.contains(0): "(CAST(\(literal(.blob(Array(text.utf8)))) AS TEXT))"
    case .text(let text): text.quoted(with: "'")
    case .blob(let bytes):
      "X'" + bytes.map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined() + "'"
    }
  }
}

extension TabletSchema.Layout {
  fileprivate var heapKey: [Int] { if case .heap(let key) = self { key } else { [] } }
}
