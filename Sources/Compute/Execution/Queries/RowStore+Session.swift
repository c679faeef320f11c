import RowStreams

extension RowStore {
  convenience init(columnCount: Int, _ session: ComputeSession) {
    self.init(
      columnCount: columnCount, session.services.spoolThread,
      limitBytes: min(session.services.batches.storedBytes, session.statementSettings.workMemoryBytes),
      sliceRows: session.services.batches.sliceRows)
  }
}
