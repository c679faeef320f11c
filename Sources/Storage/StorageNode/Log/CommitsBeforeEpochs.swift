import Coordination
import StorageEngine

/// The last commits of compute nodes below feature level 29, which repeat a request by its name and acknowledge nothing. Part of
/// the replicated state. Commits with a ticket are in `CommitOutcomes` instead.
package struct CommitsBeforeEpochs: Equatable, Sendable {
  package struct Transaction: Equatable, Sendable {
    var id: TransactionName
    /// Index of its entry in the shard's log.
    package var index: UInt64
    /// Rows changed by each fragment, if the fragments and the commit were one request.
    package var affected: [UInt64]

    package init(id: TransactionName, index: UInt64, affected: [UInt64]) {
      self.id = id
      self.index = index
      self.affected = affected
    }
  }

  package static let keptCount = 8192

  /// A ring buffer; the oldest element is at `first`.
  private var ring: [Transaction] = []
  private var first = 0
  private var places: [TransactionName: Int] = [:]

  package subscript(id: TransactionName) -> Transaction? { places[id].map { ring[$0] } }

  package mutating func append(_ transaction: Transaction) {
    let isFull = ring.count == Self.keptCount
    if let place = places.updateValue(isFull ? first : ring.count, forKey: transaction.id) {
      (places[transaction.id], ring[place]) = (place, transaction)
    } else if !isFull {
      ring.append(transaction)
    } else {
      places[ring[first].id] = nil
      ring[first] = transaction
      first = (first + 1) % Self.keptCount
    }
  }

  /// All of them, oldest first.
  package var all: [Transaction] { Array(ring[first...] + ring[..<first]) }
}
