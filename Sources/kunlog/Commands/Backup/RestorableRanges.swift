import Backup
import Metadata
import MetadataAudit
import MetadataLog
import MetadataWire
import ProtocolStorage

/// The moments that a chain of steps can restore. A shard that was removed before its log was archived leaves a gap. Blocks.
struct RestorableRanges {
  /// Both ends are included. Times are in microseconds since 1970.
  struct Range {
    var from: (time: Int64, index: UInt64)
    var until: (time: Int64, index: UInt64)

    init(_ first: BackupStep, _ last: BackupStep) {
      (from, until) = ((first.moment, first.metadata.through), (last.moment, last.metadata.through))
    }
  }

  private(set) var ranges: [Range] = []
  private(set) var clocks = ClockHistory()

  init(_ steps: [BackupStep], _ repository: Repository) throws {
    guard let first = steps.first, let last = steps.last else { return }
    var removesShards = false
    try Self.read(steps.flatMap(\.metadata.entries), repository) { record in
      clocks.add(record)
      for case .shard(.removed) in record.events { removesShards = true }
    }
    ranges = [Range(first, last)]
    if removesShards { try cutGaps(steps, repository) }
  }

  private mutating func cutGaps(_ steps: [BackupStep], _ repository: Repository) throws {
    var reader = MetadataBackup.Reader()
    for piece in steps[0].metadata.snapshot { try reader.add(try repository.get(piece)) { _ in } }
    var (image, isInGap, whole) = (try reader.finish().image, false, ranges[0])
    for (previous, step) in zip(steps, steps.dropFirst()) {
      // Times are printed in whole milliseconds, so they are rounded away from the gap.
      func look(at time: Int64) {
        guard exchange(&isInGap, with: step.missingShard(for: image) != nil) != isInGap else { return }
        if isInGap {
          ranges[ranges.count - 1].until = (max(previous.moment, (time - 1) / 1000 * 1000), image.index - 1)
        } else {
          whole.from = ((time / 1000 + 1) * 1000, image.index)
          ranges.append(whole)
        }
      }
      look(at: previous.moment)
      try Self.read(step.metadata.entries, repository) { record in
        image.applyWithoutTree(record)
        look(at: record.timeMicroseconds)
      }
    }
    ranges.removeAll { $0.from.time > $0.until.time }
  }

  private static func read(_ pieces: [BackupStep.Piece], _ repository: Repository, _ take: (Record) -> Void) throws {
    var reader = repository.reader(of: pieces)
    while let bytes = try reader.next() {
      for entry in try LogEntries(serializedBytes: bytes).entries {
        take(try Record(body: Array(entry.payload), index: entry.index, term: entry.term))
      }
    }
  }
}

extension BackupStep {
  /// A shard that a restore of these metadata needs, and that was removed before this step.
  func missingShard(for image: Image) -> ShardID? {
    image.shards.values.filter(\.capabilities.isBackedUp).map(\.id)
      .filter { shards[$0.rawValue] == nil && $0.hasRows(in: image) }.min()
  }
}

extension ShardID {
  /// Whether the shard has tablets, or takes part in a move.
  func hasRows(in image: Image) -> Bool {
    image.tabletCounts[self] != nil
      || image.migrations.open.values.contains { $0.plan.source == self || $0.plan.target == self }
  }
}
