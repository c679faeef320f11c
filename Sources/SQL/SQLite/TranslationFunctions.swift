import SQLTypes

/// Functions that translated SQL calls and PostgreSQL does not have, see `PlannerFunctions.translation` in SQLPlan.
package enum TranslationFunctions {
  package static let scalars =
    [raise, recursionRow, pack, unpack, collationKey, arrayBuild, arrayElement, arrayRows] + IndexKeyFunctions.all

  /// `pg_recursion_row()`: true. SQLite passes the rows of a recursive query on without keeping them, so an endless one
  /// would never end. Each row counts as if it were kept, as in PostgreSQL.
  private static let recursionRow = ScalarFunction("pg_recursion_row", 0, isDeterministic: false) {
    (_, _) throws(SQLError) in
    try MemoryBudget.current?.take(96)
    return .boolean(true)
  }

  /// `pg_pack(value)`: any value as a text, from which `pg_unpack` restores it.
  private static let pack = ScalarFunction("pg_pack", 1, isStrict: false) { (arguments, _) throws(SQLError) in
    switch arguments[0] {
    case .null: .text("n")
    case .integer(let number): .text("i\(number)")
    case .real(let number): .text("r\(number.bitPattern)")
    case .text(let text): .text("t" + text)
    case .blob(let bytes): .text("b" + ByteaText.hexadecimal(bytes))
    }
  }

  private static let unpack = ScalarFunction("pg_unpack", 1) { (arguments, _) throws(SQLError) in
    let bytes = Array(arguments.text(0).utf8)
    let text = String(decoding: bytes.dropFirst(), as: UTF8.self)
    switch Unicode.Scalar(bytes.first ?? 0) {
    case "i": return .integer(Int64(text) ?? 0)
    case "r": return .real(Double(bitPattern: UInt64(text) ?? 0))
    case "t": return .text(text)
    case "b": return .blob(try ByteaText.parseHexadecimal(bytes.dropFirst()))
    default: return .null
    }
  }

  /// `pg_collation_key(text, collation)`: the same for texts that the collation takes for equal.
  private static let collationKey = ScalarFunction("pg_collation_key", 2) { (arguments, _) throws(SQLError) in
    CollationKey.key(arguments[0], collation: arguments.text(1))
  }

  /// `pg_raise(state, message)` fails with that error.
  private static let raise = ScalarFunction("pg_raise", 2, isStrict: false, isDeterministic: false) {
    (arguments, _) throws(SQLError) in
    throw SQLError(SQLState(rawValue: arguments.text(0)), arguments.text(1))
  }

  /// `pg_array_build(element oid, value, …)`: ARRAY[value, …]. Values that are arrays themselves become its further
  /// dimensions.
  private static let arrayBuild = ScalarFunction("pg_array_build", -1, isStrict: false) {
    (arguments, context) throws(SQLError) in
    let type = arguments.type(0)
    if type.isArray { return .text(ArrayText.text(try nested(arguments))) }
    let storing = context.elements
    var texts: [String?] = []
    for index in 1..<max(1, arguments.count) {
      texts.append(TypeOutput.text(arguments[index], as: type, context: storing))
    }
    return .text(ArrayText.text(texts))
  }

  private static func nested(_ arguments: SQLiteArguments) throws(SQLError) -> ArrayText.Elements {
    try ArrayText.Elements(
      joining: (1..<max(1, arguments.count)).map { arguments.isNull($0) ? "{}" : arguments.text($0) })
  }

  /// `pg_array_element(element oid, array, i)`: the i-th element in storage order, counted from 1 and independent of
  /// bounds and dimensions; NULL outside.
  private static let arrayElement = ScalarFunction("pg_array_element", 3) { (arguments, context) throws(SQLError) in
    let type = arguments.type(0)
    let elements = try ArrayText.parse(arguments.text(1))
    let index = arguments.integer(2)
    guard index >= 1, index <= elements.texts.count, let text = elements.texts[Int(index) - 1] else { return .null }
    return try TypeInput.parse(text, as: type, context: context.elements)
  }

  /// `pg_array_rows(array, …)`: a JSON array with an array for each place, which holds the texts of the elements there, null
  /// where an array is shorter.
  private static let arrayRows = ScalarFunction("pg_array_rows", -1, isStrict: false) {
    (arguments, _) throws(SQLError) in
    var columns: [[String?]] = []
    for index in 0..<arguments.count {
      columns.append(arguments.isNull(index) ? [] : try arguments.array(index).texts)
    }
    let rows = (0..<(columns.map(\.count).max() ?? 0)).map { place in
      JSONValue.array(columns.map { $0.indices.contains(place) ? $0[place].map(JSONValue.string) ?? .null : .null })
    }
    return .text(JSONValue.array(rows).text)
  }
}
