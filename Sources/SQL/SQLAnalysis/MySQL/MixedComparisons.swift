import MySQLValues
import SQLTypes

/// Compares several values of different kinds.
struct MixedComparisons: AnalyzerPart {
  let analyzer: Analyzer

  private static func isString(_ value: TypedExpression) -> Bool { value.kind == .text || value.kind == .bytes }

  /// Beside a number or date, `N'5'` needs no collation. As a plain literal it takes the column's type, so the index applies.
  func withPlainLiterals(_ values: [TypedExpression]) -> [TypedExpression] {
    guard values.contains(where: { $0.type.collation == .general }),
      values.contains(where: { $0.kind.isNumber || $0.kind.isTemporal }), mixed.isRevised,
      analyzer.literals.collation != .general
    else { return values }
    return values.map {
      guard case .constant(let text, .text) = $0, !text.isNull, $0.type.collation == .general else { return $0 }
      return .constant(text, .unknown)
    }
  }

  /// Does for IN what `MixedCollations.indexedEquality` does for `=`.
  private func indexedList(_ operands: [TypedExpression]) throws(SQLError) -> TypedExpression? {
    let (column, items) = (operands[0], operands.dropFirst())
    guard let order = column.type.folding, let exact = items.first(where: { $0.type.collation == .padded }),
      items.allSatisfy({ $0.kind == .text && $0.type != .json && $0.relations.isEmpty && !$0.isVolatile }),
      try mixed.indexedEquality(column, exact) != nil, try typing.mysqlCollation(operands, isCompared: true) == .padded
    else { return nil }
    let keys = try items.map { item throws(SQLError) in
      TypedExpression.collate(try typing.converted(item, to: .text), order)
    }
    let values = try typing.comparable(operands)
    return .and([
      .inList(column, keys, isNegated: false), .inList(values[0], Array(values.dropFirst()), isNegated: false),
    ])
  }

  /// IN compares each item by its own type, so `'b' IN ('a', 1)` is false. nil if one type serves for all.
  func inList(_ operands: [TypedExpression], isNegated: Bool) throws(SQLError) -> TypedExpression? {
    if !isNegated, let indexed = try indexedList(operands) { return indexed }
    let (value, items) = (operands[0], operands.dropFirst())
    let mayMeetDates = (value.kind == .time || value.kind.isNumber) && analyzer.hasRevisedDates
    func isAlike(_ item: TypedExpression) -> Bool {
      mayMeetDates ? !item.kind.isTemporal || item.kind == value.kind : Self.isString(item)
    }
    guard Self.isString(value) || mayMeetDates, !items.allSatisfy(isAlike), analyzer.hasRevisedCalls, !value.isVolatile,
      items.contains(where: { isAlike($0) && !$0.isNullLiteral })
    else { return nil }
    let tests = try [true, false].map { areAlike throws(SQLError) in
      let values = try typing.comparable([value] + items.filter { isAlike($0) == areAlike })
      return TypedExpression.inList(values[0], Array(values.dropFirst()), isNegated: isNegated)
    }
    return isNegated ? .and(tests) : .or(tests)
  }

  /// BETWEEN compares both bounds as dates if one is a date, or else as numbers if one is a number.
  func operand(_ value: TypedExpression, between low: TypedExpression, _ high: TypedExpression) throws(SQLError)
    -> TypedExpression
  {
    if analyzer.mysql != nil, !value.kind.isTemporal, low.kind.isTemporal != high.kind.isTemporal,
      analyzer.hasRevisedDates,
      typing.declaredType(of: value)?.name != .year
    {
      if let date = try dateConversions.keepingFields(value, beside: [low, high]) { return date }
      return try dateConversions.compared(
        value, as: low.kind == .time || high.kind == .time ? .time : .timestamp, .momentBefore)
    }
    // COLLATE at one bound also applies to the other.
    if analyzer.mysql != nil, low.hasExplicitCollation != high.hasExplicitCollation, analyzer.hasRareCalls,
      [value, low, high].allSatisfy({ $0.kind == .text }), let order = try typing.mysqlCollation([value, low, high]),
      order != value.type.collation
    {
      return .collate(try typing.converted(value, to: .text), order)
    }
    guard analyzer.mysql != nil, value.kind == .text, analyzer.hasRevisedCalls,
      low.kind.isNumber && high.kind == .text || low.kind == .text && high.kind.isNumber
    else { return value }
    return try typing.converted(value, to: .numeric)
  }

  /// The arguments of GREATEST or LEAST in the type of the result.
  func extremes(_ values: [TypedExpression]) throws(SQLError) -> (type: SQLType, values: [TypedExpression]) {
    let temporal = values.filter(\.kind.isTemporal)
    guard !temporal.isEmpty, analyzer.hasRevisedCalls else {
      var type = try values.allSatisfy(\.kind.isNumber) ? typing.mysqlCommonType(values) : typing.comparisonType(values)
      let texts = values.filter { !$0.kind.isNumber && !$0.isInteger }
      let isDouble =
        analyzer.hasRevisedCalls
        ? MySQLValue.Kind(type).isNumber && !texts.allSatisfy(\.isNullLiteral)
        : type == .numeric && texts.contains { $0.type != .unknown }
      if isDouble { type = .float8 }
      if analyzer.hasRareCalls, values.allSatisfy({ $0.type == .hexadecimalLiteral }) { type = .hexadecimalLiteral }
      return (type, try values.map { value throws(SQLError) in try typing.convertedBranch(value, to: type) })
    }
    let type = try dates.withFraction(typing.comparisonType(temporal), of: values)
    let converted = try values.map { value throws(SQLError) in
      let isValid = value.kind.isTemporal || value.literal == nil && value.type == .unknown
      return try typing.converted(
        isValid
          ? dateConversions.unmarked(value)
          : dateConversions.compared(value, as: type == .date ? .timestamp : type.base, .momentBefore),
        to: type)
    }
    return (type, converted)
  }
}
