import Plans
import StorageModel

extension TabletTarget {
  /// The tablet as a request names it.
  package var reference: ShardFragment.Tablet {
    var tablet = ShardFragment.Tablet(id: tabletID, epoch: epoch, definitionIndex: definitionIndex, isFormer: isFormer)
    tablet.searchedColumns = ColumnMask(bits: searchedColumns)
    tablet.isSearchedByUniqueKey = isSearchedByUniqueKey
    tablet.isAntiJoined = isAntiJoined
    return tablet
  }
}

extension ShardFragment {
  /// A query whose parameters have no values yet.
  package init(query fragment: Fragment) {
    self.init(
      .query, tablets: fragment.tablets.map(\.reference), sql: fragment.sql, resultColumns: fragment.columnCount)
    (rowLocks, lockWait, keyParameters) = (fragment.rowLocks, fragment.lockWait, fragment.keyParameters)
    ignoresClock = !fragment.readsClock
  }
}
