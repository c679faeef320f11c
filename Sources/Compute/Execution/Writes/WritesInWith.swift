import EventLoop
import Metadata
import SQLPlan
import SQLTree
import SQLTypes
import SessionModel

/// Statements with INSERT, UPDATE, DELETE or a locking query in WITH. Each of these runs first; then its rows take its
/// place: a few as constants, which shards can use, and many as an input of the compute node.
///
/// In PostgreSQL, all parts see the rows from before the statement. So a part must not read a table that an earlier one
/// has changed. `EarlierReads` moves such reads to the front where it can.
@LoopActor
struct WritesInWith {
  private static let maximumConstantRows = 5000

  let session: ComputeSession

  /// Finds the columns and parameters without running anything.
  func command(_ tree: Statement, text: String, declaredTypes: [UInt32]) async throws(SQLError) -> PreparedCommand {
    var types = declaredTypes
    var main = tree
    var changed: [AnalyzedStatement] = []
    var clashes: Set<ObjectID?> = []
    let skipped = try await replace(&main, text: text, &types) { (part, skipped) throws(AttemptFailure) in
      clashes.insert(clash(part, changed, skipped))
      if case .write = part.plan { changed.append(part) }
      return nil
    }
    let analyzed = try await plan(main, text: text, &types)
    clashes.insert(clash(analyzed, changed, skipped))
    let reads = EarlierReads(parts: self, text: text, types: types, changed: Set(clashes.compactMap(\.self)))
    return PreparedCommand(
      text: text, tree: await reads.moved(in: tree), declaredTypes: declaredTypes,
      parameterTypes: analyzed.parameterTypes,
      columns: analyzed.resultColumns)
  }

