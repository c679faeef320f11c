import EventLoop
import Metadata
import Replica

/// Proposes the entries of an arrival in order, several at a time.
@LoopActor
final class ArrivalDesk {
  let migration: Migration
  private let machine: ShardStateMachine
  private let replica: any ShardLog
  private let leadership: UInt64
  /// Slows the copy down in favour of statements.
  let isPaced: Bool
  private var underWay = 0
  private var failure: MoveFailure?
  private var waiters: [UnsafeContinuation<Void, Never>] = []

  /// - Parameter isPaced: whether to slow down in favour of statements. Later changes are not slowed down, since the
  ///   copy would fall behind.
  init(
    _ migration: Migration, _ machine: ShardStateMachine, _ replica: any ShardLog, isPaced: Bool = false
  ) {
    self.migration = migration
    self.machine = machine
    self.replica = replica
    leadership = machine.leadership
    self.isPaced = isPaced
  }

  /// Waits until another entry may be proposed.
  func propose(_ step: ArrivalEntry.Step) async throws {
    let payload = try entry(step)
    guard payload.count > MoveLimits.largeBytes, machine.featureLevel() >= FeatureLevel.durableTablets else {
      return try await propose(payload)
    }
    let number = machine.newPartsNumber()
    do {
      for (place, start) in stride(from: 0, to: payload.count, by: TransactionParts.pieceBytes).enumerated() {
        let piece = Array(payload[start...].prefix(TransactionParts.pieceBytes))
        try await propose(machine.part(piece, number: place, of: number))
      }
      try await propose(entry(.inParts(number)))
    } catch {
      // Parts that are left would hold up checkpoints until the next election.
      replica.propose(try machine.abandon(number), onAppended: { _ in }) { _ in }
      throw error
    }
  }

  private func entry(_ step: ArrivalEntry.Step) throws -> [UInt8] {
    try machine.arrivalEntry(migration.arrivingTablet, ArrivalEntry(migrationID: migration.plan.id, step: step))
  }

  private func propose(_ payload: [UInt8]) async throws {
    while underWay >= (isPaced ? MoveLimits.pacedEntriesInFlight : MoveLimits.entriesInFlight), failure == nil {
      await withUnsafeContinuation { waiters.append($0) }
    }
    while true {
      if let failure { throw failure }
      guard machine.isLeader, machine.leadership == leadership else {
        throw MoveFailure(.notLeader, "the shard changed its leader")
      }
      var refusal: ReplicaError?
      var isProposed = false
      underWay += 1
      replica.propose(payload, onAppended: { _ in isProposed = true }) { [self] result in
        underWay -= 1
        switch result {
        case .success(let index):
          if index == 0 { fail(MoveFailure("the arrival was begun anew by another one")) }
        case .failure(let error):
          if isProposed { fail(MoveFailure(error)) } else { refusal = error }
        }
        wake()
      }
      guard let refusal else { return }
      guard case .overloaded = refusal else { throw MoveFailure(refusal) }
      try await loopSleep(milliseconds: 20)
    }
  }

  /// Waits until all entries are applied.
  func settled() async throws {
    while underWay > 0 { await withUnsafeContinuation { waiters.append($0) } }
    if let failure { throw failure }
  }

  private func fail(_ failure: MoveFailure) { self.failure = self.failure ?? failure }

  private func wake() {
    let waiting = waiters
    waiters = []
    for waiter in waiting { waiter.resume() }
  }
}
