import CZlib
import CZstd
import StreamFormats

/// Turns MariaDB's compressed events and MySQL's compressed transactions into plain events.
final class BinlogInflater {
  private static let headerBytes = 19
  /// The limit of `max_allowed_packet`.
  private static let maximumEventBytes = 1 << 30
  /// By the types of MariaDB's compressed events.
  private static let plainTypes: [UInt8: UInt8] = [165: 2, 166: 23, 167: 24, 168: 25, 169: 30, 170: 31, 171: 32]
  private static let damage = FormatError("the binlog has a damaged compressed event")

  private let stream = ZSTD_createDStream()
  /// The rest of a compressed transaction. It is read event by event, because it may not fit in memory.
  private var payload: ArraySlice<UInt8> = []
  private var isCompressed = false
  /// The transaction's events lack these two.
  private var outer: (end: [UInt8], checksum: [UInt8])?

  deinit { ZSTD_freeDStream(stream) }

  /// The next plain event. Its header's length and its checksum may be outdated.
  func next(from receive: () throws -> [UInt8]) throws -> [UInt8] {
    while true {
      if let event = try nextOfTransaction() { return event }
      let event = try receive()
      guard event.count > Self.headerBytes, event[4] >= 40 else { return event }
      guard event[4] == 40 else {
        return try Self.plainTypes[event[4]].map { try Self.inflated(event, as: $0) } ?? event
      }
      try open(transaction: event)
    }
  }

  private static func inflated(_ event: [UInt8], as type: UInt8) throws -> [UInt8] {
    // Only the statement's text or the rows are compressed.
    var rest = event.dropFirst(headerBytes + 8)
    if type == 2 {
      let (nameBytes, _, statusBytes) = (rest.popNumber(1), rest.popNumber(2), rest.popNumber(2))
      rest = rest.dropFirst(statusBytes + nameBytes + 1)
    } else {
      let extraBytes = type < 30 ? 0 : max(0, rest.popNumber(2) - 2)
      rest = rest.dropFirst(extraBytes)
      let bitmapBytes = (rest.popPacked() + 7) / 8
      rest = rest.dropFirst(bitmapBytes * (type == 24 || type == 31 ? 2 : 1))
    }
    var head = Array(event[..<rest.startIndex])
    head[4] = type
    let lengthBytes = rest.popNumber(1) & 7
    var length = rest.prefix(lengthBytes).reduce(UInt(0)) { $0 << 8 | UInt($1) }
    guard length <= maximumEventBytes else { throw damage }
    let packed = Array(rest.dropFirst(lengthBytes))
    var (plain, used) = ([UInt8](repeating: 0, count: Int(length)), UInt(packed.count))
    guard uncompress2(&plain, &length, packed, &used) == Z_OK, length == plain.count else { throw damage }
    return head + plain + packed.dropFirst(Int(used))
  }

  /// Its header has fields of a number, a length and a value: 1 is the payload's size, and 2 the algorithm.
  private func open(transaction event: [UInt8]) throws {
    var (rest, fields) = (event.dropFirst(Self.headerBytes), [Int: Int]())
    while case let field = rest.popPacked(), field != 0 {
      let length = rest.popPacked()
      var value = rest.prefix(length)
      (fields[field], rest) = (value.popPacked(), rest.dropFirst(length))
    }
    guard let size = fields[1], size <= rest.count, fields[2] == 0 || fields[2] == 255 else { throw Self.damage }
    ZSTD_initDStream(stream)
    (payload, isCompressed) = (rest.prefix(size), fields[2] == 0)
    outer = (Array(event[13..<17]), Array(rest.dropFirst(size)))
  }

  private func nextOfTransaction() throws -> [UInt8]? {
    guard let outer, case var event = try read(Self.headerBytes), !event.isEmpty else {
      (outer, payload) = (nil, [])
      return nil
    }
    var field = event.dropFirst(9)
    let length = field.popNumber(4)
    guard (Self.headerBytes...Self.maximumEventBytes).contains(length) else { throw Self.damage }
    event += try read(length - Self.headerBytes)
    guard event.count == length else { throw Self.damage }
    event.replaceSubrange(13..<17, with: outer.end)
    return event + outer.checksum
  }

  /// Returns fewer bytes at the payload's end.
  private func read(_ count: Int) throws -> [UInt8] {
    guard isCompressed else {
      defer { payload = payload.dropFirst(count) }
      return Array(payload.prefix(count))
    }
    return try [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      var output = ZSTD_outBuffer(dst: buffer.baseAddress, size: count, pos: 0)
      repeat {
        let used = try payload.withUnsafeBytes { bytes in
          var input = ZSTD_inBuffer(src: bytes.baseAddress, size: bytes.count, pos: 0)
          guard ZSTD_isError(ZSTD_decompressStream(stream, &output, &input)) == 0 else { throw Self.damage }
          return input.pos
        }
        payload = payload.dropFirst(used)
      } while output.pos < count && !payload.isEmpty
      filled = output.pos
    }
  }
}

extension ArraySlice<UInt8> {
  /// Little-endian. Missing bytes count as zeros.
  fileprivate mutating func popNumber(_ count: Int) -> Int {
    defer { self = dropFirst(count) }
    return Int(UInt32(clamping: prefix(count).reversed().reduce(UInt64(0)) { $0 << 8 | UInt64($1) }))
  }

  /// A length-encoded integer of MySQL's protocol.
  fileprivate mutating func popPacked() -> Int {
    let first = popNumber(1)
    return first < 252 ? first : popNumber(first == 252 ? 2 : first == 253 ? 3 : 8)
  }
}
