import SQLTypes

/// A literal such as `'now'` or `'today'`. Each run of its statement reads the clock. PostgreSQL reads it only when it plans the
/// statement, which an automatic ANALYZE can make it do again at any time.
package struct ClockLiteral: Sendable, Hashable {
  private static let words: [Substring] = ["now", "today", "tomorrow", "yesterday"]
  private let word: Substring

  package init?(_ text: String, as type: SQLType) {
    // Each of the words ends in one of these letters, which plain dates and times lack.
    guard text.utf8.contains(where: { $0 | 0x20 == UInt8(ascii: "w") || $0 | 0x20 == UInt8(ascii: "y") }),
      type.isTemporal,
      let word = text.lowercased().split(whereSeparator: { !$0.isLetter }).first(where: { Self.words.contains($0) })
    else { return nil }
    self.word = word
  }

  /// For a statement whose plan PostgreSQL would keep.
  package var warning: SQLError {
    SQLError(
      .warning, "the literal '\(word)' reads the clock each time that its statement runs",
      detail: "PostgreSQL keeps the first value until it plans the statement again.",
      hint: "Use now() or CURRENT_DATE.")
  }
}
