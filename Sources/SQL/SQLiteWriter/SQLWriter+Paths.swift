import SQLTypes
import TabletSQL

// Writes a `Search`: the order of the tables, their indexes, and the choice that is left to the shard.
extension SQLWriter {
  /// How the SELECT finds its rows; nil if SQLite chooses.
  package mutating func plannedSearch(_ select: Select, of query: Query) -> Search? {
    let (wanted, isOperand) = (wantedRows.take(), exchange(&isOperand, with: false))
    guard paths != nil else { return nil }
    var goal = SearchGoal(select, query, wantedRows: wanted)
    if isOperand { goal.takesSortKeys = false }
    if rangeTable.keepsScanOrder { goal.wantedOrder = select.wantedOrder(in: query) }
    if let fixedPath { return FlatJoin(select).map { Search(join: $0, plans: [.init(paths: [fixedPath], cost: 0)]) } }
    var search = plannedSearch(select, goal, mayBeMerged: isInSource && query.plainBranches != nil)
    if select.collectsFirstKeys, let found = search, found.join.inner.count == 1,
      let table = paths?.paths(of: found.join.inner[0], where: found.join.conjuncts, self),
      let keys = FirstKeys(of: query, table)
    {
      search?.plans = found.plans.flatMap(keys.plans)
    }
    return search
  }

  /// - Parameter mayBeMerged: SQLite may make it a part of a join, for which another index may be the best.
  package mutating func plannedSearch(_ select: Select, _ goal: SearchGoal, mayBeMerged: Bool = false) -> Search? {
    // So it may with the keys of another input.
    guard let paths, place == .storage, !select.from.isEmpty,
      narrowedRelation.map(select.from.flatMap(\.relations).contains) != true
    else { return nil }
    return (mayBeMerged ? nil : paths.search(select, goal, self)) ?? paths.joinByKeyTable(select, self)
  }

  /// The tables and WHERE.
  ///
  /// - Parameter between: SET of an UPDATE.
  package mutating func rows(_ search: Search, between: SQLText = "") throws(SQLError) -> SQLText {
    let plans = search.plans
    if plans.count == 1, plans[0].tests.isEmpty {
      let (tables, lookup, conditions) = try text(of: plans[0], search.join, varying: search.join.conjuncts)
      return tables + between + (conditions.isEmpty ? "" : " WHERE " + lookup + conditions.joined(separator: " AND "))
    }
    let varying = search.join.conjuncts.filter { conjunct in
      // See `rely`. Within a choice, a subquery could have none of its own.
      plans.contains {
        $0.firstKeys != nil || $0.replaced[conjunct] != nil
          || !conjunct.hasSubquery && $0.paths.contains(where: \.searchesKeyTable)
      }
    }
    func head(_ plan: Search.Plan, _ writer: inout SQLWriter) throws(SQLError) -> SQLText {
      let (tables, lookup, conditions) = try writer.text(of: plan, search.join, varying: varying)
      return tables + between + " WHERE " + lookup + conditions.eachWithAnd
    }
    let choice = try self.choice { (writer) throws(SQLError) in
      var paths: [SQLText.Path] = []
      for plan in plans {
        let probe = try plan.probe.map { probe throws(SQLError) in try probe.sql(&writer) } ?? ""
        paths.append((try writer.test(plan.tests), probe, try head(plan, &writer)))
      }
      return (try head(Search.Plan(paths: [], cost: 0), &writer), paths)
    }
    let shared = try list(conjuncts: search.join.conjuncts.filter { !varying.contains($0) })
    return choice + (shared.isEmpty ? "1" : shared.joined(separator: " AND "))
  }

  /// Where SQLite chooses the index: conditions that let it, each followed by AND.
  mutating func implied(by conjuncts: [TypedExpression]) throws(SQLError) -> SQLText {
    var text: SQLText = ""
    for (conditions, tests) in paths?.implied(by: conjuncts, self) ?? [] where tests.isEmpty || offersChoices {
      text += try onlyIf(tests) { (writer) throws(SQLError) in try writer.list(conditions).eachWithAnd }
    }
    return text
  }