  func run(
    _ command: PreparedCommand, _ tree: Statement, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(SQLError) -> StatementResult {
    try await session.withReplanning(scope) { () throws(AttemptFailure) in
      try await session.transactions.takeSnapshot(scope)
      let outerParts = session.routines.storedParts
      defer { session.routines.storedParts = outerParts }
      var types = command.parameterTypes.map(\.oid)
      var main = tree
      var changed: [AnalyzedStatement] = []
      let skipped = try await self.replaceAttempt(&main, text: command.text, &types) {
        (analyzed, skipped) throws(AttemptFailure) in
        try failing { () throws(SQLError) in try check(analyzed, changed, skipped) }
        switch analyzed.plan {
        case .query(let plan):
          let source = try await session.queries.open(plan, of: analyzed, parameters, scope)
          return try await session.queries.store(source, analyzed.columns.count, scope)
        case .write(let plan):
          let written = try await session.writes.write(analyzed, plan, parameters, scope, mayCommit: false)
          session.routines.effects += 1
          changed.append(analyzed)
          guard let source = try await failingAsync({ () throws(SQLError) in try await written.result() }) else {
            return nil
          }
          return try await session.queries.store(source, analyzed.columns.count, scope)
        }
      }
      let text = command.text
      let analyzed = try await failingAsync { () throws(SQLError) in
        var types = types
        let analyzed = try await self.plan(main, text: text, &types)
        try check(analyzed, changed, skipped)
        return analyzed
      }
      let columns = analyzed.columns.map(\.resultColumn)
      switch analyzed.plan {
      case .query(let plan):
        let source = try await session.queries.open(plan, of: analyzed, parameters, scope)
        return .rows(session.rows(columns, source, scope) { .selected(rows: $0) })
      case .write(let plan):
        let written = try await session.writes.write(analyzed, plan, parameters, scope, mayCommit: false)
        let outcome = analyzed.outcome(rows: written.affected, firstID: session.sequences.firstOfStatement)
        let source = try await failingAsync { () throws(SQLError) in try await written.result() }
        return source.map { .rows(session.rows(columns, $0, scope) { _ in outcome }) } ?? .done(outcome)
      }
    }
  }

  /// Whether they are the same table, or one is a partition of the other or inherits from it.
  func shareRows(_ one: ObjectID?, _ other: ObjectID?) -> Bool {
    guard let one, let other else { return false }
    let image = session.image
    func isWithin(_ inner: ObjectID, _ outer: ObjectID) -> Bool {
      sequence(first: inner) { image.tables[$0]?.partition?.parentID }.contains(outer)
        || image.inheritance.descendants(of: outer).contains { $0.id == inner }
    }
    return isWithin(one, other) || isWithin(other, one)
  }

  /// A table that the part reads and an earlier one has changed.
  ///
  /// - Parameter skipped: the number of earlier updates whose rows it skips; see `UpdatedRows`.
  private func clash(_ analyzed: AnalyzedStatement, _ changed: [AnalyzedStatement], _ skipped: Int) -> ObjectID? {
    // UPDATE and DELETE skip rows that an earlier part has deleted, in PostgreSQL too.
    let target = [.update, .delete].contains(analyzed.command) ? analyzed.writtenTable : nil
    let skipsUpdates = skipped == changed.count { $0.command == .update && shareRows($0.writtenTable, target) }
    let writer = changed.first { earlier in
      analyzed.readTables.count { shareRows($0, earlier.writtenTable) }
        > ((earlier.command == .delete || earlier.command == .update && skipsUpdates)
          && shareRows(earlier.writtenTable, target) ? 1 : 0)
    }
    return writer?.writtenTable
  }

  private func check(_ analyzed: AnalyzedStatement, _ changed: [AnalyzedStatement], _ skipped: Int) throws(SQLError) {
    try session.admit(analyzed.dependencies)
    guard let id = clash(analyzed, changed, skipped) else { return }
    throw SQLError(
      .featureNotSupported,
      "reading table \"\(session.image.tables[id]?.name ?? "")\", which WITH changes, is not supported",
      hint: "Use the rows that RETURNING gives, or read it before in a part AS MATERIALIZED.")
  }

  // MARK: Parts

  private func replace(
    _ tree: inout Statement, text: String, _ types: inout [UInt32],
    _ run: (AnalyzedStatement, _ skipped: Int) async throws(AttemptFailure) -> RowStore?
  ) async throws(SQLError) -> Int {
    do throws(AttemptFailure) {
      return try await replaceAttempt(&tree, text: text, &types, run)
    } catch {
      if case .failed(let error) = error { throw error }
      throw SQLError(.serializationFailure, "a table moved while the statement was planned", hint: "Repeat it.")
    }
  }

  /// Replaces each writing part of WITH by its rows.
  ///
  /// - Parameter run: runs a part and returns its rows; nil for none.
  /// - Returns: the number of updates whose rows the main statement skips.
  private func replaceAttempt(
    _ tree: inout Statement, text: String, _ types: inout [UInt32],
    _ run: (AnalyzedStatement, _ skipped: Int) async throws(AttemptFailure) -> RowStore?
  ) async throws(AttemptFailure) -> Int {
    guard var with = tree.with else { return 0 }
    var updated = UpdatedRows(session)
    with.tables = with.ordered
    for index in with.tables.indices {
      var part = with.tables[index].statement
      let skipped = updated.skip(in: &part)
      let key = updated.addKey(to: &part, before: with.tables[(index + 1)...].map(\.statement) + [tree])
      let own = part.with
      part.with = WithClause(
        isRecursive: with.isRecursive || own?.isRecursive == true,
        tables: Array(with.tables[..<index]) + (own?.tables ?? []), location: with.location)
      let (statement, known) = (part, types)
      // Each part that reads a query computes it anew, which a volatile or MATERIALIZED one does not allow.
      if !with.tables[index].isWrite {
        var tried = known
        guard !with.isRecursive, let query = try? await plan(statement, text: text, &tried),
          query.isVolatile || with.tables[index].materialization == .always,
          query.columns.allSatisfy({ ($0.type.elementType ?? $0.type).oid != SQLType.record.oid })
        else { continue }
      }
      let (analyzed, found) = try await failingAsync { () throws(SQLError) in
        var types = known
        return (try await self.plan(statement, text: text, &types), types)
      }
      types = found
      let rows = try await run(analyzed, skipped)
      let names = with.tables[index].columnNames
      with.tables[index].columnNames =
        names + analyzed.columns.dropLast(key?.columns.count ?? 0).dropFirst(names.count).map(\.name)
      let all = try await failingAsync { () throws(SQLError) in try await query(of: rows, analyzed.columns) }
      with.tables[index].statement = .select(
        key.map { updated.take($0, from: all, width: analyzed.columns.count) } ?? all)
    }
    tree.with = with
    return updated.skip(in: &tree)
  }

  /// Plans a part. The types of parameters that only other parts use stay open.
  func plan(
    _ tree: Statement, text: String, _ types: inout [UInt32]
  ) async throws(SQLError) -> AnalyzedStatement {
    var tried = types
    var foreign: Set<Int> = []
    while true {
      do throws(SQLError) {
        let analyzed = try await session.plans.plan(tree, text: text, declaredTypes: tried)
        for (index, type) in analyzed.parameterTypes.enumerated() where !foreign.contains(index) {
          while types.count <= index { types.append(0) }
          types[index] = type.oid
        }
        return analyzed
      } catch {
        guard let index = error.parameterIndex, foreign.insert(index).inserted else { throw error }
        while tried.count <= index { tried.append(0) }
        tried[index] = SQLType.text.oid
      }
    }
  }

  private func query(of store: RowStore?, _ columns: [OutputColumn]) async throws(SQLError) -> SelectStatement {
    guard let store, store.rowCount > Self.maximumConstantRows else {
      let source = store?.source()
      var rows = RowBatch(columnCount: columns.count)
      while let batch = try await source?.next() { for row in 0..<batch.rowCount { rows.append(batch[row]) } }
      return try constants(rows, columns)
    }
    let name = "part \(session.routines.storedParts.count + 1)"
    session.routines.storedParts[name] = (columns, store)
    return .all(from: name, in: VirtualRelation.given)
  }

  /// Rows as a query of constants.
  private func constants(_ rows: RowBatch, _ columns: [OutputColumn]) throws(SQLError) -> SelectStatement {
    func constant(_ value: StoredValue, _ type: SQLType) throws(SQLError) -> Expression {
      let element = type.elementType ?? type
      guard let name = element.base.entry?.name else {
        throw SQLError(.featureNotSupported, "type \(type.displayName) in RETURNING of WITH is not supported")
      }
      let image = session.image
      let schemaID =
        image.types[ObjectID(rawValue: element.oid)]?.schemaID
        ?? image.extensions.values.first { $0.name == name }?.schemaID
      let schema = schemaID.flatMap { image.schemas[$0]?.name } ?? "pg_catalog"
      let typeName = TypeName(name: [schema, name], arrayDimensions: type.isArray ? 1 : 0)
      let literal = TypeOutput.text(value, as: type.base, context: .standard).map { Constant.string($0) } ?? .null
      return .cast(.constant(literal, location: -1), typeName, location: -1).assigned(to: type)
    }
    guard rows.rowCount > 0, !columns.isEmpty else {
      var core = SelectCore(targets: [])
      for column in columns { core.targets.append(SelectTarget(expression: try constant(.null, column.type))) }
      core.condition = .constant(.boolean(false), location: -1)
      return SelectStatement(body: .select(core))
    }
    var values: [[Expression]] = []
    for index in 0..<rows.rowCount {
      var row: [Expression] = []
      for (value, column) in zip(rows[index], columns) { row.append(try constant(value, column.type)) }
      values.append(row)
    }
    return SelectStatement(body: .values(values))
  }
}

extension Statement {
  /// Whether WITH contains an INSERT, UPDATE, DELETE or a query that locks rows.
  var writesInWith: Bool { with?.tables.contains(where: \.isWrite) == true }

