import SQLTypes

/// One place of the statement that calls a function or has a subquery. Copies of the expression share it, and must share
/// one value too. All sites are equal, so that `GROUP BY random()` still matches `SELECT random()`.
package final class CallSite: Hashable {
  package static func == (left: CallSite, right: CallSite) -> Bool { true }
  package func hash(into hasher: inout Hasher) {}
}

extension TypedExpression {
  /// Its site, if it is itself a volatile call or subquery.
  package var volatileSite: ObjectIdentifier? {
    switch self {
    case .nextValue(_, let site): ObjectIdentifier(site)
    case .call(let call) where call.signature.volatility == .volatile: ObjectIdentifier(call.site)
    case .subquery(let subquery) where isVolatile: ObjectIdentifier(subquery.site)
    default: nil
    }
  }

  /// As in PostgreSQL, a function in FROM that names no column runs once, even if its query runs for each row of another.
  /// SQLite keeps the value of such a subquery.
  package var computedOnce: TypedExpression {
    let once = FunctionSignature(
      kind: .function, name: "once", argumentTypes: [type], resultType: type, isStrict: false,
      implementation: .inline("(SELECT $1)"))
    return .call(.init(signature: once, arguments: [self], type: type))
  }

  /// The operands that are computed along with it. Those of aggregates and windows are computed at other times.
  package var ownOperands: [TypedExpression] {
    switch self {
    case .aggregate, .window: []
    default: children
    }
  }

  /// Unlike the property, this also looks into the FROM of all its subqueries.
  package func isVolatile(_ rangeTable: RangeTable) -> Bool {
    isVolatile || hasSubquery && Query(Select(targets: [self])).isVolatile(rangeTable)
  }

  /// The volatile sites in it, from left to right.
  package var volatileSites: [ObjectIdentifier] {
    (volatileSite.map { [$0] } ?? []) + ownOperands.flatMap(\.volatileSites)
  }

  /// The volatile sites that its SQL names more than once.
  package var repeatedSites: [ObjectIdentifier] {
    var (seen, repeated) = (Set<ObjectIdentifier>(), [ObjectIdentifier]())
    func walk(_ part: TypedExpression, isRepeated: Bool) {
      var isRepeated = isRepeated
      if let site = part.volatileSite {
        let isFirst = seen.insert(site).inserted
        if isRepeated || !isFirst, !repeated.contains(site) { repeated.append(site) }
        guard isFirst else { return }
        isRepeated = false
      }
      let operands = part.ownOperands
      guard !operands.isEmpty else { return }
      isRepeated = isRepeated || part.repeatsOperands
      for operand in operands { walk(operand, isRepeated: isRepeated) }
    }
    walk(self, isRepeated: false)
    return repeated
  }

  /// Whether its SQL may compute an operand more than once.
  private var repeatsOperands: Bool {
    switch self {
    case .distinct, .nullIf, .extreme, .quantified, .subquery: return true
    case .call(let call):
      let pieces: [Int?] = call.signature.implementation.pieces(
        arguments: call.arguments.indices.map { $0 }, types: call.argumentTypes, text: { _ in nil })
      let uses = pieces.compactMap { $0 }
      return Set(uses).count < uses.count
    default: return false
    }
  }

  /// The volatile sites that more than one of the expressions has.
  package static func sharedSites(_ expressions: [TypedExpression]) -> Set<ObjectIdentifier> {
    var (seen, shared) = (Set<ObjectIdentifier>(), Set<ObjectIdentifier>())
    for expression in expressions where expression.isVolatile {
      let sites = Set(expression.volatileSites)
      shared.formUnion(seen.intersection(sites))
      seen.formUnion(sites)
    }
    return shared
  }
}

extension RangeTable.SetFunction {
  /// See `TypedExpression.computedOnce`.
  package var computedOnce: Self { isLateral ? self : mapArguments { $0.isVolatile ? $0.computedOnce : $0 } }
}

extension Query {
  /// Whether it or a query in it calls a volatile function.
  package func isVolatile(_ rangeTable: RangeTable) -> Bool {
    var found = false
    let walker = QueryWalker(rangeTable: rangeTable)
    walker.onExpression = { if !found, $0.isVolatile { found = true } }
    walker.walk(self)
    return found
  }
}
