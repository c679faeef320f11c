/// These hide the standard library's `sorted`, whose algorithm the optimizer compiles again for each use. They are stable too.
/// `sort` is still specialized: use it where the time of each comparison counts.
extension Sequence {
  /// The elements in the given order.
  @inlinable package func sorted(by isBefore: (Element, Element) throws -> Bool) rethrows -> [Element] {
    let all = Array(self)
    guard all.count > 1 else { return all }
    return try sortedIndexes(count: all.count) { try isBefore(all[$0], all[$1]) }.map { all[$0] }
  }
}

extension Sequence where Element: Comparable {
  /// The elements in ascending order.
  @inlinable package func sorted() -> [Element] { sorted(by: <) }
}

@usableFromInline @inline(never)
func sortedIndexes(count: Int, by isBefore: (Int, Int) throws -> Bool) rethrows -> [Int] {
  var indexes = Array(0..<count)
  try indexes.sort(by: isBefore)
  return indexes
}
