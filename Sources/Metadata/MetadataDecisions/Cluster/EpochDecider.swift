import Metadata
import SQLTypes

/// Decisions on the epochs of compute nodes' loops (docs/design/fencing.md).
struct EpochDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  private var epochs: EpochTable { decision.image.epochs }

  /// Refuses the request of a loop that is fenced.
  func check(_ number: UInt64) throws(Rejection) {
    guard number > 0, epochs.state(of: number) != .live else { return }
    throw Rejection(
      .serializationFailure, "the transaction was rolled back because its compute node was fenced",
      detail: "The metadata log has ended epoch \(number).", hint: "Retry the transaction.")
  }

  func begin(_ loop: NodeID) throws(Rejection) {
    guard ComputeLoops(decision.image)[loop]?.role == .compute else {
      throw Rejection(.undefinedObject, "\(loop) is not a loop of a compute node", hint: "Register the node first.")
    }
    fence(loop: loop, reason: "it has begun a new epoch")
    // Above the index, so that a log that is restored from an older backup does not reuse numbers that shards know.
    let number = max(epochs.last?.number ?? 0, decision.image.index) + 1
    decision.emit(.node(.epochBegun(LoopEpoch(loop: loop, number: number))))
  }

  /// With the feature level, all loops get their first epochs at once. So no running loop is overlooked.
  func beginAll() throws(Rejection) {
    for loop in ComputeLoops(decision.image).all.map(\.id).sorted() { try begin(loop) }
  }

  func fence(_ number: UInt64, reason: String) throws(Rejection) {
    try decision.checkRemark(reason)
    if epochs.state(of: number) == .live, let epoch = epochs[number] { fence(loop: epoch.loop, reason: reason) }
  }

  /// Also aborts the loop's open definitions, which would keep others from defining the same objects.
  func fence(loop: NodeID, reason: String) {
    guard let epoch = epochs.liveEpoch(of: loop) else { return }
    decision.emit(.node(.epochFenced(epoch, reason: reason)))
    for id in decision.image.transactions.definitions.keys.sorted() where id.coordinator == loop {
      // If the abort is refused now, the manager repeats it. The commit is refused in any case.
      try? TransactionDecider(decision).decide(.decide(id, .abort, participants: []))
    }
  }

  func retire(_ number: UInt64) { if let epoch = epochs[number] { decision.emit(.node(.epochRetired(epoch))) } }
}
