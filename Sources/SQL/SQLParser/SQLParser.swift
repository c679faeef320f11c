import CPgQuery
import SQLTree
import SQLTypes

/// Parses SQL text with PostgreSQL's own grammar (libpg_query). Callable from any thread.
package enum SQLParser {
  /// The version of PostgreSQL whose trees `TreeBuilder` reads. tools/grammar pins the library.
  package static let grammarVersion: Int64 = 180_006
  /// The maximum length of a text in bytes; a longer one is SQLSTATE 54000.
  package static let maximumTextBytes = 64 << 20
  /// The maximum number of words, values and signs in a text. Each needs up to 150 bytes of JSON.
  private static let maximumTokens = 4_000_000
  /// The maximum nesting of expressions, queries and joins; more is SQLSTATE 54001.
  package static let maximumDepth = 500

  /// The statements of a text in order, without empty ones.
  ///
  /// - Throws: 42601 with PostgreSQL's message and the position in characters; 0A000 for a construct that no statement
  ///   supports; 22021 for a NUL; 54000 and 54001 for a text that is too long or too complex.
  package static func parse(_ text: String) throws(SQLError) -> [ParsedStatementText] {
    try checkSize(of: text)
    do { return try parse(text, masked: FormerNames.masked(text, all: false)) } catch {
      guard error.sqlState == .syntaxError, let masked = FormerNames.masked(text, all: true),
        let statements = try? parse(text, masked: masked)
      else { throw error }
      return statements
    }
  }

  /// Why the linked library must not be used; nil if it is the expected one.
  package static func mismatch(expecting expected: Int64 = grammarVersion) -> String? {
    let result = pg_query_parse("")
    defer { pg_query_free_parse_result(result) }
    let tape = result.parse_tree.map { JSONTape($0) }
    let found = withExtendedLifetime(tape) { tape?.root?.integer("version") ?? 0 }
    guard found != expected else { return nil }
    return "this program was made for the grammar of PostgreSQL \(expected), but is linked with that of \(found): "
      + "build it again with tools/build"
  }

  private static func parse(_ text: String, masked: [UInt8]?) throws(SQLError) -> [ParsedStatementText] {
    let result = withInput(text, masked, pg_query_parse)
    defer { pg_query_free_parse_result(result) }
    if masked != nil { FormerNames.unmask(result.error?.pointee.message ?? result.parse_tree) }
    if let failure = result.error { throw syntaxError(failure.pointee) }
    guard let json = result.parse_tree else { throw SQLError(.internalError, "the parser returned no tree") }
    do {
      return try build(json, text: text)
    } catch {
      throw error.inCharacters(of: text)
    }
  }

  private static func withInput<Result>(_ text: String, _ masked: [UInt8]?, _ body: (UnsafePointer<CChar>?) -> Result)
    -> Result
  {
    guard let masked else { return text.withCString(body) }
    return masked.withUnsafeBytes { body($0.assumingMemoryBound(to: CChar.self).baseAddress) }
  }

  /// A hash of the statement's structure, equal for statements that differ only in literals and spacing.
  ///
  /// - Throws: as `parse`.
  package static func fingerprint(_ text: String) throws(SQLError) -> UInt64 {
    try checkSize(of: text)
    // Since version 18, a fingerprint is by default the same for tables with the same alias.
    let options = PG_QUERY_FINGERPRINT_RANGEVAR_IGNORE_ALIASES | PG_QUERY_FINGERPRINT_RANGEVAR_INCLUDE_SCHEMA
    let result = withInput(text, FormerNames.masked(text, all: false)) { pg_query_fingerprint_opts($0, 0, options) }
    defer { pg_query_free_fingerprint_result(result) }
    if let failure = result.error { throw syntaxError(failure.pointee) }
    return result.fingerprint
  }

  /// Refuses the backslashes in strings that the session's settings forbid, or would read in another way.
  package static func checkStrings(in text: String, setting: (String) -> String?) throws(SQLError) {
    var text = text
    guard text.withUTF8({ $0.contains(UInt8(ascii: "\\")) }) else { return }
    // Old dumps turn the setting off, and write E'…' where it matters.
    if setting("standard_conforming_strings") == "off",
      hasToken(text, where: { $0.hasPrefix("'") && $0.contains("\\") })
    {
      throw SQLError(
        .featureNotSupported, "a backslash in a plain string is not supported while standard_conforming_strings is off",
        hint: "Write E'…', or turn the setting on.")
    }
    if setting("backslash_quote") == "off",
      hasToken(text, where: { $0.lowercased().hasPrefix("e'") && $0.replacing(#"\\"#, with: "").contains(#"\'"#) })
    {
      throw SQLError(
        SQLState(rawValue: "22P06"), #"unsafe use of \' in a string literal"#,
        hint: "Use '' to write quotes in strings.")
    }
  }

  private static func hasToken(_ text: String, where test: (String) -> Bool) -> Bool {
    var text = text
    return text.withUTF8 { bytes in
      var scanner = SQLScanner(bytes)
      while let token = scanner.next() {
        if test(String(decoding: bytes[token.start..<token.end], as: UTF8.self)) { return true }
      }
      return false
    }
  }

  /// The first `$n` outside strings, names and comments: its number and byte offset.
  package static func firstParameter(in text: String) -> (number: Int, location: SourceLocation)? {
    var text = text
    return text.withUTF8 { bytes in
      var scanner = SQLScanner(bytes)
      while let token = scanner.next() {
        guard scanner.isSign(token, UInt8(ascii: "$")) else { continue }
        let digits = bytes[token.end...].prefix { (0x30...0x39).contains($0) }
        if let number = Int(String(decoding: digits, as: UTF8.self)) { return (number, token.start) }
      }
      return nil
    }
  }

  private static func checkSize(of text: String) throws(SQLError) {
    guard text.utf8.count <= maximumTextBytes else {
      throw SQLError(
        .programLimitExceeded, "statement is longer than \(maximumTextBytes) bytes",
        hint: "Send large values as parameters, and many rows with COPY.")
    }
    var text = text
    let (hasNUL, tokens) = text.withUTF8 { bytes in
      var (scanner, count) = (SQLScanner(bytes), 0)
      while bytes.count > maximumTokens, scanner.next() != nil { count += 1 }
      return (bytes.contains(0), count)
    }
    if hasNUL { throw SQLError(.characterNotInRepertoire, "invalid byte sequence for encoding \"UTF8\": 0x00") }
    if tokens > maximumTokens { throw .tooComplex }
  }

  private static func build(
    _ json: UnsafePointer<CChar>, text: String
  ) throws(SQLError) -> [ParsedStatementText] {
    let tape = JSONTape(json)
    guard !tape.isTooDeep else { throw .tooComplex }
    guard let root = tape.root else { throw SQLError(.internalError, "the parser's tree cannot be read") }
    let builder = TreeBuilder(text: text)
    var statements: [ParsedStatementText] = []
    for element in root.list("stmts") {
      statements.append(try builder.rawStatement(element))
    }
    // The values point into the tape's memory.
    withExtendedLifetime(tape) {}
    return statements
  }

  private static func syntaxError(_ failure: PgQueryError) -> SQLError {
    let message = failure.message.map { String(cString: $0) } ?? "syntax error"
    let position = failure.cursorpos > 0 ? Int(failure.cursorpos) : nil
    // Bison's stack limits the nesting of parentheses, and the thread's stack the depth of a tree.
    if message.hasPrefix("memory exhausted") || message.hasPrefix("stack depth") { return .tooComplex.at(position) }
    if message.hasPrefix("unrecognized partitioning strategy") {
      return SQLError(.invalidParameterValue, message, position: position)
    }
    if message.hasSuffix("not yet implemented") || message.hasSuffix("not supported") {
      return SQLError(.featureNotSupported, message, position: position)
    }
    return SQLError(.syntaxError, message, position: position)
  }
}

extension SQLError {
  /// Nesting beyond the supported depth.
  static let tooComplex = SQLError(
    .statementTooComplex, "stack depth limit exceeded",
    hint: "Write the statement with less nesting: at most \(SQLParser.maximumDepth) levels.")

  /// Converts the position of a tree builder's error (byte offset + 1) to characters.
  fileprivate func inCharacters(of text: String) -> SQLError {
    var copy = self
    copy.position = position.flatMap { text.characterPosition(of: $0 - 1) }
    return copy
  }
}
