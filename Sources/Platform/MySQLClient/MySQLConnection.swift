import CMariaDB
import Glibc
import Synchronization

/// A blocking connection of libmariadb, in utf8mb4. A write counts the rows that it has found, changed or not.
///
/// Unchecked: its owner uses it on one thread at a time. Only `interrupt` may be called beside other calls.
package final class MySQLConnection: @unchecked Sendable {
  /// The library's first use must not be in two threads at once.
  private static let isInitialized = mysql_server_init(0, nil, nil) == 0

  /// The errors after which a server closes the connection: shutdown, broken or oversized packets, KILL, idleness.
  private static let fatalErrors: Set<UInt32> = [1053, 1152, 1153, 1156, 1158, 1159, 1160, 1161, 1927, 3169, 4031]

  private let handle: UnsafeMutablePointer<MYSQL>
  /// A duplicate of the library's descriptor. The library closes its own at an error, and the number could be reused.
  package let socket: Int32
  private let isInterrupted = Atomic(false)

  /// - Parameters:
  ///   - silenceSeconds: how long the server may be silent; 0: for any time. A login waits for at most 10 s.
  ///   - allowsSeveralStatements: whether one text may hold statements that are separated by semicolons.
  package init(
    _ address: MySQLAddress, silenceSeconds: UInt32 = 0, database: String? = nil, allowsSeveralStatements: Bool = true
  ) throws(MySQLFailure) {
    guard Self.isInitialized, let opened = mysql_init(nil) else { throw .lost(2008, "out of memory") }
    func set(_ option: mysql_option, _ value: some BitwiseCopyable) {
      withUnsafeBytes(of: value) { _ = mysql_options(opened, option, $0.baseAddress) }
    }
    func closing(_ failure: MySQLFailure) -> MySQLFailure {
      mysql_close(opened)
      var failure = failure
      failure.isConnectionLost = true
      return failure
    }
    let mode = address.sslMode
    set(MYSQL_OPT_CONNECT_TIMEOUT, silenceSeconds > 0 ? min(10, silenceSeconds) : 10)
    set(MYSQL_OPT_PROTOCOL, MYSQL_PROTOCOL_TCP.rawValue)
    set(MYSQL_OPT_LOCAL_INFILE, UInt32(0))
    set(MYSQL_OPT_SSL_ENFORCE, mode != "disable")
    set(MYSQL_OPT_SSL_VERIFY_SERVER_CERT, mode == "verify-full")
    if silenceSeconds > 0 {
      set(MYSQL_OPT_READ_TIMEOUT, silenceSeconds)
      set(MYSQL_OPT_WRITE_TIMEOUT, silenceSeconds)
    }
    if let file = address.options["sslrootcert"] { mysql_options(opened, MYSQL_OPT_SSL_CA, file) }
    mysql_options(opened, MYSQL_SET_CHARSET_NAME, "utf8mb4")
    let flags = UInt(CLIENT_FOUND_ROWS) | (allowsSeveralStatements ? UInt(CLIENT_MULTI_STATEMENTS) : 0)
    guard
      mysql_real_connect(
        opened, address.host, address.user, address.password ?? "", database, UInt32(address.port), nil, flags) != nil
    else { throw closing(Self.failure(of: opened)) }
    guard mode != "require" || mysql_get_ssl_cipher(opened) != nil else { throw closing(.noTLS) }
    let copy = fcntl(mysql_get_socket(opened), F_DUPFD_CLOEXEC, 0)
    guard copy >= 0 else { throw closing(.lost(2004, "cannot open a socket: \(String(cString: strerror(errno)))")) }
    (handle, socket) = (opened, copy)
  }

  deinit {
    mysql_close(handle)
    close(socket)
  }

  private static func failure(of handle: UnsafeMutablePointer<MYSQL>) -> MySQLFailure {
    let number = mysql_errno(handle)
    return MySQLFailure(
      number: number, sqlState: String(cString: mysql_sqlstate(handle)), message: String(cString: mysql_error(handle)),
      isConnectionLost: (2000..<3000).contains(number) || fatalErrors.contains(number) || mysql_get_socket(handle) < 0)
  }

  private func failure() -> MySQLFailure {
    guard !isInterrupted.load(ordering: .relaxed) else { return .interrupted }
    let failure = Self.failure(of: handle)
    // Otherwise the duplicate would keep the session and its locks alive.
    if failure.isConnectionLost { shutdown(socket, Int32(SHUT_RDWR)) }
    return failure
  }

  /// Makes the running call and all later ones fail. Any thread may call it, and so may the receiver of rows.
  package func interrupt() {
    isInterrupted.store(true, ordering: .relaxed)
    shutdown(socket, Int32(SHUT_RDWR))
  }

  package var usesTLS: Bool { mysql_get_ssl_cipher(handle) != nil }

  /// The number of warnings of the last statement.
  package var warningCount: Int { Int(mysql_warning_count(handle)) }

  /// Runs the statements up to the first that fails, and passes on all rows as they come. Returns the sum of affected rows.
  @discardableResult
  package func run(_ sql: [UInt8], each: (MySQLRow) -> Void = { _ in }) throws(MySQLFailure) -> Int {
    try send(sql)
    return try awaitResults(each: each)
  }

  @discardableResult
  package func run(_ sql: String) throws(MySQLFailure) -> Int { try run(Array(sql.utf8)) }

  /// The rows of all statements.
  package func rows(_ sql: String) throws(MySQLFailure) -> [[String?]] {
    var rows: [[String?]] = []
    try run(Array(sql.utf8)) { rows.append($0.texts) }
    return rows
  }

  /// The rows of one statement, by the names of their columns. NULLs are left out.
  package func namedRows(_ sql: String) throws(MySQLFailure) -> [[String: String]] {
    var rows: [[String: String]] = []
    try send(Array(sql.utf8))
    try readResults { result, row in
      let names = (0..<row.count).map { String(cString: mysql_fetch_field_direct(result, UInt32($0)).pointee.name) }
      rows.append(Dictionary(zip(names, row.texts)) { first, _ in first }.compactMapValues { $0 })
    }
    return rows
  }

  /// The first half of `run`. `awaitResults` must follow.
  package func send(_ sql: [UInt8]) throws(MySQLFailure) {
    let status = sql.withUnsafeBytes {
      mysql_send_query(handle, $0.baseAddress?.assumingMemoryBound(to: CChar.self), UInt($0.count))
    }
    guard status == 0 else { throw failure() }
  }

  /// The second half of `run`.
  @discardableResult
  package func awaitResults(each: (MySQLRow) -> Void = { _ in }) throws(MySQLFailure) -> Int {
    try readResults { each($1) }
  }

  @discardableResult
  private func readResults(each: (UnsafeMutablePointer<MYSQL_RES>, MySQLRow) -> Void) throws(MySQLFailure) -> Int {
    guard mysql_read_query_result(handle) == 0 else { throw failure() }
    var affected = 0
    while true {
      let count = Int(mysql_field_count(handle))
      if count == 0 {
        affected &+= Int(truncatingIfNeeded: mysql_affected_rows(handle))
      } else {
        guard let result = mysql_use_result(handle) else { throw failure() }
        defer { mysql_free_result(result) }
        while let fields = mysql_fetch_row(result), let lengths = mysql_fetch_lengths(result) {
          each(result, MySQLRow(count: count, fields: fields, lengths: lengths))
          guard !isInterrupted.load(ordering: .relaxed) else { throw .interrupted }
        }
        guard mysql_errno(handle) == 0 else { throw failure() }
      }
      guard mysql_more_results(handle) != 0 else { return affected }
      guard mysql_next_result(handle) == 0 else { throw failure() }
    }
  }

  /// Sends a command of the protocol that the library has no function for. `nextPacket` reads its answers.
  package func send(command: UInt32, body: [UInt8]) throws(MySQLFailure) {
    let status = body.withUnsafeBytes {
      handle.pointee.methods.pointee.db_command(
        handle, enum_server_command(command), $0.baseAddress?.assumingMemoryBound(to: CChar.self), $0.count, 1, nil)
    }
    guard status == 0 else { throw failure() }
  }

  /// The server's next packet, which is valid until the next call.
  package func nextPacket() throws(MySQLFailure) -> UnsafeRawBufferPointer {
    let count = mysql_net_read_packet(handle)
    guard count != UInt(UInt32.max), count != .max else { throw failure() }
    return UnsafeRawBufferPointer(start: handle.pointee.net.read_pos, count: Int(count))
  }
}
