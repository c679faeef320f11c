import CatalogAccess
import EventLoop
import Metadata
import Planning
import SQLAnalysis
import SQLTypes
import SessionCore
import ShardClient
import WriteRequests

extension WriteExecution {
  /// Gives the rows their values of AUTO_INCREMENT. Neighbours get consecutive ones, on which drivers rely.
  package func number(_ rows: inout [[StoredValue]], _ automatic: InsertPlan.AutoIncrement) async throws(SQLError) {
    let (sequences, user) = (session.services.sequences, session.principal)
    let (id, column, reserved) = (automatic.sequence, automatic.column, reservations[automatic.sequence])
    reserved?.forgetRows()
    reserved?.tableID = automatic.check?.tableID
    let claims = claims(on: id, with: reserved)
    var start = 0
    while start < rows.count {
      let isOpen = automatic.needsValue(rows[start])
      let run = rows[start...].prefix { automatic.needsValue($0) == isOpen }.indices
      start = run.upperBound
      guard isOpen else {
        // From here on, a duplicate may be the statement's own.
        if let check = automatic.check { session.dialect.generatedKeys?.acrossPieces[check.tableID] = nil }
        let values = run.compactMap { rows[$0][column].integerValue }
        try await advance(id, past: values.max() ?? 0, for: claims)
        for place in run { reserved?.pass(rows[place], automatic) }
        if automatic.announcesExplicitValues { try await announce(values, of: id) }
        if automatic.reportsExplicitValue { session.sequences.givenInStatement = rows[start - 1][column].integerValue }
        continue
      }
      if let check = automatic.check,
        !sequences.caughtUp.contains(id) || check.missesOtherPartitions && sequences.available(id) < run.count
      {
        try await advance(id, past: highestValue(column, of: check.tableID))
        sequences.caughtUp.insert(id)
      }
      if let skipped = reserved?.skipped, skipped.valuesLeft == 0 {
        try await advance(id, past: skipped.value, for: claims)
      }
      let askedAt = Loop.now
      let demand = Int64(run.count) + (reserved?.spare(after: run.count, of: session.image.sequences[id]) ?? 0)
      var needed = demand
      while sequences.available(id, at: askedAt) < exchange(&needed, with: Int64(run.count)) {
        try await session.waiting { () throws(SQLError) in
          try await sequences.extend(id, principal: user, demand: demand)
        }
      }
      for place in run {
        guard let value = sequences.take(id, for: claims) else { break }
        rows[place][column] = .integer(value)
        session.took(value, ofSequence: id)
        reserved?.take(rows[place], automatic)
        if session.sequences.firstOfStatement == nil { session.sequences.firstOfStatement = value }
        if automatic.check != nil { session.dialect.generatedKeys?.unsent.insert(value) }
      }
      if automatic.check?.missesOtherPartitions == true {
        try await refuseTaken(run.map { rows[$0][column] }, automatic)
      }
    }
  }

  private func claims(on id: ObjectID, with reserved: ReservedValues?) -> [SequenceCache.Claim] {
    reserved.map { session.claims(on: id) + [$0.claim] } ?? session.claims(on: id)
  }

  /// Begins the `ReservedValues` of a statement. Returns the argument for `endReservation`.
  ///
  /// - Parameter rowCount: 0 if it is not known.
  package func beginReservation(_ sequence: ObjectID?, rowCount: Int) -> ObjectID? {
    // The INSERTs of LOAD DATA share one.
    guard let sequence, reservations[sequence] == nil else { return nil }
    reservations[sequence] = ReservedValues(rowCount: rowCount, claim: session.services.sequences.newClaim())
    return sequence
  }

  func beginReservation(_ automatic: InsertPlan.AutoIncrement?) -> ObjectID? {
    automatic.flatMap { $0.replacesNull ? beginReservation($0.sequence, rowCount: $0.rowCount) : nil }
  }

  package func endReservation(_ sequence: ObjectID?) {
    guard let sequence, let reserved = reservations.removeValue(forKey: sequence) else { return }
    let end = reserved.finish()
    session.services.sequences.giveBack(sequence, above: end, for: reserved.claim)
    _ = session.services.sequences.pass(end, sequence, for: claims(on: sequence, with: reserved))
    session.sequences.used(end, sequence)
    lastNumbering = Numbering(sequence: sequence, claim: reserved.claim, rows: .reserved(reserved))
  }

