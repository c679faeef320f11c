/// A leader's view of one other member.
///
/// Invariants: `matchIndex` < `nextIndex`; `matchIndex` is durable at the member; in `replicating`, entries below
/// `nextIndex` have been sent.
package struct Progress: Sendable, Equatable {
  /// How the leader replicates to the member.
  package enum Mode: Sendable, Equatable {
    /// Sends one message at a time until it knows where the logs match.
    case probing
    /// Sends messages without waiting for answers.
    case replicating
    /// Sends a snapshot.
    case snapshot
  }

  /// The member's id.
  package let id: NodeID
  /// The last entry known to be durable at the member.
  package var matchIndex: UInt64 = 0
  /// The next entry to send.
  package var nextIndex: UInt64
  /// How the leader replicates to the member.
  package var mode = Mode.probing
  /// While probing: a probe is unanswered.
  package var isProbeOut = false
  /// Entries for the member are being read from disk.
  package var isReading = false
  /// Whether the member is believed reachable.
  package var isConnected = true
  /// When the leader last heard from the member, in milliseconds.
  package var lastContactMilliseconds: UInt64
  /// The latest round that the member has confirmed.
  package var confirmedRound: UInt64 = 0
  /// The end of the lease that the member has granted, on the leader's clock.
  package var leaseEnd: UInt64 = 0
  /// The latest round in which the member has agreed to rest.
  var restRound: UInt64 = 0
  /// Since when the member has reached more members than the leader.
  var reachesMoreSince: UInt64?
  /// The commit index that was last sent.
  package var sentCommitIndex: UInt64 = 0
  /// When it was last sent entries up to the end of the log.
  var suppliedMilliseconds: UInt64 = 0
  /// Unacknowledged messages with entries.
  package var inflight = InflightWindow()

  init(id: NodeID, nextIndex: UInt64, nowMilliseconds: UInt64) {
    self.id = id
    self.nextIndex = nextIndex
    lastContactMilliseconds = nowMilliseconds
  }

  /// Returns to probing where the logs match, starting at the given entry.
  mutating func probe(from index: UInt64) {
    mode = .probing
    nextIndex = max(index, matchIndex + 1)
    isProbeOut = false
    isReading = false
    sentCommitIndex = 0
    inflight.removeAll()
  }

  /// Whether a message with entries may be sent now.
  func canSend(_ options: Options) -> Bool {
    guard isConnected, !isReading else { return false }
    switch mode {
    case .probing: return !isProbeOut
    case .replicating:
      return inflight.count < options.maximumInflightAppends && inflight.sizeBytes < options.maximumInflightBytes
    case .snapshot: return false
    }
  }
}

/// Unacknowledged messages with entries, oldest first.
package struct InflightWindow: Sendable, Equatable {
  private struct Item: Sendable, Equatable {
    var lastIndex: UInt64
    var sizeBytes: Int
  }
  private var items: [Item] = []
  /// The total size of their entries, in bytes.
  package private(set) var sizeBytes = 0

  /// The number of unacknowledged messages.
  package var count: Int { items.count }

  mutating func add(lastIndex: UInt64, sizeBytes: Int) {
    items.append(Item(lastIndex: lastIndex, sizeBytes: sizeBytes))
    self.sizeBytes += sizeBytes
  }

  mutating func acknowledge(through index: UInt64) {
    var done = 0
    while done < items.count, items[done].lastIndex <= index {
      sizeBytes -= items[done].sizeBytes
      done += 1
    }
    items.removeFirst(done)
  }

  mutating func removeAll() {
    items.removeAll(keepingCapacity: true)
    sizeBytes = 0
  }
}
