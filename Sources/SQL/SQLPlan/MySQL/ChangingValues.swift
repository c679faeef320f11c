import Metadata
import SQLTree
import SQLTypes

/// The user variables that a statement of MySQL's dialect names.
struct VariableUses {
  var read: Set<String> = []
  var assigned: Set<String> = []
  /// Those in SET or ON DUPLICATE KEY UPDATE.
  var inUpdate: Set<String> = []
}

/// What is constant in most statements of MySQL's dialect, but changes between the rows of this one. A first analysis finds it out,
/// and a second one makes it volatile.
struct ChangingValues: Equatable {
  /// The user variables that its triggers or functions assign.
  var variables: Set<String> = []
  /// The DETERMINISTIC functions that read what it changes.
  var functions: Set<ObjectID> = []
  /// Whether variables carry values from the write of one row to the next row.
  var needsSteps = false
}

extension ChangingValues {
  /// - Parameter writesInTurn: whether MySQL writes a row of the statement before it computes the next one.
  init(of analyzed: AnalyzedStatement, _ uses: VariableUses, writesInTurn: Bool, in image: Image) {
    self.init()
    let called = analyzed.dependencies.called
    let deterministic = called.filter { image.functions[$0].map { $0.isMySQL && $0.volatility == .stable } == true }
    guard !uses.read.isEmpty || !uses.assigned.isEmpty || !deterministic.isEmpty else { return }
    let written = writesInTurn ? analyzed.writes.map(\.table) : []
    let triggers = ProgramReach(of: image.triggerFunctions(of: written), in: image)
    let calls = ProgramReach(of: called, in: image)
    let assigned = triggers.assignedVariables.union(calls.assignedVariables)
    let changed = triggers.writtenTables.union(calls.writtenTables).union(written)
    variables = uses.read.intersection(assigned)
    functions = deterministic.filter {
      let own = ProgramReach(of: [$0], in: image)
      return !own.tables.isDisjoint(with: changed) || !own.variables.isDisjoint(with: assigned.union(uses.assigned))
    }
    needsSteps =
      !uses.read.isDisjoint(with: triggers.assignedVariables) || !uses.assigned.isDisjoint(with: triggers.variables)
      || writesInTurn && analyzed.command == .insert && !uses.inUpdate.isDisjoint(with: uses.assigned.union(variables))
  }
}

extension Analyzer {
  /// Whether `ChangingValues` apply here. MySQL computes the keys for an index only once: see `RowwisePlanner.rowCondition`.
  var seesChangingValues: Bool {
    [.select, .values, .updateSource, .returning, .aggregateArgument].contains(clause) || isInRowCondition
  }

  func noteVariable(_ name: String, isAssigned: Bool) {
    if isAssigned { variableUses.assigned.insert(name) } else { variableUses.read.insert(name) }
    if clause == .updateSource { variableUses.inUpdate.insert(name) }
  }
}

extension RowwisePlanner {
  /// The WHERE of UPDATE or DELETE. Conditions without columns, and those that an index serves, keep their first values.
  func rowCondition(_ condition: Expression) throws(SQLError) -> TypedExpression {
    let fixed = try test(condition, scope)
    guard analyzer.changing != ChangingValues() else { return fixed }
    analyzer.isInRowCondition = true
    defer { analyzer.isInRowCondition = false }
    let changing = try test(condition, scope)
    guard changing.conjuncts.count == fixed.conjuncts.count else { return fixed }
    let keys = analyzer.planner.image.indexes(of: table.id).flatMap(\.parts).map { $0.column - 1 }
    return analyzer.typing.conjunction(
      zip(fixed.conjuncts, changing.conjuncts).map { first, later in
        let isComputedOnce = first.children.allSatisfy {
          if case .column(target.relation, let index, _) = $0.unwrapped {
            keys.contains(index)
          } else {
            $0.relations.isEmpty
          }
        }
        return isComputedOnce || first.hasSubquery ? first : later
      })
  }

  /// In MySQL, a subquery in VALUES sees the earlier rows of its INSERT. So each row becomes a write of its own.
  func separatingRows(of insert: InsertStatement, _ whole: RowwisePlan) throws(SQLError) -> RowwisePlan {
    guard case .rows(.query(let query, _), let automatic) = whole.source, insert.readsEarlierRows(query, of: table.id),
      case .query(let select) = insert.source, case .values(let rows) = select.body, target.named.id == table.id
    else { return whole }
    var plans = try rows.map { (row) throws(SQLError) in
      var (statement, values, plan) = (insert, select, whole)
      values.body = .values([row])
      statement.source = .query(values)
      plan.source = .rows(try InsertPlanner(statement, analyzer, into: table).source(outer, commonTables), automatic)
      return plan
    }
    plans[0].companions = Array(plans.dropFirst())
    return plans[0]
  }
}

extension InsertStatement {
  /// Whether it has several rows of VALUES in MySQL's dialect, whose query reads the written table.
  func readsEarlierRows(_ query: QueryPlan, of table: ObjectID) -> Bool {
    guard mysql != nil, case .query(let select) = source, case .values(let rows) = select.body else { return false }
    return rows.count > 1 && query.relations.contains { $0.tableID == table }
  }
}

extension TypedExpression {
  /// Whether it reads or assigns a user variable while the statement runs.
  var usesVariable: Bool {
    contains { if case .call(let call) = $0 { ["_variable", "_assign"].contains(call.signature.name) } else { false } }
  }
}
