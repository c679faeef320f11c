import SQLTypes

/// Estimates from above what InnoDB logs when all values of a row change. That record must fit into one page.
///
/// It has each former value in the row's page once, and twice if its column is in a key. Of a value outside the page, it has a
/// reference, and twice what indexes have of it.
struct UndoRecord: Sendable, Equatable {
  static let mostBytes = 16_200
  private static let pageRowBytes = 8126
  private static let referenceBytes = 48

  /// By place, the most bytes that a key has of the column; 0 if none has it.
  private var indexedBytes: [Int]

  init(columns: [MySQLColumn?], indexes: [MySQLTable.Index]) {
    indexedBytes = columns.map { $0?.isKey == true ? InnoDBLimits.keyBytes : 0 }
    for index in indexes {
      for (place, prefix) in zip(index.columns, index.prefixes) {
        let bytes = prefix.map { $0 * (columns[place]?.form.characterBytes ?? 1) } ?? InnoDBLimits.keyBytes
        indexedBytes[place] = max(indexedBytes[place], bytes)
      }
    }
  }

  func fits(_ row: [StoredValue], _ columns: [MySQLColumn?]) -> Bool {
    func length(_ place: Int) -> Int { columns[place]?.form.bytes(of: row[place]) ?? 0 }
    if columns.indices.reduce(0, { $0 + (length($1) + 4) * (indexedBytes[$1] > 0 ? 2 : 1) }) < Self.pageRowBytes {
      return true
    }
    var (bytes, room) = (0, Self.pageRowBytes)
    // Values that may be inside or outside the page, with what they add to the record if they are inside.
    var movable: [(length: Int, gain: Int)] = []
    for case (let place, let column?) in columns.enumerated() {
      let (length, copies) = (length(place), indexedBytes[place] > 0 ? 2 : 1)
      let (inside, outside) = ((length + 4) * copies, (min(length, indexedBytes[place]) + Self.referenceBytes) * copies)
      if column.isKey || length <= 40 || !InnoDBLimits.canOverflow(column.form) {
        (bytes, room) = (bytes + inside, room - length)
      } else {
        bytes += outside
        if length <= Self.pageRowBytes, inside > outside { movable.append((length, inside - outside)) }
      }
    }
    for (length, gain) in movable.sorted(by: { $0.gain * $1.length > $1.gain * $0.length }) where room > 0 {
      (bytes, room) = (bytes + gain * min(length, room) / length, room - length)
    }
    return bytes <= Self.mostBytes
  }
}