  /// Tells the statement's reservation which of its rows so far were written.
  func settle(_ automatic: InsertPlan.AutoIncrement, writtenKeys: [StoredValue]) {
    guard let reserved = reservations[automatic.sequence] else { return }
    reserved.note(written: writtenKeys)
    if let run = reserved.lastRun, let keys = session.dialect.generatedKeys {
      keys.unsent = keys.unsent.filter { !run.contains($0) }
    }
    let used = reserved.noteSkipped()
    session.services.sequences.giveBack(automatic.sequence, above: used, for: reserved.claim)
  }

  /// Does for all pieces what a tablet does for its own rows: see `InsertPlan.AutoIncrement.check`.
  private func refuseTaken(_ values: [StoredValue], _ automatic: InsertPlan.AutoIncrement) async throws(SQLError) {
    guard let keys = session.dialect.generatedKeys, let id = automatic.check?.tableID, session.image.isSplit(id)
    else { return }
    if let first = values.first?.integerValue, let last = values.last?.integerValue, first <= last, last < .max {
      keys.acrossPieces[id, default: RangeSet()].insert(contentsOf: first..<last + 1)
    }
    guard try await highestValue(automatic.column, of: id, among: values) != 0 else { return }
    keys.sequence = automatic.sequence
    throw SQLError(.generatedValueTaken, "Rows keep taking the next values of AUTO_INCREMENT; repeat the statement")
  }

  /// What `number` and `markingGenerated` would make of one row; nil if they would have to wait. No value is used up.
  func numberedAtOnce(_ given: [StoredValue], _ automatic: InsertPlan.AutoIncrement) -> [StoredValue]? {
    let (sequences, id, isGenerated) = (session.services.sequences, automatic.sequence, automatic.needsValue(given))
    var row = given
    if isGenerated {
      guard automatic.check == nil || sequences.caughtUp.contains(id), let value = sequences.upcoming(id) else {
        return nil
      }
      row[automatic.column] = .integer(value)
    } else {
      let value = row[automatic.column].integerValue ?? 0
      guard sequences.isReserved(value, id),
        !automatic.announcesExplicitValues || !sequences.needsAnnouncement(value, id)
      else { return nil }
      session.sequences.used(value, id)
    }
    guard automatic.check != nil else { return row }
    session.dialect.generatedKeys?.sequence = id
    return row + [.boolean(isGenerated && session.dialect.generatedKeys != nil)]
  }

  /// Makes the next value of a sequence at this node higher than this one.
  package func advance(_ id: ObjectID, past value: Int64, for claims: [SequenceCache.Claim] = []) async throws(SQLError)
  {
    let (sequences, user) = (session.services.sequences, session.principal)
    while let missing = sequences.pass(value, id, for: claims) {
      try await session.waiting { () throws(SQLError) in
        try await sequences.extend(id, principal: user, demand: missing)
      }
    }
    session.sequences.used(value, id)
  }

  /// Follows `advance`. Keeps other loops from generating these values out of the ranges that they have reserved.
  func announce(_ values: [Int64], of id: ObjectID) async throws(SQLError) {
    let services = session.services
    guard session.image.featureLevel >= FeatureLevel.mysqlTables, let highest = values.max(),
      values.contains(where: { services.sequences.needsAnnouncement($0, id) })
    else { return }
    try await session.waiting { () throws(SQLError) in try await services.loop.announce(highest, of: id) }
  }

  /// The table's AUTO_INCREMENT column, if its counter is one of `SessionSequences.keptCounters`.
  func keptCounter(of id: ObjectID) -> (column: Int, sequence: ObjectID)? {
    guard !session.sequences.keptCounters.isEmpty, let table = session.image.tables[id],
      let (column, sequence) = MySQLTable(table, session.image).autoIncrement,
      session.sequences.keptCounters[sequence.id] != nil
    else { return nil }
    return (column, sequence.id)
  }

  /// Records the values that a statement has assigned to such columns, before a rollback can undo them.
  func keepUpdatedCounters(of analyzed: AnalyzedStatement) async throws(SQLError) {
    for access in analyzed.dependencies.access where access.privileges.contains(.update) {
      guard let (column, sequence) = keptCounter(of: access.relation),
        let table = session.image.tables[access.relation],
        access.updates(attribute: table.attributeNumber(ofColumn: column + 1))
      else { continue }
      try await advance(sequence, past: highestValue(column, of: table.id))
    }
  }

