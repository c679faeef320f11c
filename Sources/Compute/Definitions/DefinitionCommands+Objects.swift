import EventLoop
import Execution
import LocalSQL
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

/// Sequences and views.
extension DefinitionCommands {
  func createSequence(_ statement: CreateSequenceStatement, text: String) async throws(SQLError) {
    let schema = try await session.temporaryObjects.creationSchema(
      statement.name, isTemporary: statement.isTemporary)
    if session.image.relation(named: statement.name.name, in: schema.id) != nil {
      let error = SQLError.existingRelation(statement.name.name)
      guard statement.ifNotExists else { throw error }
      session.report(.skipped(error))
      return
    }
    let options = try sequenceOptions(statement.options, text: text)
    try await session.append([
      .createSequence(
        SequenceDraft(schemaID: schema.id, name: statement.name.name, ownerID: session.roleID, options: options))
    ])
  }

  func alterSequence(
    _ name: RelationName, ifExists: Bool, _ options: [DefinitionOption], text: String
  ) async throws(SQLError) {
    guard let found = try session.catalog.optionalRelation(name) else {
      let error = SQLError.missingRelation(name.name)
      guard ifExists else { throw error }
      session.report(.skipped(error))
      return
    }
    guard case .sequence(let sequence) = found else {
      throw SQLError(.wrongObjectType, "\"\(name.name)\" is not a sequence")
    }
    try session.catalog.checkOwner(of: .sequence(sequence))
    try await session.append([.alterSequence(sequence.id, try sequenceOptions(options, text: text))])
  }

  /// The options of CREATE and ALTER SEQUENCE, and of identity columns.
  func sequenceOptions(_ options: [DefinitionOption], text: String) throws(SQLError) -> SequenceOptions {
    var result = SequenceOptions()
    var seen: Set<String> = []
    for option in options {
      guard seen.insert(option.name).inserted else {
        throw SQLError(
          .syntaxError, "conflicting or redundant options", position: text.characterPosition(of: option.location))
      }
      switch option.name {
      case "as":
        guard case .name(let words) = option.value, let word = words.last, let type = SQLType.named(word),
          [SQLType.int2, .int4, .int8].contains(type)
        else {
          throw SQLError(.invalidParameterValue, "sequence type must be smallint, integer, or bigint")
        }
        result.type = type
      case "increment": result.increment = try integer(option)
      case "minvalue": result.minimum = option.value == .none ? .standard : .value(try integer(option))
      case "maxvalue": result.maximum = option.value == .none ? .standard : .value(try integer(option))
      case "start": result.start = try integer(option)
      case "restart": result.restart = option.value == .none ? .atStart : .at(try integer(option))
      case "cache": result.cache = try integer(option)
      case "cycle":
        if case .boolean(let flag) = option.value { result.isCycle = flag }
      case "owned_by": result.owner = try owner(option)
      default:
        throw SQLError(
          .featureNotSupported, "sequence option \"\(option.name)\" is not supported",
          position: text.characterPosition(of: option.location))
      }
    }
    return result
  }

  private func integer(_ option: DefinitionOption) throws(SQLError) -> Int64 {
    switch option.value {
    case .integer(let number): return number
    case .decimal(let text):
      guard let number = Int64(text) else {
        throw SQLError(.numericValueOutOfRange, "value \"\(text)\" is out of range for type bigint")
      }
      return number
    default: throw SQLError(.syntaxError, "\(option.name) requires a numeric value")
    }
  }

  private func owner(_ option: DefinitionOption) throws(SQLError) -> SequenceOptions.Owner {
    guard case .names(let words) = option.value else {
      throw SQLError(.syntaxError, "invalid OWNED BY option")
    }
    if words == ["none"] { return .none }
    guard words.count >= 2, let column = words.last else {
      throw SQLError(
        .syntaxError, "invalid OWNED BY option", hint: "Specify OWNED BY table.column or OWNED BY NONE.")
    }
    let name = RelationName(schema: words.count > 2 ? words[words.count - 3] : nil, name: words[words.count - 2])
    let table = try session.catalog.table(name)
    guard let number = table.columnNumber(column) else {
      throw SQLError.missingColumn(column, of: table.name)
    }
    return .column(table.id, number: number)
  }

  // MARK: Views

