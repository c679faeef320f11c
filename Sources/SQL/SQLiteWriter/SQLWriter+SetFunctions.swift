import SQLTypes

// Functions that return rows: in FROM, or in a select list, from where they were moved to FROM.
//
// If its arguments use no other entry of FROM, a function is written as a query with columns `c1` (its value) and `c2`
// (the row number, from 1). Else it is a table-valued call of SQLite, which may refer to its neighbours, and its value
// is computed from the row's `key`, which starts at 0.
extension SQLWriter {
  mutating func setFunction(_ function: RangeTable.SetFunction, _ id: Int) throws(SQLError) -> SQLText {
    if isPacked(id) {
      let rows = try rows(function, isNumbered: true)
      return "json_each((SELECT json_group_array(pg_row_pack(c1, c2)) FROM (\(rows)))) AS r\(id)"
    }
    guard function.isLateral else {
      let isNumbered = rangeTable[id].columns.count > 1
      return "(\(try rows(function, isNumbered: isNumbered))) AS r\(id)"
    }
    if case .elements(let array) = function.kind { return "json_each(\(try flatJSON(array))) AS r\(id)" }
    return "\(elements(count: try count(function))) AS r\(id)"
  }

  mutating func setFunctionColumn(
    _ function: RangeTable.SetFunction, _ relation: Int, _ index: Int
  ) throws(SQLError) -> SQLText {
    guard function.isLateral else { return "r\(relation).c\(index + 1)" }
    if isPacked(relation) { return packedColumn(relation, index) }
    if index == 1 { return "(r\(relation).key + 1)" }
    if case .elements = function.kind { return elementValue("r\(relation).value", function.type) }
    return try indexedValue(function, relation)
  }

  /// Several functions side by side, row by row, with the shorter ones padded with nulls.
  mutating func lockstep(_ functions: [RangeTable.SetFunction], _ id: Int) throws(SQLError) -> SQLText {
    guard functions.contains(where: \.isLateral) else {
      var columns: [SQLText] = []
      var sources: [SQLText] = []
      for (place, function) in functions.enumerated() {
        columns.append("max(CASE s WHEN \(place) THEN v END) AS c\(place + 1)")
        sources.append("SELECT \(place) AS s, c1 AS v, c2 AS n FROM (\(try rows(function, isNumbered: true)))")
      }
      return "(SELECT \(columns.joined(separator: ", ")), n AS c\(functions.count + 1) "
        + "FROM (\(sources.joined(separator: " UNION ALL "))) GROUP BY n ORDER BY n LIMIT -1) AS r\(id)"
    }
    if let arrays = Self.arrays(functions) {
      return "json_each(pg_array_rows(\(try list(arrays).joined(separator: ", ")))) AS r\(id)"
    }
    var counts: [SQLText] = []
    for function in functions { counts.append("coalesce(\(try count(function)), 0)") }
    return "\(elements(count: "max(\(counts.joined(separator: ", ")))")) AS r\(id)"
  }

  mutating func lockstepColumn(
    _ functions: [RangeTable.SetFunction], _ relation: Int, _ index: Int
  ) throws(SQLError) -> SQLText {
    guard functions.contains(where: \.isLateral) else { return "r\(relation).c\(index + 1)" }
    guard index < functions.count else { return "(r\(relation).key + 1)" }
    if Self.arrays(functions) != nil {
      return elementValue("(r\(relation).value ->> \(index))", functions[index].type)
    }
    let value = try indexedValue(functions[index], relation)
    return "(CASE WHEN r\(relation).key < \(try count(functions[index])) THEN \(value) END)"
  }

  /// The arrays, if all functions are `unnest`. They are read at once, as reading one element parses the whole array.
  private static func arrays(_ functions: [RangeTable.SetFunction]) -> [TypedExpression]? {
    var arrays: [TypedExpression] = []
    for function in functions {
      guard case .elements(let array) = function.kind else { return nil }
      arrays.append(array)
    }
    return arrays
  }

  /// A query that returns the function's rows.
  private mutating func rows(
    _ function: RangeTable.SetFunction, isNumbered: Bool
  ) throws(SQLError) -> SQLText {
    switch function.kind {
    case .series(let start, let stop, let step, let next):
      let series = try series(start, stop, step, next)
      return isNumbered ? "SELECT c1, row_number() OVER () AS c2 FROM (\(series))" : series
    case .elements(let array):
      let number: SQLText = isNumbered ? ", row_number() OVER () AS c2" : ""
      return "SELECT \(elementValue("e.value", function.type)) AS c1\(number) "
        + "FROM json_tree(\(try json(array))) AS e WHERE e.type <> 'array'"
        + (array.callsRoutine || array.isVolatile ? " LIMIT -1 OFFSET 0" : "")
    case .jsonElements(let document, let element) where document.isVolatile:
      let value: SQLText = element.implementation.sql(arguments: ["a.c1", "e.key"], types: [.jsonb, .int4])
      return "SELECT \(value) AS c1, e.key + 1 AS c2 FROM (\(try source(Query(Select(targets: [document]))))) AS a, "
        + "\(elements(count: "pg_jsonb_array_length(a.c1)")) AS e"
    case .jsonElements(let document, let element):
      let value = element.implementation.sql(arguments: [try expression(document), "e.key"], types: [.jsonb, .int4])
      return "SELECT \(value) AS c1, e.key + 1 AS c2 FROM \(elements(count: try count(function))) AS e"
    }
  }

