import RowStreams
import SessionModel

extension RowStore {
  package convenience init(columnCount: Int, _ session: SessionState) {
    self.init(
      columnCount: columnCount, session.services.spoolThread,
      limitBytes: min(session.services.batches.storedBytes, session.statementSettings.workMemoryBytes),
      sliceRows: session.services.batches.sliceRows)
  }
}

extension RowBatch {
  package var rows: [[StoredValue]] { (0..<rowCount).map { Array(self[$0]) } }
}
