import Coordination
import SQLTypes

/// Where a row has gone that an update has deleted from its tablet.
enum RowMove: Comparable {
  case toPiece, toPartition

  /// For a statement that wants the row. The cause lets its compute node run it again.
  var error: SQLError {
    let error = SQLError(
      .serializationFailure, "tuple to be locked was already moved to another partition due to concurrent update",
      hint: "Retry the transaction.")
    return self == .toPiece ? error.caused(by: .rowMoved) : error
  }
}
