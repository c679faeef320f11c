import Metadata
import StorageEngine

/// Decides which tablets are worth copying into smaller or faster files. Values in, values out.
package struct CompactionPolicy: Sendable {
  /// Who asks.
  package enum Occasion: Sendable { case automatic, vacuum, vacuumFull }

  /// Smaller files are not compacted automatically.
  package static let smallestBytes = 8 << 20
  /// How full a copy is expected to be, until one was made.
  private static let usualFill = 0.9

  /// The fill after the last compaction. Rows that take just over half a page never fill theirs.
  private var bestFills: [TabletID: Double] = [:]
  /// The fills of tablets that were sparse at the last look.
  private var sparse: [TabletID: Double] = [:]

  package init() {}

  /// Whether the tablet needs another look, even if it has not changed.
  package func isWatching(_ tablet: TabletID) -> Bool { sparse[tablet] != nil }

  package mutating func isDue(_ tablet: TabletID, _ occupancy: TabletOccupancy, _ occasion: Occasion) -> Bool {
    let freeShare = 1 - occupancy.fill / (bestFills[tablet] ?? Self.usualFill)
    if occupancy.needsHeap { return true }
    switch occasion {
    case .vacuumFull: return true
    case .vacuum: return freeShare >= 0.25 && Double(occupancy.fileBytes) * freeShare >= Double(1 << 20)
    case .automatic:
      let earlier = sparse.removeValue(forKey: tablet)
      guard freeShare >= 0.38, occupancy.fileBytes >= Self.smallestBytes else { return false }
      // Not while it is being emptied further, or filled again.
      if let earlier, abs(earlier - occupancy.fill) < 0.02 { return true }
      sparse[tablet] = occupancy.fill
      return false
    }
  }

  package mutating func compacted(_ tablet: TabletID, to occupancy: TabletOccupancy) {
    bestFills[tablet] = occupancy.fileBytes < Self.smallestBytes / 8 ? nil : min(Self.usualFill, occupancy.fill)
  }

  package mutating func forget(where isGone: (TabletID) -> Bool) {
    (bestFills, sparse) = (bestFills.filter { !isGone($0.key) }, sparse.filter { !isGone($0.key) })
  }
}
