import EventLoop
import Metadata
import MetadataAudit
import OperationsWire
import ProtocolStorage
import StorageWire

/// A backup that may still be extended: the one that was written last, or within an hour before that.
struct RunningArchive {
  /// The time of its first step.
  let backup: Int64
  /// Its last record of the metadata log.
  private(set) var metadataIndex: UInt64 = 0
  /// Those that it has read.
  private(set) var shards: Set<ShardID> = []

  var name: String { "the backup of \(AuditTime.text(backup))" }

  /// Asks the storage nodes, and needs no meta node. The oldest comes first.
  @LoopActor
  static func all(_ image: Image, tls: TLSConfiguration) async -> [RunningArchive] {
    let channels = NodeChannels(tls: tls)
    defer { channels.close() }
    var found: [Int64: RunningArchive] = [:]
    let nodes = image.nodes.values.filter { $0.role == .storage }
    for (_, status) in await channels.ask(nodes, StorageMethods.status, .init(), timeoutMilliseconds: 5000) {
      for (backup, index) in status.archivedMetadataIndexes {
        var archive = found[backup] ?? RunningArchive(backup: backup)
        archive.metadataIndex = max(archive.metadataIndex, index)
        archive.shards.insert(ShardID(rawValue: status.shardID))
        found[backup] = archive
      }
    }
    return found.values.sorted { $0.backup < $1.backup }
  }
}
