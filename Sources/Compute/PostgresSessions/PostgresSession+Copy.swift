import ClientConnections
import EventLoop
import Execution
import PostgresWire
import PreparedStatements
import SQLTypes
import SessionModel

/// A running COPY FROM STDIN.
@LoopActor
final class CopyInProgress {
  let sink: any CopySink
  var decoder: CopyDecoder
  private let idleDecoder: CopyDecoder

  init(_ sink: any CopySink, context: ConversionContext, clientEncoding: ClientEncoding) {
    self.sink = sink
    decoder = CopyDecoder(
      options: sink.options, columns: sink.columns, tableName: sink.tableName, context: context,
      clientEncoding: clientEncoding)
    idleDecoder = decoder
  }

  /// Decodes and passes on all complete rows.
  func writeRows() async throws(SQLError) {
    var batch: [[StoredValue]] = []
    while true {
      let mayHaveMore: Bool
      do throws(SQLError) { mayHaveMore = try await decode(into: &batch) } catch {
        try await sink.checkBeforeMalformedRow(batch)
        throw error
      }
      if !batch.isEmpty { try await sink.write(batch) }
      guard mayHaveMore else { return }
      batch.removeAll(keepingCapacity: true)
    }
  }

  private func decode(into batch: inout [[StoredValue]]) async throws(SQLError) -> Bool {
    guard decoder.bufferedBytes > LargeRows.bytes else {
      return try decoder.decode(into: &batch, maximumRows: ClientLimits.batchRows)
    }
    // A second reference would make it copy its buffers.
    var busy = exchange(&decoder, with: idleDecoder)
    defer { decoder = busy }
    return try await LargeRows.decode(with: &busy, into: &batch)
  }
}

/// COPY in both directions.
extension PostgresSession {
  /// Handles a CopyData message.
  func takeCopyData(_ bytes: [UInt8]) async throws(SQLError) -> SessionMachine.Step? {
    guard let copy else { preconditionFailure("data comes while COPY is under way") }
    copy.decoder.append(bytes)
    // Small messages (psql sends one per line) are collected as long as more are already buffered.
    if bytes.count >= 8 << 10 || !decoder.nextIsCopyData { try await writeRows(of: copy) }
    return isGone ? nil : machine.copyContinues()
  }

  private func writeRows(of copy: CopyInProgress) async throws(SQLError) {
    defer { exchange(&copy.decoder.notices, with: []).forEach(report) }
    try await copy.writeRows()
  }

  /// Handles the end of the data.
  func finishCopy(_ backend: any SessionBackend) async throws(SQLError) -> SessionMachine.Step? {
    guard let copy else { preconditionFailure("data ends while COPY is under way") }
    copy.decoder.finish()
    try await writeRows(of: copy)
    copy.decoder.summary.map(report)
    let outcome = try await copy.sink.finish()
    self.copy = nil
    return machine.completed(outcome, status: backend.transactionStatus)
  }

  /// Sends all rows in COPY's format; nil if the client is gone.
  func sendCopy(
    _ source: any RowSource, _ options: CopyOptions, _ backend: any SessionBackend
  ) async throws(SQLError) -> SessionMachine.Step? {
    var encoder = CopyEncoder(options: options, columns: source.columns, context: backend.conversionContext)
    output.append(.copyOutResponse(format: options.formatCode, columnCount: source.columns.count))
    var sent = 0
    do {
      try encoder.appendStart(to: &output)
      while let batch = try await source.nextBatch(maximumRows: ClientLimits.batchRows) {
        for row in 0..<batch.rowCount {
          let isLarge = LargeRows.isLarge(batch[row])
          if isLarge {
            try await sendLargeRow(by: &encoder) { [row = batch[row]] (encoder, output) throws(SQLError) in
              try encoder.append(row, to: &output)
            }
          } else {
            try encoder.append(batch[row], to: &output)
          }
          if isLarge || isOutputFull, await !flushAndDrain() {
            source.close()
            return nil
          }
        }
        sent += batch.rowCount
      }
    } catch {
      source.close()
      throw backend.commitProgress.resultError(error)
    }
    encoder.appendEnd(to: &output)
    return machine.copyOutEnded(source.outcome(rowCount: sent), status: backend.transactionStatus)
  }
}
