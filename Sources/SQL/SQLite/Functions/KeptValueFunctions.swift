import SQLTypes

/// Numbered places for the values of volatile calls that the SQL of one expression names several times.
enum KeptValueFunctions {
  static let all: [ScalarFunction] = [
    // The first place and the number of places.
    ScalarFunction("pg_forget", 2, isDeterministic: false) { a, context in
      for offset in 0..<max(0, a.integer(1)) { context.keptValues[a.integer(0) &+ offset] = nil }
      return .boolean(true)
    },
    ScalarFunction("pg_is_kept", 1, isDeterministic: false) { a, context in
      .boolean(context.keptValues[a.integer(0)] != nil)
    },
    ScalarFunction("pg_kept", 1, isDeterministic: false) { a, context in context.keptValues[a.integer(0)] ?? .null },
    ScalarFunction("pg_keep", 2, isStrict: false, isDeterministic: false) { a, context in
      let value = a[1]
      context.keptValues[a.integer(0)] = value
      return value
    },
  ]
}
