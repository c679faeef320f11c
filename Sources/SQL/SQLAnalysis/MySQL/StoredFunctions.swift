import Metadata
import MySQLParser
import MySQLValues
import SQLTree
import SQLTypes

/// Calls of MySQL's stored functions.
///
/// The catalog knows only input parameters. Further arguments give the interpreter the rows of an aggregate (`GroupRows`), or the
/// variable for each OUT parameter: the name of a user variable, or an index into `RoutineVariables.places`.
struct StoredFunctions: AnalyzerPart {
  /// The internal function that encodes an aggregate's arguments. They are followed by their parameters' types.
  static let groupRow = "_group_row"

  let analyzer: Analyzer

  /// nil if there is no such function.
  func value(of call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    let known = expressions.routines(named: call.name, asOverloads: false)
    guard var function = known.first(where: { $0.isMySQL && !$0.isProcedure }) else { return nil }
    guard call.arguments.count == function.arguments.count else {
      throw SQLError(
        mysql: 1318,
        "Incorrect number of arguments for FUNCTION \(function.name); expected \(function.arguments.count), got \(call.arguments.count)"
      )
    }
    guard ![.check, .defaultValue, .generation].contains(analyzer.clause) else {
      throw SQLError(
        mysql: 1901,
        "Function or expression '\(function.name)()' cannot be used in a default, check or generated column")
    }
    expressions.noteCall(of: function, at: call.location)
    let head = try MySQLParser.parseHead(stored: function.body)
    let types = try head.parameters.map { parameter throws(SQLError) in try type(of: parameter, in: function) }
    var arguments = try head.isAggregate ? collected(call, types, scope) : arguments(call.arguments, types, scope)
    for (place, parameter) in head.parameters.enumerated() where parameter.mode != "in" {
      arguments.append(try receiver(place, of: call, scope))
    }
    if analyzer.changing.functions.contains(function.id), analyzer.seesChangingValues {
      function.volatility = .volatile
    }
    let result = expressions.resolved(function.result ?? .void)
    let width = CharacterSets.width(ofDeclared: head.result, hasDatabaseCollation: head.databaseCollation != nil)
    let collation = planner.image.available(head.result?.collation?.order ?? .general).with(width: width)
    var typed = RoutineCall(
      function: function, arguments: arguments, places: [],
      result: result.category == .string ? result.with(collation: collation) : result)
    if analyzer.context.viewCollation != nil, analyzer.context.expressionLevel == nil {
      typed.caller = analyzer.context.viewOwner
    }
    let value = try expressions.value(of: typed, at: call.location)
    if result == .uuid, analyzer.hasMySQLOrders { return try uuids.converted(value, to: .mysqlUUID) }
    return typing.declaring(value, as: head.result?.stored.oid == result.oid ? head.result : nil)
  }

  private func type(of parameter: MySQLProgram.Parameter, in function: FunctionDefinition) throws(SQLError) -> MySQLType
  {
    guard let anchor = parameter.anchor else { return parameter.type }
    // The anchor may be a view that calls the function.
    let column = try expressions.inStoredText { () throws(SQLError) in
      let own = planner.analyzer(within: function)
      own.context.depth = analyzer.context.depth
      defer { analyzer.dependencies.tables.merge(own.dependencies.tables) { $1 } }
      return try own.declaredColumns(of: anchor)[0]
    }
    return column.declared ?? MySQLType(showing: column.type)
  }

  /// The function makes them fit.
  private func arguments(_ given: [Expression], _ types: [MySQLType], _ scope: Scope) throws(SQLError)
    -> [TypedExpression]
  {
    try zip(ExpressionConditions(analyzer: analyzer).arguments(given, scope), types).map {
      value, type throws(SQLError) in
      if case .row = value { throw SQLError(mysql: 1241, "Operand should contain 1 column(s)") }
      return try typing.unrounded(typing.copied(typing.resolveUnknown(value), to: type))
    }
  }

  // MARK: Aggregates

