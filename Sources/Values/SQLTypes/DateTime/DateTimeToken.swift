/// Why a date, time or interval could not be parsed.
enum DateTimeFailure: Error {
  case badFormat
  case fieldOverflow
  /// The month or the day is out of range: perhaps they are in the other order.
  case monthDayOverflow
  case zoneOverflow
  case unknownZone(String)
}

/// A token of a date, time or interval, classified by its form (manual, appendix B.1). Its meaning is determined later,
/// from the other tokens.
struct DateTimeToken {
  enum Kind {
    /// `20`, `20.5`, `.5`.
    case number
    /// `2000-01-01`, `1/2/99`, `08-jan-99`, `america/new_york`, `foo+3`, `040506-08`.
    case date
    /// `04:05`, `04:05:06.7`.
    case time
    /// `jan`, `pst`, `t`.
    case word
    /// `+02`, `-03:30`, `-1-2`, `-1.5`.
    case signedNumber
    /// `-infinity`.
    case signedWord
  }

  var kind: Kind
  /// ASCII letters are in lower case.
  var bytes: [UInt8]

  var text: String { String(decoding: bytes, as: UTF8.self) }

  /// The maximum length of a text: dates are short.
  private static let maximumBytes = 256
  private static let maximumTokens = 25

  /// Splits a text into its tokens; blanks and other punctuation separate them.
  static func split(_ text: String) throws(DateTimeFailure) -> [DateTimeToken] {
    guard text.utf8.count <= maximumBytes else { throw .badFormat }
    var scanner = ByteScanner(text)
    var tokens: [DateTimeToken] = []
    while let byte = scanner.peek {
      if isSpace(byte) {
        scanner.advance()
        continue
      }
      let start = scanner.index
      let kind: Kind
      if isDigit(byte) {
        kind = number(&scanner)
      } else if byte == 0x2e {
        scanner.advance()
        _ = scanner.digits()
        kind = .number
      } else if isLetter(byte) {
        kind = word(&scanner)
      } else if byte == 0x2b || byte == 0x2d {
        tokens.append(try signed(&scanner))
        continue
      } else if byte > 0x20, byte < 0x7f {
        scanner.advance()
        continue
      } else {
        throw .badFormat
      }
      tokens.append(DateTimeToken(kind: kind, bytes: scanner.bytes[start..<scanner.index].map(lowercase)))
      if tokens.count > maximumTokens { throw .badFormat }
    }
    return tokens
  }

  private static func number(_ scanner: inout ByteScanner) -> Kind {
    _ = scanner.digits()
    guard let delimiter = scanner.peek else { return .number }
    if delimiter == 0x3a {
      while let byte = scanner.peek, isDigit(byte) || byte == 0x3a || byte == 0x2e { scanner.advance() }
      return .time
    }
    guard delimiter == 0x2d || delimiter == 0x2f || delimiter == 0x2e else { return .number }
    scanner.advance()
    guard let next = scanner.peek, isDigit(next) else {
      while let byte = scanner.peek, isLetter(byte) || isDigit(byte) || byte == delimiter { scanner.advance() }
      return .date
    }
    _ = scanner.digits()
    // A date of three fields needs equal delimiters.
    guard scanner.peek == delimiter else { return delimiter == 0x2e ? .number : .date }
    while let byte = scanner.peek, isDigit(byte) || byte == delimiter { scanner.advance() }
    return .date
  }

  private static func word(_ scanner: inout ByteScanner) -> Kind {
    let start = scanner.index
    while let byte = scanner.peek, isLetter(byte) { scanner.advance() }
    guard let next = scanner.peek else { return .word }
    let isDate: Bool
    switch next {
    case 0x2d, 0x2f, 0x2e: isDate = true
    case 0x2b, 0x30...0x39:
      // `j2451187` and `jan5` are two tokens, `foo+3` is the name of a zone.
      let letters = String(decoding: scanner.bytes[start..<scanner.index].map(lowercase), as: UTF8.self)
      isDate = DateTimeWords.word(letters) == nil
    default: isDate = false
    }
    guard isDate else { return .word }
    while let byte = scanner.peek, isLetter(byte) || isDigit(byte) || "+-/_.:".utf8.contains(byte) { scanner.advance() }
    return .date
  }

  private static func signed(_ scanner: inout ByteScanner) throws(DateTimeFailure) -> DateTimeToken {
    let sign = scanner.bytes[scanner.index]
    scanner.advance()
    scanner.skipWhitespace()
    let start = scanner.index
    guard let byte = scanner.peek, isDigit(byte) || isLetter(byte) else { throw .badFormat }
    let isNumber = isDigit(byte)
    while let byte = scanner.peek,
      isNumber ? isDigit(byte) || byte == 0x3a || byte == 0x2e || byte == 0x2d : isLetter(byte)
    {
      scanner.advance()
    }
    return DateTimeToken(
      kind: isNumber ? .signedNumber : .signedWord,
      bytes: [sign] + scanner.bytes[start..<scanner.index].map(lowercase))
  }
}

/// An integer at the start of some bytes, and the rest.
struct LeadingInteger {
  var value: Int
  var rest: ArraySlice<UInt8>
  /// Its length in bytes.
  var width: Int

  /// Parses a sign and digits.
  /// - Returns: 0 with width 0 if there are none.
  /// - Throws: the given failure if the number does not fit into a C integer, or into 64 bits with `isWide`.
  init(
    _ bytes: ArraySlice<UInt8>, isWide: Bool = false, overflow: DateTimeFailure = .fieldOverflow
  ) throws(DateTimeFailure) {
    var index = bytes.startIndex
    let isNegative = bytes.first == 0x2d
    if isNegative || bytes.first == 0x2b { index += 1 }
    let firstDigit = index
    // Accumulated as a negative number, since the lowest one has no positive counterpart.
    var negated = 0
    while index < bytes.endIndex, isDigit(bytes[index]) {
      let (product, first) = negated.multipliedReportingOverflow(by: 10)
      let (next, second) = product.subtractingReportingOverflow(Int(bytes[index] - 0x30))
      if first || second || (!isWide && next < -Int(Int32.max)) { throw overflow }
      negated = next
      index += 1
    }
    if index == firstDigit { index = bytes.startIndex }
    if !isNegative, negated == .min { throw overflow }
    value = isNegative ? negated : -negated
    width = index - bytes.startIndex
    rest = bytes[index...]
  }
}

/// Fractions in dates and times.
enum DateTimeFraction {
  /// Parses a point and digits as a fraction below 1; nothing else may follow.
  static func value(_ bytes: ArraySlice<UInt8>) throws(DateTimeFailure) -> Double {
    guard bytes.first == 0x2e, bytes.dropFirst().allSatisfy(isDigit) else { throw .badFormat }
    if bytes.count == 1 { return 0 }
    return Double("0" + String(decoding: bytes, as: UTF8.self)) ?? 0
  }

  /// Parses a point and digits as microseconds, rounded.
  static func microseconds(_ bytes: ArraySlice<UInt8>) throws(DateTimeFailure) -> Int {
    Int((try value(bytes) * 1_000_000).rounded(.toNearestOrEven))
  }
}
