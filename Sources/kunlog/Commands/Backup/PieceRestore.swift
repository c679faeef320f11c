import ArgumentParser
import CommandSupport
import Coordination
import Definitions
import Deployment
import EventLoop
import Metadata
import MetadataClient

/// Splits restored tables as they were split in the backup. SQL cannot do that, so it takes an operator's access.
@LoopActor
struct PieceRestore {
  /// A restored table that was split in the backup.
  struct Table: Sendable {
    /// Quoted, as it is in the target.
    let name: String
    let targetID: ObjectID
    let backupID: ObjectID
  }

  private let backup: Image
  private let directory: String
  private let mayStayUnsplit: Bool
  /// Ids repeat between clusters, so only a table that is new since then can be a restored one.
  private let imageBeforeRestore: Image

  /// Refuses a `--data` whose cluster does not answer. Without that option, it warns and returns nil. Changes nothing.
  init?(_ tables: [TableDefinition], of backup: Image, data: String?, acceptsChanges: Bool) async throws {
    let directory = data ?? ClusterDirectory.operatorPath
    (self.backup, self.directory, mayStayUnsplit) = (backup, directory, acceptsChanges || data == nil)
    do { imageBeforeRestore = try await Self.currentImage(directory) } catch {
      let problem =
        "The pieces of \(tables.map(backup.sqlName(of:)).joined(separator: ", ")) cannot be restored without the target "
        + "cluster's directory: \(ClusterOptions.message(for: error))\n"
      guard mayStayUnsplit else {
        throw CommandFailure(
          description: problem
            + "Nothing was changed. Correct --data, or pass --accept-changes to restore the rows unsplit.")
      }
      StandardStream.error.write("warning: " + problem)
      return nil
    }
  }

  /// The tables are committed, so a failure leaves them in place and does not stop the other splits.
  func run(_ tables: [Table]) async throws {
    var failures: [String] = []
    for table in tables {
      do { try await split(table) } catch {
        failures.append(
          "\(table.name) was restored with all its rows, but not laid out in its "
            + "\(backup.tablets(of: table.backupID).count) pieces: \(ClusterOptions.message(for: error))\n")
      }
    }
    guard !failures.isEmpty else { return }
    let problem = failures.joined() + "Use 'kunlog table show' and 'kunlog table split' to finish."
    guard mayStayUnsplit else { throw CommandFailure(description: problem) }
    StandardStream.error.write("warning: \(problem)\n")
  }

  private static func currentImage(_ directory: String) async throws -> Image {
    guard FileSystem.exists(directory) else { throw CommandFailure(description: "\(directory) does not exist.") }
    let client = try await ClusterOptions.parse(["--data", directory]).connect(principal: "operator")
    defer { client.stop() }
    try await client.catchUp()
    return client.image
  }

  private func split(_ table: Table) async throws {
    let (id, image) = (table.targetID, try await Self.currentImage(directory))
    guard imageBeforeRestore.tables[id] == nil, image.tables[id].map(image.sqlName(of:)) == table.name else {
      throw CommandFailure(description: "\(directory) (--data) belongs to another cluster than --to.")
    }
    let run = try await ReshapeRun(
      ReshapeOptions.parse(["--data", directory, "--reason", "restore", "\(id.rawValue)"]))
    defer { run.stop() }
    var member = SplitLayout.Member(run.table, run.image)
    if let key = backup.pieceKey(of: table.backupID),
      let name = backup.tables[table.backupID]?.columns[key.column - 1].name
    {
      member.key = run.table.columnNumber(name).flatMap { SplitKey(column: $0, of: run.table, hashing: key.hashing) }
    }
    try await run.reshape([member.replacingAll(by: bounds(of: table.backupID), run.image)])
    if Set(backup.tablets(of: table.backupID).map(\.shardID)).count > 1 {
      try await run.spread([run.table] + relatives(run))
    }
    try await run.buildIndexes(indexRequests(table, run.image), of: [run.table])
  }

  /// The restored tables of the same family that are split already.
  private func relatives(_ run: ReshapeRun) -> [TableDefinition] {
    let siblings = LayoutPlanner(run.image).siblingPieces.first { $0.contains { $0.tableID == run.table.id } } ?? []
    return siblings.map(\.tableID).filter { $0 != run.table.id && imageBeforeRestore.tables[$0] == nil }
      .compactMap { run.image.tables[$0] }
  }

  /// A restore under another name renames indexes too, so they are found by their columns. Expressions and conditions may be
  /// spelled differently afterwards, so every match is requested.
  private func indexRequests(_ table: Table, _ image: Image) -> [Command] {
    GlobalIndexes(backup).states(of: table.backupID).flatMap { state -> [Command] in
      guard let options = state.request, let old = backup.indexes[state.indexID] else { return [] }
      return image.indexes(of: table.targetID)
        .filter { $0.parts.map(\.column) == old.parts.map(\.column) && $0.isUnique == old.isUnique }
        .map { .migration(.globalIndex($0.id, .request(options))) }
    }
  }

  private func bounds(of id: ObjectID) -> [PartitionBound] {
    let pieces = backup.pieces(of: id).compactMap(\.piece)
    // Ranges of a key that was dropped after the split do not apply to the table any more.
    let isStale = backup.pieceKey(of: id) == nil && pieces.contains { $0.range != nil }
    return isStale ? pieces.indices.map { .hash(modulus: pieces.count, remainder: $0) } : pieces.map(\.bound)
  }
}
