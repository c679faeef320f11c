import SQLTree
import SQLTypes

// SQL/JSON. Each construct becomes a call, whose arguments are all its expressions: see `JSONClauses`.
extension TreeBuilder {
  func jsonExpression(_ type: String, _ body: JSONValue) throws(SQLError) -> Expression {
    var call = FunctionCall(name: [], arguments: [], location: body.location)
    var clauses = JSONClauses()
    let name: String
    switch type {
    case "JsonIsPredicate":
      name = JSONClauses.predicate
      call.arguments = [try required(body["expr"])]
      clauses.itemType = body.string("item_type").dropFirst("JS_TYPE_".count).lowercased()
    case "JsonObjectConstructor", "JsonObjectAgg":
      name = type == "JsonObjectAgg" ? "json_objectagg" : "json_object"
      for pair in body["arg"].map({ [$0] }) ?? body.list("exprs").compactMap({ $0["JsonKeyValue"] }) {
        call.arguments.append(try required(pair["key"]))
        try add(pair["value"], to: &call, &clauses)
      }
      clauses.reversesNulls = body.flag("absent_on_null")
    case "JsonArrayConstructor", "JsonArrayAgg":
      name = type == "JsonArrayAgg" ? "json_arrayagg" : "json_array"
      for value in body["arg"].map({ [$0] }) ?? body.list("exprs").compactMap({ $0["JsonValueExpr"] }) {
        try add(value, to: &call, &clauses)
      }
      clauses.reversesNulls = !body.flag("absent_on_null") && !call.arguments.isEmpty
    case "JsonArrayQueryConstructor": return try arrayOfQuery(body)
    case "JsonParseExpr", "JsonSerializeExpr":
      name = type == "JsonParseExpr" ? "json" : "json_serialize"
      try add(body["expr"], to: &call, &clauses)
    case "JsonScalarExpr": (name, call.arguments) = ("json_scalar", [try required(body["expr"])])
    case "JsonFuncExpr":
      name = body.string("op").dropLast("_OP".count).lowercased()
      try addSource(body, path: body["pathspec"], to: &call, &clauses)
      try addBehavior(body, to: &call, &clauses)
    // Unreachable: the grammar has no other expression.
    default: throw unsupported(Self.words(type), at: body.location)
    }
    if let aggregate = body["constructor"] {
      (call.location, call.orderBy) = (aggregate.location, try sortItems(aggregate.list("agg_order")))
      (call.filter, call.over) = (
        try optionalExpression(aggregate["agg_filter"]), try aggregate["over"].map(overClause)
      )
    }
    clauses.returning = try returnedType(body["constructor"] ?? body)
    clauses.hasUniqueKeys = body.flag("unique") || body.flag("unique_keys")
    // Without a clause of its own it looks like a call of a user's function, and may be one.
    (call.name, call.json) = ([name], clauses == JSONClauses() && !name.hasPrefix("json_object") ? nil : clauses)
    return .function(call)
  }

  func jsonTable(_ body: JSONValue) throws(SQLError) -> FromItem {
    var (call, clauses) = (FunctionCall(name: ["json_table"], arguments: [], location: body.location), JSONClauses())
    try addSource(body, path: body["pathspec"]?["string"], to: &call, &clauses)
    try addBehavior(body, to: &call, &clauses)
    clauses.columns = try jsonColumns(body, to: &call)
    call.json = clauses
    return .function(
      [call], isLateral: true, hasOrdinality: false, alias: alias(body["alias"]), columns: [], location: call.location)
  }

  private func jsonColumns(_ parent: JSONValue, to call: inout FunctionCall) throws(SQLError) -> [JSONClauses.Column] {
    var columns: [JSONClauses.Column] = []
    for body in parent.list("columns").compactMap({ $0["JsonTableColumn"] }) {
      let kinds: [String: JSONClauses.Column.Kind] = [
        "JTC_FOR_ORDINALITY": .ordinality, "JTC_EXISTS": .exists, "JTC_FORMATTED": .formatted, "JTC_NESTED": .nested,
      ]
      var column = JSONClauses.Column(name: body.string("name"), kind: kinds[body.string("coltype")] ?? .plain)
      column.path = body["pathspec"]?["string"]?["A_Const"]?["sval"]?.string("sval")
      column.clauses.returning = try body["typeName"].map { (type) throws(SQLError) in try typeName(type) }
      try addBehavior(body, to: &call, &column.clauses)
      column.clauses.columns = try nested { () throws(SQLError) in try jsonColumns(body, to: &call) }
      columns.append(column)
    }
    return columns
  }

