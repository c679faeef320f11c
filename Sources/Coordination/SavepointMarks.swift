/// A transaction's savepoints at a shard, each with a position in something that grows, such as its changes.
///
/// Numbers ascend and are used once, so a shard needs to hear only of the innermost savepoint. An entry also stands for the savepoints
/// between the previous entry and itself, because nothing was written between them.
package struct SavepointMarks {
  private var entries: [(number: UInt32, mark: Int)] = []

  package init() {}

  /// Call it before each write. Releases the later savepoints, and sets a new one at the mark.
  ///
  /// - Parameter innermost: nil if no savepoint is open.
  package mutating func set(innermost: UInt32?, at mark: Int) {
    if let innermost {
      if returnTo(innermost) == nil { entries.append((innermost, mark)) }
    } else if !entries.isEmpty {
      entries.removeAll()
    }
  }

  /// nil: nothing was written after the savepoint.
  package func mark(of number: UInt32) -> Int? { place(of: number).map { entries[$0].mark } }

  /// Releases the savepoints after this one, and returns its mark. nil: nothing was written after it.
  package mutating func returnTo(_ number: UInt32) -> Int? {
    guard let place = place(of: number) else { return nil }
    entries.removeLast(entries.count - place - 1)
    entries[place].number = number
    return entries[place].mark
  }

  /// The first entry that is not before the savepoint. Entries of released savepoints stay until an outer one is the innermost again.
  private func place(of number: UInt32) -> Int? {
    guard let last = entries.last, last.number >= number else { return nil }
    var (low, high) = (0, entries.count - 1)
    while low < high {
      let middle = (low + high) / 2
      if entries[middle].number < number { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
