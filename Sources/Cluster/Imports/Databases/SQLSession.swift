/// Runs statements, and writes names and values in its dialect.
protocol SQLSession: AnyObject {
  var address: ServerAddress { get }
  var sockets: Sockets { get }

  /// Runs a statement; returns its rows, and the number of rows that it has met.
  @discardableResult
  func run(_ sql: [UInt8]) throws -> (rows: [[Field]], count: Int)

  func quoted(_ name: String) -> String
  func name(of table: ImportedTable) -> String
  func literal(_ value: Field, of column: ImportedTable.Column) -> [UInt8]
  /// The table without those that inherit from it.
  func ownRows(of table: ImportedTable) -> String
  /// Makes this connection find the tables under the names that they have now.
  func findTables(_ tables: [ImportedTable]) throws
}

extension SQLSession {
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
