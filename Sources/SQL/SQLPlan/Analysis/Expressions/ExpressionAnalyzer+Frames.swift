import SQLTree
import SQLTypes

// The frames of windows. SQLite measures RANGE in numbers only, so other keys and their offsets become integers.
extension ExpressionAnalyzer {
  /// The fewest decimal places that RANGE keeps of a numeric.
  private static let rangeScale = 6

  /// - Parameter orderBy: its key is replaced by the one that RANGE measures.
  func typedFrame(
    _ frame: WindowFrame, _ orderBy: inout [SortKey], _ scope: Scope, at location: SourceLocation
  ) throws(SQLError) -> TypedFrame {
    let keys = orderBy
    var measured: TypedExpression?
    func offset(_ written: Expression) throws(SQLError) -> TypedExpression {
      let (typed, place) = (try analyze(written, scope), self.location(written))
      guard typed.relations.isEmpty, !typed.hasSubquery else {
        throw failure(
          .invalidColumnReference, "argument of \(frame.unit == .rows ? "ROWS" : "RANGE") must not contain variables",
          at: place)
      }
      guard frame.unit == .range else { return try typing.coerce(typed, to: .int8, .assignment, at: place) }
      guard keys.count == 1 else {
        throw failure(
          .windowingError, "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column", at: location)
      }
      let range = try range(keys[0].expression, typed, at: place)
      measured = range.key
      return range.offset
    }
    func bound(_ bound: WindowFrame.Bound) throws(SQLError) -> TypedFrame.Bound {
      switch bound {
      case .unboundedPreceding: return .unboundedPreceding
      case .currentRow: return .currentRow
      case .unboundedFollowing: return .unboundedFollowing
      case .preceding(let written): return .preceding(try offset(written))
      case .following(let written): return .following(try offset(written))
      }
    }
    let typed = TypedFrame(
      unit: frame.unit, start: try bound(frame.start), end: try bound(frame.end), exclusion: frame.exclusion)
    if frame.unit == .groups, orderBy.isEmpty {
      throw failure(.windowingError, "GROUPS mode requires an ORDER BY clause", at: location)
    }
    if let measured { orderBy[0].expression = measured }
    return typed
  }

  private func range(_ key: TypedExpression, _ offset: TypedExpression, at place: SourceLocation) throws(SQLError)
    -> (key: TypedExpression, offset: TypedExpression)
  {
    func integer(_ sql: String, _ value: TypedExpression, as type: SQLType) throws(SQLError) -> TypedExpression {
      let signature = FunctionSignature(
        kind: .function, name: "range", argumentTypes: [type], resultType: .int8, volatility: .stable,
        implementation: .inline(sql))
      return .call(
        TypedExpression.Call(
          signature: signature, arguments: [try typing.coerce(value, to: type, .implicit, at: place)], type: .int8))
    }
    let type = key.type.withoutDomain
    switch type.oid {
    case SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid:
      return (typing.signed(key), try typing.coerce(offset, to: .int8, .assignment, at: place))
    case SQLType.float4.oid, SQLType.float8.oid:
      return (key, try typing.coerce(offset, to: .float8, .implicit, at: place))
    case SQLType.numeric.oid:
      let sql = "pg_range_units($1, \(Self.rangeScale))"
      return (try integer(sql, key, as: .numeric), try integer(sql, offset, as: .numeric))
    case SQLType.date.oid, SQLType.timestamp.oid, SQLType.timestamptz.oid, SQLType.time.oid:
      let moment = type.oid == SQLType.date.oid ? try typing.coerce(key, to: .timestamp, .implicit, at: place) : key
      return (moment, try integer("pg_range_microseconds($1, \(type.oid))", offset, as: .interval))
    default:
      // PostgreSQL can measure the distances of these two.
      let state: SQLState = [.interval, .timetz].contains(type.base) ? .programLimitExceeded : .featureNotSupported
      throw failure(state, "RANGE with an offset for column type \(type.displayName) is not supported", at: place)
    }
  }
}
