import Metadata
import MySQLValues
import SQLTypes

/// MariaDB compares a `bit` with the digits in a string such as `x'41'`, but searches an index for the string's bits.
struct BitKeys: AnalyzerPart {
  let analyzer: Analyzer

  /// The operands of a comparison, with numbers for the strings that an index would look up.
  func converted(_ values: [TypedExpression]) -> [TypedExpression] {
    guard values.contains(where: { $0.type == .binaryLiteral }),
      analyzer.clause == .whereClause || analyzer.clause == .joinOn,
      values.contains(where: isIndexedBit)
    else { return values }
    return values.map {
      if case .constant(let bytes, .binaryLiteral) = $0 { .constant(bytes, .hexadecimalLiteral) } else { $0 }
    }
  }

  private func isIndexedBit(_ value: TypedExpression) -> Bool {
    guard case .column(let relation, let index, _) = value, typing.isBit(value) else { return false }
    if case .select(let select)? = analyzer.query(ofRelation: relation)?.body {
      return isIndexedBit(select.targets[index])
    }
    guard case .table(let table) = analyzer.rangeTable[relation].source else { return false }
    return planner.image.indexes(of: table.id).contains { $0.parts.contains { $0.column == index + 1 } }
  }
}
