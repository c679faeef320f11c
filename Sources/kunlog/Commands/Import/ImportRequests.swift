import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataClient

/// The import that a request is for.
struct ImportChoice: ParsableArguments {
  @OptionGroup var cluster: ClusterOptions

  @Argument(help: "The import's name.")
  var name: String

  /// Records the request, and waits until the manager has done it.
  @LoopActor
  func ask(_ request: Import.Request) async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    do throws(MetadataError) { _ = try await client.append([.stream(.requestImport(name, request))]) } catch {
      throw CommandFailure(description: "Cannot \(request.rawValue) import \(name): \(error.forOperators)")
    }
    guard request != .pause, request != .resume else {
      return print("Import \(name) \(request == .pause ? "is paused" : "goes on").")
    }
    let state = try await ImportWatch.watch(name, client) { $0.request != request }
    let hasSwitched = request == .cut && !state.phase.isBeforeCut || request == .reverse && state.phase == .reversed
    if hasSwitched, let proof = state.proof { print("Proof: \(proof.text).") }
    let stood = "Writes stood for \(state.progress.stopMilliseconds) ms."
    switch request {
    case .cut where hasSwitched:
      print("\(stood) Point the application at database \(state.plan.database) of the cluster.")
    case .reverse where hasSwitched: print("\(stood) Point the application at \(state.plan.source) again.")
    case .cut, .reverse:
      let problem = await state.withHiddenValues(client).problem
      throw CommandFailure(description: "Writes stay where they were: \(problem)")
    default: break
    }
  }
}

/// `kunlog import pause`.
struct ImportPause: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "pause",
    abstract: "Pause an import. The source database must keep its binlog or WAL until the import resumes.")

  @OptionGroup var choice: ImportChoice

  func run() async throws { try await choice.ask(.pause) }
}

/// `kunlog import resume`.
struct ImportResume: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "resume", abstract: "Resume an import that was paused or stopped by an error.")

  @OptionGroup var choice: ImportChoice

  func run() async throws { try await choice.ask(.resume) }
}

/// `kunlog import abort`.
struct ImportAbort: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "abort", abstract: "Cancel an import before its cutover, and drop what it has copied.")

  @OptionGroup var choice: ImportChoice

  func run() async throws { try await choice.ask(.abort) }
}

/// `kunlog import cut`.
struct ImportCut: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cut",
    abstract:
      "Cut over: prove that both sides are equal, then block writes on the source and allow them on the cluster.")

  @OptionGroup var choice: ImportChoice

  func run() async throws { try await choice.ask(.cut) }
}

/// `kunlog import reverse`.
struct ImportReverse: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reverse",
    abstract: "Switch writes back from the cluster to the source, if the import was started with --keep-source.")

  @OptionGroup var choice: ImportChoice

  func run() async throws { try await choice.ask(.reverse) }
}

/// `kunlog import finish`.
struct ImportFinish: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "finish",
    abstract: """
      Stop replicating back to the source of an import started with --keep-source. You cannot switch back afterwards.
      """)

  @OptionGroup var choice: ImportChoice

  func run() async throws { try await choice.ask(.finish) }
}
