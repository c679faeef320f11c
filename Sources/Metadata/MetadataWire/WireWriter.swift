/// Writes protobuf's wire format, for very frequent messages: the same bytes as the generated code, with fields in
/// ascending order and empty ones omitted.
package struct WireWriter {
  package private(set) var bytes: [UInt8] = []

  package init(capacity: Int) { bytes.reserveCapacity(capacity) }

  package mutating func varint(_ value: UInt64) {
    var rest = value
    while rest >= 0x80 {
      bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    bytes.append(UInt8(truncatingIfNeeded: rest))
  }

  /// A field of type uint64 or int64.
  package mutating func integer(_ field: UInt64, _ value: UInt64) {
    guard value != 0 else { return }
    varint(field << 3)
    varint(value)
  }

  mutating func string(_ field: UInt64, _ value: String) {
    guard !value.isEmpty else { return }
    var value = value
    value.withUTF8 { utf8 in
      begin(field, lengthBytes: utf8.count)
      bytes.append(contentsOf: utf8)
    }
  }

  package mutating func array(_ field: UInt64, _ value: [UInt8]) {
    guard !value.isEmpty else { return }
    message(field, value)
  }

  /// An encoded message; written even if it is empty.
  package mutating func message(_ field: UInt64, _ encoded: [UInt8]) {
    begin(field, lengthBytes: encoded.count)
    bytes.append(contentsOf: encoded)
  }

  /// Starts a message or bytes of a known length, to be written next.
  mutating func begin(_ field: UInt64, lengthBytes: Int) {
    varint(field << 3 | 2)
    varint(UInt64(lengthBytes))
  }

  /// A message whose length is known only afterwards; written even if it is empty.
  package mutating func nested<Failure: Error>(
    _ field: UInt64, _ write: (inout WireWriter) throws(Failure) -> Void
  ) throws(Failure) {
    varint(field << 3 | 2)
    let start = bytes.count
    // Most need one byte for the length.
    bytes.append(0)
    try write(&self)
    var length = UInt64(bytes.count - start - 1)
    var place = start
    while length >= 0x80 {
      bytes[place] = UInt8(truncatingIfNeeded: length) | 0x80
      length >>= 7
      place += 1
      bytes.insert(0, at: place)
    }
    bytes[place] = UInt8(length)
  }

  /// Text without tag and length.
  mutating func append(_ text: String) {
    var text = text
    text.withUTF8 { bytes.append(contentsOf: $0) }
  }

  package mutating func append(_ raw: UnsafeRawBufferPointer) { bytes.append(contentsOf: raw) }

  static func size(of value: UInt64) -> Int { max(1, (70 - value.leadingZeroBitCount) / 7) }

  /// The size of a field of bytes; 0 if it is empty, and so omitted.
  static func size(_ field: UInt64, lengthBytes: Int) -> Int {
    lengthBytes == 0 ? 0 : size(of: field << 3) + size(of: UInt64(lengthBytes)) + lengthBytes
  }

  /// The size of a field of type uint64.
  static func size(_ field: UInt64, _ value: UInt64) -> Int { value == 0 ? 0 : size(of: field << 3) + size(of: value) }
}
