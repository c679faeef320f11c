import Coordination
import EventLoop
import Metadata
import Replica
import StorageEngine

// Proposes transactions to the shard's Raft group. A large transaction becomes several entries, so that no message and
// no turn of the loop takes long enough to delay the leader's heartbeats.
extension StorageService {
  /// How long a part is proposed again while the replica is overloaded.
  private static let partPatienceMilliseconds = 30_000

  static let tidyMilliseconds = 5000

  /// Replicas learn only from the next entry that they can drop commits or parts. An idle shard logs an empty one.
  func tidyFollowers() {
    guard machine.isLeader, machine.keepsTooMuch else { return }
    abandon(machine.newPartsNumber(), machine.leadership)
  }

  /// Proposes the changes of an open transaction. Returns the entry's index once it is applied here.
  func propose(_ id: TransactionName, _ body: ShardEntry.Body) async throws(ReplicaError) -> UInt64 {
    try await withUnsafeContinuation { continuation in propose(id, body) { continuation.resume(returning: $0) } }.get()
  }

  /// The same without a task, unless it fails or is large. It calls back later, perhaps from within the replica.
  func propose(
    _ id: TransactionName, _ body: ShardEntry.Body, then: @escaping @LoopActor (Result<UInt64, ReplicaError>) -> Void
  ) {
    func refuse(_ error: ReplicaError) {
      LoopActor.start { [self] in
        await engine.rollback(id)
        then(.failure(error))
      }
    }
    do { try prepared.proposeShown() } catch { return refuse(error) }
    guard !body.changesets.needsParts else {
      LoopActor.start { [self, body, leadership = machine.leadership] in
        do throws(ReplicaError) { then(.success(try await proposeInParts(id, body, in: leadership))) } catch {
          then(.failure(error))
        }
      }
      return
    }
    let (stamped, timestamp) = clock.begin(body)
    do {
      let (payload, sequence) = try machine.hold(id, stamped)
      epochs.propose(payload, of: stamped.members) { [self] result in
        guard case .failure(let error) = result else {
          clock.end(timestamp)
          return then(result)
        }
        LoopActor.start { [self] in
          await failed(error, sequence, id)
          clock.end(timestamp)
          then(result)
        }
      }
    } catch {
      clock.end(timestamp)
      refuse(.failed("\(error)"))
    }
  }

  /// Cleans up after a failed proposal, whose entry may or may not be in the log.
  private func failed(_ error: ReplicaError, _ sequence: UInt64, _ id: TransactionName) async {
    switch error {
    case .lostLeadership, .stopped, .failed:
      // The entry may be in the log. The engine rolls back all open transactions when the leadership ends.
      break
    default:
      machine.forget(sequence)
      await engine.rollback(id)
    }
  }

  // MARK: In parts

  private func proposeInParts(_ id: TransactionName, _ body: ShardEntry.Body, in leadership: UInt64)
    async throws(ReplicaError) -> UInt64
  {
    let number = machine.newPartsNumber()
    let last: (payload: [UInt8], sequence: UInt64)
    var timestamp: Timestamp?
    defer { clock.end(timestamp) }
    do {
      let pieces = try await machine.pieces(body)
      let key = TransactionParts.Key(nodeID: machine.nodeID, life: machine.life, transaction: number)
      machine.proposedPieces[key] = pieces
      defer { machine.proposedPieces[key] = nil }
      let parts = PartsUnderWay()
      for (place, piece) in pieces.dropLast().enumerated() {
        try await parts.makeRoom()
        try await beginProposing(
          machine.part(await machine.read(piece), number: place, of: number), parts, in: leadership)
      }
      let piece = try await machine.read(pieces[pieces.count - 1])
      try await parts.settle()
      guard isLeading(leadership) else { throw ReplicaError.lostLeadership }
      let stamped = clock.begin(body)
      timestamp = stamped.timestamp
      last = try machine.holdLast(piece, number: pieces.count - 1, of: number, id, stamped.body)
    } catch {
      await engine.rollback(id)
      abandon(number, leadership)
      throw error as? ReplicaError ?? .failed("\(error)")
    }
    do throws(ReplicaError) {
      let index = try await proposePart(last.payload, of: body.members, in: leadership)
      if index > 0 { return index }
    } catch {
      await failed(error, last.sequence, id)
      abandon(number, leadership)
      throw error
    }
    // Another replica has led meanwhile, and every replica has dropped the parts.
    await engine.rollback(id)
    throw .lostLeadership
  }

  /// Whether this node has led without interruption since that leadership began.
  func isLeading(_ leadership: UInt64) -> Bool { machine.isLeader && machine.leadership == leadership }

  /// Proposes a part without waiting for its commit. Waits only while the replica is overloaded.
  private func beginProposing(
    _ payload: [UInt8], _ parts: PartsUnderWay, in leadership: UInt64
  ) async throws(ReplicaError) {
    let deadline = Loop.now + UInt64(Self.partPatienceMilliseconds) * 1_000_000
    while true {
      guard isLeading(leadership) else { throw .lostLeadership }
      var isProposed = false
      var refusal: ReplicaError?
      replica.propose(payload, onAppended: { _ in isProposed = true }) { result in
        var failure: ReplicaError?
        if case .failure(let error) = result { failure = error }
        // The replica refuses a proposal synchronously.
        if isProposed { parts.ended(failure) } else { refusal = failure }
      }
      guard let refusal else { return parts.began() }
      guard case .overloaded = refusal, Loop.now < deadline else { throw refusal }
      try? await loopSleep(milliseconds: 20)
    }
  }

  /// Proposes a part and waits for its commit. Tries again while the replica is overloaded.
  private func proposePart(_ payload: [UInt8], of members: [ShardEntry.Member] = [], in leadership: UInt64)
    async throws(ReplicaError) -> UInt64
  {
    let deadline = Loop.now + UInt64(Self.partPatienceMilliseconds) * 1_000_000
    while true {
      guard isLeading(leadership) else { throw .lostLeadership }
      do throws(ReplicaError) {
        return try await epochs.propose(payload, of: members)
      } catch {
        guard case .overloaded = error, Loop.now < deadline else { throw error }
        try? await loopSleep(milliseconds: 20)
      }
    }
  }

  /// Drops the parts on all replicas. If the leadership is lost, the next leader's first entry does that.
  func abandon(_ number: UInt64, _ leadership: UInt64) {
    Task {
      guard let payload = try? machine.abandon(number) else { return }
      _ = try? await proposePart(payload, in: leadership)
    }
  }
}

/// Counts the parts of a transaction that are being committed. Several at a time, so that the transaction does not wait
/// for the disks once per part.
@LoopActor
private final class PartsUnderWay {
  /// Together a megabyte, so that entries of others get in between.
  private static let maximum = 4

  private var count = 0
  private var failure: ReplicaError?
  private var waiter: UnsafeContinuation<Void, Never>?

  func began() { count += 1 }

  func ended(_ error: ReplicaError?) {
    count -= 1
    failure = failure ?? error
    waiter?.resume()
    waiter = nil
  }

  /// Waits until another part may be proposed. Throws if one of them has failed.
  func makeRoom() async throws(ReplicaError) { try await wait(until: Self.maximum - 1) }

  /// Waits until all are committed.
  func settle() async throws(ReplicaError) { try await wait(until: 0) }

  private func wait(until bound: Int) async throws(ReplicaError) {
    while count > bound, failure == nil { await withUnsafeContinuation { waiter = $0 } }
    if let failure { throw failure }
  }
}
