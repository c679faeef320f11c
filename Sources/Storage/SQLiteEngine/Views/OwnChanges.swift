import Coordination
import StorageEngine
import StorageModel

/// A transaction's uncommitted changes in a tablet. A mark is a number of changesets that it has had.
struct OwnChanges {
  /// One changeset, in `ChangeFormat`.
  private(set) var all = LargeBytes()
  private var firstColumnCount = 0
  /// The length of `all` at each mark after 0.
  private var ends: [Int] = []
  private var savepoints = SavepointMarks()
  /// The definitions that the transaction has given to the tablet, also undone ones. The changes name them by place.
  private(set) var definitions: [TabletRedefinition] = []
  /// Where the changes give the table another definition.
  private var redefinitions: [(mark: Int, place: Int, columnCount: Int)] = []
  /// See `TabletChangeset.marks`.
  private(set) var labels: [ChangeMark] = []
  /// At least what `all` has in memory.
  private(set) var memoryBytes = 0

  var mark: Int { ends.count }

  /// The mark of a savepoint. The last one without a savepoint, and if rows were changed under a former definition since.
  func mark(before savepoint: UInt32?) -> Int {
    guard var earlier = savepoint.flatMap(savepoints.mark) else { return mark }
    // A tablet gets an earlier statement's definition only when a request needs it.
    for redefinition in redefinitions where redefinition.mark == earlier { earlier += 1 }
    return redefines(after: earlier) ? mark : earlier
  }

  func sizeBytes(before mark: Int) -> Int { mark == 0 ? 0 : ends[mark - 1] }

  /// The changes between two marks, as one changeset.
  subscript(marks: Range<Int>) -> LargeBytes {
    let range = sizeBytes(before: marks.lowerBound)..<sizeBytes(before: marks.upperBound)
    guard marks.lowerBound > 0, !marks.isEmpty else { return all[range] }
    let columnCount = redefinitions.last { $0.mark < marks.lowerBound }?.columnCount
    return ChangeFormat.changeset(ChangeFormat.header(columnCount: columnCount ?? firstColumnCount), all[range])
  }

  /// Appends another transaction's changes up to a mark. None of them may alter the table.
  mutating func append(_ other: OwnChanges, upTo mark: Int) {
    if mark > 0 { append(other[0..<mark], columnCount: other.firstColumnCount) }
  }

  /// All changes, if searching them for a key costs less than running a statement.
  var searchable: [UInt8]? { mark > 0 && all.count <= 2 << 10 && definitions.isEmpty ? all.inMemory : nil }

  /// The table's definition; nil: the transaction has not changed it.
  var definition: TabletRedefinition? { redefinitions.last.map { definitions[$0.place] } }

  mutating func append(_ changeset: LargeBytes, columnCount: Int, label: ChangeLabel? = nil) {
    if let label { labels.append(ChangeMark(offset: max(all.count, ChangeFormat.headerBytes), label)) }
    if mark == 0 {
      (all, firstColumnCount) = (changeset, columnCount)
      ends.reserveCapacity(8)
    } else {
      all.append(changeset, from: ChangeFormat.headerBytes)
    }
    ends.append(all.count)
    memoryBytes += changeset.memoryBytes
  }

  mutating func append(_ definition: TabletRedefinition, columnCount: Int) {
    let place = definitions.count
    redefinitions.append((mark, place, columnCount))
    definitions.append(definition)
    let change = ChangeFormat.definition(at: place, columnCount: columnCount)
    append(LargeBytes(ChangeFormat.header(columnCount: columnCount) + change), columnCount: columnCount)
  }

  /// - Parameter changes: `all`, on disk.
  mutating func spilled(_ changes: LargeBytes) { (all, memoryBytes) = (changes, 0) }

  /// Whether the table gets another definition after the mark.
  func redefines(after mark: Int) -> Bool { redefinitions.last.map { $0.mark >= mark } ?? false }

  mutating func setSavepoint(_ innermost: UInt32?) { savepoints.set(innermost: innermost, at: mark) }

  /// Releases the savepoints after this one, and returns its mark.
  mutating func returnTo(savepoint number: UInt32) -> Int { savepoints.returnTo(number) ?? mark }

  mutating func truncate(to mark: Int) {
    all.truncate(to: sizeBytes(before: mark))
    ends.removeSubrange(mark...)
    while let last = labels.last, last.offset >= all.count { labels.removeLast() }
    redefinitions.removeAll { $0.mark >= mark }
  }
}
