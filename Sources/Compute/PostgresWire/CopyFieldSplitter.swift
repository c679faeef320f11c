import SQLTypes
import SessionModel

/// Splits one line of COPY data into fields and resolves escapes.
struct CopyFieldSplitter: Sendable {
  /// A field. Its bytes stay in the splitter's buffer until the next line.
  struct Field: Sendable {
    let range: Range<Int>
    let isNull: Bool
  }

  private let options: CopyOptions
  private let forceNotNull: [Bool]
  private let forceNull: [Bool]
  private(set) var bytes: [UInt8] = []
  private(set) var fields: [Field] = []

  init(_ options: CopyOptions, columns: [CopyColumn]) {
    self.options = options
    forceNotNull = columns.map { options.forceNotNull.contains($0.name) }
    forceNull = columns.map { options.forceNull.contains($0.name) }
  }

  /// Splits a line. The buffer gets the line, and behind it the fields that have escapes or quotes.
  mutating func split(_ line: UnsafeRawBufferPointer) throws(SQLError) {
    bytes.removeAll(keepingCapacity: true)
    fields.removeAll(keepingCapacity: true)
    bytes.append(contentsOf: line)
    let (delimiter, isCSV) = (options.delimiter, options.format == .csv)
    var start = 0
    while start <= line.count {
      var end = line.firstPlace(from: start, of: delimiter, delimiter, isCSV ? options.quote : UInt8(ascii: "\\"))
      var range = start..<end
      let isPlain = end == line.count || line[end] == delimiter
      if !isPlain {
        let place = bytes.count
        end = isCSV ? try appendQuoted(line, from: start) : appendEscaped(line, from: start)
        range = place..<bytes.count
      }
      // In the text format, the null string is compared before escapes are resolved.
      let isNull = isCSV ? isNullString(range) && mayBeNull(isQuoted: !isPlain) : isNullString(start..<end)
      fields.append(Field(range: range, isNull: isNull))
      start = end + 1
    }
  }

  private func isNullString(_ range: Range<Int>) -> Bool {
    range.count == options.null.count && range.allSatisfy { bytes[$0] == options.null[$0 - range.lowerBound] }
  }

  /// Resolves a field of the text format, and returns its end.
  private mutating func appendEscaped(_ line: UnsafeRawBufferPointer, from start: Int) -> Int {
    let delimiter = options.delimiter
    var index = start
    while index < line.count, line[index] != delimiter {
      if line[index] == UInt8(ascii: "\\"), index + 1 < line.count {
        index = appendEscape(line, at: index + 1)
      } else {
        let end = line.firstPlace(from: index + 1, of: delimiter, delimiter, UInt8(ascii: "\\"))
        bytes.append(contentsOf: UnsafeRawBufferPointer(rebasing: line[index..<end]))
        index = end
      }
    }
    return index
  }

  /// Resolves the escape whose backslash precedes `index`. Returns where the text continues.
  private mutating func appendEscape(_ line: UnsafeRawBufferPointer, at index: Int) -> Int {
    let byte = line[index]
    switch byte {
    case UInt8(ascii: "b"): bytes.append(8)
    case UInt8(ascii: "f"): bytes.append(12)
    case UInt8(ascii: "n"): bytes.append(10)
    case UInt8(ascii: "r"): bytes.append(13)
    case UInt8(ascii: "t"): bytes.append(9)
    case UInt8(ascii: "v"): bytes.append(11)
    case UInt8(ascii: "0")...UInt8(ascii: "7"):
      return appendNumber(line, from: index, digits: 3, radix: 8)
    case UInt8(ascii: "x"):
      guard index + 1 < line.endIndex, Self.digit(line[index + 1]) < 16 else {
        bytes.append(byte)
        return index + 1
      }
      return appendNumber(line, from: index + 1, digits: 2, radix: 16)
    default: bytes.append(byte)
    }
    return index + 1
  }

  private mutating func appendNumber(_ line: UnsafeRawBufferPointer, from start: Int, digits: Int, radix: Int) -> Int {
    var index = start
    var value = 0
    while index < line.endIndex, index < start + digits, Self.digit(line[index]) < radix {
      value = value * radix + Self.digit(line[index])
      index += 1
    }
    bytes.append(UInt8(truncatingIfNeeded: value))
    return index
  }

  private static func digit(_ byte: UInt8) -> Int {
    switch byte {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): Int(byte - UInt8(ascii: "0"))
    case UInt8(ascii: "a")...UInt8(ascii: "f"): Int(byte - UInt8(ascii: "a")) + 10
    case UInt8(ascii: "A")...UInt8(ascii: "F"): Int(byte - UInt8(ascii: "A")) + 10
    default: Int.max
    }
  }

  /// Resolves a field of CSV, and returns its end.
  private mutating func appendQuoted(_ line: UnsafeRawBufferPointer, from start: Int) throws(SQLError) -> Int {
    var index = start
    var isInQuotes = false
    while index < line.count, isInQuotes || line[index] != options.delimiter {
      let byte = line[index]
      index += 1
      if isInQuotes, byte == options.escape, index < line.count,
        line[index] == options.quote || line[index] == options.escape
      {
        bytes.append(line[index])
        index += 1
      } else if byte == options.quote {
        isInQuotes.toggle()
      } else {
        bytes.append(byte)
      }
    }
    if isInQuotes { throw SQLError(.badCopyFileFormat, "unterminated CSV quoted field") }
    return index
  }

  /// Whether the next field of CSV is null if it equals the null string.
  private func mayBeNull(isQuoted: Bool) -> Bool {
    let column = fields.count
    return isQuoted
      ? column < forceNull.count && forceNull[column] : !(column < forceNotNull.count && forceNotNull[column])
  }
}
