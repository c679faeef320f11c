import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// Picks from a write's recorded changes what global indexes need: see `ShardFragment.reportsChanges`.
struct ChangeReport: Sendable {
  /// Smaller changes are read on the loop.
  private static let briefBytes = 8 << 10

  private let columns: [Int]
  private let tablet: TabletID

  /// nil if the fragment wants none.
  init?(_ fragment: ShardFragment) {
    guard fragment.reportsChanges else { return nil }
    (columns, tablet) = (fragment.indexedColumns, fragment.tablets[0].id)
  }

  /// Reads a piece at a time, because the changes may be on disk.
  @LoopActor
  func send(_ changes: LargeBytes, to sink: RowSink, _ workers: WorkerPool) async throws(EngineFailure) {
    guard !changes.isEmpty else { return }
    let isBrief = changes.count <= Self.briefBytes && changes.inMemory != nil
    let split: @Sendable () -> Result<[LargeBytes], EngineFailure> = {
      Result { () throws(EngineFailure) in try changes.pieces(ofBytes: SQLiteEngine.batchBytes) }
    }
    for piece in try await isBrief ? [changes] : workers.run(split).get() {
      let read: @Sendable () -> Result<EncodedRows, EngineFailure> = {
        Result { () throws(EngineFailure) in try self.rows(of: piece) }
      }
      let rows = try await (isBrief ? read() : workers.run(read)).get()
      if rows.count > 0, await !sink(rows) { throw EngineFailure(error: .canceled) }
    }
  }

  private func rows(of piece: LargeBytes) throws(EngineFailure) -> EncodedRows {
    let (changes, noRow) = (try piece.loaded(), RowCodec.encode(columns.map { _ in StoredValue.null }))
    var rows = EncodedRows(count: 0, bytes: [])
    rows.isReport = true
    do throws(ChangeReader.Failure) {
      try RowLocking.read(changes) { kind, bytes, row, new in
        func updated(_ column: Int) -> Slice<UnsafeRawBufferPointer> {
          bytes[bytes[new[column].lowerBound] == ChangeFormat.unchangedTag ? row[column] : new[column]]
        }
        if kind == .update, columns.allSatisfy({ updated($0).elementsEqual(bytes[row[$0]]) }) { return }
        if kind == .insert { rows.bytes += noRow }
        for column in columns { rows.bytes += bytes[row[column]] }
        if kind == .update { for column in columns { rows.bytes += updated(column) } }
        if kind == .delete { rows.bytes += noRow }
        rows.count += 1
      }
    } catch {
      throw .damagedChanges(error, tablet)
    }
    return rows
  }
}
