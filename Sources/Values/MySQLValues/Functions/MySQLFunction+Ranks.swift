import SQLTypes

/// The steps of MATCH's rank. A search is given as a query and whether that is in boolean mode. Lists are separated by blanks.
extension MySQLFunction {
  static let ranks = [
    // A query in boolean mode for the rows that have hits.
    MySQLFunction("_match_words", "ti>t") { a in .text(a.search(0).rankedWords.joined(separator: " ")) },
    MySQLFunction("_match_hits", "tit*t>t", acceptsNull: true) { a in
      .text(a.search(0).hits(a.texts(from: 2)).map(String.init).joined(separator: " "))
    },
    // From a search, the hits of all rows, and the number of rows: each word's inverse document frequency.
    MySQLFunction("_match_weights", "titi>t") { a throws(SQLError) in
      var counts = a.search(0).rankedWords.map { _ in 0.0 }
      for hit in a.text(2).split(separator: " ") {
        if let place = Int(hit), counts.indices.contains(place) { counts[place] += 1 }
      }
      let rows = Double(max(1, a.integer(3)))
      let weights = try counts.map { count throws(SQLError) in
        try NumericValue(rounding: count == rows || count == 0 ? 1.0001 : rows / count).logarithm(
          base: NumericValue(rounding: 10.0)
        ).text
      }
      return .text(weights.joined(separator: " "))
    },
    // The weights, a search, and the columns.
    MySQLFunction("_match_rank", "ttit*t>f", acceptsNull: true) { a in
      .real(a.search(1).rank(a.texts(from: 3), weights: a.text(0).split(separator: " ").compactMap { Double($0) }))
    },
  ]
}

extension MySQLArguments {
  fileprivate func search(_ place: Int) -> WordSearch { WordSearch(text(place), isBoolean: integer(place + 1) != 0) }
  fileprivate func texts(from place: Int) -> [String] { values.dropFirst(place).compactMap(\.textValue) }
}
