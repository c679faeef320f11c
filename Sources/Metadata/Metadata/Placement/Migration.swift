/// A move of a tablet from one shard to another, a split or a merge. Never reused.
package struct MigrationID: RawRepresentable, Sendable, Hashable, Comparable, CustomStringConvertible {
  package var rawValue: UInt64
  package init(rawValue: UInt64) { self.rawValue = rawValue }
  package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  package var description: String { String(rawValue) }
}

/// The phase of a migration (migration.proto).
package enum MigrationPhase: String, Sendable, Hashable, CaseIterable {
  case planned, snapshotTaken, transferred, loaded, caughtUp, writesCut, routed, finishing
  /// After routing, it is being reversed: writes are cut at the target.
  case reversing
  /// The route is back at the source; the target must be cleaned up.
  case routedBack
  /// It cannot be completed; the target must be cleaned up.
  case failed

  /// For people: `snapshot taken`.
  package var text: String {
    switch self {
    case .planned, .transferred, .loaded, .routed, .finishing, .reversing, .failed: rawValue
    case .snapshotTaken: "snapshot taken"
    case .caughtUp: "caught up"
    case .writesCut: "writes cut"
    case .routedBack: "routed back"
    }
  }

  /// The phases before the route changes, in order.
  package static let forward: [MigrationPhase] = [
    .planned, .snapshotTaken, .transferred, .loaded, .caughtUp, .writesCut,
  ]

  /// Before routing: it may be retried, and may fail.
  package var isForward: Bool { Self.forward.contains(self) }
}

/// The result of a migration.
package enum MigrationOutcome: String, Sendable, Hashable {
  case completed
  case rolledBack
  case reversed
  /// The table was dropped meanwhile.
  case abandoned

  /// For people.
  package var text: String { self == .rolledBack ? "rolled back" : rawValue }
}

/// The plan of a migration.
package struct MigrationPlan: Sendable, Hashable {
  package static let standardRetries: UInt32 = 3
  package var id: MigrationID
  package var tabletID: TabletID
  package var source: ShardID
  package var target: ShardID
  /// The tablet's epoch at the time of the plan.
  package var epoch: UInt64
  package var maximumRetries: UInt32
  /// For people.
  package var reason: String
  package var options: MigrationOptions
  package init(
    id: MigrationID, tabletID: TabletID, source: ShardID, target: ShardID, epoch: UInt64,
    maximumRetries: UInt32 = standardRetries, reason: String = "", options: MigrationOptions = .standard
  ) {
    self.id = id
    self.tabletID = tabletID
    self.source = source
    self.target = target
    self.epoch = epoch
    self.maximumRetries = maximumRetries
    self.reason = reason
    self.options = options
  }
}

/// The file copied by a migration.
package struct MigrationSnapshot: Sendable, Hashable {
  /// The replica of the source that stores it.
  package var nodeID: NodeID
  /// The last index of the source's log that it includes.
  package var shardIndex: UInt64
  package var lengthBytes: UInt64
  /// SHA-256, 32 bytes.
  package var checksum: [UInt8]
  package init(nodeID: NodeID, shardIndex: UInt64, lengthBytes: UInt64, checksum: [UInt8]) {
    self.nodeID = nodeID
    self.shardIndex = shardIndex
    self.lengthBytes = lengthBytes
    self.checksum = checksum
  }
}

/// A change of a tablet's route.
package struct TabletRoute: Sendable, Hashable {
  package var migrationID: MigrationID
  package var tabletID: TabletID
  package var shardID: ShardID
  /// The tablet's new epoch.
  package var epoch: UInt64
  /// The last index of the fenced shard's log that concerns the tablet.
  package var shardIndex: UInt64
  /// Over the rows, equal on both sides; empty: they were not compared.
  package var rowsChecksum: [UInt8]
  /// The index of the target's log from which the source's kept copy follows it; 0: it is not kept.
  package var followFrom: UInt64
  package init(
    migrationID: MigrationID, tabletID: TabletID, shardID: ShardID, epoch: UInt64, shardIndex: UInt64,
    rowsChecksum: [UInt8], followFrom: UInt64 = 0
  ) {
    self.migrationID = migrationID
    self.tabletID = tabletID
    self.shardID = shardID
    self.epoch = epoch
    self.shardIndex = shardIndex
    self.rowsChecksum = rowsChecksum
    self.followFrom = followFrom
  }
}

