import Metadata

/// What shards need of an `EpochTable`. Epochs up to `last` that it does not list are retired.
package struct EpochRoster: Sendable, Equatable {
  package var metadataIndex: UInt64 = 0
  package var last: UInt64 = 0
  package var live: Set<UInt64> = []
  package var fenced: Set<UInt64> = []
  /// Set from the first fence on. A loop that is cut off while the feature level rises never learns its epoch.
  package var requiresEpochs = false

  package init() {}

  package init(_ table: EpochTable, at index: UInt64) {
    (metadataIndex, last) = (index, table.last?.number ?? 0)
    (live, fenced) = (Set(table.live.map(\.number)), Set(table.fences.keys))
    requiresEpochs = !fenced.isEmpty
  }

  /// Whether the epoch is fenced or retired.
  package func hasEnded(_ epoch: UInt64) -> Bool {
    epoch == 0 ? requiresEpochs : epoch <= last && !live.contains(epoch)
  }

  package func isRetired(_ epoch: UInt64) -> Bool { hasEnded(epoch) && !fenced.contains(epoch) }

  /// Whether both refuse the same requests.
  package func refusesSame(as other: EpochRoster) -> Bool {
    last == other.last && live == other.live && requiresEpochs == other.requiresEpochs
  }

  /// Becomes the newer one of the two.
  package mutating func merge(_ other: EpochRoster) {
    let requires = requiresEpochs || other.requiresEpochs
    if other.metadataIndex > metadataIndex { self = other }
    requiresEpochs = requires
  }
}
