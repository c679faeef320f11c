import MySQLValues
import SQLTypes

/// `x'41'` is 65 in MySQL's arithmetic, and 0 in MariaDB's. So it can be a string or the value of a `bit`, but no other number.
struct HexadecimalStrings: AnalyzerPart {
  let analyzer: Analyzer

  /// The operands of a comparison. Beside a `bit`, the strings are numbers.
  func compared(_ values: [TypedExpression]) -> [TypedExpression] {
    guard values.contains(where: { $0.type == .hexadecimalString }), values.contains(where: typing.isBit) else {
      return values
    }
    return values.map { $0.type == .hexadecimalString ? typing.retyped($0, .hexadecimalLiteral) : $0 }
  }
}
