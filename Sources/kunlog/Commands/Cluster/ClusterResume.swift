import ArgumentParser
import EventLoop
import Metadata
import MetadataClient

/// `kunlog cluster resume`.
struct ClusterResume: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "resume", abstract: "Resume the background work of a restored cluster.",
    discussion: """
      \(BackgroundWork.kinds) are paused after a restore. When they resume, an overdue one-time event runs at once. \
      A recurring event skips the runs that it has missed.
      """)

  @OptionGroup var cluster: ClusterOptions

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    guard BackgroundWork.isPaused(in: client.image) else { return print("Nothing is paused.") }
    _ = try await client.append([.setSetting(name: BackgroundWork.pausedName, value: nil)])
    print("\(BackgroundWork.kinds) are resumed.")
  }
}