  func createView(_ written: CreateViewStatement, text: String) async throws(SQLError) {
    let (statement, text) = try Self.unwrapped(written).map { ($0, $0.queryText) } ?? (written, text)
    var schema = try await session.temporaryObjects.creationSchema(
      statement.name, isTemporary: statement.isTemporary)
    if schema.session == nil, statement.name.schema == nil, try readsTemporaryObjects(statement.query, text: text) {
      session.report(
        .skipped(.successfulCompletion, "view \"\(statement.name.name)\" will be a temporary view"))
      schema = try await session.temporaryObjects.schema()
    }
    if let existing = session.image.relation(named: statement.name.name, in: schema.id) {
      guard statement.orReplace, case .view(let view) = existing else {
        if statement.orReplace { throw SQLError(.wrongObjectType, "\"\(statement.name.name)\" is not a view") }
        throw SQLError.existingRelation(statement.name.name)
      }
      try session.catalog.checkOwner(of: .view(view))
    }
    try await session.catalogWriter.append(deriving: { () throws(SQLError) in
      try commands(creating: statement, in: schema, text: text)
    })
  }

  private func commands(creating statement: CreateViewStatement, in schema: SchemaDefinition, text: String)
    throws(SQLError) -> [Command]
  {
    let planner = session.state.planner()
    try session.catalog.checkAccess(
      planner.checking.analyze(.select(statement.query), text: text, parameterTypes: []).dependencies)
    var view = try planner.view(statement.query, columnNames: statement.columnNames, text: text)
    // Views of older versions have the base types of domains, bigint for xid8, and the precision from before a cast. They keep these.
    if case .view(let old)? = session.image.relation(named: statement.name.name, in: schema.id) {
      for (place, column) in zip(view.columns.indices, old.columns) {
        let type = view.columns[place].type
        if type.oid != column.type.oid || type.typmod < 0 && column.type.typmod >= 0 && statement.query.mysql == nil,
          [type.withoutDomain.oid, type.plain.oid, type.withoutXid8.oid].contains(column.type.oid)
        {
          view.columns[place].type = column.type
        }
      }
    }
    let draft = ViewDraft(
      schemaID: schema.id, name: statement.name.name, ownerID: session.roleID,
      query: try session.state.alterationPlanner(session.image).qualified(statement.queryText),
      columns: view.columns, dependencies: view.dependencies)
    let options = try AttachmentCommands(session: session).options(
      statement.options, ofView: session.image.relation(named: draft.name, in: schema.id)?.id, keepsOthers: false)
    let rewrites = statement.orReplace ? try WidenedView(session: session, draft: draft).rewrites() : []
    return [.createView(draft, orReplace: statement.orReplace)] + options + rewrites
  }

  /// The view that `SELECT mysql.query('…')` stands for, which is how scripts and dumps write one of MySQL's dialect.
  /// Further arguments name its columns.
  private static func unwrapped(_ view: CreateViewStatement) throws(SQLError) -> CreateViewStatement? {
    guard case .select(let core) = view.query.body, core.targets.count == 1,
      view.query == SelectStatement(body: .select(SelectCore(targets: core.targets))),
      case .function(let call) = core.targets[0].expression, call.name == ["mysql", "query"]
    else { return nil }
    let texts = call.arguments.compactMap { if case .constant(.string(let text), _) = $0 { text } else { nil } }
    guard texts.count == call.arguments.count, let stored = texts.first else { return nil }
    let parsed = try CatalogText.parse(stored)
    guard parsed.count == 1, case .select(let query) = parsed[0].statement else {
      throw SQLError(.syntaxError, "the argument of mysql.query must be one query")
    }
    var view = view
    (view.query, view.queryText) = (query, stored)
    if view.columnNames.isEmpty { view.columnNames = Array(texts.dropFirst()) }
    return view
  }

  /// Whether a view's query depends on a temporary object, with which the view has to go.
  private func readsTemporaryObjects(_ query: SelectStatement, text: String) throws(SQLError) -> Bool {
    guard session.state.temporary.schemaID != nil else { return false }
    let dependencies = try session.state.planner().checking.analyze(.select(query), text: text, parameterTypes: [])
      .dependencies
    let schemas =
      dependencies.tables.keys.compactMap { session.image.tables[$0]?.schemaID }
      + dependencies.views.values.map(\.schemaID)
    return schemas.contains { $0 == session.state.temporary.schemaID }
  }
}
