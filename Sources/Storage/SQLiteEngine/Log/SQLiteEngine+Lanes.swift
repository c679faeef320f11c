import EventLoop
import Metadata
import SQLTypes
import StorageEngine

// Quick entries are applied in order, one batch after another. A slow entry runs in the background (`ApplyLanes`), and
// so do later entries for the same tablets.
extension SQLiteEngine {
  package func apply(_ entries: [EngineEntry]) async throws(SQLError) {
    try await accept(entries)
    try await lanes.settle(nil)
  }

  @discardableResult
  package func accept(_ entries: [EngineEntry]) async throws(SQLError) -> [UInt64] {
    if let failure = lanes.failure { throw failure }
    acceptance += 1
    let acceptance = acceptance
    guard !lanes.isEmpty || entries.contains(where: \.isLong) else {
      if !entries.isEmpty { try await applyWithSpace(entries, acceptance) }
      return []
    }
    var line: [EngineEntry] = []
    var beside: [EngineEntry] = []
    for part in entries.flatMap(\.parts) {
      let tablets = part.tablets
      let isBehind = lanes.isBusy(tablets) || beside.contains { !$0.tablets.isDisjoint(with: tablets) }
      if isBehind || part.isLong {
        beside.append(part)
      } else {
        line.append(part)
      }
    }
    try await apply(line, beside: beside, acceptance)
    await lanes.makeRoom()
    return entries.map(\.index).filter(lanes.contains)
  }

  private func apply(_ line: [EngineEntry], beside: [EngineEntry], _ acceptance: UInt64) async throws(SQLError) {
    if !line.isEmpty { try await applyWithSpace(line, acceptance) }
    for entry in beside {
      lanes.add(entry) { [self] (entry) throws(SQLError) in
        await TabletCopies(engine: self).copyIfLoad(entry, acceptance)
        try await applyWithSpace([entry], acceptance)
      }
    }
  }

  package func settle(entry index: UInt64) async throws(SQLError) { try await lanes.settle(entry: index) }

  package func settle(_ tablets: [TabletID]?) async throws(SQLError) { try await lanes.settle(tablets.map(Set.init)) }

  package var isSettled: Bool { lanes.isEmpty }

  /// Applies entries. Tries again when a full disk has space, and without a tablet that has turned out to be damaged.
  private func applyWithSpace(_ entries: [EngineEntry], _ acceptance: UInt64) async throws(SQLError) {
    var hasWaited = false
    defer { if hasWaited { waitingForSpace -= 1 } }
    while true {
      let lost = lostTablets(of: entries)
      do throws(SQLError) {
        try await applyAll(entries, acceptance)
        if hasWaited {
          hasWaited = false
          waitingForSpace -= 1
        }
        return foundSpace(for: entries)
      } catch {
        // A part of the batch may be committed.
        if lostTablets(of: entries) > lost, await refresh(Set(entries.flatMap(\.tablets))) { continue }
        if !hasWaited {
          hasWaited = true
          waitingForSpace += 1
        }
        do throws(SQLError) { try await awaitSpace(for: entries, after: error) } catch {
          release(entries)
          throw error
        }
      }
    }
  }

  private func lostTablets(of entries: [EngineEntry]) -> Int {
    wantedTablets.isEmpty ? 0 : Set(entries.flatMap(\.tablets)).count { tablets[$0]?.isLost == true }
  }

  /// Frees the locks of transactions that will not be committed here any more.
  private func release(_ entries: [EngineEntry]) {
    for case .commit(let id, _, _) in entries where resumed.remove(id) != nil {
      guard let transaction = transactions.removeValue(forKey: id) else { continue }
      free(transaction)
    }
  }
}
