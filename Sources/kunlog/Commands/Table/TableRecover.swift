import ArgumentParser
import ClusterManager
import CommandSupport
import EventLoop
import Metadata
import MetadataAudit
import MetadataClient
import OperationsWire
import ProtocolStorage
import RPC
import SQLTypes
import StorageWire

/// `kunlog table recover`.
struct TableRecover: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "recover",
    abstract: """
      Make a quarantined table (shown as 'set aside') usable again, and list the changes that could not be applied to \
      it.
      """,
    discussion: """
      A table is quarantined if a committed change cannot be applied to its rows. This command prints the changes \
      that could not be applied, discards them, and makes the table available again. All other changes are already \
      in the table. Save the output, and correct the listed rows with SQL.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Flag(name: .long, help: "Only list the changes that conflict.")
  var dryRun = false

  @Argument(help: "The table: [[DATABASE.]SCHEMA.]NAME, or its id.")
  var table: String

  @LoopActor
  func run() async throws {
    let client = try await cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    let (image, tls) = (client.image, try cluster.tls())
    let details = try image.requireTableDetails(table)
    let channels = NodeChannels(tls: tls)
    defer { channels.close() }
    var isAside = false
    for tablet in details.tablets.compactMap({ image.tablets[TabletID(rawValue: $0.id)] }) {
      for shard in tablet.holders {
        guard image.capabilities(of: shard).hasRaftGroup else {
          throw CommandFailure(
            description:
              "Cannot recover \(image.tableName(of: tablet.id) ?? table): it is on MySQL shard \(shard), and "
              + "this command repairs only the files of SQLite shards.")
        }
        let verifier = ShardVerifier(shard, client: client, tls: tls) { channels[$0] }
        if try await recover(tablet, on: shard, verifier, image) { isAside = true }
      }
    }
    if !isAside { print("\(details.table.name) is not set aside") }
  }

  /// Returns whether the tablet was set aside.
  @LoopActor
  private func recover(
    _ tablet: TabletDefinition, on shard: ShardID, _ verifier: ShardVerifier, _ image: Image
  ) async throws -> Bool {
    let name = "\(image.tableName(of: tablet.id) ?? table) (tablet \(tablet.id) on shard \(shard))"
    if !dryRun {
      // Conflicts that a minority has are a fault of those replicas, and go away with the rebuild.
      for finding in try await verifier.run(only: [tablet.id]).findings {
        guard finding.isRepaired else { throw CommandFailure(description: "The replicas differ: \(finding.text)") }
        print(finding.text)
      }
    }
    var request = verifier.request(tablet.id)
    let leader = try await verifier.leader()
    let reader = leader.serverStream(TabletMethods.conflicts, request)
    defer { reader.cancel() }
    let columns = image.tables[tablet.tableID]?.columns ?? []
    while let conflict = try await reader.next() {
      if request.conflicts == 0 { StandardStream.output.write("Changes of \(name) that were not applied:\n") }
      request.conflicts += 1
      StandardStream.output.write(Self.text(conflict, columns) + "\n")
    }
    guard request.conflicts > 0, !dryRun else { return request.conflicts > 0 }
    _ = try await leader.unary(TabletMethods.resume, request, timeoutMilliseconds: 30_000)
    let outcome =
      "\(name) serves again, without \(request.conflicts) conflicting change\(request.conflicts == 1 ? "" : "s")"
    try await verifier.record(outcome)
    print(outcome)
    return true
  }

  private static func text(_ conflict: Kunlog_Storage_V1_TabletConflict, _ columns: [ColumnDefinition]) -> String {
    let change = conflict.action.isEmpty ? "" : "\(conflict.action) \(text(Array(conflict.row), columns)): "
    return "  entry \(conflict.index): \(change)\(conflict.problem)"
      + (conflict.otherRow.isEmpty ? "" : ": \(text(Array(conflict.otherRow), columns))")
  }

  /// A row as `(id = "1", note = NULL)`.
  private static func text(_ row: [UInt8], _ columns: [ColumnDefinition]) -> String {
    let pairs = (try? RowCodec.decodeRows(row, columnCount: 2)) ?? []
    let values = pairs.map { pair in
      let name = pair[0].textValue ?? ""
      let value = TypeOutput.text(pair[1], as: columns.first { $0.name == name }?.type ?? .text, context: .standard)
      return "\(name) = \(value.map(JSONOutput.quoted) ?? "NULL")"
    }
    return "(\(values.joined(separator: ", ")))"
  }
}
