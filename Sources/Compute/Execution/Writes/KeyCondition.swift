import SQLTypes

/// `a = $1`, or the same for several keys.
struct KeyCondition {
  let sql: String
  let values: [StoredValue]

  /// - Parameter operators: for each name, if they are not `=`. A null in a key stands for IS NULL.
  init(_ names: [String], keys: [[StoredValue]], operators: [String] = []) {
    var count = 0
    let alternatives = keys.map { key in
      names.indices.map { place in
        guard !key[place].isNull else { return "\(names[place]) IS NOT DISTINCT FROM NULL" }
        count += 1
        return "\(names[place]) \(operators.isEmpty ? "=" : operators[place]) $\(count)"
      }.joined(separator: " AND ")
    }
    values = keys.joined().filter { !$0.isNull }
    guard names.count == 1, keys.count > 1, operators.isEmpty, count == keys.count else {
      sql = keys.count == 1 ? alternatives[0] : alternatives.map { "(\($0))" }.joined(separator: " OR ")
      return
    }
    sql = "\(names[0]) IN (\((1...keys.count).map { "$\($0)" }.joined(separator: ", ")))"
  }

  /// The keys in parts for one statement each; the last key is repeated to fill a part, because few texts mean few plans.
  static func parts(_ keys: [[StoredValue]], of size: Int) -> [[[StoredValue]]] {
    stride(from: 0, to: keys.count, by: size).map { start in
      let part = Array(keys[start..<min(start + size, keys.count)])
      return part.count == 1 ? part : part + Array(repeating: part[part.count - 1], count: size - part.count)
    }
  }
}
