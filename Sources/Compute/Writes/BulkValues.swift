import Metadata
import SQLPlan

/// InnoDB gives an INSERT … SELECT its AUTO_INCREMENT values in blocks of 1, 2, 4 …, and never uses the rest of the last block.
/// Kunlog skips the same values, so that a script generates the same keys on both.
package final class BulkValues {
  private struct Blocks {
    private static let maximumSize: Int64 = 65_535

    var unused: Int64 = 0
    private var nextSize: Int64 = 1

    mutating func take(_ count: Int) {
      unused -= Int64(count)
      while unused < 0 { (unused, nextSize) = (unused + nextSize, min(2 * nextSize, Self.maximumSize)) }
    }
  }

  private var blocks = Blocks()
  private var last: Int64 = 0

  init?(_ automatic: InsertPlan.AutoIncrement?) { guard automatic?.isBulk == true else { return nil } }

  /// The last value of the current block; nil if the block is used up.
  var end: Int64? { blocks.unused > 0 && last <= .max - blocks.unused ? last + blocks.unused : nil }

  /// The last value that InnoDB reserves for a VALUES list. It also reserves one for each row that has an explicit value.
  static func end(of values: [Int64], generatedAt places: [Int]) -> Int64 {
    places.reduce(0) { end, place in
      values[place] > end ? values[place] &+ Int64(values.count - 1 - (place - places[0])) : end
    }
  }

  /// How many values would be left after so many more rows; 0 near the end of the sequence.
  func spare(after count: Int, of sequence: SequenceDefinition?) -> Int64 {
    var then = blocks
    then.take(count)
    guard let sequence, sequence.increment == 1, sequence.minimum > 0,
      sequence.lastReserved ?? sequence.resumesAt - 1 <= sequence.maximum - then.unused - Int64(count)
    else { return 0 }
    return then.unused
  }

  func take(_ value: Int64) {
    blocks.take(1)
    last = value
  }

  /// Passes a row's explicit value.
  func skip(to value: Int64) {
    guard value > last, let end else { return }
    (blocks.unused, last) = (end > value ? end - value : 0, value)
  }
}
