/// Reads protobuf's wire format in its usual form: known fields in ascending order. The bytes must outlive the reader.
///
/// The caller asks for each field in turn, and gets the default value if another field comes next. The values count only if
/// `isComplete` holds afterwards. Otherwise the message is unusual, newer or damaged, and the generated code has to decode it.
@usableFromInline
package struct FieldReader {
  private let bytes: UnsafeRawBufferPointer
  // Invariant: offset <= bytes.count.
  private var offset = 0
  private var isRejected = false

  @usableFromInline package init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

  /// Whether every byte was read, and no value was rejected.
  @usableFromInline package var isComplete: Bool { offset == bytes.count && !isRejected }

  /// Leaves the message to the generated code.
  @usableFromInline package mutating func reject() { isRejected = true }

  package mutating func integer(_ field: UInt64) -> UInt64 { number(after: field << 3) ?? 0 }

  /// An optional field or the member of a union.
  package mutating func optional(_ field: UInt64) -> UInt64? { number(after: field << 3) }

  /// Cuts higher bits off, as the generated code does.
  package mutating func uint32(_ field: UInt64) -> UInt32 { UInt32(truncatingIfNeeded: integer(field)) }

  package mutating func flag(_ field: UInt64) -> Bool { integer(field) != 0 }

  package mutating func fixed64(_ field: UInt64) -> UInt64 {
    var rest = self
    guard rest.varint() == field << 3 | 1, rest.offset + 8 <= bytes.count else { return 0 }
    offset = rest.offset + 8
    return UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: rest.offset, as: UInt64.self))
  }

  /// The content of a field with a length, without a copy.
  @usableFromInline package mutating func slice(_ field: UInt64) -> UnsafeRawBufferPointer? {
    guard let length = number(after: field << 3 | 2) else { return nil }
    guard length <= UInt64(bytes.count - offset) else {
      reject()
      return nil
    }
    defer { offset &+= Int(truncatingIfNeeded: length) }
    return UnsafeRawBufferPointer(
      start: bytes.baseAddress.unsafelyUnwrapped + offset, count: Int(truncatingIfNeeded: length))
  }

  package mutating func array(_ field: UInt64) -> [UInt8] { slice(field).map { [UInt8]($0) } ?? [] }

  package mutating func string(_ field: UInt64) -> String { optionalString(field) ?? "" }

  package mutating func optionalString(_ field: UInt64) -> String? {
    guard let slice = slice(field) else { return nil }
    // ASCII avoids a run-time lookup of generic code.
    if slice.allSatisfy({ $0 < 0x80 }) { return String(decoding: slice, as: UTF8.self) }
    let string = String(validating: slice, as: UTF8.self)
    if string == nil { reject() }
    return string
  }

  /// A message, which the closure has to read completely.
  @inlinable @inline(__always)
  package mutating func nested<Value>(_ field: UInt64, _ read: (inout FieldReader) -> Value) -> Value? {
    guard let content = slice(field) else { return nil }
    var inner = FieldReader(content)
    let value = read(&inner)
    if !inner.isComplete { reject() }
    return value
  }

  /// A list of messages.
  @inlinable @inline(__always)
  package mutating func repeated<Value>(_ field: UInt64, _ read: (inout FieldReader) -> Value) -> [Value] {
    var values: [Value] = []
    while let value = nested(field, read) { values.append(value) }
    return values
  }

  /// A list of numbers.
  @inlinable @inline(__always)
  package mutating func packed<Value>(_ field: UInt64, _ convert: (UInt64) -> Value) -> [Value] {
    nested(field) { list in
      var values: [Value] = []
      while let number = list.varint() { values.append(convert(number)) }
      return values
    } ?? []
  }

  /// Reads nothing unless a number of at most 64 bits follows in its shortest form.
  @usableFromInline @inline(__always) mutating func varint() -> UInt64? {
    var (value, shift, place): (UInt64, UInt64, Int) = (0, 0, offset)
    while place < bytes.count, shift < 64 {
      let byte = byte(at: place)
      value |= UInt64(byte & 0x7F) &<< shift
      place &+= 1
      if byte < 0x80 {
        guard shift == 0 || byte != 0, shift < 63 || byte == 1 else { return nil }
        offset = place
        return value
      }
      shift &+= 7
    }
    return nil
  }

  @inline(__always) private mutating func number(after tag: UInt64) -> UInt64? {
    // Most fields are absent, which the first byte shows.
    guard offset < bytes.count, case let first = UInt64(byte(at: offset)), first & 0x7F == tag & 0x7F else {
      return nil
    }
    // Most others have one byte for their tag, and one for their value.
    if first == tag, tag < 0x80, offset &+ 1 < bytes.count, case let value = byte(at: offset &+ 1), value < 0x80 {
      offset &+= 2
      return UInt64(value)
    }
    return longNumber(after: tag)
  }

  @inline(never) private mutating func longNumber(after tag: UInt64) -> UInt64? {
    let start = offset
    if varint() == tag, let value = varint() { return value }
    offset = start
    return nil
  }

  /// The place must lie within the bytes.
  @inline(__always) private func byte(at place: Int) -> UInt8 {
    bytes.baseAddress.unsafelyUnwrapped.load(fromByteOffset: place, as: UInt8.self)
  }
}
