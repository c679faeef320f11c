/// Reads protobuf's wire format directly, for a caller that knows which fields come, and in which order. Field numbers are 1 to 15.
/// If another field comes next, or the bytes are damaged, a method returns nil and reads nothing.
package struct FieldReader {
  private let bytes: UnsafeRawBufferPointer
  private var offset = 0

  package init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

  package var isAtEnd: Bool { offset == bytes.count }

  package mutating func number(_ field: UInt8) -> UInt64? {
    guard let (value, end) = varint(after: field << 3) else { return nil }
    offset = end
    return value
  }

  package mutating func bytes(_ field: UInt8) -> UnsafeRawBufferPointer? {
    guard let (count, start) = varint(after: field << 3 | 2), count <= bytes.count - start else { return nil }
    offset = start + Int(count)
    return UnsafeRawBufferPointer(rebasing: bytes[start..<offset])
  }

  private func varint(after tag: UInt8) -> (value: UInt64, end: Int)? {
    guard offset < bytes.count, bytes[offset] == tag else { return nil }
    var (value, shift): (UInt64, UInt64) = (0, 0)
    for place in offset + 1..<min(bytes.count, offset + 11) {
      value |= UInt64(bytes[place] & 0x7F) &<< shift
      if bytes[place] < 0x80 { return (value, place + 1) }
      shift += 7
    }
    return nil
  }
}
