/// Registers a function when a connection first meets its name. Registering all of them is most of the cost of opening a connection.
struct NeededFunctions {
  /// SQLite has no function with such a name, and never calls one for an operator.
  private static let prefixes = ["pg_", "mysql_"]
  private static let initials = prefixes.compactMap(\.utf8.first)
  private static let scalars = Dictionary(grouping: PostgresFunctions.allScalars) { group(of: $0.name) }
  private static let aggregates = Dictionary(grouping: PostgresFunctions.allAggregates) { group(of: $0.name) }

  private let context: SessionContext
  private var registered: Set<String> = []

  /// Registers those that cannot wait.
  init(on database: SQLiteDatabase, context: SessionContext) throws(SQLiteError) {
    self.context = context
    try register("", on: database)
  }

  /// A name within a string or a comment counts too, which does no harm.
  mutating func register(namedIn sql: String, on database: SQLiteDatabase) throws(SQLiteError) {
    var sql = sql
    for name in sql.withUTF8(Self.possibleNames) { try register(name, on: database) }
  }

  private static func possibleNames(in sql: UnsafeBufferPointer<UInt8>) -> [String] {
    var (names, start) = ([String](), 0)
    for end in 0...sql.count where end == sql.count || !isInName(sql[end]) {
      if end > start, initials.contains(sql[start] | 0x20) {
        names.append(String(decoding: sql[start..<end], as: UTF8.self).lowercased())
      }
      start = end + 1
    }
    return names
  }

  private mutating func register(_ group: String, on database: SQLiteDatabase) throws(SQLiteError) {
    let (scalars, aggregates) = (Self.scalars[group] ?? [], Self.aggregates[group] ?? [])
    guard !scalars.isEmpty || !aggregates.isEmpty, !registered.contains(group) else { return }
    // The last definition counts, and SQLite refuses to replace one while a statement runs.
    var seen: Set<String> = []
    for aggregate in aggregates.reversed() where seen.insert("\(aggregate.name)/\(aggregate.argumentCount)").inserted {
      try database.register(aggregate, context: context)
    }
    for function in scalars.reversed() where seen.insert("\(function.name)/\(function.argumentCount)").inserted {
      try database.register(function, context: context)
    }
    registered.insert(group)
  }

  /// Empty for a function that cannot wait.
  private static func group(of name: String) -> String {
    prefixes.contains(where: name.hasPrefix) && name.utf8.allSatisfy(isInName) ? name.lowercased() : ""
  }

  private static func isInName(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case "a"..."z", "A"..."Z", "0"..."9", "_": true
    default: false
    }
  }
}
