import Metadata
import SQLTree
import SQLTypes

/// JSON_EXISTS, JSON_VALUE, JSON_QUERY and JSON_TABLE (PostgreSQL 18 manual, 9.16.3 and 9.16.4).
struct JSONQueries: AnalyzerPart {
  let analyzer: Analyzer
  private let arguments: [TypedExpression]
  private let place: SourceLocation
  /// PASSING as an object, and an array with the names of its dates and times.
  private var variables: [TypedExpression] = []
  private var passesMoments = false

  private static let behaviors = [
    "json_exists": ["ERROR", "TRUE", "FALSE", "UNKNOWN"], "json_value": ["ERROR", "NULL", "DEFAULT"],
    "json_query": ["ERROR", "NULL", "EMPTY ARRAY", "EMPTY OBJECT", "DEFAULT"], "json_table": ["ERROR", "EMPTY ARRAY"],
  ]

  init(_ call: FunctionCall, _ arguments: [TypedExpression], _ analyzer: Analyzer) throws(SQLError) {
    (self.analyzer, self.arguments, place) = (analyzer, arguments, call.location)
    let passed = Array(zip(call.json?.variables ?? [], arguments.dropFirst(2)))
    let moments = passed.filter { $1.type.category == .dateTime }.map(\.0)
    let pairs = passed.flatMap { [.constant(.text($0), .text), $1] }
    let object = try JSONSyntax(analyzer: analyzer).build("json_object", flags: [false, false], pairs)
    variables = [
      pairs.isEmpty ? .constant(.text("{}"), .json) : object, .constant(.text(ArrayText.text(moments)), .text),
    ]
    passesMoments = !moments.isEmpty
  }

  func value(_ name: String, of document: TypedExpression, path: TypedExpression, _ clauses: JSONClauses)
    throws(SQLError) -> TypedExpression
  {
    guard clauses.wrapper == nil || !clauses.omitsQuotes else {
      throw failure(.syntaxError, "SQL/JSON QUOTES behavior must not be specified when WITH WRAPPER is used", at: place)
    }
    let declared = try clauses.returning.map(typing.type) ?? (name == "json_value" ? .text : .jsonb)
    let type = name == "json_exists" ? .bool : declared.withoutDomain
    guard type.category != .pseudo, !type.isRegistered else {
      throw unsupported("RETURNING \(type.displayName) in SQL/JSON", at: place)
    }
    let standard = JSONClauses.Behavior.keyword(name == "json_exists" ? "FALSE" : "NULL")
    let onEmpty = try fallback(clauses.onEmpty ?? standard, "ON EMPTY", name, type)
    let onError = try fallback(clauses.onError ?? standard, "ON ERROR", name, type)
    let option = clauses.wrapper?.rawValue ?? (clauses.omitsQuotes ? "unquoted" : "")
    let sql =
      "pg_sql_\(name)($1, $2, $3, $4, \(onEmpty == nil ? 1 : 0), $5, \(onError == nil ? 1 : 0), $6, "
      + "\(type.argument), \(type.modifier), '\(option)')"
    let fallbacks = [onEmpty, onError].map { $0 ?? .constant(.null, type) }
    let value = try call(name, document, [path], fallbacks, type, sql)
    return name == "json_exists" && clauses.returning == nil ? value : try typing.cast(value, to: declared, at: place)
  }

  static func table(_ call: FunctionCall, _ alias: TableAlias?, _ scope: Scope, _ analyzer: Analyzer) throws(SQLError)
    -> (FromNode, [Scope.Item])
  {
    try analyzer.requireLevel(FeatureLevel.postgreSQL18, for: "JSON_TABLE", at: call.location)
    let outer = exchange(&analyzer.clause, with: .from)
    defer { analyzer.clause = outer }
    let arguments = try JSONSyntax(analyzer: analyzer).arguments(of: call, scope)
    return try JSONQueries(call, arguments, analyzer).table(call.json ?? JSONClauses(), alias)
  }

