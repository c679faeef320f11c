import EventLoop
import Execution
import KeyConstraints
import Metadata
import Planning
import SQLPlanner
import SQLRoutines
import SQLTree
import SQLTypes
import SessionCore

/// The steps of DDL for indexes and generated columns whose values the compute node computes: see `ComputedValues`.
@LoopActor
struct ComputedValueCommands {
  let session: ComputeSession

  /// Checks the condition and the keys of a new index. Those that tablets compute can lose a domain too.
  func checkExpressions(of draft: IndexDraft, on table: TableDefinition) throws(SQLError) {
    for case let value? in [draft.options.condition] + draft.parts.map(\.expression) {
      guard value.isComputed else {
        try session.state.checkDomains(in: value.expression, table: table.name, columns: table.columns)
        continue
      }
      let planner = session.state.alterationPlanner(session.image)
      // The partitions would get an expression that names their parent.
      if table.partitioning != nil,
        planner.references(of: value.expression, on: table, rows: [table.name])?.namesOwnRow == true
      {
        throw SQLError(
          .featureNotSupported, "an index on the whole row of a partitioned table is not supported",
          hint: "Pass columns to the function.")
      }
      try checkExpression(value.expression, table: table.name, columns: table.columns)
    }
  }

  /// Refuses a new expression whose routines name a table, or ask for a domain.
  func checkExpression(_ text: String, table: String, columns: [ColumnDefinition]) throws(SQLError) {
    try session.state.checkDomains(in: text, table: table, columns: columns)
    let (image, none) = (session.image, ObjectID(rawValue: 0))
    guard !session.state.callGraph.functions(reachedFromExpression: text).isEmpty else { return }
    let definition = TableDefinition(id: none, schemaID: none, name: table, ownerID: none, columns: columns)
    var pending = try session.state.alterationPlanner(image).routines(in: text, over: definition)
    var seen = Set(pending)
    while let id = pending.popLast() {
      guard let function = image.functions[id], function.isRoutine, !function.body.isEmpty else { continue }
      let names = RoutineEffects(try function.program())
      if let relation = names.relations.map(\.name).sorted().first(where: { name in
        name == table || image.schemas.keys.contains { image.relation(named: name, in: $0) != nil }
      }) {
        throw SQLError(
          .featureNotSupported, "a function that reads a table is not supported in an index or a generated column",
          detail: "Function \(function.signature) reads \"\(relation)\".",
          hint: "Let a trigger store the value in an ordinary column.")
      }
      pending += names.functions.map(\.name).sorted().flatMap { image.functions(named: $0) }.map(\.id).filter {
        seen.insert($0).inserted
      }
    }
  }

  /// Computes index values for all rows. The running transaction block must have locked the table.
  ///
  /// - Parameter clearsFirst: for unique keys, so that no new value meets another row's former one.
  func fill(_ values: [IndexValue], of id: ObjectID, clearsFirst: Bool = false) async throws(SQLError) {
    guard let table = session.image.tables[id], !values.isEmpty, !session.catalogWriter.isNew(id) else { return }
    let lists = (clearsFirst ? ["NULL", "DEFAULT"] : ["DEFAULT"]).map { source in
      values.map { "\($0.columnName) = \(source)" }.joined(separator: ", ")
    }
    let image = session.image
    let guarded = image.leaves(of: id).flatMap { image.indexes(of: $0.id) }.filter {
      image.needsGuard($0) && !Set($0.computedValues.map(\.number)).isDisjoint(with: values.map(\.number))
    }
    try await update(table, set: lists, checking: guarded)
  }

  /// Runs an UPDATE for each of these SET clauses. As in PostgreSQL, the functions run as the table's owner.
  func update(_ table: TableDefinition, set clauses: [String], checking indexes: [IndexDefinition] = [])
    async throws(SQLError)
  {
    let rows = (table.partitioning == nil ? "ONLY " : "") + session.image.sqlName(of: table)
    try session.state.settings.enter(as: session.image.roles[table.ownerID]?.name)
    let view = exchange(&session.admission.filledView, with: table.id)
    defer {
      session.admission.filledView = view
      session.state.settings.leave()
    }
    for clause in clauses { try await session.internalStatements.rewriteRows("UPDATE \(rows) SET \(clause)") }
    for index in indexes { try await checkIsUnique(index) }
  }

  /// Looks for the duplicates that tablets miss: those in different pieces, and those with nulls.
  private func checkIsUnique(_ index: IndexDefinition) async throws(SQLError) {
    guard let table = session.image.tables[index.tableID] else { return }
    try await session.state.inScope { (scope) throws(SQLError) in
      let query = InternalStatement(BoundKeyStatement.duplicate(in: index.id))
      guard let key = try await session.internalStatements.rows(of: query, scope).rows.first else { return }
      throw IndexTrial(table: table, parts: index.parts, options: index.options, image: session.image)
        .error(key, index: index.name, session.conversionContext)
    }
  }

  /// Computes the values of these indexes again, in one transaction.
  func refill(_ indexes: [IndexDefinition]) async throws(SQLError) {
    // The index of a partitioned table covers those of its partitions.
    let ids = Set(indexes.map(\.id))
    let topmost = indexes.filter { !$0.computedValues.isEmpty && $0.parentID.map(ids.contains) != true }
    guard !topmost.isEmpty else { return }
    try await session.atomically { () throws(SQLError) in
      for id in Set(topmost.map(\.tableID)).sorted() {
        try await session.catalogWriter.lockForDefinition([id])
        // Keys must follow a condition that they share.
        let numbers = topmost.filter { $0.tableID == id }.computedValues.map(\.number)
        let sharing = session.image.indexes(of: id).filter {
          $0.computedValues.contains { numbers.contains($0.number) }
        }
        try await fill(sharing.computedValues, of: id, clearsFirst: sharing.contains(where: \.isUnique))
      }
    }
  }
}

extension DefinitionCommands {
  var computedValues: ComputedValueCommands { ComputedValueCommands(session: session) }
}

extension TableAlteration {
  /// The indexes whose computed values the statement outdates by a change of type or of the whole row, or that an attached partition gets.
  var unfilledIndexes: [IndexDefinition] {
    guard !table.valueAttributes.isEmpty else { return [] }
    let members = Set(before.family(of: id).map(\.id))
    let changesRow =
      before.tables[id]?.declaredColumns.elementsEqual(table.declaredColumns) {
        $0.name == $1.name && $0.type == $1.type
      } != true
      || !retypedColumns.isEmpty
    func readsRow(_ value: IndexValue) -> Bool {
      planner.references(of: value.expression, on: table, rows: [table.name])?.namesOwnRow == true
    }
    return after.indexes(ofFamily: id).filter { index in
      if changesRow, index.computedValues.contains(where: readsRow) { return true }
      return before.indexes[index.id] == nil && !index.computedValues.isEmpty
        && (!retypedColumns.isEmpty || !members.contains(index.tableID))
    }
  }
}
