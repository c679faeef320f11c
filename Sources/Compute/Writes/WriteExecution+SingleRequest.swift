import KeyConstraints
import Metadata
import PreparedStatements
import SQLAnalysis
import SQLTypes
import WriteRequests

/// A write that needs one request, and no waiting before it.
package struct SingleRequest {
  package let chunk: WriteChunk
  package var checks: ReferenceChecks?
  /// In place of `checks`, if the tablet returns no keys. They are needed only if a lookup misses.
  package var keys: (() -> CheckedKeys)?
  /// See `WriteOutcome`.
  package var offered = 0
  package var lookups: Int?
}

extension WriteExecution {
  private static let maximumRows = 16

  /// nil: `write` has to do it, and nothing was done.
  ///
  /// - Parameter commits: the statement is a transaction of its own.
  package func singleRequest(
    of plan: WritePlan, _ parameters: [StoredValue], _ routes: PreparedRoutes, commits: Bool, returnsRows: Bool
  )
    -> SingleRequest?
  {
    if let table = routes.plainlyChangedTable, commits ? !returnsRows : keptCounter(of: table) == nil,
      let shared = sharedRoute(routes.route(for: parameters)),
      shared.sentWrite[0].locksGaps == (session.transaction?.locksGaps == true),
      shared.fragment.isKeyed || shared.sentWrite[0].locksSearch == locksSearch
    {
      return expressions.evaluateAtOnce(routes.parameters, with: parameters).map {
        SingleRequest(chunk: shared.chunk(with: $0))
      }
    }
    switch plan {
    case .modify(let modify):
      guard commits || keptCounter(of: modify.relation.tableID) == nil else { return nil }
      if let (sequence, value) = modify.counter {
        guard let assigned = expressions.evaluateAtOnce([value], with: parameters)?.first?.integerValue,
          let next = session.services.sequences.firstUnused(sequence)
            ?? session.image.sequences[sequence]?.nextUnreserved,
          assigned < next
        else { return nil }
      }
      // Any number of rows could come, which must be safe before a commit.
      guard !(commits && returnsRows),
        let route = routes.route(for: parameters)
          ?? modify.bind(parameters).only.map({ routes.keep($0, for: parameters) }),
        let values = expressions.evaluateAtOnce(routes.parameters, with: parameters),
        let chunk = chunk([change(route.fragment, values)])
      else { return nil }
      if modify.counter == nil { route.share(chunk) }
      return SingleRequest(chunk: chunk)
    case .insert(let insert):
      return commits && insert.checks != nil ? nil : singleRequest(of: insert, parameters, routes)
    case .rowwise: return nil
    }
  }

  private func singleRequest(of plan: InsertPlan, _ parameters: [StoredValue], _ routes: PreparedRoutes)
    -> SingleRequest?
  {
    guard case .values(let given) = plan.source, given.count <= Self.maximumRows, plan.isPlain, !plan.numbersRows,
      plan.autoIncrement == nil || given.count == 1, plan.arbiter == nil
    else { return nil }
    // A serial column's value is only looked at, until it is certain that it is used.
    var sequence: ObjectID?
    var rows: [[StoredValue]] = []
    for row in given {
      let values = expressions.evaluateAtOnce(row, with: parameters) { id in
        guard exchange(&sequence, with: id) == nil, (try? admission.checkNextValue(id)) != nil else {
          return nil
        }
        return session.services.sequences.upcoming(id)
      }
      guard let values else { return nil }
      rows.append(values)
    }
    var isGenerated = false
    if let automatic = plan.autoIncrement {
      isGenerated = automatic.needsValue(rows[0])
      guard sequence == nil, let row = numberedAtOnce(rows[0], automatic) else { return nil }
      (rows[0], sequence) = (row, isGenerated ? automatic.sequence : nil)
    }
    guard let request = request(inserting: rows, plan, parameters, routes) else { return nil }
    guard let used = sequence ?? plan.autoIncrement?.sequence else { return request }
    let (sequences, claims) = (session.services.sequences, session.claims(on: used))
    if let sequence, let value = sequences.take(sequence, for: claims) { session.took(value, ofSequence: sequence) }
    if let automatic = plan.autoIncrement, case let value = rows[0][automatic.column].integerValue {
      if isGenerated { session.sequences.firstOfStatement = value } else { session.sequences.givenInStatement = value }
      if !isGenerated { _ = sequences.pass(value ?? 0, automatic.sequence, for: claims) }
      lastNumbering = Numbering(
        sequence: automatic.sequence, claim: claims[0], rows: .one(leavesGap: isGenerated && automatic.leavesGaps))
    }
    return request
  }

  private func request(
    inserting rows: [[StoredValue]], _ plan: InsertPlan, _ parameters: [StoredValue], _ routes: PreparedRoutes
  ) -> SingleRequest? {
    let leaf = rows.count == 1 && routes.insertions != nil ? try? plan.router.leaf(for: rows[0]) : nil
    let keys = plan.checks.map { checks in { CheckedKeys(checks, inserted: rows) } }
    if let leaf, let shared = sharedRoute(routes.insertions?[leaf]),
      plan.checks.map({ admitsLookups(of: shared, for: rows[0], $0) }) != false
    {
      return SingleRequest(chunk: shared.chunk(with: rows[0]), keys: keys, offered: 1, lookups: shared.lookups.count)
    }
    let unchecked = plan.withoutChecks
    guard let groups = try? (unchecked ?? plan).route(rows, parameters: parameters), groups.count == 1,
      let common = expressions.evaluateAtOnce(groups[0].fragment.parameters)
    else { return nil }
    let inserts = [
      WriteFragment(
        fragment: groups[0].fragment, rows: common.isEmpty ? rows : rows.map { $0 + common }, kind: .insert,
        isInsert: true)
    ]
    let lookups = plan.checks == nil ? [] : referenceLocks(inserts, rows, plan)
    guard let lookups, let chunk = chunk(inserts + lookups) else { return nil }
    if let leaf, let route = route(of: groups[0].fragment, lookups, plan.checks) {
      route.share(chunk)
      routes.insertions?[leaf] = route
    }
    if unchecked != nil {
      return SingleRequest(chunk: chunk, keys: keys, offered: rows.count, lookups: lookups.rowCount)
    }
    return SingleRequest(chunk: chunk, checks: plan.checks, offered: rows.count, lookups: lookups.rowCount)
  }

  /// The route, if an earlier run has left a chunk there that this one may send again.
  private func sharedRoute(_ route: PreparedRoutes.Route?) -> PreparedRoutes.Route? {
    session.transaction?.watches.isEmpty != false && route?.sentWrite.isEmpty == false ? route : nil
  }

  private func chunk(_ fragments: [WriteFragment]) -> WriteChunk? {
    guard !writer.isWatched(fragments[0]), fragments[0].affectedEntries == nil else { return nil }
    var chunks = WriteChunks(fragments, to: fragments[0].fragment.shardID)
    let chunk = chunks.next()
    return chunks.isAtEnd ? chunk : nil
  }
}

extension [Fragment] {
  fileprivate var only: Fragment? { count == 1 ? first : nil }
}
