import Metadata
import SQLTree
import SQLTypes

/// The user variables that a statement of MySQL's dialect names.
package struct VariableUses {
  var read: Set<String> = []
  var assigned: Set<String> = []
  /// Those that it assigns in several places.
  var reassigned: Set<String> = []
  /// Those whose only assignment is in a subquery in FROM that runs once. The rest of the statement sees one value.
  var settled: Set<String> = []
  /// Those in SET or ON DUPLICATE KEY UPDATE.
  var inUpdate: Set<String> = []
  /// The arguments for OUT parameters of functions.
  var passed: Set<String> = []
  /// The same for a program's variables, with the place of each argument in the text.
  var passedLocals: [TypedExpression: SourceLocation] = [:]
  /// The types of those that it has assigned so far, by their names as literals.
  package var types: [TypedExpression: SQLType] = [:]

  package init() {}

  var assigns: Bool { !assigned.isEmpty }

  /// Those that it only reads, and that these routines may assign.
  package func changed(by routines: @autoclosure () -> Set<ObjectID>, in graph: CallGraph) -> Set<String> {
    read.isEmpty
      ? []
      : read.subtracting(assigned).intersection(ProgramReach(of: routines(), in: graph).assignedVariables.union(passed))
  }
}

/// What is constant in most statements of MySQL's dialect, but changes between the rows of this one. A first analysis finds it out,
/// and a second one makes it volatile.
package struct ChangingValues: Equatable {
  /// The user variables that its triggers or functions assign.
  package var variables: Set<String> = []
  /// The DETERMINISTIC functions that read what it changes.
  package var functions: Set<ObjectID> = []
  /// Whether variables carry values from the write of one row to the next row.
  package var needsSteps = false
  /// Set for an analysis that only looks for `FrozenReads`: no clause replaces the variables by their values.
  package var appliesEverywhere = false

  package init(variables: Set<String> = [], appliesEverywhere: Bool = false) {
    (self.variables, self.appliesEverywhere) = (variables, appliesEverywhere)
  }
}

extension ChangingValues {
  /// - Parameter writesInTurn: whether MySQL writes a row of the statement before it computes the next one.
  package init(
    of statement: Statement, _ analyzed: AnalyzedStatement, _ uses: VariableUses, writesInTurn: Bool,
    in graph: CallGraph
  ) {
    self.init()
    let image = graph.image
    let called = analyzed.dependencies.called
    let deterministic = called.filter { image.functions[$0].map { $0.isMySQL && $0.volatility == .stable } == true }
    guard !uses.read.isEmpty || !uses.assigned.isEmpty || !deterministic.isEmpty else { return }
    let written = writesInTurn ? analyzed.writes.map(\.table) : []
    let triggers = ProgramReach(of: image.triggerFunctions(of: written), in: graph)
    let calls = ProgramReach(of: called, in: graph)
    let assigned = triggers.assignedVariables.union(calls.assignedVariables).union(uses.passed)
    let changed = triggers.writtenTables.union(calls.writtenTables)
    let columns = Self.changedColumns(of: statement, written, in: image)
    variables = uses.read.intersection(assigned)
    functions = deterministic.filter {
      let own = ProgramReach(of: [$0], in: graph)
      if !own.tables.isDisjoint(with: written), columns?.contains(where: own.mayRead(column:)) != false { return true }
      return !own.tables.isDisjoint(with: changed) || !own.variables.isDisjoint(with: assigned.union(uses.assigned))
    }
    needsSteps =
      !uses.read.isDisjoint(with: triggers.assignedVariables) || !uses.assigned.isDisjoint(with: triggers.variables)
      || writesInTurn && analyzed.command == .insert && !uses.inUpdate.isDisjoint(with: uses.assigned.union(variables))
  }

  /// All columns that an UPDATE of one table may change; nil if they are not known.
  private static func changedColumns(of statement: Statement, _ written: [ObjectID], in image: Image) -> [String]? {
    guard case .update(let update) = statement, update.from.isEmpty, written.count == 1,
      let table = image.tables[written[0]], table.name == update.table.name,
      image.attachments[table.id]?.allSatisfy(\.isInternal) != false
    else { return nil }
    let assigned = Set(update.assignments.flatMap(\.targets).map { $0.column.lowercased() })
    let keys = image.references(to: table.id).flatMap(\.key.referencedColumns).map { table.columns[$0 - 1] }
    guard assigned.isDisjoint(with: keys.map { $0.name.lowercased() }) else { return nil }
    let seen = MySQLTable(table, image)
    let following = table.columns.indices.filter {
      table.columns[$0].isGenerated || seen.declared($0)?.followsUpdates == true
    }
    return assigned.sorted() + following.map { table.columns[$0].name }
  }
}

extension Analyzer {
  /// Whether `ChangingValues` apply here. MySQL computes the keys for an index only once: see `ScanCondition`.
  var seesChangingValues: Bool {
    [.select, .values, .updateSource, .returning, .aggregateArgument].contains(clause) || context.isInRowCondition
      || changing.appliesEverywhere
  }

  func noteVariable(_ name: String, isAssigned: Bool) {
    if isAssigned { variableUses.assigned.insert(name) } else { variableUses.read.insert(name) }
    if clause == .updateSource { variableUses.inUpdate.insert(name) }
  }
}

extension InsertStatement {
  /// Whether it has several rows of VALUES in MySQL's dialect, whose query reads the written table.
  package func readsEarlierRows(_ query: QueryPlan, of table: ObjectID) -> Bool {
    guard mysql != nil, case .query(let select) = source, case .values(let rows) = select.body else { return false }
    return rows.count > 1 && query.relations.contains { $0.tableID == table }
  }
}

extension TypedExpression {
  /// Whether it reads or assigns a user variable while the statement runs.
  package var usesVariable: Bool {
    contains { if case .call(let call) = $0 { ["_variable", "_assign"].contains(call.signature.name) } else { false } }
  }
}
