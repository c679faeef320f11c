import Metadata
import SQLTree
import SQLTypes

/// Plans a statement that has INSERT, UPDATE, DELETE or a locking query in WITH, as parts and a main plan.
///
/// All parts must see the rows from before the statement. So queries that need no rows of a write come first, and `EarlierRows`
/// takes care of what the later ones read of changed tables.
struct PartsPlanner {
  /// A late part by its title, which is the same in each pass, or the main plan (nil).
  private typealias Step = (title: String?, statement: AnalyzedStatement)

  private static let readTitle = "Rows before the writes"

  /// The order in which they run; nil: as they are written.
  private let order: [Step]?
  /// The order in which PostgreSQL runs them, once `plan` has found it.
  private var wantedOrder: [Step] = []
  private var planner: Planner
  private let text: String
  private var parameterTypes: [SQLType]
  /// The tables that one write changes, and another one then searches: see `RowwisePlan.tracksRows`.
  private let tracked: Set<ObjectID>
  private var (early, late) = ([StatementPart](), [StatementPart]())
  /// The parts whose rows each part reads.
  private var inputs: [String: Set<String>] = [:]
  private var dependencies = PlanDependencies()

  static func plan(_ statement: Statement, by planner: Planner, text: String, parameterTypes: [SQLType])
    throws(SQLError) -> AnalyzedStatement
  {
    func pass(_ planner: Planner, _ order: [Step]?, tracked: Set<ObjectID> = []) -> PartsPlanner {
      PartsPlanner(planner: planner, text: text, parameterTypes: parameterTypes, order: order, tracked: tracked)
    }
    func complete(_ analyzed: AnalyzedStatement, _ order: [Step]?) throws(SQLError) -> AnalyzedStatement {
      let tracked = searchedAfterChange(order?.flatMap(\.statement.writes) ?? analyzed.writes, planner.image)
      guard !tracked.isEmpty || analyzed.searchesInParts else { return analyzed }
      var planner = planner
      planner.searchesBeforeWriting = analyzed.searchesInParts
      var last = pass(planner, order, tracked: tracked)
      return try last.plan(statement)
    }
    var first = pass(planner, nil)
    let analyzed = try first.plan(statement)
    guard first.wantedOrder.last?.title != nil else { return try complete(analyzed, nil) }
    let mayReuseKeys = first.insertsBeforeDeleting(statement)
    if mayReuseKeys, !first.dependsOnOrder(statement) { return try complete(analyzed, nil) }
    var second = pass(planner, first.wantedOrder)
    do {
      let wanted = try complete(second.plan(statement), first.wantedOrder)
      return mayReuseKeys ? wanted.with(.fallback(try complete(analyzed, nil))) : wanted
    } catch {
      // Locks may rule out PostgreSQL's order.
      guard error.sqlState == .featureNotSupported else { throw error }
      return try complete(analyzed, nil).with(first.dependsOnOrder(statement) ? .inUse : nil)
    }
  }

  private init(planner: Planner, text: String, parameterTypes: [SQLType], order: [Step]?, tracked: Set<ObjectID>) {
    (self.planner, self.text, self.parameterTypes) = (planner, text, parameterTypes)
    (self.order, self.tracked) = (order, tracked)
  }

  private static func searchedAfterChange(_ writes: [PlannedWrite], _ image: Image) -> Set<ObjectID> {
    var tables: Set<ObjectID> = []
    for (place, write) in writes.enumerated() where write.events != .insert {
      let shared = write.affectedTables(in: image)
      for earlier in writes[..<place] where earlier.events != .delete && shared.contains(earlier.table) {
        tables.formUnion([earlier.table, write.table])
      }
    }
    return tables
  }

  private mutating func plan(_ statement: Statement) throws(SQLError) -> AnalyzedStatement {
    var main = statement
    if let with = statement.with { main.with = try replacingParts(of: with) }
    let (analyzed, read) = try add(main, title: nil)
    if let index = parameterTypes.firstIndex(where: { $0.oid == SQLType.unknown.oid }) {
      throw .untypedParameter(at: index)
    }
    // As in PostgreSQL, a query runs only if its rows are read.
    var (needed, parts) = (read, [StatementPart]())
    for part in (early + late).reversed() where needed.contains(part.name) || !part.statement.writes.isEmpty {
      needed.formUnion(inputs[part.name] ?? [])
      parts.insert(part, at: 0)
    }
    let (before, after) = lateParts(aroundReaderOf: read)
    let step = { (part: StatementPart) -> Step in (part.title, part.statement) }
    wantedOrder = before.map(step) + [(nil, analyzed)] + after.map(step)
    if order != nil { parts = early.filter { needed.contains($0.name) } + before + after }
    for place in parts.indices {
      guard let query = parts[place].statement.plan.source, let locks = query.rowLocks, locks.wait == .skipLocked,
        let table = planner.image.tables[query.relations[locks.targets[0].relation].tableID]
      else { continue }
      parts[place].locksAllTargets = LockedKeys.restrictWrites(of: statement, to: table, in: planner.image)
    }
    return analyzed.following(parts, parameterTypes: parameterTypes, dependencies: dependencies)
  }

