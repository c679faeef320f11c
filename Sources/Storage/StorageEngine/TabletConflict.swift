/// A logged change of a row that a tablet cannot take, such as a second row with a unique value.
///
/// Locks should prevent it. If it happens anyway, every replica keeps the change beside the rows and goes on with the log.
/// The tablet is set aside: it serves no statements until an operator has seen its conflicts.
package struct TabletConflict: Sendable, Hashable {
  /// The entry of the shard's log.
  package var index: UInt64
  /// nil: the entry's changes cannot be read from here on.
  package var kind: ChangeFormat.Kind?
  package var problem: String
  /// The row as it was to be written or deleted, by `RowCodec`: names of columns and values alternate.
  package var row: [UInt8]
  /// In the same form, the row that has its unique values; empty: none.
  package var otherRow: [UInt8]

  package init(index: UInt64, kind: ChangeFormat.Kind?, problem: String, row: [UInt8] = [], otherRow: [UInt8] = []) {
    self.index = index
    self.kind = kind
    self.problem = problem
    self.row = row
    self.otherRow = otherRow
  }
}
