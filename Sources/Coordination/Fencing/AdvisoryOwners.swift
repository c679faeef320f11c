import Metadata

/// The sessions that hold or want advisory locks at a shard's leader. The locks themselves are in its `LockTable`.
///
/// They are not logged. So a new leader grants nothing until it has the holders of every epoch that is not retired, and no
/// timeout frees a lock.
package struct AdvisoryOwners: Sendable {
  package enum Admission: Sendable {
    case admitted
    /// The leader does not know the holders yet.
    case unrestored
    /// A later request of the owner has arrived first.
    case overtaken
  }

  package private(set) var isRestored = false
  private var owners: [TransactionName: (epoch: UInt64, sequence: UInt64)] = [:]
  private let mutants: FencingMutants

  /// Each leadership has its own.
  package init(mutants: FencingMutants = []) { self.mutants = mutants }

  /// The shard that keeps all advisory locks.
  package static func home(in image: Image) -> ShardID? {
    image.shards.values.filter { !$0.replicas.isEmpty }.map(\.id).min()
  }

  package var all: [TransactionName] { owners.keys.sorted() }

  package func owners(of epoch: UInt64) -> [TransactionName] { all.filter { owners[$0]?.epoch == epoch } }

  /// Call it once the holders have their locks.
  package mutating func restore(_ holders: [AdvisoryHolder]) {
    for holder in holders { owners[holder.owner] = (holder.epoch, holder.sequence) }
    isRestored = true
  }

  package mutating func admit(_ owner: TransactionName, epoch: UInt64, sequence: UInt64) -> Admission {
    guard isRestored || mutants.contains(.grantsUnrestored) else { return .unrestored }
    guard sequence >= owners[owner]?.sequence ?? 0 || mutants.contains(.obeysOvertakenRelease) else {
      return .overtaken
    }
    owners[owner] = (epoch, sequence)
    return .admitted
  }

  /// The owner has released all its locks, and its name is not used again.
  package mutating func remove(_ owner: TransactionName) { owners[owner] = nil }

  /// Removes and returns the owners whose locks are free now.
  package mutating func removeRetired(_ roster: EpochRoster) -> [TransactionName] {
    let isFree = mutants.contains(.freesAdvisoryLocksWhenFenced) ? roster.hasEnded : roster.isRetired
    let retired = owners.filter { isFree($0.value.epoch) }.keys.sorted()
    for owner in retired { remove(owner) }
    return retired
  }
}
