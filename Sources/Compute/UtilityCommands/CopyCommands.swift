import EventLoop
import Execution
import Metadata
import PreparedStatements
import RowStreams
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import SessionModel

/// COPY.
@LoopActor
struct CopyCommands {
  let session: ComputeSession

  func run(
    _ statement: CopyStatement, _ command: PreparedCommand, _ scope: StatementScope, endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    switch statement.endpoint {
    case .client: break
    case .file, .program:
      throw SQLError(
        .featureNotSupported, "COPY with a file or program of the server is not supported",
        hint: "Use COPY … FROM STDIN or TO STDOUT; psql's \\copy does.")
    }
    let options = try CopyOptions(copyOptions(statement.options, text: command.text), isFrom: statement.isFrom)
    return statement.isFrom
      ? try await copyIn(statement, options, text: command.text, scope, endsTransaction: endsTransaction)
      : try await copyOut(statement, options, command, scope, endsTransaction: endsTransaction)
  }

  /// Converts the options of the syntax tree.
  private func copyOptions(_ options: [DefinitionOption], text: String) -> [CopyOptions.Option] {
    options.map { option in
      let argument: CopyOptions.Argument
      switch option.value {
      case .none: argument = .absent
      case .string(let text), .decimal(let text): argument = .text(text)
      case .integer(let number): argument = .text(String(number))
      case .boolean(let flag): argument = .text(flag ? "true" : "false")
      case .name(let names): argument = .text(names.joined(separator: "."))
      case .names(let names): argument = .list(names)
      case .star: argument = .star
      }
      return CopyOptions.Option(
        name: option.name, argument: argument,
        position: text.characterPosition(of: option.location))
    }
  }

  // MARK: TO STDOUT

  private func copyOut(
    _ statement: CopyStatement, _ options: CopyOptions, _ command: PreparedCommand, _ scope: StatementScope,
    endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    let query: Statement
    switch statement.source {
    case .query(let inner): query = inner
    case .table(let name, let columns):
      var (columns, takesAll) = (columns, columns.isEmpty)
      if takesAll, case .table(let table) = try session.catalog.relation(name),
        table.columns.contains(where: \.isGenerated)
      {
        (columns, takesAll) = (table.declaredColumns.filter { !$0.isGenerated }.map(\.name), false)
      }
      let targets =
        takesAll
        ? [SelectTarget(expression: .column([], isStar: true, location: -1))]
        : columns.map { SelectTarget(expression: .column([$0], isStar: false, location: -1)) }
      if case .table(let table) = try session.catalog.relation(name), table.partitioning != nil {
        throw SQLError(
          .wrongObjectType, "cannot copy from partitioned table \"\(table.name)\"",
          hint: "Try the COPY (SELECT ...) TO variant.")
      }
      var core = SelectCore(targets: targets)
      var own = name
      own.includesDescendants = false
      core.from = [.table(own, alias: nil)]
      query = .select(SelectStatement(body: .select(core)))
    }
    let planned = try await session.plans.inner(query, text: command.text)
    guard let columns = planned.columns else {
      throw SQLError(.featureNotSupported, "COPY query must have a RETURNING clause")
    }
    let outcome = try await session.runner.run(planned, [], scope, .init(isLast: endsTransaction, isReadAtOnce: true))
    let source = outcome.rows ?? StaticSource(RowBatch(columnCount: columns.count))
    return .copyOut(session.runner.rows(columns, source, scope) { .copied(rows: $0) }, options)
  }

  // MARK: FROM STDIN

  private func copyIn(
    _ statement: CopyStatement, _ options: CopyOptions, text: String, _ scope: StatementScope, endsTransaction: Bool
  ) async throws(SQLError) -> StatementResult {
    guard case .table(var name, let names) = statement.source else {
      throw SQLError(.syntaxError, "COPY FROM needs a table")
    }
    var relation = try session.catalog.relation(name, text: text)
    switch relation {
    case .table(let table):
      if let root = hashRoot(restoring: table, columns: names), !options.isVerbatim || isUncommitted(root) {
        relation = .table(root)
        name = RelationName(schema: session.image.schemas[root.schemaID]?.name, name: root.name)
      }
    case .view(let view) where session.image.triggers(of: view.id).contains(where: { $0.rule == nil }): break
    case .view(let view): throw SQLError(.wrongObjectType, "cannot copy to view \"\(view.name)\"")
    case .sequence(let sequence): throw SQLError(.wrongObjectType, "cannot copy to sequence \"\(sequence.name)\"")
    case .index(let index): throw SQLError(.wrongObjectType, "cannot copy to index \"\(index.name)\"")
    }
    let verbatim = try options.isVerbatim ? verbatimCopy(into: relation, columns: names) : nil
    return try await session.runner.copy(
      into: name, columns: names, where: statement.condition, options, text: text, verbatim: verbatim, scope,
      endsTransaction: endsTransaction)
  }

  /// A role may bypass only the rules that it has just made. Domains and existing parents have rules of their own.
  private func verbatimCopy(into relation: Relation, columns: [String]) throws(SQLError) -> VerbatimCopy {
    guard case .table(let table) = relation, isUncommitted(table) else {
      throw SQLError(
        .objectNotInPrerequisiteState, "COPY VERBATIM needs a table that was created in the current transaction")
    }
    let image = session.image
    let family = image.family(of: table.id)
    for member in family { try session.catalog.checkOwner(of: .table(member)) }
    return VerbatimCopy(
      tables: family.map(\.id), columns: columns, checksDomains: !session.state.isSuperuser,
      checksMySQLTypes: !image.ancestry(of: table).allSatisfy(isUncommitted))
  }

  /// Whether the running transaction has created the table and all its partitions.
  private func isUncommitted(_ table: TableDefinition) -> Bool {
    session.image.family(of: table.id).allSatisfy { session.services.metadata.image.tables[$0.id] == nil }
  }

  /// PostgreSQL's dumps fill each hash partition by its name, but its hash function is not ours. Returns the partitioned
  /// table to copy into instead. nil if this is no dump, or if defaults, triggers or privileges would make a difference.
  private func hashRoot(restoring partition: TableDefinition, columns: [String]) -> TableDefinition? {
    let image = session.image
    var chain = [partition]
    while let parent = chain.last?.partition.flatMap({ image.tables[$0.parentID] }) { chain.append(parent) }
    // pg_restore --jobs empties each partition in the transaction that fills it, which would delete rows of the others.
    let (committed, own) = (
      session.services.metadata.image.tablets(of: partition.id).first, image.tablets(of: partition.id).first
    )
    let isEmptied = committed.map { $0.id != own?.id || $0.generation != own?.generation } ?? false
    guard let top = chain.lastIndex(where: { $0.partitioning?.strategy == .hash }), top > 0, !isEmptied,
      !session.state.settings.flag("row_security"),
      partition.columns.allSatisfy({ $0.isGenerated || columns.contains($0.name) }),
      chain[...top].allSatisfy({
        (image.attachments[$0.id] ?? []).allSatisfy { $0.isInternal || $0.membership != nil }
      }),
      image.privileges(of: session.roleID, on: chain[top].id).contains(.insert)
    else { return nil }
    return chain[top]
  }
}
