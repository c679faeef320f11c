import EventLoop
import Execution
import Metadata
import PreparedStatements
import SQLPlanner
import SQLRoutines
import SQLTree
import SQLTypes
import SessionCore
import SessionModel

/// CREATE TABLE AS, SELECT INTO, and LIKE in CREATE TABLE.
extension DefinitionCommands {
  /// Returns the command's tag, with the number of rows.
  func createTableAs(
    _ statement: CreateTableAsStatement, text: String, _ scope: StatementScope
  ) async throws(SQLError) -> String {
    let name = statement.name.name
    let tag = statement.viewQuery == nil ? "CREATE TABLE AS" : "CREATE MATERIALIZED VIEW"
    let schema = try await session.temporaryObjects.creationSchema(
      statement.name, isTemporary: statement.isTemporary)
    if session.image.relation(named: name, in: schema.id) != nil {
      let error = SQLError.existingRelation(name)
      guard statement.ifNotExists else { throw error }
      session.report(.skipped(error))
      return tag
    }
    let query: PreparedCommand
    var parameters: [StoredValue] = []
    switch statement.source {
    case .query(let select):
      query = try await session.plans.inner(.select(select), text: text)
    case .execute(let prepared, let arguments):
      query = try session.plans.command(named: prepared)
      parameters = try await session.preparedStatements.values(of: arguments, for: prepared, text: text)
    }
    guard case .select(let select)? = query.tree else {
      throw SQLError(.wrongObjectType, "prepared statement is not a SELECT")
    }
    guard statement.viewQuery == nil || query.analyzed?.writes.isEmpty == true else {
      throw SQLError(.featureNotSupported, "materialized views must not use data-modifying statements in WITH")
    }
    var draft = TableDraft(schemaID: schema.id, name: name, ownerID: session.roleID, columns: [])
    try apply(
      statement.options.filter { statement.viewQuery == nil || $0.name != ContinuousPlan.option }, to: &draft,
      isPartition: false, text: text)
    draft.columns = try session.state.planner().columnDrafts(for: select, query, names: statement.columnNames)
    let creation = try creation(of: draft, statement, select, text: text)
    let events = try await appendTried(
      [creation] + marking(isUnlogged: statement.isUnlogged && statement.viewQuery == nil), relation: name)
    guard let id = events.createdTable else { throw SQLError(.internalError, "the table was not created") }
    remember(id, statement.onCommit)
    guard statement.isFilled else { return tag }
    do {
      var source = select
      let with = Statement.select(select).writesInWith ? source.with.take() : nil
      var insert = InsertStatement(table: RelationName(schema: schema.name, name: name), source: .query(source))
      (insert.with, insert.fillsNewTable) = (with, true)
      session.admission.filledView = id
      defer { session.admission.filledView = nil }
      let rows = try await fill(insert, query, parameters, scope)
      if statement.viewQuery != nil { try await noteRefresh(of: id, isFilled: true) }
      return "SELECT \(rows)"
    } catch {
      if session.catalogWriter.definesInBlock { throw error }
      let drop: Command =
        statement.viewQuery != nil
        ? .materializedView(.drop([id], isCascade: false)) : .dropTables([id], isCascade: false)
      throw await session.catalogWriter.undo(with: [drop], after: error)
    }
  }

  func fill(
    _ insert: InsertStatement, _ query: PreparedCommand, _ parameters: [StoredValue], _ scope: StatementScope
  ) async throws(SQLError) -> Int {
    let types = query.parameterTypes.map(\.oid)
    let command = try await session.plans.inner(.insert(insert), text: query.text, declaredTypes: types)
    let values = parameters.isEmpty ? session.state.routines.statement?.values ?? [] : parameters
    return try await session.runner.run(command, values, scope).affected
  }

  /// Notes what becomes of a temporary table at the end of a transaction.
  func remember(_ id: ObjectID, _ action: OnCommitAction) {
    if action != .preserveRows { session.state.temporary.onCommit[id] = action }
  }

  // MARK: LIKE

  /// Adds what a new table takes from others.
  ///
  /// - Returns: what can only be created when the table exists.
  func copy(_ likes: [LikeClause], to draft: inout TableDraft, text: String) throws(SQLError) -> TableParts {
    var parts = TableParts()
    for like in likes.reversed() {
      let source = try session.catalog.table(like.table, text: text)
      try session.catalog.check(.select, on: source.id)
      var columns: [ColumnDraft] = []
      for column in source.declaredColumns where !source.hasPlaceholder {
        var copy = ColumnDraft(name: column.name, type: column.type, isNotNull: column.isNotNull)
        if column.identity == nil, like.inclusions.contains(column.isGenerated ? .generated : .defaults) {
          copy.defaultExpression = column.defaultExpression
          copy.isGenerated = column.isGenerated
        }
        if let identity = column.identity, like.inclusions.contains(.identity),
          let sequence = column.sequenceID.flatMap({ session.image.sequences[$0] })
        {
          copy.identity = identity
          copy.sequence = OwnedSequenceDraft(options: SequenceOptions(copying: sequence))
        }
        columns.append(copy)
      }
      draft.columns.insert(contentsOf: columns, at: min(like.place, draft.columns.count))
      if like.inclusions.contains(.constraints) {
        draft.checks += source.checks.map {
          CheckDraft(name: $0.name, column: nil, expression: $0.expression, storageExpression: $0.storageExpression)
        }
      }
      if like.inclusions.contains(.indexes) { copyIndexes(of: source, to: &draft, &parts) }
      for part in session.image.attachments[source.id] ?? []
      where part.statisticsObject != nil && like.inclusions.contains(.statistics) {
        parts.statistics.append(
          (part, like.inclusions.contains(.comments) ? session.image.comment(on: part.id, .object) : nil))
      }
      if like.inclusions.contains(.comments) {
        for (place, column) in source.columns.enumerated() {
          let number = source.attributeNumber(ofColumn: place + 1)
          if let comment = session.image.comment(on: source.id, .column(number)) {
            parts.comments.append((column.name, comment))
          }
        }
      }
    }
    return parts
  }