  /// Whether the written order may give another result than PostgreSQL's order does if it succeeds.
  private func dependsOnOrder(_ statement: Statement) -> Bool {
    let steps = wantedOrder.filter { $0.title != Self.readTitle }.map { step in
      (
        place: late.firstIndex { $0.title == step.title } ?? late.count,
        effects: PartEffects(step.statement, planner.image)
      )
    }
    return steps.enumerated().contains { index, step in
      steps[index...].contains {
        $0.place < step.place
          && step.effects.mustPrecede($0.effects, failsOnConflict: step.place == late.count && statement.isPlainInsert)
      }
    }
  }

  /// Whether PostgreSQL's order would insert into a table before a part deletes from it. A key that is used again would fail then.
  private func insertsBeforeDeleting(_ statement: Statement) -> Bool {
    guard statement.isPlainInsert else { return false }
    let inserted = wantedOrder.filter { $0.title == nil }.flatMap(\.statement.writes).map(\.table)
    return wantedOrder.drop { $0.title != nil }.flatMap(\.statement.writes).contains {
      $0.events.contains(.delete) && inserted.contains($0.table)
    }
  }

  /// As in PostgreSQL, the writes whose rows the main plan does not need run after it, from the last to the first.
  private func lateParts(aroundReaderOf read: Set<String>) -> (before: [StatementPart], after: [StatementPart]) {
    var done: Set<String> = []
    func withInputs(_ names: Set<String>) -> [StatementPart] {
      var needed = names
      for part in late.reversed() where needed.contains(part.name) { needed.formUnion(inputs[part.name] ?? []) }
      return late.filter { needed.contains($0.name) && done.insert($0.name).inserted }
    }
    let before = withInputs(read)
    var after = late.reversed().filter { !$0.statement.writes.isEmpty }.flatMap { withInputs([$0.name]) }
    for place in after.indices { after[place].followsMain = true }
    return (before, after)
  }

  /// Plans the entries that are parts, and makes each a query of its rows.
  private mutating func replacingParts(of given: WithClause) throws(SQLError) -> WithClause {
    var with = given
    with.tables = with.ordered
    for (index, table) in with.tables.enumerated() {
      var statement = table.statement
      let own = statement.with
      statement.with = WithClause(
        isRecursive: with.isRecursive || own?.isRecursive == true,
        tables: Array(with.tables[..<index]) + (own?.tables ?? []), location: with.location)
      guard let part = try part(for: table, statement) else { continue }
      guard !part.statement.columns.isEmpty || part.statement.writes.isEmpty else {
        planner.writesWithoutRows.insert(table.name)
        with.tables[index].statement = .select(SelectStatement(body: .select(SelectCore(targets: []))))
        continue
      }
      planner.givenRelations[part.name] = part.statement.columns
      let columns = part.statement.columns.filter { !$0.name.hasPrefix(RowPlaces.keyPrefix) }
      with.tables[index].columnNames += columns.dropFirst(table.columnNames.count).map(\.name)
      with.tables[index].statement = .select(.all(from: part.name, named: columns.indices.map { "c\($0 + 1)" }))
      with.tables[index].materialization = .unspecified
    }
    return with
  }

  /// nil for a query that each of its readers may compute anew.
  private mutating func part(for table: CommonTable, _ statement: Statement) throws(SQLError) -> StatementPart? {
    var isLate = true
    if case .select = statement {
      // A recursive query cannot be planned by itself. Other errors come again with the main plan.
      let trial = EarlierRows(changed: [], early: [], prefix: "", planner.image)
      guard let query = try? analyze(statement, trial).analyzed,
        table.isPart || query.isVolatile || !query.subqueryLocks.isEmpty || table.materialization == .always
      else {
        if table.isPart { _ = try analyze(statement, trial) }
        return nil
      }
      isLate = late.contains { trial.givenNames.contains($0.name) }
    }
    let title = "CTE \(table.name)"
    let (analyzed, read) = try add(statement, title: title, isLate: isLate)
    let part = StatementPart(name: "part \(inputs.count + 1)", title: title, statement: analyzed)
    inputs[part.name] = read
    if isLate { late.append(part) } else { early.append(part) }
    return part
  }

