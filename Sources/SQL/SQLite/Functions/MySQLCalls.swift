import MySQLValues
import RareMySQL
import SQLTypes

/// MySQL's functions, which are called by their name as the first argument: each connection registers a few, not hundreds.
enum MySQLCalls {
  static let all =
    [SeededRandom.function, rare, note] + MySQLRegexFunctions.all + MySQLEncodingFunctions.all
    + ["mysql_call", "mysql_brief", "mysql_local"].map { name in
      ScalarFunction(name, -1, isStrict: false) { arguments, session throws(SQLError) in
        try MySQLFunction.call(
          arguments.count > 0 ? arguments.text(0) : "", Array(arguments.all.dropFirst()), session.conversion)
      }
    }

  /// Returns the first argument of a function, and reports the function's error as a warning.
  private static let note = ScalarFunction("mysql_note", -1, isStrict: false) { arguments, session throws(SQLError) in
    let values = Array(arguments.all.dropFirst())
    guard let first = values.first else { return .null }
    do throws(SQLError) { _ = try MySQLFunction.call(arguments.text(0), values, session.conversion) } catch {
      session.noteError?(error)
    }
    return first
  }

  private static let rare = ScalarFunction("mysql_rare", -1, isStrict: false) { arguments, session throws(SQLError) in
    try RareMySQLFunctions.call(
      arguments.count > 0 ? arguments.text(0) : "", Array(arguments.all.dropFirst()), session.conversion)
  }
}
