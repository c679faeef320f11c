/// A session's advisory locks, as it reports them for a new leader.
package struct AdvisoryHolder: Sendable, Equatable {
  package var owner: TransactionName
  package var epoch: UInt64
  /// Of its last request.
  package var sequence: UInt64
  package var locks: [AdvisoryHolds.Lock]

  package init(owner: TransactionName, epoch: UInt64, sequence: UInt64, locks: [AdvisoryHolds.Lock]) {
    (self.owner, self.epoch, self.sequence, self.locks) = (owner, epoch, sequence, locks)
  }
}

/// The advisory locks that a session holds (PostgreSQL 15 manual, section 13.3.5), and those that the shard still has to release.
package struct AdvisoryHolds: Sendable {
  package struct Lock: Hashable, Sendable {
    package var name: [UInt8]
    package var isShared: Bool

    package init(name: [UInt8], isShared: Bool) { (self.name, self.isShared) = (name, isShared) }
  }

  /// How often the session has a lock, and whether its transaction has it too.
  private struct Uses {
    var ofSession = 0
    var isOfTransaction = false
    var isNone: Bool { ofSession == 0 && !isOfTransaction }
  }

  /// A lock without uses stays until `dropUnused`.
  private var held: [Lock: Uses] = [:]
  /// Names that the shard may have granted, and the session does not hold.
  private var unwanted: Set<[UInt8]> = []
  private var sequence: UInt64 = 0
  /// The last request before the last report.
  private var reportedSequence: UInt64 = 0
  private let mutants: FencingMutants

  package init(mutants: FencingMutants = []) { self.mutants = mutants }

  package var isEmpty: Bool { held.isEmpty }
  package var outlastsTransaction: Bool { held.values.contains { $0.ofSession > 0 } }

  package var hasUnused: Bool { !unwanted.isEmpty || held.values.contains(where: \.isNone) }

  /// Whether it holds the lock, or a stronger one.
  package func covers(_ lock: Lock) -> Bool { held[lock] != nil || held[Lock(name: lock.name, isShared: false)] != nil }

  package var locks: [Lock] {
    held.keys.sorted { $0.name == $1.name ? $0.isShared && !$1.isShared : $0.name.lexicographicallyPrecedes($1.name) }
  }

  // MARK: Taking

  /// Returns the sequence number for a request to the shard. There is one request at a time.
  ///
  /// - Parameter lock: the lock that it asks for; nil for a release.
  package mutating func beginRequest(for lock: Lock?) -> UInt64 {
    if let lock { unwanted.insert(lock.name) }
    sequence += 1
    return sequence
  }

  /// The shard has granted the last request. False: a report has left the lock out meanwhile, so the session must ask again.
  package mutating func granted(_ lock: Lock, isOfTransaction: Bool) -> Bool {
    guard sequence > reportedSequence || mutants.contains(.believesLateGrant) else { return false }
    unwanted.remove(lock.name)
    if isOfTransaction {
      held[lock, default: Uses()].isOfTransaction = true
    } else {
      held[lock, default: Uses()].ofSession += 1
    }
    return true
  }

  package mutating func report(owner: TransactionName, epoch: UInt64) -> AdvisoryHolder {
    reportedSequence = sequence
    return AdvisoryHolder(owner: owner, epoch: epoch, sequence: sequence, locks: locks)
  }

  // MARK: Releasing

  /// False if the session does not hold the lock.
  package mutating func unlock(_ lock: Lock) -> Bool {
    guard held[lock]?.ofSession ?? 0 > 0 else { return false }
    held[lock]?.ofSession -= 1
    return true
  }

  package mutating func unlockAll() { held = held.mapValues { Uses(isOfTransaction: $0.isOfTransaction) } }

  package mutating func rolledBack(_ lock: Lock) { held[lock]?.isOfTransaction = false }

  package mutating func transactionEnded() { held = held.mapValues { Uses(ofSession: $0.ofSession) } }

  /// Gives up the locks without uses, and returns the names for the shard to release. Call it only while none of the session's
  /// commits is in doubt. A name that is held in both modes stays exclusive until both are released.
  package mutating func dropUnused() -> [[UInt8]] {
    for lock in held.filter(\.value.isNone).keys {
      held[lock] = nil
      unwanted.insert(lock.name)
    }
    unwanted = unwanted.filter { [held] in
      held[Lock(name: $0, isShared: true)] == nil && held[Lock(name: $0, isShared: false)] == nil
    }
    return unwanted.sorted { $0.lexicographicallyPrecedes($1) }
  }

  /// The shard does not hold these names for the session.
  package mutating func released(_ names: [[UInt8]]) { unwanted.subtract(names) }
}
