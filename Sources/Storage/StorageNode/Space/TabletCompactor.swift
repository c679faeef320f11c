import EventLoop
import Logging
import Metadata
import StorageEngine

/// At the leader: has all replicas copy a tablet into a smaller file, one tablet at a time. It is the copy that a new key
/// gets (`ShadowKeeper`). Readers and writers go on, and the copy gives way to schema changes and moves.
@LoopActor
final class TabletCompactor {
  private static let spareBytes = 64 << 20

  private let service: StorageService
  private let shadows: ShadowKeeper
  private let logger: Logger
  private let gate = SerialGate()
  private var policy = CompactionPolicy()
  /// The last entry that each large tablet had at the last look.
  private var seenIndexes: [TabletID: UInt64] = [:]
  private(set) var count: UInt64 = 0
  var isStopped = false

  private var engine: any StorageEngine { service.engine }

  init(_ service: StorageService, _ shadows: ShadowKeeper, logger: Logger) {
    (self.service, self.shadows, self.logger) = (service, shadows, logger)
  }

  /// Compacts those of the large tablets that have become sparse, or have got large rows.
  func look(at sizes: [TabletID: UInt64]) async {
    policy.forget { sizes[$0] == nil }
    seenIndexes = seenIndexes.filter { sizes[$0.key] != nil }
    for tablet in sizes.filter({ $0.value >= CompactionPolicy.smallestBytes }).keys.sorted() {
      guard service.machine.isLeader, let index = engine.tablets[tablet]?.appliedIndex,
        seenIndexes[tablet] != index || policy.isWatching(tablet), table(of: tablet)?.hasAutovacuum == true
      else { continue }
      seenIndexes[tablet] = await compact(tablet, .automatic) == nil ? index : nil
    }
  }

  /// Returns why a tablet that needs it was not compacted; otherwise nil.
  func compact(_ tablet: TabletID, _ occasion: CompactionPolicy.Occasion) async -> String? {
    guard service.feed.image.featureLevel >= FeatureLevel.compaction,
      let before = await engine.occupancy(of: tablet), policy.isDue(tablet, before, occasion)
    else { return nil }
    await gate.enter()
    defer { gate.leave() }
    let freeBytes = (try? FileSystem.space(service.configuration.dataDirectory).freeBytes) ?? 0
    guard Double(freeBytes) > 2 * before.fill * Double(before.fileBytes) + Double(Self.spareBytes) else {
      return "the disk of its shard's leader has no room for a copy"
    }
    if let reason = await copy(tablet) { return reason }
    guard let after = await engine.occupancy(of: tablet) else { return nil }
    policy.compacted(tablet, to: after)
    count += 1
    logger.info("compacted tablet \(tablet) from \(before.fileBytes) to \(after.fileBytes) bytes")
    return nil
  }

  private func copy(_ tablet: TabletID) async -> String? {
    let (leadership, disturbed) = (service.machine.leadership, "it is being altered, moved or repaired")
    guard let table = table(of: tablet) else { return disturbed }
    let indexes = service.feed.image.indexes(of: table.id).sorted { $0.id < $1.id }
    let mayGoOn: @LoopActor () -> Bool = { [self] in
      !isStopped && service.isLeading(leadership) && !shadows.isWanted(tablet)
        && service.feed.image.migrations.open(of: tablet) == nil && service.machine.state.fences[tablet] == nil
        && engine.tablets[tablet].map { $0.isUsable && $0.isDefined(as: table, indexes) } == true
    }
    return switch await shadows.prepare(.compact(tablet), table, indexes: indexes, while: mayGoOn) {
    case .done: nil
    case .disturbed: disturbed
    case .failed(let error): error.message
    }
  }

  private func table(of tablet: TabletID) -> TableDefinition? {
    service.feed.image.tablets[tablet].flatMap { service.feed.image.tables[$0.tableID] }
  }
}
