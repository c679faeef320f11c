import MySQLValues
import SQLTypes
import TextSearch

/// The keys of values in GIN indexes (`IndexKeys`), each as a JSON array for `json_each`. Triggers of tablets call them.
enum IndexKeyFunctions {
  static let all: [ScalarFunction] = [
    ScalarFunction("pg_index_jsonb", 1) { a, _ in list(IndexKeys.document(a.text(0), withNames: true)) },
    ScalarFunction("pg_index_jsonb_paths", 1) { a, _ in list(IndexKeys.document(a.text(0), withNames: false)) },
    // One name, for `?`.
    ScalarFunction("pg_index_jsonb_name", 1) { a, _ in list([IndexKeys.name(a.text(0))]) },
    // An array of names, for `?|` and `?&`, which ignore NULL.
    ScalarFunction("pg_index_jsonb_names", 1) { a, _ throws(SQLError) in
      list(try a.array(0).texts.compactMap { $0.map(IndexKeys.name) })
    },
    // (array type, array)
    ScalarFunction("pg_index_array", 2) { a, _ throws(SQLError) in list(try IndexKeys.array(a.text(1), a.type(0))) },
    ScalarFunction("pg_index_lexemes", 1) { a, _ throws(SQLError) in
      .text(KeySearch.json(try TextVector(parsing: a.text(0)).entries.map(\.text)))
    },
    ScalarFunction("pg_index_trigrams", 1) { a, _ in .text(KeySearch.json(Trigrams(a.text(0)).texts)) },
    ScalarFunction("pg_index_words", 1) { a, _ in .text(KeySearch.json(WordSearch.keys(a.text(0)))) },
    ScalarFunction("pg_index_range", 1) { a, _ in .text(RangeIndexKeys.keys(of: Multirange(stored: a.blob(0)).span)) },
    // (operator with the indexed value on its left, range or element): a JSON object with the first and last key of each interval.
    ScalarFunction("pg_search_range", 2) { a, _ in .text(RangeIndexKeys.intervals(a.text(0), a[1])) },
    // What conditions look for, each a `KeySearch`.
    ScalarFunction("pg_search_lexemes", 1) { a, context throws(SQLError) in
      .text(try context.textQuery(a.text(0))?.search.json ?? "[]")
    },
    ScalarFunction("pg_search_is_exact", 1) { a, context throws(SQLError) in
      .boolean(try context.textQuery(a.text(0))?.search.isExact ?? false)
    },
    ScalarFunction("pg_search_pattern", 1) { a, _ in
      .text(KeySearch([Trigrams(pattern: a.text(0)).texts], isExact: false).json)
    },
    // (query, whether it is boolean, whether the words may be in different columns)
    ScalarFunction("pg_search_words", 3) { a, _ in
      .text(WordSearch(a.text(0), isBoolean: a.integer(1) != 0).search(isSpread: a.integer(2) != 0).json)
    },
  ]

  /// Of keys with their numbers of rows, those to look up, as a JSON array.
  static let rarest = AggregateFunction("pg_rarest_keys", 2) { _ in RarestKeys() }

  private static func list(_ keys: [UInt32]) -> StoredValue {
    .text("[" + keys.map { String($0) }.joined(separator: ",") + "]")
  }
}

private final class RarestKeys: AggregateState {
  private var keys: [(rows: Int64, key: String)] = []

  func step(_ arguments: SQLiteArguments) { keys.append((arguments.integer(1), arguments.text(0))) }
  func inverse(_ arguments: SQLiteArguments) { keys.removeFirst() }

  /// Only the first may be a prefix: the others are looked up for each of its rows.
  func value() -> StoredValue {
    let sorted = keys.sorted { $0.rows < $1.rows }.map(\.key)
    let others = sorted.dropFirst().filter { !$0.hasSuffix(KeySearch.prefixMark) }
    return .text(KeySearch.json(Array((sorted.prefix(1) + others).prefix(KeySearch.probedKeys))))
  }
}
