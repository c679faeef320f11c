import CPCRE2
import MySQLValues
import SQLTypes

/// A regular expression that PCRE2 has compiled. Confined to one thread.
final class PerlExpression {
  /// PCRE2's option for each bit of `RegexFlags`.
  private static let options = [
    PCRE2_DOTALL, PCRE2_DUPNAMES, PCRE2_EXTENDED, PCRE2_EXTENDED_MORE, 0, PCRE2_MULTILINE, PCRE2_UNGREEDY, PCRE2_UCP,
    PCRE2_CASELESS,
  ]
  private static let heapLimitKibibytes: UInt32 = 32 << 10

  private let code: OpaquePointer
  private var remainingSteps = 0

  /// - Throws: 2201B if the pattern is malformed, 54001 if it is too large.
  init(_ pattern: String, _ flags: RegexFlags) throws(SQLError) {
    // PCRE2's own limit counts the steps at one starting position. Callouts count all, and notice a cancellation.
    var options = PCRE2_UTF | PCRE2_UCP | PCRE2_NEVER_BACKSLASH_C | PCRE2_AUTO_CALLOUT
    for (bit, option) in Self.options.enumerated() where flags.rawValue >> bit & 1 == 1 { options ^= option }
    var (status, offset): (Int32, Int) = (0, 0)
    guard let code = pcre2_compile_8(pattern, pattern.utf8.count, options, &status, &offset, nil) else {
      var message = [UInt8](repeating: 0, count: 256)
      pcre2_get_error_message_8(status, &message, message.count)
      throw SQLError(
        status == PCRE2_ERROR_PATTERN_TOO_LARGE ? .statementTooComplex : .invalidRegularExpression,
        "invalid regular expression: \(String(decoding: message.prefix { $0 != 0 }, as: UTF8.self)) at offset \(offset)"
      )
    }
    self.code = code
  }

  deinit { pcre2_code_free_8(code) }

  /// Passes on one match after the other, until one is empty or the body returns false.
  /// A match is the range of its bytes, and then those of its groups.
  /// - Parameter text: valid UTF-8.
  /// - Throws: 54001 if backtracking takes too many steps or too much memory.
  func search(_ text: [UInt8], _ body: ([Range<Int>]) throws(SQLError) -> Bool) throws(SQLError) {
    let (data, context) = (pcre2_match_data_create_from_pattern_8(code, nil), pcre2_match_context_create_8(nil))
    defer {
      pcre2_match_data_free_8(data)
      pcre2_match_context_free_8(context)
    }
    guard let data, let context else { throw SQLError(.outOfMemory, "out of memory") }
    remainingSteps = 10_000_000 + 100 * text.count
    pcre2_set_heap_limit_8(context, Self.heapLimitKibibytes)
    pcre2_set_callout_8(
      context, { Unmanaged<PerlExpression>.fromOpaque($1!).takeUnretainedValue().takeStep() },
      Unmanaged.passUnretained(self).toOpaque())
    var start = 0
    while true {
      let count = pcre2_match_8(code, text, text.count, start, PCRE2_NO_UTF_CHECK, data, context)
      if count == PCRE2_ERROR_NOMATCH { return }
      guard count > 0, let ends = pcre2_get_ovector_pointer_8(data) else {
        throw SQLError(.statementTooComplex, "the regular expression is too complex for this text")
      }
      let groups = (0..<Int(count)).map { (group: Int) -> Range<Int> in
        let (from, to) = (ends[2 * group], ends[2 * group + 1])
        return from < 0 || to < from ? start..<start : from..<to
      }
      guard try body(groups), !groups[0].isEmpty, groups[0].upperBound > start else { return }
      start = groups[0].upperBound
    }
  }

  private func takeStep() -> Int32 {
    remainingSteps -= 1
    return remainingSteps < 0 || remainingSteps % 16 == 0 && Interruption.isRequested ? PCRE2_ERROR_CALLOUT : 0
  }
}
