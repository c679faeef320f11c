import SQLTypes

/// How a file of LOAD DATA separates its lines and fields.
package struct DelimitedFormat: Sendable, Hashable {
  package var fieldEnd: [UInt8] = [9]
  package var lineEnd: [UInt8] = [10]
  package var lineStart: [UInt8] = []
  package var quote: UInt8?
  package var escape: UInt8? = 0x5c
  package var skippedLines = 0

  package init() {}
}

/// Splits such a file, which arrives in pieces, into rows. A field is nil if it is NULL.
package struct DelimitedReader {
  package static let maximumLineBytes = 64 << 20

  private var format: DelimitedFormat
  private var pending: [UInt8] = []
  private var row: [[UInt8]?] = []
  private var field: [UInt8] = []
  private var lineBytes = 0
  private var isAtStart = true
  private var hasLineStarted = false
  private var isInQuotes = false
  private var wasQuoted = false
  private var isNull = false

  package init(_ format: DelimitedFormat) { self.format = format }

  /// The rows that are complete now. No bytes mean the end of the file.
  package mutating func rows(_ bytes: [UInt8]) throws(SQLError) -> [[[UInt8]?]] {
    var rest = (pending + bytes)[...]
    if isAtStart, rest.count >= 3 {
      isAtStart = false
      // UTF-8's byte order mark.
      rest.trimPrefix([0xef, 0xbb, 0xbf])
    }
    var rows: [[[UInt8]?]] = []
    let lookahead = bytes.isEmpty ? 0 : 1 + max(format.fieldEnd.count, format.lineEnd.count, format.lineStart.count)
    while rest.count > lookahead {
      if read(&rest) { endLine(&rows) }
    }
    if bytes.isEmpty, hasLineStarted { endLine(&rows) }
    guard lineBytes <= Self.maximumLineBytes else {
      throw SQLError(
        .programLimitExceeded, "a line of the file is longer than \(Self.maximumLineBytes) bytes",
        hint: "Check LINES TERMINATED BY.")
    }
    pending = Array(rest)
    return rows
  }

  /// Reads one character or separator; true at the end of a line.
  private mutating func read(_ rest: inout ArraySlice<UInt8>) -> Bool {
    func take(_ mark: [UInt8]) -> Bool {
      guard rest.starts(with: mark) else { return false }
      rest.removeFirst(mark.count)
      return true
    }
    lineBytes += 1
    if !hasLineStarted {
      hasLineStarted = format.skippedLines > 0 || take(format.lineStart)
      if !hasLineStarted { rest.removeFirst() }
    } else if !isInQuotes, take(format.lineEnd) {
      return true
    } else if !isInQuotes, take(format.fieldEnd) {
      endField()
    } else {
      add(rest.removeFirst(), &rest)
    }
    return false
  }

  private mutating func add(_ byte: UInt8, _ rest: inout ArraySlice<UInt8>) {
    if byte == format.quote {
      if !wasQuoted, field.isEmpty {
        (isInQuotes, wasQuoted) = (true, true)
      } else if isInQuotes, rest.isEmpty || rest.starts(with: format.fieldEnd) || rest.starts(with: format.lineEnd) {
        isInQuotes = false
      } else {
        field.append(isInQuotes && rest.first == byte ? rest.removeFirst() : byte)
      }
    } else if byte == format.escape, let next = rest.popFirst() {
      isNull = next == UInt8(ascii: "N")
      let escapes: [Unicode.Scalar: UInt8] = ["0": 0, "b": 8, "t": 9, "n": 10, "r": 13, "Z": 26]
      field.append(escapes[Unicode.Scalar(next)] ?? next)
    } else {
      field.append(byte)
    }
  }

  private mutating func endField() {
    let isWord = format.quote != nil && !wasQuoted && field.elementsEqual("NULL".utf8)
    row.append(isWord || isNull && field.count == 1 ? nil : field)
    (field, wasQuoted, isNull) = ([], false, false)
  }

  private mutating func endLine(_ rows: inout [[[UInt8]?]]) {
    endField()
    if format.skippedLines > 0 { format.skippedLines -= 1 } else { rows.append(row) }
    (row, lineBytes, hasLineStarted) = ([], 0, false)
  }
}
