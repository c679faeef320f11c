import SQLTypes

/// Keeps rows' values out of the error messages that the metadata log stores for ever and shows to readers.
package enum RecordedMessage {
  /// A server's own message up to its first value. Servers put a value in quotes or after a colon, unless it is a number.
  ///
  /// - Parameter names: those that may stand in quotes.
  package static func cut(_ message: String, keeping names: Set<String> = []) -> String {
    let bytes = Array(message.utf8)
    var place = 0
    while place < bytes.count {
      let byte = bytes[place]
      if "\"'".utf8.contains(byte), let end = bytes[(place + 1)...].firstIndex(of: byte),
        names.contains(String(decoding: bytes[(place + 1)..<end], as: UTF8.self))
      {
        place = end
      } else if "\"':0123456789".utf8.contains(byte) {
        return String(decoding: bytes[..<place], as: UTF8.self) + (byte == UInt8(ascii: ":") ? ": …" : "…")
      }
      place += 1
    }
    return message
  }
}

extension SQLError {
  /// The SQLSTATE and message of a shard's failure to alter a table. Shards run no routines, so the words are Kunlog's or SQLite's.
  package func recordedReason(about table: TableDefinition, indexes: [IndexDefinition]) -> String {
    let names =
      [table.name] + table.columns.map(\.name) + table.checks.map(\.name) + indexes.map(\.name)
      + [self.table, column, constraint].compactMap(\.self)
    // The numbers in these are limits.
    let isWhole = [.stringDataRightTruncation, .diskFull].contains(sqlState)
    let text = isWhole ? message : RecordedMessage.cut(message, keeping: Set(names))
    return String("\(sqlState.rawValue) \(text)".prefix(250))
  }
}
