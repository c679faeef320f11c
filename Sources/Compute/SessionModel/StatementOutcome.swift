/// What a statement has done. Each protocol has its own words for it.
package enum StatementOutcome: Sendable, Equatable {
  case selected(rows: Int)
  /// `firstID` is the first value of AUTO_INCREMENT that the statement generated.
  case inserted(rows: Int, firstID: Int64? = nil)
  case updated(rows: Int)
  case deleted(rows: Int)
  case merged(rows: Int)
  case copied(rows: Int)
  /// A command without a row count, by its SQL name: `CREATE TABLE`.
  case command(String)
}
