import Metadata
import MySQLValues
import SQLTree
import SQLTypes

extension Analyzer {
  /// Whether the rules of a `StoredGeneration` apply. They do not in an older stored expression, whose results must not change.
  func follows(_ generation: UInt32) -> Bool {
    min(context.expressionLevel ?? .max, planner.image.featureLevel) >= generation
  }

  /// A table's expression under the session's `MySQLSettings.forTables`; nil if these are the defaults.
  package func followingSession(_ analyze: () throws(SQLError) -> TypedExpression?) throws(SQLError) -> TypedExpression?
  {
    guard mysqlSettings.forTables != MySQLSettings() else { return nil }
    context.followsSession = true
    defer { context.followsSession = false }
    return try analyze()
  }

  /// The defaults within an expression whose results must not change. Reading them makes the plan depend on them.
  package var mysqlSettings: MySQLSettings {
    guard context.expressionLevel == nil || context.followsSession || clause == .defaultValue, hasRevisedCalls else {
      return MySQLSettings()
    }
    var settings = planner.session.mysql
    dependencies.mysqlSettings = settings
    guard context.expressionLevel == nil else { return settings.forTables }
    if let program = planner.session.variables { settings.collation = program.collation }
    if let number = context.viewCollation.map(Int.init) {
      settings.collation = number == 0 || number == MySQLCollation.standard.number ? nil : number
    }
    return settings
  }
}

extension Analyzer {
  /// Gives an entry of the range table the hints that follow its name.
  package func applyHints(of name: RelationName, to id: Int) throws(SQLError) {
    guard !name.indexHints.isEmpty, case .table(let table) = rangeTable[id].source, table.partition == nil else {
      return
    }
    rangeTable.setHints(try IndexHints(name.indexHints, of: table, planner.image, isStored: context.depth > 0), of: id)
  }
}
