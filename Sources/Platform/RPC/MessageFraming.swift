import SwiftProtobuf

/// A message with gRPC's prefix: a compression flag (always 0) and the length in 4 bytes, big-endian. The message is
/// serialized in place after the prefix.
struct FramedBytes: SwiftProtobufContiguousBytes {
  static let prefixBytes = 5
  /// The prefix and the message.
  private(set) var frame: [UInt8]

  init(repeating value: UInt8, count: Int) {
    frame = [UInt8](unsafeUninitializedCapacity: count + Self.prefixBytes) { buffer, initialized in
      buffer[0] = 0
      for index in 0..<4 { buffer[1 + index] = UInt8(truncatingIfNeeded: count >> (24 - 8 * index)) }
      buffer[Self.prefixBytes...].initialize(repeating: value)
      initialized = count + Self.prefixBytes
    }
  }

  init<S: Sequence>(_ sequence: S) where S.Element == UInt8 {
    let bytes = Array(sequence)
    self.init(repeating: 0, count: bytes.count)
    frame.replaceSubrange(Self.prefixBytes..., with: bytes)
  }

  var count: Int { frame.count - Self.prefixBytes }

  func withUnsafeBytes<R>(_ body: (UnsafeRawBufferPointer) throws -> R) rethrows -> R {
    try frame.withUnsafeBytes { try body(UnsafeRawBufferPointer(rebasing: $0[Self.prefixBytes...])) }
  }

  mutating func withUnsafeMutableBytes<R>(_ body: (UnsafeMutableRawBufferPointer) throws -> R) rethrows -> R {
    try frame.withUnsafeMutableBytes { try body(UnsafeMutableRawBufferPointer(rebasing: $0[Self.prefixBytes...])) }
  }

  /// Serializes a message with its prefix.
  static func encode(_ message: some Message, maximumBytes: Int) throws(RPCError) -> [UInt8] {
    let framed: FramedBytes
    do {
      framed = try message.serializedBytes()
    } catch {
      throw RPCError(.internalError, "cannot serialize the message: \(error)")
    }
    try check(framed.count, maximumBytes: maximumBytes)
    return framed.frame
  }

  /// Copies a serialized message behind its prefix.
  static func frame(_ message: UnsafeRawBufferPointer) -> [UInt8] {
    var frame: [UInt8] = []
    frame.reserveCapacity(prefixBytes + message.count)
    withPrefix(count: message.count) { frame.append(contentsOf: $0) }
    frame.append(contentsOf: message)
    return frame
  }

  static func withPrefix(count: Int, _ body: (UnsafeRawBufferPointer) -> Void) {
    Swift.withUnsafeBytes(of: UInt64(count).bigEndian) {
      body(UnsafeRawBufferPointer(rebasing: $0[$0.count - prefixBytes..<$0.count]))
    }
  }

  static func check(_ count: Int, maximumBytes: Int) throws(RPCError) {
    guard count <= maximumBytes else {
      throw RPCError(.resourceExhausted, "message of \(count) bytes exceeds the limit of \(maximumBytes)")
    }
  }
}

/// Borrowed bytes, valid for the duration of a call.
private struct BorrowedBytes: SwiftProtobufContiguousBytes {
  let bytes: UnsafeRawBufferPointer

  init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

  init(repeating: UInt8, count: Int) { preconditionFailure("read-only") }

  init<S: Sequence>(_ sequence: S) where S.Element == UInt8 { preconditionFailure("read-only") }

  var count: Int { bytes.count }

  func withUnsafeBytes<R>(_ body: (UnsafeRawBufferPointer) throws -> R) rethrows -> R { try body(bytes) }

  mutating func withUnsafeMutableBytes<R>(_ body: (UnsafeMutableRawBufferPointer) throws -> R) rethrows -> R {
    preconditionFailure("read-only")
  }
}

