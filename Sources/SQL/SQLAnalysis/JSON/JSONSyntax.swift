import Metadata
import SQLTree
import SQLTypes

/// The constructors and the predicate of SQL/JSON (PostgreSQL 18 manual, 9.16.1).
struct JSONSyntax: AnalyzerPart {
  let analyzer: Analyzer

  /// The constructs that may be written like a plain call, with their numbers of arguments; nil: any.
  private static let plainCalls: [String: Int?] = [
    "json_array": nil, "json_arrayagg": 1, "json": 1, "json_scalar": 1, "json_serialize": 1, "json_exists": 2,
    "json_value": 2, "json_query": 2,
  ]

  /// nil for other calls.
  func value(of call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    let name = call.name[0]
    if call.json == nil {
      guard mysql == nil, let count = Self.plainCalls[name], call.name.count == 1,
        count ?? call.arguments.count == call.arguments.count
      else { return nil }
    }
    // Older versions took `json(x)` for a cast.
    guard name != "json" || call.json != nil || planner.image.featureLevel >= FeatureLevel.postgreSQL18 else {
      return nil
    }
    try requireLevel(FeatureLevel.postgreSQL18, for: name.uppercased(), at: call.location)
    let clauses = call.json ?? JSONClauses()
    if name.hasSuffix("agg") { return try aggregate(call, clauses, scope) }
    let values = try arguments(of: call, scope)
    switch name {
    case JSONClauses.predicate: return try test(values[0], clauses, at: call.location)
    case "json_scalar": return try typing.builtIn("to_json", typing.resolveUnknown(values[0]))
    case "json":
      let document = try typing.cast(text(values[0]), to: .json, at: call.location)
      return clauses.hasUniqueKeys ? typing.call(name, [document], .json, .sqlite("pg_json_unique")) : document
    case "json_serialize":
      let type = try clauses.returning.map(typing.type) ?? .text
      guard type.category == .string || type == .bytea else {
        throw failure(.datatypeMismatch, "cannot use type \(type.displayName) in RETURNING clause of JSON_SERIALIZE()")
      }
      return try returned(formatted(values[0], at: call.location), as: type)
    case "json_object", "json_array":
      let flags = [clauses.reversesNulls == (name == "json_object"), clauses.hasUniqueKeys]
      let built = try build(name, flags: flags, values)
      return try returned(built, as: clauses.returning.map(typing.type) ?? standardType(for: values))
    default: return try JSONQueries(call, values, analyzer).value(name, of: values[0], path: values[1], clauses)
    }
  }

  func arguments(of call: FunctionCall, _ scope: Scope) throws(SQLError) -> [TypedExpression] {
    try expressions.all(call.arguments, scope).enumerated().map { place, value throws(SQLError) in
      call.json?.formatted.contains(place) == true
        ? try formatted(value, at: location(call.arguments[place], call.location)) : value
    }
  }

  /// - Parameter flags: whether it leaves out NULLs, and whether keys must be unique.
  func build(_ name: String, flags: [Bool], _ values: [TypedExpression]) throws(SQLError) -> TypedExpression {
    let parts = try values.map { value throws(SQLError) in try typing.builtIn("to_json", typing.resolveUnknown(value)) }
    return typing.call(name, flags.map { .constant(.boolean($0), .bool) } + parts, .json, .sqlite("pg_sql_" + name))
  }

  /// A `bytea` as the text that it encodes; any other value as it is.
  func text(_ value: TypedExpression) throws(SQLError) -> TypedExpression {
    value.type == .bytea ? try typing.builtIn("convert_from", value, .constant(.text("UTF8"), .name)) : value
  }

  private func isDocument(_ type: SQLType) -> Bool {
    type.category == .string || [.unknown, .json, .jsonb, .bytea].contains(type)
  }

  /// FORMAT JSON.
  private func formatted(_ value: TypedExpression, at location: SourceLocation) throws(SQLError) -> TypedExpression {
    guard isDocument(value.type) else {
      throw failure(.datatypeMismatch, "cannot use non-string types with explicit FORMAT JSON clause", at: location)
    }
    return value.type == .jsonb ? value : try typing.cast(text(value), to: .json, at: location)
  }

  private func test(_ value: TypedExpression, _ clauses: JSONClauses, at location: SourceLocation) throws(SQLError)
    -> TypedExpression
  {
    guard isDocument(value.type) else {
      throw failure(.datatypeMismatch, "cannot use type \(value.type.displayName) in IS JSON predicate", at: location)
    }
    let sql = "pg_is_json($1, '\(clauses.itemType)', \(clauses.hasUniqueKeys ? 1 : 0))"
    return typing.call(JSONClauses.predicate, [try typing.resolveUnknown(text(value))], .bool, .inline(sql))
  }

  private func aggregate(_ call: FunctionCall, _ clauses: JSONClauses, _ scope: Scope) throws(SQLError)
    -> TypedExpression
  {
    let isObject = call.name == ["json_objectagg"]
    var plain = call
    plain.json = nil
    plain.name = [
      "pg_catalog",
      (isObject ? "json_object_agg" : "json_agg") + (clauses.hasUniqueKeys ? "_unique" : "")
        + (clauses.reversesNulls == isObject ? "_strict" : ""),
    ]
    for place in clauses.formatted {
      plain.arguments[place] = .cast(call.arguments[place], TypeName(name: ["pg_catalog", "json"]), location: -1)
    }
    let value = try expressions.function(plain, scope)
    let inputs: [TypedExpression] =
      switch value {
      case .aggregate(let typed): typed.arguments
      case .window(let typed): typed.arguments
      default: []
      }
    return try returned(value, as: clauses.returning.map(typing.type) ?? standardType(for: inputs))
  }

  private func standardType(for values: [TypedExpression]) -> SQLType {
    values.contains { $0.type == .jsonb } ? .jsonb : .json
  }

  private func returned(_ document: TypedExpression, as type: SQLType) throws(SQLError) -> TypedExpression {
    guard type.withoutDomain.category == .string || type == .bytea else {
      return try typing.cast(document, to: type, at: -1)
    }
    let text = try typing.cast(document, to: .text, at: -1)
    return try type == .bytea
      ? typing.builtIn("convert_to", text, .constant(.text("UTF8"), .name)) : typing.coerce(text, to: type, .assignment)
  }
}
