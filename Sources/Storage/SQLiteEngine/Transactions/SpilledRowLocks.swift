import Coordination
import SQLTypes
import StorageEngine

/// Row locks on disk: sorted numbers of 8 bytes, each a row's name with the strength in its lowest two bits.
///
/// A filter of 2 bytes a row stays in memory. It answers for all but one in 200 of the rows that are not locked.
struct SpilledRowLocks: FrozenRows {
  /// Numbers that are read at once.
  private static let pageCount = 512

  private let bytes: LargeBytes
  /// The first number of each page.
  private let firsts: [UInt64]
  private let filter: [UInt64]

  /// Blocks.
  init(_ rows: RecentRows, in store: SpillStore) throws(SQLError) {
    var numbers = Array(rows.numbers)
    numbers.sort()
    var filter = [UInt64](repeating: 0, count: rows.count / 4 + 1)
    for number in numbers { filter[Self.word(number, of: filter.count)] |= Self.bits(number) }
    bytes = try LargeBytes(numbers.withUnsafeBytes { Array($0) }).spilled(to: store)
    firsts = stride(from: 0, to: numbers.count, by: Self.pageCount).map { numbers[$0] & ~3 }
    self.filter = filter
  }

  subscript(name: Int) -> RowLockStrength? {
    let number = RecentRows.key(name)
    guard filter[Self.word(number, of: filter.count)] & Self.bits(number) == Self.bits(number) else { return nil }
    var (low, high) = (0, firsts.count)
    while high - low > 1 {
      let middle = (low + high) / 2
      if firsts[middle] <= number { low = middle } else { high = middle }
    }
    let start = low * Self.pageCount * 8
    // A row whose lock cannot be read counts as locked.
    guard let page = try? bytes[start..<min(bytes.count, start + Self.pageCount * 8)].read() else { return .update }
    return page.withUnsafeBytes { page in
      stride(from: 0, to: page.count, by: 8).lazy.map { page.loadUnaligned(fromByteOffset: $0, as: UInt64.self) }
        .first { $0 & ~3 == number }.flatMap { RowLockStrength(rawValue: Int($0 & 3)) }
    }
  }

  private static func word(_ number: UInt64, of count: Int) -> Int { Int(number >> 32) % count }

  private static func bits(_ number: UInt64) -> UInt64 {
    1 << (number >> 2 & 63) | 1 << (number >> 8 & 63) | 1 << (number >> 14 & 63) | 1 << (number >> 20 & 63)
  }
}
