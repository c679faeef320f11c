import EventLoop
import Foundation
import TestAddresses
import TestChance
import TestCluster
import TestMySQL
import Testing

/// The folders below Files/, named for the server that has given the answers.
enum Folder: String, CaseIterable {
  case postgresql
  case mysql
  /// SQL that only Kunlog has. These files place their tables themselves.
  case kunlog

  /// Splits take their time, so `pieces` is for the files whose names begin so, unless it is asked for. `mysqlShard` must be
  /// asked for.
  func layouts(of name: String) -> [Layout] {
    let wanted = ProcessInfo.processInfo.environment["KUNLOG_SQL_LAYOUTS"].flatMap(Layout.init)
    let hasPieces = name.hasPrefix("pieces") || wanted == .pieces
    if self == .kunlog { return [.spread] }
    return wanted == .mysqlShard
      ? [.mysqlShard] : Layout.allCases.filter { $0 != .mysqlShard && ($0 != .pieces || hasPieces) }
  }
}

/// A file in a layout.
struct Case: Sendable, CustomTestStringConvertible {
  var folder: Folder
  var name: String
  var layout: Layout
  var wrapper: Wrapper?
  /// For `Wrapper.staleRoutes`: see `Detour.firstRequest`.
  var staleRequest: Int?

  static let root = URL(filePath: #filePath).deletingLastPathComponent().path + "/Files"

  /// All cases, or those that KUNLOG_SQL_FILES (`triggers`, `mysql`, `mysql/types`) and KUNLOG_SQL_LAYOUTS name.
  static let selected = Folder.allCases.flatMap { folder in
    let files = (try? FileManager.default.contentsOfDirectory(atPath: "\(root)/\(folder)")) ?? []
    return files.sorted().compactMap { $0.hasSuffix(".sql") ? String($0.dropLast(4)) : nil }
      .filter { selects("KUNLOG_SQL_FILES", $0, "\(folder)", "\(folder)/\($0)") }
      .flatMap { name in
        folder.layouts(of: name).filter { selects("KUNLOG_SQL_LAYOUTS", $0.rawValue) }
          .map { Case(folder: folder, name: name, layout: $0) }
      }
  }

  /// In a share, each file runs in one layout and protocol. A file about pieces then always gets its own layout.
  static func share(isPrepared: Bool) -> [Case] {
    guard let shareNumber = Share.number else { return selected }
    let files = Dictionary(grouping: selected, by: \.path).sorted { $0.key < $1.key }.map(\.value)
    return files.enumerated().compactMap { place, cases in
      let turn = place + shareNumber
      guard turn.isMultiple(of: 2) == isPrepared else { return nil }
      return cases.first { $0.layout == .pieces } ?? cases[turn / 2 % cases.count]
    }
  }

  /// Each file in the wrappers that KUNLOG_SQL_WRAPPERS names. Otherwise the share chooses files, and a wrapper for each.
  static let wrapped: [Case] = {
    let files = selected.filter { $0.folder != .kunlog && $0.layout == .spread }
    let named = ProcessInfo.processInfo.environment["KUNLOG_SQL_WRAPPERS"]?.words ?? []
    guard named.isEmpty else {
      let wrappers = Wrapper.allCases.filter { named == ["all"] || named.contains($0.rawValue) }
      return files.flatMap { file in wrappers.flatMap { file.wrapped(in: $0, requests: Array(1...staleRequests)) } }
    }
    return Share.cases(of: files, oneIn: 12).enumerated().flatMap { place, file in
      let turn = place + (Share.number ?? 0)
      return file.wrapped(in: Wrapper.allCases[turn % Wrapper.allCases.count], requests: [1 + turn % staleRequests])
    }
  }()

  private func wrapped(in wrapper: Wrapper, requests: [Int]) -> [Case] {
    guard folder == .postgresql || wrapper.keepsText else { return [] }
    let usual = wrapper == .afterWrite ? Detour.secondAfterWrite : nil
    return (wrapper == .staleRoutes ? requests.map(Optional.some) : [usual]).map {
      Case(folder: folder, name: name, layout: wrapper.layout, wrapper: wrapper, staleRequest: $0)
    }
  }

  private static let staleRequests = 5

  static func selects(_ variable: String, _ names: String...) -> Bool {
    let wanted = ProcessInfo.processInfo.environment[variable]?.words ?? []
    return wanted.isEmpty || names.contains(where: wanted.contains)
  }

  var path: String { "\(Self.root)/\(folder)/\(name).sql" }
  var testDescription: String {
    "\(folder)/\(name), \(wrapper?.rawValue ?? layout.rawValue)\(staleRequest.map { " from request \($0)" } ?? "")"
  }

  func read() throws -> SQLFile { try SQLFile(String(contentsOfFile: path, encoding: .utf8)) }

  /// Gives sessions on a new cluster to `body`, which runs on a thread of its own because clients block.
  ///
  /// - Parameter server: a blank one for `Layout.mysqlShard`.
  @LoopActor
  func onCluster<Value: Sendable>(
    isPrepared: Bool, server: TestMySQLServer? = nil, _ body: @escaping @Sendable (Sessions) throws -> Value
  ) async throws -> Value {
    let cluster = try await TestCluster(
      shards: layout.shards, mysqlServer: server?.address, hasSmallBatches: wrapper?.hasSmallBatches == true)
    let node = cluster.computeNodes[0].configuration
    let address = Address(host: TestAddress.host, port: folder == .mysql ? node.mysql?.port ?? 0 : node.postgresPort)
    let splitter = layout == .pieces ? try await Splitter(cluster) : nil
    let detour = staleRequest.map { Detour(routes: StaleRoutes(cluster.computeNodes[0]), firstRequest: $0) }
    let thread = WorkerThread(name: "client")
    defer { thread.shutdown() }
    let result = try await thread.run {
      Result {
        try body(
          Sessions(folder, at: address, layout: layout, isPrepared: isPrepared, splitter: splitter, detour: detour))
      }
    }
    await cluster.stop()
    #expect(cluster.failures == [])
    return try result.get()
  }

  /// Describes a wrong answer.
  func report(_ statement: SQLFile.Statement, expected: Answer, found: [String], _ remark: String) -> String {
    func indented(_ title: String, _ lines: [String]) -> String {
      title + lines.joined(separator: "\n" + String(repeating: " ", count: title.count))
    }
    return [
      "\(folder)/\(name).sql:\(statement.line): \(layout.rawValue), \(remark)", indented("  ", statement.lines),
      indented("  expected: ", expected.lines), indented("  found:    ", found),
    ].joined(separator: "\n")
  }

  /// Runs the file, and describes each answer that is not the recorded one.
  func failures(of file: SQLFile, isPrepared: Bool) async throws -> [(line: Int, text: String)] {
    try await onCluster(isPrepared: isPrepared) { sessions in
      var failures: [(line: Int, text: String)] = []
      for statement in file.statements {
        let difference = statement.difference(in: layout, isPrepared: isPrepared)
        let expected = difference?.answer ?? statement.answer
        func fail(_ found: [String], _ remark: String = "") {
          let manner = wrapper.map { "in \($0)" } ?? (isPrepared ? "prepared" : "simple")
          failures.append((statement.line, report(statement, expected: expected, found: found, manner + remark)))
        }
        do throws(ClientFailure) {
          let found = try sessions.run(
            statement, in: statement.staysUnwrapped || difference != nil ? nil : wrapper.map { ($0, expected) })
          if wrapper?.hasSmallBatches == true, statement.staysUnwrapped, found.isError == expected.isError { continue }
          if difference != nil, found.matches(statement.answer) {
            fail(found.lines, ": the difference is gone; remove its lines")
          } else if !found.matches(expected) {
            fail(found.lines, expected.lines.isEmpty ? ": no answer is recorded; run tools/test-sql --record" : "")
          }
        } catch {
          fail([error.description])
          break
        }
      }
      return failures
    }
  }
}
