import SQLTree
import SQLTypes

/// Conditions that all relevant rows of a table satisfy: its tablets may filter by them.
struct PredicateCollector {
  let rangeTable: RangeTable
  private(set) var predicates: [Int: [TypedExpression]] = [:]
  /// All conjuncts of WHERE and ON.
  private(set) var filters: [Filter] = []
  struct Filter {
    var condition: TypedExpression
    /// The relations whose rows can be left out if it is not true for them.
    var relations: Set<Int>
  }
  /// Columns of the system catalog that equal one of another relation of it.
  private(set) var links: [Link] = []
  struct Link {
    var relation: Int
    var column: Int
    var source: Int
    var sourceColumn: Int
  }

  private let rules: Set<Rule>
  /// For each of `predicates`, the number of subqueries that it was passed into; 0 if it cannot fail.
  private var depths: [Int: [Int]] = [:]
  /// Entries of WITH that are named once.
  private var commonTables: [Int: CommonTableQuery] = [:]
  /// Relations of several SELECTs, as grouping sets have them. What holds for one of these need not hold for the others.
  private(set) var shared: Set<Int> = []

  init(rangeTable: RangeTable, query: Query, rules: Set<Rule>) {
    (self.rangeTable, self.rules) = (rangeTable, rules)
    var (selects, tables, uses) = ([Select](), [CommonTableQuery](), [Int: Int]())
    var (seen, hasRepeats) = (Set<Int>(), false)
    let walker = QueryWalker(rangeTable: rangeTable)
    walker.onQuery = {
      tables += $0.commonTables
      if case .select(let select) = $0.body { selects.append(select) }
    }
    walker.onRelation = { id in
      if !seen.insert(id).inserted { hasRepeats = true }
      if case .commonTable(let common) = rangeTable[id].source { uses[common, default: 0] += 1 }
    }
    walker.walk(query)
    if hasRepeats {
      shared = query.sharedRelations(rangeTable)
      selects = selects.map { Select(targets: [], from: $0.from, condition: $0.condition) }.withoutRepeats
    }
    for table in tables where uses[table.id] == 1 && !table.isRecursive { commonTables[table.id] = table }
    for select in selects { collect(select) }
  }

  /// What pruning and global indexes can use: `predicates`, and conditions with subqueries that read no table, which are
  /// not passed on to shards.
  func keyConditions(of id: Int) -> [TypedExpression] {
    var conditions = predicates[id] ?? []
    for filter in filters where filter.condition.hasSubquery && filter.relations.contains(id) {
      let readsTables = filter.condition.contains { part in
        guard case .subquery(let subquery) = part else { return false }
        return if case .values = subquery.query.body { false } else { !subquery.query.hasOnlyTargets }
      }
      if !readsTables, filter.condition.relations == [id] { conditions.append(filter.condition) }
    }
    return conditions
  }

  private mutating func collect(_ select: Select) {
    var inner = select.condition?.conjuncts ?? []
    for node in select.from { collect(node, isInner: true, &inner) }
    filter(select.from, by: inner + FlatJoin.derived(inner) { $0.planParameter != nil })
  }

  private mutating func filter(_ from: [FromNode], by conjuncts: [TypedExpression]) {
    let relations = from.filterable
    for conjunct in conjuncts {
      filters.append(Filter(condition: conjunct, relations: relations))
      push(conjunct, to: relations, depth: 0)
    }
  }

  /// Join conditions: those of inner joins count like WHERE, those of outer joins only for the nullable side.
  private mutating func collect(_ node: FromNode, isInner: Bool, _ conjuncts: inout [TypedExpression]) {
    guard case .join(let kind, let left, let right, let condition) = node else { return }
    let items = condition?.conjuncts ?? []
    switch kind {
    case .inner:
      if isInner {
        conjuncts += items
      } else {
        filter([node], by: items)
      }
      collect(left, isInner: isInner, &conjuncts)
      collect(right, isInner: isInner, &conjuncts)
    case .left:
      filter([right], by: items)
      collect(left, isInner: isInner, &conjuncts)
      collect(right, isInner: false, &conjuncts)
    case .right:
      filter([left], by: items)
      collect(left, isInner: false, &conjuncts)
      collect(right, isInner: isInner, &conjuncts)
    case .full:
      collect(left, isInner: false, &conjuncts)
      collect(right, isInner: false, &conjuncts)
    }
  }

  private mutating func link(_ conjunct: TypedExpression, _ relations: Set<Int>) {
    guard case .call(let call) = conjunct, call.signature.name == "=", call.arguments.count == 2,
      case .column(let left, let leftColumn, _) = call.arguments[0].unwrapped,
      case .column(let right, let rightColumn, _) = call.arguments[1].unwrapped, left != right,
      case .virtual = rangeTable[left].source, case .virtual = rangeTable[right].source
    else { return }
    if relations.contains(left) {
      links.append(Link(relation: left, column: leftColumn, source: right, sourceColumn: rightColumn))
    }
    if relations.contains(right) {
      links.append(Link(relation: right, column: rightColumn, source: left, sourceColumn: leftColumn))
    }
  }

  private mutating func push(_ conjunct: TypedExpression, to relations: Set<Int>, depth: Int) {
    link(conjunct, relations)
    guard rules.contains(.pushConditions) else { return }
    let named = conjunct.relations
    if named.count > 1, case .or(let branches) = conjunct, rules.contains(.implyFromOr) {
      for id in named.intersection(relations).sorted() {
        let own = branches.compactMap {
          TypedExpression.all($0.conjuncts.filter { $0.relations == [id] && $0.isPushable })
        }
        if own.count == branches.count { push(.or(own), to: relations, depth: depth) }
      }
    }
    guard named.count == 1, let id = named.first, relations.contains(id), conjunct.isPushable else { return }
    push(conjunct, on: id, depth: depth)
  }

