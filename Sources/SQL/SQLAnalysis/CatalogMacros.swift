import SQLTree
import SQLTypes

// Helpers of `information_schema` that tools call, as expressions over their arguments.
extension ExpressionAnalyzer {
  private static let macros: [String: (count: Int, text: String)] = [
    "_pg_truetypid": (2, "CASE ($2).typtype WHEN 'd' THEN ($2).typbasetype ELSE ($1).atttypid END"),
    "_pg_truetypmod": (2, "CASE ($2).typtype WHEN 'd' THEN ($2).typtypmod ELSE ($1).atttypmod END"),
    "_pg_char_max_length": (
      2, "CASE WHEN $2 < 0 THEN NULL WHEN $1 IN (1042, 1043) THEN $2 - 4 WHEN $1 IN (1560, 1562) THEN $2 END"
    ),
    "_pg_char_octet_length": (
      2, "CASE WHEN $1 IN (25, 1042, 1043) THEN CASE WHEN $2 < 0 THEN 1073741824 ELSE ($2 - 4) * 4 END END"
    ),
    "_pg_numeric_precision": (
      2,
      "CASE $1 WHEN 21 THEN 16 WHEN 23 THEN 32 WHEN 20 THEN 64 WHEN 700 THEN 24 WHEN 701 THEN 53 WHEN 1700 THEN (nullif($2, -1) - 4) >> 16 END"
    ),
    "_pg_numeric_precision_radix": (2, "CASE WHEN $1 IN (20, 21, 23, 700, 701) THEN 2 WHEN $1 = 1700 THEN 10 END"),
    "_pg_numeric_scale": (
      2, "CASE WHEN $1 IN (20, 21, 23) THEN 0 WHEN $1 = 1700 THEN (nullif($2, -1) - 4) & 65535 END"
    ),
    "_pg_datetime_precision": (
      2, "CASE WHEN $1 = 1082 THEN 0 WHEN $1 IN (1083, 1114, 1184, 1186, 1266) THEN least($2 & 65535, 6) END"
    ),
  ]

  /// nil for other functions.
  func catalogMacro(_ call: FunctionCall, _ scope: Scope) throws(SQLError) -> TypedExpression? {
    guard call.name.count == 2, call.name[0] == "information_schema", let macro = Self.macros[call.name[1]],
      macro.count == call.arguments.count
    else { return nil }
    return try with(try all(call.arguments, scope), named: []) { () throws(SQLError) in
      try inStoredText { () throws(SQLError) in try analyze(analyzer.parseExpression(macro.text), Scope(parent: nil)) }
    }
  }

  /// Runs the body while $1, $2 … and these names stand for the arguments.
  func with<Result>(
    _ arguments: [TypedExpression], named names: [String], label: String = "", _ body: () throws(SQLError) -> Result
  ) throws(SQLError) -> Result {
    let known = arguments.indices.flatMap { place in
      (["$\(place + 1)"] + names.dropFirst(place).prefix(1)).map { Program.Name($0, label: label, slot: place) }
    }
    let variables = RoutineVariables(known, arguments.map(\.type))
    let inlined = Analyzer.Routine(variables: variables, arguments: arguments, depth: analyzer.context.depth + 1)
    let outer = exchange(&analyzer.routine, with: inlined)
    defer { analyzer.routine = outer }
    return try body()
  }
}