  /// The number of rows that a function returns.
  private mutating func count(_ function: RangeTable.SetFunction) throws(SQLError) -> SQLText {
    switch function.kind {
    case .series(let start, let stop, let step, _):
      guard function.isIndexed else {
        throw SQLError(.featureNotSupported, "generate_series over columns is supported for integers only")
      }
      let (first, last, by) = (try expression(start), try expression(stop), try expression(step))
      return "((\(last) - \(first) + \(by)) / nullif(\(by), 0))"
    case .elements(let array): return "pg_cardinality(\(try expression(array)))"
    case .jsonElements(let document, _): return "pg_jsonb_array_length(\(try expression(document)))"
    }
  }

  /// The value of the row with this key.
  private mutating func indexedValue(_ function: RangeTable.SetFunction, _ relation: Int) throws(SQLError) -> SQLText {
    switch function.kind {
    case .series(let start, _, let step, _):
      return "(\(try expression(start)) + r\(relation).key * \(try expression(step)))"
    case .elements(let array):
      return "pg_array_element(\(function.type.stored.oid), \(try expression(array)), r\(relation).key + 1)"
    case .jsonElements(let document, let element):
      return element.implementation.sql(
        arguments: [try expression(document), "r\(relation).key"], types: [.jsonb, .int4])
    }
  }

  /// A table-valued call that returns `count` rows, with `key` from 0. It may refer to its neighbours in FROM.
  private func elements(count: SQLText) -> SQLText {
    "json_each(CASE WHEN \(count) > 0 THEN '[' || substr(replace(hex(zeroblob(\(count))), '00', ',0'), 2) || ']' ELSE '[]' END)"
  }

  /// `generate_series` as a recursive query, which returns rows one by one.
  private mutating func series(
    _ start: TypedExpression, _ stop: TypedExpression, _ step: TypedExpression, _ next: FunctionSignature
  ) throws(SQLError) -> SQLText {
    let type = start.type
    // Volatile arguments are computed once; each row passes them on.
    let isVolatile = [start, stop, step].contains(where: \.isVolatile)
    let arguments: [SQLText] = isVolatile ? ["c1", "c2", "c3"] : try list([start, stop, step])
    let (first, last, by) = (arguments[0], arguments[1], arguments[2])
    let others: SQLText = isVolatile ? ", c2, c3" : ""
    let from: SQLText = isVolatile ? " FROM (\(try source(Query(Select(targets: [start, stop, step])))))" : ""
    let zero = zero(of: step.type)
    func within(_ value: SQLText, _ ascending: Bool) -> SQLText {
      "\(key(value, type)) \(ascending ? "<=" : ">=") \(last)"
    }
    let isUp: SQLText = "\(key(by, step.type)) > \(zero)"
    let isFlat: SQLText = "\(key(by, step.type)) = \(zero)"
    func test(_ value: SQLText) -> SQLText {
      "CASE WHEN \(isFlat) THEN pg_raise('22023', 'step size cannot equal zero') WHEN \(isUp) THEN \(within(value, true)) WHEN \(by) IS NOT NULL THEN \(within(value, false)) END"
    }
    let following: SQLText
    if [SQLType.int4.oid, SQLType.int8.oid].contains(type.oid) {
      // The last step may overflow the type: it ends the series without an error.
      following = "c1 + \(by)"
    } else {
      following = next.implementation.sql(arguments: ["c1", by], types: [type, step.type])
    }
    var begins = test(first)
    if type.oid == SQLType.numeric.oid {
      var refusals: SQLText = ""
      for (value, name) in zip(arguments, ["start value", "stop value", "step size"] as [SQLText]) {
        refusals += " WHEN \(value) COLLATE BINARY = 'NaN' THEN pg_raise('22023', '\(name) cannot be NaN')"
        refusals +=
          " WHEN \(value) COLLATE BINARY IN ('Infinity', '-Infinity') THEN pg_raise('22023', '\(name) cannot be infinity')"
      }
      begins = "CASE WHEN \(first) IS NULL OR \(last) IS NULL OR \(by) IS NULL THEN 0\(refusals) ELSE \(begins) END"
    }
    return "WITH RECURSIVE s(c1\(others)) AS (SELECT \(first)\(others)\(from) WHERE \(begins) UNION ALL "
      + "SELECT \(following)\(others) FROM s WHERE \(test(following))) SELECT c1 FROM s"
  }

  /// Zero as SQL, in the form in which steps are compared.
  private func zero(of type: SQLType) -> SQLText {
    switch type.oid {
    case SQLType.numeric.oid: return "'0'"
    case SQLType.interval.oid:
      let bytes: [UInt8] = [0x80, 0, 0, 0, 0x80, 0, 0, 0, 0x80, 0, 0, 0, 0, 0, 0, 0]
      return key(SQLText(value: .blob(bytes)), type)
    default: return "0"
    }
  }
}

extension RangeTable.SetFunction {
  /// Whether computing a row from its number would compute a volatile argument again.
  var repeatsVolatileArguments: Bool {
    switch kind {
    case .series, .jsonElements: arguments.contains(where: \.isVolatile)
    case .elements: false
    }
  }
}
