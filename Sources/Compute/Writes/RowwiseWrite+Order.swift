import Metadata
import RowStreams
import SQLAnalysis
import SQLRoutines
import SQLTypes

// The order in which the rows of a search are written.
extension RowwiseWrite {
  static let mergedTwice = SQLError(
    .cardinalityViolation, "MERGE command cannot affect row a second time",
    hint: "Make sure that at most one row of the source matches each row of the target.")
  /// `refuseRepeatedRows` keeps about this many keys in memory.
  private static let rowsPerPass = 250_000

  /// `ShiftOrder` may need this many times the memory of its rows.
  private static let shiftOverhead = 8

  /// MERGE groups its rows by event, for larger batches, unless a trigger or function could tell.
  func applyAll(_ found: RowStore, _ search: RowwisePlan.Search) async throws {
    var order = EventOrder.hidden
    if search.keepsSourceOrder, found.rowCount > 1 {
      try await refuseRepeatedRows(found, search)
      order = try await eventOrder()
    }
    let isGrouped = order == .hidden
    if mayShiftKeys(found, search) {
      (shifts, keyHolders) = (ShiftOrder(plan.table, session.image), (found, isGrouped ? .update : [.update, .delete]))
    }
    defer { (shifts, keyHolders) = (nil, nil) }
    // InnoDB's snapshot cannot follow a reinserted row that has no key.
    if plan.reinsertsRows,
      subscribersNeedUpdates || session.dialect.writesNewestRows && session.image.identifyingKey(of: plan.table) == nil,
      mayReinsert
    {
      try await noteHeldKeys()
      reinsertsOnlySwaps = found.rowCount == 1 || shifts?.knowsAllKeys == true
    }
    if isGrouped {
      for event in [Trigger.Kind.delete, .update, .insert] where plan.events.contains(event) {
        try await forEachSlice(of: found, search, keepsRepeated: rules?.choosesAmongMatches == true) {
          try await apply($0.filter { $0.event == event })
        }
      }
    } else {
      try await noteHeldKeys()
      try await forEachSlice(of: found, search) { changes in
        if order == .seenAfterwards { return try await applyByEvent(changes) }
        for run in runs(of: changes.filter { !$0.event.isEmpty }) { try await apply(run) }
      }
    }
    var waiting = shifts?.stillWaiting ?? []
    for place in waiting.indices where reinsertsOnlySwaps && batchRows > 1 {
      waiting[place].destination = try waiting[place].new.flatMap(leaf)
    }
    // The tablets report the duplicate keys.
    for run in runs(of: waiting) { try await store(run) }
  }

  func storeInShiftOrder(_ changes: [Change]) async throws {
    if keyHolders != nil, changes.contains(where: { shifts?.changesKey($0) == true }) { try await noteHeldKeys() }
    guard keyHolders == nil, let ready = shifts?.ready(after: changes) else { return try await store(changes) }
    for run in shifts?.passesKeys == true ? runs(of: ready) : [ready] { try await store(run) }
  }

  /// MySQL checks keys row by row if it runs triggers between the rows.
  private func mayShiftKeys(_ found: RowStore, _ search: RowwisePlan.Search) -> Bool {
    found.rowCount > 1 && found.sizeBytes <= session.statementSettings.workMemoryBytes / Self.shiftOverhead
      && search.oldColumns.count == plan.table.columns.count && !plan.isView
      && (plan.events.contains(.update) || plan.events.count > 1) && !plan.isStepwise && !hasMySQLTriggers
      && !plan.isOneOfSeveral && plan.skipping == nil
  }

  private func noteHeldKeys() async throws {
    guard let (found, events) = keyHolders.take(), shifts != nil, let search = plan.search else { return }
    // A trigger that reads the table must see all earlier rows, so none may wait.
    let writes = WritePlan.rowwise(plan).writes
    let functions = TriggersOfWrites(writes, in: session.image).functionsBetweenRows
    if !functions.isEmpty, try await session.interpreting({ try $0.mayUseTables(of: writes, from: functions) }) {
      return shifts = nil
    }
    try await forEachSlice(of: found, search) { changes in
      for change in changes where !events.isDisjoint(with: change.event) { shifts?.hold(keysOf: change) }
    }
  }

  /// Writes one batch for each event, and queues the AFTER triggers in the given order.
  private func applyByEvent(_ given: [Change]) async throws {
    var changes = given
    for place in changes.indices { changes[place].position = place }
    unsortedAfter = []
    defer { unsortedAfter = nil }
    for event in [Trigger.Kind.delete, .update, .insert] { try await apply(changes.filter { $0.event == event }) }
    for (_, row) in (unsortedAfter ?? []).sorted(by: { $0.position < $1.position }) { after?.append(row) }
    try await after?.flush()
  }

  /// When triggers or functions can tell the order of a MERGE's events.
  private enum EventOrder { case hidden, seenAfterwards, seenBetweenRows }

  private func eventOrder() async throws -> EventOrder {
    guard plan.events.count > 1 else { return .hidden }
    let tables = session.image.family(of: plan.table.id).map(\.id)
    func armed(_ moment: Trigger.Kind) -> [ArmedTrigger] {
      tables.flatMap { table in plan.events.flatMap { triggers(moment, $0, on: table) } }
    }
    let later = armed(.row)
    guard !plan.isStepwise, !later.contains(where: \.isDecidedAtWrite),
      later.isEmpty || !plan.reinsertsRows && !hasMySQLTriggers
    else { return .seenBetweenRows }
    let before = armed(rowMoment)
    let functions = Set(before.map(\.trigger.functionID))
    let isSeen = try await session.interpreting {
      try !$0.seeOnlyTheirRow(before) || $0.mayUseSequences(functions) || $0.mayChangeSettings(functions)
    }
    return isSeen ? .seenBetweenRows : later.isEmpty ? .hidden : .seenAfterwards
  }

  /// In the order of the source, the matches of one row need not be neighbours.
  private func refuseRepeatedRows(_ found: RowStore, _ search: RowwisePlan.Search) async throws {
    let passes = UInt(found.rowCount / Self.rowsPerPass + 1)
    for pass in 0..<passes {
      var seen: Set<[StoredValue]> = []
      try await forEachSlice(of: found, search) { changes in
        for change in changes where change.event == .update || change.event == .delete {
          let identity = change.identity
          if identity.hashValue.magnitude % passes == pass, !seen.insert(identity).inserted { throw Self.mergedTwice }
        }
      }
    }
  }

  /// Splits the changes into batches that keep their order.
  private func runs(of changes: [Change]) -> [[Change]] {
    var runs: [[Change]] = []
    for change in changes {
      if let last = runs.last?.last, last.event == change.event,
        (last.destination == nil) == (change.destination == nil)
      {
        runs[runs.count - 1].append(change)
      } else {
        runs.append([change])
      }
    }
    return runs
  }
}
