/// How much a session of either protocol holds for its client.
package enum ClientLimits {
  /// While a statement runs, reading from the socket stops at this many unread bytes.
  package static let readAheadBytes = 256 << 10
  /// Output is passed to the connection in pieces of about this size.
  package static let flushBytes = 64 << 10
  /// Rows per request to the source of a result.
  package static let batchRows = 512
}
