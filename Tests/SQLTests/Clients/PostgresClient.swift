import CLibPQ
import Glibc

/// A session through libpq. Each user's password is abc.
final class PostgresClient: SQLClient {
  private let connection: OpaquePointer?
  private let address: Address
  /// The session that asks whether this one waits.
  private var observer: PostgresClient?
  private var statement = ""

  init(_ address: Address, user: String) throws(ClientFailure) {
    self.address = address
    connection = PQconnectdb(
      "host=\(address.host) port=\(address.port) user=\(user) password=abc dbname=postgres sslmode=disable "
        + "gssencmode=disable client_encoding=UTF8 connect_timeout=\(ClientFailure.timeoutSeconds)")
    guard PQstatus(connection) == CONNECTION_OK else { throw failure }
    PQsetNoticeProcessor(connection, { _, _ in }, nil)
    try require("SET TimeZone = 'Europe/Berlin'")
  }

  deinit { PQfinish(connection) }

  private var failure: ClientFailure { ClientFailure(String(cString: PQerrorMessage(connection))) }

  var isInBlock: Bool { PQtransactionStatus(connection) != PQTRANS_IDLE }

  func partitioned(_ sql: String, name: String, key: String) -> [String] {
    let (stem, quote) = name.hasSuffix("\"") ? (name.dropLast(), "\"") : (name[...], "")
    return ["\(sql) PARTITION BY HASH (\(key))"]
      + (0..<2).map {
        "CREATE TABLE IF NOT EXISTS \(stem)_part\($0)\(quote) PARTITION OF \(name) FOR VALUES WITH (MODULUS 2, REMAINDER \($0))"
      }
  }

  func run(_ sql: String, copyLines: [String]?, isPrepared: Bool, mayWait: Bool) throws(ClientFailure) -> Answer {
    statement = sql
    let sent = isPrepared ? PQsendQueryParams(connection, sql, 0, nil, nil, nil, nil, 0) : PQsendQuery(connection, sql)
    guard sent == 1 else { throw failure }
    return try answer(copyLines: copyLines, mayWait: mayWait)
  }

  func run(_ sql: String, like query: String) throws(ClientFailure) -> Answer {
    statement = query
    guard PQsendQuery(connection, sql) == 1 else { throw failure }
    return try answer(copyLines: nil, mayWait: false)
  }

  func lateAnswer() throws(ClientFailure) -> Answer { try answer(copyLines: nil, mayWait: false) }

  private func answer(copyLines: [String]?, mayWait: Bool) throws(ClientFailure) -> Answer {
    var answer = Answer()
    while true {
      guard try awaitResult(mayWait: mayWait) else { return .waits }
      guard let result = PQgetResult(connection) else { break }
      defer { PQclear(result) }
      switch PQresultStatus(result) {
      case PGRES_TUPLES_OK: addRows(of: result, to: &answer)
      case PGRES_COMMAND_OK: answer.lines.append(String(cString: PQcmdStatus(result)))
      case PGRES_EMPTY_QUERY: answer.lines.append("empty")
      case PGRES_COPY_IN:
        let data = (copyLines ?? []).map { $0 + "\n" }.joined()
        PQputCopyData(connection, data, Int32(data.utf8.count))
        PQputCopyEnd(connection, nil)
      case PGRES_COPY_OUT: answer.addRows(copiedLines().map { [$0] }, isOrdered: Answer.isOrdered(statement))
      default:
        guard let code = PQresultErrorField(result, Int32(UInt8(ascii: "C"))),
          let message = PQresultErrorField(result, Int32(UInt8(ascii: "M")))
        else { throw failure }
        answer.addError(code: String(cString: code), message: String(cString: message))
      }
    }
    guard PQstatus(connection) == CONNECTION_OK else { throw failure }
    return answer
  }

  /// False if the statement waits for another session instead.
  private func awaitResult(mayWait: Bool) throws(ClientFailure) -> Bool {
    let deadline = ContinuousClock.now + .seconds(ClientFailure.timeoutSeconds)
    while PQisBusy(connection) == 1 {
      var socket = pollfd(fd: PQsocket(connection), events: Int16(POLLIN), revents: 0)
      if poll(&socket, 1, 20) > 0 {
        guard PQconsumeInput(connection) == 1 else { throw failure }
      } else if mayWait, try isBlocked() {
        return false
      }
      guard ContinuousClock.now < deadline else {
        throw ClientFailure("no answer within \(ClientFailure.timeoutSeconds) s")
      }
    }
    return true
  }

  private func isBlocked() throws(ClientFailure) -> Bool {
    if observer == nil { observer = try PostgresClient(address, user: "abc") }
    let question = "SELECT wait_event_type FROM pg_stat_activity WHERE pid = \(PQbackendPID(connection))"
    return try observer?.run(question).lines.last == "Lock"
  }

  private func addRows(of result: OpaquePointer, to answer: inout Answer) {
    let columns = 0..<PQnfields(result)
    let headings = columns.map { column in
      Answer.text(Array(String(cString: PQfname(result, column)).utf8)) + " "
        + PostgresTypes.name(PQftype(result, column), modifier: PQfmod(result, column))
    }
    answer.lines.append("[\(headings.joined(separator: " | "))]")
    let rows = (0..<PQntuples(result)).map { row in
      columns.map { column -> [UInt8]? in
        guard PQgetisnull(result, row, column) == 0 else { return nil }
        let length = Int(PQgetlength(result, row, column))
        return Array(UnsafeRawBufferPointer(start: PQgetvalue(result, row, column), count: length))
      }
    }
    answer.addRows(rows, isOrdered: Answer.isOrdered(statement))
    let tag = String(cString: PQcmdStatus(result))
    if tag != "SELECT \(rows.count)" { answer.lines.append(tag) }
  }

  private func copiedLines() -> [[UInt8]] {
    var lines: [[UInt8]] = []
    var buffer: UnsafeMutablePointer<CChar>?
    while case let length = PQgetCopyData(connection, &buffer, 0), length > 0 {
      let line = UnsafeRawBufferPointer(start: buffer, count: Int(length))
      lines.append(Array(line.dropLast(line.last == 10 ? 1 : 0)))
      PQfreemem(buffer)
    }
    return lines
  }
}
