import ArgumentParser
import CommandSupport
import Definitions
import EventLoop
import Metadata
import MetadataClient

/// Splits a restored table as it was split in the backup. SQL cannot do that, so it takes an operator's access.
struct PieceRestore: Sendable {
  /// The table's quoted name and its id, both in the target.
  let name: String
  let id: ObjectID
  /// The table's tablets in the backup.
  let pieces: [TabletDefinition]

  /// A failure is only a warning, because the table is committed and complete without its pieces.
  @LoopActor
  func run(data: String?) async {
    do {
      try await split(
        ReshapeOptions.parse((data.map { ["--data", $0] } ?? []) + ["--reason", "restore", "\(id.rawValue)"]))
    } catch {
      StandardStream.error.write(
        "warning: \(name) has all its rows, but was not laid out in its \(pieces.count) pieces: \(ReshapeOptions.message(for: error))\n"
          + "Use 'kunlog table show' and 'kunlog table split' to finish.\n")
    }
  }

  @LoopActor
  private func split(_ options: ReshapeOptions) async throws {
    let client = try await options.cluster.connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    guard client.image.tables[id].map(client.image.sqlName(of:)) == name else {
      throw CommandFailure(description: "--data names another cluster than --to.")
    }
    let run = try await ReshapeRun(options)
    defer { run.stop() }
    let products = pieces.map { Reshaping.Product(piece: $0.piece.map { Piece(bound: $0.bound) }) }
    try await run.reshape([Reshaping(tableID: id, sources: run.pieces([]).map(\.id), products: products)])
    if Set(pieces.map(\.shardID)).count > 1 { try await run.spread() }
  }
}
