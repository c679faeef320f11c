import Coordination
import Metadata

/// The sessions of other loops in a loop's `TableLockQueue`. Their messages may come twice or late. A guest loses its locks only
/// by its own word, or when its epoch is retired.
package struct GuestList<Owner: Hashable & Sendable>: Sendable {
  private struct Guest {
    var epoch: UInt64
    var sequence: UInt64
  }

  /// A guest that has released its locks stays until its loop's next list, so that overtaken messages are recognized.
  private var guests: [Owner: Guest] = [:]
  /// For each epoch, the sequence of its last list.
  private var listed: [UInt64: UInt64] = [:]
  private let mutants: FencingMutants

  package init(mutants: FencingMutants = []) { self.mutants = mutants }

  /// The epochs that have guests here.
  package var epochs: Set<UInt64> { Set(guests.values.map { $0.epoch }) }

  /// Whether the message is the newest about its session. Sequences rise over all sessions of a loop.
  package mutating func accept(_ owner: Owner, epoch: UInt64, sequence: UInt64) -> Bool {
    // A session that has moved to a new epoch must not release the locks of its fenced one.
    guard guests[owner]?.epoch ?? epoch == epoch else { return false }
    guard sequence > max(guests[owner]?.sequence ?? 0, listed[epoch] ?? 0) || mutants.contains(.obeysOvertakenRelease)
    else { return false }
    guests[owner] = Guest(epoch: epoch, sequence: sequence)
    return true
  }

  /// Call it after `accept` for each session of a complete list, all with this sequence. Returns the guests that hold nothing.
  package mutating func endList(of epoch: UInt64, sequence: UInt64) -> [Owner] {
    listed[epoch] = max(sequence, listed[epoch] ?? 0)
    return remove { $0.epoch == epoch && $0.sequence < sequence }
  }

  /// Returns the guests whose locks are free now.
  package mutating func removeRetired(_ table: EpochTable) -> [Owner] {
    let ended: [EpochTable.State] = mutants.contains(.freesTableLocksWhenFenced) ? [.fenced, .retired] : [.retired]
    listed = listed.filter { table.state(of: $0.key) != .retired }
    return remove { ended.contains(table.state(of: $0.epoch)) }
  }

  /// The fenced epochs that, as this loop knows, can begin no commit under a strong lock.
  ///
  /// - Parameters:
  ///   - isServing: every strong lock has then needed this loop's grant.
  ///   - hasEnded: whether the epoch's sessions are known to be gone.
  package func harmless(in table: EpochTable, isServing: Bool, hasEnded: (LoopEpoch) -> Bool) -> [UInt64] {
    table.unretired.filter {
      table.fences[$0.number] != nil && (isServing && !epochs.contains($0.number) || hasEnded($0))
    }.map(\.number)
  }

  /// The epochs whose retirement a joining loop has to await, because it cannot learn their locks. Later epochs ask it for theirs.
  package func awaited(in table: EpochTable, by joining: UInt64, known: [UInt64]) -> [UInt64] {
    guard !mutants.contains(.joinsWithoutFencedLocks) else { return [] }
    return table.unretired.map(\.number).filter { $0 < joining && table.fences[$0] != nil && !known.contains($0) }
  }

  private mutating func remove(where isMeant: (Guest) -> Bool) -> [Owner] {
    let meant = guests.filter { isMeant($0.value) }
      .sorted { ($0.value.epoch, $0.value.sequence) < ($1.value.epoch, $1.value.sequence) }.map(\.key)
    for owner in meant { guests[owner] = nil }
    return meant
  }
}
