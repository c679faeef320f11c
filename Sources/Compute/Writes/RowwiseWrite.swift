import EventLoop
import KeyConstraints
import Metadata
import Queries
import RowStreams
import SQLAnalysis
import SQLRoutines
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import WriteRequests

/// Runs a `RowwisePlan`. Rows go to the shards in batches, unless a trigger or a function could tell the difference.
@LoopActor
package final class RowwiseWrite {
  package struct Change {
    var event: Trigger.Kind
    /// nil for a view.
    var leaf: TabletTarget?
    var key: [StoredValue] = []
    var old: [StoredValue]?
    var new: [StoredValue]?
    /// What RETURNING and `LateValues` need besides the row.
    var others: [StoredValue] = []
    /// Set if an updated row is removed and inserted again.
    var destination: TabletTarget?
    /// Lets change streams join that removal and insertion; 0: they stay apart.
    var moveNumber: UInt64 = 0
    /// The search's action for the row; nil if no search has found it.
    var action: Int?
    /// For ON CONFLICT: the statement's parameters and the proposed row.
    var parameters: [StoredValue]?
    /// Its place in the source of MERGE: see `unsortedAfter`.
    var position = 0
    /// The hidden columns of an updated row as they were stored, by position, for the checks of unique keys.
    var indexValues: [Int: StoredValue] = [:]

    /// The tablet and the key.
    var identity: [StoredValue] { [leaf?.storedID ?? .null] + key }
  }

  let writes: WriteExecution
  package var session: SessionState { writes.session }
  package let plan: RowwisePlan
  package let parameters: [StoredValue]
  /// It holds this write while its triggers wait.
  package unowned let end: StatementEnd
  package var scope: StatementScope { end.scope }
  package var outcome: WriteOutcome
  /// What foreign keys have to check, by event.
  package var keys: [Trigger.Kind: CheckedKeys] = [:]
  /// The rows that INSERT … ON CONFLICT has written.
  var upserted: Set<[StoredValue]> = []
  /// The last one's value of AUTO_INCREMENT.
  private var lastKey: StoredValue?
  /// Takes the place of `upserted` for `RowwisePlan.upsert`.
  var arbiter: InsertArbiter?
  /// The rows of the search, locked.
  var found: RowStore?
  /// Rows that `reinsertsRows` has removed.
  var removed: RowStore?
  /// The rows of the search, until the first change that may need the key of another one.
  var keyHolders: (rows: RowStore, events: Trigger.Kind)?
  /// nil if no row may wait for another one's key.
  var shifts: ShiftOrder?
  /// The tablet and key of the last row that has met the condition of `LateValues`.
  private var lastFiltered: [StoredValue] = []
  /// The number of rows that have met it.
  private var filteredCount: Int64 = 0
  /// The number of changes that `apply` has begun.
  private(set) var begunCount = 0
  package private(set) var batchRows: Int
  private var hasWarnedOfXmin = false
  private var armed: [[UInt32]: [ArmedTrigger]] = [:]
  var after: AfterRows?
  /// Set while MERGE writes a slice out of order: the rows that wait for `after`.
  var unsortedAfter: [(position: Int, row: AfterRows.Row)]?
  /// nil if no trigger has a transition table.
  var transitions: [Trigger.Kind: StatementEnd.Transition]?
  /// What it shares with other writes to the table, once it has finished.
  var groups: [Trigger.Kind: StatementEnd.WriteGroup] = [:]
  /// The row triggers that may wait for the end of the statement. If there are any, `after` has each row that has keys.
  lazy var queuedRowTriggers = findQueuedRowTriggers()
  /// nil if it fires none. As in PostgreSQL, COPY never does.
  var rules: WriteRules?
  /// For the rows that stay in memory: those of transition tables, deferrable triggers and ON CONFLICT.
  private var roomBytes: Int
  lazy var hasTriggers = ([plan.table] + session.image.leaves(of: plan.table.id)).contains {
    !session.image.triggers(of: $0.id).isEmpty
  }

  /// Whether the table has triggers of MySQL's dialect. They see no generated key before an insert, and a row's AFTER triggers
  /// run before the next row begins.
  lazy var hasMySQLTriggers = session.image.triggers(of: plan.table.id).contains {
    session.image.mysqlOrder(of: $0) != nil
  }

  /// Whether the action of a foreign key could change rows that the statement has found, or miss that it is about to delete them.
  lazy var keepsKeysForEnd =
    plan.isOneOfSeveral || session.image.references(to: plan.table.id).contains { $0.table.id == plan.table.id }

  /// Whether it may change referenced keys under MySQL's rules: see `NewReferences`.
  private lazy var tracksNewReferences =
    plan.changes[.update]?.checks?.referenced.isEmpty == false && !writes.keyAccess(scope).letsKeysChangeRows

  /// If not, `ShiftOrder` sorts the rows whose keys shift.
  lazy var mayReinsert = !subscribersTellReinserts
  /// Whether only the rows that `ShiftOrder` cannot sort are reinserted.
  var reinsertsOnlySwaps = false

  var tableEvents: [StatementEnd.TableEvent] { plan.events.map { .init(table: plan.table.id, event: $0) } }
  var rowMoment: Trigger.Kind { [.row, plan.isView ? .instead : .before] }

  package init(
    _ plan: RowwisePlan, _ parameters: [StoredValue], columnCount: Int, _ writes: WriteExecution,
    _ end: StatementEnd
  ) {
    (self.plan, self.parameters, self.writes, self.end) = (plan, parameters, writes, end)
    let session = writes.session
    (outcome, roomBytes) = (WriteOutcome(returning: columnCount, session), session.statementSettings.workMemoryBytes)
    batchRows = plan.isStepwise ? 1 : session.services.batches.sliceRows
  }

  /// Comes between `begin` and `finish`.
  package func run() async throws {
    switch plan.source {
    case .search(let search):
      guard let found = found.take() else { return }
      try refuseEarlyReads(found)
      offerRecheck(of: found, search)
      if let delete = CascadingDelete(self, search, found) { return try await delete.run() }
      if !search.earlyRoutines.isEmpty { try await refuseEarlyCalls(of: search, found) }
      try await applyAll(found, search)
      try await reinsert()
      try await checkSkippedRows(of: search)
    case .rows(_, let automatic):
      let reservation = writes.beginReservation(automatic)
      defer { writes.endReservation(reservation) }
      try await forEachProposal { given in
        let rows = if let rules { try await rules.unreplaced(given, of: self) } else { given }
        var rest = try await writes.completed(rows, counting: automatic)[...]
        repeat {
          try await insert(writes.nextPart(of: &rest, automatic))
          if let automatic { writes.settle(automatic, writtenKeys: []) }
        } while !rest.isEmpty
      }
      if let automatic, automatic.isReturned || automatic.reuse != nil {
        writes.note(lastKey: lastKey, outcome, automatic, skips: plan.conflict == nil)
      }
    }
  }

  /// Passes on the rows of an INSERT, whose values have yet to be computed.
  func forEachProposal(_ body: ([[PlanParameter]]) async throws -> Void) async throws {
    switch plan.source {
    case .rows(.values(let rows), _):
      for group in plan.isStepwise ? rows.map({ [$0] }) : [rows] {
        try await body(group.map { $0.map { $0.bound(parameters) } })
      }
    case .rows(.query(let query, let slots), _):
      var queries = writes.queries
      queries.isStepwise = plan.isStepwise
      let source = try await queries.openForInsert(query, parameters, scope)
      defer { source.close() }
      let slices = RowSlices(source, scope.cancellation, size: batchRows)
      while let rows = try await slices.next() {
        try await body(rows.map { row in slots.map { $0.parameter(row, parameters) } })
        if plan.isStepwise { (source as? LocalSource)?.enter(session.localContext) }
      }
    case .rows(.rows, _), .search: break
    }
  }

  package func begin() async throws {
    let id = plan.table.id
    if session.image.triggers(of: id).compactMap(\.trigger).contains(where: { !($0.oldTable + $0.newTable).isEmpty }) {
      transitions = [:]
    }
    if scope.hasParts { try refuseOtherUpdateTriggers() }
    let firings = tableEvents.filter { !end.hasBegun($0) }.map { Firing(triggers(.before, $0.event, on: id)) }
    guard case .search(let search) = plan.source else {
      try await writes.triggers.fire(firings)
      if let insertion = plan.insertion { try await writes.lockMirror(insertion, scope) }
      return
    }
    if plan.isStepwise { warnOfExtraLocks(by: search) }
    if firings.contains(where: { !$0.triggers.isEmpty }), let rows = try await fire(firings, before: search) {
      return found = rows
    }
    if let insertion = plan.insertion { try await writes.lockMirror(insertion, scope) }
    var isWritten = false
    let write: QueryExecution.Claim = { [self] (rows) throws(AttemptFailure) in
      isWritten = try await tryWriting(rows)
      return isWritten
    }
    let rows = try await lockedRows(search, parameters, write: plan.isRepeatable ? write : nil)
    found = isWritten ? nil : rows
  }

  /// Fires BEFORE STATEMENT triggers. If they write a table that the search reads, returns what it finds without their writes. A
  /// search that locks rows would see those, so the tablets are locked instead.
  private func fire(_ firings: [Firing], before search: RowwisePlan.Search) async throws -> RowStore? {
    guard let transaction = session.transaction else { return nil }
    let savepoint = writes.transactions.setSavepoint(in: transaction)
    var (queries, query) = (writes.queries, search.query)
    (queries.hiddenSince, query.rowLocks) = (savepoint.number, nil)
    let changed = try await tablesChanged { try await writes.triggers.fire(firings) }
    let rows =
      query.relations.contains { changed.contains($0.tableID) }
      ? try await rowsOfLockedTablets(query, of: search, parameters, queries) : nil
    transaction.machine.release(savepoint)
    return rows
  }

  /// The tables that the statements of routines may have changed while the body ran.
  private func tablesChanged(by body: () async throws -> Void) async throws -> Set<ObjectID> {
    let earlier = exchange(&scope.changedByRoutines, with: [])
    defer { scope.changedByRoutines.formUnion(earlier) }
    try await body()
    return Set(scope.changedByRoutines.flatMap { $0.affectedTables(in: session.image) })
  }

  /// Changes rows that are not locked yet. false: one is gone, or its former values may be the cause of an error.
  private func tryWriting(_ rows: RowStore) async throws(AttemptFailure) -> Bool {
    found = rows
    do { try await run() } catch {
      (outcome, keys) = (WriteOutcome(returning: outcome.rows?.columnCount ?? 0, session), [:])
      let failure = AttemptFailure(error)
      guard case .failed(let cause) = failure, cause.isCausedByRows
      else { throw failure }
      return false
    }
    return true
  }

  /// Inserts complete rows. Those of an upsert may be followed by the values of `SourceColumns`.
  package func insert(_ given: [[StoredValue]]) async throws {
    let width = plan.table.columns.count
    var rows = plan.conflict == nil ? given : given.map { Array($0.prefix(width)) }
    if case .rows(_, let automatic?) = plan.source {
      if !hasMySQLTriggers { try await writes.number(&rows, automatic) }
      for place in rows.indices where automatic.replacesZero && rows[place][automatic.column].isNull {
        rows[place][automatic.column] = .integer(0)
      }
    }
    let changes = try rows.map {
      Change(event: .insert, leaf: hasMySQLTriggers ? nil : try proposedLeaf(for: $0), new: $0)
    }
    guard plan.conflict != nil else { return try await apply(changes) }
    if let batched = plan.upsert, !plan.isStepwise, !hasMySQLTriggers {
      return try await upsertOnPieces(changes, batched)
    }
    if changes.count >= session.services.batches.triedRows, !hasTriggers, !plan.isStepwise,
      plan.skipping == nil || ownKeys.isEmpty,
      try await insertIfAllAreNew(changes)
    {
      return
    }
    if given.first?.count == width, try await mayUpsertTogether(changes) {
      let proposals = try await admit(changes)
      guard try await !upsertTogether(proposals) else { return }
      for proposed in proposals { try await upsert(proposed) }
      return
    }
    for (change, row) in zip(changes, given) {
      for proposed in try await admit([change]) { try await upsert(proposed, source: row.dropFirst(width)) }
      try await finishRowForMySQL()
    }
  }

  /// If no row meets a conflict, nobody can tell that they were inserted together. false: nothing was done.
  private func insertIfAllAreNew(_ changes: [Change]) async throws -> Bool {
    guard session.transaction != nil else { return false }
    let before = (keys, outcome.offered)
    // The update of an earlier row may take away what this one has met.
    let tried = try await writes.transactions.attempt(expecting: {
      [.constraint, .checkOption].contains($0.errorClass)
    }) {
      () -> [Change]? in
      let inserted = try await write(admit(changes))
      return inserted.count == changes.count ? inserted : nil
    }
    if let inserted = tried.value { try await record(inserted) } else { (keys, outcome.offered) = before }
    return tried.value != nil
  }

  // MARK: The way of a row

  /// Carries out changes of one event.
  package func apply(_ given: [Change]) async throws {
    if plan.isStepwise, given.count > 1 {
      for change in given { try await apply([change]) }
      return
    }
    begunCount += given.count
    var changes = try await withLateValues(given)
    changes =
      if let rules { try await rules.unreplaced(changes, of: self) } else {
        try await computing(plan.rules.ownValues, for: changes)
      }
    guard !changes.isEmpty else { return }
    if changes.count > 1, batchRows > 1, try await triggersTellBatches(changes) { batchRows = 1 }
    for start in stride(from: 0, to: changes.count, by: batchRows) {
      var admitted = try await admit(Array(changes[start...].prefix(batchRows)))
      let reinserts = plan.reinsertsRows && batchRows > 1 && mayReinsert && !reinsertsOnlySwaps
      if plan.skipping != nil {
        try await storeSkippingViolations(admitted)
      } else {
        try setDestinations(of: &admitted, reinserts: reinserts)
        if reinserts || shifts == nil { try await store(admitted) } else { try await storeInShiftOrder(admitted) }
      }
      if batchRows == 1 { try await finishRowForMySQL() }
    }
  }

  func setDestinations(of changes: inout [Change], reinserts: Bool = false) throws {
    for place in changes.indices where changes[place].event == .update {
      guard let leaf = try changes[place].new.flatMap(leaf) else { continue }
      if reinserts || !mayStay(changes[place], ratherThanIn: leaf) { changes[place].destination = leaf }
    }
  }

  /// Writes admitted changes of one event.
  package func store(_ changes: [Change]) async throws {
    try await countingEarlierRows(of: changes) { changes in
      try await record(write(changes.filter { $0.destination == nil }) + move(changes.filter { $0.destination != nil }))
    }
  }

  private func triggersTellBatches(_ changes: [Change]) async throws -> Bool {
    let (tables, event) = (Set(changes.map { $0.leaf?.tableID }), changes[0].event)
    if tables.contains(where: { triggers(.row, event, on: $0).contains(where: \.conditionMayRead) }) { return true }
    let before = tables.flatMap { triggers(rowMoment, event, on: $0) }
    let after = hasMySQLTriggers ? tables.flatMap { triggers(.row, event, on: $0) } : []
    guard !plan.isView, case let all = before + after, !all.isEmpty else { return false }
    // MySQL's triggers also share user variables.
    if !before.isEmpty, !after.isEmpty { return true }
    return try await !session.interpreting { try $0.seeOnlyTheirRow(all) }
  }

  func exceedsLateLimit(_ change: Change) -> Bool {
    guard let limit = plan.search?.lateLimit.flatMap({ change.others[$0].integerValue }) else { return false }
    return filteredCount >= limit
  }

  private func withLateValues(_ given: [Change]) async throws -> [Change] {
    guard var change = given.first, let late = change.action.flatMap({ plan.search?.actions[$0].late })
    else { return given }
    if exceedsLateLimit(change) { return [] }
    // A join may find a row several times, of which the first that meets the condition counts.
    guard !late.isFilter || plan.isView || change.identity != lastFiltered,
      let values = try await rows(late.query, over: self.given([change], areOld: change.old != nil), change.parameters)
        .first
    else { return [] }
    lastFiltered = change.identity
    filteredCount += 1
    for (column, value) in zip(late.columns, values) { change.new?[column] = value }
    if change.event == .insert { change.leaf = try change.new.flatMap(leaf) }
    return [change]
  }

  private func mayStay(_ change: Change, ratherThanIn leaf: TabletTarget) -> Bool {
    leaf.tabletID == change.leaf?.tabletID
      || leaf.tableID == change.leaf?.tableID && session.image.pieceKey(of: leaf.tableID) == nil
  }

  /// The changes that policies and BEFORE triggers let pass.
  private func admit(_ changes: [Change]) async throws -> [Change] {
    try await check(.old, changes)
    var admitted = try await passTriggers(changes)
    if hasMySQLTriggers, changes.first?.event == .insert {
      var rows = admitted.compactMap(\.new)
      if case .rows(_, let automatic?) = plan.source { try await writes.number(&rows, automatic) }
      for (place, row) in rows.enumerated() {
        (admitted[place].new, admitted[place].leaf) = (row, try proposedLeaf(for: row))
      }
    }
    try await computeColumns(of: &admitted)
    try await check(.new, admitted)
    try await testComputedChecks(on: admitted)
    return admitted
  }

  private func passTriggers(_ changes: [Change]) async throws -> [Change] {
    let replacements = plan.nullReplacements.filter { $0.event == changes.first?.event }
    var firings = changes.map { firing(rowMoment, $0) }
    for place in firings.indices { firings[place].nullReplacements = replacements }
    var rows = try await writes.triggers.fire(firings)
    for replacement in replacements {
      for place in rows.indices where rows[place]?[replacement.column].isNull == true {
        let values = try await writes.expressions.evaluate([replacement.value.bound(parameters)])
        rows[place]?[replacement.column] = values[0]
        if let warning = replacement.warning { session.valueWarnings?.add(warning) }
      }
    }
    let times = try await writes.expressions.evaluate(plan.updateTimes.map { $0.value.bound(parameters) })
    return zip(changes, rows).compactMap { given, row in
      guard let row else { return nil }
      var change = given
      if change.new != nil { change.new = stamped(row, of: given, times) }
      return change
    }
  }

  /// ON UPDATE CURRENT_TIMESTAMP follows the row as functions and BEFORE triggers have left it, unless they have set the column.
  private func stamped(_ row: [StoredValue], of change: Change, _ times: [StoredValue]) -> [StoredValue] {
    guard !times.isEmpty, let old = change.old, let proposed = change.new, plan.search?.oldColumns.count == row.count
    else { return row }
    var (stamped, rest) = (row, row)
    let stamps = zip(plan.updateTimes.map(\.column), times).filter { row[$0.0] == proposed[$0.0] }
    for (column, _) in stamps { rest[column] = old[column] }
    for (column, time) in stamps { stamped[column] = rest == old ? old[column] : time }
    return stamped
  }

  /// Sends changes of one event, and notes their AFTER triggers. Returns them as they were written.
  package func write(_ changes: [Change]) async throws -> [Change] {
    guard !plan.isView, !changes.isEmpty else { return changes }
    let written = try await changes[0].event == .insert ? insertUnlessInConflict(changes) : sendChanges(changes)
    written.forEach(noteKeys)
    if plan.skipping != nil { try await checkAtOnce(written) }
    for change in written { try await noteTriggers(of: change) }
    return written
  }

  /// Tablets return what foreign keys need of inserted rows.
  func noteKeys(of change: Change) {
    guard let checks = plan.changes[change.event]?.checks, let old = change.old else { return }
    let values = checks.values(of: change.new ?? old, old: old, indexValues: change.indexValues)
    keys[change.event, default: CheckedKeys(checks)].add(values[...], kept: keptReferences(from: old, to: change.new))
    noteNewReferences(of: change)
  }

  private func noteNewReferences(of change: Change) {
    guard tracksNewReferences, let new = change.new, let checks = checks(of: change.event, nil) else { return }
    keys[change.event, default: CheckedKeys(checks)].addNewReferences(of: new, old: change.old)
  }

  func noteTriggers(of change: Change, step: AfterRows.MoveStep? = nil, movedTo moved: [StoredValue]? = nil)
    async throws
  {
    let tableID = change.leaf?.tableID ?? plan.table.id
    let armed = step == .keyChange ? [] : triggers(.row, change.event, on: tableID)
    // The keys of a row without triggers have their turn between the triggers of other rows.
    guard !armed.isEmpty || !queuedRowTriggers.isEmpty && checks(of: change.event, step) != nil else { return }
    if after == nil { after = AfterRows(columnCount: plan.table.columns.count, session) }
    var row = AfterRows.Row(
      event: change.event, tableID: tableID, old: change.old, new: moved ?? change.new, step: step)
    if armed.contains(where: \.isDecidedAtWrite) {
      let firing = Firing(armed, old: change.old, new: change.new)
      row.skipped = try await session.interpreting { try $0.skippedTriggers(of: firing) }
    }
    if unsortedAfter == nil { after?.append(row) } else { unsortedAfter?.append((change.position, row)) }
    if armed.contains(where: \.trigger.isDeferrable) { try keep(change) }
  }

  /// Counts written rows, and keeps what the end of the statement needs of them.
  func record(_ changes: [Change]) async throws {
    try await after?.flush()
    guard !changes.isEmpty else { return }
    if plan.watchesXmin { warnIfXminStays(in: changes) }
    if let (column, sequence) = plan.search?.counter {
      let values = changes.compactMap { $0.new?[column].integerValue }
      try await writes.advance(sequence, past: values.max() ?? 0)
      if session.image.missesDuplicates(in: column, of: plan.table.id) {
        try await writes.announce(values, of: sequence)
      }
    }
    if plan.skipping == nil { try await check(.written, changes) }
    if let rules { try await rules.note(written: changes, of: self) }
    if case .rows(_, let automatic?) = plan.source {
      let keys = changes.compactMap { $0.new?[automatic.column] }
      writes.reservations[automatic.sequence]?.note(written: keys)
      lastKey = keys.last ?? lastKey
    }
    for change in changes {
      let counting = change.event == .update ? plan.counting : nil
      outcome.affected += counting.map { Int(change.old == change.new ? $0.unchanged : $0.changed) } ?? 1
    }
    for change in changes where transitions != nil || plan.conflict != nil && arbiter == nil || plan.tracksRows {
      try keep(change)
      if change.event == .insert { noteNewReferences(of: change) }
      if plan.tracksRows { end.tracked.add(change) }
      if let old = change.old { transitions?[change.event, default: ([], [])].old.append(old) }
      if let new = change.new { transitions?[change.event, default: ([], [])].new.append(new) }
      if let new = change.new, plan.conflict != nil { upserted.insert(new) }
    }
    // REPLACE returns only the new rows.
    switch changes[0].event == .delete && plan.conflict != nil ? nil : plan.returning {
    case .values(let slots)?:
      let rows = given(changes).map { row in slots.map { $0.parameter(row[...], parameters) } }
      for row in try await writes.completed(rows) { outcome.rows?.append(row) }
    case .query(let query)?: for row in try await rows(query, over: given(changes)) { outcome.rows?.append(row) }
    case nil: break
    }
    var stored = exchange(&outcome, with: WriteOutcome(columnCount: 0))
    defer { outcome = stored }
    try await stored.storeRows()
  }

  private func warnIfXminStays(in changes: [Change]) {
    guard !hasWarnedOfXmin, changes.contains(where: { $0.event == .update && $0.old == $0.new }) else { return }
    hasWarnedOfXmin = true
    session.report(
      .warning(
        .warning, "an updated row of table \"\(plan.table.name)\" keeps its xmin",
        detail: "xmin is a hash of the row's values, and none has changed. Other writers cannot detect this update.",
        hint: "To lock a row optimistically, change one of its columns, such as a counter."))
  }

  private func keep(_ change: Change) throws {
    roomBytes -= [change.old ?? [], change.new ?? []].joined().reduce(0) { $0 + $1.memoryBytes }
    guard roomBytes >= 0 else { throw SQLError.outOfWorkMemory(session.settings.known("work_mem")) }
  }

  func firing(_ moment: Trigger.Kind, _ change: Change) -> Firing {
    Firing(triggers(moment, change.event, on: change.leaf?.tableID), old: change.old, new: change.new)
  }

  package func triggers(_ moment: Trigger.Kind, _ event: Trigger.Kind, on leaf: ObjectID?) -> [ArmedTrigger] {
    guard hasTriggers, moment.contains(.row) || !plan.isHeir else { return [] }
    let key = [moment.union(event).rawValue, (leaf ?? plan.table.id).rawValue]
    if let known = armed[key] { return known }
    let columns = Set(plan.search?.actions.filter { $0.event == .update }.flatMap(\.columns) ?? [])
    armed[key] = writes.triggers.armed(
      moment, event, on: leaf ?? plan.table.id, columns: columns,
      rowType: .record(
        of: plan.table.columns.map { .init(name: $0.name, type: $0.type) }, relationOID: plan.table.id.rawValue))
    return armed[key] ?? []
  }

  // MARK: Queries over the rows

  func check(_ moment: RowwisePlan.Check.Moment, _ changes: [Change]) async throws {
    for check in plan.checks where check.moment == moment && check.event == changes.first?.event {
      guard try await rows(check.query, over: given(changes, areOld: moment == .old)).isEmpty else { throw check.error }
    }
  }

  func given(_ changes: [Change], areOld: Bool = false) -> [[StoredValue]] {
    changes.map { change in
      let hidden = plan.hidden.map { column -> StoredValue in
        switch column {
        case .partition: .integer(Int64(change.leaf?.tableID.rawValue ?? 0))
        case .tablet: change.leaf?.storedID ?? .null
        case .rowNumber: change.key.first ?? .null
        case .event: .text(change.event.events.first ?? "")
        case .old(let column): change.old?[column] ?? .null
        }
      }
      let row: [StoredValue] = (areOld ? nil : change.new) ?? change.old ?? []
      return row + hidden + change.others
    }
  }

  /// Its subqueries see the rows from before the statement.
  func rows(_ query: QueryPlan, over given: [[StoredValue]], _ values: [StoredValue]? = nil) async throws
    -> [[StoredValue]]
  {
    let outer = exchange(&session.routines.writtenRows, with: given)
    defer { session.routines.writtenRows = outer }
    var queries = writes.queries
    queries.hiddenSince = scope.startSavepoint
    if scope.startSavepoint != nil, !query.relations.isEmpty {
      let isOneOfSeveral = plan.conflict != nil || given.count >= batchRows
      queries.shared = try await writes.transactions.snapshot(
        of: scope.sharedSnapshot(isNeeded: isOneOfSeveral), scope)
    }
    return try await queries.drain(queries.open(query, values ?? parameters, scope), query.columnCount, scope).rows
  }
}
