import Metadata
import StorageModel

/// The kinds of changes that can make a search find further rows. It describes what a writer has done in a tablet, or what a
/// gap lock watches for.
struct WriteFootprint: Sendable {
  var inserts = false
  var deletes = false
  var updatedColumns = ColumnMask()

  var isEmpty: Bool { !inserts && !deletes && updatedColumns.isEmpty }

  mutating func formUnion(_ other: Self) {
    if other.inserts { inserts = true }
    if other.deletes { deletes = true }
    updatedColumns.formUnion(other.updatedColumns)
  }

  func overlaps(_ other: Self) -> Bool {
    inserts && other.inserts || deletes && other.deletes || updatedColumns.overlaps(other.updatedColumns)
  }

  func contains(_ other: Self) -> Bool {
    (inserts || !other.inserts) && (deletes || !other.deletes) && updatedColumns.contains(other.updatedColumns)
  }

  /// Counts the footprints of ended transactions.
  struct Counter {
    private var inserts = 0
    private var deletes = 0
    /// By the bit of the column.
    private var updates: [Int] = []

    mutating func add(_ footprint: WriteFootprint) {
      if footprint.inserts { inserts += 1 }
      if footprint.deletes { deletes += 1 }
      var bits = footprint.updatedColumns.bits
      while bits != 0 {
        while updates.count <= bits.trailingZeroBitCount { updates.append(0) }
        updates[bits.trailingZeroBitCount] += 1
        bits &= bits - 1
      }
    }

    /// Grows whenever an overlapping footprint is added.
    func count(overlapping watched: WriteFootprint) -> Int {
      var count = (watched.inserts ? inserts : 0) + (watched.deletes ? deletes : 0)
      for bit in updates.indices where watched.updatedColumns.bits >> bit & 1 == 1 { count += updates[bit] }
      return count
    }
  }
}

extension ShardFragment {
  var takesGapLock: Bool { locksGaps || locksSearch }

  /// Whether it can find only one row, whose lock then makes a gap lock needless.
  var searchesByUniqueKey: Bool {
    tablets.count == 1 && parameterRows <= 1 && rowLocks.count <= 1 && tablets[0].isSearchedByUniqueKey
  }

  /// Whether it finds a row regardless of all other rows. A query may have a join or LIMIT, but a write has neither.
  var testsRowsIndependently: Bool { isWrite && tablets.count == 1 || searchesByUniqueKey }

  /// Whether it finds the same rows in both sessions.
  func isSameSearch(in session: ShardSession, as other: ShardSession) -> Bool {
    session.settings == other.settings
      && (ignoresClock || session.statementTimeMicroseconds == other.statementTimeMicroseconds)
  }

  /// The changes that its gap lock has to examine.
  func watchedWrites(in id: TabletID) -> WriteFootprint {
    var watched = WriteFootprint(inserts: locksGaps)
    for tablet in tablets where tablet.id == id {
      watched.updatedColumns.formUnion(tablet.searchedColumns)
      if tablet.isAntiJoined { watched.deletes = locksGaps }
    }
    return watched
  }
}
