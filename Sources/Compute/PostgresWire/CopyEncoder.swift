import SQLTypes
import SessionModel

/// Writes rows as CopyData messages, one per row because drivers read row by row.
package struct CopyEncoder: Sendable {
  private let options: CopyOptions
  private let columns: [ResultColumn]
  private let isForced: [Bool]
  private let context: ConversionContext
  /// The binary header is sent in the same message as the first row, as PostgreSQL does; drivers expect it there.
  private var isHeaderPending = false

  /// An encoder for a result. It uses the encoding of the options, else that of the output.
  package init(options: CopyOptions, columns: [ResultColumn], context: ConversionContext) {
    self.context = context
    self.options = options
    self.columns = columns
    isForced = columns.map { options.forceQuote.contains($0.name) }
  }

  /// Writes what precedes the rows: the line of names, or the binary header.
  package mutating func appendStart(to output: inout MessageWriter) throws(SQLError) {
    switch options.format {
    case .binary:
      isHeaderPending = true
    case .text, .csv:
      guard options.header != .none else { return }
      try inEncoding(&output) { (output) throws(SQLError) in
        let place = output.beginMessage(UInt8(ascii: "d"))
        for (index, column) in columns.enumerated() {
          if index > 0 { output.append(options.delimiter) }
          let place = output.count
          output.append(column.name.utf8)
          escapeTail(of: &output, from: place, isForced: false)
        }
        output.append(UInt8(ascii: "\n"))
        try output.encodeText(from: place + 4)
        output.endMessage(place)
      }
    }
  }

  private mutating func appendPendingHeader(to output: inout MessageWriter) {
    guard isHeaderPending else { return }
    isHeaderPending = false
    output.append(CopyBinaryReader.signature)
    output.append(Int32(0))
    output.append(Int32(0))
  }

  /// Writes one row.
  ///
  /// - Throws: an error if a value has no form in this format. The output then contains no part of the row.
  package mutating func append(
    _ row: ArraySlice<StoredValue>, to output: inout MessageWriter
  ) throws(SQLError) {
    let start = output.count
    do {
      try appendMessage(row, &output)
    } catch {
      output.truncate(to: start)
      throw error
    }
  }

  private mutating func appendMessage(
    _ row: ArraySlice<StoredValue>, _ output: inout MessageWriter
  ) throws(SQLError) {
    if options.format == .binary {
      let place = output.beginMessage(UInt8(ascii: "d"))
      appendPendingHeader(to: &output)
      try inEncoding(&output) { (output) throws(SQLError) in try appendBinary(row, &output) }
      output.endMessage(place)
      return
    }
    try inEncoding(&output) { (output) throws(SQLError) in
      let place = output.beginMessage(UInt8(ascii: "d"))
      try appendText(row, &output)
      try output.encodeText(from: place + 4)
      output.endMessage(place)
    }
  }

  /// Writes in the encoding of the options, if they name one.
  private func inEncoding(
    _ output: inout MessageWriter, _ write: (inout MessageWriter) throws(SQLError) -> Void
  ) throws(SQLError) {
    guard let encoding = options.encoding else { return try write(&output) }
    let own = output.encoding
    output.encoding = encoding
    defer { output.encoding = own }
    try write(&output)
  }

  /// Writes what follows the rows: the binary trailer.
  package mutating func appendEnd(to output: inout MessageWriter) {
    guard options.format == .binary else { return }
    let place = output.beginMessage(UInt8(ascii: "d"))
    appendPendingHeader(to: &output)
    output.append(Int16(-1))
    output.endMessage(place)
  }

  private func appendBinary(
    _ row: ArraySlice<StoredValue>, _ output: inout MessageWriter
  ) throws(SQLError) {
    output.append(Int16(truncatingIfNeeded: columns.count))
    for (column, value) in zip(columns, row) {
      try WireValue.appendField(value, column.type, .binary, context, to: &output)
    }
  }

  private func appendText(
    _ row: ArraySlice<StoredValue>, _ output: inout MessageWriter
  ) throws(SQLError) {
    for (index, value) in row.enumerated() {
      if index > 0 { output.append(options.delimiter) }
      if value.isNull {
        output.append(options.null)
        continue
      }
      let place = output.count
      try output.appendInline { (bytes: inout [UInt8]) throws(SQLError) in
        try WireValue.appendText(value, columns[index].type, context, to: &bytes)
      }
      escapeTail(of: &output, from: place, isForced: isForced[index])
    }
    output.append(UInt8(ascii: "\n"))
  }

  /// Escapes the value that was just written. Most need no escapes.
  private func escapeTail(of output: inout MessageWriter, from place: Int, isForced: Bool) {
    let value = output.bytes[place...]
    if options.format == .csv {
      let isEndMarker = columns.count == 1 && value.elementsEqual([UInt8(ascii: "\\"), UInt8(ascii: ".")])
      let needsQuotes =
        isForced || isEndMarker || value.elementsEqual(options.null) || value.contains(where: isSpecialInCSV)
      guard needsQuotes else { return }
      let copy = Array(value)
      output.truncate(to: place)
      output.append(options.quote)
      for byte in copy {
        if byte == options.quote || byte == options.escape { output.append(options.escape) }
        output.append(byte)
      }
      output.append(options.quote)
    } else {
      guard value.contains(where: isSpecialInText) else { return }
      var rest = ArraySlice(Array(value))
      output.truncate(to: place)
      while let special = rest.firstIndex(where: isSpecialInText) {
        output.append(rest[..<special])
        appendEscaped(rest[special], to: &output)
        rest = rest[(special + 1)...]
      }
      output.append(rest)
    }
  }

  private func isSpecialInCSV(_ byte: UInt8) -> Bool {
    byte == options.delimiter || byte == options.quote || byte == UInt8(ascii: "\n") || byte == UInt8(ascii: "\r")
  }

  private func isSpecialInText(_ byte: UInt8) -> Bool {
    byte == options.delimiter || byte == UInt8(ascii: "\\") || (8...13).contains(byte)
  }

  private func appendEscaped(_ byte: UInt8, to output: inout MessageWriter) {
    let letter: Unicode.Scalar
    switch byte {
    case 8: letter = "b"
    case 9: letter = "t"
    case 10: letter = "n"
    case 11: letter = "v"
    case 12: letter = "f"
    case 13: letter = "r"
    default: letter = Unicode.Scalar(byte)
    }
    output.append(UInt8(ascii: "\\"))
    output.append(UInt8(letter.value))
  }
}
