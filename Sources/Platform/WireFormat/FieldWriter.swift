/// Writes protobuf's wire format into a reusable buffer. If the caller writes the fields in ascending order, the bytes equal those
/// of the generated code. Zero and empty values are left out, as in proto3, unless a method says otherwise.
package struct FieldWriter: ~Copyable {
  /// A field whose length is not written yet.
  package struct OpenField {
    fileprivate let lengthOffset: Int
    fileprivate let contentOffset: Int
  }

  /// The most that a tag and a number take.
  private static var headBytes: Int { 20 }
  /// `removeAll` frees a larger buffer.
  private static var keptBytes: Int { 128 << 10 }

  // Invariant: count <= capacity. Every store follows a `reserve` that covers it.
  private var memory: UnsafeMutableRawPointer
  private var capacity: Int
  /// The number of bytes written.
  package private(set) var count = 0

  package init(capacity: Int = 256) {
    self.capacity = capacity + Self.headBytes
    memory = .allocate(byteCount: capacity + Self.headBytes, alignment: 1)
  }

  deinit { memory.deallocate() }

  /// A copy of what was written.
  package var bytes: [UInt8] { [UInt8](UnsafeRawBufferPointer(start: memory, count: count)) }

  /// What was written, valid until the next change.
  package var unsafeBytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: memory, count: count) }

  package mutating func removeAll() {
    count = 0
    if capacity > Self.keptBytes { resize(to: 1024) }
  }

  // MARK: Fields

  package mutating func integer(_ field: UInt64, _ value: UInt64) { if value != 0 { head(field << 3, value) } }

  /// An optional field or the member of a union, which is written even if it is zero.
  package mutating func optional(_ field: UInt64, _ value: UInt64?) { if let value { head(field << 3, value) } }

  package mutating func flag(_ field: UInt64, _ value: Bool) { if value { head(field << 3, 1) } }

  package mutating func fixed64(_ field: UInt64, _ value: UInt64) {
    guard value != 0 else { return }
    varint(field << 3 | 1)
    withUnsafeBytes(of: value.littleEndian) { append($0) }
  }

  package mutating func string(_ field: UInt64, _ value: String) {
    guard !value.isEmpty else { return }
    head(field << 3 | 2, UInt64(value.utf8.count))
    append(value)
  }

  package mutating func array(_ field: UInt64, _ value: [UInt8]) { if !value.isEmpty { message(field, value) } }

  /// An encoded message or an element of a list, which is written even if it is empty.
  package mutating func message(_ field: UInt64, _ encoded: [UInt8]) {
    head(field << 3 | 2, UInt64(encoded.count))
    append(encoded)
  }

  /// A field with what the closure writes, even if that is nothing.
  package mutating func nested(_ field: UInt64, expectedBytes: Int = 0, _ write: (inout FieldWriter) -> Void) {
    let open = begin(field, expectedBytes: expectedBytes)
    write(&self)
    end(open)
  }

  /// Starts a field that holds everything up to `end`. A rough size saves moving the content when its length is written.
  package mutating func begin(_ field: UInt64, expectedBytes: Int = 0) -> OpenField {
    head(field << 3 | 2, UInt64(expectedBytes))
    reserve(expectedBytes)
    return OpenField(lengthOffset: count - Self.size(of: expectedBytes), contentOffset: count)
  }

  /// Ends the innermost open field.
  package mutating func end(_ field: OpenField) {
    let length = count - field.contentOffset
    precondition(length >= 0, "the field is not open")
    let contentOffset = field.lengthOffset + Self.size(of: length)
    if contentOffset != field.contentOffset {
      reserve(Self.headBytes)
      (memory + contentOffset).copyMemory(from: memory + field.contentOffset, byteCount: length)
    }
    count = store(UInt64(length), at: field.lengthOffset) + length
  }

  // MARK: Content without a tag

  package mutating func varint(_ value: UInt64) {
    reserve(Self.headBytes)
    count = store(value, at: count)
  }

  package mutating func append(_ raw: UnsafeRawBufferPointer) {
    guard let start = raw.baseAddress else { return }
    reserve(raw.count)
    (memory + count).copyMemory(from: start, byteCount: raw.count)
    count += raw.count
  }

  package mutating func append(_ array: [UInt8]) { array.withUnsafeBytes { append($0) } }

  package mutating func append(_ text: String) {
    var text = text
    text.withUTF8 { append(UnsafeRawBufferPointer($0)) }
  }

  // MARK: The buffer

  private static func size(of length: Int) -> Int { length < 0x80 ? 1 : (70 - length.leadingZeroBitCount) / 7 }

  @inline(__always) private mutating func head(_ tag: UInt64, _ number: UInt64) {
    reserve(Self.headBytes)
    count = store(number, at: store(tag, at: count))
  }

  /// Returns the offset after the number.
  @inline(__always) private func store(_ number: UInt64, at start: Int) -> Int {
    var (rest, offset) = (number, start)
    while rest >= 0x80 {
      memory.storeBytes(of: UInt8(truncatingIfNeeded: rest) | 0x80, toByteOffset: offset, as: UInt8.self)
      (rest, offset) = (rest >> 7, offset &+ 1)
    }
    memory.storeBytes(of: UInt8(truncatingIfNeeded: rest), toByteOffset: offset, as: UInt8.self)
    return offset &+ 1
  }

  @inline(__always) private mutating func reserve(_ more: Int) {
    if capacity - count < more { resize(to: max(2 * capacity, count + more + 256)) }
  }

  @inline(never) private mutating func resize(to size: Int) {
    let other = UnsafeMutableRawPointer.allocate(byteCount: size, alignment: 1)
    other.copyMemory(from: memory, byteCount: count)
    memory.deallocate()
    (memory, capacity) = (other, size)
  }
}
