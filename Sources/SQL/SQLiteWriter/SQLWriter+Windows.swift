import SQLTypes

// Calls with OVER.
extension SQLWriter {
  mutating func window(_ call: TypedExpression.WindowCall) throws(SQLError) -> SQLText {
    if let calendar = call.frame?.calendar { return try expression(calendar.expanding(call)) }
    var values = try arguments(call.arguments, of: call.signature)
    let over =
      try (call.filter.map { (test) throws(SQLError) in " FILTER (WHERE \(try expression(test)))" } ?? "") + over(call)
    let (name, place) = (call.signature.name, call.signature.name == "ntile" ? 0 : 1)
    guard ["ntile", "nth_value", "lag", "lead"].contains(name), place < values.count, !call.arguments[place].isPositive
    else {
      return call.signature.implementation.sql(arguments: values, types: types(of: call.arguments, for: call.signature))
        + over
    }
    // SQLite refuses NULL here, and it does not look in the other direction for a negative offset.
    let number = values[place]
    func text(_ function: String, _ count: SQLText) -> SQLText {
      values[place] = count
      return "\(trusted: function)(\(values.joined(separator: ", ")))\(over)"
    }
    if name == "lag" || name == "lead" {
      let distance: SQLText = "abs(coalesce(\(number), 0))"
      let (forward, backward) = (text(name, distance), text(name == "lag" ? "lead" : "lag", distance))
      return "(CASE WHEN \(number) >= 0 THEN \(forward) WHEN \(number) < 0 THEN \(backward) END)"
    }
    let refusal: SQLText =
      "pg_raise('\(name == "ntile" ? "22014" : "22016")', 'argument of \(trusted: name) must be greater than zero')"
    let checked = text(name, "CASE WHEN \(number) <= 0 THEN \(refusal) ELSE coalesce(\(number), 1) END")
    return "(CASE WHEN \(number) IS NOT NULL THEN \(checked) END)"
  }

  private mutating func over(_ call: TypedExpression.WindowCall) throws(SQLError) -> SQLText {
    var pieces: [SQLText] = []
    if !call.partitionBy.isEmpty {
      var keys: [SQLText] = []
      for item in call.partitionBy { keys.append(groupingKey(try expression(item), item.type)) }
      pieces.append("PARTITION BY " + keys.joined(separator: ", "))
    }
    if !call.orderBy.isEmpty { pieces.append("ORDER BY " + (try sortList(call.orderBy))) }
    if let frame = call.frame { pieces.append(try frameText(frame)) }
    return " OVER (\(pieces.joined(separator: " ")))"
  }

  private mutating func frameText(_ frame: TypedFrame) throws(SQLError) -> SQLText {
    let unit: SQLText
    switch frame.unit {
    case .rows: unit = "ROWS"
    case .range: unit = "RANGE"
    case .groups: unit = "GROUPS"
    }
    var text: SQLText = "\(unit) BETWEEN \(try bound(frame.start, "starting")) AND \(try bound(frame.end, "ending"))"
    switch frame.exclusion {
    case .none: break
    case .currentRow: text += " EXCLUDE CURRENT ROW"
    case .group: text += " EXCLUDE GROUP"
    case .ties: text += " EXCLUDE TIES"
    }
    return text
  }

  private mutating func bound(_ bound: TypedFrame.Bound, _ side: SQLText) throws(SQLError) -> SQLText {
    switch bound {
    case .unboundedPreceding: return "UNBOUNDED PRECEDING"
    case .currentRow: return "CURRENT ROW"
    case .unboundedFollowing: return "UNBOUNDED FOLLOWING"
    case .preceding(let value): return "\(try offset(value, side)) PRECEDING"
    case .following(let value): return "\(try offset(value, side)) FOLLOWING"
    }
  }

  /// SQLite takes no call as an offset, so the compute node computes and checks it first.
  private mutating func offset(_ value: TypedExpression, _ side: SQLText) throws(SQLError) -> SQLText {
    if value.isPositive || value.unwrapped == .constant(.integer(0), .int8) { return try expression(value) }
    var local = try localExpression(value, isStable: true)
    let checked: SQLText =
      "(SELECT CASE WHEN n IS NULL THEN pg_raise('22004', 'frame \(side) offset must not be null') "
      + "WHEN n < 0 OR n = 'NaN' THEN pg_raise('22013', 'frame \(side) offset must not be negative') ELSE n END "
      + "FROM (SELECT \(trusted: local.sql) AS n))"
    local.sql = checked.plain
    return parameter(.expression(local))
  }
}

extension TypedExpression {
  package var isPositive: Bool { if case .constant(.integer(1...), _) = unwrapped { true } else { false } }
}