  /// JSON_ARRAY(query) is JSON_ARRAYAGG over the query's only column.
  private func arrayOfQuery(_ body: JSONValue) throws(SQLError) -> Expression {
    let query = try selectNode(body["query"])
    if case .select(let core) = query.body, core.targets.count > 1 {
      throw SQLError(.syntaxError, "subquery must return only one column", position: body.location + 1)
    }
    var call = FunctionCall(name: ["json_arrayagg"], arguments: [.column(["q", "a"], isStar: false, location: -1)])
    var clauses = JSONClauses()
    (clauses.returning, clauses.formatted) = (try returnedType(body), try isFormatted(body["format"]) ? [0] : [])
    call.json = clauses
    var core = SelectCore(targets: [SelectTarget(expression: .function(call), alias: "json_array")])
    core.from = [.subquery(query, isLateral: false, alias: TableAlias(name: "q", columnNames: ["a"]), location: -1)]
    return .subquery(Subquery(kind: .scalar, query: SelectStatement(body: .select(core)), location: body.location))
  }

  /// The document, the path and PASSING.
  private func addSource(_ body: JSONValue, path: JSONValue?, to call: inout FunctionCall, _ clauses: inout JSONClauses)
    throws(SQLError)
  {
    try add(body["context_item"], to: &call, &clauses)
    call.arguments.append(try required(path))
    for argument in body.list("passing").compactMap({ $0["JsonArgument"] }) {
      clauses.variables.append(argument.string("name"))
      try add(argument["val"], to: &call, &clauses)
    }
  }

  /// WRAPPER, QUOTES, ON EMPTY and ON ERROR.
  private func addBehavior(_ body: JSONValue, to call: inout FunctionCall, _ clauses: inout JSONClauses)
    throws(SQLError)
  {
    func behavior(_ value: JSONValue?) throws(SQLError) -> JSONClauses.Behavior? {
      guard let value else { return nil }
      guard let given = try optionalExpression(value["expr"]) else {
        return .keyword(value.string("btype").dropFirst("JSON_BEHAVIOR_".count).replacing("_", with: " ").uppercased())
      }
      value.skip()
      call.arguments.append(given)
      return .argument(call.arguments.count - 1)
    }
    (clauses.onEmpty, clauses.onError) = try (behavior(body["on_empty"]), behavior(body["on_error"]))
    clauses.wrapper = ["JSW_CONDITIONAL": .conditional, "JSW_UNCONDITIONAL": .unconditional][body.string("wrapper")]
    clauses.omitsQuotes = body.string("quotes") == "JS_QUOTES_OMIT"
    _ = try isFormatted(body["format"])
  }

  /// A JsonValueExpr.
  private func add(_ value: JSONValue?, to call: inout FunctionCall, _ clauses: inout JSONClauses) throws(SQLError) {
    if try isFormatted(value?["format"]) { clauses.formatted.insert(call.arguments.count) }
    call.arguments.append(try required(value?["raw_expr"]))
  }

  private func returnedType(_ body: JSONValue) throws(SQLError) -> TypeName? {
    guard let output = body["output"] else { return nil }
    _ = try isFormatted(output["returning"]?["format"])
    return try typeName(output["typeName"])
  }

  private func isFormatted(_ format: JSONValue?) throws(SQLError) -> Bool {
    guard let format else { return false }
    guard ["JS_ENC_DEFAULT", "JS_ENC_UTF8"].contains(format.string("encoding")) else {
      throw unsupported("a JSON encoding other than UTF8", at: format.location)
    }
    return format.string("format_type") != "JS_FORMAT_DEFAULT"
  }
}
