import MySQLValues
import RareMySQL
import SQLTypes

/// MySQL's functions, which are called by their name as the first argument: each connection registers four, not hundreds.
enum MySQLCalls {
  static let all =
    [SeededRandom.function, rare] + MySQLRegexFunctions.all + MySQLEncodingFunctions.all
    + ["mysql_call", "mysql_brief", "mysql_local"].map { name in
      ScalarFunction(name, -1, isStrict: false) { arguments, session throws(SQLError) in
        try MySQLFunction.call(
          arguments.count > 0 ? arguments.text(0) : "", Array(arguments.all.dropFirst()), session.conversion)
      }
    }

  private static let rare = ScalarFunction("mysql_rare", -1, isStrict: false) { arguments, session throws(SQLError) in
    try RareMySQLFunctions.call(
      arguments.count > 0 ? arguments.text(0) : "", Array(arguments.all.dropFirst()), session.conversion)
  }
}
