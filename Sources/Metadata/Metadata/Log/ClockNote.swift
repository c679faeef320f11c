/// A node's note in the metadata log that its wall clock has jumped.
package struct ClockNote: Sendable, Equatable {
  package static let topic = "clock"

  package let node: UInt64
  /// Negative if it has jumped back.
  package let seconds: Int64

  package init(node: UInt64, seconds: Int64) { (self.node, self.seconds) = (node, seconds) }

  package var text: String { "the clock of node \(node) jumped \(seconds < 0 ? "back" : "ahead") by \(abs(seconds)) s" }

  /// nil if the record is no such note.
  package init?(_ record: Record) {
    guard case .noteRecorded(Self.topic, let content)? = record.events.first else { return nil }
    let words = content.split(separator: UInt8(ascii: " ")).map { String(decoding: $0, as: UTF8.self) }
    guard words.count == 10, words[5] == "jumped", let node = UInt64(words[4]), let size = UInt32(words[8]) else {
      return nil
    }
    self.init(node: node, seconds: words[6] == "back" ? -Int64(size) : Int64(size))
  }

  /// Whether this jump undoes an earlier one.
  package func corrects(_ earlier: ClockNote) -> Bool { node == earlier.node && abs(seconds + earlier.seconds) <= 2 }
}