/// Parses a message without copying its bytes.
package func decodeMessage<M: Message>(_ type: M.Type, _ bytes: UnsafeRawBufferPointer) throws(RPCError) -> M {
  do {
    return try M(serializedBytes: BorrowedBytes(bytes))
  } catch {
    throw RPCError(.internalError, "the message is not a \(M.protoMessageName): \(error)")
  }
}

/// Serializes a message far below 2 GB, the only size at which proto3 fails.
package func encodeSmall(_ message: some Message) -> [UInt8] {
  do { return try message.serializedBytes() } catch { preconditionFailure("cannot serialize a message: \(error)") }
}

/// Splits a stream's bytes into messages.
package struct MessageDeframer {
  /// The start of an incomplete message.
  private var partial: [UInt8] = []

  package init() {}

  /// Whether the stream is between two messages.
  package var isAtBoundary: Bool { partial.isEmpty }

  /// Size of the incomplete message so far.
  var partialBytes: Int { partial.count }

  /// Drops the incomplete message.
  mutating func reset() { partial = [] }

  /// Takes bytes and calls the closure with each complete message.
  package mutating func receive(
    _ bytes: UnsafeRawBufferPointer, maximumBytes: Int,
    _ body: (UnsafeRawBufferPointer) throws(RPCError) -> Void
  ) throws(RPCError) {
    var rest = bytes
    while !rest.isEmpty {
      guard partial.isEmpty, let length = try Self.length(rest, maximumBytes),
        rest.count >= FramedBytes.prefixBytes + length
      else {
        try complete(&rest, maximumBytes, body)
        continue
      }
      let end = FramedBytes.prefixBytes + length
      try body(UnsafeRawBufferPointer(rebasing: rest[FramedBytes.prefixBytes..<end]))
      rest = UnsafeRawBufferPointer(rebasing: rest[end...])
    }
  }

  /// Appends to the incomplete message, and passes it on once it is complete.
  private mutating func complete(
    _ rest: inout UnsafeRawBufferPointer, _ maximumBytes: Int,
    _ body: (UnsafeRawBufferPointer) throws(RPCError) -> Void
  ) throws(RPCError) {
    let missingPrefix = max(0, FramedBytes.prefixBytes - partial.count)
    take(&rest, missingPrefix)
    let result = partial.withUnsafeBytes { partial in
      Result { () throws(RPCError) in
        try Self.length(UnsafeRawBufferPointer(rebasing: partial.prefix(FramedBytes.prefixBytes)), maximumBytes)
      }
    }
    guard let length = try result.get() else { return }
    let end = FramedBytes.prefixBytes + length
    // Reserves a limited amount: the length is only the peer's claim.
    if partial.count <= FramedBytes.prefixBytes { partial.reserveCapacity(min(end, 1 << 19)) }
    take(&rest, end - partial.count)
    guard partial.count == end else { return }
    let message = partial
    partial = []
    let outcome = message.withUnsafeBytes { message in
      Result { () throws(RPCError) in
        try body(UnsafeRawBufferPointer(rebasing: message[FramedBytes.prefixBytes...]))
      }
    }
    try outcome.get()
  }

  private mutating func take(_ rest: inout UnsafeRawBufferPointer, _ maximum: Int) {
    let count = min(maximum, rest.count)
    partial.append(contentsOf: rest[0..<count])
    rest = UnsafeRawBufferPointer(rebasing: rest[count...])
  }

  /// The length in a prefix; nil if the prefix is incomplete.
  private static func length(_ bytes: UnsafeRawBufferPointer, _ maximumBytes: Int) throws(RPCError) -> Int? {
    guard bytes.count >= FramedBytes.prefixBytes else { return nil }
    guard bytes[0] == 0 else {
      throw RPCError(
        bytes[0] == 1 ? .unimplemented : .internalError, "the message is compressed, which was not agreed on")
    }
    let length = Int(UInt32(bigEndian: bytes.loadUnaligned(fromByteOffset: 1, as: UInt32.self)))
    try FramedBytes.check(length, maximumBytes: maximumBytes)
    return length
  }
}
