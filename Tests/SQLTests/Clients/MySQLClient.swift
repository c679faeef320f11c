import CMariaDB

/// A session through MariaDB's client library, in the database `compat`. Each user's password is abc.
final class MySQLClient: SQLClient {
  private let connection = mysql_init(nil)

  /// The library's own numbers, which say that the connection has failed.
  private static let clientErrors: Range<UInt32> = 2000..<3000
  private static let preparable = ["select", "with", "insert", "replace", "update", "delete"]

  init(_ address: Address, user: String) throws(ClientFailure) {
    var seconds = UInt32(ClientFailure.timeoutSeconds)
    mysql_options(connection, MYSQL_OPT_READ_TIMEOUT, &seconds)
    mysql_options(connection, MYSQL_SET_CHARSET_NAME, "utf8mb4")
    guard mysql_real_connect(connection, address.host, user, "abc", nil, UInt32(address.port), nil, 0) != nil else {
      throw ClientFailure(String(cString: mysql_error(connection)))
    }
    if user == "abc" { try require("CREATE DATABASE IF NOT EXISTS compat") }
    try require("USE compat")
    try require("SET time_zone = '+00:00'")
  }

  deinit { mysql_close(connection) }

  /// SERVER_STATUS_IN_TRANS.
  var isInBlock: Bool { (connection?.pointee.server_status ?? 0) & 1 != 0 }

  func partitioned(_ sql: String, name: String, key: String) -> [String] {
    ["\(sql) PARTITION BY KEY (\(key)) PARTITIONS 2"]
  }

  func lateAnswer() throws(ClientFailure) -> Answer { throw ClientFailure("only PostgreSQL's sessions can wait") }

  func run(_ sql: String, copyLines: [String]?, isPrepared: Bool, mayWait: Bool) throws(ClientFailure) -> Answer {
    let verb = sql.prefix(20).lowercased().words.first ?? ""
    let isOrdered = sql.contains("ORDER BY") || ["show", "desc", "describe", "explain"].contains(verb)
    if isPrepared, Self.preparable.contains(verb) { return try prepared(sql, isOrdered: isOrdered) }
    var answer = try next(
      verb, isThere: mysql_real_query(connection, sql, UInt(sql.utf8.count)) == 0, isOrdered: isOrdered)
    // CALL has one answer for each query of the procedure, and its own.
    while mysql_errno(connection) == 0, mysql_more_results(connection) == 1 {
      answer.lines += try next(verb, isThere: mysql_next_result(connection) == 0, isOrdered: true).lines
    }
    return answer
  }

  private func next(_ verb: String, isThere: Bool, isOrdered: Bool) throws(ClientFailure) -> Answer {
    guard isThere, let result = mysql_store_result(connection) else {
      guard mysql_errno(connection) == 0 else {
        return try error(mysql_errno(connection), mysql_sqlstate(connection), mysql_error(connection))
      }
      // MariaDB counts the rows that ALTER TABLE copies.
      return done(rows: verb == "alter" ? 0 : mysql_affected_rows(connection), id: mysql_insert_id(connection))
    }
    defer { mysql_free_result(result) }
    let fields = Self.fields(result)
    var rows: [[[UInt8]?]] = []
    while let row = mysql_fetch_row(result), let lengths = mysql_fetch_lengths(result) {
      rows.append(
        fields.indices.map { column in
          row[column].map { Array(UnsafeRawBufferPointer(start: $0, count: Int(lengths[column]))) }
        })
    }
    return answer(fields, rows, isOrdered: isOrdered)
  }

