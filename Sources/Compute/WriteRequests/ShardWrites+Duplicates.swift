import KeyConstraints
import LocalSQL
import Metadata
import MetadataDecisions
import Plans
import SQLTypes
import SessionCore
import ShardClient

// Unique violations. If a row violates several keys of a split table, different tablets notice that. The error must name the first
// key, whichever tablet answers first.
extension ShardWrites {
  /// Writes all batches at once. After a violation, it repeats them one index at a time.
  func writeInKeyOrder(_ batches: [EntryBatch]) async throws(AttemptFailure) {
    guard batches.count(where: \.inserts) > 1 else { return try await write(batches) }
    let mayHideEarlierKey = { (error: SQLError) in
      violatedKey(.failed(error), of: batches[0].index).map { $0.constraint != .primaryKey } == true
    }
    if case .kept = try await writer.transactions.attempt(expecting: mayHideEarlierKey, { try await write(batches) }) {
      return
    }
    for batch in batches.sorted(by: { $0.index.index.isChecked(before: $1.index.index) }) { try await write([batch]) }
  }

  /// Throws if the row that its piece has refused also violates an earlier key, because of a row in another piece.
  func checkKeys(before failure: AttemptFailure, _ report: ReportedChanges, _ transaction: SessionTransaction)
    async throws(AttemptFailure)
  {
    let layout = report.layout
    guard let row = report.refusedRow, let violated = violatedKey(failure, of: layout.indexes[0]) else { return }
    var batches: [EntryBatch] = []
    for (place, global) in layout.indexes.enumerated()
    where global.enforcesUniqueness && global.index.isChecked(before: violated) {
      guard let entries = layout.entries(in: place, ofRows: [row], KeyExpressions.evaluate) else { continue }
      batches.append(
        EntryBatch(global, entries, inserts: true, ignoresSnapshot: !transaction.snapshotHasEntries(of: global)))
    }
    guard !batches.isEmpty else { return }
    try await writer.transactions.rehearse { try await writeInKeyOrder(batches) }
  }

  /// Among the indexes of the global index's table.
  private func violatedKey(_ failure: AttemptFailure, of global: GlobalIndex) -> IndexDefinition? {
    guard case .failed(let error) = failure, error.sqlState == .uniqueViolation else { return nil }
    return session.image.indexes(of: global.index.tableID).first { $0.name == error.constraint }
  }

  /// Adds the key of the row or entry that a tablet has refused.
  func duplicate(_ error: SQLError, _ row: [StoredValue], in table: TableDefinition, by source: WriteFragment?)
    -> SQLError
  {
    if let batch = source?.entryBatch { return duplicate(row, in: batch.index) ?? error }
    guard row.count >= table.columns.count,
      let index = session.image.indexes(of: table.id).first(where: { $0.name == error.constraint })
    else { return error }
    if source?.kind == .insert, case .reports(let report)? = source?.maintenance { report.refusedRow = row }
    return index.values(in: row, of: table).map { explain(error, $0, index, table) } ?? error
  }

  /// Words a duplicate entry as a violation of the table's own index. Entries that have a row's key repeat only if that does.
  private func duplicate(_ entry: [StoredValue], in global: GlobalIndex) -> SQLError? {
    let image = session.image
    guard let table = image.tables[global.index.tableID],
      let index = global.enforcesUniqueness ? image.indexes[global.index.id] : image.rowKey(of: table.id)
    else { return nil }
    let copies = Dictionary(uniqueKeysWithValues: zip(global.columns, entry.dropFirst(global.firstCopy)))
    let values = global.enforcesUniqueness ? global.values(in: entry) : index.parts.map { copies[$0.column] ?? .null }
    writer.refusedRows = RefusedRows(with: [values], in: index.parts.map(\.column), of: table)
    return explain(.duplicate(in: index, of: table, image), values, index, table)
  }

  private func explain(_ error: SQLError, _ values: [StoredValue], _ index: IndexDefinition, _ table: TableDefinition)
    -> SQLError
  {
    ViolationDetail(table: table, image: session.image, context: session.conversionContext)
      .explain(error, duplicate: values, of: index.parts)
  }
}

extension IndexDefinition {
  /// The primary key comes first, and the others in the order of their creation.
  fileprivate func isChecked(before other: IndexDefinition) -> Bool {
    (constraint == .primaryKey ? 0 : 1, id) < (other.constraint == .primaryKey ? 0 : 1, other.id)
  }

  /// nil if they depend on an `IndexValue`, which shards do not report.
  fileprivate func values(in row: [StoredValue], of table: TableDefinition) -> [StoredValue]? {
    guard parts.contains(where: { $0.expression != nil }) else { return parts.map { row[$0.column - 1] } }
    let key = ComputedKey(for: self, of: table)
    let inputs = key.inputs.compactMap(table.column(ofAttribute:)).map { row[$0 - 1] }
    guard inputs.count == key.inputs.count, let values = try? KeyExpressions.evaluate(key.query, inputs) else {
      return nil
    }
    return values.isEmpty ? nil : values
  }
}
