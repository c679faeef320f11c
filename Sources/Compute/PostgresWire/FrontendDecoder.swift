import SQLTypes
import SessionModel

/// Splits the client's bytes into messages.
///
/// Invariants: the buffer holds at most `limits` and the data of one `append`. A message over the limit is dropped as it
/// arrives. Each byte is moved at most a constant number of times.
package struct FrontendDecoder: Sendable {
  /// Maximum sizes of messages.
  package struct Limits: Sendable, Equatable {
    /// Startup packets (PostgreSQL: MAX_STARTUP_PACKET_LENGTH).
    package var startupBytes = 10_000
    /// Answers to authentication requests.
    package var authenticationBytes = 65_535
    /// Queries, parameters and COPY data.
    package var messageBytes = CopyLineReader.maximumLineBytes

    /// The default limits.
    package init() {}
  }

  /// What kind of message comes next.
  package enum Phase: Sendable, Equatable {
    /// Packets without a tag.
    case startup
    /// Tagged messages, limited to small ones because the client is not authenticated yet.
    case authentication
    /// Tagged messages.
    case session
  }

  /// The kind of the next message; set by the owner.
  package var phase = Phase.startup
  /// The client's text encoding from the next message on.
  package var encoding = ClientEncoding.utf8
  private let limits: Limits
  private var buffer: [UInt8] = []
  private var offset = 0
  /// How much of the next message was dropped, because it is over the limit.
  private var skippedBytes = 0

  /// A decoder at the start of a connection.
  package init(limits: Limits = Limits()) { self.limits = limits }

  /// Number of bytes that have not been read.
  package var bufferedBytes: Int { buffer.count - offset }

  /// Adds received bytes.
  package mutating func append(_ bytes: UnsafeRawBufferPointer) {
    reclaim()
    buffer.append(contentsOf: bytes)
  }

  /// Adds received bytes.
  package mutating func append(_ bytes: [UInt8]) {
    bytes.withUnsafeBytes { append($0) }
  }

  /// Discards the buffer, because the client is being refused.
  package mutating func discard() {
    buffer = []
    offset = 0
  }

  /// Removes read bytes when that is cheap: if all or at least half of the buffer has been read.
  private mutating func reclaim() {
    guard offset > 0 else { return }
    if offset == buffer.count {
      // Frees a buffer that is larger than usual messages need.
      buffer.removeAll(keepingCapacity: buffer.capacity <= 1 << 18)
      offset = 0
    } else if offset >= buffer.count - offset {
      buffer.removeSubrange(..<offset)
      offset = 0
    }
  }

  /// The next startup packet; nil while it is incomplete.
  ///
  /// - Throws: 08P01 if the connection cannot continue.
  package mutating func nextStartupPacket() throws(SQLError) -> StartupPacket? {
    assert(phase == .startup)
    guard bufferedBytes >= 4 else { return nil }
    let length = Int(loadUInt32(at: offset))
    guard length >= 8, length <= limits.startupBytes else {
      throw SQLError(.protocolViolation, "invalid length of startup packet")
    }
    guard bufferedBytes >= length else { return nil }
    let body = offset + 4..<offset + length
    offset += length
    return try withBody(body) { (reader: inout MessageReader) throws(SQLError) -> StartupPacket in
      try StartupPacket(&reader)
    }
  }

  /// The next message; nil while it is incomplete.
  ///
  /// - Throws: 08P01 if the boundaries of messages are lost, so that the connection cannot continue.
  package mutating func nextMessage() throws(SQLError) -> FrontendMessage? {
    assert(phase != .startup)
    guard bufferedBytes >= 1 else { return nil }
    let tag = buffer[offset]
    guard FrontendMessage.isTag(tag) else {
      throw SQLError(.protocolViolation, "invalid frontend message type \(tag)")
    }
    guard bufferedBytes >= 5 else { return nil }
    let length = Int(loadUInt32(at: offset + 1))
    guard length >= 4, length <= limit(tag: tag) else {
      // PostgreSQL takes messages up to 1 GB; a longer one is no message at all.
      guard length >= 4, length < 1 << 30, phase == .session, !FrontendMessage.isSmall(tag) else {
        throw SQLError(.protocolViolation, "invalid message length")
      }
      return skip(tag: tag, length: length)
    }
    guard bufferedBytes >= 1 + length else { return nil }
    let body = offset + 5..<offset + 1 + length
    offset += 1 + length
    do {
      return try withBody(body) { (reader: inout MessageReader) throws(SQLError) -> FrontendMessage in
        try FrontendMessage(tag: tag, &reader)
      }
    } catch {
      return .malformed(tag: tag, error)
    }
  }

  /// Like `nextMessage`, but takes the messages of a `run` together if all of them have arrived.
  package mutating func nextCommand() throws(SQLError) -> FrontendMessage? {
    guard bufferedBytes > 0 else { return nil }
    if begins(FrontendMessage.Tag.sync, length: 4, at: offset) {
      offset += 5
      return .sync
    }
    let message = try nextMessage()
    guard case .bind(let bind)? = message, bind.portal.isEmpty else { return message }
    let describes =
      begins(FrontendMessage.Tag.describe, length: 6, at: offset) && buffer[offset + 5] == UInt8(ascii: "P")
      && buffer[offset + 6] == 0
    let execute = describes ? offset + 7 : offset
    guard begins(FrontendMessage.Tag.execute, length: 9, at: execute), buffer[execute + 5] == 0,
      loadUInt32(at: execute + 6) == 0
    else { return message }
    offset = execute + 10
    return .run(bind, describes: describes)
  }

  /// Whether a complete message with this tag and length begins there.
  private func begins(_ tag: UInt8, length: Int, at position: Int) -> Bool {
    buffer.count > position + length && buffer[position] == tag && loadUInt32(at: position + 1) == UInt32(length)
  }

  /// Whether the next message is complete and is Sync. If so, the current command is the last of its pipeline.
  /// Mutating, so that a class which holds the decoder need not copy it for the call.
  package var nextIsSync: Bool {
    mutating get { bufferedBytes >= 5 && buffer[offset] == FrontendMessage.Tag.sync }
  }

  /// Whether the next message contains COPY data, even if it is incomplete.
  package var nextIsCopyData: Bool {
    bufferedBytes >= 1 && buffer[offset] == FrontendMessage.Tag.copyData
  }

  /// Drops what has arrived of a message over the limit, except its header. Returns the error after its last byte, when
  /// the client reads again.
  private mutating func skip(tag: UInt8, length: Int) -> FrontendMessage? {
    let count = min(bufferedBytes - 5, length - 4 - skippedBytes)
    buffer.removeSubrange(offset + 5..<offset + 5 + count)
    skippedBytes += count
    guard skippedBytes == length - 4 else { return nil }
    (offset, skippedBytes) = (offset + 5, 0)
    return .malformed(
      tag: tag,
      SQLError(
        .programLimitExceeded, "message of \(length) bytes is larger than the limit of \(limits.messageBytes) bytes",
        hint: "Send fewer or smaller values in one statement."))
  }

  private func limit(tag: UInt8) -> Int {
    if phase == .authentication { return limits.authenticationBytes }
    // Messages with only names and numbers are never large (PostgreSQL: PQ_SMALL_MESSAGE_LIMIT).
    return FrontendMessage.isSmall(tag) ? min(10_000, limits.messageBytes) : limits.messageBytes
  }

  private func loadUInt32(at position: Int) -> UInt32 {
    buffer.withUnsafeBytes { UInt32(bigEndian: $0.loadUnaligned(fromByteOffset: position, as: UInt32.self)) }
  }

  private func withBody<Value>(
    _ range: Range<Int>, _ read: (inout MessageReader) throws(SQLError) -> Value
  ) throws(SQLError) -> Value {
    try MessageReader.read(buffer, in: range, encoding: phase == .session ? encoding : .utf8, read)
  }
}
