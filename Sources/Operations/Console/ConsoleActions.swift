import CommandSupport
import EventLoop
import Foundation
import Metadata
import MetadataAudit
import MetadataClient

/// Runs the command that the console has shown, with the user's token. So the meta nodes check the role, and the log names the user.
@LoopActor
final class ConsoleActions {
  struct Outcome: Encodable {
    var output: String
    var isRunning: Bool
    var hasFailed: Bool
  }

  private static let maximumRunning = 8
  /// A command that takes longer goes on in the background.
  private static let patienceMilliseconds = 8000

  private let client: MetadataClient
  private let directory: String?
  private var running = 0

  init(_ client: MetadataClient, directory: String?) { (self.client, self.directory) = (client, directory) }

  /// As one would type it.
  func text(_ request: ConsoleRequest) throws -> String {
    (["kunlog"] + (try words(request)) + location).map { word in
      word.wholeMatch(of: /[A-Za-z0-9_.,:\/=-]+/) == nil ? "'\(word.replacing("'", with: "'\\''"))'" : word
    }.joined(separator: " ")
  }

  func run(_ request: ConsoleRequest) async throws -> Outcome {
    let arguments = try words(request) + location
    guard running < Self.maximumRunning else {
      throw ConsoleRefusal(503, "\(running) commands are running. Try again when one has ended.")
    }
    let output = Output()
    let pipe = ChildProcess.Output.pipe { bytes in output.bytes += bytes.prefix(max(0, 16_384 - output.bytes.count)) }
    var environment = ProcessInfo.processInfo.environment
    environment["KUNLOG_TOKEN"] = request.token
    _ = try ChildProcess.spawn(
      executable: KunlogExecutable.path, arguments: arguments, environment: environment, output: pipe, errors: pipe
    ) {
      [self] exit in
      output.exit = exit
      running -= 1
    }
    running += 1
    for _ in 0..<Self.patienceMilliseconds / 20 where output.exit == nil { try await loopSleep(milliseconds: 20) }
    return Outcome(
      output: String(decoding: output.bytes, as: UTF8.self), isRunning: output.exit == nil,
      hasFailed: output.exit ?? .code(0) != .code(0))
  }

  @LoopActor
  private final class Output {
    var bytes: [UInt8] = []
    var exit: ChildExit?
  }

  private var location: [String] {
    if let directory { return ["--data", directory] }
    let endpoints = client.image.nodes.values.filter { $0.role == .meta }.sorted { $0.id < $1.id }
    return [
      "--endpoints", endpoints.map { "\($0.host):\($0.port)" }.joined(separator: ","), "--authority",
      client.configuration.tls?.authorityFile ?? "",
    ]
  }

  /// Nothing of a request becomes a word, except numbers.
  private func words(_ request: ConsoleRequest) throws -> [String] {
    let action = request["action"] ?? ""
    // It starts processes and makes certificates, which the meta nodes cannot check.
    let roles: AccessRoles = action == "add-shard" ? .admin : [.admin, .operator]
    guard roles.contains(AccessRoles(request.role)) else {
      throw ConsoleRefusal(403, "\(request.name) is a \(request.role.rawValue); that is for \(roles.text).")
    }
    switch action {
    case "move":
      let (table, name) = try table(request)
      let group = table.options["tablegroup"].map { ["--group=\($0)"] } ?? []
      let piece = try (request.number("piece") as UInt64?).map { ["--piece", "\($0)"] } ?? []
      return ["table", "move", name, "--to", "\(try request.required("to") as UInt32)"] + group + piece
        + (request["keep"] == nil ? [] : ["--keep-source"]) + ["--no-wait"]
    case "split":
      return [
        "table", "split", try table(request).name, "--into", "\(try request.required("into") as Int)", "--spread",
      ]
    case "merge": return ["table", "merge", try table(request).name]
    case "pause", "resume", "abort", "reverse", "complete":
      return [
        "migration", action,
        try (request.number("change") as UInt64?).map { "s\($0)" } ?? "\(try request.required("migration") as UInt64)",
      ]
    case "rebalance": return ["rebalance", "--apply", "--no-wait"]
    case "add-shard": return ["shard", "add"]
    default: throw ConsoleRefusal(400, "There is no action '\(action)'.")
    }
  }

  /// With its number for a name, if commands would take its name for another table.
  private func table(_ request: ConsoleRequest) throws -> (table: TableDefinition, name: String) {
    let image = client.image
    guard let table = image.tables[ObjectID(rawValue: try request.required("table"))],
      let schema = image.schemas[table.schemaID]
    else {
      throw ConsoleRefusal(404, "That table does not exist any more.")
    }
    let parts = [schema.name, table.name].map {
      $0.wholeMatch(of: /[a-z_][a-z0-9_]*/) == nil ? "\"\($0.replacing("\"", with: "\"\""))\"" : $0
    }
    return (table, image.schemaNames[schema.name] == schema.id ? parts.joined(separator: ".") : "\(table.id)")
  }
}
