import CatalogAccess
import EventLoop
import KeyConstraints
import Metadata
import SQLAnalysis
import SQLTypes
import SessionCore
import ShardClient
import WriteRequests

// InnoDB numbers a row just before it writes it, but Kunlog numbers whole batches. So skipped and failed rows leave values of
// AUTO_INCREMENT that InnoDB would not have used.
extension WriteExecution {
  /// What an INSERT has done to a counter.
  struct Numbering {
    enum Rows { case one(leavesGap: Bool), reserved(ReservedValues) }
    let sequence: ObjectID
    let claim: SequenceCache.Claim
    let rows: Rows
  }

  /// Comes before each INSERT that may call `giveBackValues`.
  package func forgetNumbering() { (lastNumbering, writer.refusedRows) = (nil, nil) }

  /// Runs a routine's INSERT. If it fails, it leaves the counter where a client's INSERT would.
  package func numberingSeparately<Result>(_ body: () async throws(SQLError) -> Result) async throws(SQLError) -> Result
  {
    let outer = (lastNumbering.take(), writer.refusedRows.take())
    do {
      let result = try await body()
      (lastNumbering, writer.refusedRows) = outer
      return result
    } catch {
      giveBackValues(after: error)
      throw error
    }
  }

  /// Sets the counter back to the row at which an INSERT has failed. None of its rows may be kept.
  package func giveBackValues(after error: SQLError) {
    if error.cause == .tableMoved, let numbering = lastNumbering, case .reserved(let reserved) = numbering.rows {
      // The client may know a generated value, from RETURNING, LAST_INSERT_ID() or a variable.
      session.services.sequences.giveBack(numbering.sequence, above: reserved.lastRun?.upperBound, for: numbering.claim)
    }
    guard error.isAboutValue || [.uniqueViolation, .foreignKeyViolation].contains(error.sqlState),
      let numbering = lastNumbering, case let refused = writer.refusedRows,
      refused.map({ MySQLTable($0.table, session.image).autoIncrement?.sequence.id == numbering.sequence }) != false
    else { return }
    let counter: Int64? =
      switch numbering.rows {
      case .one(let leavesGap): leavesGap && !error.isAboutValue ? nil : 0
      case .reserved(let reserved): reserved.counter(after: refused, error, session.image)
      }
    if let counter { session.services.sequences.giveBack(numbering.sequence, above: counter, for: numbering.claim) }
  }

  /// Evaluates all values of the rows. If one fails, the rows before it still advance the counter.
  func completed(_ rows: [[PlanParameter]], counting automatic: InsertPlan.AutoIncrement?) async throws(SQLError)
    -> [[StoredValue]]
  {
    do { return try await completed(rows) } catch {
      guard let automatic, automatic.replacesNull, rows.count > 1,
        error.isCausedByRows
      else { throw error }
      var earlier: [[StoredValue]] = []
      for row in rows {
        guard let values = try? await expressions.evaluate(row.map { $0.isRepeatable ? $0 : .constant(.null) }) else {
          try await number(&earlier, automatic)
          break
        }
        earlier.append(values)
      }
      throw error
    }
  }

  /// Removes the first rows that can be numbered together. The numbers of the rest depend on which of these are skipped.
  func nextPart(of rows: inout ArraySlice<[StoredValue]>, _ automatic: InsertPlan.AutoIncrement?) -> [[StoredValue]] {
    guard let automatic, automatic.reuse != nil, rows.count > 1 else { return Array(rows.take(rows.count)) }
    let id = automatic.sequence
    let next = session.services.sequences.firstUnused(id) ?? session.image.sequences[id]?.nextUnreserved ?? 1
    let used = reservations[id]?.highestUsed ?? next &- 1
    let generated = rows.firstIndex(where: automatic.needsValue) ?? rows.endIndex
    let advancing = rows.firstIndex { $0[automatic.column].integerValue ?? 0 > max(used, 0) } ?? rows.endIndex
    var end = max(generated, advancing)
    if let left = reservations[id]?.skipped?.valuesLeft, left < end - generated { end = generated + max(1, Int(left)) }
    // Only when the others are written is it known whether the last row of a query begins a block.
    if automatic.rowCount == 0, let last = rows[..<end].lastIndex(where: automatic.needsValue), last > generated {
      end = last
    }
    return Array(rows.take(end - rows.startIndex))
  }

  /// Writes numbered rows for `Reuse.byComputeNode`. If skipped rows leave gaps, it undoes the write and repeats it once, with the
  /// lowest values for the rows that were inserted.
  ///
  /// - Parameter write: returns the keys of the written rows. It must forget the results of an earlier call.
  func closingGaps(
    in given: [[StoredValue]], _ automatic: InsertPlan.AutoIncrement?,
    _ write: ([[StoredValue]]) async throws -> [StoredValue]
  ) async throws {
    guard let automatic, automatic.reuse == .byComputeNode, let used = reservations[automatic.sequence]?.highestUsed,
      let keys = session.dialect.generatedKeys, session.transaction != nil
    else { return _ = try await write(given) }
    var (rows, others) = (given, keys.unsent)
    let open = rows.indices.filter { place in
      rows[place][automatic.column].integerValue.map { $0 > used && others.remove($0) != nil } == true
    }
    let values = open.indices.map { used + 1 + Int64($0) }
    func writeNumbered(_ places: [Int]) async throws -> Set<StoredValue> {
      for (place, value) in zip(places, values) { rows[place][automatic.column] = .integer(value) }
      keys.unsent = others.union(values)
      // A caller that undoes the write sends the given rows again.
      defer { keys.unsent = others.union(open.compactMap { given[$0][automatic.column].integerValue }) }
      return Set(try await write(rows))
    }
    guard open.count > 1 else { return _ = try await writeNumbered(open) }
    var order = open
    let first = try await transactions.attempt { () -> Bool? in
      let written = try await writeNumbered(open)
      let isWritten = { (place: Int) in written.contains(rows[place][automatic.column]) }
      order = open.filter(isWritten) + open.filter { !isWritten($0) }
      return order == open ? true : nil
    }
    if case .undone = first { _ = try await writeNumbered(order) }
  }
}

extension PlanParameter {
  /// Whether a second evaluation has no effect.
  fileprivate var isRepeatable: Bool {
    switch self {
    case .constant, .parameter: true
    case .nextValue: false
    case .mysqlCall(_, let arguments): arguments.allSatisfy(\.isRepeatable)
    case .expression(let expression): expression.isStable && expression.parameters.allSatisfy(\.isRepeatable)
    }
  }
}
