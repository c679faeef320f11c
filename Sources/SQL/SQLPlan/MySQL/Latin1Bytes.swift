import MySQLValues
import SQLTypes

/// Texts are stored in UTF-8. Where one of the character set latin1 meets bytes, it has one byte for each character.
struct Latin1Bytes: AnalyzerPart {
  let analyzer: Analyzer

  /// The value as a `SQLType.latin1Literal`, which converts to such bytes, if it is a text in latin1.
  func marked(_ value: TypedExpression) -> TypedExpression {
    guard isLatin1(value.type) else { return value }
    let hasUnicode = value.contains(intoQueries: false) {
      switch $0 {
      case .column: $0.kind == .text && !isLatin1($0.type)
      case .call(let call): call.signature.name.hasPrefix("json_quote")
      default: false
      }
    }
    return hasUnicode && !value.hasExplicitCollation ? value : typing.retyped(value, .latin1Literal)
  }

  /// Bytes as a text of this type; nil for other values, and unless the type is in latin1.
  func text(_ value: TypedExpression, as type: SQLType) throws(SQLError) -> TypedExpression? {
    guard value.kind == .bytes, isLatin1(type) else { return nil }
    return try typing.apply("_latin1_text", [value], .text)
  }

  private func isLatin1(_ type: SQLType) -> Bool { type.hasLatin1Bytes && analyzer.hasRevisedColumns }
}

extension AnalyzerPart {
  var latin1: Latin1Bytes { Latin1Bytes(analyzer: analyzer) }
}
