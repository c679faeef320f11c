import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

// Statements on a tablet that is about to move wait until it has moved, and are then planned again, or until the move
// is given up. Statements that were planned for a newer definition of a table wait until the tablet is altered.
extension ExecuteCall {
  /// How long a statement waits.
  private static let patienceNanoseconds: UInt64 = 15_000_000_000

  /// Waits until no fence blocks the request and its tablets have the definitions that it was planned for.
  func passFences() async throws(Stop) {
    guard isFenced || isAhead else { return }
    if isFenced { service.moves.metFence() }
    let deadline = Loop.now + Self.patienceNanoseconds
    while isFenced || isAhead {
      guard Loop.now < deadline, preparation == nil else {
        let event = isFenced ? "moving to another shard and has not arrived" : "being altered and is not ready"
        throw .failure(
          Failures.message(
            SQLError(
              .serializationFailure, "a table of the statement is \(event) in time",
              hint: "Retry the statement; see kunlog migration list.")))
      }
      await service.moves.wait()
      if context.isCancelled { throw .gone }
      guard service.machine.isLeader else { throw .notLeader }
      try checkRoutes()
    }
  }

  var isFenced: Bool { shape.uses.contains { service.moves.refuses($0.tablet.id, isWrite: $0.isWrite, in: id) } }

  /// Whether a tablet still has an older definition than the request was planned for. A moving tablet is altered after
  /// its arrival. A definition that the transaction itself has made is given to the tablet later (`define`).
  var isAhead: Bool {
    shape.uses.contains {
      service.engine.tablets[$0.tablet.id]?.definitionIndex ?? .max < $0.tablet.definitionIndex
        && !TableDefinition.isProvisional($0.tablet.definitionIndex)
    }
  }

  /// If the failure comes from a move or an altered table, waits for the end of the move and throws `staleRoute`. The
  /// request must not have had any effect.
  func replanWhereMoved(_ failure: EngineFailure) async throws(Stop) {
    switch failure.error.sqlState {
    case .tabletFenced:
      try await passFences()
      try checkRoutes()
    case .undefinedTable:
      // The tablet was dropped after the request was checked.
      try checkRoutes()
      return
    case .tabletRedefined: break
    default: return
    }
    // The tablet is here, so the client can simply plan again.
    let tablet = failure.tabletID ?? fragments.first?.tabletIDs.first ?? TabletID(rawValue: 0)
    throw .staleRoute(tablet, requiredIndex: service.feed.image.index)
  }
}

extension EngineFailure {
  /// Replaces internal errors by those that clients know.
  var forClients: EngineFailure {
    let event: String
    switch error.sqlState {
    case .tabletFenced: event = "moved to another shard"
    case .tabletRedefined: event = "was altered"
    default: return self
    }
    var failure = self
    failure.error = SQLError(
      .serializationFailure, "a table \(event) while the statement ran", hint: "Repeat the transaction.")
    return failure
  }
}

extension ShardFragment {
  /// Whether it changes rows of the tablet in that place, or locks them against foreign keys. An automatic mirror must be undone first.
  func needsOnlyCopy(ofTablet place: Int) -> Bool {
    guard isWrite else { return rowLocks.contains { $0.tablet == place && $0.strength == .update } }
    return place == 0 && !kind.changesNothing && !kind.locksTablet
  }
}
