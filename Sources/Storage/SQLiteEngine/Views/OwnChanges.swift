import StorageEngine

/// A transaction's uncommitted changes in a tablet. A mark is a number of changesets that it has had.
struct OwnChanges {
  /// In `ChangeFormat`, one for each statement. They are joined only at the commit, since large ones take long to copy.
  private(set) var changesets: [[UInt8]] = []
  /// The size of the changesets before each mark.
  private var sizes = [0]
  private var savepoints = SavepointMarks()
  /// The definitions that the transaction has given to the tablet, also undone ones. The changes name them by place.
  private(set) var definitions: [TabletRedefinition] = []
  /// Where the changes give the table another definition.
  private var redefinitions: [(mark: Int, place: Int)] = []

  var mark: Int { changesets.count }
  var sizeBytes: Int { sizes[mark] }

  func sizeBytes(before mark: Int) -> Int { sizes[mark] }

  /// The table's definition; nil: the transaction has not changed it.
  var definition: TabletRedefinition? { redefinitions.last.map { definitions[$0.place] } }

  mutating func append(_ changeset: [UInt8]) {
    sizes.append(sizeBytes + changeset.count)
    changesets.append(changeset)
  }

  mutating func append(_ definition: TabletRedefinition, columnCount: Int) {
    let place = definitions.count
    redefinitions.append((mark, place))
    definitions.append(definition)
    append(ChangeFormat.header(columnCount: columnCount) + ChangeFormat.definition(at: place, columnCount: columnCount))
  }

  /// Whether the table gets another definition after the mark.
  func redefines(after mark: Int) -> Bool { redefinitions.last.map { $0.mark >= mark } ?? false }

  mutating func setSavepoints(_ numbers: [UInt32]) { savepoints.set(numbers, at: mark) }

  /// Releases the savepoints after this one, and returns its mark.
  mutating func returnTo(savepoint number: UInt32) -> Int { savepoints.returnTo(number) ?? mark }

  mutating func truncate(to mark: Int) {
    changesets.removeSubrange(mark...)
    sizes.removeSubrange((mark + 1)...)
    redefinitions.removeAll { $0.mark >= mark }
  }
}
