import EventLoop
import Raft
import ReplicaCore
import SegmentedLog

/// Waits for a proposal's output. A bare closure would be boxed on its way into a generic container, and again on its way out.
struct Proposer {
  let complete: @LoopActor (Result<UInt64, ReplicaError>) -> Void
}

/// Proposals, reads, and access to the log.
extension Replica {
  /// Proposes an entry. `onAppended` receives its index at once, in the order of all proposals; `then` receives its
  /// output once it is committed and applied here, or the error. Only the leader accepts proposals.
  package func propose(
    _ payload: [UInt8], onAppended: @LoopActor (UInt64) -> Void = { _ in },
    then: @escaping @LoopActor (Result<UInt64, ReplicaError>) -> Void
  ) {
    guard log != nil else { return then(.failure(endedError)) }
    guard payload.count <= configuration.maximumEntryBytes else {
      return then(.failure(.tooLarge(sizeBytes: payload.count, limitBytes: configuration.maximumEntryBytes)))
    }
    let token = proposals.add(Proposer(complete: then))
    do throws(Refusal) {
      let index = try core.propose(payload, token: token, atMilliseconds: now)
      registerForEndOfTurn()
      statistics.proposals &+= 1
      onAppended(index)
    } catch {
      proposals.take(token).complete(.failure(self.error(of: error)))
    }
  }

  /// Proposes an entry; returns its output once it is committed and applied here.
  package func propose(_ payload: [UInt8]) async throws(ReplicaError) -> UInt64 {
    let result: Result<UInt64, ReplicaError> = await withUnsafeContinuation { continuation in
      propose(payload) { continuation.resume(returning: $0) }
    }
    return try result.get()
  }

  /// Whether a read that begins now may be served at once: this replica leads by a lease and has applied all that is
  /// committed. Otherwise `readIndex` says when it may.
  package func mayRead() -> Bool {
    guard log != nil, core.mayRead(atMilliseconds: now) else { return false }
    if core.needsEndOfTurn { registerForEndOfTurn() }
    return true
  }

  /// Returns once this replica has applied all that was committed anywhere in the group at the time of the call, which
  /// makes a read linearizable. Works on followers too; without a leader it waits for one, up to the configured time.
  package func readIndex() async throws(ReplicaError) {
    if mayRead() { return }
    let error: ReplicaError? = await withCheckedContinuation { continuation in
      readIndex { continuation.resume(returning: $0) }
    }
    if let error { throw error }
  }

  /// The same with a callback, which receives nil or the error.
  package func readIndex(then: @escaping @LoopActor (ReplicaError?) -> Void) {
    guard log != nil else { return then(endedError) }
    handle(
      .read(waiters.add(then), deadlineMilliseconds: now + UInt64(configuration.readTimeoutMilliseconds)))
  }

  /// Applied entries from an index on, about as many as fit the limit; empty if there are none. Throws `compacted` if
  /// the first one is only in the snapshot.
  /// - Parameter readsArchive: whether to read entries that the log has dropped from its archive, as far as it reaches.
  package func entries(
    from index: UInt64, limitBytes: Int, readsArchive: Bool = false
  ) async throws(ReplicaError) -> [CommittedEntry] {
    var next = max(1, index)
    while next <= core.appliedIndex {
      guard let log else { throw endedError }
      let last = core.appliedIndex
      let entries: [Entry]
      do throws(LogStoreError) {
        let isArchived = readsArchive && next <= log.base.base.index
        entries =
          isArchived
          ? try await log.readArchived(from: next, through: last, limitBytes: limitBytes)
          : try await log.readEntries(from: next, through: last, limitBytes: limitBytes)
      } catch {
        switch error {
        case .compacted(let first): throw .compacted(firstIndex: first)
        case .closed: throw .stopped
        case .corrupt where next > log.base.base.index:
          // Fail now: the next start repairs the log with the other members' help; continuing would only hit it again.
          fail(error.description)
          throw .failed(error.description)
        default: throw .failed(error.description)
        }
      }
      let commands = entries.filter { $0.kind == .command }
      if !commands.isEmpty {
        return commands.map { CommittedEntry(index: $0.index, term: $0.term, payload: $0.payload) }
      }
      next = entries[entries.count - 1].index + 1
    }
    return []
  }

  /// Whether it has started and not ended.
  package var isRunning: Bool { log != nil }

  /// The first entry from which `entries` can return all, including archived ones.
  package func historyFirstIndex() throws(ReplicaError) -> UInt64 {
    guard let log else { throw endedError }
    return log.historyFirstIndex
  }

  var endedError: ReplicaError {
    if case .ended(let error) = state { return error }
    return .stopped
  }

  func error(of refusal: Refusal) -> ReplicaError {
    switch refusal {
    // During a transfer nobody leads; soon another member will.
    case .notLeader, .transferring: return notLeader
    case .overloaded: return .overloaded
    case .diskFull: return .diskFull(configuration.dataDirectory)
    case .membershipChangePending, .notCaughtUp, .membership: return .refused(refusal)
    }
  }

  func error(of failure: ReplicaCore.Failure) -> ReplicaError {
    switch failure {
    case .lostLeadership: return .lostLeadership
    case .overloaded: return .overloaded
    case .timedOut: return .timedOut
    case .stopped: return endedError
    }
  }
}
