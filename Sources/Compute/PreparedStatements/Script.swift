import SQLParser
import SQLTree
import SQLTypes

/// The statements of a simple query.
package struct Script: Sendable {
  package let texts: [StatementText]
  /// The statement, if the query consists of nothing else.
  package let single: Statement?
  package let first: Statement?

  package init(_ sql: String) throws(SQLError) {
    let statements = try SQLParser.parse(sql)
    first = statements.first?.statement
    if statements.count == 1, statements[0].startByte == 0, statements[0].lengthBytes == sql.utf8.count {
      single = statements[0].statement
      texts = [StatementText(text: sql, characterOffset: 0)]
      return
    }
    single = nil
    let bytes = sql.utf8
    var texts: [StatementText] = []
    // Character offsets continue from one statement to the next.
    var place = bytes.startIndex
    var offset = 0
    var characters = 0
    for statement in statements {
      let start = bytes.index(place, offsetBy: statement.startByte - offset)
      characters += bytes[place..<start].reduce(0) { $0 + ($1 & 0xC0 != 0x80 ? 1 : 0) }
      (place, offset) = (start, statement.startByte)
      let end = bytes.index(start, offsetBy: statement.lengthBytes)
      texts.append(StatementText(text: String(sql[start..<end]), characterOffset: characters))
    }
    self.texts = texts
  }
}
