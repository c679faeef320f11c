import SQLTree
import SQLTypes

/// Argument names of PostgreSQL's built-in functions that have them, with defaults for optional arguments.
enum ArgumentNames {
  /// From PostgreSQL 15's `pg_proc`.
  private static let table: [String: [(name: String, standard: Constant?)]] = [
    "make_interval": [
      ("years", .integer(0)), ("months", .integer(0)), ("weeks", .integer(0)), ("days", .integer(0)),
      ("hours", .integer(0)), ("mins", .integer(0)), ("secs", .decimal("0.0")),
    ],
    "make_date": [("year", nil), ("month", nil), ("day", nil)],
    "make_time": [("hour", nil), ("min", nil), ("sec", nil)],
    "make_timestamp": [("year", nil), ("month", nil), ("mday", nil), ("hour", nil), ("min", nil), ("sec", nil)],
    "make_timestamptz": [
      ("year", nil), ("month", nil), ("mday", nil), ("hour", nil), ("min", nil), ("sec", nil), ("timezone", nil),
    ],
    "jsonb_set": [("jsonb_in", nil), ("path", nil), ("replacement", nil), ("create_if_missing", .boolean(true))],
    "jsonb_insert": [("jsonb_in", nil), ("path", nil), ("replacement", nil), ("insert_after", .boolean(false))],
    "jsonb_set_lax": [
      ("jsonb_in", nil), ("path", nil), ("replacement", nil), ("create_if_missing", .boolean(true)),
      ("null_value_treatment", .string("use_json_null")),
    ],
    "jsonb_path": [("target", nil), ("path", nil), ("vars", .string("{}")), ("silent", .boolean(false))],
    "parse_ident": [("str", nil), ("strict", .boolean(true))],
  ]

  /// The call with positional arguments only; nil if the function has no such argument names.
  static func positional(_ call: FunctionCall) -> FunctionCall? {
    guard let names = call.name.last.flatMap({ table[$0.hasPrefix("jsonb_path_") ? "jsonb_path" : $0] }),
      call.arguments.count <= names.count
    else { return nil }
    var given: [Expression?] = Array(repeating: nil, count: names.count)
    for (index, argument) in call.arguments.enumerated() {
      var place = index
      if let name = call.argumentNames[index] {
        guard let found = names.firstIndex(where: { $0.name == name }) else { return nil }
        place = found
      }
      guard given[place] == nil else { return nil }
      given[place] = argument
    }
    let count = (given.lastIndex { $0 != nil } ?? -1) + 1
    var result = call
    result.argumentNames = [:]
    result.arguments = []
    for (argument, name) in zip(given, names).prefix(count) {
      guard let value = argument ?? name.standard.map({ .constant($0, location: call.location) }) else { return nil }
      result.arguments.append(value)
    }
    return result
  }
}
