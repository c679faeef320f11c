import CatalogWrites
import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import TabletSQL

/// Definitions are tried before they are recorded. A recorded definition that tablets refuse would stop the shards.
extension DefinitionCommands {
  /// Records commands that define tables or indexes, after the local SQLite has accepted the resulting tables. It has
  /// the same functions and collations as the tablets.
  ///
  /// - Parameter expressions: scalar SQL that this node will have to evaluate, such as defaults.
  /// - Throws: 0A000 if SQLite refuses one; then nothing is recorded.
  @discardableResult
  func appendTried(
    _ commands: [Command], relation: String, expressions: [String] = []
  ) async throws(SQLError) -> [Event] {
    try await tryOut(commands, relation: relation, expressions: expressions)
    return try await session.append(commands)
  }

  /// The same without appending them.
  func tryOut(_ commands: [Command], relation: String, expressions: [String] = []) async throws(SQLError) {
    for statements in trials(commands) + expressions.map({ ["SELECT \($0)"] }) {
      do {
        try await session.state.inScope { (scope) throws(SQLError) in
          try await session.services.local.attempt(
            statements, context: session.state.localContext, scope: scope.cancellation)
        }
      } catch {
        guard error.sqlState != .queryCanceled, error.sqlState != .outOfMemory else { throw error }
        throw SQLError(
          error.sqlState == .statementTooComplex ? .statementTooComplex : .featureNotSupported,
          "the definition of relation \"\(relation)\" is not supported", detail: error.message,
          hint: "Simplify the expressions of its checks and defaults.", table: relation)
      }
    }
  }

  /// The statements that make a tablet of each table that the commands define or index. Empty if the log will refuse
  /// the commands; its error is the better one.
  private func trials(_ commands: [Command]) -> [[String]] {
    guard case .success(let events) = session.image.decision(on: commands, by: session.user)
    else {
      return []
    }
    var after = session.image
    var tables: [ObjectID] = []
    for event in events {
      after.apply(event, at: session.image.index + 1)
      switch event {
      case .tableCreated(let table), .tableAltered(let table, true): tables.append(table.id)
      case .indexCreated(let index): tables.append(index.tableID)
      default: break
      }
    }
    let tablet = TabletID(rawValue: 1)
    return Set(tables).sorted().compactMap { id in
      guard let table = after.tables[id] else { return nil }
      let indexes = after.indexes(of: id).sorted { $0.id < $1.id }
      return TabletSchema.createStatements(tablet, table, indexes: indexes) + [TabletSchema.trialStatement(tablet)]
    }
  }

  /// The SQL that this node runs for the defaults of the statement's columns. A default that does not fit its column has none.
  func defaultTexts(
    _ statement: CreateTableStatement, _ columns: [ColumnDraft], text: String
  ) -> [String] {
    var texts: [String] = []
    for declaration in statement.columns {
      // LIKE adds columns between the declared ones.
      guard let column = columns.first(where: { $0.name == declaration.name }) else { continue }
      for constraint in declaration.constraints {
        guard case .defaultValue(let expression) = constraint.kind,
          case .expression(let local)? = try? session.state.planner().scalar(expression, as: column.type, text: text)
            .value
        else { continue }
        texts.append(local.sql)
      }
    }
    return texts
  }
}
