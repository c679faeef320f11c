import SQLTree
import SQLTypes

// The frames of windows.
extension ExpressionAnalyzer {
  /// - Parameter orderBy: its key is replaced by the one that RANGE measures.
  func typedFrame(
    _ frame: WindowFrame, _ orderBy: inout [SortKey], _ scope: Scope, isVolatile: Bool, at location: SourceLocation
  ) throws(SQLError) -> TypedFrame {
    let keys = orderBy
    var rangePlace: SourceLocation?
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
      rangePlace = rangePlace ?? place
      return typed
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
    guard let rangePlace else { return typed }
    let measured = try RangeMeasure(
      analyzer: analyzer, key: keys[0], frame: typed, place: rangePlace, isVolatile: isVolatile
    ).measured()
    orderBy[0].expression = measured.key
    return measured.frame
  }
}
