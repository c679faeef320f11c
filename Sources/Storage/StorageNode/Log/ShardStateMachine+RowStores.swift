import Coordination
import EventLoop
import Metadata
import StorageEngine

/// What an entry does to the rows of transactions.
package enum EntryRows: Sendable {
  case none
  case commit([TabletChangeset])
  case prepare(GlobalTransactionID, [TabletChangeset])
  /// - Parameter preparedIndex: the entry that has prepared it.
  case finish(GlobalTransactionID, TransactionOutcome, [TabletChangeset], preparedIndex: UInt64)
}

// For a log that keeps a transaction's rows together with its entry, in a `RowStore`.
extension ShardStateMachine {
  /// Call it before the entry is applied. Only a leader's own proposals commit or prepare rows here.
  package func rows(of payload: [UInt8]) -> EntryRows {
    guard let origin = try? ShardEntry.origin(of: payload) else { return .none }
    if origin.nodeID == nodeID, origin.life == life, let body = held[origin.sequence]?.body {
      return body.preparation.map { .prepare($0.id, body.changesets) } ?? .commit(body.changesets)
    }
    guard payload.count < ShardEntry.finishBytes,
      case .finish(let id, let outcome, _)? = try? ShardEntry(encoded: payload).kind, let prepared = state.prepared[id]
    else { return .none }
    return .finish(id, outcome, prepared.changesets, preparedIndex: prepared.index)
  }

  package var preparedIDs: Set<GlobalTransactionID> { Set(state.prepared.keys) }

  /// The first entry that an open transaction still needs.
  package var firstNeededIndex: UInt64 {
    let starts = state.prepared.values.map(\.index) + [partsSince].compactMap(\.self)
    return starts.reduce(appliedIndex + 1, min)
  }
}

extension ShardEntry {
  /// No entry that finishes a prepared transaction is longer.
  static let finishBytes = 256
}

extension TabletChange {
  package func encoded() throws -> [UInt8] { try TabletChangeCoding.message(self).serializedBytes() }

  package init(encoded bytes: [UInt8]) throws { self = try TabletChangeCoding.change(.init(serializedBytes: bytes)) }
}
