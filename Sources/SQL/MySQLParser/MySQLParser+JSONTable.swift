import MySQLValues
import SQLTree
import SQLTypes

extension MySQLParser {
  /// JSON_TABLE after its opening parenthesis. It becomes a call with the document, a `DocumentTable` and the types of the columns.
  mutating func jsonTable() throws(SQLError) -> FromItem {
    let document = try expression()
    try expect(",")
    var columns: [(name: String, type: MySQLType)] = []
    let table = try documentRows(&columns)
    try expect(")")
    take("as")
    let call = FunctionCall(
      name: ["_json_table"], arguments: [document, .string(table.encoded)] + columns.map { .string($0.type.encoded) })
    return .function(
      [call], isLateral: true, hasOrdinality: false,
      alias: TableAlias(name: try name(), columnNames: columns.map(\.name)),
      columns: [], location: -1)
  }

  private mutating func documentRows(_ columns: inout [(name: String, type: MySQLType)]) throws(SQLError)
    -> DocumentTable
  {
    try descend()
    var rows = try documentPath(of: .rows)
    try expect("columns")
    rows.entries = try enclosed { parser in
      if parser.take("nested", "path") { return try parser.documentRows(&columns) }
      let (entry, type) = try parser.documentColumn()
      columns.append((entry.name, type))
      return entry
    }
    return rows
  }

  private mutating func documentColumn() throws(SQLError) -> (DocumentTable, MySQLType) {
    var (name, entry, type) = (try name(), DocumentTable(.ordinality), MySQLType(.int))
    if !take("for", "ordinality") {
      type = try valueType().completed(.standard)
      let isNumber = MySQLValue.Kind(type.stored).isNumber
      let kind: DocumentTable.Kind = take("exists") ? .exists : type.name == .json ? .json : isNumber ? .number : .text
      try expect("path")
      entry = try documentPath(of: kind)
    }
    entry.name = name
    while let word = take(any: "null", "error", "default") {
      let fallback: DocumentTable.Fallback = word == "error" ? .error : .value(word == "null" ? nil : try string())
      if take("on", "empty") {
        entry.onEmpty = fallback
      } else {
        try expect("on", "error")
        entry.onError = fallback
      }
    }
    return (entry, type)
  }

  private mutating func documentPath(of kind: DocumentTable.Kind) throws(SQLError) -> DocumentTable {
    var entry = DocumentTable(kind)
    entry.path = try string()
    guard entry.hasValidPath else {
      throw SQLError(mysql: 4042, "Syntax error in JSON path '\(entry.path)' of JSON_TABLE")
    }
    return entry
  }
}