  /// The rows are the elements of an array. Each has the item and its number for every path, and columns are computed from these.
  private func table(_ clauses: JSONClauses, _ alias: TableAlias?) throws(SQLError) -> (FromNode, [Scope.Item]) {
    var (paths, depths, leaves) = ([arguments[1]], [0], [(column: JSONClauses.Column, path: Int)]())
    func collect(_ columns: [JSONClauses.Column], under path: Int) {
      // The columns of nested paths come last.
      leaves += columns.filter { $0.kind != .nested }.map { ($0, path) }
      for nested in columns where nested.kind == .nested {
        paths.append(.constant(.text(nested.path ?? ""), .unknown))
        depths.append(depths[path] + 1)
        collect(nested.clauses.columns, under: paths.count - 1)
      }
    }
    collect(clauses.columns, under: 0)
    let fails = try fallback(clauses.onError ?? .keyword("EMPTY ARRAY"), "ON ERROR", "json_table", .jsonb) == nil
    let (first, nested) = (paths.count + 2, depths.enumerated().map { ", \($1), $\($0 + 2)" }.joined())
    let sql = "pg_sql_json_table($1, \(fails ? 1 : 0), $\(first), $\(first + 1)\(nested))"
    let rows = try call("json_table", arguments[0], paths, [], .textArray, sql)
    let (name, function) = (alias?.name ?? "json_table", analyzer.setFunction(.elements(rows), of: .text).computedOnce)
    let id = analyzer.rangeTable.add(
      RangeTable.Entry(name: name, columns: [.init(name: "row", type: .text)], source: .setFunction(function)))
    var columns: [Scope.Column] = []
    for (column, path) in leaves {
      guard !columns.contains(where: { $0.name == column.name }) else {
        throw failure(.duplicateAlias, "duplicate JSON_TABLE column or path name: \(column.name)", at: place)
      }
      let (type, position) = column.kind == .ordinality ? (SQLType.int4, 2 * path + 2) : (.jsonb, 2 * path + 1)
      let sql = "pg_array_element(\(type.oid), $1, \(position))"
      let item = typing.call("json_table", [analyzer.writes.column(0, of: id)], type, .inline(sql))
      columns.append(Scope.Column(name: column.name, expression: try value(of: column, in: item)))
    }
    guard alias?.columnNames.count ?? 0 <= columns.count else {
      throw failure(.invalidColumnReference, "JSON_TABLE has only \(columns.count) columns", at: place)
    }
    for (index, name) in (alias?.columnNames ?? []).enumerated() { columns[index].name = name }
    return (.relation(id), [Scope.Item(name: name, columns: columns, visibleColumns: columns)])
  }

  private func value(of column: JSONClauses.Column, in item: TypedExpression) throws(SQLError) -> TypedExpression {
    guard let type = try column.clauses.returning.map(typing.type)?.withoutDomain else { return item }
    let isWhole =
      column.kind == .formatted || column.clauses.wrapper != nil || column.clauses.omitsQuotes || type.isArray
      || type.composite != nil || type == .json || type == .jsonb
    let path = TypedExpression.constant(.text(column.path ?? "$." + JSONValue.quoted(column.name)), .unknown)
    let name = column.kind == .exists ? "json_exists" : isWhole ? "json_query" : "json_value"
    return try value(name, of: item, path: path, column.clauses)
  }

  /// The SQL's arguments are the document, the paths, the two `variables`, and the others.
  private func call(
    _ name: String, _ document: TypedExpression, _ paths: [TypedExpression], _ others: [TypedExpression],
    _ type: SQLType,
    _ sql: String
  ) throws(SQLError) -> TypedExpression {
    let paths = try paths.map { path throws(SQLError) in
      try typing.cast(path, to: SQLType.named("jsonpath")!, at: place)
    }
    let all =
      [try typing.cast(JSONSyntax(analyzer: analyzer).text(document), to: .jsonb, at: place)] + paths + variables
      + others
    // Dates and times follow the session's time zone and style.
    let isStable =
      passesMoments || (type.elementType ?? type).category == .dateTime
      || paths.contains { $0.literal?.textValue?.contains(".datetime(") != false }
    let signature = FunctionSignature(
      kind: .function, name: name, argumentTypes: all.map(\.type), resultType: type, isStrict: false,
      volatility: isStable ? .stable : .immutable, implementation: .inline(sql))
    return .call(.init(signature: signature, arguments: all, type: type))
  }

  /// The value for ON EMPTY or ON ERROR; nil for ERROR.
  private func fallback(_ behavior: JSONClauses.Behavior, _ clause: String, _ name: String, _ type: SQLType)
    throws(SQLError) -> TypedExpression?
  {
    let (allowed, keyword) = (Self.behaviors[name] ?? [], behavior.keyword)
    guard allowed.contains(keyword) else {
      throw failure(
        .syntaxError, "invalid \(clause) behavior", at: place,
        detail: "\(name.uppercased()) allows only \(allowed.joined(separator: ", ")).")
    }
    switch behavior {
    case .argument(let index):
      guard arguments[index].relations.isEmpty, !arguments[index].hasSubquery, !arguments[index].hasAggregate else {
        throw failure(.datatypeMismatch, "DEFAULT expression must not contain column references", at: place)
      }
      guard !arguments[index].isVolatile else { throw unsupported("a volatile DEFAULT in SQL/JSON", at: place) }
      return try typing.coerce(
        arguments[index], to: type, arguments[index].type.category == .string ? .explicit : .assignment, at: place)
    case .keyword("ERROR"): return nil
    case .keyword("TRUE"), .keyword("FALSE"): return .constant(.boolean(keyword == "TRUE"), .bool)
    case .keyword("EMPTY ARRAY"), .keyword("EMPTY OBJECT"):
      let text = keyword == "EMPTY OBJECT" || type.isArray ? "{}" : "[]"
      return try typing.coerce(.constant(.text(text), .unknown), to: type, .assignment, at: place)
    case .keyword: return .constant(.null, type)
    }
  }
}

extension JSONClauses.Behavior {
  var keyword: String { if case .keyword(let word) = self { word } else { "DEFAULT" } }
}
