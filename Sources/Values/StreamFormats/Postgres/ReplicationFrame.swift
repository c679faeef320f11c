/// The content of a CopyData message during replication (PostgreSQL 15 manual, 55.4).
package enum ReplicationFrame: Sendable, Equatable {
  case data(lsn: UInt64, ArraySlice<UInt8>)
  /// The server has sent all transactions before the LSN.
  case keepalive(lsn: UInt64, wantsReply: Bool)
  /// The client has stored all transactions before the LSN.
  case status(flushedLSN: UInt64, wantsReply: Bool)
  /// Concerns physical standbys only.
  case standbyFeedback

  /// - Parameter time: the sender's clock, in microseconds since 2000-01-01 UTC.
  package func bytes(at time: Int64) -> [UInt8] {
    let (tag, numbers, tail): (Unicode.Scalar, [UInt64], ArraySlice<UInt8>) =
      switch self {
      case .data(let lsn, let message): ("w", [lsn, lsn], message)
      case .keepalive(let lsn, let wantsReply): ("k", [lsn], [wantsReply ? 1 : 0])
      case .status(let lsn, let wantsReply): ("r", [lsn, lsn, lsn], [wantsReply ? 1 : 0])
      case .standbyFeedback: ("h", [], ArraySlice(repeating: 0, count: 16))
      }
    var bytes = [UInt8(ascii: tag)]
    bytes.reserveCapacity(33 + tail.count)
    for number in numbers { bytes.append(bigEndian: number) }
    bytes.append(bigEndian: time)
    return bytes + tail
  }

  package init(_ bytes: [UInt8]) throws(FormatError) {
    var cursor = ByteCursor(bytes[...])
    let (tag, first) = (try cursor.byte(), try cursor.bigEndian(8))
    switch Unicode.Scalar(tag) {
    case "w":
      _ = try cursor.take(16)
      self = .data(lsn: first, cursor.rest)
    case "k": self = .keepalive(lsn: first, wantsReply: try cursor.take(9).last != 0)
    case "r": self = .status(flushedLSN: try cursor.bigEndian(8), wantsReply: try cursor.take(17).last != 0)
    case "h": self = .standbyFeedback
    case let other: throw FormatError("unknown message \(other) during replication")
    }
  }
}