  var with: WithClause? {
    get {
      switch self {
      case .select(let statement): statement.with
      case .insert(let statement): statement.with
      case .update(let statement): statement.with
      case .delete(let statement): statement.with
      case .merge(let statement): statement.with
      default: nil
      }
    }
    set {
      switch self {
      case .select(var statement):
        statement.with = newValue
        self = .select(statement)
      case .insert(var statement):
        statement.with = newValue
        self = .insert(statement)
      case .update(var statement):
        statement.with = newValue
        self = .update(statement)
      case .delete(var statement):
        statement.with = newValue
        self = .delete(statement)
      case .merge(var statement):
        statement.with = newValue
        self = .merge(statement)
      default: break
      }
    }
  }
}

extension SelectStatement {
  /// `SELECT * FROM name`.
  static func all(from name: String, in schema: String? = nil) -> SelectStatement {
    var core = SelectCore(targets: [SelectTarget(expression: .column([], isStar: true, location: -1))])
    core.from = [.table(RelationName(schema: schema, name: name, location: -1), alias: nil)]
    return SelectStatement(body: .select(core))
  }
}

extension CommonTable {
  fileprivate var isWrite: Bool {
    switch statement {
    case .insert, .update, .delete: true
    case .select(let query): !query.locking.isEmpty
    default: false
    }
  }
}