  /// Runs the searches of an UPDATE. If a value fails, it undoes their effects and replays the rows: see `RowwisePlan.replay`.
  ///
  /// - Returns: the outcome of a replay that has done the whole write.
  func begin(_ writes: [RowwiseWrite], orReplay replay: () async throws -> WriteOutcome) async throws -> WriteOutcome? {
    let begun = try await transactions.attempt(
      .givenBack, expecting: { writes[0].begunCount == 0 && $0.isCausedByRows }
    ) {
      () -> Bool? in
      for write in writes { try await write.begin() }
      return true
    }
    guard case .undone(let error?) = begun else { return nil }
    let outcome = try await replay()
    guard writes[0].plan.replayMaySucceed else { throw error }
    return outcome
  }

  /// The highest value of an integer column, whatever the role may read; 0 without rows.
  ///
  /// - Parameter values: consecutive ones, to which it is limited.
  func highestValue(_ column: Int, of id: ObjectID, among values: [StoredValue] = []) async throws(SQLError) -> Int64 {
    guard let table = session.image.tables[id], let schema = session.image.schemas[table.schemaID] else { return 0 }
    let names = [table.columns[column].name, schema.name, table.name].map(TextFunctions.quoteIdentifier)
    // A global index finds listed values, but no range.
    let bounds = values.count > 32 ? [values[0], values[values.count - 1]] : values
    let test =
      values.count > 32 ? "BETWEEN $1 AND $2" : "IN (\(bounds.indices.map { "$\($0 + 1)" }.joined(separator: ", ")))"
    let sql =
      "SELECT pg_catalog.max(\(names[0])) FROM \(names[1]).\(names[2])"
      + (values.isEmpty ? "" : " WHERE \(names[0]) \(test)")
    return try await transactions.onNewestRows { () throws(SQLError) in
      try await session.inScope { scope throws(SQLError) in
        try await internalStatements.rows(of: InternalStatement(sql, bounds), scope).values.first?.integerValue ?? 0
      }
    }
  }

  /// The rows, each followed by the rank of its generated value, or by 0: see `InsertPlan.AutoIncrement.check`.
  func markingGenerated(_ rows: [[StoredValue]], _ automatic: InsertPlan.AutoIncrement?) -> [[StoredValue]] {
    guard let automatic, automatic.check != nil else { return rows }
    let keys = session.dialect.generatedKeys
    keys?.sequence = automatic.sequence
    let reserved = reservations[automatic.sequence]
    return rows.map { row in
      let generated = row[automatic.column].integerValue.flatMap { keys?.unsent.remove($0) }
      return row + [.integer(generated.map { reserved?.rank(of: $0) ?? 1 } ?? 0)]
    }
  }

  /// Notes the keys of the written rows for the client. A new value counts only if its row was inserted.
  ///
  /// - Parameter skips: true for IGNORE, which otherwise reports the value of its last row, even of a skipped one.
  func note(lastKey: StoredValue?, _ outcome: WriteOutcome, _ automatic: InsertPlan.AutoIncrement, skips: Bool) {
    let (last, reserved) = (lastKey?.integerValue, reservations[automatic.sequence])
    session.sequences.firstOfStatement = reserved?.firstWritten ?? (automatic.remembersExisting ? last : nil)
    let given = skips ? reserved?.lastOffered : automatic.rowCount == 0 ? nil : last
    session.sequences.givenInStatement = outcome.affected > 0 && automatic.reportsExplicitValue ? given : nil
  }
}

extension InsertPlan.AutoIncrement {
  func needsValue(_ row: [StoredValue]) -> Bool {
    row[column].isNull ? replacesNull : replacesZero && row[column] == .integer(0)
  }
}

extension RowwiseWrite {
  /// Writes a batch of an UPDATE. As in MySQL, the rows before one that violates a constraint still advance AUTO_INCREMENT.
  func countingEarlierRows(of changes: [Change], _ write: ([Change]) async throws -> Void) async throws {
    guard plan.search?.counter != nil, changes.count > 1, session.transaction != nil else {
      return try await write(changes)
    }
    let all = try await writes.transactions.attempt(expecting: { $0.errorClass == .constraint }) {
      try await write(changes)
    }
    guard case .undone(let error?) = all else { return }
    for change in changes { try await write([change]) }
    throw error
  }
}