  private mutating func push(_ conjunct: TypedExpression, on id: Int, depth: Int) {
    switch rangeTable[id].source {
    case .table, .virtual:
      // A view's own conditions come first: an outer one, such as a cast, may fail on the rows that they exclude.
      let depth = conjunct.cannotFail ? 0 : depth
      let place = depths[id, default: []].prefix { $0 <= depth }.count
      depths[id, default: []].insert(depth, at: place)
      predicates[id, default: []].insert(conjunct, at: place)
    case .subquery(let sets)
    where rangeTable[id].name == GroupingSets.name && !shared.contains(id) && !sets.sharedRelations(rangeTable).isEmpty:
      guard let rest = DropBranches.remaining(sets, as: id, where: conjunct),
        let set = Self.set(of: rest, groupedBy: conjunct, id)
      else { return }
      push(conjunct.substituting(id, set.targets), to: set.from.filterable, depth: depth + 1)
    case .subquery(let query): push(conjunct, on: id, into: query, depth: depth + 1)
    case .commonTable(let common):
      if let table = commonTables[common], !table.query.isVolatile(rangeTable), !table.isMaterialized {
        push(conjunct, on: id, into: table.query, depth: depth + 1)
      }
    default: return
    }
  }

  /// One of the grouping sets, if the condition names only keys that all of them have.
  private static func set(of sets: Query, groupedBy condition: TypedExpression, _ id: Int) -> Select? {
    if case .setOperation(_, _, let left, let right) = sets.body {
      return set(of: right, groupedBy: condition, id) == nil ? nil : set(of: left, groupedBy: condition, id)
    }
    guard case .select(let select) = sets.body else { return nil }
    let namesOthers = condition.contains(intoQueries: false) {
      guard case .column(id, let index, let type) = $0 else { return false }
      return !type.isEqualOnlyToItself || !select.groupBy.contains(select.targets[index])
    }
    return namesOthers ? nil : select
  }

  /// Whether it compares a column with values, by the rule that also groups that column.
  private static func isEquality(_ condition: TypedExpression) -> Bool {
    switch condition {
    case .call(let call) where call.signature.isNativeEquality: break
    case .inList: break
    default: return false
    }
    let operands = condition.children
    guard case .column(_, _, let type) = operands[0].unwrapped else { return false }
    return operands.allSatisfy { type.comparesLike($0.type) } && operands.dropFirst().allSatisfy(\.relations.isEmpty)
  }

  /// Passes a condition on the columns of a view or subquery to its tables.
  private mutating func push(_ conjunct: TypedExpression, on id: Int, into query: Query, depth: Int) {
    guard query.limit == nil, query.offset == nil else { return }
    var columns: Set<Int> = []
    conjunct.visit { if case .column(_, let index, _) = $0 { columns.insert(index) } }
    // Of equal values only one is kept, and the condition might tell them apart.
    let mayMerge = columns.allSatisfy { $0 < query.columns.count && query.columns[$0].type.isEqualOnlyToItself }
    switch query.body {
    case .select(let select):
      // A test of constants, such as the tag of a union's branch, keeps all rows or none.
      if columns.allSatisfy({
        $0 < select.targets.count && select.targets[$0].planParameter != nil
          && select.targets[$0].type == rangeTable[id].columns[$0].type
      }),
        conjunct.cannotFail, shared.isDisjoint(with: query.ownRelations)
      {
        for own in select.from.filterable.sorted() {
          if case .virtual = rangeTable[own].source { continue }
          push(conjunct.substituting(id, select.targets), on: own, depth: depth)
        }
        return
      }
      var keys = select.isGrouped ? select.groupBy : select.targets
      if case .on(let distinct) = select.distinct { keys = keys.filter(distinct.contains) }
      if select.hasWindows {
        for window in query.ownExpressions.flatMap(\.windows) { keys = keys.filter(window.partitionBy.contains) }
      }
      let isPlain = !select.isGrouped && select.distinct == .no && !select.hasWindows
      guard isPlain || mayMerge && columns.allSatisfy({ keys.contains(select.targets[$0]) }),
        shared.contains(id) && isPlain || shared.isDisjoint(with: query.ownRelations)
      else { return }
      push(conjunct.substituting(id, select.targets), to: select.from.filterable, depth: depth)
    case .setOperation(let operation, let isAll, let left, let right)
    where operation == .union && isAll || mayMerge || Self.isEquality(conjunct):
      for part in [left, right] where columns.allSatisfy({ part.columns[$0].type == query.columns[$0].type }) {
        push(conjunct, on: id, into: part, depth: depth)
      }
    default: return
    }
  }
}

extension Query {
  /// See `PredicateCollector.shared`. The relations within a subquery with LIMIT do not count: no reader changes its rows.
  func sharedRelations(_ rangeTable: RangeTable) -> Set<Int> {
    let walker = QueryWalker(rangeTable: rangeTable)
    var uses: [Int: Int] = [:]
    walker.onRelation = { uses[$0, default: 0] += 1 }
    walker.walk(self)
    var shared = Set(uses.filter { $0.value > 1 }.keys)
    for id in shared {
      guard case .subquery(let source) = rangeTable[id].source, source.limit != nil, !source.isVolatile(rangeTable),
        QueryWalker.outerRelations(of: source, rangeTable).isEmpty
      else { continue }
      walker.onRelation = { if uses[$0] == uses[id] { shared.remove($0) } }
      walker.walk(source)
    }
    return shared
  }
}
