import StorageEngine

/// A transaction's uncommitted changes in a tablet. A mark is a length that they have had.
struct OwnChanges {
  /// In `ChangeFormat`; empty if nothing was changed.
  private(set) var bytes: [UInt8] = []
  /// Open savepoints, outermost first, with the mark at which each was set.
  private var savepoints: [(number: UInt32, mark: Int)] = []
  /// The definitions that the transaction has given to the tablet, also undone ones. The changes name them by place.
  private(set) var definitions: [TabletRedefinition] = []
  /// Where the changes give the table another definition.
  private var redefinitions: [(mark: Int, place: Int, columnCount: Int)] = []

  var mark: Int { bytes.count }

  /// The table's definition; nil: the transaction has not changed it.
  var definition: TabletRedefinition? { redefinitions.last.map { definitions[$0.place] } }

  /// Adds what a statement has changed.
  mutating func append(_ changeset: [UInt8]) {
    if bytes.isEmpty { bytes = changeset } else { bytes += changeset.dropFirst(ChangeFormat.headerBytes) }
  }

  mutating func append(_ definition: TabletRedefinition, columnCount: Int) {
    redefinitions.append((mark, definitions.count, columnCount))
    append(
      ChangeFormat.header(columnCount: columnCount)
        + ChangeFormat.definition(at: definitions.count, columnCount: columnCount))
    definitions.append(definition)
  }

  /// Whether the table gets another definition after the mark.
  func redefines(after mark: Int) -> Bool { redefinitions.last.map { $0.mark >= mark } ?? false }

  /// The changes between two marks, as a changeset.
  func changeset(_ marks: Range<Int>) -> [UInt8] {
    guard marks.lowerBound > 0, !marks.isEmpty else { return Array(bytes[marks]) }
    let header =
      redefinitions.last { $0.mark < marks.lowerBound }.map { ChangeFormat.header(columnCount: $0.columnCount) }
    return (header ?? Array(bytes.prefix(ChangeFormat.headerBytes))) + bytes[marks]
  }

  /// Makes the open savepoints those given: sets missing ones and releases the others.
  mutating func setSavepoints(_ numbers: [UInt32]) {
    let kept = zip(savepoints, numbers).prefix { $0.number == $1 }.count
    savepoints.removeLast(savepoints.count - kept)
    for number in numbers[kept...] { savepoints.append((number, mark)) }
  }

  /// Releases the savepoints after this one, and returns its mark. If it was never set here, nothing was written after it.
  mutating func returnTo(savepoint number: UInt32) -> Int {
    guard let place = savepoints.firstIndex(where: { $0.number >= number }) else { return mark }
    savepoints.removeLast(savepoints.count - place - 1)
    return savepoints[place].mark
  }

  mutating func truncate(to mark: Int) {
    bytes.removeLast(bytes.count - mark)
    redefinitions.removeAll { $0.mark >= mark }
  }
}
