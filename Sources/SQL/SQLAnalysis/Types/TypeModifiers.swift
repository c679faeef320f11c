import Metadata
import SQLTree
import SQLTypes

/// Checks the numbers after a type's name, as in `numeric(10, 2)`, and encodes them.
struct TypeModifiers: AnalyzerPart {
  let analyzer: Analyzer

  func modifier(_ type: SQLType, _ name: TypeName) throws(SQLError) -> Int32 {
    var numbers: [Int] = []
    for expression in name.modifiers {
      var inner = expression
      if case .cast(let value, _, _) = inner { inner = value }
      var sign = 1
      if case .binary(["-"], nil, let operand, _) = inner { (sign, inner) = (-1, operand) }
      guard case .constant(.integer(let number), _) = inner else {
        throw failure(
          .syntaxError, "type modifiers must be simple constants or identifiers",
          at: expressions.location(expression, name.location))
      }
      numbers.append(sign * Int(number))
    }
    guard !numbers.isEmpty else { return -1 }
    switch type.oid {
    case SQLType.varchar.oid, SQLType.bpchar.oid:
      return try lengthModifier(type, numbers, at: name.location)
    case SQLType.int8.oid where numbers == [Int(SQLType.unsignedBigint.modifier)]:
      try requireLevel(FeatureLevel.applications, for: "this type", at: name.location)
      return SQLType.unsignedBigint.modifier
    case SQLType.numeric.oid:
      return try numericModifier(numbers, at: name.location)
    case SQLType.time.oid, SQLType.timestamp.oid, SQLType.timestamptz.oid, SQLType.timetz.oid:
      guard numbers[0] >= 0 else {
        throw failure(
          .invalidParameterValue,
          "\(type.entry?.name.uppercased() ?? "")(\(numbers[0])) precision must not be negative",
          at: name.location)
      }
      return Int32(min(numbers[0], 6))
    case SQLType.interval.oid:
      // The grammar returns the mask of fields first, then the fractional second digits.
      let digits = numbers.count > 1 ? min(max(numbers[1], 0), 6) : 0xffff
      return Int32(truncatingIfNeeded: (numbers[0] & 0x7fff) << 16 | digits)
    default:
      guard let limit = type.entry?.form?.maximumModifier else {
        throw failure(
          .syntaxError, "type modifier is not allowed for type \"\(type.entry?.name ?? "")\"", at: name.location)
      }
      guard numbers.count == 1, (1...limit).contains(numbers[0]) else {
        throw failure(
          .invalidParameterValue, "length for type \(type.displayName) must be between 1 and \(limit)",
          at: name.location)
      }
      return Int32(numbers[0])
    }
  }

  private func lengthModifier(
    _ type: SQLType, _ numbers: [Int], at location: SourceLocation
  ) throws(SQLError) -> Int32 {
    let name = type.oid == SQLType.varchar.oid ? "varchar" : "char"
    guard numbers.count == 1 else {
      throw failure(.invalidParameterValue, "invalid type modifier", at: location)
    }
    guard numbers[0] >= 1 else {
      throw failure(.invalidParameterValue, "length for type \(name) must be at least 1", at: location)
    }
    guard numbers[0] <= 10_485_760 else {
      throw failure(.invalidParameterValue, "length for type \(name) cannot exceed 10485760", at: location)
    }
    return SQLType.lengthModifier(numbers[0])
  }

  private func numericModifier(_ numbers: [Int], at location: SourceLocation) throws(SQLError) -> Int32 {
    guard numbers.count <= 2 else {
      throw failure(.invalidParameterValue, "invalid NUMERIC type modifier", at: location)
    }
    guard (1...1000).contains(numbers[0]) else {
      throw failure(
        .invalidParameterValue, "NUMERIC precision \(numbers[0]) must be between 1 and 1000", at: location)
    }
    let scale = numbers.count > 1 ? numbers[1] : 0
    guard (-1000...1000).contains(scale) else {
      throw failure(
        .invalidParameterValue, "NUMERIC scale \(scale) must be between -1000 and 1000", at: location)
    }
    return SQLType.numericModifier(precision: numbers[0], scale: scale)
  }
}
