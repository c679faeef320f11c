import EventLoop
import Execution
import Metadata
import Planning
import PreparedStatements
import SQLParser
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import TabletSQL

/// Materialized views: tables with the rows of a query.
extension DefinitionCommands {
  /// The command for CREATE TABLE AS or CREATE MATERIALIZED VIEW.
  func creation(
    of draft: TableDraft, _ statement: CreateTableAsStatement, _ query: SelectStatement, text: String
  ) throws(SQLError) -> Command {
    guard let written = statement.viewQuery else { return .createTable(draft) }
    var draft = draft
    if let option = statement.options.last(where: { $0.name == ContinuousPlan.option }) {
      guard option.text.lowercased() == "continuous" else {
        throw SQLError(.invalidParameterValue, "the only value of parameter \"refresh\" is 'continuous'")
      }
      _ = try session.state.alterationPlanner(session.image).continuousPlan(query)
      draft.options[option.name] = "continuous"
    }
    let view = try session.state.planner().view(query, columnNames: [], text: text)
    let shown = try session.state.alterationPlanner(session.image).qualified(written)
    return .materializedView(.create(draft, query: shown, dependencies: view.dependencies))
  }

  /// REFRESH MATERIALIZED VIEW: replaces the rows in one transaction. CONCURRENTLY makes no difference, because readers
  /// do not wait for writers.
  func refresh(_ name: RelationName, isFilled: Bool, text: String, _ scope: StatementScope) async throws(SQLError) {
    let table = try session.catalog.table(name, text: text)
    guard let view = session.image.materializedViews[table.id] else {
      throw SQLError(.featureNotSupported, "\"\(table.name)\" is not a materialized view")
    }
    try session.catalog.checkMayMaintain(table, kind: "materialized view")
    let schema = session.image.schemas[table.schemaID]?.name ?? "public"
    session.transactions.beginImplicitly()
    session.admission.filledView = table.id
    defer { session.admission.filledView = nil }
    try await session.writer.lock(table: table.id)
    let old = "DELETE FROM \(TabletSchema.quoted(schema)).\(TabletSchema.quoted(table.name))"
    try await session.internalStatements.write(InternalStatement(old), scope)
    if isFilled, !session.state.isImporting,
      case .select(let query)? = try SQLParser.parse(view.query).first?.statement
    {
      let insert = InsertStatement(table: RelationName(schema: schema, name: table.name), source: .query(query))
      // Its functions and policies are those of its owner.
      try session.state.settings.enter(as: session.image.roles[table.ownerID]?.name)
      _ = try await fill(insert, PreparedCommand(text: view.query, tree: .select(query)), [], scope)
      session.state.settings.leave()
    }
    try await noteRefresh(of: table.id, isFilled: isFilled)
  }

  func noteRefresh(of id: ObjectID, isFilled: Bool) async throws(SQLError) {
    let index = session.services.metadata.imageIndex
    try await session.append([.materializedView(.refresh(id, isPopulated: isFilled, asOf: index))])
  }
}
