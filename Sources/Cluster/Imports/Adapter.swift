import Metadata

/// What depends on the kind of source, and needs no connection to it. `Database` has the rest.
protocol Adapter: Sendable {
  func connect(to address: ServerAddress, _ sockets: Sockets) throws -> any Database
  func home(of plan: ImportPlan, _ login: ImportControl.Login) throws -> ImportHome
  /// A value of the cluster's change stream, as the source writes it.
  func value(fromStream value: [UInt8], of column: ImportedTable.Column) -> [UInt8]
  func bookmarkLayout(_ plan: ImportPlan) -> BookmarkLayout
}

/// The table of a `Bookmark`.
struct BookmarkLayout {
  var name: String
  var schema: String?
  var textType: String
  /// A query whose rows include the name if the table exists.
  var listing: String
}

/// Where the cluster keeps an imported database.
struct ImportHome {
  /// The database in the source's dialect.
  var target: ServerAddress
  /// The same in PostgreSQL's dialect.
  var stream: ServerAddress
  /// Where the database is created and dropped.
  var server: ServerAddress
  /// The schema that holds the tables in PostgreSQL's dialect; nil if they keep their own schemas.
  var schema: String?

  /// As PostgreSQL's dialect sees them in the cluster.
  func streamed(_ tables: [ImportedTable]) -> [ImportedTable] {
    tables.map { table in
      var table = table
      table.schema = schema ?? table.schema
      return table
    }
  }
}

extension ServerAddress {
  var adapter: any Adapter { dialect == .mysql ? MySQLAdapter() : PostgresAdapter() }
}
