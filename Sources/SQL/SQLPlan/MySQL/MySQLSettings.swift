import MySQLValues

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
  /// TIME_ROUND_FRACTIONAL, for views.
  package var roundsTimes = false
  /// `sql_auto_is_null`.
  package var isAutoNull = false

  package init() {}
}

extension Analyzer {
  /// Whether the rules of a feature level apply. They do not in an older stored expression, whose results must not change.
  func follows(level: UInt32) -> Bool { min(expressionLevel ?? .max, planner.image.featureLevel) >= level }

  /// The defaults within a stored expression. Reading them makes the plan depend on them.
  var mysqlSettings: MySQLSettings {
    guard expressionLevel == nil, hasRevisedCalls else { return MySQLSettings() }
    var settings = planner.session.mysql
    dependencies.mysqlSettings = settings
    if let program = planner.session.variables { settings.collation = program.collation }
    if let number = viewCollation.map(Int.init) {
      settings.collation = number == 0 || number == MySQLCollation.standard.number ? nil : number
    }
    return settings
  }
}
