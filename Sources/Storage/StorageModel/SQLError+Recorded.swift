import SQLTypes

extension SQLError {
  /// The message for the metadata log, which keeps it for ever and shows it to readers. It has no value of a row.
  package var recordedMessage: String {
    switch sqlState.rawValue.prefix(2) {
    // These name only objects, nodes and limits.
    case "08", "0A", "23", "40", "42", "53", "55", "57", "58", "XX": return message
    case "22" where sqlState == .stringDataRightTruncation: return message
    case "22":
      let words = message.utf8.prefix { !"\"'0123456789".utf8.contains($0) }
      return String(decoding: words, as: UTF8.self) + (words.count < message.utf8.count ? "…" : "")
    default: return "the statement has failed with SQLSTATE \(sqlState.rawValue)"
    }
  }
}
