import SQLTypes

/// The bound of a keyset page: `a > 1 OR (a = 1 AND b > 2)` implies `(a, b) >= (1, 2)`, by which SQLite searches both columns.
/// The analysis writes `(a, b) > (1, 2)` as such an OR too.
struct RowBound {
  let condition: KeyCondition
  /// The conjuncts of each operand of the OR.
  let branches: [[TypedExpression]]

  init?(_ whole: TypedExpression, _ analysis: ConditionAnalysis) {
    guard let written = Self.branches(whole) else { return nil }
    // Each branch has equalities for the columns of the earlier ones, and then a bound.
    var branches: [[KeyCondition]] = []
    for branch in written.sorted(by: { $0.count < $1.count }) {
      let found = branch.compactMap(analysis.plainComparison)
      guard found.count == branch.count, found.count == branches.count + 1 else { return nil }
      branches.append(found.filter { $0.kind == .equal } + found.filter { $0.kind != .equal })
    }
    let bounds = branches.compactMap(\.last)
    var tests: [TypedExpression] = []
    for branch in branches {
      for (equality, bound) in zip(branch.dropLast(), bounds) {
        guard equality.kind == .equal, equality.key == bound.key else { return nil }
        // Each literal of a shared plan is a parameter of its own.
        guard equality.values != bound.values else { continue }
        guard (equality.values + bound.values).allSatisfy(\.relations.isEmpty) else { return nil }
        tests.append(.inline("($1 = $2)", equality.values + bound.values))
      }
    }
    guard bounds.count > 1, let isLower = Self.isLower(bounds[0].kind) else { return nil }
    let used = bounds.prefix { Self.isLower($0.kind) == isLower }
    let keys = used.indices.map { "$\($0 + 1)" }
    // SQLite searches only by bare columns, so the values name the collations.
    let values = used.indices.map {
      "$\($0 + used.count + 1)" + (used[$0].language.map { " COLLATE \($0.sqliteLanguageName)" } ?? "")
    }
    let rows = "(\(keys.joined(separator: ", "))) \(isLower ? ">=" : "<=") (\(values.joined(separator: ", ")))"
    // Without the likelihood, SQLite prefers the bound that it derives for the first column.
    let sql = "likelihood(\(rows), 0.01)"
    var first = bounds[0].implied(if: tests)
    first.kind = isLower ? .lower(isStrict: false) : .upper(isStrict: false)
    first.sql = .inline(sql, used.map(\.key) + used.flatMap(\.values))
    first.spansKeys = true
    (condition, self.branches) = (first, written)
  }

  private static func isLower(_ kind: KeyCondition.Kind) -> Bool? {
    switch kind {
    case .lower: true
    case .upper: false
    default: nil
    }
  }

  /// The condition as an OR of ANDs; nil if that has too many branches.
  private static func branches(_ condition: TypedExpression) -> [[TypedExpression]]? {
    var all: [[TypedExpression]]
    switch condition {
    case .or(let items):
      all = []
      for item in items {
        guard let own = branches(item), all.count < ConditionAnalysis.maximumBranches else { return nil }
        all += own
      }
    case .and(let items):
      all = [[]]
      for item in items {
        guard let own = branches(item), all.count * own.count <= ConditionAnalysis.maximumBranches else { return nil }
        all = all.flatMap { head in own.map { head + $0 } }
      }
    default: all = [[condition]]
    }
    return all
  }
}
