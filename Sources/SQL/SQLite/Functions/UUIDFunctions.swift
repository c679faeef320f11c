import Glibc
import SQLTypes
import Synchronization

/// Makes and reads UUIDs (RFC 9562).
enum UUIDFunctions {
  /// From 1970 to 2000, and from 1582 to 1970.
  private static let epochMicroseconds: Int64 = 946_684_800_000_000
  private static let gregorianMicroseconds: Int64 = 12_219_292_800_000_000
  private static let lastNanoseconds = Mutex<Int64>(0)

  static let all: [ScalarFunction] = [
    ScalarFunction("pg_gen_random_uuid", 0, isDeterministic: false) { _, _ throws(SQLError) in uuid(4, []) },
    // Its argument shifts the time by so many microseconds.
    ScalarFunction("pg_uuid_v7", 1, isDeterministic: false) { a, _ throws(SQLError) in
      let (microseconds, rest) = nextNanoseconds().quotientAndRemainder(dividingBy: 1000)
      let (milliseconds, fraction) = (microseconds &+ a.integer(0)).quotientAndRemainder(dividingBy: 1000)
      guard fraction >= 0, (0..<1 << 48).contains(milliseconds) else {
        throw SQLError(.datetimeFieldOverflow, "timestamp out of range for UUID version 7")
      }
      return uuid(7, bytes(milliseconds << 16 | (fraction * 1000 + rest) * 4096 / 1_000_000))
    },
    // The node is random and marked as multicast, as the RFC allows.
    ScalarFunction("pg_uuid_v1", 0, isDeterministic: false) { _, _ throws(SQLError) in
      let ticks = nextNanoseconds() / 100 + gregorianMicroseconds * 10
      let time = bytes(ticks << 32 | (ticks >> 16 & 0xffff_0000) | ticks >> 48)
      return uuid(1, time + [.random(in: 0...255), .random(in: 0...255), .random(in: 0...255) | 1])
    },
    ScalarFunction("pg_uuid_v3", 2) { a, _ throws(SQLError) in uuid(3, Digest.md5(a.blob(0) + a.text(1).utf8)) },
    ScalarFunction("pg_uuid_v5", 2) { a, _ throws(SQLError) in uuid(5, Digest.sha1(a.blob(0) + a.text(1).utf8)) },
    ScalarFunction("pg_uuid_version", 1) { a, _ throws(SQLError) in version(a.blob(0)).map(StoredValue.int) ?? .null },
    ScalarFunction("pg_uuid_timestamp", 1) { a, _ throws(SQLError) in
      let value = a.blob(0)
      func number(_ part: Range<Int>) -> Int64 { value[part].reduce(0) { $0 << 8 | Int64($1) } }
      switch version(value) {
      case 7: return .integer(number(0..<6) * 1000 - epochMicroseconds)
      case 1:
        let ticks = (number(6..<8) & 0xfff) << 48 | number(4..<6) << 32 | number(0..<4)
        return .integer(ticks / 10 - gregorianMicroseconds - epochMicroseconds)
      default: return .null
      }
    },
  ]

  private static func version(_ bytes: [UInt8]) -> Int? {
    bytes.count == 16 && bytes[8] >> 6 == 2 ? Int(bytes[6] >> 4) : nil
  }

  private static func bytes(_ number: Int64) -> [UInt8] { withUnsafeBytes(of: number.bigEndian, Array.init) }

  /// Random bytes follow the given ones.
  private static func uuid(_ version: UInt8, _ start: [UInt8]) -> StoredValue {
    var value = start
    while value.count < 16 { value += bytes(.random(in: .min ... .max)) }
    value.removeLast(value.count - 16)
    (value[6], value[8]) = (value[6] & 0x0f | version << 4, value[8] & 0x3f | 0x80)
    return .blob(value)
  }

  /// The time since 1970. It advances by at least one step of version 7's fraction, so that a process's UUIDs ascend.
  private static func nextNanoseconds() -> Int64 {
    var now = timespec()
    clock_gettime(CLOCK_REALTIME, &now)
    return lastNanoseconds.withLock { last in
      last = max(last + 245, Int64(now.tv_sec) * 1_000_000_000 + Int64(now.tv_nsec))
      return last
    }
  }
}
