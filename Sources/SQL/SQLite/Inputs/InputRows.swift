import Glibc
import SQLTypes

/// The rows of one input of a query, as `RowCodec` has them. SQLite reads them in place: see `SQLiteDatabase.addInput`.
package final class InputRows {
  let columnCount: Int
  package private(set) var count = 0
  private var bytes = SpillBuffer()
  /// The offset of each row.
  private var offsets = SpillBuffer()
  /// For each column, a bit for each tag of `RowCodec` that it has.
  private(set) var tags: [UInt8]
  private var knownDistinct: [Int: Double] = [:]
  /// Each set of columns by which SQLite may search.
  var indexes: [InputIndex] = []
  var rangeIndexes: [InputRangeIndex] = []
  let searchesRanges: Bool

  /// - Parameter searchesRanges: SQLite then computes the bounds of a range once more, so they must not be volatile.
  package init(columnCount: Int, searchesRanges: Bool = false) {
    (self.columnCount, self.searchesRanges) = (columnCount, searchesRanges)
    tags = Array(repeating: 0, count: columnCount)
  }

  /// No statement may be reading.
  package func removeAll() {
    (count, bytes, offsets, knownDistinct) = (0, SpillBuffer(), SpillBuffer(), [:])
    forgetIndexes()
  }

  /// No statement may be reading.
  package func append(_ values: [UInt8], rowCount: Int) throws(SQLError) {
    guard count + rowCount < UInt32.max else {
      throw SQLError(.programLimitExceeded, "a compute node cannot fetch more than \(UInt32.max) rows of a table")
    }
    let first = bytes.count
    let target = try bytes.extend(by: values.count)
    target.copyMemory(from: values, byteCount: values.count)
    let starts = try offsets.extend(by: rowCount * MemoryLayout<Int>.size).assumingMemoryBound(to: Int.self)
    let added = UnsafeRawBufferPointer(start: target, count: values.count)
    var offset = 0
    for row in 0..<rowCount {
      starts[row] = first + offset
      for column in 0..<columnCount {
        guard let length = RowCodec.length(at: offset, in: added) else {
          throw SQLError(.dataCorrupted, "rows of a shard cannot be read")
        }
        tags[column] |= 1 << added[offset]
        offset += length
      }
    }
    count += rowCount
  }

  /// Puts the rows in the order in which the query returns all their numbers. No other statement may be reading.
  package func reorder(by query: SQLiteStatement) throws(SQLError) {
    let sorted = SpillBuffer()
    let starts = try sorted.extend(by: offsets.count).assumingMemoryBound(to: Int.self)
    defer { query.reset() }
    for place in 0..<count {
      do { _ = try query.step() } catch { throw error.sqlError }
      guard let row = query.value(0).integerValue, (0..<Int64(count)).contains(row) else {
        throw SQLError(.internalError, "the order of an input lacks a row")
      }
      starts[place] = offsets.start!.assumingMemoryBound(to: Int.self)[Int(row)]
    }
    offsets = sorted
    forgetIndexes()
  }

  private func forgetIndexes() {
    for index in indexes { index.forget() }
    for index in rangeIndexes { index.forget() }
  }

  func value(_ row: Int, _ column: Int) -> InputValue {
    var value = InputValue(start: bytes.start! + offsets.start!.assumingMemoryBound(to: Int.self)[row])
    for _ in 0..<column { value = value.next }
    return value
  }

  /// An estimate by linear counting (Whang, Vander-Zanden and Taylor, 1990).
  func distinctValues(_ column: Int) -> Double {
    if let known = knownDistinct[column] { return known }
    var words = [UInt64](repeating: 0, count: min(count / 32 + 1, 1 << 20))
    let bitCount = UInt64(words.count * 64)
    for row in 0..<count {
      let bit = value(row, column).hash(collation: nil).multipliedFullWidth(by: bitCount).high
      words[Int(bit / 64)] |= 1 << (bit % 64)
    }
    let empty = words.reduce(1) { $0 + 64 - $1.nonzeroBitCount }
    let estimate = -Double(bitCount) * log(Double(empty) / Double(bitCount + 1))
    knownDistinct[column] = max(1, min(estimate, Double(count)))
    return distinctValues(column)
  }
}
