import SQLTypes

/// `min` and `max` of indexed values become the first rows of their indexes, each in a subquery of its own.
struct ProbeExtremes: RewriteRule {
  static let settings: [Rule] = [.probeExtremes]
  /// Each subquery may read the whole table if it must filter its rows.
  private static let maximumFiltered = 4
  /// The aggregates that compare values as their indexes do.
  private static let implementations: [FunctionImplementation] = ["min", "max"].flatMap {
    [.inline("\($0)($1)"), .sqlite($0), .sqlite("pg_\($0)_numeric"), .sqlite("pg_\($0)_interval")]
  }

  private static func comparesLikeIndex(_ signature: FunctionSignature) -> Bool {
    implementations.contains(signature.implementation)
      || ["min", "max"].contains(signature.name) && signature.language != nil
  }

  private let rewriter: Rewriter
  private var rangeTable: RangeTable { rewriter.rangeTable }

  init(_ context: RuleContext) { rewriter = context.rewriter }

  func apply(to query: Query) -> Query? {
    guard case .select(let select) = query.body, select.hasAggregates, select.groupBy.isEmpty, !select.hasWindows,
      select.from.count == 1, case .relation(let id) = select.from[0],
      case let calls = select.outputs(query).flatMap(\.aggregates).withoutRepeats, !calls.isEmpty,
      calls.allSatisfy({ Self.comparesLikeIndex($0.signature) && $0.filter == nil }),
      !select.outputs(query).contains(where: \.hasSubquery), !query.isVolatile(rangeTable),
      QueryWalker.outerRelations(of: query, rangeTable).isEmpty,
      let known = rewriter.paths(of: id, where: select.condition?.conjuncts ?? [])
    else { return nil }
    let (table, conjuncts) = (known.table, known.conjuncts)
    var probes: [TypedExpression: TypedExpression] = [:]
    for call in calls {
      let (value, isGreatest) = (call.arguments[0], call.signature.name == "max")
      let key = SortKey(
        expression: value, isDescending: isGreatest, nullsFirst: !isGreatest, language: call.signature.language)
      let isOrdered = known.paths(before: [], order: [key]).contains {
        $0.order != nil && (calls.count <= Self.maximumFiltered || $0.sources.count == conjuncts.count)
      }
      // Which of equal texts is returned depends on the order of the rows.
      guard isOrdered, !value.type.isFoldedText else { return nil }
      let isNeverNull = table.estimates.column(value).map { rangeTable[id].columns[$0].isNotNull } == true
      let condition = TypedExpression.all(conjuncts + (isNeverNull ? [] : [.isNull(value, isNegated: true)]))
      var first = Query(Select(targets: [value], from: select.from, condition: condition))
      (first.orderBy, first.limit) = ([key], .constant(.integer(1), .int8))
      probes[.aggregate(call)] = .subquery(TypedSubquery(kind: .scalar, query: first))
    }
    var result = query.with(
      Select(
        distinct: select.distinct, targets: select.targets.map { $0.replacing(probes) },
        condition: select.having?.replacing(probes)))
    result.orderBy = []
    // MySQL's dialect allows columns outside of aggregates.
    return result.ownExpressions.allSatisfy({ $0.freeRelations(rangeTable).isEmpty }) ? result : nil
  }
}
