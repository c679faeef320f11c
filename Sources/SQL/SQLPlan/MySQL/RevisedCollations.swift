import SQLTypes

/// Joins an older column with one that has the revision of its collation: see `TextCollation.former`.
struct RevisedCollations: AnalyzerPart {
  let analyzer: Analyzer

  /// Tests equality in both collations, so that either index applies. The older one is the stricter. nil for other operands.
  func equality(_ left: TypedExpression, _ right: TypedExpression) throws(SQLError) -> TypedExpression? {
    guard case .column = left, case .column = right, let one = left.type.folding, let other = right.type.folding,
      one != other, one.former == other.former
    else { return nil }
    return try .and([
      typing.operatorCall(["pg_catalog", "="], left, .collate(right, one), at: -1),
      typing.operatorCall(["pg_catalog", "="], right, .collate(left, other), at: -1),
    ])
  }
}
