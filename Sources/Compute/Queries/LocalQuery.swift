import ClusterTransactions
import EventLoop
import LocalSQL
import RowStreams
import SQLPlanner
import SQLTypes
import SessionCore
import SessionModel
import ShardClient
import SystemCatalog

/// Runs a query in the compute node's SQLite, over the rows that a `FetchSchedule` asks of the shards.
@LoopActor
struct LocalQuery {
  var reading: QueryExecution
  let inputs: [BoundInput]
  let scope: StatementScope

  private var session: SessionState { reading.session }

  func open(
    _ sql: String, _ parameters: [PlanParameter], lookups: BoundLookups?, columnCount: Int
  ) async throws(AttemptFailure) -> any BatchSource {
    let schedule = self.schedule
    let entries = (inputs + (lookups?.inputs ?? [])).flatMap(\.entrySources).filter { reading.trusts($0) }
    let fragments = inputs.flatMap { $0.fragments ?? [] } + (lookups?.fragments ?? []) + entries.flatMap(\.candidates)
    let hasRounds = schedule.hasRounds || lookups != nil || !entries.isEmpty
    let requests = hasRounds ? fragments.map { [$0] } : reading.grouped(fragments)
    func attempt(at snapshot: ClusterSnapshot?) async throws(AttemptFailure) -> any BatchSource {
      let rounds = lookups.map(SharedLookups.init)
      // A cursor or a stepwise write computes later rows with later settings.
      if let lookups, !(lookups.readsSettings && (scope.isComputedByFetch || reading.isStepwise)) {
        let query = LocalQuery(reading: reading, inputs: lookups.inputs, scope: scope)
        let source = try await query.run(
          lookups.sql, lookups.parameters, columnCount, query.schedule, lookups, rounds, at: snapshot)
        if let source { return source }
        scope.abandonedLookups.insert(lookups.sql)
      }
      rounds?.use { $0.abandon() }
      guard let source = try await run(sql, parameters, columnCount, schedule, nil, rounds, at: snapshot) else {
        preconditionFailure("only lookups are abandoned")
      }
      return source
    }
    if lookups == nil, schedule.isRepeatable, parameters.areConstant,
      let source = try await reading.guessing(requests, attempt)
    {
      return source
    }
    return try await attempt(at: reading.snapshot(for: requests, areCandidates: hasRounds, scope))
  }

  private var schedule: FetchSchedule {
    FetchSchedule(
      inputs, languages: SharedLookups.languages, takesChances: !reading.locksGaps,
      leastBatches: session.services.batches.joinBatches)
  }

  /// nil if the lookups are abandoned.
  private func run(
    _ sql: String, _ parameters: [PlanParameter], _ columnCount: Int, _ schedule: FetchSchedule,
    _ lookups: BoundLookups?, _ rounds: SharedLookups?, at snapshot: ClusterSnapshot?
  ) async throws(AttemptFailure) -> (any BatchSource)? {
    var (schedule, snapshot) = (schedule, snapshot)
    let run = session.services.local.open(context: session.localContext, scope: scope.cancellation)
    var dryRuns: DryRuns?
    if let rounds {
      run.attach(rounds)
      dryRuns = lookups.map { DryRuns(self, $0, rounds, in: run, columnCount: columnCount, at: snapshot) }
    }
    do throws(AttemptFailure) {
      for input in inputs { run.create(input) }
      try await failingAsync { () throws(SQLError) in try await loadGivenRows(&schedule, into: run) }
      if snapshot == nil, schedule.needsBatches {
        // The batches of a fragment are several requests, which must all see one moment.
        let requests = inputs.flatMap { $0.fragments ?? [] }.map { [$0] }
        snapshot = try await reading.snapshot(for: requests + requests, areCandidates: true, scope)
      }
      try await fetch(&schedule, at: snapshot, into: run)
      let values = try await failingAsync { () throws(SQLError) in
        var loaded: [Int: [[StoredValue]]] = [:]
        let memo = CatalogMemo()
        for (index, input) in inputs.enumerated() {
          guard case .virtual(let relation, let columns, let key) = input.source, relation.content != .given else {
            continue
          }
          loaded[index] = try await load(relation, columns, key, loaded, memo, into: input.table, run)
        }
        return try await reading.engine.expressions.evaluate(parameters)
      }
      while true {
        if let dryRuns, try await !dryRuns.fetchLookups(values, &schedule) {
          run.close()
          return nil
        }
        run.query(sql, values: values, columnCount: columnCount)
        guard let required = schedule.requiredRows else {
          return LocalSource(run, columnCount: columnCount, isStepwise: reading.isStepwise)
        }
        let rows = try await failingAsync { () throws(SQLError) in try await result(of: run, columnCount) }
        if rows.rowCount >= required {
          run.close()
          return StaticSource(rows)
        }
        for input in schedule.widen(foundRows: rows.rowCount) { run.clear(inputs[input].table) }
        try await fetch(&schedule, at: snapshot, into: run)
      }
    } catch {
      run.close()
      throw error
    }
  }

