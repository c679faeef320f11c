import Metadata
import SQLTypes

extension RelationAccess {
  /// Tablets that may hold matching rows, given the values of $1, $2 …
  package func remaining(_ parameters: [StoredValue]) -> [TabletTarget] {
    guard let pruning else { return tablets }
    return pruning.leaves(parameters: parameters).map { tablets[$0] }
  }
}

extension SQLTemplate {
  /// The fragment for these tablets, which are on one shard.
  func fragment(
    _ tablets: [TabletTarget], _ values: [StoredValue], isWrite: Bool = false, isKeyed: Bool = false
  ) -> Fragment {
    var fragment = Fragment(
      shardID: tablets.first?.shardID ?? ShardID(rawValue: 0), tablets: tablets, sql: sql(tablets),
      parameters: parameters.map { $0.bound(values) }, columnCount: columnCount, isWrite: isWrite,
      isKeyed: isKeyed)
    (fragment.counting, fragment.entryEffect, fragment.keyParameters) = (counting, entryEffect, keyParameters)
    fragment.readsClock = readsClock
    return fragment
  }
}

extension PlanParameter {
  /// The same with $n replaced by its value, also inside expressions.
  package func bound(_ values: [StoredValue]) -> PlanParameter {
    switch self {
    case .constant, .nextValue: return self
    case .mysqlCall(let name, let arguments): return .mysqlCall(name, arguments.map { $0.bound(values) })
    case .parameter(let number): return .constant(Self.value(number, values))
    case .expression(var expression):
      guard !expression.parameters.isEmpty else { return self }
      expression.parameters = expression.parameters.map { $0.bound(values) }
      return .expression(expression)
    }
  }
}

extension PlanParameter {
  /// The value of $n; NULL if there is none.
  fileprivate static func value(_ number: Int, _ values: [StoredValue]) -> StoredValue {
    number >= 1 && number <= values.count ? values[number - 1] : .null
  }
}

extension QueryPlan {
  /// The fragments to send for these values of $1, $2 …
  ///
  /// - Parameter route: where to read a tablet, if not on its present shard.
  package func bind(
    _ parameters: [StoredValue], reading choice: CopyChoice = .nearest(0),
    route: ((TabletTarget) -> TabletTarget)? = nil
  ) -> BoundQuery {
    let tablets = BoundTablets(relations, parameters, choice, route)
    if let pushdown, let all = tablets.onOneShard { return .pushdown(locking(pushdown.fragment(all, parameters))) }
    for plan in distributed {
      if let bound = bind(plan, tablets) { return bound }
    }
    preconditionFailure("the last plan needs no tablets together")
  }

  private func bind(_ plan: DistributedPlan, _ tablets: BoundTablets) -> BoundQuery? {
    let parameters = tablets.parameters
    switch plan {
    case .merge(var plan):
      guard let places = tablets.places(plan.placement) else { return nil }
      (plan.limit, plan.offset) = (plan.limit?.bound(parameters), plan.offset?.bound(parameters))
      plan.probes = plan.placement.drivers.flatMap { relations[$0].probes(parameters) }
      return .merge(places.map { locking(plan.template.fragment($0, parameters)) }, plan)
    case .local(let plan):
      let inputs = plan.inputs.compactMap { $0.bind(tablets) }
      guard inputs.count == plan.inputs.count else { return nil }
      return .local(
        inputs, sql: plan.sql, parameters: plan.parameters.map { $0.bound(parameters) },
        lookups: plan.lookups.flatMap { BoundLookups($0, tablets) },
        fallback: plan.computesUnreadRows ? distributed.last.flatMap { bind($0, tablets) } : nil)
    }
  }

  private func locking(_ fragment: Fragment) -> Fragment {
    guard let rowLocks else { return fragment }
    var fragment = fragment
    fragment.lockWait = rowLocks.wait
    fragment.rowLocks = rowLocks.targets.map {
      RowLock(tablet: $0.relation, strength: $0.strength, keyColumns: $0.keyColumns)
    }
    return fragment
  }
}

