import ArgumentParser
import CommandSupport
import Coordination
import EventLoop
import Metadata
import MetadataClient
import StorageModel

/// `kunlog cluster retention`.
struct ClusterRetention: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "retention", abstract: "Show or set how far back queries can read past data (SET kunlog.as_of).",
    discussion: """
      To answer such queries, each replica keeps recent row changes in memory for the time set by --seconds. If the \
      changes exceed --memory, the replica discards old changes of the busiest tables first, so you cannot read those \
      tables as far back.
      """
  )

  @OptionGroup var cluster: ClusterOptions

  @Option(name: .long, help: "Seconds to keep row changes (initially 300, at most a day); off: none.")
  var seconds: SecondsOrOff?

  @Option(
    name: .long, help: "Memory limit for retained changes on each storage node (initially 32MiB, at most 256MiB).")
  var memory: SizeArgument?

  func validate() throws {
    guard seconds?.seconds ?? 0 <= 86_400 else { throw ValidationError("--seconds must not exceed 86400.") }
    guard (1 << 20...256 << 20).contains(memory?.bytes ?? 1 << 20) else {
      throw ValidationError("--memory must be between 1MiB and 256MiB.")
    }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    guard client.image.featureLevel >= FeatureLevel.followerReads else {
      throw CommandFailure(
        description: "Reads of past moments need feature level \(FeatureLevel.followerReads): kunlog cluster upgrade")
    }
    var commands: [Command] = []
    if let seconds { commands.append(.setSetting(name: Retention.secondsName, value: "\(seconds.seconds ?? 0)")) }
    if let memory { commands.append(.setSetting(name: Retention.bytesName, value: "\(memory.bytes)")) }
    if !commands.isEmpty { _ = try await client.append(commands) }
    let retention = Retention(client.image)
    print(
      retention.seconds == 0
        ? "no past moment can be read"
        : "the last \(retention.seconds) s can be read, up to \(ByteText.size(UInt64(retention.bytes))) of changes on each shard"
    )
  }
}
