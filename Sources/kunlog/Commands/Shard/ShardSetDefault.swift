import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataClient

/// `kunlog shard set-default`.
struct ShardSetDefault: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "set-default", abstract: "Choose the class of shards that gets new tables.",
    discussion: """
      The class applies to new tables and partitions that name neither a shard nor a class. Existing tables stay where \
      they are. Without a class, the command prints the current one.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Argument(help: "The class: hot (the initial value), or a class of MySQL shards, such as mysql.")
  var shardClass: String?

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    if let shardClass {
      let value = shardClass == ShardClass.hot ? nil : shardClass
      do throws(MetadataError) {
        _ = try await client.append([.setSetting(name: ShardClass.defaultSettingName, value: value)])
      } catch {
        throw CommandFailure(description: "Cannot make \(shardClass) the default class: \(error.forOperators)")
      }
      try await client.catchUp()
    }
    let present = client.image.defaultShardClass
    let reason = present == shardClass ?? present ? "" : ", because the cluster has no SQLite shard"
    print("new tables go to shards of class \(present)\(reason)")
  }
}
