import SQLTree
import SQLTypes

/// A set-returning function whose rows are the elements of an array that a SQLite function returns.
private struct ElementsFunction {
  var argumentTypes: [SQLType]
  /// Further arguments are optional.
  var minimumCount: Int
  var implementation: String
  /// The type of a row.
  var type: SQLType

  init(_ argumentTypes: [SQLType], _ minimumCount: Int, _ implementation: String, _ type: SQLType = .text) {
    self.argumentTypes = argumentTypes
    self.minimumCount = minimumCount
    self.implementation = implementation
    self.type = type
  }

  static let all: [String: ElementsFunction] = [
    "regexp_split_to_table": ElementsFunction([.text, .text, .text], 2, "pg_regexp_split_to_array"),
    "string_to_table": ElementsFunction([.text, .text, .text], 2, "pg_string_to_array"),
    "regexp_matches": ElementsFunction([.text, .text, .text], 2, "pg_regexp_matches", .textArray),
    "jsonb_path_query": ElementsFunction([.jsonb, .jsonpath, .jsonb, .bool], 2, "pg_jsonb_path_query", .jsonb),
    "jsonb_path_query_tz": ElementsFunction([.jsonb, .jsonpath, .jsonb, .bool], 2, "pg_jsonb_path_query_tz", .jsonb),
    "jsonb_object_keys": ElementsFunction([.jsonb], 1, "pg_jsonb_keys"),
    "json_object_keys": ElementsFunction([.json], 1, "pg_json_keys"),
    "unnest": ElementsFunction(
      [.tsvector], 1, "pg_ts_unnest", row(["lexeme": .text, "positions": .int2Array, "weights": .textArray])),
    "ts_token_type": ElementsFunction(
      [.text], 1, "pg_ts_token_type", row(["tokid": .int4, "alias": .text, "description": .text])),
    "ts_parse": ElementsFunction([.text, .text], 2, "pg_ts_parse", row(["tokid": .int4, "token": .text])),
    "ts_debug": ElementsFunction(
      [.regconfig, .text], 2, "pg_ts_debug",
      row([
        "alias": .text, "description": .text, "token": .text, "dictionaries": SQLType(oid: 3770),
        "dictionary": .regdictionary,
        "lexemes": .textArray,
      ])),
  ]

  private static func row(_ columns: KeyValuePairs<String, SQLType>) -> SQLType {
    .record(of: columns.map { .init(name: $0, type: $1) })
  }
}

