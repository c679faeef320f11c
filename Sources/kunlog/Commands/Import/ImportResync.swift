import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataClient

/// `kunlog import resync`.
struct ImportResync: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "resync", abstract: "Copy tables again from the side that has the writes, and resume the import.")

  @OptionGroup var cluster: ClusterOptions

  @Argument(
    help: ArgumentHelp(
      "The import's name, then the tables. The name is optional if only one import is under way or paused.",
      valueName: "name"))
  var words: [String]

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let (name, tables) = try choice(among: client.image.streams.sortedImports.filter { !$0.phase.hasEnded })
    // The log would merge the request into a running one, whose snapshot is older. After a pause, both get a new snapshot.
    func isFree(_ state: Import) -> Bool { !state.tablesToResync.contains(where: tables.contains) }
    if client.image.streams.imports[name].map(isFree) == false {
      _ = try? await ImportWatch.watch(name, client, until: isFree)
    }
    do throws(MetadataError) {
      _ = try await client.append([.stream(.requestImport(name, .resync, tables: tables))])
    } catch {
      throw CommandFailure(description: "Cannot resync import \(name): \(error.forOperators)")
    }
    let state = try await ImportWatch.watch(name, client) { $0.tablesToResync.isEmpty }
    guard !state.phase.hasEnded else { throw CommandFailure(description: "Import \(name) has ended.") }
    print("Copied \(tables.joined(separator: ", ")) again. Import \(name) goes on.")
  }

  private func choice(among open: [Import]) throws -> (name: String, tables: [String]) {
    if words.count > 1, open.contains(where: { $0.plan.name == words[0] }) {
      return (words[0], Array(words.dropFirst()))
    }
    let candidates = open.count > 1 ? open.filter(\.isPaused) : open
    guard candidates.count == 1 else {
      throw CommandFailure(
        description: open.isEmpty ? "No import is under way." : "Name the import: kunlog import resync NAME TABLE")
    }
    return (candidates[0].plan.name, words)
  }
}
