import SQLTypes
import SessionModel

/// Decodes the data of COPY FROM into rows incrementally (PostgreSQL 15 manual, COPY, File Formats).
package struct CopyDecoder: Sendable {
  private let options: CopyOptions
  private let columns: [CopyColumn]
  private let tableName: String
  private let context: ConversionContext
  private let encoding: ClientEncoding
  private var lines: CopyLineReader
  private var splitter: CopyFieldSplitter
  private var binary: CopyBinaryReader
  private var isHeaderPending: Bool
  private var hasMetEndMarker = false
  private var skippedRows = 0
  /// About skipped rows. The caller takes them.
  package var notices: [SQLNotice] = []

  /// A decoder for new data.
  ///
  /// - Parameters:
  ///   - tableName: for errors.
  ///   - clientEncoding: the encoding of the text unless the options name one.
  package init(
    options: CopyOptions, columns: [CopyColumn], tableName: String, context: ConversionContext,
    clientEncoding: ClientEncoding = .utf8
  ) {
    self.context = context
    encoding = options.encoding ?? clientEncoding
    self.options = options
    self.columns = columns
    self.tableName = tableName
    lines = CopyLineReader(options)
    splitter = CopyFieldSplitter(options, columns: columns)
    binary = CopyBinaryReader(columns: columns, context: context, encoding: encoding)
    isHeaderPending = options.header != .none
  }

  /// Adds data, which may be split anywhere.
  package mutating func append(_ bytes: some Collection<UInt8>) {
    // Clients may send more after the end marker; it is ignored.
    guard !hasMetEndMarker else { return }
    if options.format == .binary { binary.append(bytes) } else { lines.append(bytes) }
  }

  /// Of the text that has not been decoded.
  package var bufferedBytes: Int { lines.bufferedBytes }

  /// Marks the end of the data. `decode` then returns the last rows.
  package mutating func finish() {
    if options.format == .binary { binary.finish() } else { lines.finish() }
  }

  /// Decodes rows into `batch`, until it holds `maximumRows` or no complete row is left.
  ///
  /// - Returns: whether `batch` is full, so that there may be more.
  /// - Throws: 22P04 for malformed data, or the error of a value's type; its context names line and column.
  package mutating func decode(into batch: inout [[StoredValue]], maximumRows: Int) throws(SQLError) -> Bool {
    while batch.count < maximumRows {
      guard let row = options.format == .binary ? try nextBinaryRow() : try nextTextRow() else { return false }
      batch.append(row)
    }
    return true
  }

  private mutating func nextBinaryRow() throws(SQLError) -> [StoredValue]? {
    do {
      return try binary.next()
    } catch {
      var error = error
      if let column = binary.failedColumn {
        error.context = "COPY \(tableName), line \(binary.rowNumber), column \(columns[column].name)"
      } else {
        error.context = "COPY \(tableName), line \(max(1, binary.rowNumber))"
      }
      throw error
    }
  }

  private mutating func nextTextRow() throws(SQLError) -> [StoredValue]? {
    while !hasMetEndMarker {
      let line: Range<Int>?
      do {
        line = try lines.next()
      } catch {
        var error = error
        error.context = "COPY \(tableName), line \(lines.lineNumber)"
        throw error
      }
      guard let line else { return nil }
      if line.count == 2, lines.buffer[line].elementsEqual([UInt8(ascii: "\\"), UInt8(ascii: ".")]) {
        hasMetEndMarker = true
        return nil
      }
      // Stored text can have zero bytes. The encoding of each field is still checked.
      if !options.isVerbatim { try checkText(line) }
      if isHeaderPending {
        isHeaderPending = false
        if options.header == .match { try checkHeader(line) }
        continue
      }
      if let row = try readRow(line) { return row }
    }
    return nil
  }

  /// What the client is told at the end.
  package var summary: SQLNotice? {
    guard skippedRows > 0, options.verbosity != .silent else { return nil }
    return .notice(
      "\(skippedRows) \(skippedRows == 1 ? "row was" : "rows were") skipped due to data type incompatibility")
  }

  private mutating func skip(after error: SQLError) throws(SQLError) {
    guard options.rejectLimit > 0, error.errorClass == .data || error.sqlState == .syntaxError else { throw error }
    skippedRows += 1
    guard skippedRows <= options.rejectLimit else {
      throw SQLError(
        .invalidTextRepresentation,
        "skipped more than REJECT_LIMIT (\(options.rejectLimit)) rows due to data type incompatibility",
        context: error.context)
    }
    if options.verbosity == .verbose {
      notices.append(.notice("skipping row due to data type incompatibility", detail: error.context))
    }
  }

  /// nil if the row is skipped.
  private mutating func readRow(_ line: Range<Int>) throws(SQLError) -> [StoredValue]? {
    try split(line)
    let fields = splitter.fields
    // For a table without columns, an empty line is a row.
    if columns.isEmpty, fields.count == 1, line.isEmpty { return [] }
    guard fields.count <= columns.count else {
      throw lineError("extra data after last expected column", line)
    }
    guard fields.count == columns.count else {
      throw lineError("missing data for column \"\(columns[fields.count].name)\"", line)
    }
    let bytes = splitter.bytes
    switch bytes.withUnsafeBytes({ bytes in Result { () throws(SQLError) in try readValues(fields, bytes) } }) {
    case .success(let row): return row
    case .failure(let error):
      try skip(after: error)
      return nil
    }
  }

  private func readValues(_ fields: [CopyFieldSplitter.Field], _ bytes: UnsafeRawBufferPointer)
    throws(SQLError) -> [StoredValue]
  {
    var row: [StoredValue] = []
    row.reserveCapacity(fields.count)
    for (place, field) in fields.enumerated() {
      if field.isNull {
        row.append(.null)
        continue
      }
      do {
        if options.isVerbatim, let value = try mysqlValue(splitter.bytes[field.range], columns[place].type) {
          row.append(value)
          continue
        }
        row.append(
          try WireValue.decode(
            UnsafeRawBufferPointer(rebasing: bytes[field.range]), as: columns[place].type, format: .text, context,
            encoding: encoding))
      } catch {
        var error = error
        let shown = excerpt(splitter.bytes[field.range])
        error.context = "COPY \(tableName), line \(lines.lineNumber), column \(columns[place].name): \"\(shown)\""
        throw error
      }
    }
    return row
  }

  /// Reads what only MySQL's dialect stores: text with zero bytes, and times outside of a day. nil for other values.
  private func mysqlValue(_ bytes: ArraySlice<UInt8>, _ type: SQLType) throws(SQLError) -> StoredValue? {
    switch type.withoutDomain.oid {
    case SQLType.text.oid, SQLType.varchar.oid, SQLType.bpchar.oid:
      guard bytes.contains(0), let text = String(validating: try encoding.decode(bytes), as: UTF8.self) else {
        return nil
      }
      return try TypeInput.parse(text, as: type, context: context)
    case SQLType.time.oid:
      let isNegative = bytes.first == UInt8(ascii: "-")
      let digits = bytes.dropFirst(isNegative ? 1 : 0).prefix { $0 != UInt8(ascii: ":") }
      guard let hours = UInt16(String(decoding: digits, as: UTF8.self)), isNegative || hours >= 24,
        case .integer(let rest)? = try? TypeInput.parse(
          "00" + text(bytes[digits.endIndex...]), as: type, context: context)
      else { return nil }
      let microseconds = Int64(hours) * CivilCalendar.microsecondsPerHour + rest
      // MySQL's TIME ends at 838:59:59.999999.
      guard microseconds < 839 * CivilCalendar.microsecondsPerHour else { return nil }
      return .integer(isNegative ? -microseconds : microseconds)
    default: return nil
    }
  }

  /// Reports text in a wrong encoding as such, rather than as malformed data.
  private func checkText(_ line: Range<Int>) throws(SQLError) {
    guard !lines.buffer.withUnsafeBytes({ UnsafeRawBufferPointer(rebasing: $0[line]).isPlainASCII }) else { return }
    let bytes = lines.buffer[line]
    do {
      _ = try UTF8Text.decode(encoding.decode(bytes)[...])
    } catch {
      var error = error
      error.context = "COPY \(tableName), line \(lines.lineNumber)"
      if isUTF16(line) {
        error.hint = "The data looks like UTF-16, which COPY does not read. Convert it to UTF-8 first."
      }
      throw error
    }
  }

  /// Whether the text begins with a byte order mark or every other byte is zero.
  private func isUTF16(_ line: Range<Int>) -> Bool {
    let bytes = lines.buffer[line]
    return bytes.starts(with: [0xff, 0xfe]) || bytes.starts(with: [0xfe, 0xff]) || bytes.contains(0)
  }

  private mutating func split(_ line: Range<Int>) throws(SQLError) {
    do {
      let buffer = lines.buffer
      try buffer.withUnsafeBytes { bytes in
        Result { () throws(SQLError) in try splitter.split(UnsafeRawBufferPointer(rebasing: bytes[line])) }
      }.get()
    } catch {
      throw lineError(error.message, line)
    }
  }

  private mutating func checkHeader(_ line: Range<Int>) throws(SQLError) {
    try split(line)
    let fields = splitter.fields
    guard fields.count == columns.count else {
      throw lineError(
        "wrong number of fields in header line: field count is \(fields.count), expected \(columns.count)", line)
    }
    for (index, field) in fields.enumerated() {
      let expected = columns[index].name
      let name = text(splitter.bytes[field.range])
      if field.isNull {
        throw lineError(
          "column name mismatch in header line field \(index + 1): got null value (\"\(name)\"), "
            + "expected \"\(expected)\"", line)
      }
      guard name == expected else {
        throw lineError(
          "column name mismatch in header line field \(index + 1): got \"\(name)\", expected \"\(expected)\"",
          line)
      }
    }
  }

  private func lineError(_ message: String, _ line: Range<Int>) -> SQLError {
    SQLError(
      .badCopyFileFormat, message,
      context: "COPY \(tableName), line \(lines.lineNumber): \"\(excerpt(lines.buffer[line]))\"")
  }

  /// A value for an error message, truncated at a character boundary after 100 bytes, as in PostgreSQL.
  private func excerpt(_ bytes: ArraySlice<UInt8>) -> String {
    guard bytes.count > 100 else { return text(bytes) }
    if encoding.isConverted { return text(bytes.prefix(100)) + "..." }
    var end = bytes.startIndex + 100
    while end > bytes.startIndex, bytes[end] & 0xc0 == 0x80 { end -= 1 }
    return text(bytes[..<end]) + "..."
  }

  /// Decodes text for names and messages.
  private func text(_ bytes: ArraySlice<UInt8>) -> String {
    String(decoding: (try? encoding.decode(bytes)) ?? Array(bytes), as: UTF8.self)
  }
}
