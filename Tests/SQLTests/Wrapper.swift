/// A way to send a query or write within another statement. Its answer and its effects must be the same.
enum Wrapper: String, CaseIterable {
  case execute
  case with
  case copy
  case explain
  case cursor
  case function
  /// Between two other statements of one message.
  case message
  /// As it is, but the compute node handles two rows or keys at a time, and spills them at once.
  case smallBatches = "small-batches"
  /// As it is, but a shard says that one of its routes is stale: see `Detour`.
  case staleRoutes = "stale-routes"
  /// A write runs by EXECUTE, after another write of the same message, and meets a stale route. Both must commit, or neither.
  case afterWrite = "after-write"
  /// As it is, in the layout of this name.
  case pieces

  /// Whether it leaves the statement's text as it is, and so suits both dialects.
  var keepsText: Bool { layout != .spread && self != .afterWrite }

  /// COPY and cursors read rows in ways of their own, so they must also get spilled ones.
  var hasSmallBatches: Bool { [.smallBatches, .copy, .cursor].contains(self) }

  var layout: Layout {
    switch self {
    case .smallBatches, .staleRoutes, .afterWrite: .partitions
    case .pieces: .pieces
    default: .spread
    }
  }

  /// Runs the statement, and gives its answer as far as the wrapper shows it: the rest is taken from `expected`. nil if
  /// PostgreSQL does not allow the statement there.
  func run(_ statement: SQLFile.Statement, expected: Answer, on client: any SQLClient) throws(ClientFailure) -> Answer?
  {
    let (sql, outline) = (statement.text + "\n", statement.text.outline.words)
    let writes = Set(statement.text.lowercased().words).intersection(["insert", "update", "delete", "merge"])
    let (verb, hasRows) = (outline.first ?? "", expected.lines.first?.hasPrefix("[") == true)
    let isQuery = ["select", "values", "table", "with"].contains(verb) && !outline.contains("into") && writes.isEmpty
    guard isQuery || ["select", "with", "insert", "update", "delete", "merge"].contains(verb),
      verb != "select" || !outline.contains("into"), !statement.isJoined, !statement.isExpectedToWait,
      !statement.isObserver, !expected.isErrorOfText
    else { return nil }
    let name = "wrapped_\(statement.line)"
    switch self {
    case .execute:
      let prepared = try client.run("PREPARE \(name) AS \(sql)")
      guard !prepared.isError else { return prepared }
      let answer = try client.run("EXECUTE \(name)", like: sql)
      _ = try client.run("DEALLOCATE \(name)")
      return answer
    case .with:
      guard ["insert", "update", "delete", "merge"].contains(verb), hasRows || !outline.contains("returning") else {
        return nil
      }
      let rows = try client.run("WITH wrapped AS (\(sql)) SELECT\(hasRows ? " * FROM wrapped" : "")", like: sql)
      return hasRows ? rows.withTag(of: expected) : rows.error(or: expected)
    case .copy:
      guard hasRows || isQuery else { return nil }
      let copied = try client.run("COPY (\(sql)) TO STDOUT")
      guard !copied.isError, let count = expected.rowCount, copied.lines.last != "COPY \(count)" else {
        return copied.error(or: expected)
      }
      return copied
    case .explain: return try client.run("EXPLAIN ANALYZE \(sql)").error(or: expected)
    case .cursor:
      guard isQuery else { return nil }
      let declared = try client.run("DECLARE \(name) NO SCROLL CURSOR WITH HOLD FOR \(sql)")
      guard !declared.isError else { return declared }
      let rows = try client.run("FETCH ALL FROM \(name)", like: sql)
      _ = try client.run("CLOSE \(name)")
      return rows.isError ? rows : Answer(lines: rows.lines.dropLast())
    case .function:
      return try client.run("DO $wrapper$ BEGIN EXECUTE $wrapped$\(sql)$wrapped$; END $wrapper$").error(or: expected)
    case .smallBatches, .staleRoutes, .afterWrite, .pieces: return nil
    case .message:
      let all = try client.run("SELECT; \(sql); SELECT", like: sql)
      let inner = Answer(lines: Array(all.lines.dropFirst(2).dropLast(all.isError ? 0 : 2)))
      return all.isError ? all.error(or: expected) : inner
    }
  }
}

extension SQLFile.Statement {
  /// Whether it shows the text or the number of statements, or whether one runs by itself.
  var isObserver: Bool {
    ["pg_stat", "pg_prepared_statements", "pg_cursors", "pg_locks", "current_query", "kunlog.", "current of"]
      .contains(where: text.lowercased().contains)
  }
}

extension Answer {
  /// A syntax error, a parameter without a value, or a failed block, which a wrapper meets at another step.
  var isErrorOfText: Bool {
    ["42601", "42P02", "25P02"].contains { lines.last?.hasPrefix("ERROR \($0)") == true }
  }

  private var tag: String? {
    lines.last.flatMap { $0.wholeMatch(of: #/(INSERT 0|UPDATE|DELETE|MERGE) \d+/#) == nil ? nil : $0 }
  }

  fileprivate var rowCount: Int? {
    guard !isError else { return nil }
    let digest = lines.dropFirst().first?.wholeMatch(of: #/\((\d+) rows, SHA-256 \w+\)/#)
    return digest.flatMap { Int($0.1) } ?? lines.count - (tag == nil ? 1 : 2)
  }

  fileprivate func withTag(of expected: Answer) -> Answer {
    isError ? self : Answer(lines: lines + [expected.tag].compactMap(\.self))
  }

  /// Its error; without one, the expected answer, unless that is an error.
  fileprivate func error(or expected: Answer) -> Answer {
    isError
      ? Answer(lines: expected.lines.dropLast().filter { _ in expected.isError } + lines.suffix(1))
      : expected.isError ? self : expected
  }
}
