import ArgumentParser
import ClusterManager
import CommandSupport
import EventLoop
import Metadata
import MetadataClient
import OperationsWire

/// `kunlog shard verify`.
struct ShardVerify: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify",
    abstract: "Compare the replicas of shards, and rebuild any copy of a table that differs from the majority's.",
    discussion: """
      All replicas checksum their tables at the same log position, while clients keep working. If the leader differs \
      from the majority, it first hands over leadership. If no majority agrees, nothing is overwritten. The exit \
      status is 0 if all replicas answered and are identical at the end.

      A compute node also compares each global index that has entries on these shards with its table. One that differs \
      is rebuilt, and the exit status is 1.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Flag(name: .long, help: "One JSON document on standard output.")
  var json = false

  @Argument(help: "Shards, by number or name (default: all).")
  var shards: [String] = []

  private struct Document: Encodable {
    var shards: [Row]
    var indexes: [IndexRow]
  }

  private struct IndexRow: Encodable {
    var name: String
    var sound: Bool
    var text: String
  }

  private struct Row: Encodable {
    struct Finding: Encodable {
      var tablet: UInt64
      var repaired: Bool
      var text: String
    }
    var shard: UInt32
    /// Whether all replicas hold the same now.
    var sound = false
    var tablets = 0
    var index: UInt64 = 0
    var findings: [Finding] = []
    /// What could not be compared, and why.
    var unverified: [String] = []
    /// Tables whose pages have no checksums.
    var unchecked: [String] = []

    var text: String {
      let outcome =
        !sound
        ? "NOT verified" : findings.isEmpty ? "all replicas agree" : "\(findings.count) rebuilt, all replicas agree now"
      let compared = tablets == 0 ? "no tablets compared" : "\(tablets) tablets compared at entry \(index)"
      let advice = unchecked.map { "\($0) has no page checksums yet; VACUUM FULL adds them" }
      let details = (findings.map(\.text) + unverified + advice).map { "  " + $0 }
      return (["shard \(shard): \(compared); \(outcome)"] + details).joined(separator: "\n")
    }
  }

  /// Refuses a MySQL shard that is named, and says so if it leaves one out.
  private func verifiedShards(_ image: Image) throws -> [ShardID] {
    let ids = shards.isEmpty ? image.shards.keys.sorted() : try shards.map(image.requireShard)
    for id in ids where !image.capabilities(of: id).hasRaftGroup {
      let text = "it is a MySQL shard. Compare its servers with MySQL's CHECKSUM TABLE."
      guard shards.isEmpty else { throw CommandFailure(description: "Cannot verify shard \(id): \(text)") }
      StandardStream.error.write("warning: shard \(id) is not verified: \(text)\n")
    }
    return ids.filter { image.capabilities(of: $0).hasRaftGroup }
  }

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let (image, tls) = (client.image, try cluster.tls())
    let ids = try verifiedShards(image)
    let channels = NodeChannels(tls: tls)
    defer { channels.close() }
    let total = ids.reduce(0) { sum, id in sum + image.tablets.values.count { $0.isHeld(by: id) } }
    let bar = ProgressBar("tablets")
    var (done, rows): (Int, [Row]) = (0, [])
    for id in ids {
      var row = Row(shard: id.rawValue)
      do {
        let report = try await ShardVerifier(id, client: client, tls: tls) { channels[$0] }.run { count in
          done += count
          bar.update(fraction: Double(done) / Double(max(1, total)), count: done)
        }
        (row.sound, row.tablets, row.index) = (report.isSound, report.tablets, report.index)
        row.findings = report.findings.map { .init(tablet: $0.tablet.rawValue, repaired: $0.isRepaired, text: $0.text) }
        row.unchecked = Set(report.unchecked.compactMap(image.tableName)).sorted()
        row.unverified = report.unverified.sorted { $0.key < $1.key }.map {
          "\(image.nodes[$0.key]?.name ?? "node \($0.key)") gave no checksums: \($0.value)"
        }
      } catch {
        row.unverified = ["\(error)"]
      }
      bar.finish()
      if !json { StandardStream.output.write(row.text + "\n") }
      rows.append(row)
    }
    var indexes: [IndexRow] = []
    for global in image.tables.values.compactMap(GlobalIndexes(image).of(entryTable:)).sorted(by: {
      $0.index.id < $1.index.id
    })
    where global.isReadable && image.tablets(of: global.entryTable.id).contains(where: { ids.contains($0.shardID) }) {
      let row = await verify(global.index, image, channels)
      if !json { StandardStream.output.write("global index \(row.name): \(row.text)\n") }
      indexes.append(row)
    }
    if json { StandardStream.output.write(JSONOutput.text(Document(shards: rows, indexes: indexes)) + "\n") }
    guard rows.allSatisfy(\.sound), indexes.allSatisfy(\.sound) else { throw ExitCode.failure }
  }

  /// Asks one compute node after another, until one has compared the index.
  @LoopActor
  private func verify(_ index: IndexDefinition, _ image: Image, _ channels: NodeChannels) async -> IndexRow {
    var failure = "there is no compute node"
    for node in image.nodes.values.filter({ $0.role == .compute }).sorted(by: { $0.id < $1.id }) {
      do {
        let verdict = try await channels[node].unary(
          OperationMethods.verifyIndex, .with { ($0.indexID, $0.metadataIndex) = (index.id.rawValue, image.index) },
          timeoutMilliseconds: 24 * 3_600_000)
        failure = verdict.failure
        guard failure.isEmpty else { continue }
        let isSound = verdict.difference.isEmpty
        return IndexRow(
          name: index.name, sound: isSound,
          text: isSound ? "agrees with its table" : "\(verdict.difference); it is being rebuilt")
      } catch {
        failure = "\(error)"
      }
    }
    return IndexRow(name: index.name, sound: false, text: "NOT verified: \(failure)")
  }
}