  /// SQL that the shard leaves out unless the parameters pass the tests.
  mutating func onlyIf(_ tests: [TypedExpression], _ write: (inout SQLWriter) throws(SQLError) -> SQLText)
    throws(SQLError) -> SQLText
  {
    guard !tests.isEmpty else { return try write(&self) }
    return try choice { (writer) throws(SQLError) in
      let path: SQLText.Path = (try writer.test(tests), "", try write(&writer))
      return ("", [path])
    }
  }

  /// Choices do not nest, and their queries run by themselves, without the statement's WITH.
  private mutating func choice(_ write: (inout SQLWriter) throws(SQLError) -> (SQLText, [SQLText.Path]))
    throws(SQLError)
    -> SQLText
  {
    let outer = (offersChoices, hoisted)
    (offersChoices, hoisted) = (false, nil)
    defer { (offersChoices, hoisted) = outer }
    let (standard, paths) = try write(&self)
    return SQLText(standard: standard, paths: paths)
  }

  /// A long list becomes one balanced tree.
  private mutating func list(conjuncts: [TypedExpression]) throws(SQLError) -> [SQLText] {
    // MySQL tests from left to right, which its warnings show.
    let sorted = rangeTable.keepsScanOrder ? conjuncts : conjuncts.cheapestFirst
    return try list(sorted.count > 100 ? [.and(sorted)] : sorted)
  }

  /// - Parameter varying: the query's conditions that are written here.
  /// - Returns: the lookups of collected keys, each with the AND that follows it.
  private mutating func text(of plan: Search.Plan, _ join: FlatJoin, varying: [TypedExpression]) throws(SQLError)
    -> (tables: SQLText, lookup: SQLText, conditions: [SQLText])
  {
    guard !plan.paths.isEmpty else {
      return (try from(join.node(join.inner), isNested: false), "", varying.isEmpty ? [] : [try filter(all: varying)])
    }
    if let keys = plan.firstKeys {
      fixedPath = plan.paths[0]
      fixedPath?.tests = []
      defer { fixedPath = nil }
      return (tablet(plan.paths[0].relation, .rowKey), "", [try expression(keys)])
    }
    let outer = (indexNames, replacements)
    defer { (indexNames, replacements) = outer }
    for path in plan.paths { indexNames[path.relation] = path.index }
    let tables = try from(join.node(plan.paths.map(\.relation)), isNested: false, isOrdered: true)
    indexNames = outer.0
    var conditions = try list(plan.paths.flatMap(\.implied).filter { !join.conjuncts.contains($0) })
    var lookup: SQLText = ""
    for path in plan.paths where path.rowKeys != nil { lookup += try self.lookup(path) }
    for path in plan.paths { try rely(on: path, among: join.conjuncts) }
    conditions += try list(conjuncts: varying.map { plan.replaced[$0] ?? $0 })
    return (tables, lookup, conditions)
  }

  /// A table of a tablet in FROM, UPDATE or DELETE.
  package func tablet(_ id: Int, _ index: IndexName?) -> SQLText {
    let slot = tables[id]?.slot ?? 0
    let alias: SQLText = tables[id] == .written(slot) ? "" : " AS r\(id)"
    return SQLText(slot: .table(slot)) + alias + (index.map { SQLText(slot: .index(slot, $0)) } ?? "")
  }

  /// What stands before the names of its columns.
  func qualifier(_ id: Int) -> SQLText {
    if case .written(let slot)? = tables[id] { SQLText(slot: .table(slot)) } else { "r\(id)" }
  }

  private mutating func test(_ tests: [TypedExpression]) throws(SQLError) -> SQLText {
    tests.isEmpty ? "" : "SELECT 1 WHERE \(try list(conjuncts: tests).joined(separator: " AND "))"
  }
}

extension [SQLText] {
  fileprivate var eachWithAnd: SQLText { reduce("") { $0 + $1 + " AND " } }
}

extension [TypedExpression] {
  /// Conjuncts with those first that cost little and cannot fail. SQLite tests them in the order in which they are written.
  var cheapestFirst: [TypedExpression] {
    guard count > 1, !contains(where: \.isVolatile) else { return self }
    return filter(\.cannotFail) + filter { !$0.cannotFail }
  }
}