  func fetch(
    _ schedule: inout FetchSchedule, at snapshot: ClusterSnapshot?, into run: any LocalRun
  ) async throws(AttemptFailure) {
    func load(_ rows: FetchSchedule.Rows) async throws(SQLError) {
      try await run.load(inputs[rows.input].table, rowCount: rows.count, values: rows.values)
    }
    func send(_ given: [FetchSchedule.Fetch]) async throws(AttemptFailure) {
      var fetches = given
      for (input, probes) in schedule.probes(for: fetches) {
        let empty = try await PieceFinder(reading, scope).emptyPieces(probes, at: snapshot)
        schedule.skip(empty ?? [], of: input, in: &fetches)
      }
      try await read(fetches.map(\.fragment), input: { inputs[fetches[$0].input].table }, at: snapshot) {
        (rows, place) throws(SQLError) in
        if let ready = try schedule.receive(rows.values, count: rows.rowCount, ofFetch: place) { try await load(ready) }
      }
    }
    while let fetches = schedule.beginRound() {
      try await send(fetches)
      for batches in schedule.batches {
        run.query(batches.sql, values: [], columnCount: 1)
        var rows = LocalRows()
        while !rows.areLast {
          rows = try await failingAsync { () throws(SQLError) in
            try await run.next(maximumRows: batches.count, closesAtEnd: false)
          }
          var keys = rows.values[...]
          while let batch = schedule.fetches(taking: &keys, of: batches) { try await send(batch) }
        }
      }
      try await failingAsync { () throws(SQLError) in for rows in try schedule.endRound() { try await load(rows) } }
    }
    for input in inputs.indices {
      if let sql = schedule.orderSQL(of: input) { run.reorder(inputs[input].table, by: sql) }
    }
  }

  /// Sends one request to each shard. Both closures get the index of a fragment; `input` names it for EXPLAIN.
  func read(
    _ fragments: [Fragment], input: (Int) -> String, at snapshot: ClusterSnapshot?,
    receive: @LoopActor (ShardReader.Rows, Int) async throws(SQLError) -> Void
  ) async throws(AttemptFailure) {
    let byShard = Dictionary(grouping: fragments.indices) { fragments[$0].shardID }
    let groups = byShard.keys.sorted().compactMap { byShard[$0] }
    var meter =
      scope.cancellation.shardWork == nil
      ? nil : RoundMeter(fragments.indices.map { (fragments[$0].name(in: input($0)), fragments[$0].sql) })
    defer { meter?.end(in: scope) }
    let readers = try await reading.readers(groups.map { $0.map { fragments[$0] } }, at: snapshot, scope)
    defer { for reader in readers { reader.close() } }
    do throws(SQLError) {
      for (reader, group) in zip(readers, groups) {
        while let rows = try await reader.next() {
          try scope.check()
          meter?.count(rows, ofFetch: group[rows.fragment])
          try await receive(rows, group[rows.fragment])
        }
      }
    } catch {
      await reading.awaitTrial(readers)
      throw reading.retry(after: readers) ?? .failed(error)
    }
  }

  /// All rows of a query with a small LIMIT.
  private func result(of run: any LocalRun, _ columnCount: Int) async throws(SQLError) -> RowBatch {
    var all = LocalRows()
    while !all.areLast {
      let rows = try await run.next(maximumRows: .max, closesAtEnd: false)
      (all.count, all.areLast) = (all.count + rows.count, rows.areLast)
      all.values += rows.values
    }
    return RowBatch(columnCount: columnCount, rowCount: all.count, values: all.values)
  }

  /// Loads the rows that the statement has itself: those of its parts, of transition tables, and those that it is writing. Their
  /// keys narrow what is fetched.
  private func loadGivenRows(_ schedule: inout FetchSchedule, into run: any LocalRun) async throws(SQLError) {
    for (index, input) in inputs.enumerated() {
      guard case .virtual(let relation, let columns, _) = input.source, relation.content == .given else { continue }
      schedule.expectRows(of: index)
      let source = try givenRows(relation)
      while let batch = try await source.next() {
        try scope.check()
        for piece in Self.pieces(batch.rows.map { row in columns.map { row[$0] } }) {
          try schedule.noteKeys(of: FetchSchedule.Rows(input: index, count: piece.rowCount, values: piece.values))
          try await run.load(input.table, rowCount: piece.rowCount, values: piece.values)
        }
      }
    }
  }

