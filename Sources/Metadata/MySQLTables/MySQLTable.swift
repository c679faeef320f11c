import Metadata
import SQLTypes

/// The InnoDB table that holds a tablet's rows on a MySQL shard. It has no constraints but its primary key: Kunlog enforces them.
package struct MySQLTable: Sendable, Equatable {
  /// A secondary index: a plain ascending KEY. It is never UNIQUE, because InnoDB's check takes gap locks that a prepared
  /// transaction would keep.
  package struct Index: Sendable, Equatable {
    package let id: ObjectID
    /// Quoted for MySQL.
    package let name: String
    /// Places in the row, each once.
    package let columns: [Int]
    /// Whether it has whole, ordered columns.
    package let isOrdered: Bool
    /// For each column, the characters that the index has of it; nil: all.
    let prefixes: [Int?]
  }

  /// By place in the tablet's row: the hidden key if there is one, then the attributes. nil: dropped.
  package let columns: [MySQLColumn?]
  /// Places, in the order of PRIMARY KEY. These columns are ordered.
  package let key: [Int]
  package let indexes: [Index]
  private let undoRecord: UndoRecord

  /// - Throws: 0A000 for a table or index that InnoDB cannot have.
  package init(_ table: TableDefinition, indexes: [IndexDefinition]) throws(SQLError) {
    let layout = try TableLayout(table, indexes: indexes)
    (columns, key) = (layout.mysqlColumns, layout.key)
    self.indexes = layout.mysqlIndexes(on: columns)
    undoRecord = UndoRecord(columns: columns, indexes: self.indexes)
  }

  /// Checks each value, and that InnoDB could update the row later.
  ///
  /// - Parameter row: a value for each of `columns`.
  /// - Throws: 0A000.
  package func check(row: [StoredValue]) throws(SQLError) {
    for place in columns.indices { try columns[place]?.check(row[place]) }
    guard !undoRecord.fits(row, columns) else { return }
    let indexed = indexes.flatMap(\.columns).compactMap { place in
      columns[place].map { ($0.form.bytes(of: row[place]), $0.sourceName) }
    }
    let longest = indexed.max { $0.0 < $1.0 }.map { ", of which column \"\($1)\" has \($0) bytes" } ?? ""
    throw SQLError(
      .featureNotSupported,
      "a MySQL shard cannot store this row: InnoDB's undo log has no room for its indexed values\(longest)",
      hint: "Shorten the values, drop an index, or keep the table on an SQLite shard.")
  }

  /// A SET statement under which literals, results and sorting are exact. Backslashes are escapes, and zero dates are valid.
  package static let sessionSettings = """
    SET NAMES utf8mb4 COLLATE utf8mb4_0900_bin, SESSION sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION', \
    SESSION time_zone = '+00:00', SESSION sql_auto_is_null = OFF, SESSION sql_safe_updates = OFF, \
    SESSION sql_select_limit = 18446744073709551615, SESSION sql_big_selects = ON, SESSION max_sort_length = 65536, \
    SESSION sort_buffer_size = 8388608
    """

  /// - Parameter name: quoted and qualified.
  package func createStatement(name: String, comment: String) -> String {
    let parts =
      columns.compactMap { $0?.definition } + ["PRIMARY KEY (\(list(key, prefixes: key.map { _ in nil })))"]
      + indexes.map(definition)
    // MySQL's catalog has no characters above U+FFFF.
    let scalars = comment.unicodeScalars.prefix(2048).map { $0.value > 0xFFFF || $0.value == 0 ? "?" : $0 }
    var literal: [UInt8] = []
    literal.append(quoted: String(String.UnicodeScalarView(scalars)))
    return "CREATE TABLE \(name) (\(parts.joined(separator: ", "))) ENGINE=InnoDB ROW_FORMAT=DYNAMIC "
      + "COLLATE=\(TextOrder.binaryName) COMMENT=\(String(decoding: literal, as: UTF8.self))"
  }

  /// Whether both have the same columns and the same key, so that only indexes can differ.
  package func hasSameRows(as other: MySQLTable) -> Bool { columns == other.columns && key == other.key }

  /// The clauses of one ALTER TABLE that give a table with the same rows these indexes.
  package func indexChanges(from former: MySQLTable) -> [String] {
    // MySQL only renames an index that one statement drops and adds under another name.
    former.indexes.filter { !indexes.contains($0) }.map { "DROP KEY \($0.name)" }
      + indexes.filter { !former.indexes.contains($0) }.map { "ADD \(definition($0))" }
  }

  /// Quotes a name for MySQL.
  package static func quoted(_ name: String) -> String { name.quoted(with: "`") }

  /// A valid MySQL name, unquoted, for any name. It ends with `_` and the suffix if there is one. Otherwise a name that had to
  /// be changed ends with a hash of the wanted one.
  ///
  /// - Parameter suffix: a few ASCII letters, digits or underscores.
  package static func identifier(_ wanted: String, suffix: String?) -> String {
    MySQLNames.identifier(wanted, suffix: suffix)
  }

  private func definition(_ index: Index) -> String {
    "KEY \(index.name) (\(list(index.columns, prefixes: index.prefixes)))"
  }

  private func list(_ places: [Int], prefixes: [Int?]) -> String {
    zip(places, prefixes).map { (columns[$0]?.name ?? "") + ($1.map { "(\($0))" } ?? "") }.joined(separator: ", ")
  }
}
