import EventLoop

/// A committed entry for the state machine to apply.
package struct CommittedEntry: Sendable, Equatable {
  /// Position in the log. Indexes rise, but with gaps: consensus keeps its own entries to itself.
  package var index: UInt64
  /// Term of the leader that made the entry.
  package var term: UInt64
  /// The proposed bytes.
  package var payload: [UInt8]

  /// Makes an entry.
  package init(index: UInt64, term: UInt64, payload: [UInt8]) {
    self.index = index
    self.term = term
    self.payload = payload
  }
}

/// What a group replicates: a deterministic function of the committed entries. A replica calls it on the loop, one
/// `apply` or `restoreSnapshot` at a time; `writeSnapshot` may run concurrently with `apply`.
///
/// An error thrown by `apply` or `restoreSnapshot` ends the replica: a state that lacks an entry must not continue.
@LoopActor
package protocol StateMachine: AnyObject {
  /// Applies entries in order. Returns one number for each; it completes the proposal on the replica that proposed it.
  func apply(_ entries: [CommittedEntry]) async throws -> [UInt64]
  /// The same without a task. nil: it must wait, and the next call is `apply` with the same entries.
  func applyAtOnce(_ entries: [CommittedEntry]) -> [UInt64]?
  /// Calls back once an applied entry has taken effect, which completes its proposal, or with an error if it never
  /// will. A slow entry may take effect after `apply` has returned, so that later ones need not wait.
  func whenEffective(_ index: UInt64, _ then: @escaping @LoopActor (ReplicaError?) -> Void)
  /// The last entry in the durable state at start, 0 for none: the replica replays what follows.
  var appliedIndex: UInt64 { get }
  /// The first entry that must stay in the log for an operation under way; nil if none.
  var heldIndex: UInt64? { get }
  /// What such operations write into the log themselves. It does not count against `ReplicaConfiguration.heldBytes`.
  var expectedBytes: Int { get }
  /// Writes the state into a new file at the path; must not block the loop. Returns the last entry that it contains.
  func writeSnapshot(to path: String) async throws -> UInt64
  /// The size of the state in a snapshot's file, if that is compressed.
  func stateBytes(inSnapshot path: String) async -> Int?
  /// Replaces the state with that of the file, which contains entries up to the index.
  func restoreSnapshot(from path: String, index: UInt64) async throws
  /// Called at each change of this replica's leadership. With `isLeader`, all entries before the term are applied.
  func leadershipChanged(isLeader: Bool, term: UInt64)
}

extension StateMachine {
  package func applyAtOnce(_ entries: [CommittedEntry]) -> [UInt64]? { nil }
  package var heldIndex: UInt64? { nil }
  package var expectedBytes: Int { 0 }
  package func stateBytes(inSnapshot path: String) async -> Int? { nil }
  package func whenEffective(_ index: UInt64, _ then: @escaping @LoopActor (ReplicaError?) -> Void) { then(nil) }
}
