import Metadata

/// A node's note in the metadata log that its wall clock has jumped.
package struct ClockNote: Sendable, Equatable {
  package static let topic = "clock"

  package let node: UInt64
  /// Whether the node labels the metadata log, and not a shard's.
  package let isMeta: Bool
  /// Negative if it has jumped back.
  package let seconds: Int64
  /// By the new clock, a time between the last label from before the jump and the first one after it.
  package let time: Int64

  package init(node: UInt64, isMeta: Bool, seconds: Int64, time: Int64) {
    (self.node, self.isMeta, self.seconds, self.time) = (node, isMeta, seconds, time)
  }

  var microseconds: Int64 { seconds * 1_000_000 }

  package var text: String {
    "the clock of \(isMeta ? "meta " : "")node \(node) jumped \(seconds < 0 ? "back" : "ahead") by \(abs(seconds)) s"
      + " to \(AuditTime.text(time))"
  }

  /// nil if the record is no such note. Older versions did not write the time.
  package init?(_ record: Record) {
    guard case .noteRecorded(Self.topic, let content)? = record.events.first else { return nil }
    var words = content.split(separator: UInt8(ascii: " ")).dropFirst(3).map { String(decoding: $0, as: UTF8.self) }
    let isMeta = words.first == "meta"
    if isMeta { words.removeFirst() }
    guard words.count >= 7, words[2] == "jumped", let node = UInt64(words[1]), let size = UInt32(words[5]) else {
      return nil
    }
    let time = words.count == 9 ? AuditTime.parse(words[8], nowMicroseconds: record.timeMicroseconds) : nil
    self.init(
      node: node, isMeta: isMeta, seconds: words[3] == "back" ? -Int64(size) : Int64(size),
      time: time ?? record.timeMicroseconds - SteadyClock.toleratedMicroseconds)
  }
}
