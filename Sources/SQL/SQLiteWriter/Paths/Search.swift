import SQLTree
import SQLTypes

/// How a shard finds the rows of one SELECT's FROM and WHERE. With several plans, it probes them and takes the cheapest.
package struct Search {
  struct Plan {
    /// The tables of the inner join, from the outermost loop; empty if SQLite chooses.
    var paths: [AccessPath]
    /// Conditions that it tests in another form.
    var replaced: [TypedExpression: TypedExpression] = [:]
    /// nil: it is taken if its tests pass.
    var probe: Probe?
    /// The estimate for finding all rows.
    var cost: Double
    /// See `FirstKeys`. The plan then tests only this condition, whose subqueries follow its path.
    var firstKeys: TypedExpression?

    var tests: [TypedExpression] { paths.flatMap(\.tests) }
  }

  /// How a plan's work is measured: see `PathChoice.Path.probe`.
  enum Probe {
    /// A limit to the work of the other probes.
    case fixed(cost: Double)
    /// Trusts the estimate of a scan, unless the tablet has grown far beyond it.
    case scan(IndexedTable, rowCost: Double)
    /// Counts the keys that a path collects.
    case keys(AccessPath, rowCost: Double)
    /// Follows the plan's loops, until the last has found so many rows if it can stop early.
    case loops([Loop], order: SortKey?, wantedRows: TypedExpression?)
  }

  struct Loop {
    var path: AccessPath
    /// What its rows must also meet.
    var filter: [TypedExpression]
    var rowCost: Double
  }

  var join: FlatJoin
  var plans: [Plan]
  /// Further keys for ORDER BY, with which all plans give one order.
  package var tieBreakers: [SortKey] = []
}

/// What a SELECT does with its rows, as far as that favours a plan.
package struct SearchGoal {
  package var order: [SortKey] = []
  /// The number of rows after which it stops, if they come in that order.
  package var wantedRows: TypedExpression?
  /// Whether its result is the same for any order of the rows.
  package var ignoresOrder = false
  /// Whether further keys in ORDER BY would fix the order of the rows.
  package var takesSortKeys = false

  /// See `Select.wantedOrder`; only in MySQL's dialect.
  var wantedOrder: [SortKey] = []

  package init(
    order: [SortKey] = [], wantedRows: TypedExpression? = nil, ignoresOrder: Bool = false, takesSortKeys: Bool = false
  ) {
    (self.order, self.wantedRows, self.ignoresOrder) = (order, wantedRows, ignoresOrder)
    self.takesSortKeys = takesSortKeys
  }

  /// LIMIT + OFFSET, without an overflow.
  static let sumOfCounts = "(min($1, 1 << 60) + min(coalesce($2, 0), 1 << 60))"

  /// For a limit that is known only later.
  package static var someRows: TypedExpression { .constant(.integer(100), .int8) }
}

extension SearchGoal {
  /// - Parameter wantedRows: the reader stops after these, although the query has no LIMIT.
  init(_ select: Select, _ query: Query, wantedRows given: TypedExpression?) {
    let outputs = select.outputs(query)
    guard !select.hasWindows, select.distinct == .no || select.distinct == .all else { return }
    order = query.orderBy
    if select.isGrouped {
      ignoresOrder = outputs.allSatisfy { $0.ignoresOrderOfRows(groupedBy: select.groupBy) }
      // SQLite returns a group before it has read all rows only if it need not sort the groups.
      if order.isEmpty { order = select.groupBy.map { SortKey(expression: $0, isDescending: false, nullsFirst: true) } }
      guard !order.isEmpty, order.map(\.expression) == select.groupBy else {
        order = []
        return
      }
    }
    takesSortKeys = !select.isGrouped && select.distinct == .no && !outputs.contains(where: \.isVolatile)
    wantedRows = given
    guard let limit = query.limit else { return }
    // All pages must get the same plan, unless sort keys give all plans one order.
    let isDecided = takesSortKeys || select.isGrouped || Set(select.targets).isSubset(of: order.map(\.expression))
    let counts = [limit] + (order.isEmpty || !isDecided ? [] : [query.offset].compactMap(\.self))
    wantedRows =
      counts.count == 1 ? limit : .inline(Self.sumOfCounts, counts, .int8)
    if !counts.allSatisfy({ $0.relations.isEmpty && $0.isPushable }) { wantedRows = Self.someRows }
  }
}

