import StorageEngine

/// A transaction's uncommitted changes in a tablet. A mark is a length that they have had.
struct OwnChanges {
  /// In `ChangeFormat`; empty if nothing was changed.
  private(set) var bytes: [UInt8] = []
  private var savepoints = SavepointMarks()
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

  mutating func setSavepoints(_ numbers: [UInt32]) { savepoints.set(numbers, at: mark) }

  /// Releases the savepoints after this one, and returns its mark.
  mutating func returnTo(savepoint number: UInt32) -> Int { savepoints.returnTo(number) ?? mark }

  mutating func truncate(to mark: Int) {
    bytes.removeLast(bytes.count - mark)
    redefinitions.removeAll { $0.mark >= mark }
  }
}
