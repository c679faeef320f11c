import SQLTypes

// A `char(n)` is stored without its trailing blanks, which a cast to text drops too. Some functions see them.
extension SQLWriter {
  private static let seeingPadding: Set<String> = [
    "~~", "!~~", "~~*", "!~~*", "~", "!~", "~*", "!~*", "octet_length", "concat", "concat_ws", "format", "to_json",
    "to_jsonb", "json_build_object", "jsonb_build_object", "json_build_array", "jsonb_build_array", "json_agg",
    "jsonb_agg", "json_object_agg", "jsonb_object_agg", "array_to_string", "array_to_json",
  ]

  /// The arguments of a function, an operator or an aggregate.
  mutating func arguments(_ values: [TypedExpression], of signature: FunctionSignature) throws(SQLError) -> [SQLText] {
    zip(try list(values), values).map { padded($0, $1.type, for: signature) }
  }

  /// Their types. A padded array is passed as `text[]`, whose elements keep their blanks.
  func types(of values: [TypedExpression], for signature: FunctionSignature) -> [SQLType] {
    values.map(\.type).map {
      $0.oid == SQLType.bpcharArray.oid && $0.modifier >= 0 && Self.seeingPadding.contains(signature.name)
        ? .textArray : $0
    }
  }

  func padded(_ text: SQLText, _ type: SQLType, for signature: FunctionSignature) -> SQLText {
    if type.oid == SQLType.bpcharArray.oid, type.modifier >= 0,
      Self.seeingPadding.contains(signature.name) || signature.implementation == .inline("pg_out(\(type.oid), $1, -1)")
    {
      return "pg_in(\(type.oid), \(text), \(Int(type.modifier)))"
    }
    guard type.oid == SQLType.bpchar.oid, let length = type.characterLength,
      Self.seeingPadding.contains(signature.name),
      signature.argumentTypes.contains(where: { $0.oid == type.oid || $0.category == .pseudo })
    else { return text }
    return "pg_rpad(\(text), \(length))"
  }
}

extension SQLType {
  /// Whether it is `char(n)` or an array of that.
  var isPadded: Bool { oid == SQLType.bpchar.oid || oid == SQLType.bpcharArray.oid }

  /// The type without its modifier, unless values are padded to that length.
  var paddedBase: SQLType { isPadded ? base.with(modifier: modifier) : base }
}