extension TypedExpression {
  /// For a value of an aggregated query.
  fileprivate func ignoresOrderOfRows(groupedBy keys: [TypedExpression]) -> Bool {
    if keys.contains(self) { return type.isEqualOnlyToItself && !isVolatile }
    return switch self {
    case .column, .subquery: false
    case .aggregate(let call):
      ["count", "sum", "avg", "min", "max"].contains(call.signature.name) && !call.type.isFoldedText && !isVolatile
    default: children.allSatisfy { $0.ignoresOrderOfRows(groupedBy: keys) }
    }
  }
}

/// A FROM that is an inner join, followed by left joins with single entries.
package struct FlatJoin {
  /// Entries that all plans read first, like the rows of an outer query.
  private var leading: [Int] = []
  private(set) var inner: [Int] = []
  package private(set) var padded: [(relation: Int, condition: TypedExpression?)] = []
  /// Those of WHERE, those of the inner joins, and the equalities that follow from them.
  package private(set) var conjuncts: [TypedExpression]

  package init?(_ select: Select) {
    conjuncts = select.condition?.conjuncts ?? []
    for node in select.from {
      guard add(node) else { return nil }
    }
    guard inner.count > 1 else { return }
    // An index of any table may serve the value that a join passes on.
    let own = Set(select.from.flatMap(\.relations))
    let derived = Self.derived(conjuncts) { $0.relations.isDisjoint(with: own) && $0.isPushable }
    conjuncts += derived.filter { !conjuncts.contains($0) }.withoutRepeats
  }

  private mutating func add(_ node: FromNode) -> Bool {
    switch node {
    case .relation(let id): inner.append(id)
    case .join(.inner, let left, let right, let condition):
      guard add(left), add(right) else { return false }
      conjuncts += condition?.conjuncts ?? []
    case .join(.left, let left, .relation(let id), let condition):
      guard add(left) else { return false }
      padded.append((id, condition))
    default: return false
    }
    return true
  }

  func adding(_ more: [TypedExpression]) -> FlatJoin {
    var join = self
    join.conjuncts += more
    return join
  }

  /// Takes these entries out of `inner`.
  mutating func readFirst(_ ids: Set<Int>) {
    leading += inner.filter(ids.contains)
    inner.removeAll(where: ids.contains)
  }

  /// The join with these inner tables before the others, without `conjuncts`.
  func node(_ order: [Int]) -> FromNode {
    let joined = FromNode(joining: leading + order + inner.filter { !order.contains($0) }, left: [:])
    return padded.reduce(joined) { .join(.left, $0, .relation($1.relation), condition: $1.condition) }
  }
}

extension FlatJoin {
  /// `a = b` and `a = 5` imply `b = 5`.
  ///
  /// - Parameter isValue: whether an expression is the same for all rows.
  package static func derived(_ conjuncts: [TypedExpression], isValue: (TypedExpression) -> Bool) -> [TypedExpression] {
    var equalities: [(TypedExpression, TypedExpression)] = []
    var constants: [(TypedExpression, TypedExpression.Call, Int)] = []
    for case .call(let call) in conjuncts where call.signature.name == "=" && call.arguments.count == 2 {
      let (left, right) = (call.arguments[0], call.arguments[1])
      guard left.type.base == right.type.base else { continue }
      if case .column = left, isValue(right) {
        constants.append((left, call, 0))
      } else if case .column = right, isValue(left) {
        constants.append((right, call, 1))
      } else if case .column = left, case .column = right {
        equalities.append((left, right))
      }
    }
    var result: [TypedExpression] = []
    for (column, call, place) in constants {
      var known = [column]
      var index = 0
      while index < known.count {
        for (left, right) in equalities {
          if left == known[index], !known.contains(right) { known.append(right) }
          if right == known[index], !known.contains(left) { known.append(left) }
        }
        index += 1
      }
      for other in known.dropFirst() {
        var copy = call
        copy.arguments[place] = other
        result.append(.call(copy))
      }
    }
    return result
  }
}
