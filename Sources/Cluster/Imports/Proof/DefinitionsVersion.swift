import Metadata
import MetadataClient

/// Counts the records that may have changed a definition, a privilege or a publication in the cluster.
struct DefinitionsVersion {
  private var count = 0

  mutating func observe(_ change: MetadataClient.Change) {
    if change.record?.events.allSatisfy({ Self.isHarmless($0, change.after) }) != true { count += 1 }
  }

  /// nil while a transaction has uncommitted DDL, because its commit is not counted.
  func value(in image: Image) -> Int? { image.transactions.definitions.isEmpty ? count : nil }

  /// The objects with which an import stops writes are harmless, since the proof leaves them out.
  private static func isHarmless(_ event: Event, _ image: Image) -> Bool {
    switch event {
    case .transaction(.definitionsAdded(_, let events)): events.allSatisfy { isHarmless($0, image) }
    case .transaction, .stream, .noteRecorded, .schemaChange(.stated), .sequenceReserved, .sequenceValueSet: true
    case .node, .migration: true
    case .attachment(.set(let attachment)):
      attachment.isStatistics || attachment.trigger != nil && attachment.name.hasPrefix(ImportPlan.ownPrefix)
    case .function(.replaced(let function)):
      function.name == "stop" && image.schemas[function.schemaID]?.name.hasPrefix(ImportPlan.ownPrefix) == true
    default: false
    }
  }
}
