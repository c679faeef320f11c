import ArgumentParser
import Coordination
import EventLoop
import Metadata
import MetadataClient

/// `kunlog import`.
struct ImportCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "import", abstract: "Move a running MySQL or PostgreSQL database into the cluster, and back.",
    subcommands: [
      ImportCheck.self, ImportStart.self, ImportList.self, ImportWatch.self, ImportPause.self, ImportResume.self,
      ImportAbort.self,
      ImportCut.self, ImportReverse.self, ImportFinish.self,
    ])
}

/// An import as JSON, in tables and in the console.
struct ImportDocument: Encodable {
  var name: String
  var source: String
  var database: String
  var state: String
  var isPaused: Bool
  var hasEnded: Bool
  var keepsSource: Bool
  var problem: String
  var percent: Int
  var bytes: UInt64
  var rows: UInt64
  var bytesPerSecond: UInt64
  var secondsLeft: UInt64?
  var lagMilliseconds: UInt64
  var stopMilliseconds: UInt64
  /// The progress in words.
  var summary: String

  enum CodingKeys: String, CodingKey {
    case name, source, database, state, problem, percent, bytes, rows, summary
    case isPaused = "is_paused"
    case hasEnded = "has_ended"
    case keepsSource = "keeps_source"
    case bytesPerSecond = "bytes_per_second"
    case secondsLeft = "seconds_left"
    case lagMilliseconds = "lag_milliseconds"
    case stopMilliseconds = "stop_milliseconds"
  }

  init(_ state: Import) {
    let progress = state.progress
    (name, source, database, keepsSource) = (
      state.plan.name, state.plan.source, state.plan.database, state.plan.keepsSource
    )
    (self.state, isPaused, hasEnded, problem) = (
      state.phase.rawValue, state.isPaused, state.phase.hasEnded, state.problem
    )
    (percent, bytes, rows, bytesPerSecond) = (state.percent, progress.bytes, progress.rows, progress.bytesPerSecond)
    (secondsLeft, lagMilliseconds, stopMilliseconds) = (
      state.secondsLeft, progress.lagMilliseconds, progress.stopMilliseconds
    )
    summary =
      switch state.phase {
      case .copying:
        "\(state.percent) %, \(progress.rows) rows, \(ByteText.size(progress.bytesPerSecond))/s"
          + (state.secondsLeft.map { ", about \($0) s left" } ?? "")
      case .catchingUp, .ready, .cut: "\(progress.lagMilliseconds) ms behind"
      case .completed, .reversed: "writes stood for \(progress.stopMilliseconds) ms"
      case .planned, .comparing, .cutting, .reversing, .aborted: ""
      }
  }

  var line: String {
    [state + (isPaused ? " (paused)" : ""), summary, problem].filter { !$0.isEmpty }.joined(separator: ": ")
  }
}

/// `kunlog import list`.
struct ImportList: AsyncParsableCommand {
  static let configuration = CommandConfiguration(commandName: "list", abstract: "List the imports.")

  @OptionGroup var cluster: ClusterOptions

  @Flag(name: .long, help: "Print JSON.")
  var json = false

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let imports = client.image.streams.sortedImports.map(ImportDocument.init)
    guard !json else { return print(JSONDocument.text(imports)) }
    guard !imports.isEmpty else { return print("There are no imports. To begin one: kunlog import check URL") }
    var table = TextTable(header: ["name", "source", "database", "state"])
    for one in imports { table.add([one.name, one.source, one.database, one.line]) }
    print(table.text)
  }
}

/// `kunlog import watch`.
struct ImportWatch: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "watch", abstract: "Show an import's progress until it is ready for the cutover, stops or ends.")

  @OptionGroup var cluster: ClusterOptions

  @Argument(help: "The import's name.")
  var name: String

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    try await Self.untilReady(name, client)
  }

  @LoopActor
  static func untilReady(_ name: String, _ client: MetadataClient) async throws {
    let state = try await watch(name, client) { $0.phase == .ready || $0.phase == .cut }
    if state.phase == .ready {
      print("Both sides have the same rows, and changes keep coming. Next: kunlog import cut \(name)")
    }
  }

  /// Prints each change. Throws if the import is paused or aborted before the condition holds.
  @LoopActor
  @discardableResult
  static func watch(_ name: String, _ client: MetadataClient, until isDone: (Import) -> Bool) async throws -> Import {
    var shown = ""
    while true {
      guard let state = client.image.streams.imports[name] else {
        throw CommandFailure(description: "There is no import \(name). See kunlog import list.")
      }
      let line = ImportDocument(state).line
      guard !state.isPaused else { throw CommandFailure(description: "Import \(name) has stopped: \(line)") }
      if line != shown { StandardStream.output.write("\(name): \(line)\n") }
      shown = line
      if isDone(state) { return state }
      guard state.phase != .aborted else { throw CommandFailure(description: "Import \(name) was aborted.") }
      if state.phase.hasEnded { return state }
      try await loopSleep(milliseconds: 20)
    }
  }
}
