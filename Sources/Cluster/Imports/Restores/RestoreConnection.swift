import EventLoop

/// A connection of `backup restore --table`, to the temporary cluster or to the target database. Its calls block.
package struct RestoreConnection {
  /// How to connect.
  package struct Login: Sendable {
    fileprivate var parameters: [(name: String, value: String)]
    fileprivate let isTarget: Bool

    /// The target, as psql's --dbname takes it. libpq's environment variables and files apply.
    package init(target: String) { (parameters, isTarget) = ([("dbname", target)], true) }

    /// The temporary cluster. This overrides the environment variables, which are meant for the target.
    package init(localPort: Int, user: String, password: String, database: String) {
      isTarget = false
      parameters = [
        ("host", "127.0.0.1"), ("hostaddr", "127.0.0.1"), ("port", "\(localPort)"), ("user", user),
        ("password", password), ("dbname", database), ("sslmode", "prefer"), ("gssencmode", "disable"),
        ("channel_binding", "disable"), ("target_session_attrs", "any"),
        ("options", "-c default_transaction_read_only=off"),
      ]
    }

    /// Connects and runs the body, on a thread of its own. A transaction that the body leaves open is rolled back.
    package func use<Value: Sendable>(_ body: @escaping @Sendable (RestoreConnection) throws -> Value) async throws
      -> Value
    {
      let thread = WorkerThread(name: "restore")
      defer { thread.shutdown() }
      return try await thread.run { try body(RestoreConnection(self)) }
    }
  }

  let connection: PostgresConnection
  /// Connects again without asking for the password.
  package private(set) var login: Login

  package init(_ login: Login) throws {
    connection = try PostgresConnection(
      login.parameters + [("client_encoding", "UTF8"), ("fallback_application_name", "kunlog backup restore")],
      server: login.isTarget ? "the target" : "the temporary cluster", isLikePsql: login.isTarget, Sockets())
    self.login = login
    self.login.parameters.append(("password", connection.password))
    // Poolers refuse settings in the startup message.
    for setting in PostgresConnection.settings + ["lock_timeout=0", "check_function_bodies=off", "search_path=''"] {
      try run("SET " + setting)
    }
  }

  /// A checksum of a query's rows in any order. It is comparable only within this process.
  package func checksum(of query: String) throws -> Int {
    try run("COPY (\(query)) TO STDOUT")
    var sum = 0
    while true {
      switch try connection.receive(waitingMilliseconds: 1000) {
      case .nothing: continue
      case .end: return sum
      case .data(let row): sum &+= row.keyedHash
      }
    }
  }

  /// Returns the first column of the result, without NULLs.
  @discardableResult
  package func run(_ sql: String) throws -> [String] {
    do {
      return try connection.run(Array(sql.utf8)).rows.compactMap {
        $0.first?.map { String(decoding: $0, as: UTF8.self) }
      }
    } catch let failure as ImportFailure {
      throw ImportFailure("\(failure)\nin: \(sql.prefix(500))", failure.remedy)
    }
  }
}
