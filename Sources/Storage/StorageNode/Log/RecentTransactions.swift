import Coordination
import StorageEngine

/// The transactions that committed last, to answer retries with the original result. Part of the replicated state, so
/// every replica has the same. A bounded number is enough: retries come within seconds of an election, during which
/// nothing commits.
package struct RecentTransactions: Equatable, Sendable {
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

  package static let capacity = 8192

  /// A ring buffer; the oldest element is at `first`.
  private var ring: [Transaction] = []
  private var first = 0
  private var places: [TransactionName: Int] = [:]

  package subscript(id: TransactionName) -> Transaction? { places[id].map { ring[$0] } }

  package mutating func append(_ transaction: Transaction) {
    let isFull = ring.count == Self.capacity
    if let place = places.updateValue(isFull ? first : ring.count, forKey: transaction.id) {
      (places[transaction.id], ring[place]) = (place, transaction)
    } else if !isFull {
      ring.append(transaction)
    } else {
      places[ring[first].id] = nil
      ring[first] = transaction
      first = (first + 1) % Self.capacity
    }
  }

  /// All of them, oldest first.
  package var all: [Transaction] { Array(ring[first...] + ring[..<first]) }
}
