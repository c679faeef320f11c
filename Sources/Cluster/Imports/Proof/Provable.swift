import Metadata

/// What a proof and a cutover need from a database.
protocol Provable {
  /// It is the same while writes are stopped. It takes a few queries, however many objects there are.
  func schema(_ plan: ImportPlan, _ tables: [ImportedTable]) throws -> Schema
  /// - Parameter cluster: the same database in PostgreSQL's dialect; nil for a source.
  func privileges(_ plan: ImportPlan, cluster: PostgresDatabase?) throws -> Privileges
  /// Passes on a line for each row, and its values on demand. Equal rows have equal lines on all servers.
  func scanForComparison(_ table: ImportedTable, each: (_ line: [UInt8], _ fields: () -> [Field]) throws -> Void) throws
  /// A table whose changes the server does not send to the import.
  func unpublished(_ plan: ImportPlan, among tables: [ImportedTable]) throws -> ImportedTable?
  /// For a source: changes whenever the log may have left out a write; nil if writes can bypass the log without a trace.
  func logVersion(_ plan: ImportPlan) throws -> String?
  /// For a source: returns once the reader's log has the marker, unless that log leaves the database out.
  func send(marker: String, _ plan: ImportPlan, to reader: any Database) throws
  /// For the cluster: a snapshot with readers in this dialect, and its position in the change stream.
  func snapshot(_ plan: ImportPlan, _ tables: [ImportedTable], inStreamOf cluster: PostgresDatabase) throws -> Snapshot

  /// The sequences by their names, or the AUTO_INCREMENT counters by their tables' names.
  func counters(_ tables: [ImportedTable], only names: Set<String>?) throws -> [String: Counter]
  /// For a source. Skips the counters that need no change.
  func set(counters: [String: Counter], _ tables: [ImportedTable]) throws
  /// For the cluster: a query in PostgreSQL's dialect for each counter's name, and its sequence's OID and maximum.
  func sequencesQuery(_ cluster: PostgresDatabase) -> String
}

/// The arguments of setval.
struct Counter: Equatable {
  var value: Int64
  var isCalled: Bool
}
