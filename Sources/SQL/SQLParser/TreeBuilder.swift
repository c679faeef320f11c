import SQLTree
import SQLTypes

/// Builds syntax trees from the parser's JSON; its methods are in extensions, by the part of the language.
///
/// Error positions are byte offsets + 1; `SQLParser` converts them to characters.
final class TreeBuilder {
  /// The whole text, to which locations refer.
  let bytes: [UInt8]
  private var depth = 0
  /// The start of the current statement, for errors about the whole statement.
  var statementStart = 0
  var statementEnd = 0

  init(text: String) { bytes = Array(text.utf8) }

  /// Runs the body one nesting level deeper; fails beyond `SQLParser.maximumDepth`.
  func nested<Result>(_ body: () throws(SQLError) -> Result) throws(SQLError) -> Result {
    guard depth < SQLParser.maximumDepth else { throw .tooComplex }
    depth += 1
    defer { depth -= 1 }
    return try body()
  }

  /// The error for a construct that the grammar accepts but no statement supports.
  func unsupported(_ construct: String, at location: SourceLocation = -1) -> SQLError {
    SQLError(
      .featureNotSupported, "\(construct) is not supported", position: location >= 0 ? location + 1 : statementStart + 1
    )
  }

  /// An entry of `stmts`.
  func rawStatement(_ raw: JSONValue) throws(SQLError) -> ParsedStatementText {
    let start = Int(raw.integer("stmt_location"))
    let length = Int(raw.integer("stmt_len"))
    let end = length == 0 ? bytes.count : min(start + length, bytes.count)
    // Blanks and comments before the first word do not belong to the statement.
    statementStart = bytes.withUnsafeBufferPointer { all in
      var scanner = SQLScanner(all, from: start)
      return min(scanner.next()?.start ?? start, end)
    }
    statementEnd = end
    guard let node = raw["stmt"] else { throw SQLError(.internalError, "a statement without a tree") }
    var statement = try statement(node)
    if case .unsupported = statement { node.skip() }
    if let clause = UnreadFields.first(in: node) { statement = .unsupported(clause, location: statementStart) }
    return ParsedStatementText(statement: statement, startByte: statementStart, lengthBytes: end - statementStart)
  }

  /// Converts the nodes of a list, in order.
  func all<Result>(
    _ values: [JSONValue], _ body: (JSONValue) throws(SQLError) -> Result
  ) throws(SQLError) -> [Result] {
    var results: [Result] = []
    results.reserveCapacity(values.count)
    for value in values { results.append(try body(value)) }
    return results
  }
}
