import SQLTypes

// Arrays are stored as PostgreSQL's literals. All elements are read at once, as JSON, because reading one element
// parses the whole array. Works on storage nodes without extra functions.
extension SQLWriter {
  /// The array as JSON for `json_tree`; `elementValue` converts its leaves. Arrays of integers only need other
  /// brackets; other types become JSON of their elements' texts.
  mutating func json(_ array: TypedExpression) throws(SQLError) -> SQLText {
    let text = try expression(array)
    guard Self.isInteger(array.type.elementType), array.isLeaf else {
      return "pg_to_json(\(SQLType.textArray.oid), \(text))"
    }
    // Text before the first brace is the array's bounds.
    return "replace(replace(lower(substr(\(text), instr(\(text), '{'))), '{', '['), '}', ']')"
  }

  /// The same without inner arrays, for `json_each`: it may use neighbours in FROM, where no WHERE selects leaves.
  mutating func flatJSON(_ array: TypedExpression) throws(SQLError) -> SQLText {
    if array.callsRoutine { return try json(array) }
    let text = try expression(array)
    guard Self.isInteger(array.type.elementType), array.isLeaf else {
      return "(CASE WHEN pg_array_ndims(\(text)) > 1 THEN pg_raise('0A000', 'unnest of an array of several dimensions "
        + "that depends on other tables is not supported') ELSE \(try json(array)) END)"
    }
    return "('[' || replace(replace(lower(substr(\(text), instr(\(text), '{'))), '{', ''), '}', '') || ']')"
  }

  /// Converts a leaf of the JSON to the element type.
  func elementValue(_ leaf: SQLText, _ type: SQLType) -> SQLText {
    let type = type.stored
    if Self.isInteger(type) { return "CAST(\(leaf) AS INTEGER)" }
    let texts: [SQLType] = [.text, .varchar, .bpchar, .name, .char, .numeric, .json, .jsonb, .record]
    return texts.contains { $0.oid == type.oid } ? leaf : "pg_in(\(type.oid), \(leaf), -1)"
  }

  private static func isInteger(_ type: SQLType?) -> Bool {
    [SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid, SQLType.oid.oid].contains(type?.stored.oid)
  }

  /// `value operator ANY (array)` and `ALL`.
  mutating func quantified(
    _ signature: FunctionSignature, _ isAll: Bool, _ value: TypedExpression, _ array: TypedExpression
  ) throws(SQLError) -> SQLText {
    let left = padded(try expression(value), value.type, for: signature)
    let type = array.type.elementType ?? .text
    let isVolatile = (value.isVolatile || array.isVolatile) && comparesByFunction(signature, value)
    if isVolatile || inlinesConstants && !signature.hasLanguage {
      // A check must not contain a subquery, and SQLite would compute one with volatile values once for all rows.
      let name: SQLText = isAll ? "pg_all" : "pg_any"
      return
        "\(name)(\(SQLText(value: .text(signature.name))), \(value.type.stored.oid), \(left), \(array.type.stored.oid), \(try expression(array)))"
    }
    if signature.name == (isAll ? "<>" : "="), isNative(signature), !isUnrepeatable(array) {
      return try membership(key(left, value.type), in: array, isNegated: isAll)
    }
    try checkQuantified([value])
    let element = elementValue("e.value", type)
    let test = signature.implementation.sql(arguments: [left, element], types: [value.type, type])
    return threeValued("SELECT \(test) AS t FROM \(try leaves(array))", isAll: isAll)
  }

  /// Refuses the operands that SQLite would compute over the rows of the comparison's own subquery. `LiftedGroups` removes most.
  func checkQuantified(_ operands: [TypedExpression]) throws(SQLError) {
    guard
      operands.contains(where: {
        $0.hasWindow || $0.aggregates.contains { $0.arguments.allSatisfy(\.relations.isEmpty) }
      })
    else { return }
    throw SQLError(
      .featureNotSupported, "an aggregate or a window function before ANY or ALL is not supported in this query",
      hint: "Compute it in a subquery in FROM.")
  }

  /// Whether `pg_any` and `pg_all` know this comparison.
  func comparesByFunction(_ signature: FunctionSignature, _ value: TypedExpression) -> Bool {
    ["=", "<>", "<", "<=", ">", ">="].contains(signature.name) && Set(signature.argumentTypes).count == 1
      && !signature.hasLanguage && !value.type.isFolded && !value.type.isArray
      && value.type.definition == nil
  }

  /// The array's elements as rows `e`. A null array compares like an array that contains a null.
  private mutating func leaves(_ array: TypedExpression) throws(SQLError) -> SQLText {
    "json_tree(coalesce(\(try json(array)), '[null]')) AS e WHERE e.type <> 'array'"
  }

  /// Whether the array contains a value; SQLite sorts the array once.
  mutating func membership(
    _ left: SQLText, in array: TypedExpression, isNegated: Bool
  ) throws(SQLError) -> SQLText {
    let element = elementValue("e.value", array.type.elementType ?? .text)
    return "(\(left) \(isNegated ? "NOT " : "")IN (SELECT \(element) FROM \(try leaves(array))))"
  }

  /// A long list of constants as one array, so that the SQL does not grow with it.
  func constantArray(_ items: [TypedExpression], _ type: SQLType) -> TypedExpression? {
    let types: [SQLType] = [.int2, .int4, .int8, .xid8, .text, .varchar, .numeric, .uuid, .mysqlUUID]
    guard items.count > Self.longList, !inlinesConstants, types.contains(where: { $0.oid == type.oid }),
      let arrayType = type.base.arrayType
    else { return nil }
    var texts: [String?] = []
    for item in items {
      guard case .constant(let value, _) = item.unwrapped, type.oid != SQLType.int8.oid || value.blobValue == nil else {
        return nil
      }
      texts.append(TypeOutput.text(value, as: type.base.stored, context: .standard))
    }
    return .constant(.text(ArrayText.text(texts)), arrayType)
  }

  private static let longList = 100
}

extension TypedExpression {
  /// Whether it can be repeated at no cost.
  fileprivate var isLeaf: Bool {
    switch unwrapped {
    case .constant, .parameter, .column: true
    default: false
    }
  }
}