extension LocalInput {
  func bind(_ tablets: BoundTablets) -> BoundInput? {
    let parameters = tablets.parameters
    var bound = BoundInput(
      table: table, createSQL: createSQL, columnCount: columnCount, source: .fragments([]),
      narrowing: narrowing.bound(parameters), estimate: estimate, orderSQL: orderSQL, searchesRanges: searchesRanges)
    switch source {
    case .tablets(let placement, let template):
      guard let places = tablets.places(placement) else { return nil }
      bound.source = .fragments(places.map { template.fragment($0, parameters) })
      bound.origin = (placement, template, parameters)
      bound.searches = placement.drivers.flatMap { tablets.relations[$0].searches }
    case .virtual(let relation, let columns, let key):
      bound.source = .virtual(relation, columns: columns, key: key?.bound(parameters))
    }
    return bound
  }
}

extension [MergeKey] {
  /// Whether the left row sorts before the right one; used to merge the fragments' sorted rows.
  package func isOrderedBefore(_ left: [StoredValue], _ right: [StoredValue], by languages: LanguageOrder) -> Bool {
    for key in self {
      let (a, b) = (left[key.column], right[key.column])
      if a.isNull || b.isNull {
        if a.isNull && b.isNull { continue }
        return a.isNull == key.nullsFirst
      }
      let comparison =
        if let language = key.language, case .text(let a) = a, case .text(let b) = b {
          languages(a, b, language)
        } else { KeyOrder.compare(a, b, by: key.comparison) }
      if comparison != 0 { return (comparison < 0) != key.isDescending }
    }
    return false
  }
}

extension ModifyPlan {
  /// One fragment per tablet that remains after pruning.
  package func bind(_ parameters: [StoredValue]) -> [Fragment] {
    relation.remaining(parameters).map { template.fragment([$0], parameters, isWrite: true, isKeyed: isKeyed) }
  }
}

extension InsertPlan {
  /// For a caller that takes the keys from its rows, so that tablets return nothing. nil with RETURNING, or unless `givesReferences`.
  package var withoutChecks: InsertPlan? {
    guard let partsWithoutChecks else { return nil }
    var plan = self
    (plan.template.parts, plan.template.columnCount, plan.checks) = (partsWithoutChecks, 0, nil)
    return plan
  }

  /// Routes complete rows to their tablets; fragments in partition order. Throws 23514 if no partition accepts a row.
  package func route(_ rows: [[StoredValue]], parameters: [StoredValue], guests: [Int: Int] = [:]) throws(SQLError)
    -> [RoutedRows]
  {
    var byLeaf: [Int: [Int]] = [:]
    if router.tree.root.leaf != nil, guests.isEmpty, let first = rows.first {
      byLeaf[try router.leaf(for: first)] = Array(rows.indices)
    } else {
      for (index, row) in rows.enumerated() {
        let home = try router.leaf(for: row)
        byLeaf[guests[index] ?? home, default: []].append(index)
      }
    }
    return byLeaf.keys.sorted().flatMap { leaf in
      template.fragment([router.tree.leaves[leaf]], parameters, isWrite: true, isKeyed: true).forAllCopies.map {
        RoutedRows(fragment: $0, rows: byLeaf[leaf] ?? [])
      }
    }
  }
}

extension MergeKey {
  package init(column: Int, type: SQLType, isDescending: Bool, nullsFirst: Bool) {
    let named: [String?: KeyOrder.Comparison] = [
      "PG_NUMERIC": .numeric, "PG_CITEXT": .lowercase, "NOCASE": .lowercaseASCII,
    ]
    self.init(
      column: column, isDescending: isDescending, nullsFirst: nullsFirst,
      comparison: named[type.sqliteCollation] ?? type.folding.map { .folded($0) }
        ?? (type.keepsBlanks ? .trimmed : .stored))
  }
}
