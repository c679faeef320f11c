import ClientConnections
import EventLoop
import PostgresWire
import SQLTypes

/// Converts large rows on another thread. A loop that is silent for seconds holds up its other sessions, and is fenced.
enum LargeRows {
  static let bytes = 4 << 20

  static func isLarge(_ row: ArraySlice<StoredValue>) -> Bool { row.contains { $0.memoryBytes > bytes } }

  @concurrent
  static func decode(with decoder: inout CopyDecoder, into batch: inout [[StoredValue]]) async throws(SQLError) -> Bool
  {
    try decoder.decode(into: &batch, maximumRows: ClientLimits.batchRows)
  }

  @concurrent
  fileprivate static func encode<Encoder: Sendable>(
    by encoder: inout Encoder, to output: inout MessageWriter,
    _ append: @Sendable (inout Encoder, inout MessageWriter) throws(SQLError) -> Void
  ) async throws(SQLError) { try append(&encoder, &output) }
}

extension PostgresSession {
  /// Call `flushAndDrain` afterwards.
  func sendLargeRow<Encoder: Sendable>(
    by encoder: inout Encoder, _ append: @Sendable (inout Encoder, inout MessageWriter) throws(SQLError) -> Void
  ) async throws(SQLError) {
    var message = MessageWriter()
    message.encoding = output.encoding
    try await LargeRows.encode(by: &encoder, to: &message, append)
    flush()
    message.drain { connection.write($0) }
  }
}
