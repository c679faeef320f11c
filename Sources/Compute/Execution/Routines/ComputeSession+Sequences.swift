import CatalogAccess
import Metadata
import SQLTypes
import SessionCore

// setval in both dialects.
extension ComputeSession {
  /// Locks the sequence, and checks that the session may set it.
  func settableSequence(_ oid: UInt32) async throws(SQLError) -> ObjectID {
    try transactions.checkWritable("setval()", on: ObjectID(rawValue: oid))
    let id = try await lockCommands.take(expressions.sequence(oid)).id
    try catalog.check(.update, on: id)
    return id
  }

  func setSequence(_ id: ObjectID, to value: Int64, isCalled: Bool, if preconditions: [Precondition] = [])
    async throws(SQLError)
  {
    // It is no part of the transaction, whose commit is not sent yet.
    let progress = commitProgress
    defer { commitProgress = progress }
    try await state.appendAtOnce(
      [.setSequenceValue(id, value: value, isCalled: isCalled)], preconditions: preconditions)
    services.sequences.discard(id)
    // Other nodes must drop the values that they have reserved, so they hear of it as of a definition.
    transaction?.definitionCount += 1
  }

  /// false if the sequence may already be further. It is then set to its own position, which voids the lower ranges of other loops.
  func advanceSequence(_ id: ObjectID, to value: Int64, isCalled: Bool) async throws(SQLError) -> Bool {
    let metadata = services.metadata
    while let sequence = metadata.image.sequenceOfAnyone(id) {
      let own = services.sequences.firstUnusedOfAll(sequence)
      let present = (own ?? sequence.lastReserved ?? sequence.resumesAt, own == nil && sequence.lastReserved != nil)
      func next(_ value: Int64, _ isCalled: Bool) -> Int128 {
        Int128(value) + Int128(isCalled ? sequence.increment : 0)
      }
      let distance = next(value, isCalled) - next(present.0, present.1)
      let advances = sequence.increment > 0 ? distance >= 0 : distance <= 0
      let target = advances ? (value, isCalled) : present
      // Nobody may take a value meanwhile, or it would be given twice.
      let version = metadata.image.versions[id] ?? 0
      services.sequences.discard(id)
      do {
        try await setSequence(id, to: target.0, isCalled: target.1, if: [Precondition(objectID: id, version: version)])
        return advances
      } catch {
        guard error.sqlState == .serializationFailure else { throw error }
        try await state.waiting { () throws(SQLError) in try await metadata.catchUp() }
        guard metadata.image.versions[id] ?? 0 != version else { throw error }
      }
    }
    return false
  }
}
