import SQLTypes

extension SQLError.Cause {
  /// A row that the statement wants has gone to another partition or piece.
  package static let rowMoved = Self("row_moved")
}
