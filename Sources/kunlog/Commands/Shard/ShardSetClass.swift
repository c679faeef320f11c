import ArgumentParser
import CommandSupport
import EventLoop
import Metadata
import MetadataClient

/// `kunlog shard set-class`.
struct ShardSetClass: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "set-class",
    abstract: "Set a shard's storage class, a label (such as hot or cold) that decides which tables it gets.",
    discussion: """
      New tables go to hot shards by default. A cold shard receives only tables that have WITH (shard_class = cold), \
      and old partitions of tables that have an age limit, such as WITH (cold_after = '90 days'). Tables that no \
      longer match their shard's class are moved by kunlog rebalance --apply, or by automatic rebalancing if that is \
      on.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Argument(help: "The shard: its number or its name.")
  var shard: String

  @Argument(help: "The class: hot, cold, or another identifier in lower case.")
  var shardClass: String

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let id = try client.image.requireShard(shard)
    guard client.image.shards[id]?.shardClass != shardClass else {
      return print("shard \(id) is of class \(shardClass) already")
    }
    do throws(MetadataError) {
      _ = try await client.append([.shard(.setClass(id, shardClass))])
    } catch {
      throw CommandFailure(description: "Cannot set the class of shard \(id) to \(shardClass): \(error.forOperators)")
    }
    print("shard \(id) is of class \(shardClass). What has to move: kunlog rebalance --plan")
  }
}
