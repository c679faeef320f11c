import CatalogAccess
import KeyConstraints
import Metadata
import SQLAnalysis
import SQLTypes

/// The AUTO_INCREMENT values that InnoDB would reserve for a statement: one for each row of VALUES, and otherwise
/// blocks of 1, 2, 4 …. Kunlog leaves its counter at the same value, so that a script generates the same keys on both.
final class ReservedValues {
  private struct Blocks {
    private static let maximumSize: Int64 = 65_535

    /// The number of rows that InnoDB still expects.
    var expected: Int64
    /// The highest value that a row has.
    var used: Int64 = 0
    /// The highest explicit value that advances the counter even if its row is skipped.
    var offered: Int64 = 0
    /// The last reserved value; 0 before the first block.
    private(set) var end: Int64 = 0
    private var nextSize: Int64 = 1

    var leavesGaps = true

    var counter: Int64 { leavesGaps ? max(end, used, offered) : used }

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

  let claim: SequenceCache.Claim
  private var blocks: Blocks
  /// The values that were taken from the sequence.
  private var runs: [ClosedRange<Int64>] = []
  private var reuse: InsertPlan.AutoIncrement.Reuse?
  /// The number of rows with a generated value that may yet be skipped.
  private var openRows = 0
  /// The explicit values of such rows.
  private var openValues: Set<Int64> = []
  /// `Blocks.used` before the open row began a block above `skipped`. If that row is skipped too, MySQL continues from here.
  private var usedBeforeBlock: Int64?
  /// The last numbered rows, each with the counter that it leaves if it fails in a value or in a key.
  private var recent: [(row: [StoredValue], afterValue: Int64, afterKey: Int64)] = []
  var tableID: ObjectID?
  private let keptRows: Int
  /// The first generated value that `note` has seen.
  private(set) var firstWritten: Int64?
  /// The last row's value, provided that no earlier row has used a generated one.
  private(set) var lastOffered: Int64?

  /// - Parameter rowCount: 0 if it is not known.
  init(rowCount: Int, claim: SequenceCache.Claim) {
    (blocks, self.claim, keptRows) = (Blocks(expected: rowCount), claim, max(rowCount, 100))
  }

  /// The highest value that a row has or may get explicitly; nil before the first generated one.
  var highestUsed: Int64? { runs.isEmpty ? nil : max(blocks.used, openValues.max() ?? 0) }

  /// The last consecutive values that were taken.
  var lastRun: ClosedRange<Int64>? { runs.last }

  /// The explicit value of a skipped row, above which the next block begins. The values left in this block come first.
  var skipped: (value: Int64, valuesLeft: Int64)? {
    blocks.offered > blocks.used ? (blocks.offered, max(0, blocks.end - blocks.used)) : nil
  }

  /// How many reserved values would be left after so many more rows; 0 near the end of the sequence.
  func spare(after count: Int, of sequence: SequenceDefinition?) -> Int64 {
    var then = blocks
    then.use(openRows + count)
    guard let sequence, sequence.increment == 1, sequence.minimum > 0, case let spare = then.end - then.used,
      sequence.lastReserved ?? sequence.resumesAt - 1 <= sequence.maximum - spare - Int64(count)
    else { return 0 }
    return spare
  }

  /// Records a row with its generated value.
  func take(_ row: [StoredValue], _ automatic: InsertPlan.AutoIncrement) {
    guard let value = row[automatic.column].integerValue, value > 0 else { return }
    let before = blocks.counter
    if let run = runs.last, run.upperBound == value - 1 {
      runs[runs.count - 1] = run.lowerBound...value
    } else {
      assumeWritten()
      usedBeforeBlock = blocks.end > 0 && skipped?.valuesLeft == 0 ? blocks.used : nil
      runs.append(value...value)
      blocks.used = value - 1
    }
    blocks.leavesGaps = automatic.leavesGaps
    lastOffered = blocks.used &+ 1
    blocks.refill()
    (openRows, reuse) = (openRows + 1, automatic.reuse)
    if reuse == nil { assumeWritten() }
    recent.append((row, before, automatic.leavesGaps ? blocks.counter : before))
  }

  /// Records a row with an explicit value. As in InnoDB, a duplicate advances the counter only if it comes from a query.
  func pass(_ row: [StoredValue], _ automatic: InsertPlan.AutoIncrement) {
    guard let value = row[automatic.column].integerValue else { return }
    let (before, alwaysCounts) = (blocks.counter, automatic.rowCount == 0 && automatic.leavesGaps)
    if automatic.reuse != nil { openValues.insert(value) } else { blocks.used = max(blocks.used, value) }
    if alwaysCounts { blocks.offered = max(blocks.offered, value) }
    lastOffered = value
    if blocks.end > 0 { blocks.expected -= 1 }
    recent.append((row, before, alwaysCounts ? blocks.counter : before))
  }

  /// Keeps the rows of a long statement from filling the memory.
  func forgetRows() { if recent.count >= keptRows { recent = [] } }

  /// A generated value's place, from 1, among consecutive ones of the statement; nil if the tablet must not change it.
  func rank(of value: Int64) -> Int64? {
    reuse == .byTablet ? runs.last { $0.contains(value) }.map { value - $0.lowerBound + 1 } : nil
  }

  /// Records the keys of inserted and updated rows.
  func note(written keys: [StoredValue]) {
    for case .integer(let key) in keys {
      guard !openValues.contains(key) else {
        blocks.used = max(blocks.used, key)
        continue
      }
      if firstWritten == nil, runs.contains(where: { $0.contains(key) }) { firstWritten = key }
      guard key > blocks.used, runs.last?.contains(key) == true else { continue }
      (openRows, usedBeforeBlock) = (max(0, openRows - 1), nil)
      blocks.use(Int(key - blocks.used))
    }
  }

  /// The other rows so far were not inserted. Gives up their values, and returns the highest one that stays used.
  func noteSkipped() -> Int64 {
    blocks.expected -= Int64(exchange(&openRows, with: 0))
    blocks.used = usedBeforeBlock.take() ?? blocks.used
    openValues = []
    if let run = runs.popLast(), run.lowerBound <= blocks.used {
      runs.append(run.lowerBound...min(run.upperBound, blocks.used))
    }
    return blocks.used
  }

  private func assumeWritten() {
    blocks.use(exchange(&openRows, with: 0))
    if let highest = openValues.max() { blocks.used = max(blocks.used, highest) }
  }

  /// The value at which the counter should be left.
  func finish() -> Int64 {
    assumeWritten()
    return blocks.counter
  }

  /// The same if the statement has failed at these rows; nil if they are not among the recent ones.
  func counter(after refused: RefusedRows?, _ error: SQLError, _ image: Image) -> Int64? {
    // REPLACE does not report the row with the NULL.
    if refused == nil, error.sqlState == .notNullViolation, let columns = tableID.flatMap({ image.tables[$0]?.columns })
    {
      return recent.first { zip($0.row, columns).contains { $0.isNull && $1.isNotNull && !$1.isGenerated } }?.afterValue
    }
    let matches = refused?.places(in: recent.map(\.row)).map { recent[$0] } ?? (recent.count == 1 ? recent : [])
    // Of the statement's rows with the same unique value, the second one fails.
    let failed = matches.prefix(error.sqlState == .uniqueViolation ? 2 : 1).last
    return error.isAboutValue ? failed?.afterValue : failed?.afterKey
  }
}

extension SQLError {
  /// Whether InnoDB would find this violation before it generates the row's value.
  var isAboutValue: Bool { [.checkViolation, .notNullViolation].contains(sqlState) }
}
