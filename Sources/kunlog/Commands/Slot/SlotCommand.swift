import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataClient

/// `kunlog slot`.
struct SlotCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "slot", abstract: "Drop a replication slot. kunlog cluster status lists the slots.",
    subcommands: [SlotDrop.self])
}

/// `kunlog slot drop`.
struct SlotDrop: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "drop", abstract: "Drop an inactive replication slot, so that shards stop keeping their logs for it.",
    discussion: "The slot's subscriber cannot continue afterwards. The command needs an admin's certificate or token.")

  @OptionGroup var cluster: ClusterOptions

  @Argument(help: "The slot's name.")
  var name: String

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    do throws(MetadataError) { _ = try await client.append([.stream(.dropSlot(name, former: nil))]) } catch {
      throw CommandFailure(description: "Cannot drop slot \(name): \(error.forOperators)")
    }
    print("Slot \(name) is dropped.")
  }
}
