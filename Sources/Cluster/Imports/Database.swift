import Metadata

/// A value as text in UTF-8, or the bytes of a binary column of MySQL; nil is NULL.
typealias Field = [UInt8]?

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
    /// PostgreSQL's: a float, or a domain of one. The cluster stores its negative zero as 0.
    var isFloat = false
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

/// A changed row, with the values of its table's `stored` columns.
struct SourceChange {
  /// nil for an insert. Of a table with a key it may have only that.
  var old: [Field]?
  /// nil for a delete.
  var new: [Field]?
  /// Columns of `new` whose values are not known, because they have not changed.
  var unchanged: [Int] = []
  /// Whether foreign keys must act on it.
  var cascades = false
}

/// Reads the transactions of a server's log. Blocks.
protocol ChangeFeed: AnyObject {
  /// The next item; nil if there is none for some milliseconds.
  ///
  /// - Parameter limit: it returns no change at or after this position, but the position.
  func next(before limit: UInt64) throws -> FeedItem?
  /// Tells the server that nothing before the position is needed any more.
  func confirm(_ position: LogPosition) throws
}

enum FeedItem {
  /// With the place of the table.
  case change(Int, SourceChange)
  case truncate(Int)
  /// A change of the table that only a resync can follow.
  case gap(Int, ImportFailure)
  /// On the way back: later changes of the table have these columns.
  case redefine(Int, ImportedTable)
  /// The end of a transaction, or of a part of the log without changes.
  case position(LogPosition)
  /// A proof has written it.
  case marker(String)
}

/// Connections that all see the same moment of a database.
struct Snapshot {
  /// There may be fewer than were asked for.
  var readers: [any Database]
  /// Where the log has the first transaction that they lack.
  var position: LogPosition
  /// For pg_dump.
  var name = ""
  /// It must stay open for the name to be valid.
  var holder: AnyObject?
}

/// A connection to a database, of the source or of the cluster: both speak the same dialect. All calls block.
protocol Database: AnyObject, Provable, RangeReader {
  var address: ServerAddress { get }
  var sockets: Sockets { get }

  /// Runs a statement; returns its rows, and the number of rows that it has met.
  @discardableResult
  func run(_ sql: [UInt8]) throws -> (rows: [[Field]], count: Int)

  // MARK: SQL

  func quoted(_ name: String) -> String
  func name(of table: ImportedTable) -> String
  func literal(_ value: Field, of column: ImportedTable.Column) -> [UInt8]
  /// What follows the table's name in an UPDATE or DELETE of one row with exactly these values.
  func condition(forOneOf row: [Field], in table: ImportedTable) -> [UInt8]
  /// The table without those that inherit from it.
  func ownRows(of table: ImportedTable) -> String
  /// Begins a transaction that checks constraints as late as possible.
  func beginChanges() throws
  /// Runs the body with the actions of foreign keys.
  func withForeignKeys(_ body: () throws -> Void) throws

  // MARK: Rows

  /// A row as `load` takes it. Equal rows have equal lines on both servers.
  func line(_ row: [Field], of table: ImportedTable) -> [UInt8]
  /// Passes on the line of each row.
  func scan(_ table: ImportedTable, each: ([UInt8]) throws -> Void) throws
  /// The same for the first copy. As far as the rows allow, the lines are those of COPY, which the cluster loads fastest.
  func export(_ table: ImportedTable, each: ([UInt8], _ isForCopy: Bool) throws -> Void) throws
  /// Inserts lines, which follow each other without a separator.
  func load(_ lines: [UInt8], into table: ImportedTable) throws
  /// How many bytes `load` takes best.
  var loadBytes: Int { get }

  // MARK: The source

