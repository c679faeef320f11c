import Metadata
import MySQLValues
import SQLTree
import SQLTypes

extension ExpressionAnalyzer {
  /// The variable, or the field of one, that a name means; nil if none.
  package func variable(_ name: QualifiedName) throws(SQLError) -> TypedExpression? {
    guard let (slot, rest) = slot(name), rest.count <= 1 else { return nil }
    guard let field = rest.first else {
      return analyzer.routine.variables?.fieldTypes[slot].map { .row($0.indices.map { value(slot, field: $0) }) }
        ?? value(slot)
    }
    guard let fields = try fields(ofVariable: Array(name.dropLast())) else { return nil }
    guard let place = fields.firstIndex(where: { isSameName($0.name, field) }) else {
      throw failure(.undefinedColumn, "record \"\(name[name.count - 2])\" has no field \"\(field)\"").about(field)
    }
    if let type = analyzer.routine.variables?.types[slot] {
      analyzer.noteName { $0.fields.append((type.withoutDomain.oid, field)) }
    }
    if let table = analyzer.routine.variables?.rowTable, analyzer.routine.variables?.fieldTypes[slot] == nil,
      let computed = VirtualColumns(analyzer: analyzer).inSession(field: place, of: table, { value(slot, field: $0) })
    {
      return computed
    }
    return value(slot, field: place)
  }

  /// The columns of `name.*`; nil if that is no variable with fields.
  func columns(ofVariable name: QualifiedName) throws(SQLError) -> [Scope.Column]? {
    guard let slot = slot(name)?.slot else { return nil }
    return try fields(ofVariable: name)?.enumerated().map {
      Scope.Column(name: $1.name, expression: value(slot, field: $0))
    }
  }

  /// `VALUES (new.*)` has one value for each field.
  package func spread(_ value: Expression) -> [Expression] {
    guard case .column(let name, true, let location) = value, let fields = try? fields(ofVariable: name) else {
      return [value]
    }
    return fields.map { .column(name + [$0.name], isStar: false, location: location) }
  }

  private func fields(ofVariable name: QualifiedName) throws(SQLError) -> [CompositeForm.Attribute]? {
    guard let (slot, rest) = slot(name), rest.isEmpty, let type = analyzer.routine.variables?.types[slot].withoutDomain
    else {
      return nil
    }
    guard type.oid != SQLType.record.oid || type.composite != nil else {
      throw failure(.objectNotInPrerequisiteState, "record \"\(name[name.count - 1])\" is not assigned yet")
    }
    return type.composite?.attributes
  }

  private func slot(_ name: QualifiedName) -> (slot: Int, rest: ArraySlice<String>)? {
    guard let variables = analyzer.routine.variables, analyzer.context.depth == analyzer.routine.depth,
      analyzer.clause != .defaultValue, analyzer.clause != .generation, analyzer.clause != .check
    else { return nil }
    if name.count > 1, let found = variables.names.last(where: { $0.label == name[0] && $0.name == name[1] }) {
      return (found.slot, name.dropFirst(2))
    }
    return variables.names.last { isSameName($0.name, name.first ?? "") }.map { ($0.slot, name.dropFirst()) }
  }

  private func value(_ slot: Int, field: Int? = nil) -> TypedExpression {
    if let arguments = analyzer.routine.arguments {
      return field.flatMap { typing.fields(of: arguments[slot])?[$0] } ?? arguments[slot]
    }
    let (whole, place) = (
      analyzer.routine.variables!.types[slot].withoutDomain,
      analyzer.routine.variables!.places.firstIndex { $0.slot == slot && $0.field == field }!
    )
    analyzer.dependencies.variables.insert(place)
    var type = field.flatMap { whole.composite?.attributes[$0].type.withoutDomain } ?? whole
    if let collation = analyzer.routine.variables?.declaredCollations[slot]
      ?? analyzer.routine.variables?.callCollation, field == nil
    {
      type = (try? type.collated(by: collation, ordersParts: typing.ordersParts)) ?? type
    }
    return domains.declaring(
      .parameter(place + 1, type.oid == SQLType.unknown.oid ? .text : analyzer.available(type)),
      as: field.flatMap { whole.composite?.attributes[$0].type } ?? analyzer.routine.variables!.types[slot])
  }

  /// A name that may be a column's or a variable's.
  package func column(_ name: QualifiedName, _ scope: Scope, at location: SourceLocation) throws(SQLError)
    -> Scope.Column
  {
    guard slot(name) != nil else { return try tableColumn(name, scope, at: location) }
    try StoredFunctions(analyzer: analyzer).checkRead(of: name, at: location)
    guard let own = try? tableColumn(name, scope, at: location) else {
      guard let value = try variable(name) else { return try tableColumn(name, scope, at: location) }
      return Scope.Column(name: name[name.count - 1], expression: value)
    }
    guard analyzer.routine.variables?.conflict != .column, let value = try? variable(name) else { return own }
    guard analyzer.routine.variables?.conflict == .variable else {
      throw failure(
        .ambiguousColumn, "column reference \"\(name.joined(separator: "."))\" is ambiguous",
        detail: "It could refer to either a PL/pgSQL variable or a table column.")
    }
    return Scope.Column(name: own.name, expression: value)
  }
}
