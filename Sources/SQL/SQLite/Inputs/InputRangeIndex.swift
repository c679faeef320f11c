import CSQLite
import SQLTypes

/// The rows of `InputRows`, sorted by a column of numbers. It finds the rows that may be in a range; SQLite compares them.
///
/// Numbers are rounded to doubles, so every bound is inclusive.
final class InputRangeIndex {
  struct Key: Equatable {
    var column: Int
    /// Whether the numbers are stored as texts.
    var isDecimal: Bool
    /// For each bound.
    var areLower: [Bool] = []
  }

  fileprivate struct Entry {
    var number: Double
    var row: Int
  }

  /// Returns rows in the order of the input. The query may want only the first, so a scan precedes the sort of many matches.
  final class Search {
    private let matches: Slice<UnsafeMutableBufferPointer<Entry>>
    private lazy var afterScan = matches.map(\.row).filter { $0 >= matches.count }.sorted(by: >)

    fileprivate init(_ matches: Slice<UnsafeMutableBufferPointer<Entry>>) { self.matches = matches }

    func row(from next: Int) -> Int? { next < matches.count ? next : afterScan.popLast() }
  }

  /// So many scans cost about as much as the sort.
  private static let scans = 8

  let key: Key
  private var searches = 0
  private var sorted: (buffer: SpillBuffer, entries: UnsafeMutableBufferPointer<Entry>)?

  init(_ key: Key) { self.key = key }

  func forget() { (searches, sorted) = (0, nil) }

  /// nil if all rows must be compared.
  func search(_ bounds: UnsafeMutablePointer<OpaquePointer?>, in rows: InputRows) throws(SQLError) -> Search? {
    searches += 1
    if searches == Self.scans { try sort(rows) }
    guard var matches = sorted?.entries[...] else { return nil }
    for (place, isLower) in key.areLower.enumerated() {
      let value = StoredValue(bounds[place])
      if value.isNull { return Search(matches.prefix(0)) }
      guard let bound = number(value) else { return nil }
      var (low, high) = (matches.startIndex, matches.endIndex)
      while low < high {
        let middle = (low + high) / 2
        let isBefore = isLower ? matches[middle].number < bound : matches[middle].number <= bound
        if isBefore { low = middle + 1 } else { high = middle }
      }
      matches = isLower ? matches[low...] : matches[..<low]
    }
    return matches.count < rows.count / 4 ? Search(matches) : nil
  }

  /// Sorts nothing if a value is no number.
  private func sort(_ rows: InputRows) throws(SQLError) {
    let buffer = SpillBuffer()
    let start = try buffer.extend(by: rows.count * MemoryLayout<Entry>.stride).assumingMemoryBound(to: Entry.self)
    var count = 0
    for row in 0..<rows.count {
      guard case let value = rows.value(row, key.column).stored, !value.isNull else { continue }
      guard let number = number(value) else { return }
      start[count] = Entry(number: number, row: row)
      count += 1
    }
    var entries = UnsafeMutableBufferPointer(start: start, count: count)
    entries.sort { $0.number < $1.number }
    sorted = (buffer, entries)
  }

  private func number(_ value: StoredValue) -> Double? {
    switch (value, key.isDecimal) {
    case (.integer(let integer), false): Double(integer)
    case (.real(let real), false): real
    case (.text(let text), true): Double(text).map { $0.isNaN ? .infinity : $0 }
    default: nil
    }
  }
}