  /// In the binary protocol; the library turns the values into text.
  private func prepared(_ sql: String, isOrdered: Bool) throws(ClientFailure) -> Answer {
    let statement = mysql_stmt_init(connection)
    defer { mysql_stmt_close(statement) }
    guard mysql_stmt_prepare(statement, sql, UInt(sql.utf8.count)) == 0, mysql_stmt_execute(statement) == 0,
      mysql_stmt_store_result(statement) == 0
    else { return try error(mysql_stmt_errno(statement), mysql_stmt_sqlstate(statement), mysql_stmt_error(statement)) }
    guard let result = mysql_stmt_result_metadata(statement) else {
      return done(rows: mysql_stmt_affected_rows(statement), id: mysql_stmt_insert_id(statement))
    }
    defer { mysql_free_result(result) }
    let fields = Self.fields(result)
    let capacity = 1 << 20
    let bytes = UnsafeMutableRawPointer.allocate(byteCount: capacity * fields.count, alignment: 8)
    let lengths = UnsafeMutablePointer<UInt>.allocate(capacity: fields.count)
    let nulls = UnsafeMutablePointer<my_bool>.allocate(capacity: fields.count)
    defer {
      bytes.deallocate()
      lengths.deallocate()
      nulls.deallocate()
    }
    var binds = fields.indices.map { column in
      var bind = MYSQL_BIND()
      (bind.buffer_type, bind.buffer, bind.buffer_length) = (
        MYSQL_TYPE_STRING, bytes + column * capacity, UInt(capacity)
      )
      (bind.length, bind.is_null) = (lengths + column, nulls + column)
      return bind
    }
    mysql_stmt_bind_result(statement, &binds)
    var rows: [[[UInt8]?]] = []
    while case let status = mysql_stmt_fetch(statement), status != MYSQL_NO_DATA {
      guard status == 0 else { throw ClientFailure("a row cannot be read: status \(status)") }
      rows.append(
        fields.indices.map { column in
          nulls[column] == 1
            ? nil : Array(UnsafeRawBufferPointer(start: binds[column].buffer, count: Int(lengths[column])))
        })
    }
    return answer(fields, rows, isOrdered: isOrdered)
  }

  private static func fields(_ result: UnsafeMutablePointer<MYSQL_RES>) -> [MYSQL_FIELD] {
    Array(UnsafeBufferPointer(start: mysql_fetch_fields(result), count: Int(mysql_num_fields(result))))
  }

  private func answer(_ fields: [MYSQL_FIELD], _ rows: [[[UInt8]?]], isOrdered: Bool) -> Answer {
    let headings = fields.indices.map { column in
      // Drivers show no type where there is no value.
      let kind = rows.contains { $0[column] != nil } ? " " + Self.kind(fields[column]) : ""
      return Answer.text(Array(String(cString: fields[column].name).utf8)) + kind
    }
    var answer = Answer(lines: ["[\(headings.joined(separator: " | "))]"])
    answer.addRows(rows, isOrdered: isOrdered)
    return answer
  }

  /// The kind of value that a driver makes of the column.
  private static func kind(_ field: MYSQL_FIELD) -> String {
    switch field.type {
    case MYSQL_TYPE_TINY, MYSQL_TYPE_SHORT, MYSQL_TYPE_INT24, MYSQL_TYPE_LONG, MYSQL_TYPE_LONGLONG, MYSQL_TYPE_YEAR:
      "int"
    case MYSQL_TYPE_DECIMAL, MYSQL_TYPE_NEWDECIMAL: "decimal"
    case MYSQL_TYPE_FLOAT, MYSQL_TYPE_DOUBLE: "double"
    case MYSQL_TYPE_DATE: "date"
    case MYSQL_TYPE_TIME: "time"
    case MYSQL_TYPE_DATETIME, MYSQL_TYPE_TIMESTAMP: "datetime"
    case MYSQL_TYPE_BIT: "bit"
    default: field.charsetnr == 63 ? "bytes" : "text"
    }
  }

  private func done(rows: UInt64, id: UInt64) -> Answer {
    Answer(lines: ["OK" + (rows > 0 ? ", \(rows) affected" : "") + (id > 0 ? ", id \(id)" : "")])
  }

  private func error(
    _ number: UInt32, _ state: UnsafePointer<CChar>, _ message: UnsafePointer<CChar>
  ) throws(ClientFailure) -> Answer {
    guard !Self.clientErrors.contains(number) else { throw ClientFailure(String(cString: message)) }
    var answer = Answer()
    answer.addError(code: "\(number) \(String(cString: state))", message: String(cString: message))
    return answer
  }
}
