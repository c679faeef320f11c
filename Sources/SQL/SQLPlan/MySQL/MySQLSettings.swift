import MySQLValues
import SQLTypes

/// The variables of a MySQL session that plans depend on. Unlike a `MySQLMode`, they are not stored with views and programs.
package struct MySQLSettings: Sendable, Hashable {
  /// The number of `collation_connection`; nil for the default.
  package var collation: Int?
  /// `group_concat_max_len`, if it is below its default.
  package var groupConcatLimit: Int?
  /// `div_precision_increment`.
  package var quotientDigits = MySQLType.quotientDigits
  /// `default_regex_flags`.
  package var regexFlags: RegexFlags = []
  /// `default_week_format`.
  package var weekMode = 0
  /// TIME_ROUND_FRACTIONAL, for views and the expressions of tables.
  package var roundsTimes = false
  /// `sql_auto_is_null`.
  package var isAutoNull = false

  package init() {}

  /// Those that apply to defaults, checks and virtual columns. MariaDB takes the others from whichever session opens the table.
  var forTables: MySQLSettings {
    var settings = MySQLSettings()
    (settings.weekMode, settings.roundsTimes) = (weekMode, roundsTimes)
    return settings
  }
}

extension Analyzer {
  /// Whether the rules of a `StoredGeneration` apply. They do not in an older stored expression, whose results must not change.
  func follows(_ generation: UInt32) -> Bool {
    min(context.expressionLevel ?? .max, planner.image.featureLevel) >= generation
  }

  /// A table's expression under the session's `MySQLSettings.forTables`; nil if these are the defaults.
  func followingSession(_ analyze: () throws(SQLError) -> TypedExpression?) throws(SQLError) -> TypedExpression? {
    guard mysqlSettings.forTables != MySQLSettings() else { return nil }
    context.followsSession = true
    defer { context.followsSession = false }
    return try analyze()
  }

  /// The defaults within an expression whose results must not change. Reading them makes the plan depend on them.
  var mysqlSettings: MySQLSettings {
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
