/// A changed row, with the values of its table's `stored` columns.
struct SourceChange {
  /// nil for an insert. Of a table with a key it may have only that.
  var old: [Field]?
  /// nil for a delete.
  var new: [Field]?
  /// Columns of `new` whose values are not known, because they have not changed.
  var unchanged: [Int] = []
  /// Whether foreign keys must act on it.
  var cascades = false
}

/// Reads the transactions of a server's log. Blocks.
protocol ChangeFeed: AnyObject {
  /// The next item; nil if there is none for some milliseconds.
  ///
  /// - Parameter limit: it returns no change at or after this position, but the position.
  func next(before limit: UInt64) throws -> FeedItem?
  /// Tells the server that nothing before the position is needed any more.
  func confirm(_ position: LogPosition) throws
}

enum FeedItem {
  /// With the place of the table.
  case change(Int, SourceChange)
  case truncate(Int)
  /// Of some hash partitions, which have other rows on the other side.
  case partialTruncate(Int, ImportedTable)
  /// A change of the table that only a resync can follow.
  case gap(Int, ImportFailure)
  /// On the way back: later changes of the table have these columns.
  case redefine(Int, ImportedTable)
  /// The end of a transaction, or of a part of the log without changes.
  case position(LogPosition)
  /// A proof has written it.
  case marker(String)
}
