import CLibPQ
import Glibc
import Metadata

/// A connection of libpq.
final class PostgresConnection {
  /// Values are written alike on all servers.
  static let settings = [
    "DateStyle=ISO", "IntervalStyle=postgres", "extra_float_digits=3", "TimeZone=UTC", "bytea_output=hex",
    "standard_conforming_strings=on", "statement_timeout=0", "idle_in_transaction_session_timeout=0",
    "row_security=off",
  ]

  private static let causes: [String: ImportFailure.Cause] = [
    "55P03": .lock, "40P01": .lock, "23505": .duplicateKey, "23P01": .duplicateKey, "42P07": .duplicateObject,
    "42710": .duplicateObject, "42P01": .missingObject, "2BP01": .dependentObjects, "42809": .wrongKindOfObject,
  ]

  private let handle: OpaquePointer
  /// Names the server in failures.
  private let server: String
  private let sockets: Sockets
  private var socket: Int32 = -1

  /// As libpq names them, without the password.
  static func parameters(_ address: ServerAddress) -> [(name: String, value: String)] {
    [
      ("host", address.host), ("port", "\(address.port)"), ("user", address.user), ("dbname", address.database),
      ("client_encoding", "UTF8"), ("application_name", "kunlog import"), ("connect_timeout", "10"),
      ("keepalives_idle", "10"),
      ("keepalives_interval", "5"), ("keepalives_count", "4"),
    ] + address.options.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  convenience init(_ address: ServerAddress, _ sockets: Sockets, replicates: Bool = false) throws {
    let all =
      Self.parameters(address) + [
        ("password", address.password), ("options", Self.settings.map { "-c " + $0 }.joined(separator: " ")),
        ("replication", replicates ? "database" : ""),
      ]
    try self.init(all, server: address.text, sockets)
  }

  /// - Parameter isLikePsql: `dbname` may be a URL or a connection string, and the terminal is asked for a missing password.
  init(_ parameters: [(name: String, value: String)], server: String, isLikePsql: Bool = false, _ sockets: Sockets)
    throws
  {
    var opened = try Self.open(parameters, expandsDatabase: isLikePsql)
    if isLikePsql, PQstatus(opened) != CONNECTION_OK, PQconnectionNeedsPassword(opened) == 1, isatty(0) == 1,
      let typed = getpass("Password for \(server): ")
    {
      PQfinish(opened)
      opened = try Self.open(parameters + [("password", String(cString: typed))], expandsDatabase: true)
    }
    (handle, self.server, self.sockets) = (opened, server, sockets)
    guard PQstatus(handle) == CONNECTION_OK else { throw failure(nil) }
    PQsetNoticeProcessor(handle, { _, _ in }, nil)
    socket = try sockets.add(PQsocket(handle))
  }

  /// The password that logged in, wherever it came from.
  var password: String { PQpass(handle).map { String(cString: $0) } ?? "" }

  private static func open(_ all: [(name: String, value: String)], expandsDatabase: Bool) throws -> OpaquePointer {
    let (names, values) = (all.map { strdup($0.name) }, all.map { strdup($0.value) })
    defer { for text in names + values { free(text) } }
    guard
      let opened = PQconnectdbParams(
        names.map { UnsafePointer($0) } + [nil], values.map { UnsafePointer($0) } + [nil], expandsDatabase ? 1 : 0)
    else {
      throw ImportFailure("out of memory", .retry)
    }
    return opened
  }

  deinit {
    sockets.remove(socket)
    PQfinish(handle)
  }

  private func failure(_ result: OpaquePointer?) -> ImportFailure {
    func field(_ code: Unicode.Scalar) -> String? {
      PQresultErrorField(result, Int32(code.value)).map { String(cString: $0) }
    }
    guard let state = field("C") else {
      let text = String(cString: PQerrorMessage(handle)).split(whereSeparator: \.isWhitespace).joined(separator: " ")
      return ImportFailure("\(server): \(text)", .retry)
    }
    let passes = ["08", "40", "53", "57", "55006", "55P03", "72000"].contains { state.hasPrefix($0) }
    // An error about data quotes values, which the metadata log would keep for ever.
    let text =
      ["22", "23"].contains(state.prefix(2))
      ? RecordedMessage.cut(field("M") ?? "", keeping: Set(["t", "c", "n", "d"].compactMap(field)))
      : ["M", "D", "H"].compactMap(field).joined(separator: "; ")
    return ImportFailure("\(server): \(text) (\(state))", passes ? .retry : .resume).caused(by: Self.causes[state])
  }

  /// Also starts a COPY or a stream.
  @discardableResult
  func run(_ sql: [UInt8]) throws -> (rows: [[Field]], count: Int) {
    try take((sql + [0]).withUnsafeBytes { PQexec(handle, $0.baseAddress?.assumingMemoryBound(to: CChar.self)) })
  }

  private func take(_ result: OpaquePointer?) throws -> (rows: [[Field]], count: Int) {
    defer { PQclear(result) }
    guard result != nil, PQresultStatus(result) != PGRES_FATAL_ERROR else { throw failure(result) }
    let rows = (0..<PQntuples(result)).map { row in
      (0..<PQnfields(result)).map { column -> Field in
        guard PQgetisnull(result, row, column) == 0 else { return nil }
        return Array(
          UnsafeRawBufferPointer(start: PQgetvalue(result, row, column), count: Int(PQgetlength(result, row, column))))
      }
    }
    return (rows, Int(String(cString: PQcmdTuples(result))) ?? 0)
  }

  /// Takes the outcome of a COPY.
  private func finish() throws {
    _ = try take(PQgetResult(handle))
    while let more = PQgetResult(handle) { PQclear(more) }
  }

  enum Received {
    case data([UInt8])
    case nothing, end
  }

  /// The next CopyData message.
  func receive(waitingMilliseconds: Int32) throws -> Received {
    var hasWaited = false
    while true {
      var buffer: UnsafeMutablePointer<CChar>?
      let count = PQgetCopyData(handle, &buffer, 1)
      defer { PQfreemem(buffer) }
      if count > 0 { return .data(Array(UnsafeRawBufferPointer(start: buffer, count: Int(count)))) }
      guard count == 0 else {
        try finish()
        return .end
      }
      guard !hasWaited else { return .nothing }
      var wanted = pollfd(fd: socket, events: Int16(POLLIN), revents: 0)
      hasWaited = poll(&wanted, 1, waitingMilliseconds) <= 0
      guard PQconsumeInput(handle) == 1 else { throw failure(nil) }
    }
  }

  func send(_ bytes: [UInt8]) throws {
    for start in stride(from: 0, to: bytes.count, by: 1 << 16) {
      let sent = bytes[start...].prefix(1 << 16).withUnsafeBytes {
        PQputCopyData(handle, $0.baseAddress?.assumingMemoryBound(to: CChar.self), Int32($0.count))
      }
      guard sent == 1, PQflush(handle) == 0 else { throw failure(nil) }
    }
  }

  func endCopy() throws {
    guard PQputCopyEnd(handle, nil) == 1 else { throw failure(nil) }
    try finish()
  }
}
