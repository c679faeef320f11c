import Metadata
import SQLPlan
import SQLTypes

/// The AUTO_INCREMENT values that InnoDB would reserve for a statement of several rows: one for each row of VALUES, and otherwise
/// blocks of 1, 2, 4 …. Kunlog leaves its counter at the same value, so that a script generates the same keys on both.
final class ReservedValues {
  private struct Blocks {
    private static let maximumSize: Int64 = 65_535

    /// The number of rows that InnoDB still expects.
    var expected: Int64
    /// The highest value that a row has.
    var used: Int64 = 0
    /// The last reserved value; 0 before the first block.
    private(set) var end: Int64 = 0
    private var nextSize: Int64 = 1

    init(expected: Int) { self.expected = Int64(expected) }

    /// Reserves a block if no value is left.
    mutating func refill() {
      guard used >= end else { return }
      if expected <= 0 { expected = nextSize }
      (end, nextSize) = (used + min(expected, .max - used), min(2 * nextSize, Self.maximumSize))
    }

    mutating func use(_ count: Int) {
      for _ in 0..<count where used < .max {
        refill()
        (used, expected) = (used + 1, expected - 1)
      }
    }
  }

  private var blocks: Blocks
  /// The values that were taken from the sequence.
  private var runs: [ClosedRange<Int64>] = []
  /// Whether the statement passes the value of a skipped row on to the next row.
  private var reusesValues = false
  /// The number of rows with a generated value that may yet be skipped.
  private var openRows = 0

  /// - Parameter rowCount: 0 if it is not known.
  init(rowCount: Int) { blocks = Blocks(expected: rowCount) }

  /// How many reserved values would be left after so many more rows; 0 near the end of the sequence.
  func spare(after count: Int, of sequence: SequenceDefinition?) -> Int64 {
    var then = blocks
    then.use(openRows + count)
    guard let sequence, sequence.increment == 1, sequence.minimum > 0, case let spare = then.end - then.used,
      sequence.lastReserved ?? sequence.resumesAt - 1 <= sequence.maximum - spare - Int64(count)
    else { return 0 }
    return spare
  }

  /// Records a row's generated value.
  func take(_ value: Int64, reusesValues: Bool) {
    self.reusesValues = reusesValues
    guard value > 0 else { return }
    if let run = runs.last, run.upperBound == value - 1 {
      runs[runs.count - 1] = run.lowerBound...value
    } else {
      assumeWritten()
      runs.append(value...value)
      blocks.used = value - 1
    }
    blocks.refill()
    openRows += 1
    if !reusesValues { assumeWritten() }
  }

  /// Records rows with explicit values.
  func pass(_ values: [Int64]) {
    assumeWritten()
    blocks.used = max(blocks.used, values.max() ?? 0)
    if blocks.end > 0 { blocks.expected -= Int64(values.count) }
  }

  /// A generated value's place, from 1, among consecutive ones of the statement; nil if its row must keep it.
  func rank(of value: Int64) -> Int64? {
    reusesValues ? runs.last { $0.contains(value) }.map { value - $0.lowerBound + 1 } : nil
  }

  /// Records the keys of inserted and updated rows.
  func note(written keys: [StoredValue]) {
    for case .integer(let key) in keys where key > blocks.used && runs.last?.contains(key) == true {
      openRows = max(0, openRows - 1)
      blocks.use(Int(key - blocks.used))
    }
  }

  /// The other rows so far were not inserted.
  func noteSkipped() { blocks.expected -= Int64(exchange(&openRows, with: 0)) }

  private func assumeWritten() { blocks.use(exchange(&openRows, with: 0)) }

  /// The value at which the counter should be left, and the last one that was taken; nil if none was.
  func finish() -> (end: Int64, last: Int64)? {
    assumeWritten()
    return runs.last.map { (max(blocks.end, blocks.used), $0.upperBound) }
  }
}

extension InsertPlan.AutoIncrement {
  /// The parts in which a query's rows are inserted. Only when the others are written is it known whether the last one begins a block.
  func parts<Row>(of rows: [Row]) -> [[Row]] {
    reusesValues && rows.count > 1 ? [rows.dropLast(), rows.suffix(1)] : [rows]
  }
}