// Functions that return rows, by way of arrays.
extension Analyzer {
  /// A function with one column; nil if it is another one.
  func elementsFunction(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> RangeTable.SetFunction? {
    guard let function = ElementsFunction.all[call.name.last ?? ""] else { return nil }
    var call = ArgumentNames.positional(call) ?? call
    if call.name.last == "ts_debug", call.arguments.count == 1 {
      call.arguments.insert(
        .function(FunctionCall(name: ["pg_catalog", "get_current_ts_config"], arguments: [])), at: 0)
    }
    var arguments = try ExtensionLetters(analyzer: self).flagged(expressions.all(call.arguments, scope), of: call)
    if function.implementation.hasPrefix("pg_ts_"), function.argumentTypes[0] == .text,
      arguments.first?.type.category == .numeric
    {
      // A parser's oid.
      arguments[0] = try typing.cast(arguments[0], to: .text, at: -1)
    }
    guard arguments.count >= function.minimumCount, arguments.count <= function.argumentTypes.count,
      zip(arguments, function.argumentTypes).allSatisfy({ typing.canCoerce($0.type, $1, .implicit) })
    else { throw typing.noFunction(call, arguments.map(\.type)) }
    for (index, type) in function.argumentTypes.enumerated() where index < call.arguments.count {
      arguments[index] = try typing.coerce(
        arguments[index], to: type, .implicit, at: expressions.location(call.arguments[index], call.location))
    }
    return try elements(function.implementation, arguments, of: function.type)
  }

  private func elements(
    _ implementation: String, _ arguments: [TypedExpression], of type: SQLType
  ) throws(SQLError) -> RangeTable.SetFunction {
    var signature = FunctionSignature(
      kind: .function, name: implementation, argumentTypes: arguments.map(\.type), resultType: .textArray,
      implementation: .sqlite(implementation))
    signature = try LetterRules(analyzer: self).revised(signature, for: arguments) ?? signature
    signature = SearchConfigurations(analyzer: self).revised(signature, for: arguments)
    return setFunction(
      .elements(.call(TypedExpression.Call(signature: signature, arguments: arguments, type: .textArray))), of: type)
  }

  /// `ts_stat('query', 'weights')` as a subquery; nil for other functions.
  func wordStatistics(_ call: FunctionCall) throws(SQLError) -> SelectStatement? {
    guard call.name.last == "ts_stat", (1...2).contains(call.arguments.count) else { return nil }
    let texts = call.arguments.compactMap { if case .constant(.string(let text), _) = $0 { text } else { nil } }
    guard texts.count == call.arguments.count, case .select? = try planner.parse(texts[0]).first?.statement else {
      throw unsupported("ts_stat with anything but a SELECT as a literal", at: call.location)
    }
    let weights = ArrayText.text(texts.dropFirst().flatMap { $0.uppercased().filter("ABCD".contains).map(String.init) })
    let vector = weights == "{}" ? "s.v" : "ts_filter(s.v, '\(weights)')"
    let sql = """
      SELECT u.lexeme AS word, count(*)::int AS ndoc, sum(coalesce(cardinality(u.positions), 1))::int AS nentry
      FROM (\(texts[0])
      ) AS s (v), unnest(\(vector)) AS u GROUP BY 1
      """
    guard case .select(let select)? = try planner.parse(sql).first?.statement else { return nil }
    return select
  }

  /// `jsonb_each` and its kin.
  func members(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> RangeTable.SetFunction {
    let name = call.name.last ?? ""
    let document = try jsonArguments(call, count: 1, scope)[0]
    let type = SQLType.record(of: [
      .init(name: "key", type: .text), .init(name: "value", type: name.hasSuffix("text") ? .text : document.type),
    ])
    return try elements("pg_json_members", [document, .constant(.text(name), .text)], of: type)
  }

  /// `json_populate_record(base, object)` in an expression; nil for other functions.
  func populatedRecord(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    call.name.last?.hasSuffix("_record") == true ? try population(call, [], scope) : nil
  }

  /// The rows of `jsonb_to_recordset(…) AS t(a integer, b text)` and its kin; nil for other functions.
  func recordsOfJSON(_ call: FunctionCall, _ columns: [ColumnTypeAlias], _ scope: Scope) throws(SQLError) -> RangeTable
    .SetFunction?
  {
    guard let value = try population(call, columns, scope) else { return nil }
    if let element = value.type.elementType { return setFunction(.elements(value), of: element) }
    return setFunction(.elements(.array([value], .textArray)), of: value.type)
  }

  private static let populating: Set<String> = [
    "json_populate_record", "json_populate_recordset", "json_to_record", "json_to_recordset", "jsonb_populate_record",
    "jsonb_populate_recordset", "jsonb_to_record", "jsonb_to_recordset",
  ]

  /// The record, or array of records, that such a function makes.
  private func population(_ call: FunctionCall, _ columns: [ColumnTypeAlias], _ scope: Scope) throws(SQLError)
    -> TypedExpression?
  {
    guard let name = call.name.last, Self.populating.contains(name) else { return nil }
    var arguments = try jsonArguments(call, count: name.contains("populate") ? 2 : 1, scope)
    if arguments.count == 1 { arguments.insert(.constant(.null, .record), at: 0) }
    var type = arguments[0].type
    if !columns.isEmpty {
      let listed = SQLType.record(
        of: try columns.map { (column) throws(SQLError) in
          .init(name: column.name, type: try self.typing.type(column.type))
        })
      guard listed.hasFields(of: type) else {
        throw failure(
          .datatypeMismatch, "function return row and query-specified return row do not match", at: call.location)
      }
      type = listed
    }
    guard type.composite != nil, let arrayType = type.arrayType else {
      throw failure(
        type.oid == SQLType.record.oid ? .featureNotSupported : .datatypeMismatch,
        "could not determine row type for result of \(name)", at: call.location,
        hint: "Pass a value of a composite type, or call the function in FROM with a list of columns.")
    }
    let isSet = name.hasSuffix("set")
    let signature = FunctionSignature(
      kind: .function, name: name, argumentTypes: arguments.map(\.type), resultType: isSet ? arrayType : type,
      isStrict: false, volatility: .stable,
      implementation: .inline("\(isSet ? "pg_json_records" : "pg_json_record")(\(type.argument), $1, $2)"))
    return try typing.checkingParts(
      of: .call(TypedExpression.Call(signature: signature, arguments: arguments, type: signature.resultType)))
  }

  /// The arguments of a call. The last one is json or jsonb, as the function's name says.
  private func jsonArguments(_ call: FunctionCall, count: Int, _ scope: Scope) throws(SQLError) -> [TypedExpression] {
    let type: SQLType = call.name.last?.hasPrefix("jsonb") == true ? .jsonb : .json
    var arguments = try expressions.all(call.arguments, scope)
    guard arguments.count == count, typing.canCoerce(arguments[count - 1].type, type, .implicit) else {
      throw typing.noFunction(call, arguments.map(\.type))
    }
    arguments[count - 1] = try typing.coerce(
      arguments[count - 1], to: type, .implicit, at: expressions.location(call.arguments[count - 1], call.location))
    return arguments
  }
}
