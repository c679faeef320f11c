import SQLTypes

/// `value operator ANY (array)` and `ALL`: operator, value's oid, value, array's oid, array.
enum ArrayQuantifiers {
  static let all: [ScalarFunction] = [
    ScalarFunction("pg_any", 5, isStrict: false) { a, context throws(SQLError) in
      try quantify(a, context, isAny: true)
    },
    ScalarFunction("pg_all", 5, isStrict: false) { a, context throws(SQLError) in
      try quantify(a, context, isAny: false)
    },
    // These prepare the operands for a collation.
    ScalarFunction("pg_prefix_elements", 2) { a, _ throws(SQLError) in try mapped(a.text(0)) { a.text(1) + $0 } },
    ScalarFunction("pg_folded_elements", 2) { a, _ throws(SQLError) in try mapped(a.text(0), collation(a).key) },
    ScalarFunction("pg_folded_text", 2) { a, _ in .text(collation(a).key(a.text(0))) },
  ]

  private static func collation(_ a: SQLiteArguments) -> TextCollation {
    TextCollation(oid: UInt16(clamping: a.integer(1)))
  }

  private static func mapped(_ array: String, _ change: (String) -> String) throws(SQLError) -> StoredValue {
    .text(ArrayText.text(try ArrayText.parse(array).texts.map { $0.map(change) }))
  }

  private static func quantify(
    _ a: SQLiteArguments, _ context: SessionContext, isAny: Bool
  ) throws(SQLError) -> StoredValue {
    if a.isNull(4) { return .null }
    let (type, values, _) = try ArrayFunctions.elements(a, 3, context)
    let test = try predicate(a.text(0), type, context)
    let left = a[2]
    var sawNull = false
    for value in values {
      if left.isNull || value.isNull {
        sawNull = true
      } else if try test(left, value) == isAny {
        return .boolean(isAny)
      }
    }
    return sawNull ? .null : .boolean(!isAny)
  }

  private static func predicate(
    _ name: String, _ type: SQLType, _ context: SessionContext
  ) throws(SQLError) -> (StoredValue, StoredValue) throws(SQLError) -> Bool {
    let order: (StoredValue, StoredValue) -> Int = {
      ValueOrder.compareByValue($0, $1, as: type, in: context.conversion)
    }
    switch name {
    case "=": return { a, b throws(SQLError) in order(a, b) == 0 }
    case "<>", "!=": return { a, b throws(SQLError) in order(a, b) != 0 }
    case "<": return { a, b throws(SQLError) in order(a, b) < 0 }
    case "<=": return { a, b throws(SQLError) in order(a, b) <= 0 }
    case ">": return { a, b throws(SQLError) in order(a, b) > 0 }
    case ">=": return { a, b throws(SQLError) in order(a, b) >= 0 }
    case "~~", "!~~", "~~*", "!~~*":
      let negated = name.hasPrefix("!")
      let ignoresCase = name.hasSuffix("*")
      return { a, b throws(SQLError) in
        try LikePattern(b.textValue ?? "", ignoresCase: ignoresCase).matches(a.textValue ?? "") != negated
      }
    case "~", "!~", "~*", "!~*":
      let negated = name.hasPrefix("!")
      let ignoresCase = name.hasSuffix("*")
      return { a, b throws(SQLError) in
        try context.regularExpression(b.textValue ?? "", flags: ignoresCase ? "i" : "").matches(a.textValue ?? "")
          != negated
      }
    default:
      throw SQLError(.featureNotSupported, "operator \(name) is not supported with ANY or ALL")
    }
  }
}
