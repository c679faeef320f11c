import MySQLValues
import SQLTree
import SQLTypes

extension MySQLScript {
  /// The tokens of a text, up to its first mistake, in the kinds that both dialects have.
  package static func tokens(_ bytes: [UInt8], mode: MySQLMode) -> [(kind: SQLScanner.Kind, range: Range<Int>)] {
    var lexer = MySQLLexer(bytes, mode: mode)
    var tokens: [(kind: SQLScanner.Kind, range: Range<Int>)] = []
    while let token = try? lexer.next(), token.kind != .end {
      let kind: SQLScanner.Kind =
        switch token.kind {
        case .word, .variable: .word
        case .quotedName: .quotedName
        case .string, .hexadecimal: .string
        case .number: .number
        case .symbol, .end: .sign
        }
      tokens.append((kind, token.start..<token.end))
    }
    return tokens
  }
}
