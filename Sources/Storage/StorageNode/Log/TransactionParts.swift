import StorageEngine

/// Collects the pieces of transactions that do not fit into one log entry. Part of the replicated state: what is kept
/// and dropped depends on the entries alone.
///
/// The pieces of a transaction come in order, from one leader in one term. Once an entry of a later term arrives, they
/// will never be completed, because their leader has lost the leadership and rolled the transaction back.
package struct TransactionParts: Equatable, Sendable {
  /// The proposer and its number for the transaction.
  struct Key: Hashable, Sendable {
    var nodeID: UInt64
    var life: UInt64
    var transaction: UInt64
  }
  struct Pending: Equatable, Sendable {
    var term: UInt64
    var count: Int
    /// The pieces, joined.
    var bytes: LargeBytes
  }

  /// The length of every piece but the last.
  static let pieceBytes = 256 << 10

  private(set) var pending: [Key: Pending] = [:]

  package var isEmpty: Bool { pending.isEmpty }

  /// Drops pieces of earlier terms. Call it for each entry.
  mutating func enter(term: UInt64) {
    guard !pending.isEmpty else { return }
    pending = pending.filter { $0.value.term >= term }
  }

  /// Adds a piece. If it does not follow the previous one, drops the transaction.
  mutating func add(_ piece: LargeBytes, number: UInt32, to key: Key, term: UInt64) {
    if number == 0 {
      pending[key] = Pending(term: term, count: 1, bytes: piece)
    } else if pending[key]?.count == Int(number) {
      pending[key]!.count += 1
      pending[key]!.bytes.append(piece)
    } else {
      pending[key] = nil
    }
  }

  /// Adds the last piece and removes and returns all pieces; nil if one is missing.
  mutating func complete(_ piece: [UInt8], number: UInt32, of key: Key) -> LargeBytes? {
    guard var before = pending.removeValue(forKey: key), before.count == Int(number) else { return nil }
    before.bytes.append(LargeBytes(piece))
    return before.bytes
  }

  /// Whether `spill` has something to do.
  func needsSpill(_ store: SpillStore) -> Bool {
    pending.values.contains { $0.bytes.memoryBytes > store.thresholdBytes }
  }

  /// Moves the pieces of large transactions to the disk. They stay in memory if it is full. Blocks.
  mutating func spill(to store: SpillStore) {
    for (key, parts) in pending where parts.bytes.memoryBytes > store.thresholdBytes {
      pending[key]!.bytes = (try? parts.bytes.spilled(to: store)) ?? parts.bytes
    }
  }

  @discardableResult
  mutating func abandon(_ key: Key) -> LargeBytes? { pending.removeValue(forKey: key)?.bytes }

  /// Adds pieces from a decoded state.
  mutating func restore(_ key: Key, _ parts: Pending) { pending[key] = parts }

  /// All of them, sorted by key.
  var all: [(key: Key, parts: Pending)] {
    pending.sorted {
      ($0.key.nodeID, $0.key.life, $0.key.transaction) < ($1.key.nodeID, $1.key.life, $1.key.transaction)
    }
    .map { ($0.key, $0.value) }
  }
}
