import CMariaDB
import Glibc
import StreamFormats

/// A connection of libmariadb.
final class MySQLConnection {
  /// The library's first use must not be in two threads at once.
  private static let isInitialized = mysql_server_init(0, nil, nil) == 0

  private static let causes: [UInt32: ImportFailure.Cause] = [
    1205: .lock, 1213: .lock, 1062: .duplicateKey, 1146: .missingObject, 1305: .missingObject, 1017: .missingObject,
    1044: .denied, 1142: .denied, 1143: .denied,
  ]

  private let handle: UnsafeMutablePointer<MYSQL>
  private let address: ServerAddress
  private let sockets: Sockets
  private var socket: Int32 = -1

  /// - Parameter silenceSeconds: how long the server may be silent; 0: for any time.
  init(_ address: ServerAddress, _ sockets: Sockets, silenceSeconds: UInt32 = 0) throws {
    guard Self.isInitialized, let opened = mysql_init(nil) else { throw ImportFailure("out of memory", .retry) }
    (handle, self.address, self.sockets) = (opened, address, sockets)
    func set(_ option: mysql_option, _ value: some BitwiseCopyable) {
      withUnsafeBytes(of: value) { _ = mysql_options(opened, option, $0.baseAddress) }
    }
    let mode = address.options["sslmode"] ?? "prefer"
    set(MYSQL_OPT_CONNECT_TIMEOUT, UInt32(10))
    set(MYSQL_OPT_PROTOCOL, MYSQL_PROTOCOL_TCP.rawValue)
    set(MYSQL_OPT_LOCAL_INFILE, UInt32(0))
    set(MYSQL_OPT_SSL_ENFORCE, mode != "disable")
    set(MYSQL_OPT_SSL_VERIFY_SERVER_CERT, mode == "verify-full")
    if silenceSeconds > 0 { set(MYSQL_OPT_READ_TIMEOUT, silenceSeconds) }
    if let file = address.options["sslrootcert"] { mysql_options(handle, MYSQL_OPT_SSL_CA, file) }
    mysql_options(handle, MYSQL_SET_CHARSET_NAME, "utf8mb4")
    guard
      mysql_real_connect(
        handle, address.host, address.user, address.password, address.database, UInt32(address.port), nil,
        UInt(CLIENT_FOUND_ROWS)) != nil
    else { throw failure() }
    guard mode != "require" || mysql_get_ssl_cipher(handle) != nil else {
      throw ImportFailure("\(address.text) offers no TLS")
    }
    socket = try sockets.add(mysql_get_socket(handle))
  }

  deinit {
    sockets.remove(socket)
    mysql_close(handle)
  }

  private func failure() -> ImportFailure {
    let (number, text) = (mysql_errno(handle), String(cString: mysql_error(handle)))
    // Logins, connections, shutdowns, locks, interruptions; and the cluster's failovers.
    let passes =
      (2000..<3000).contains(number) || [1040, 1045, 1053, 1205, 1213, 1317, 1927].contains(number)
      || ["08", "40"].contains { String(cString: mysql_sqlstate(handle)).hasPrefix($0) }
    guard number != 1412 else { return ImportFailure("it was altered or truncated after the snapshot began", .retry) }
    guard number != 1236 || text.lowercased().contains("same server_") else {
      return ImportFailure(
        "\(address.text) no longer has the binlog that the import needs; let it keep binlogs for longer (\(text))",
        .copyAgain)
    }
    return ImportFailure("\(address.text): \(text) (\(number))", passes || number == 1236 ? .retry : .resume)
      .caused(by: Self.causes[number])
  }

  var warningCount: Int { Int(mysql_warning_count(handle)) }

  /// Passes on the rows as they come, and returns how many the statement has met.
  @discardableResult
  func run(_ sql: [UInt8], each: ([Field]) throws -> Void = { _ in }) throws -> Int {
    let status = sql.withUnsafeBytes {
      mysql_real_query(handle, $0.baseAddress?.assumingMemoryBound(to: CChar.self), UInt($0.count))
    }
    guard status == 0 else { throw failure() }
    guard let result = mysql_use_result(handle) else { return Int(truncatingIfNeeded: mysql_affected_rows(handle)) }
    defer { mysql_free_result(result) }
    let count = Int(mysql_num_fields(result))
    while let row = mysql_fetch_row(result), let lengths = mysql_fetch_lengths(result) {
      do {
        try each(
          (0..<count).map { place in
            row[place].map { Array(UnsafeRawBufferPointer(start: $0, count: Int(lengths[place]))) }
          })
      } catch {
        // Otherwise the library would read the other rows first.
        shutdown(socket, Int32(SHUT_RDWR))
        throw error
      }
    }
    guard mysql_errno(handle) == 0 else { throw failure() }
    return 0
  }

  /// Starts a statement that returns no rows. `awaitResult` must follow.
  func send(_ sql: String) throws { if mysql_send_query(handle, sql, UInt(sql.utf8.count)) != 0 { throw failure() } }

  func awaitResult() throws { if mysql_read_query_result(handle) != 0 { throw failure() } }

  /// From now on the server sends its binlog. The library cannot ask MySQL by GTIDs, so it only sends the command.
  func request(_ request: BinlogRequest) throws {
    let status = request.body.withUnsafeBytes {
      handle.pointee.methods.pointee.db_command(
        handle, enum_server_command(request.command), $0.baseAddress?.assumingMemoryBound(to: CChar.self), $0.count, 1,
        nil)
    }
    guard status == 0 else { throw failure() }
  }

  func nextEvent() throws -> [UInt8] {
    let count = mysql_net_read_packet(handle)
    guard count != UInt(UInt32.max), count != .max else { throw failure() }
    guard count > 8, handle.pointee.net.read_pos[0] == 0 else {
      throw ImportFailure("\(address.text) has ended the binlog's stream", .retry)
    }
    return Array(UnsafeBufferPointer(start: handle.pointee.net.read_pos + 1, count: Int(count) - 1))
  }
}
