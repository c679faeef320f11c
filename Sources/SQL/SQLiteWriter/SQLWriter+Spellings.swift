import SQLTypes

/// `=` for composite values and numeric ranges also as a range of their bytes, which an index can serve.
extension SQLWriter {
  /// Whether it is the same for all rows.
  package static func isFixed(_ value: TypedExpression) -> Bool {
    value.relations.isEmpty && !value.isVolatile && !value.hasSubquery
  }

  /// The call with the range before it; nil if it is another call, or if the table has no such index.
  mutating func equalityWithRange(_ call: TypedExpression.Call) throws(SQLError) -> SQLText? {
    guard place == .storage, !inlinesConstants, call.signature.kind == .infixOperator, call.signature.name == "=",
      case let type = call.arguments[0].type.withoutDomain, type.hasSpellings, !type.isArray, !type.holdsNames,
      type.oid != SQLType.record.oid, let side = call.arguments.firstIndex(where: Self.isFixed),
      mayBeIndexed(call.arguments[1 - side])
    else { return nil }
    let (key, value) = (try expression(call.arguments[1 - side]), try expression(call.arguments[side]))
    let arguments: SQLText = "\(trusted: type.argument), \(value)"
    // Without the likelihoods, SQLite would scan the table for a batch of keys.
    let start: SQLText = "likelihood(\(key) >= pg_spellings_start(\(arguments)), 0.001)"
    let end: SQLText = "likelihood(\(key) < pg_spellings_end(\(arguments)), 0.001)"
    return "(\(start) AND \(end) AND \(try self.call(call)))"
  }

  /// `=` between a float column that keeps -0 and an older one; nil for other calls. SQLite would give the comparison the older
  /// column's affinity, and then not use the newer one's index.
  mutating func equalityOfFloats(_ call: TypedExpression.Call) throws(SQLError) -> SQLText? {
    guard let type = call.signature.argumentTypes.first, type == .float4 || type == .float8, call.signature.name == "=",
      !inlinesConstants
    else { return nil }
    let areNew = call.arguments.compactMap { value -> Bool? in
      guard case .column(let relation, let index, _) = value.unwrapped,
        case .table(let table) = rangeTable[relation].source
      else { return nil }
      return table.columns.dropFirst(index).first?.keepsNegativeZero
    }
    guard let new = areNew.firstIndex(of: true), let old = areNew.firstIndex(of: false) else { return nil }
    let sides = try list(call.arguments)
    return "(\(sides[new]) = \(sides[old]) AND \(sides[new]) = +\(sides[old]))"
  }

  private func mayBeIndexed(_ key: TypedExpression) -> Bool {
    guard key.relations.count == 1, let relation = key.relations.first, rangeTable[relation].indexes.findsSpellings
    else { return false }
    if case .column = key.unwrapped { return true }
    return definitionText(key, of: relation).map { rangeTable[relation].indexes.expressions.contains($0.plain) } == true
  }
}