/// A completed step, or, for `cutWrites`, `cutTarget`, `route` and `finish`, one to take.
package enum MigrationStep: Sendable, Hashable {
  case snapshotTaken(MigrationSnapshot)
  case transferred
  case loaded
  case caughtUp(shardIndex: UInt64)
  case cutWrites
  /// `epoch`: the tablet's expected epoch. `followFrom`: see `TabletRoute`.
  case route(epoch: UInt64, shardIndex: UInt64, rowsChecksum: [UInt8], followFrom: UInt64 = 0)
  /// During a reversal.
  case cutTarget
  case finish
  case sourceDropped
  case rolledBack
}

/// A migration and its state.
package struct Migration: Sendable, Hashable {
  package var plan: MigrationPlan
  package var phase = MigrationPhase.planned
  /// The record with the plan.
  package var startedIndex: UInt64
  /// The record with the last event about it.
  package var changedIndex: UInt64
  /// How often a step has been retried.
  package var attempt: UInt32 = 0
  package var isPaused = false
  /// Why it was paused, retried, failed or reversed.
  package var remark = ""
  package var snapshot: MigrationSnapshot?
  /// nil: its route has not changed, or the source is not kept.
  package var wayBack: MigrationWayBack?
  /// For the current phase; nil: nothing was reported.
  package var progress: MigrationProgress?
  /// nil: it is open.
  package var outcome: MigrationOutcome?
  package init(plan: MigrationPlan, startedIndex: UInt64) {
    self.plan = plan
    self.startedIndex = startedIndex
    changedIndex = startedIndex
  }

  /// The shard that owns the tablet, whose log the other one follows.
  package var origin: ShardID { isBehindRoute ? plan.target : plan.source }
  package var follower: ShardID { isBehindRoute ? plan.source : plan.target }
  private var isBehindRoute: Bool {
    switch phase {
    case .routed, .reversing, .finishing: true
    case .planned, .snapshotTaken, .transferred, .loaded, .caughtUp, .writesCut, .routedBack, .failed: false
    }
  }

  /// The source's copy follows the target.
  package var isFollowedBack: Bool {
    (phase == .routed || phase == .reversing) && wayBack.map { !$0.isLost } == true && outcome == nil
  }

  /// Writes are cut in this attempt.
  package func isCutting(attempt: UInt32) -> Bool {
    (phase == .writesCut || phase == .reversing) && self.attempt == attempt
  }

  /// The phase at which it resumes after an abandoned cut.
  package var resumesAfterCut: MigrationPhase {
    phase == .reversing ? .routed : plan.options.dropsCopy ? .planned : .loaded
  }

  /// Its route has changed, and it waits for an operator to complete or reverse it.
  package var isResting: Bool {
    outcome == nil && phase == .routed && plan.options.keepsSource && wayBack?.isRequested != true
  }

  /// For people.
  package var text: String {
    "migration \(plan.id) of tablet \(plan.tabletID) from shard \(plan.source) to shard \(plan.target), "
      + (plan.options.reshaping.map { "a \($0.text), " } ?? "")
      + (outcome?.text ?? (isPaused ? "\(phase.text), paused" : phase.text))
  }

  /// Progress, with phases weighted by their typical duration; 100: it has ended.
  package var percent: Int {
    guard outcome == nil else { return 100 }
    return switch phase {
    case .planned, .failed: 0
    case .snapshotTaken:
      20 + (progress.map { $0.totalBytes == 0 ? 0 : Int(40 * min(1, Double($0.bytes) / Double($0.totalBytes))) } ?? 0)
    case .transferred: 60
    case .loaded: 70
    case .caughtUp: 90
    case .writesCut: 95
    case .routed, .finishing, .reversing, .routedBack: 99
    }
  }
}

extension MigrationPhase {
  /// The target reads, or may read, the source's log.
  package var needsSource: Bool {
    switch self {
    case .snapshotTaken, .transferred, .loaded, .caughtUp, .writesCut: true
    case .planned, .routed, .finishing, .reversing, .routedBack, .failed: false
    }
  }
}

extension Image {
  /// Whether a shard keeps a tablet that it does not own, for a migration.
  package func isKept(_ tablet: TabletID, on shard: ShardID) -> Bool {
    guard let migration = migrations.open(of: tablet) else { return false }
    switch migration.phase {
    case .planned, .snapshotTaken, .transferred, .loaded, .caughtUp, .writesCut:
      return migration.plan.target == shard && migration.plan.targetTablets.contains(tablet)
    case .routed, .reversing: return migration.plan.source == shard && migration.wayBack != nil
    case .finishing, .routedBack, .failed: return false
    }
  }
}
