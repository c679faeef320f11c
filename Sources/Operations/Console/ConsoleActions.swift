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
    var command: String
    var output: String
    var isRunning: Bool
    var hasFailed: Bool
  }

  private static let maximumRunning = 8
  /// A command that takes longer goes on in the background.
  private static let patienceMilliseconds = 8000

  private let client: MetadataClient
  private let directory: String?
  private let backupFile: String?
  private var running = 0
  private var backupOutput: Output?

  init(_ client: MetadataClient, directory: String?, backupFile: String?) {
    (self.client, self.directory) = (client, directory)
    self.backupFile = backupFile ?? directory.map { $0 + "/backup.toml" }
  }

  var canBackUp: Bool { backupFile.map(FileSystem.exists) ?? false }

  /// The last command for backups, which often outlasts its request.
  var backupOutcome: Outcome? { backupOutput?.outcome }

  /// As one would type it.
  func text(_ request: ConsoleRequest) throws -> String {
    (["kunlog"] + (try arguments(request))).map { word in
      word.wholeMatch(of: /[A-Za-z0-9_.,:\/=-]+/) == nil ? "'\(word.replacing("'", with: "'\\''"))'" : word
    }.joined(separator: " ")
  }

  func run(_ request: ConsoleRequest) async throws -> Outcome {
    let (arguments, isForBackups) = (try arguments(request), request["action"] == "backup")
    if isForBackups, let last = backupOutcome, last.isRunning {
      throw ConsoleRefusal(503, "Wait for the end of this command: \(last.command).")
    }
    guard running < Self.maximumRunning else {
      throw ConsoleRefusal(503, "\(running) commands are running. Try again when one has ended.")
    }
    let output = Output(command: try text(request))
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
    if isForBackups { backupOutput = output }
    for _ in 0..<Self.patienceMilliseconds / 20 where output.exit == nil { try await loopSleep(milliseconds: 20) }
    return output.outcome
  }

  @LoopActor
  private final class Output {
    let command: String
    var bytes: [UInt8] = []
    var exit: ChildExit?

    init(command: String) { self.command = command }

    var outcome: Outcome {
      Outcome(
        command: command, output: String(decoding: bytes, as: UTF8.self), isRunning: exit == nil,
        hasFailed: exit ?? .code(0) != .code(0))
    }
  }

  private func arguments(_ request: ConsoleRequest) throws -> [String] {
    let readsOnlyBackups = request["action"] == "backup" && ["list", "verify"].contains(request["verb"])
    return try words(request) + (readsOnlyBackups ? [] : location)
  }

  private var location: [String] {
    if let directory { return ["--data", directory] }
    let endpoints = client.image.nodes.values.filter { $0.role == .meta }.sorted { $0.id < $1.id }
    return [
      "--endpoints", endpoints.map { "\($0.host):\($0.port)" }.joined(separator: ","), "--authority",
      client.configuration.tls?.authorityFile ?? "",
    ]
  }

  /// Of a request, only numbers, known names and the value of `--reason=` become words.
  private func words(_ request: ConsoleRequest) throws -> [String] {
    let action = request["action"] ?? ""
    // The meta nodes cannot check who starts processes, makes certificates or reads the backups.
    let roles: AccessRoles = ["add-shard", "backup", "drop-slot"].contains(action) ? .admin : [.admin, .operator]
    guard roles.contains(AccessRoles(request.role)) else {
      throw ConsoleRefusal(403, "\(request.name) is a \(request.role.rawValue); that is for \(roles.text).")
    }
    guard request["reason"]?.utf8.contains(where: { $0 < 32 }) != true else {
      throw ConsoleRefusal(400, "A reason must be one line of text.")
    }
    let reason = request["reason"].map { ["--reason=\($0)"] } ?? []
    switch action {
    case "move":
      let (table, name) = try table(request)
      let group = table.options["tablegroup"].map { ["--group=\($0)"] } ?? []
      let piece = try (request.number("piece") as UInt64?).map { ["--piece", "\($0)"] } ?? []
      return ["table", "move", name, "--to", "\(try request.required("to") as UInt32)"] + group + piece
        + (request["keep"] == nil ? [] : ["--keep-source"]) + reason + ["--no-wait"]
    case "split":
      return [
        "table", "split", try table(request).name, "--into", "\(try request.required("into") as Int)", "--spread",
      ] + reason
    case "merge": return ["table", "merge", try table(request).name] + reason
    case "pause", "resume", "abort", "reverse", "complete":
      return [
        "migration", action,
        try (request.number("change") as UInt64?).map { "s\($0)" } ?? "\(try request.required("migration") as UInt64)",
      ]
    case "rebalance": return ["rebalance", "--apply", "--no-wait"]
    case "add-shard": return ["shard", "add"]
    case "switch-leader":
      let group =
        try (request.number("shard") as UInt32?).map { ["shard", "transfer", "\($0)"] } ?? ["meta", "transfer"]
      return group + ["--to", "\(try request.required("to") as UInt64)"]
    case "drop-slot": return ["slot", "drop", try request.choice("slot", among: client.image.streams.slots.keys)]
    case "import":
      let verb = try request.choice("verb", among: ["pause", "resume", "cut", "abort", "reverse", "finish"])
      return ["import", verb, try request.choice("import", among: client.image.streams.imports.keys)]
    case "backup":
      guard canBackUp, let backupFile else {
        throw ConsoleRefusal(404, "The console does not know where backups are kept. Start it with --backup-config.")
      }
      return [
        "backup", try request.choice("verb", among: ["create", "archive", "list", "verify"]), "--config", backupFile,
      ]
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