  /// The connection that gives snapshots and the log if this primary has a standby.
  func reader(withStandby address: ServerAddress) throws -> any Database
  func findings(_ plan: ImportPlan) throws -> [ImportFinding]
  /// For the primary: the steps of the import that the user may not take. Changes nothing.
  func missingPrivileges(_ plan: ImportPlan, _ tables: [ImportedTable]) throws -> [ImportFinding]
  /// Sorted by name.
  func tables(_ plan: ImportPlan) throws -> [ImportedTable]
  /// - Parameter isFirst: the server keeps its log from here on.
  func snapshot(_ plan: ImportPlan, _ tables: [ImportedTable], readers: Int, isFirst: Bool) throws -> Snapshot
  /// Lets the server discard the log that it has kept for the import.
  func unpublish(_ plan: ImportPlan) throws
  /// After all transactions that clients have been told of.
  func endOfLog() throws -> UInt64
  func feed(_ plan: ImportPlan, _ tables: [ImportedTable], from position: LogPosition) throws -> any ChangeFeed
  func dropDatabase(_ name: String) throws
  func definitions(_ plan: ImportPlan, _ tables: [ImportedTable]) -> any Definitions

  // MARK: Stopping writes

  /// Takes a lock that lasts as long as the connection. If another session has it, asks the server to end that one and returns false.
  func seizeLock(_ name: String) throws -> Bool
  /// Does what takes time before `stopWrites`.
  func prepareStop(_ plan: ImportPlan, _ tables: [ImportedTable]) throws
  /// Returns once no transaction writes the tables, and none can. Only an import's connection still may.
  func stopWrites(_ plan: ImportPlan, _ tables: [ImportedTable]) throws
  /// Undoes `stopWrites`, as far as it was done.
  func resumeWrites(_ plan: ImportPlan, _ tables: [ImportedTable]) throws
  /// Call it after `resumeWrites`. It takes time, and skips tables that are busy.
  func undoPrepareStop(_ plan: ImportPlan) throws
  /// Whether only the same connection can undo all of `stopWrites`, which then ends within the limit of a cutover by itself.
  var resumesOnlyOwnStop: Bool { get }
  /// nil if `stopWrites` is quick enough.
  func stagedStop(of tables: [ImportedTable]) throws -> (any StagedStop)?
  /// Does what an earlier run's `StagedStop` has left undone.
  func completeStagedStop(_ plan: ImportPlan) throws
  /// Drops what `undoPrepareStop` has left.
  func dropStop(_ plan: ImportPlan) throws
  /// Makes this connection find the tables under the names that they have now.
  func findTables(_ tables: [ImportedTable]) throws
  /// Makes this connection write rows as they are given, without triggers and foreign keys.
  func becomeWriter() throws
}

extension Database {
  @discardableResult
  func run(_ sql: String) throws -> (rows: [[Field]], count: Int) { try run(Array(sql.utf8)) }

  /// The rows of a query; NULL is the empty text.
  func texts(_ sql: String) throws -> [[String]] {
    try run(sql).rows.map { $0.map { String(decoding: $0 ?? [], as: UTF8.self) } }
  }

  func text(_ sql: String) throws -> String { try texts(sql).first?.first ?? "" }

  func literal(_ text: String) -> String {
    String(decoding: literal(Array(text.utf8), of: .init(name: "", type: "text")), as: UTF8.self)
  }

  func columnList(_ table: ImportedTable) -> String { table.stored.map { quoted($0.name) }.joined(separator: ", ") }
}

extension [Field] {
  /// An estimate.
  var memoryBytes: Int { reduce(0) { $0 + 40 + ($1?.count ?? 0) } }
}

extension [UInt8] {
  /// Differs from process to process. Unlike `hashValue`, it takes all bytes at once.
  var keyedHash: Int {
    var hasher = Hasher()
    withUnsafeBytes { hasher.combine(bytes: $0) }
    return hasher.finalize()
  }

  /// Like `contains(where:)`, but a loop that the compiler makes fast also where it optimizes for size.
  @inline(__always) func hasByte(where test: (UInt8) -> Bool) -> Bool {
    var place = 0
    while place < count, !test(self[place]) { place += 1 }
    return place < count
  }
}
