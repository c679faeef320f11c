import MySQLValues
import SQLTypes

/// MySQL's functions, which are called by their name as the first argument: each connection registers three, not hundreds.
enum MySQLCalls {
  static let all =
    [SeededRandom.function] + MySQLRegexFunctions.all
    + ["mysql_call", "mysql_brief", "mysql_local"].map { name in
      ScalarFunction(name, -1, isStrict: false) { arguments, session throws(SQLError) in
        try MySQLFunction.call(
          arguments.count > 0 ? arguments.text(0) : "", Array(arguments.all.dropFirst()), session.conversion)
      }
    }
}
