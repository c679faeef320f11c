import SQLTypes
import SessionModel

/// Writes rows as DataRow messages directly into the output.
package struct DataRowEncoder: Sendable {
  private let columns: [ResultColumn]
  private let formats: [FormatCode]
  private let context: ConversionContext

  /// An encoder for a result. `formats` is as in Bind: empty means text, and a single one applies to all columns.
  package init(columns: [ResultColumn], formats: [FormatCode], context: ConversionContext) {
    self.context = context
    self.columns = columns
    self.formats = formats
  }

  /// Writes one row.
  ///
  /// - Throws: an error if a value has no form in this format. The output then contains no part of the row.
  package func append(_ row: ArraySlice<StoredValue>, to output: inout MessageWriter) throws(SQLError) {
    try Self.append(row, columns, formats, context, to: &output)
  }

  fileprivate static func append(
    _ row: ArraySlice<StoredValue>, _ columns: [ResultColumn], _ formats: [FormatCode], _ context: ConversionContext,
    to output: inout MessageWriter
  ) throws(SQLError) {
    let start = output.count
    do {
      let place = output.beginMessage(UInt8(ascii: "D"))
      output.append(Int16(truncatingIfNeeded: columns.count))
      var index = 0
      for value in row {
        try WireValue.appendField(value, columns[index].type, formats.code(at: index), context, to: &output)
        index += 1
      }
      output.endMessage(place)
    } catch {
      output.truncate(to: start)
      throw error
    }
  }
}

extension SessionMachine {
  /// Writes a whole result with `conversionContext`. Mutating, so that neither the machine nor the context is copied.
  package mutating func write(
    _ rows: RowBatch, _ columns: [ResultColumn], _ formats: [FormatCode], to output: inout MessageWriter
  ) throws(SQLError) {
    output.append(all: try rowsBegin(columns))
    for row in 0..<rows.rowCount {
      try DataRowEncoder.append(rows[row], columns, formats, conversionContext, to: &output)
    }
  }
}
