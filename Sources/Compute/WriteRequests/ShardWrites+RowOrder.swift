import Plans
import SessionCore
import ShardClient

// Rows for several tablets of a table are locked in the statement's order: while it waits for one, it holds no later one. All rows
// are first tried at once, without waiting. After a conflict each half is tried by itself, and the last few rows go one by one.
extension ShardWrites {
  private static let rowsOneByOne = 4

  /// Whether the fragments have `positions` for more than one tablet.
  func needsRowOrder(_ fragments: [WriteFragment]) -> Bool {
    guard fragments.count > 1, writer.waitsForLocks, lockTimeoutMilliseconds == nil else { return false }
    return Set(fragments.filter(\.hasPositions).map(\.fragment.tablets.first?.tabletID)).count > 1
  }

  func sendInRowOrder(_ fragments: [WriteFragment], _ outcome: inout WriteOutcome, mayCommit: Bool, isFirst: Bool)
    async throws(AttemptFailure)
  {
    if try await transmit(fragments, &outcome, mayCommit: mayCommit, isFirst: isFirst, isTrial: true) { return }
    let (ordered, others) = (fragments.filter(\.hasPositions), fragments.filter { !$0.hasPositions })
    var (pending, isFirst) = ([(positions: ordered.flatMap(\.positions).sorted()[...], isTried: true)], isFirst)
    while let (positions, isTried) = pending.popLast(), let first = positions.first, let last = positions.last {
      let rows = ordered.compactMap { $0.rows(at: first...last) }
      if positions.count <= Self.rowsOneByOne {
        for position in positions {
          try await transmit(rows.compactMap { $0.rows(at: position...position) }, &outcome, isFirst: isFirst)
          isFirst = false
        }
      } else if !isTried, try await transmit(rows, &outcome, isFirst: isFirst, isTrial: true) {
        isFirst = false
      } else {
        let half = positions.count / 2
        pending += [(positions.dropFirst(half), false), (positions.prefix(half), false)]
      }
    }
    try await transmit(others, &outcome, isFirst: false)
  }

  /// Sends requests that wait for no lock. Returns no answers if one has met a lock: then none has had any effect.
  func trial(_ round: [WriteChunk], _ transaction: SessionTransaction, commits: Bool) async throws(AttemptFailure)
    -> [ShardReader]
  {
    guard commits else { return try await sideBySide(round, transaction, isTrial: true) }
    let (request, progress) = (try impatientRequest(round[0], transaction, commits: true), session.commitProgress)
    let reader = start(request, round[0], transaction)
    guard let failure = await reader.readAhead(),
      failure.isLockConflict || failure.isDuplicate && round[0].isAccompanied
    else { return [reader] }
    session.services.shards.rollback(request.transactionID, on: request.shardID)
    session.commitProgress = progress
    return []
  }
}

extension ShardFailure {
  fileprivate var isDuplicate: Bool {
    if case .statement(let error, _) = self { error.sqlState == .uniqueViolation } else { false }
  }

  var isLockConflict: Bool {
    if case .statement(let error, _) = self { error.sqlState == .lockNotAvailable } else { false }
  }
}

extension WriteFragment {
  fileprivate var hasPositions: Bool { !positions.isEmpty && positions.count == rows.count }

  /// nil if it has none of these rows.
  fileprivate func rows(at range: ClosedRange<Int>) -> WriteFragment? {
    let places = positions.indices.filter { range.contains(positions[$0]) }
    var part = self
    (part.rows, part.positions) = (places.map { rows[$0] }, places.map { positions[$0] })
    if streamRole != nil { part.streamNumbers = places.map { streamNumbers[$0] } }
    return places.isEmpty ? nil : part
  }
}
