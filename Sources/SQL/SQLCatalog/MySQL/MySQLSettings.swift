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
  package var forTables: MySQLSettings {
    var settings = MySQLSettings()
    (settings.weekMode, settings.roundsTimes) = (weekMode, roundsTimes)
    return settings
  }
}
