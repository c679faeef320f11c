import Metadata
import SQLTypes

/// A column or an expression of a GIN or GiST index as a table beside the tablet's own: one row for each key of each row.
///
/// Triggers keep it current whatever changes the rows: statements, the shard's log on followers, a move. Its columns are
/// `k`, the key, and `p1`, `p2` …, the row's primary key in the order of the table's columns.
package struct KeyTable: Sendable, Hashable {
  /// Which keys a value has.
  package enum Kind: Sendable, Hashable {
    /// `jsonb_ops`.
    case document
    /// `jsonb_path_ops`.
    case paths
    /// Of an array of this type.
    case elements(SQLType)
    /// Of a `tsvector`.
    case lexemes
    /// `gin_trgm_ops`.
    case trigrams
    /// The same under LC_CTYPE `C`.
    case asciiTrigrams
    /// MySQL's FULLTEXT.
    case words
    /// Of a range or a multirange: see `RangeIndexKeys`.
    case ranges

    /// Whether the keys are texts, not hashes.
    package var hasTexts: Bool {
      switch self {
      case .document, .paths, .elements: false
      case .lexemes, .trigrams, .asciiTrigrams, .words, .ranges: true
      }
    }

    /// The function that gives the keys of a value as a JSON array.
    package var keys: FunctionImplementation {
      switch self {
      case .document: .sqlite("pg_index_jsonb")
      case .paths: .sqlite("pg_index_jsonb_paths")
      case .elements(let type): .inline("pg_index_array(\(type.oid), $1)")
      case .lexemes: .sqlite("pg_index_lexemes")
      case .trigrams: .sqlite("pg_index_trigrams")
      case .asciiTrigrams: .inline("pg_index_trigrams(pg_ascii_only($1))")
      case .words: .sqlite("pg_index_words")
      case .ranges: .sqlite("pg_index_range")
      }
    }
  }

  package let indexID: ObjectID
  /// The number of the index's part, from 1.
  package let part: Int
  package let kind: Kind
  /// The column or expression, as SQL over the table's columns.
  package let value: String
  /// That of a partial index, in the same form.
  private let condition: String?

  /// Those of an index; empty if no query can use it: other kinds, other types, and older partial indexes.
  package static func tables(of index: IndexDefinition, in table: TableDefinition) -> [KeyTable] {
    let options = index.options
    guard options.method == "gin" || options.hasTypedKeys, options.condition == nil || options.hasExtendedKeys else {
      return []
    }
    return index.parts.enumerated().compactMap { place, part in
      let type = part.expression?.type ?? table.columns[part.column - 1].type
      let kind: Kind
      if options.hasExtendedKeys, type.isRangeOrMultirange || part.operatorClass == IndexDefinition.Part.rangeClass {
        kind = .ranges
      } else if options.hasTypedKeys, let texts = textKind(type, operatorClass: part.operatorClass) {
        kind = texts
      } else if options.method != "gin" || part.expression != nil && !options.hasTypedKeys {
        return nil
      } else if type.oid == SQLType.jsonb.oid {
        kind = part.operatorClass == "jsonb_path_ops" ? .paths : .document
      } else if type.isArray {
        kind = .elements(type)
      } else {
        return nil
      }
      return KeyTable(
        indexID: index.id, part: place + 1, kind: kind,
        value: part.expression?.storageExpression ?? TabletSchema.quoted(table.columns[part.column - 1].name),
        condition: options.condition?.storageExpression)
    }
  }

  /// The operator class of MySQL's FULLTEXT.
  package static let wordClass = "mysql_word_ops"

  /// The keys of a GIN or GiST index if they are texts.
  package static func textKind(_ type: SQLType, operatorClass: String?) -> Kind? {
    if type.withoutDomain == .tsvector || operatorClass == IndexDefinition.Part.lexemeClass { return .lexemes }
    if operatorClass?.hasPrefix(IndexDefinition.Part.asciiMark) == true { return .asciiTrigrams }
    return operatorClass == wordClass ? .words : operatorClass?.hasSuffix("_trgm_ops") == true ? .trigrams : nil
  }

  /// What the names of an index's key tables, and of their triggers, begin with.
  package static func prefix(_ index: ObjectID) -> String { "k\(index.rawValue)_" }

  /// Its name in the tablet's file.
  package var name: String { Self.prefix(indexID) + "\(part)" }

  private var quotedName: String { TabletSchema.quoted(name) }

  /// The statement that creates it.
  ///
  /// - Parameter key: the columns that identify a row, in the table's order.
  func creation(_ table: TableDefinition, key: [String]) -> String {
    text(table, key: key).replacing("CREATE TABLE ", with: "CREATE TABLE IF NOT EXISTS main.", maxReplacements: 1)
  }

  /// The same as SQLite's schema has it.
  package func text(_ table: TableDefinition, key: [String]) -> String {
    let columns = columnTypes(table, key: key).enumerated().map { $0 == 0 ? "k \($1)" : "p\($0) \($1)" }
    return "CREATE TABLE \(quotedName) (\(columns.joined(separator: ", ")), "
      + "PRIMARY KEY (k, \(Self.places(key)))) WITHOUT ROWID"
  }

  /// With their collations.
  package func columnTypes(_ table: TableDefinition, key: [String]) -> [String] {
    [kind.hasTexts ? "TEXT" : "INTEGER"]
      + key.map { name in
        let type = table.columns.first { $0.name == name }?.type
        return (type?.sqliteColumnType ?? "INTEGER") + (type?.sqliteCollation.map { " COLLATE \($0)" } ?? "")
      }
  }

  /// The statement that fills it from the tablet's rows, in its order.
  func filling(_ tablet: TabletID, key: [String]) -> String {
    let rows = "main.\(TabletSchema.quoted(TabletSchema.tableName(tablet)))"
    return insertion(into: "main.\(quotedName)", from: rows, key) + " ORDER BY 1, \(Self.numbers(key))"
  }

  /// The statements that create its triggers.
  package func triggers(
    _ tablet: TabletID, _ table: TableDefinition, key: [String]
  ) -> [String] {
    let target = TabletSchema.quoted(TabletSchema.tableName(tablet))
    let names = table.declaredColumns.map(\.name) + table.valueNumbers.map(IndexValue.columnName)
    let read = names.filter { keysOfRow.contains(TabletSchema.quoted($0)) && !key.contains($0) } + key
    let columns = read.map(TabletSchema.quoted)
    func row(_ state: String) -> String {
      "(SELECT \(columns.map { "\(state).\($0) AS \($0)" }.joined(separator: ", ")))"
    }
    let insert = insertion(into: quotedName, from: row("NEW"), key)
    let delete =
      "DELETE FROM \(quotedName) WHERE k IN (SELECT e.value FROM \(keys(from: row("OLD"), key))) AND "
      + key.enumerated().map { "p\($0 + 1) = OLD.\(TabletSchema.quoted($1))" }.joined(separator: " AND ")
    let isChanged = columns.map { "OLD.\($0) IS NOT NEW.\($0) COLLATE BINARY" }.joined(separator: " OR ")
    func trigger(_ event: String, _ when: String, _ body: String) -> String {
      "CREATE TRIGGER IF NOT EXISTS main.\(TabletSchema.quoted("\(name)_\(event)")) AFTER \(when) BEGIN \(body); END"
    }
    return [
      trigger("insert", "INSERT ON \(target)", insert),
      trigger("delete", "DELETE ON \(target)", delete),
      trigger(
        "update", "UPDATE OF \(columns.joined(separator: ", ")) ON \(target) WHEN \(isChanged)", "\(delete); \(insert)"),
    ]
  }

  private func insertion(into target: String, from rows: String, _ key: [String]) -> String {
    "INSERT INTO \(target) \(entries(of: rows, key: key))"
  }

  /// The query for what it holds of some rows.
  ///
  /// - Parameter rows: what follows FROM.
  package func entries(of rows: String, key: [String]) -> String {
    "SELECT e.value, \(key.indices.map { "r.p\($0 + 1)" }.joined(separator: ", ")) FROM \(keys(from: rows, key))"
  }

  /// The keys `e` of rows `r`. The inner query keeps the table's column names apart from those of `json_each`.
  private func keys(from rows: String, _ key: [String]) -> String {
    let columns = key.enumerated().map { "\(TabletSchema.quoted($1)) AS p\($0 + 1)" }.joined(separator: ", ")
    return "(SELECT \(keysOfRow) AS j, \(columns) FROM \(rows)) AS r, json_each(r.j) AS e"
  }

  /// SQL for a row's keys. The value may fail in rows that a partial index leaves out.
  private var keysOfRow: String {
    let keys = kind.keys.sql(arguments: [value], types: [])
    return condition.map { "CASE WHEN \($0) THEN \(keys) END" } ?? keys
  }

  private static func places(_ key: [String]) -> String {
    key.indices.map { "p\($0 + 1)" }.joined(separator: ", ")
  }

  private static func numbers(_ key: [String]) -> String {
    key.indices.map { "\($0 + 2)" }.joined(separator: ", ")
  }
}
