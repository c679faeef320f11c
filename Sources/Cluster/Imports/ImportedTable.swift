/// A table whose rows are imported.
struct ImportedTable: Sendable, Equatable {
  struct Column: Sendable, Equatable {
    var name: String
    /// As its server writes it.
    var type: String
    var isGenerated = false
    /// MySQL's: it is computed at each read, and may depend on the time.
    var isVirtual = false
    /// Whether it is part of the primary key, or of the key that stands in for it.
    var isInKey = false
    /// MySQL's: of a text.
    var characterSet = ""
    /// MySQL's: a foreign key with an action refers to it. The binlog lacks what such actions change.
    var cascades = false
    /// PostgreSQL's: a float, or a domain of one.
    var isFloat = false
    /// The cluster's column is a float from before feature level 29, so -0 counts as 0.
    var dropsNegativeZero = false
  }

  var schema: String
  var name: String
  var columns: [Column]
  /// The places in `stored` of the columns that identify a row; none if there is no such key.
  var key: [Int] = []
  /// An estimate.
  var sizeBytes: UInt64 = 0
  /// In SQL. If it is not empty, only the rows that meet it are read.
  var condition = ""
  /// PostgreSQL's: its rows are in partitions. See `HashPartitions`.
  var isPartitioned = false
  /// Its partitions of all levels.
  var descendants: [ImportedTable] = []

  /// The columns that are copied.
  var stored: [Column] { columns.filter { !$0.isGenerated } }
  var withDescendants: [ImportedTable] { [self] + descendants }
  /// The tables under whose names the log has its changes.
  var leaves: [ImportedTable] { withDescendants.filter { !$0.isPartitioned } }
  var fullName: String { "\(schema).\(name)" }
  var text: String { "table " + fullName }

  func includes(_ schema: String, _ name: String) -> Bool {
    self.name == name && self.schema == schema || descendants.contains { $0.includes(schema, name) }
  }

  /// Adds the next column. A key with a generated column counts as none: changes lack that column, and the rest is not unique.
  mutating func add(_ column: Column) {
    if column.isInKey { key.append(stored.count) }
    columns.append(column)
    if columns.contains(where: { $0.isInKey && $0.isGenerated }) { key = [] }
  }
}
