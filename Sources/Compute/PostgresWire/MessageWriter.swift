import SQLTypes
import SessionModel

/// A buffer of outgoing messages. Fields are written in place, big-endian.
package struct MessageWriter: Sendable {
  /// The bytes written so far.
  package private(set) var bytes: [UInt8] = []
  /// The client's text encoding.
  package var encoding = ClientEncoding.utf8

  /// An empty output.
  package init() {}

  /// Number of bytes that have not been taken.
  package var count: Int { bytes.count }

  /// Passes all bytes on and removes them. A small buffer is used again; after a large one, as much space is reserved as was used.
  package mutating func drain(into send: (UnsafeRawBufferPointer) -> Void) {
    bytes.withUnsafeBytes(send)
    guard bytes.capacity > 1 << 10 else { return bytes.removeAll(keepingCapacity: true) }
    let room = min(bytes.count, 1 << 16)
    bytes = []
    bytes.reserveCapacity(room)
  }

  /// Removes everything after a position.
  package mutating func truncate(to count: Int) { bytes.removeSubrange(count...) }

  /// Starts a message. `endMessage` needs the returned place to fill in the length.
  package mutating func beginMessage(_ tag: UInt8) -> Int {
    bytes.append(tag)
    for _ in 0..<4 { bytes.append(0) }
    return bytes.count - 4
  }

  /// Fills in the length of the message that began at `place`.
  package mutating func endMessage(_ place: Int) { patch(Int32(bytes.count - place), at: place) }

  /// One byte.
  package mutating func append(_ byte: UInt8) { bytes.append(byte) }

  /// Two bytes.
  package mutating func append(_ value: Int16) {
    bytes.append(UInt8(truncatingIfNeeded: value >> 8))
    bytes.append(UInt8(truncatingIfNeeded: value))
  }

  /// Four bytes.
  package mutating func append(_ value: Int32) {
    withUnsafeBytes(of: value.bigEndian) { bytes.append(contentsOf: $0) }
  }

  /// Four bytes.
  package mutating func append(_ value: UInt32) { append(Int32(bitPattern: value)) }

  /// Appends bytes.
  package mutating func append(_ run: some Sequence<UInt8>) { bytes.append(contentsOf: run) }

  /// Appends text and its terminator. Zero bytes within the text would end it early, so they are omitted.
  package mutating func append(terminated text: String) {
    let place = bytes.count
    var text = text
    text.withUTF8 { run in
      if run.contains(0) {
        bytes.append(contentsOf: run.lazy.filter { $0 != 0 })
      } else {
        bytes.append(contentsOf: run)
      }
    }
    if encoding.isConverted { encoding.encodeMessage(&bytes, from: place) }
    bytes.append(0)
  }

  /// Appends a value preceded by its length. `body` writes the value directly into the output.
  package mutating func appendCounted<Failure: Error>(
    _ body: (inout [UInt8]) throws(Failure) -> Void
  ) throws(Failure) {
    let place = bytes.count
    append(Int32(0))
    try body(&bytes)
    patch(Int32(bytes.count - place - 4), at: place)
  }

  /// Appends a value without its length. `body` writes it directly into the output.
  package mutating func appendInline<Failure: Error>(
    _ body: (inout [UInt8]) throws(Failure) -> Void
  ) throws(Failure) {
    try body(&bytes)
  }

  /// Converts the UTF-8 text written since `place` into the client's encoding.
  ///
  /// - Throws: 22P05 for a character that the encoding does not have.
  mutating func encodeText(from place: Int) throws(SQLError) { try encoding.encode(&bytes, from: place) }

  private mutating func patch(_ value: Int32, at place: Int) {
    bytes.withUnsafeMutableBytes { $0.storeBytes(of: value.bigEndian, toByteOffset: place, as: Int32.self) }
  }
}
