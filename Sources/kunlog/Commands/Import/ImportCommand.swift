import ArgumentParser
import CommandSupport
import Coordination
import EventLoop
import Metadata
import MetadataClient
import Reports

/// `kunlog import`.
struct ImportCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "import", abstract: "Import a running MySQL or PostgreSQL database, or switch back to it.",
    subcommands: [
      ImportCheck.self, ImportStart.self, ImportList.self, ImportWatch.self, ImportPause.self, ImportResume.self,
      ImportResync.self, ImportAbort.self,
      ImportCut.self, ImportReverse.self, ImportFinish.self,
    ])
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
    var imports: [ImportDocument] = []
    for state in client.image.streams.sortedImports {
      imports.append(ImportDocument(await state.withHiddenValues(client)))
    }
    guard !json else { return print(JSONOutput.text(imports)) }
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
      if case let recorded = ImportDocument(state).line, recorded != shown {
        let line = ImportDocument(await state.withHiddenValues(client)).line
        guard !state.isPaused else { throw CommandFailure(description: "Import \(name) has stopped: \(line)") }
        StandardStream.output.write("\(name): \(line)\n")
        shown = recorded
      }
      if isDone(state) { return state }
      guard state.phase != .aborted else { throw CommandFailure(description: "Import \(name) was aborted.") }
      if state.phase.hasEnded { return state }
      try await loopSleep(milliseconds: 20)
    }
  }
}
