import Glibc
import SQLTypes

/// Gets definitions from pg_dump.
enum PostgresDump {
  /// An entry of the script. The first one has its settings, and no kind.
  struct Object {
    var kind = ""
    var name = ""
    var schema = ""
    var owner = ""
    var sql = ""
    /// ALTER … OWNER TO.
    var ownership: String?

    var subject: String { kind.isEmpty ? "the settings of pg_dump" : "\(kind.lowercased()) \(name)" }
    var isPrimaryKey: Bool { kind == "CONSTRAINT" && sql.contains(" PRIMARY KEY (") }
  }

  private static let options = [
    "--no-publications", "--no-subscriptions", "--no-tablespaces",
    "--no-security-labels",
    "--exclude-schema=kunlog_import_*", "--encoding=UTF8", "--lock-wait-timeout=1000",
  ]

  /// Why pg_dump cannot read the source; nil if it can.
  static func problem(for address: ServerAddress) -> String? {
    do { _ = try output(address, ["--schema-only", "--exclude-schema=*"]) } catch {
      return "\(error). The managers need a pg_dump that is not older than the source."
    }
    return nil
  }

  /// The script, cut into its objects.
  static func objects(of address: ServerAddress, _ arguments: [String]) throws -> [Object] {
    let parts = try output(address, options + arguments).split(separator: "\n--\n-- Name: ")
    return parts.enumerated().compactMap { place, part in
      // Lines for psql stand before the first object and behind the last.
      var lines = part.split(separator: "\n" as Character, omittingEmptySubsequences: false).dropFirst(
        place == 0 ? 0 : 1
      ).filter {
        !$0.hasPrefix("\\restrict ") && !$0.hasPrefix("\\unrestrict ")
          && (place > 0 || !$0.hasPrefix("SET transaction_timeout"))
      }
      var (object, head) = (Object(), part.prefix { $0 != "\n" })
      func takeLast(_ label: String) -> String {
        guard let mark = head.ranges(of: "; \(label): ").last else { return "" }
        defer { head = head[..<mark.lowerBound] }
        return String(head[mark.upperBound...])
      }
      (object.owner, object.schema, object.kind) = (takeLast("Owner"), takeLast("Schema"), takeLast("Type"))
      object.name = String(head)
      // Settings for the next object may follow it.
      if let last = lines.lastIndex(where: { !$0.isEmpty && !$0.hasPrefix("--") && !$0.hasPrefix("SET ") }),
        object.owner != "-", lines[last].hasPrefix("ALTER "), lines[last].contains(" OWNER TO "),
        object.kind != "COMMENT"
      {
        object.ownership = String(lines.remove(at: last))
      }
      object.sql = lines.joined(separator: "\n")
      // What an earlier import has left outside of its schema.
      let isOwn = object.kind == "TRIGGER" && object.sql.contains(" STATEMENT EXECUTE FUNCTION kunlog_import_")
      return isOwn ? nil : object
    }
  }

  private static func output(_ address: ServerAddress, _ arguments: [String]) throws -> String {
    let connection = PostgresConnection.parameters(address).map {
      "\($0.name)='\($0.value.replacing("\\", with: "\\\\").replacing("'", with: "\\'"))'"
    }
    let inherited = ["PATH", "HOME", "PGPASSFILE"].compactMap { name in
      getenv(name).map { name + "=" + String(cString: $0) }
    }
    let (words, variables) = (
      (["pg_dump", "--no-password", "--dbname=" + connection.joined(separator: " ")] + arguments).map { strdup($0) },
      (inherited + [
        "PGPASSWORD=" + address.password, "PGOPTIONS=-c standard_conforming_strings=on -c quote_all_identifiers=off",
      ]).map { strdup($0) }
    )
    defer { for text in words + variables { free(text) } }
    guard let script = tmpfile(), let errors = tmpfile() else {
      throw ImportFailure("no temporary file can be made", .retry)
    }
    defer { _ = (fclose(script), fclose(errors)) }
    var (actions, process, status) = (posix_spawn_file_actions_t(), pid_t(), Int32())
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_adddup2(&actions, fileno(script), 1)
    posix_spawn_file_actions_adddup2(&actions, fileno(errors), 2)
    let error = posix_spawnp(&process, "pg_dump", &actions, nil, words + [nil], variables + [nil])
    guard error == 0 else { throw ImportFailure("pg_dump cannot be started: \(String(cString: strerror(error)))") }
    while waitpid(process, &status, 0) < 0, errno == EINTR {}
    guard status == 0 else {
      let text = content(errors).split(whereSeparator: \.isWhitespace).joined(separator: " ")
      // It prints the statement that has failed, but no SQLSTATE.
      throw ImportFailure(text, .retry).caused(
        by: text.contains("LOCK TABLE ") && text.contains("timeout") ? .lock : nil)
    }
    return content(script)
  }

  private static func content(_ file: UnsafeMutablePointer<FILE>) -> String {
    var bytes = [UInt8](repeating: 0, count: max(0, lseek(fileno(file), 0, SEEK_END)))
    let count = pread(fileno(file), &bytes, bytes.count, 0)
    return String(decoding: bytes.prefix(max(0, count)), as: UTF8.self)
  }
}
