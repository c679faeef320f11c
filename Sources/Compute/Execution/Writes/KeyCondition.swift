import SQLTypes

/// `a = $1`, or the same for several keys.
struct KeyCondition {
  /// One key, or as many as this: few texts mean few plans.
  private static let size = 100

  let sql: String
  let values: [StoredValue]

  init(_ names: [String], keys: [[StoredValue]]) {
    let alternatives = keys.indices.map { place in
      names.enumerated().map { "\($1) = $\(place * names.count + $0 + 1)" }.joined(separator: " AND ")
    }
    values = keys.flatMap { $0 }
    guard names.count == 1, keys.count > 1 else {
      sql = keys.count == 1 ? alternatives[0] : alternatives.map { "(\($0))" }.joined(separator: " OR ")
      return
    }
    sql = "\(names[0]) IN (\((1...keys.count).map { "$\($0)" }.joined(separator: ", ")))"
  }

  /// The keys in parts for one statement each; the last key is repeated to fill a part.
  static func parts(_ keys: [[StoredValue]]) -> [[[StoredValue]]] {
    stride(from: 0, to: keys.count, by: size).map { start in
      let part = Array(keys[start..<min(start + size, keys.count)])
      return part.count == 1 ? part : part + Array(repeating: part[part.count - 1], count: size - part.count)
    }
  }
}