  private func givenRows(_ relation: VirtualRelation) throws(SQLError) -> any BatchSource {
    if let part = scope.parts[relation.name] { return part.source() }
    if relation.name == RuleRows.name, let rows = session.routines.ruleRows { return rows.source() }
    let given =
      relation.name == RowwisePlan.givenName
      ? session.routines.writtenRows : session.routines.statement?.tables[relation.name]
    guard let rows = given else { throw SQLError(.internalError, "the rows of \"\(relation.name)\" are missing") }
    // Written rows may have operands that only a later query needs.
    let width = rows.first?.count ?? relation.columns.count
    guard width == relation.columns.count || relation.name == RowwisePlan.givenName else {
      throw SQLError(.objectInUse, "the columns of \"\(relation.name)\" have changed while its trigger ran")
    }
    return StaticSource(RowBatch(columnCount: width, rows: rows))
  }

  /// Loads a table of the system catalog or of the schema `kunlog`.
  ///
  /// - Parameter loaded: the rows of inputs that are loaded already, if they are few.
  /// - Returns: its rows, if they are few.
  private func load(
    _ relation: VirtualRelation, _ columns: [Int], _ key: VirtualKey?, _ loaded: [Int: [[StoredValue]]],
    _ memo: CatalogMemo,
    into table: String, _ run: any LocalRun
  ) async throws(SQLError) -> [[StoredValue]]? {
    if relation.isHistory {
      try await reading.engine.views.readHistory(
        key, columns: columns.map { relation.columns[$0].name }, scope
      ) {
        (rows) async throws(SQLError) in
        for piece in Self.pieces(rows) { try await run.load(table, rowCount: piece.rowCount, values: piece.values) }
      }
      return nil
    }
    let pieces: [(rowCount: Int, values: [UInt8])]
    var few: [[StoredValue]]?
    if let rows = await reading.engine.views.rows(of: relation) {
      pieces = Self.pieces(rows.map { row in columns.map { row[$0] } })
    } else {
      // A large catalog takes a while, so this runs on the statement's thread.
      let catalog = session.catalogView.with(allDatabases: session.services.metadata.image)
      (pieces, few) = try await run.compute {
        let restricted = catalog.restricted(by: key) { input, column in loaded[input]?.map { $0[column] } }
        let rows = restricted.rows(of: relation, columns: columns, memo: memo)
        return (Self.pieces(rows), rows.count <= Self.fewRows ? rows : nil)
      }
    }
    for piece in pieces {
      try await run.load(table, rowCount: piece.rowCount, values: piece.values)
    }
    return few
  }

  /// Up to this many rows are used as lookup keys for the next catalog table.
  private nonisolated static let fewRows = 2000

  /// Encodes rows in pieces of a thousand.
  private nonisolated static func pieces(_ rows: [[StoredValue]]) -> [(rowCount: Int, values: [UInt8])] {
    stride(from: 0, to: rows.count, by: 1000).map { start in
      let end = min(start + 1000, rows.count)
      var encoded: [UInt8] = []
      for row in rows[start..<end] {
        for value in row { RowCodec.append(value, to: &encoded) }
      }
      return (end - start, encoded)
    }
  }
}

/// Measures the fetches of one round, for EXPLAIN ANALYZE.
@LoopActor
private struct RoundMeter {
  private let fetches: [(name: String, sql: String)]
  private let start = Loop.now
  private var work: [Explanation.Work]

  init(_ fetches: [(name: String, sql: String)]) {
    (self.fetches, work) = (fetches, fetches.map { _ in Explanation.Work() })
  }

  private var microseconds: Int { Int(Loop.now - start) / 1000 }

  mutating func count(_ rows: ShardReader.Rows, ofFetch fetch: Int) {
    if work[fetch].rows == 0 { work[fetch].firstMicroseconds = microseconds }
    work[fetch].rows += rows.rowCount
    work[fetch].sizeBytes += rows.values.count
    work[fetch].lastMicroseconds = microseconds
  }

  func end(in scope: StatementScope) {
    for ((name, sql), var part) in zip(fetches, work) {
      scope.fragmentNames[sql] = name
      part.loops = 1
      if part.rows == 0 { (part.firstMicroseconds, part.lastMicroseconds) = (microseconds, microseconds) }
      scope.fragmentWork[name, default: Explanation.Work()].add(part)
    }
  }
}