  /// Plans a part or the main statement, and adds the parts that it needs. Also returns the parts whose rows it reads.
  private mutating func add(_ statement: Statement, title: String?, isLate: Bool = true) throws(SQLError) -> (
    AnalyzedStatement, Set<String>
  ) {
    let earlier = order?.prefix { $0.title != title }.flatMap(\.statement.writes) ?? late.flatMap(\.statement.writes)
    let writes = isLate ? earlier : []
    let changed = Set(writes.flatMap { $0.affectedTables(in: planner.image) })
    let rows = EarlierRows(
      changed: changed, early: Set(early.map(\.name)), prefix: "part \(inputs.count + 1).", planner.image)
    rows.isPart = title != nil
    rows.overwritten = Set(writes.filter { $0.events != .insert }.flatMap { $0.affectedTables(in: planner.image) })
    let (analyzed, types) = try analyze(statement, rows)
    try refuseLocks(of: analyzed, on: changed)
    parameterTypes = types
    dependencies.formUnion(analyzed.dependencies)
    if rows.readsChangedTables { dependencies.readsChangedTables = true }
    for read in rows.reads {
      let plan = try QueryPlanner(rangeTable: read.rangeTable, planner: planner, query: read.query).plan()
      let query = AnalyzedStatement(
        command: .select, parameterTypes: types,
        columns: read.query.columns.map { OutputColumn(name: $0.name, type: $0.type) }, plan: .query(plan),
        plannedAtIndex: analyzed.plannedAtIndex, dependencies: analyzed.dependencies)
      let part = StatementPart(name: read.name, title: Self.readTitle, statement: query)
      if late.contains(where: { read.givenNames.contains($0.name) }) { late.append(part) } else { early.append(part) }
      inputs[read.name] = read.givenNames
    }
    return (analyzed, rows.givenNames)
  }

  private func analyze(_ statement: Statement, _ rows: EarlierRows) throws(SQLError) -> (
    analyzed: AnalyzedStatement, parameterTypes: [SQLType]
  ) {
    var planner = planner
    (planner.earlierRows, planner.trackedTables) = (rows, tracked)
    let analyzed = try planner.analyzePlan(statement, text: text, parameterTypes: parameterTypes)
    return (analyzed, analyzed.parameterTypes)
  }

  /// Locks and MERGE need the rows themselves, which may no longer be as they were.
  private func refuseLocks(of analyzed: AnalyzedStatement, on changed: Set<ObjectID>) throws(SQLError) {
    let isMerge = analyzed.command == .merge
    let tables = analyzed.lockedTables + (isMerge ? analyzed.writes.map(\.table) : [])
    guard let name = tables.first(where: changed.contains).flatMap({ planner.image.tables[$0]?.name }) else { return }
    throw SQLError(
      .featureNotSupported,
      "\(isMerge ? "MERGE into" : "locking rows of") table \"\(name)\", which WITH changes, is not supported",
      hint: isMerge ? "Use two statements." : "Lock them in a WITH query that does not read the rows of a write.")
  }
}

extension Statement {
  fileprivate var isPlainInsert: Bool { if case .insert(let insert) = self { insert.onConflict == nil } else { false } }

  /// Whether WITH contains an INSERT, UPDATE, DELETE or a query that locks rows.
  var hasParts: Bool { with?.tables.contains(where: \.isPart) == true }
}

extension SelectStatement {
  /// `SELECT * FROM name`, or only these columns.
  static func all(from name: String, in schema: String? = VirtualRelation.given, named columns: [String]? = nil)
    -> SelectStatement
  {
    let paths = columns?.map { [$0] } ?? [[]]
    var core = SelectCore(
      targets: paths.map { SelectTarget(expression: .column($0, isStar: $0.isEmpty, location: -1)) })
    core.from = [.table(RelationName(schema: schema, name: name, location: -1), alias: nil)]
    return SelectStatement(body: .select(core))
  }
}

extension CommonTable {
  fileprivate var isPart: Bool {
    switch statement {
    case .insert, .update, .delete, .merge: true
    case .select(let query): !query.locking.isEmpty
    default: false
    }
  }
}