  /// A NULL with the type of each argument, and then the group's rows.
  private func collected(_ call: FunctionCall, _ types: [MySQLType], _ scope: Scope) throws(SQLError)
    -> [TypedExpression]
  {
    guard !call.isDistinct, !call.isStar, call.orderBy.isEmpty else {
      throw SQLError(.syntaxError, "A stored aggregate function takes no DISTINCT, * or ORDER BY")
    }
    let row = FunctionCall(name: [Self.groupRow], arguments: call.arguments + types.map { .string($0.encoded) })
    let list = FunctionCall(name: ["string_agg"], arguments: [.function(row), .string(GroupRows.separator)])
    let rows = try expressions.function(list, scope)
    return try arguments(call.arguments, types, scope).map { .constant(.null, $0.type) } + [rows]
  }

  func groupRow(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let count = call.arguments.count / 2
    let types = try expressions.all(call.arguments.suffix(count), scope).compactMap {
      $0.literal?.textValue.flatMap(MySQLType.init(encoded:))
    }
    return try arguments(Array(call.arguments.prefix(count)), types, scope).reduce(.text(GroupRows.start)) {
      typing.call(Self.groupRow, [$0, $1], .text, .inline(GroupRows.appending($1.type)))
    }
  }

  // MARK: OUT parameters

  private func receiver(_ place: Int, of call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let subject = "OUT or INOUT argument \(place + 1) for function \(call.name.last ?? "")"
    guard analyzer.mysql?.contains(.assigns) == true, scope.items.isEmpty, !scope.hasOuterItems else {
      throw SQLError(mysql: 4187, "\(subject) is not allowed here")
    }
    if let name = call.arguments[place].userVariable {
      analyzer.variableUses.passed.insert(name)
      return .text(name)
    }
    guard case .column(let name, false, let location) = call.arguments[place],
      let value = try expressions.variable(name),
      case .parameter(let number, _) = value
    else { throw SQLError(mysql: 1414, "\(subject) is not a variable") }
    analyzer.variableUses.passedLocals[value] = location
    return .integer(number - 1)
  }

  /// An expression gets the values of a program's variables before it runs.
  func checkRead(of name: QualifiedName, at location: SourceLocation) throws(SQLError) {
    guard !analyzer.variableUses.passedLocals.isEmpty, let value = try? expressions.variable(name),
      value.contains({ analyzer.variableUses.passedLocals[$0] ?? .max < location })
    else { return }
    throw SQLError(
      .featureNotSupported,
      "An expression cannot read '\(name.joined(separator: "."))' after passing it to an OUT parameter",
      hint: "Call the function in a SET statement of its own.")
  }
}

/// The arguments of a stored aggregate for all rows of a group, as one text of SQLite's literals.
package enum GroupRows {
  fileprivate static let separator = ";"
  /// Keeps a row without arguments from being empty.
  fileprivate static let start = ","

  /// SQL that appends the value `$2` to the row `$1`. Texts become hexadecimal, so that they contain no separator.
  fileprivate static func appending(_ type: SQLType) -> String {
    "($1 || quote(\(type.sqliteColumnType == "TEXT" ? "CAST($2 AS BLOB)" : "$2")) || ',')"
  }

  package static func rows(_ text: String, types: some Sequence<SQLType>) throws(SQLError) -> [[StoredValue]] {
    try text.utf8.split(separator: UInt8(ascii: ";")).map { row throws(SQLError) in
      try zip(row.split(separator: UInt8(ascii: ",")), types).map { field, type throws(SQLError) in
        try value(Array(field), type)
      }
    }
  }

  private static func value(_ literal: [UInt8], _ type: SQLType) throws(SQLError) -> StoredValue {
    if literal.first == UInt8(ascii: "X") {
      let bytes = try ByteaText.parseHexadecimal(literal.dropFirst(2).dropLast())
      return type.sqliteColumnType == "TEXT" ? .text(String(decoding: bytes, as: UTF8.self)) : .blob(bytes)
    }
    let text = String(decoding: literal, as: UTF8.self)
    if let number = Int64(text).map(StoredValue.integer) ?? Double(text).map(StoredValue.real) { return number }
    return text == "NULL" ? .null : .text(String(text.dropFirst().dropLast()))
  }
}

extension Expression {
  /// `@name` if it is a user variable.
  fileprivate var userVariable: String? {
    guard case .function(let call) = self, let place = ["_value": 1, "_variable": 0, "_unset": 0][call.name[0]],
      case .constant(.string(let name), _)? = call.arguments.dropFirst(place).first
    else { return nil }
    return name
  }
}
