import SQLTypes

/// Functions of `ltree`.
enum LabelPathFunctions {
  static let all: [ScalarFunction] = [
    // The first text behind a path and all that are below it.
    ScalarFunction("pg_ltree_end", 1) { a, _ in .text(a.text(0).isEmpty ? "\u{10FFFF}" : a.text(0) + "/") },
    ScalarFunction("pg_ltree_part", 3) { a, _ throws(SQLError) in
      try part(labels(a), Int(a.integer(1)), Int(a.integer(2)))
    },
    // (path, offset, length, whether it goes to the end); negative numbers count from the end.
    ScalarFunction("pg_ltree_subpath", 4) { a, _ throws(SQLError) in
      let (all, offset, length) = (labels(a), Int(a.integer(1)), Int(a.integer(2)))
      let start = offset < 0 ? all.count + offset : offset
      return try part(all, start, a.integer(3) == 1 || length < 0 ? all.count + length : start + length)
    },
    ScalarFunction("pg_ltree_index", 3) { a, _ in
      let (all, wanted, offset) = (labels(a), labels(a, 1), Int(a.integer(2)))
      let places = all.indices.dropFirst(offset < 0 ? max(0, all.count + offset) : offset)
      return .int(places.first { !wanted.isEmpty && all[$0...].starts(with: wanted) } ?? -1)
    },
    ScalarFunction("pg_ltree_ancestor", -1) { a, _ in
      let paths = (0..<a.count).map { labels(a, $0) }
      guard let first = paths.first, !paths.contains([]) else { return .null }
      let count = paths.map { zip($0.dropLast(), first).prefix(while: ==).count }.min() ?? 0
      return .text(first.prefix(count).joined(separator: "."))
    },
    ScalarFunction("pg_ltree_matches", 2) { a, _ throws(SQLError) in
      .boolean(try LabelPattern(a.text(1)).matches(a.text(0)))
    },
    ScalarFunction("pg_ltree_matches_any", 2) { a, _ throws(SQLError) in
      for text in try a.array(1).texts {
        guard let text else { throw SQLError(.nullValueNotAllowed, "array must not contain nulls") }
        if try LabelPattern(text).matches(a.text(0)) { return .boolean(true) }
      }
      return .boolean(false)
    },
  ]

  private static func labels(_ a: SQLiteArguments, _ index: Int = 0) -> [Substring] {
    a.text(index).split(separator: ".")
  }

  private static func part(_ labels: [Substring], _ start: Int, _ end: Int) throws(SQLError) -> StoredValue {
    guard labels.indices.contains(start), start <= end else {
      throw SQLError(.invalidParameterValue, "invalid positions")
    }
    return .text(labels[start..<min(end, labels.count)].joined(separator: "."))
  }
}
