/// What a write adds to its number of affected rows. An inserted or deleted row always counts once.
package struct RowCounting: Sendable, Hashable {
  /// For an updated row that has changed.
  package var changed: UInt8
  /// For an updated row that is as it was.
  package var unchanged: UInt8

  package init(changed: UInt8, unchanged: UInt8) {
    self.changed = changed
    self.unchanged = unchanged
  }
}
