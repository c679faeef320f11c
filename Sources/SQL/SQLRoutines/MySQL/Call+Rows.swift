import Metadata
import MySQLParser
import MySQLValues
import SQLPlanner
import SQLTree

// Row variables, and variables that take their types from tables and cursors.
extension Call {
  static func wrongColumnCount(_ wanted: Int) -> SQLError {
    SQLError(mysql: 1241, "Operand should contain \(wanted) column(s)")
  }

  /// As in MariaDB, TYPE OF means the type that the column has when the call begins.
  func resolveTypes() throws(SQLError) {
    guard routine.program.isExtended, mysql.columns.isEmpty else { return }
    for (slot, variable) in routine.program.variables.enumerated() {
      switch variable.declaration {
      case .row(let fields)?:
        declare(slot, fields.map { DeclaredColumn($0, MySQLType(encoded: $1)?.declared(in: routine.definition)) })
      case .anchored(let query, _)?:
        if routine.anchors[slot] == nil || routine.generation != interpreter.generation {
          routine.anchors[slot] = try interpreter.planner(scope([], [])).declaredColumns(
            of: query, within: routine.function)
        }
        declare(slot, routine.anchors[slot] ?? [])
      default: break
      }
    }
  }

  func describe(_ slot: Int, by sql: Program.SQL) throws(SQLError) {
    guard case .select(let query) = sql.tree else { return }
    try readSession(for: sql)
    declare(
      slot, try interpreter.planner(scope(sql.names, variables)).declaredColumns(of: query, within: routine.function))
  }

  private func declare(_ slot: Int, _ columns: [DeclaredColumn]) {
    mysql.columns[slot] = columns
    guard isRow(.init(slot)) else { return }
    variables[slot] = Value(
      row: columns.map { _ in .null }, .record(of: columns.map { .init(name: $0.name, type: $0.type) }))
    forgetPlans()
  }

  func addResolvedTypes(to scope: inout RoutineVariables) {
    for (slot, columns) in mysql.columns {
      if isRow(.init(slot)) {
        scope.fieldTypes[slot] = columns.map(\.declared)
      } else {
        scope.declaredTypes[slot] = columns[0].declared
      }
    }
  }

  func isRow(_ target: Program.Target) -> Bool {
    routine.program.isExtended && target.field == nil
      && routine.program.variables[target.slot].declaration?.isRow == true
  }

  /// nil for a row, and for a variable without a declared type.
  func fit(_ slot: Int) -> ColumnFit? {
    guard let type = mysql.columns[slot]?.first?.declared, !isRow(.init(slot)) else { return routine.fits[slot] }
    return routine.program.fit(type, routine.program.variables[slot].name)
  }

  /// A single row variable stands for its fields.
  func spread(_ targets: [Program.Target]) -> [Program.Target] {
    guard targets.count == 1, isRow(targets[0]), let columns = mysql.columns[targets[0].slot] else { return targets }
    return columns.map { Program.Target(targets[0].slot, field: $0.name) }
  }

  /// The variable's value, or those of its fields as `row.field`.
  func namedValues(_ name: Program.Name) -> [(String, Value, MySQLType?)] {
    let value = variables[name.slot]
    guard isRow(.init(name.slot)) else { return [(name.name, value, fit(name.slot)?.type)] }
    return zip(mysql.columns[name.slot] ?? [], value.parts).map {
      ("\(name.name).\($0.name.lowercased())", $1, $0.declared)
    }
  }

  func store(_ value: Value, from source: MySQLType?, inResolved target: Program.Target) throws(SQLError) {
    let (columns, name) = (mysql.columns[target.slot] ?? [], routine.program.variables[target.slot].name)
    guard !isRow(target) else { throw Self.wrongColumnCount(columns.count) }
    let places = columns.indices.filter {
      target.field == nil || columns[$0].name.lowercased() == target.field?.lowercased()
    }
    guard let place = places.first else {
      throw SQLError(mysql: 4082, "Row variable '\(name)' does not have a field '\(target.field ?? "")'")
    }
    guard places.count == 1 else { throw SQLError(mysql: 1060, "Duplicate column name '\(columns[place].name)'") }
    let type = columns[place].type
    let fitting =
      if let declared = columns[place].declared {
        try fitted(value, from: source, routine.program.fit(declared, target.field ?? name))
      } else { Value(try MySQLValue(value.stored, value.type).converted(to: type, interpreter.conversion), type) }
    if target.field == nil { set(target.slot, fitting) } else { variables[target.slot].fields?[place] = fitting.stored }
  }

  /// Assigns NULL, another row variable, `ROW(…)` or a subquery.
  func assignRow(_ sql: Program.SQL, to target: Program.Target) throws(SQLError) {
    let (fields, mode) = (spread([target]), sql.tree.mysqlMode ?? [])
    var query: SelectStatement
    switch sql.tree.onlyExpression {
    case .constant(.null, _)?: return declare(target.slot, mysql.columns[target.slot] ?? [])
    case .column(let name, false, _)?: query = SelectStatement([.column(name, isStar: true, location: -1)], mode: mode)
    case .row(let items, _)?: query = SelectStatement(items, mode: mode)
    case .subquery(let subquery)? where subquery.kind == .scalar: query = subquery.query
    default: throw Self.wrongColumnCount(fields.count)
    }
    query.mysql = mode
    let answer = try run(.query(sql.variant("fields", .select(query))), keeping: 1, purpose: .expression)
    guard answer.columns?.count == fields.count else { throw Self.wrongColumnCount(fields.count) }
    guard answer.count <= 1 else { throw SQLError(mysql: 1242, "Subquery returns more than 1 row") }
    try store(answer.rows.first ?? fields.map { _ in .null }, answer, in: fields)
  }
}

extension Program.SQL {
  /// Another statement with the same variables. Plans are cached by their text, and no client's text has a zero byte.
  func variant(_ name: String, _ tree: Statement) -> Program.SQL {
    Program.SQL("\(text)\n-- \(name)\0", tree, names: names, number: number, sessionSlots: sessionSlots)
  }
}
