import SQLTree
import SQLTypes

/// The functions behind PostgreSQL's comparison operators, such as `array_eq`. A user's operator calls them to avoid calling itself.
struct ComparisonFunctions: AnalyzerPart {
  let analyzer: Analyzer

  private static let symbols = ["eq": "=", "ne": "<>", "lt": "<", "le": "<=", "gt": ">", "ge": ">="]
  private static let types: [String: SQLType] = [
    "array_": .anyarray, "bool": .bool, "bpchar": .bpchar, "bytea": .bytea, "date_": .date, "float4": .float4,
    "float8": .float8, "int2": .int2, "int4": .int4, "int8": .int8, "interval_": .interval, "jsonb_": .jsonb,
    "numeric_": .numeric, "text": .text, "text_": .text, "time_": .time, "timestamp_": .timestamp,
    "timestamptz_": .timestamptz, "uuid_": .uuid,
  ]

  /// nil for other functions and arguments.
  func value(of name: String, _ arguments: [TypedExpression], at location: SourceLocation) throws(SQLError)
    -> TypedExpression?
  {
    guard mysql == nil, arguments.count == 2, let symbol = Self.symbols[String(name.suffix(2))],
      let type = Self.types[String(name.dropLast(2))],
      arguments.allSatisfy({ typing.canCoerce($0.type, type, .implicit) }),
      !type.isPolymorphic || arguments.contains(where: \.type.isArray)
    else { return nil }
    let operands = try arguments.map { value throws(SQLError) in
      type.isPolymorphic ? value : try typing.collated(typing.coerce(value, to: type, .implicit, at: location))
    }
    return try typing.operatorCall([symbol], operands[0], operands[1], at: location)
  }
}
