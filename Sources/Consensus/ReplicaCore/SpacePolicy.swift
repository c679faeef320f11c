/// Decides when a replica gives disk space back.
///
/// A busy replica takes a snapshot once its log is as large as its state. That alone would leave a long log after a load, and
/// a large snapshot after a table was dropped.
package struct SpacePolicy: Sendable {
  /// What a replica has on its disk.
  package struct Use: Sendable, Equatable {
    package var stateBytes: Int
    /// Of the entries behind the latest snapshot.
    package var logBytes: Int
    package var snapshotBytes: Int
    /// The size that the state had in the latest snapshot.
    package var snapshotStateBytes: Int

    package init(stateBytes: Int, logBytes: Int, snapshotBytes: Int, snapshotStateBytes: Int) {
      (self.stateBytes, self.logBytes) = (stateBytes, logBytes)
      (self.snapshotBytes, self.snapshotStateBytes) = (snapshotBytes, snapshotStateBytes)
    }

    /// What a new snapshot would save because the state has shrunk.
    fileprivate var outdatedBytes: Int {
      Int(Double(snapshotBytes) * max(0, 1 - Double(stateBytes) / Double(max(1, snapshotStateBytes))))
    }
  }

  package struct Decision: Sendable, Equatable {
    package var takesSnapshot: Bool
    /// The log need not keep entries for followers and readers that are slightly behind.
    package var trimsLog: Bool

    package init(takesSnapshot: Bool, trimsLog: Bool) {
      (self.takesSnapshot, self.trimsLog) = (takesSnapshot, trimsLog)
    }
  }

  /// A replica is at rest if its log has grown by less than `restBytes` in this time.
  private static let restMilliseconds: UInt64 = 30_000
  private static let restBytes = 2 << 20
  /// A snapshot must free at least this, and a quarter of the state's size.
  private static let worthwhileBytes = 32 << 20

  /// When each look of the last `restMilliseconds` was, and the one before, with the size of the log.
  private var looks: [(milliseconds: UInt64, logBytes: Int)] = []

  package init() {}

  /// Call it every few seconds.
  package mutating func look(at use: Use, atMilliseconds now: UInt64) -> Decision {
    // A snapshot has begun the count anew, perhaps in the midst of a load.
    if let last = looks.last, use.logBytes < last.logBytes { looks = [] }
    looks.append((now, use.logBytes))
    while looks.count > 1, looks[1].milliseconds + Self.restMilliseconds <= now { looks.removeFirst() }
    let isAtRest =
      looks[0].milliseconds + Self.restMilliseconds <= now && use.logBytes - looks[0].logBytes < Self.restBytes
    let gainBytes = use.outdatedBytes + (isAtRest ? use.logBytes : 0)
    return Decision(takesSnapshot: gainBytes > max(Self.worthwhileBytes, use.stateBytes / 4), trimsLog: isAtRest)
  }
}
