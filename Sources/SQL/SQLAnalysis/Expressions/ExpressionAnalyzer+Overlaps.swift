import SQLTree
import SQLTypes

// `(start, end) OVERLAPS (start, end)`, with the results of PostgreSQL's functions if an end is null.
extension ExpressionAnalyzer {
  /// The call, whose arguments are the four ends; the second of a pair can be an interval.
  func overlaps(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression {
    let ends = try all(call.arguments, scope)
    let given = ends.map(\.type.oid).filter { $0 != SQLType.unknown.oid && $0 != SQLType.interval.oid }
    let type: SQLType
    if given.allSatisfy({ $0 == SQLType.time.oid }), !given.isEmpty {
      type = .time
    } else if given.allSatisfy({ [SQLType.date.oid, SQLType.timestamp.oid].contains($0) }), !given.isEmpty {
      type = .timestamp
    } else {
      type = .timestamptz
    }
    guard ends.allSatisfy({ $0.type.oid == SQLType.interval.oid || typing.canCoerce($0.type, type, .implicit) }),
      ends[0].type.oid != SQLType.interval.oid, ends[2].type.oid != SQLType.interval.oid
    else { throw typing.noFunction(call, ends.map(\.type)) }
    let (start, end) = try period(ends[0], ends[1], type, at: call.location)
    let (otherStart, otherEnd) = try period(ends[2], ends[3], type, at: call.location)
    func compared(_ symbol: String, _ left: TypedExpression, _ right: TypedExpression) throws(SQLError)
      -> TypedExpression
    {
      try typing.operatorCall([symbol], left, right, at: call.location)
    }
    let isOpen = TypedExpression.or([.isNull(end, isNegated: false), .isNull(otherEnd, isNegated: false)])
    let unknown = TypedExpression.TypedBranch(condition: isOpen, result: .constant(.null, .bool))
    // The later start is within the other period, or after it.
    func isWithin(_ start: TypedExpression, _ end: TypedExpression) throws(SQLError) -> TypedExpression {
      let isBefore = TypedExpression.TypedBranch(
        condition: try compared("<", start, end), result: .constant(.boolean(true), .bool))
      return .caseWhen([isBefore, unknown], otherwise: .constant(.boolean(false), .bool), .bool)
    }
    return .caseWhen(
      [
        TypedExpression.TypedBranch(
          condition: try compared(">", start, otherStart), result: try isWithin(start, otherEnd)),
        TypedExpression.TypedBranch(
          condition: try compared("<", start, otherStart), result: try isWithin(otherStart, end)),
        TypedExpression.TypedBranch(
          condition: try compared("=", start, otherStart),
          result: .caseWhen([unknown], otherwise: .constant(.boolean(true), .bool), .bool)),
      ], otherwise: nil, .bool)
  }

  /// The ordered ends of a period; if only one is known, it is the start.
  private func period(
    _ first: TypedExpression, _ second: TypedExpression, _ type: SQLType, at location: SourceLocation
  ) throws(SQLError) -> (TypedExpression, TypedExpression) {
    let start = try typing.coerce(first, to: type, .implicit, at: location)
    let isLength = second.type.oid == SQLType.interval.oid
    let end = try typing.coerce(
      isLength ? typing.operatorCall(["+"], start, second, at: location) : second, to: type, .implicit, at: location)
    let isOpen = TypedExpression.or([.isNull(start, isNegated: false), .isNull(end, isNegated: false)])
    return (
      .extreme(isGreatest: false, [start, end], type),
      .caseWhen(
        [TypedExpression.TypedBranch(condition: isOpen, result: .constant(.null, type))],
        otherwise: .extreme(isGreatest: true, [start, end], type), type)
    )
  }
}
