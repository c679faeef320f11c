import ArgumentParser
import CommandSupport
import EventLoop
import MetadataAudit

/// A point in the log's history, given as an index or a time.
package enum Moment: Hashable, Sendable, ExpressibleByArgument {
  case index(UInt64)
  /// Microseconds since 1970.
  case time(Int64)

  package init?(argument: String) {
    if let index = UInt64(argument) {
      self = .index(index)
    } else if let time = AuditTime.parse(argument, nowMicroseconds: Loop.wallClockMicroseconds()) {
      self = .time(time)
    } else {
      return nil
    }
  }

  /// Parses a time option; nil if it is not given.
  package static func time(_ text: String?) throws -> Int64? {
    guard let text else { return nil }
    guard let time = AuditTime.parse(text, nowMicroseconds: Loop.wallClockMicroseconds()) else {
      throw ValidationError("'\(text)' is no time. Write \(AuditTime.help).")
    }
    return time
  }

  /// Rejects moments outside of the history.
  /// - Parameter present: the last record's index.
  package func check(present: UInt64) throws {
    switch self {
    case .index(0): throw CommandFailure(description: "The log's indexes begin with 1.")
    case .index(let index) where index > present:
      throw CommandFailure(description: "Index \(index) is in the future: the log ends at \(present).")
    case .time(let time) where time > Loop.wallClockMicroseconds():
      throw CommandFailure(description: "\(AuditTime.text(time)) is in the future.")
    case .index, .time: break
    }
  }
}
