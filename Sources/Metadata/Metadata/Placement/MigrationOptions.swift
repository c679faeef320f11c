/// The options of a move, recorded with its plan, so that every manager applies the same ones.
package struct MigrationOptions: Sendable, Hashable {
  /// After routing, the source's copy follows the target until an operator completes or reverses the move.
  package var keepsSource = false
  /// The source keeps its rows, and the target gets a further copy of a mirror table.
  package var addsCopy = false
  /// The source's copy of a mirror table is dropped; the target keeps its own.
  package var dropsCopy = false
  /// The rows of both sides are compared before routing.
  package var isVerified = true
  /// Writes are not cut while the target lags by more than this.
  package var maximumLagMilliseconds: UInt32 = 3000
  /// The limit for copying rows, in bytes per second; it is slower while statements need the nodes; 0: no limit.
  package var bytesPerSecond: UInt64 = 48 << 20
  /// Set for a split or merge. The migration's tablet is the first of its sources.
  package var reshaping: Reshaping?
  /// The manager has planned it by itself.
  package var isAutomatic = false
  package init() {}

  package static let standard = MigrationOptions()

  /// Whether it fails if a statement changes its table, so that no statement has to wait for it or is refused.
  package var givesWay: Bool { isAutomatic || reshaping != nil }

  /// Whether copying slows down for statements, in addition to the limit; without a limit it never does.
  package var isThrottled: Bool { bytesPerSecond > 0 }
}

/// The possible reversal of a migration whose route has changed and whose source is kept.
package struct MigrationWayBack: Sendable, Hashable {
  /// An index of the target's log: the source's copy, from the time of the cut, includes everything before it.
  package var shardIndex: UInt64
  /// The target's log is needed from here on: the source has the rest.
  package var neededFrom: UInt64
  /// The source's copy can no longer follow.
  package var isLost = false
  /// An operator wants the tablet back.
  package var isRequested = false
  /// The migration's attempt at the time of the request.
  package var requestedAttempt: UInt32 = 0
  package init(shardIndex: UInt64) {
    self.shardIndex = shardIndex
    neededFrom = shardIndex
  }

  /// For people.
  package var text: String { isLost ? "lost" : isRequested ? "requested" : "open" }
}

/// The progress of a long step, as reported by a manager.
package struct MigrationProgress: Sendable, Hashable {
  /// The bytes of rows processed, and in total; 0 if that is not known.
  package var bytes: UInt64
  package var totalBytes: UInt64
  package var rows: UInt64
  package var bytesPerSecond: UInt64
  /// The duration of the last catch-up; nil: there was none yet.
  package var lagMilliseconds: UInt64?
  /// The index of the followed log before which it is no longer needed. 0: not known.
  package var shardIndex: UInt64
  package init(
    bytes: UInt64 = 0, totalBytes: UInt64 = 0, rows: UInt64 = 0, bytesPerSecond: UInt64 = 0,
    lagMilliseconds: UInt64? = nil, shardIndex: UInt64 = 0
  ) {
    self.bytes = bytes
    self.totalBytes = totalBytes
    self.rows = rows
    self.bytesPerSecond = bytesPerSecond
    self.lagMilliseconds = lagMilliseconds
    self.shardIndex = shardIndex
  }

  /// The remaining time at this speed; nil: not known.
  package var secondsLeft: UInt64? {
    guard bytesPerSecond > 0, totalBytes > bytes else { return nil }
    return (totalBytes - bytes) / bytesPerSecond + 1
  }
}
