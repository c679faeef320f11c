import Foundation
import Metadata

/// The files of Files/rules: for each rule of the optimizer, the plans of a few queries without it and with it.
/// All files of a dialect share one cluster, whose tables the file `postgresql.sql` or `mysql.sql` makes.
enum RuleFiles {
  private static let dialects = [Folder.postgresql, .mysql]
  private static let folder = Case.root + "/rules"
  private static let names = ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [])
    .map { String($0.dropLast(".sql".count)) }.filter { Folder(rawValue: $0) == nil }.sorted()

  /// The rules that KUNLOG_SQL_FILES names, or all.
  static let selected = names.filter { Case.selects("KUNLOG_SQL_FILES", $0, "rules", "rules/\($0)") }

  /// Describes what is wrong.
  static func failures(isRecording: Bool = false) async throws -> [String] {
    var failures: [String] = []
    for dialect in dialects {
      let rules = try selected.filter { try text(of: $0).contains("-- dialect: mysql\n") == (dialect == .mysql) }
      guard !rules.isEmpty else { continue }
      failures += try await Case(folder: dialect, name: "", layout: .pieces).onCluster(isPrepared: false) { sessions in
        let cluster = try Tables(dialect, sessions)
        return try cluster.unmatchedNames() + rules.flatMap { try check($0, on: cluster, isRecording: isRecording) }
      }
    }
    return failures
  }

  private static func text(of name: String) throws -> String {
    try String(contentsOfFile: "\(folder)/\(name).sql", encoding: .utf8)
  }

  private static func check(_ rule: String, on tables: Tables, isRecording: Bool) throws -> [String] {
    var (file, failures, hasEffect) = (try SQLFile(text(of: rule)), [String](), false)
    for (index, statement) in file.statements.enumerated() {
      let (before, after) = (try tables.plan(statement.text, skipping: rule), try tables.plan(statement.text))
      let lines = before == after ? ["unchanged:"] + after : ["without:"] + before + ["with:"] + after
      hasEffect = hasEffect || before != after
      file.statements[index].answer.lines = lines
      if !isRecording, lines != statement.answer.lines {
        failures.append((["rules/\(rule).sql:\(statement.line): found"] + lines).joined(separator: "\n"))
      }
    }
    if isRecording { try file.text.write(toFile: "\(folder)/\(rule).sql", atomically: true, encoding: .utf8) }
    return failures + (hasEffect ? [] : ["rules/\(rule).sql: the rule changes none of its plans"])
  }

  /// A session on a cluster with the tables of a dialect.
  private struct Tables {
    private let dialect: Folder
    private let client: any SQLClient
    /// The names of tables and indexes, by those in the SQL of shards.
    private var names: [String: String] = [:]

    init(_ dialect: Folder, _ sessions: Sessions) throws {
      (self.dialect, client) = (dialect, try sessions.client(of: SQLFile.Statement()))
      for statement in try SQLFile(text(of: dialect.rawValue)).statements {
        if statement.above.contains("-- The tables above are split.") { try sessions.splitter?.splitNewTables() }
        try client.require(statement.text)
      }
      guard let image = sessions.splitter?.image else { return }
      for tablet in image.tablets.values {
        let table = image.tables[tablet.tableID]
        names["t\(tablet.id)"] = (table?.partition.flatMap { image.tables[$0.parentID] } ?? table)?.name
      }
      for index in image.indexes.values { names["i\(index.id.rawValue)"] = index.name }
    }

    /// Describes the rules without files, and the files without rules.
    func unmatchedNames() throws -> [String] {
      guard dialect == .postgresql else { return [] }
      let answer = try client.run("SELECT unnest(enumvals) FROM pg_settings WHERE name = 'kunlog.skipped_rule'")
      return Set(answer.lines.dropFirst()).symmetricDifference(RuleFiles.names + ["off"]).sorted().map {
        "rules/\($0).sql: each rule of the optimizer needs a file, and each file a rule"
      }
    }

    /// The SQL that EXPLAIN shows, once for all partitions, and with the node or the input that runs it.
    func plan(_ query: String, skipping rule: String = "off") throws -> [String] {
      try client.require("SET kunlog\(dialect == .mysql ? "_" : ".")skipped_rule = '\(rule)'")
      let answer = try client.run((dialect == .mysql ? "EXPLAIN FORMAT=TREE " : "EXPLAIN ") + query)
      if answer.isError { throw ClientFailure("\(query): \(answer.lines.joined())") }
      var (lines, place) = ([String](), "")
      for line in answer.lines {
        if line.contains("(tier 1") { place = "one shard" }
        if line.contains("(tier 2") { place = "each partition" }
        if let input = line.firstMatch(of: #/Remote (Scan|Lookup) on .* as (\w+)/#) {
          place = (input.1 == "Scan" ? "input " : "lookup ") + input.2
        }
        guard let sql = line.firstMatch(of: #/(Local|Remote) SQL: (.*)/#) else { continue }
        let text = "  \(sql.1 == "Local" ? "compute node" : place): \(readable(String(sql.2)))"
        if !lines.contains(text) { lines.append(text) }
      }
      return lines
    }

    /// Without quotes, and without the names of result columns, which are always `c1`, `c2` ….
    private func readable(_ sql: String) -> String {
      sql.replacing(#/\\"(\w+)\\"/#) { names[String($0.1)] ?? String($0.1) }.replacing(#/ AS c\d+|\\?"/#, with: "")
    }
  }
}
