import SQLTypes

/// Streams the rows of one table from a restored cluster into the target's table of the same name.
package struct RowTransfer: Sendable {
  private static let batchBytes = 1 << 20
  private static let rowsPerInsert = 200
  private static let progressMilliseconds: UInt64 = 2000

  private let table: String
  private let types: [SQLType]
  private let columnList: String
  private let timeColumns: [Int]

  /// The names are quoted. Generated columns must be left out.
  package init(table: String, columns: [(name: String, type: SQLType)]) {
    self.table = table
    types = columns.map(\.type)
    columnList = columns.isEmpty ? "" : "(\(columns.map(\.name).joined(separator: ", ")))"
    timeColumns = columns.indices.filter { columns[$0].type.oid == SQLType.time.oid }
  }

  /// Returns the number of rows. `progress` gets the number so far, every few seconds.
  package func run(from source: RestoreConnection, to target: RestoreConnection, progress: (Int) -> Void) throws -> Int
  {
    var (batch, needsInsert, count, reported) = ([UInt8](), false, 0, nowMilliseconds)
    func flush() throws {
      guard !batch.isEmpty else { return }
      try ImportFailure.about("the rows of \(table)") {
        if needsInsert { return try insert(batch, target.connection) }
        try target.run("COPY \(table) \(columnList) FROM STDIN")
        try target.connection.send(batch)
        try target.connection.endCopy()
      }
      batch.removeAll(keepingCapacity: true)
      needsInsert = false
    }
    try source.run("COPY \(table) \(columnList) TO STDOUT")
    while true {
      switch try source.connection.receive(waitingMilliseconds: 1000) {
      case .nothing: continue
      case .end:
        try flush()
        return count
      case .data(let row):
        batch += row
        count += 1
        needsInsert = needsInsert || types.isEmpty || isRefusedByCopy(row)
      }
      guard batch.count >= Self.batchBytes else { continue }
      try flush()
      if nowMilliseconds - reported >= Self.progressMilliseconds {
        progress(count)
        reported = nowMilliseconds
      }
    }
  }

  // MARK: Values that only MySQL's dialect has

  /// COPY writes text with a zero byte, and times outside of a day, but does not read them.
  private func isRefusedByCopy(_ row: [UInt8]) -> Bool {
    if row.contains(0) { return true }
    guard !timeColumns.isEmpty else { return false }
    let fields = Self.fields(row.dropLast())
    return timeColumns.contains { Self.isDuration(fields[$0]) }
  }

  private static func fields(_ line: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
    line.split(separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false)
  }

  private static func isDuration(_ field: ArraySlice<UInt8>) -> Bool {
    let hours = Int(String(decoding: field.prefix { $0 != UInt8(ascii: ":") }, as: UTF8.self)) ?? 0
    return field.first == UInt8(ascii: "-") || hours >= 24 && !field.elementsEqual("24:00:00".utf8)
  }

  private func insert(_ batch: [UInt8], _ target: PostgresConnection) throws {
    let lines = batch.dropLast().split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    for start in stride(from: 0, to: lines.count, by: Self.rowsPerInsert) {
      let rows = lines[start...].prefix(Self.rowsPerInsert).map {
        types.isEmpty ? "(DEFAULT)" : "(" + zip(Self.fields($0), types).map(Self.literal).joined(separator: ", ") + ")"
      }
      let sql = "INSERT INTO \(table) \(columnList) OVERRIDING SYSTEM VALUE VALUES " + rows.joined(separator: ", ")
      try target.run(Array(sql.utf8))
    }
  }

  private static func literal(_ field: ArraySlice<UInt8>, _ type: SQLType) -> String {
    guard !field.elementsEqual("\\N".utf8) else { return "NULL" }
    func converted(_ value: String, to name: String) -> String { "mysql.expression(\(value), '', NULL::\(name))" }
    let bytes = unescaped(field)
    if bytes.contains(0) { return converted("'\\x\(ByteaText.hexadecimal(bytes))'::bytea", to: "text") }
    let quoted = TextFunctions.quoteLiteral(String(decoding: bytes, as: UTF8.self))
    if type == .unsignedBigint { return converted(quoted, to: "pg_catalog.int8(\(type.modifier))") }
    return type.oid == SQLType.time.oid && isDuration(field) ? converted(quoted, to: "time(6)") : quoted
  }

  /// The letters that COPY writes behind a backslash for the bytes 8 to 13.
  private static let escapes = Array("btnvfr".utf8)

  private static func unescaped(_ field: ArraySlice<UInt8>) -> [UInt8] {
    var (rest, bytes) = (field, [UInt8]())
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "\\"), let letter = rest.popFirst() {
        bytes.append(escapes.firstIndex(of: letter).map { UInt8(8 + $0) } ?? letter)
      } else {
        bytes.append(byte)
      }
    }
    return bytes
  }
}
