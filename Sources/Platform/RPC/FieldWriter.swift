/// Writes protobuf's wire format directly, for messages that are sent with each statement. Field numbers are 1 to 15.
package struct FieldWriter {
  private var bytes: [UInt8] = []

  package init(expectedBytes: Int) {
    bytes.reserveCapacity(FramedBytes.prefixBytes + expectedBytes)
    for _ in 0..<FramedBytes.prefixBytes { bytes.append(0) }
  }

  /// Leaves out 0, as proto3 does.
  package mutating func write(_ field: UInt8, _ value: UInt64) {
    guard value != 0 else { return }
    bytes.append(field << 3)
    append(value)
  }

  /// Writes bytes or an encoded message, also if it is empty.
  package mutating func write(_ field: UInt8, _ value: [UInt8]) {
    begin(field, count: value.count)
    bytes.append(contentsOf: value)
  }

  /// Writes a message whose fields 1 and 2 are numbers.
  package mutating func write(_ field: UInt8, pair first: UInt64, _ second: UInt64) {
    begin(field, count: 0)
    let start = bytes.count
    write(1, first)
    write(2, second)
    bytes[start - 1] = UInt8(bytes.count - start)
  }

  package mutating func write(_ field: UInt8, packed values: [UInt32]) {
    guard !values.isEmpty else { return }
    begin(field, count: values.reduce(0) { $0 + (38 - ($1 | 1).leadingZeroBitCount) / 7 })
    for value in values { append(UInt64(value)) }
  }

  /// What was written.
  package var message: ArraySlice<UInt8> { bytes[FramedBytes.prefixBytes...] }

  /// The message with gRPC's prefix.
  mutating func framed() -> [UInt8] {
    let count = bytes.count - FramedBytes.prefixBytes
    for index in 0..<4 { bytes[1 + index] = UInt8(truncatingIfNeeded: count >> (24 - 8 * index)) }
    return bytes
  }

  private mutating func begin(_ field: UInt8, count: Int) {
    bytes.append(field << 3 | 2)
    append(UInt64(count))
  }

  private mutating func append(_ number: UInt64) {
    var rest = number
    while rest >= 0x80 {
      bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    bytes.append(UInt8(truncatingIfNeeded: rest))
  }
}
