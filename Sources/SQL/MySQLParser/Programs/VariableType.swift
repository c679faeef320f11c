import MySQLValues
import SQLTypes

/// The type of a program's variable, parameter or result, as it was written.
struct VariableType: Sendable, Hashable {
  private let type: MySQLType
  private let isNational: Bool
  private let clause: CollationClause

  static func read(_ parser: inout MySQLParser) throws(SQLError) -> VariableType {
    guard parser.key != "row", parser.peek().key != "of" else {
      throw parser.unsupported("ROW or TYPE OF in this place")
    }
    let isNational = ["national", "nchar", "nvarchar"].contains(parser.key)
    var clause = CollationClause()
    let type = try parser.type(isOfColumn: true, &clause)
    return VariableType(type: type, isNational: isNational, clause: clause)
  }

  /// - Parameter database: see `MySQLProgram.databaseCollation`.
  func resolved(in database: MySQLCollation?) -> MySQLType {
    let outer = isNational && database != nil ? try? MySQLCollation.of(characterSet: "utf8mb3") : database
    var type = type
    type.collation = outer.flatMap { clause.lastNamed(in: $0) } ?? clause.lastNamed
    type = type.completed(outer ?? .standard)
    // Otherwise MD5 and the other functions of bytes would read question marks.
    if database != nil, type.collation?.characterSet == "latin1" { type.enforceCharacterSet() }
    return type
  }
}
