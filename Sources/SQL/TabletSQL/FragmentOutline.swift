import Metadata

/// Where a fragment's SQL reads tablets, and where the conditions for their rows stand. It knows only the SQL that Kunlog writes.
package struct FragmentOutline {
  /// A tablet in FROM, UPDATE or DELETE. Other aliases than `r…` mark fallbacks that seldom run, and are left out.
  package struct Table {
    package let tablet: TabletID
    /// Its alias, such as `r0`, or else its own name.
    package let name: String
    /// Whether it is the right side of a LEFT JOIN.
    package let isOuter: Bool
  }

  /// The condition of a WHERE or ON, with the places of the tables whose rows it tests first.
  private struct Filter {
    /// Empty if the statement has no WHERE.
    let bytes: Range<Int>
    let tables: [Int]
  }

  /// The statement, or what stands in a pair of parentheses.
  private struct Level {
    enum Clause { case other, from, on(start: Int), `where`(start: Int) }

    var clause = Clause.other
    /// Whether it is a join in parentheses, which has no WHERE.
    var isJoin = false
    /// Whether its last join is a LEFT JOIN.
    var isOuter = false
    /// With RIGHT or FULL JOIN, no condition sees just the rows of a table.
    var isPadded = false
    /// The tables that have no filter yet.
    var (innerTables, outerTables) = ([Int](), [Int]())
    var filters: [Filter] = []
  }

  package private(set) var tables: [Table] = []
  private var filters: [Filter] = []
  private let bytes: [UInt8]

  package init(_ sql: String) {
    bytes = Array(sql.utf8)
    let tokens = Self.tokens(in: bytes)
    let words = tokens.map { String(decoding: bytes[$0], as: UTF8.self) }
    func word(_ place: Int) -> String { words.indices.contains(place) ? words[place] : "" }
    var (level, outerLevels) = (Level(), [Level]())
    for (place, token) in tokens.enumerated() {
      switch (words[place], level.clause) {
      case ("(", let clause):
        outerLevels.append(exchange(&level, with: Level()))
        if case .from = clause { (level.clause, level.isJoin) = (.from, true) }
      case (")", _):
        end(&level, at: token.lowerBound)
        level = outerLevels.popLast() ?? Level()
      case ("FROM", .other) where word(place - 1) != "DISTINCT": level.clause = .from
      case ("ON", .from): level.clause = .on(start: token.upperBound)
      case ("WHERE", _):
        Self.endCondition(&level, at: token.lowerBound)
        level.clause = .where(start: token.upperBound)
      case (",", .from), (",", .on), ("JOIN", _), ("LEFT", _), ("CROSS", _), ("RIGHT", _), ("FULL", _):
        Self.endCondition(&level, at: token.lowerBound)
        (level.clause, level.isOuter) = (.from, word(place - 1) == "LEFT")
        if words[place] == "RIGHT" || words[place] == "FULL" { level.isPadded = true }
      case (let word, _) where Self.boundaries.contains(word): end(&level, at: token.lowerBound)
      case (let name, _):
        let hasAlias = word(place + 1) == "AS"
        guard hasAlias ? word(place + 2).first == "r" : word(place - 1) == "UPDATE" || word(place - 1) == "FROM",
          word(place + 1) != ".", name.utf8.starts(with: "\"t".utf8), let id = UInt64(name.dropFirst(2).dropLast())
        else { continue }
        if level.isOuter { level.outerTables.append(tables.count) } else { level.innerTables.append(tables.count) }
        tables.append(
          Table(tablet: TabletID(rawValue: id), name: hasAlias ? word(place + 2) : "t\(id)", isOuter: level.isOuter))
      }
    }
    end(&level, at: bytes.count)
  }

  /// The SQL with a further first and last condition for each table, where it has a place for them.
  ///
  /// - Parameter conditions: gets the table's place in `tables`.
  package func sql(adding conditions: (Int) -> (first: String, last: String)) -> String {
    var insertions: [(place: Int, text: String)] = []
    for filter in filters where !filter.tables.isEmpty {
      let added = filter.tables.map(conditions)
      let (first, last) = (added.map(\.first).joined(separator: " AND "), added.map(\.last).joined(separator: " AND "))
      insertions +=
        filter.bytes.isEmpty
        ? [(filter.bytes.lowerBound, " WHERE \(first) AND \(last) ")]
        : [(filter.bytes.lowerBound, " \(first) AND ("), (filter.bytes.upperBound, ") AND \(last) ")]
    }
    var (result, start) = ([UInt8](), 0)
    for (place, text) in insertions.sorted(by: { $0.place < $1.place }) {
      result += bytes[start..<place]
      result += text.utf8
      start = place
    }
    return String(decoding: result + bytes[start...], as: UTF8.self)
  }

  /// No FROM or WHERE goes on beyond these words.
  private static let boundaries: Set<String> = [
    "SELECT", "WITH", "VALUES", "GROUP", "HAVING", "WINDOW", "ORDER", "LIMIT", "UNION", "EXCEPT", "INTERSECT",
    "RETURNING",
  ]

  private static func endCondition(_ level: inout Level, at end: Int) {
    switch level.clause {
    case .on(let start) where level.isOuter: level.filters.append(Filter(bytes: start..<end, tables: level.outerTables))
    case .on(let start) where level.isJoin, .where(let start):
      level.filters.append(Filter(bytes: start..<end, tables: exchange(&level.innerTables, with: [])))
    default: break
    }
    level.outerTables = []
  }

  private mutating func end(_ level: inout Level, at end: Int) {
    Self.endCondition(&level, at: end)
    if !level.isJoin { level.filters.append(Filter(bytes: end..<end, tables: level.innerTables)) }
    if !level.isPadded { filters += level.filters }
    level = Level()
  }

  /// Words, quoted texts and single signs, without comments.
  private static func tokens(in bytes: [UInt8]) -> [Range<Int>] {
    func isInWord(_ byte: UInt8) -> Bool {
      (0x61...0x7a).contains(byte | 0x20) || (0x30...0x39).contains(byte) || byte == UInt8(ascii: "_")
    }
    var (tokens, start) = ([Range<Int>](), 0)
    while start < bytes.count {
      let (byte, rest) = (bytes[start], bytes[(start + 1)...])
      let isComment = byte == UInt8(ascii: "/") && rest.first == UInt8(ascii: "*")
      var end: Int? = start + 1
      if isComment {
        end = rest.indices.dropFirst(2).first { rest[$0] == byte && rest[$0 - 1] == UInt8(ascii: "*") }.map { $0 + 1 }
      } else if byte == UInt8(ascii: "'") || byte == UInt8(ascii: "\"") {
        end = rest.firstIndex(of: byte).map { $0 + 1 }
      } else if isInWord(byte) {
        end = rest.firstIndex { !isInWord($0) }
      }
      if !isComment, byte > 0x20 { tokens.append(start..<(end ?? bytes.count)) }
      start = end ?? bytes.count
    }
    return tokens
  }
}