  private func copyIndexes(of source: TableDefinition, to draft: inout TableDraft, _ parts: inout TableParts) {
    for index in session.image.indexes(of: source.id) {
      if let kind = index.constraint {
        draft.keys.append(
          KeyDraft(
            kind: kind, columns: index.parts.map { source.columns[$0.column - 1].name },
            includedColumns: index.options.includedColumns.map { source.columns[$0 - 1].name },
            deferral: index.options.deferral))
        draft.keys[draft.keys.count - 1].nullsAreEqual = index.options.nullsAreEqual
      } else {
        parts.indexes.append((index, source))
      }
    }
  }

  /// Creates what `copy` has left.
  func create(_ parts: TableParts, of id: ObjectID) async throws(SQLError) {
    guard let table = session.image.tables[id] else { return }
    var commands: [Command] = []
    for (source, comment) in parts.statistics {
      guard case var (copy, object?) = (source, source.statisticsObject) else { continue }
      // An expression may name its table.
      let (planner, former) = (
        session.state.alterationPlanner(session.image), session.image.tables[source.parentID] ?? table
      )
      object.expressions = object.expressions.map {
        planner.references(of: $0, on: former, rows: [former.name])?.text(
          in: planner, rows: [table.name], qualifiesColumns: false) ?? $0
      }
      (object.schemaID, object.ownerID, object.target) = (table.schemaID, table.ownerID, -1)
      (copy.id, copy.parentID, copy.name, copy.statisticsObject) = (ObjectID(rawValue: 0), id, "", object)
      for case .attachment(.set(let created)) in try await session.append([.attachment(.set(copy))])
      where comment != nil {
        commands.append(.setComment(Comment(objectID: created.id, subject: .object, text: comment)))
      }
    }
    for (index, source) in parts.indexes {
      func number(_ column: Int) -> Int { table.columnNumber(source.columns[column - 1].name) ?? 0 }
      var options = index.options
      options.includedColumns = options.includedColumns.map(number)
      let keys = index.parts.map { part in
        var part = part
        if part.expression == nil { part.column = number(part.column) }
        return part
      }
      commands.append(
        .createIndex(IndexDraft(tableID: id, parts: keys, isUnique: index.isUnique, options: options)))
    }
    for (column, comment) in parts.comments {
      guard let number = table.columnNumber(column) else { continue }
      commands.append(
        .setComment(
          Comment(objectID: id, subject: .column(table.attributeNumber(ofColumn: number)), text: comment)))
    }
    if !commands.isEmpty { try await session.append(commands) }
  }
}

extension Planner {
  /// The columns of a new table for a query's rows.
  fileprivate func columnDrafts(for select: SelectStatement, _ query: PreparedCommand, names: [String]) throws(SQLError)
    -> [ColumnDraft]
  {
    let columns =
      try markingDomains.analyze(.select(select), text: query.text, parameterTypes: query.parameterTypes).columns
    guard names.count <= columns.count else { throw SQLError(.syntaxError, "too many column names were specified") }
    guard !columns.isEmpty else {
      throw SQLError(.featureNotSupported, "tables without columns are not supported")
    }
    var drafts: [ColumnDraft] = []
    for (place, column) in columns.enumerated() {
      let name = place < names.count ? names[place] : column.name
      let type = column.type.oid == SQLType.unknown.oid ? .text : column.declared ?? column.type
      guard type.isStorable else {
        throw SQLError(
          .featureNotSupported, "columns of type \(type.displayName) are not supported", column: name)
      }
      guard !drafts.contains(where: { $0.name == name }) else {
        throw SQLError(.duplicateColumn, "column \"\(name)\" specified more than once").about(name)
      }
      drafts.append(ColumnDraft(name: name, type: type))
    }
    return drafts
  }
}

/// Parts of a new table that need its id.
struct TableParts {
  var indexes: [(index: IndexDefinition, source: TableDefinition)] = []
  var comments: [(column: String, text: String)] = []
  var statistics: [(source: Attachment, comment: String?)] = []
  var parents: [TableDefinition] = []
  /// The columns that only its parents declare.
  var inherited: [String] = []
  /// The texts of checks that are NO INHERIT.
  var ownChecks: [String] = []
}

extension [Event] {
  /// The first table that the events create.
  var createdTable: ObjectID? {
    for case .tableCreated(let table) in self { return table.id }
    return nil
  }
}

extension SequenceOptions {
  /// The options of a sequence, for a new one like it.
  fileprivate init(copying sequence: SequenceDefinition) {
    self.init()
    type = sequence.type
    start = sequence.start
    increment = sequence.increment
    minimum = .value(sequence.minimum)
    maximum = .value(sequence.maximum)
    cache = sequence.cache
    isCycle = sequence.isCycle
  }
}
