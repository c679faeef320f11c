import MySQLValues
import SQLTree
import SQLTypes

/// Converts the values that meet a `SQLType.mysqlUUID`: plain UUIDs, and in MySQL's dialect also strings.
struct UUIDConversions: AnalyzerPart {
  let analyzer: Analyzer

  /// The type in which the values are compared; nil unless one has MariaDB's order.
  func commonType(_ values: [TypedExpression]) -> SQLType? {
    guard values.contains(where: \.type.isUUID) else { return nil }
    let uuids = values.filter(\.type.isUUID)
    if uuids.allSatisfy(standsForMySQLUUID) { return .mysqlUUID }
    guard uuids.contains(where: { $0.type == .mysqlUUID }) else { return nil }
    // A column keeps its type, so that `id > ?` agrees with its index and with ORDER BY.
    let columns = uuids.filter { !$0.relations.isEmpty }
    return !columns.isEmpty && columns.allSatisfy { $0.type == .uuid } ? .uuid : .mysqlUUID
  }

  /// Variables of stored programs hold plain UUIDs. So do the columns of a check that pg_dump has copied without their declarations.
  private func standsForMySQLUUID(_ value: TypedExpression) -> Bool {
    guard mysql != nil, analyzer.hasMySQLOrders else { return false }
    if case .parameter = value.unwrapped { return planner.session.variables != nil }
    return analyzer.context.expressionLevel != nil && typing.declaredType(of: value) == nil
  }

  /// The values in their `commonType`, if they have one.
  func converted(_ values: [TypedExpression]) throws(SQLError) -> [TypedExpression] {
    guard let type = commonType(values) else { return values }
    return try values.map { value throws(SQLError) in try converted(value, to: type) }
  }

  /// A string that is no UUID becomes NULL. Values that are neither strings nor UUIDs stay as they are.
  func converted(_ value: TypedExpression, to type: SQLType) throws(SQLError) -> TypedExpression {
    // The session binds a parameter only if it is a valid UUID.
    let isString = value.type == .unknown ? value.literal != nil : value.kind == .text || value.kind == .bytes
    let function = value.kind == .text && analyzer.hasRevisedColumns ? "_text_uuid" : "_uuid"
    let uuid = try isString ? typing.apply(function, [value], .mysqlUUID) : value
    return try uuid.type.isUUID ? typing.coerce(uuid, to: type, .implicit) : uuid
  }

  /// The 16 bytes, for HEX and binary types. Older stored expressions get those of the text.
  func bytes(_ uuid: TypedExpression) throws(SQLError) -> TypedExpression {
    try analyzer.hasMySQLOrders
      ? typing.retyped(converted(uuid, to: .uuid), .bytea) : typing.converted(uuid, to: .bytea)
  }

  /// Compares UUIDs of both types; nil for other operands. A join tests equality in each type, so that either index applies.
  func mixedComparison(_ symbol: String, _ left: TypedExpression, _ right: TypedExpression) throws(SQLError)
    -> TypedExpression?
  {
    guard left.type.isUUID, right.type.isUUID, left.type != right.type, !"+-*/%".contains(symbol),
      let common = commonType([left, right])
    else {
      return nil
    }
    var types = [common]
    if symbol == "=", case .column = left, case .column = right { types.append(.uuid) }
    return typing.conjunction(
      try types.map { type throws(SQLError) in
        try typing.operatorCall(["pg_catalog", symbol], converted(left, to: type), converted(right, to: type), at: -1)
      })
  }
}

extension TypedExpression {
  /// Whether it applies `<` or a similar operator to a `SQLType.mysqlUUID`.
  package var ordersMySQLUUIDs: Bool {
    contains {
      guard case .call(let call) = $0, call.arguments.first?.type == .mysqlUUID else { return false }
      return ["<", "<=", ">", ">="].contains(call.signature.name)
    }
  }

  /// The operand, if this casts a plain UUID or an array of them to `SQLType.mysqlUUID`. Drivers declare such parameters.
  package var uuidsBeforeCast: TypedExpression? {
    guard case .call(let call) = self, type != type.forClients, !call.isRoutine,
      call.signature.name == type.entry?.name,
      call.arguments.first?.type == type.forClients
    else { return nil }
    return call.arguments[0]
  }
}

extension AnalyzerPart {
  var uuids: UUIDConversions { UUIDConversions(analyzer: analyzer) }
}
