import Metadata

/// A layout with the shard of each piece.
package struct PlannedSplit: Sendable {
  package var layout: SplitLayout
  package var shards: [ShardID]

  /// Deals the pieces out to the shards in turn.
  package init(_ layout: SplitLayout, pieces count: Int, over shards: [ShardID]) {
    (self.layout, self.shards) = (layout, shards.isEmpty ? [] : (0..<count).map { shards[$0 % shards.count] })
  }
}

/// The work of the measured statements now and after some splits.
package struct SplitEstimate: Sendable {
  package struct Side: Sendable {
    /// In reads of one row by its key.
    package var work: [ShardID: Double] = [:]
    /// The statements that do so, each with the number of such calls.
    package var askEveryPiece: [(queryID: UInt64, calls: Double)] = []
    package var needTwoPhases: [(queryID: UInt64, calls: Double)] = []

    package var totalWork: Double { work.values.sorted().reduce(0, +) }
  }

  /// A smaller gain is within the error of the estimate.
  package static let leastGain = 1.2

  package var calls: Double
  package var before: Side
  package var after: Side

  /// The factor by which capacity grows. The busiest of the shards whose work changes limits it.
  package var gain: Double {
    let changed = Set(before.work.keys).union(after.work.keys).filter { before.work[$0] != after.work[$0] }
    guard let now = changed.compactMap({ before.work[$0] }).max(),
      let then = changed.compactMap({ after.work[$0] }).max(), then > 0
    else { return 1 }
    return now / then
  }

  /// For the history. It has only figures.
  package var text: String {
    guard calls >= 1, before.totalWork > 0 else { return "no statements were measured" }
    func percent(_ part: Double, of whole: Double) -> String { "\(Int((100 * part / whole).rounded())) %" }
    func change(_ list: (Side) -> [(queryID: UInt64, calls: Double)]) -> String {
      let both = [after, before].map { percent(list($0).reduce(0) { $0 + $1.calls }, of: calls) }
      return "\(both[0]) of the calls (now \(both[1]))"
    }
    return """
      estimated from \(UInt64(min(calls, 1e18))) calls: \(percent(gain, of: 1)) of the present capacity, \
      \(percent(after.totalWork, of: before.totalWork)) of the present work; \(change(\.askEveryPiece)) ask every piece, \
      \(change(\.needTwoPhases)) need two phases
      """
  }
}

/// Judges and improves layouts by the measured statements (docs/design/pieces.md). Values in, values out.
package struct SplitEstimator {
  /// Fewer searches of a table say too little to overrule its schema. Inserts do not count, since a load has only those.
  package static let leastCalls = 1000.0
  private static let mostStatements = 500
  private static let fewRows = 8

  private let image: Image
  private let origins: KeyOrigins
  private let statements: [MeasuredStatement]
  /// For each statement, with what foreign keys add.
  private let uses: [[TableUse]]

  package init(_ measured: [MeasuredStatement], _ image: Image) {
    let valid = measured.filter { $0.calls > 0 && $0.uses.allSatisfy { image.tables[$0.tableID] != nil } }
    statements = Array(MeasuredStatement.merged(valid).prefix(Self.mostStatements))
    uses = statements.map { StatementCost.withForeignKeys($0.uses, image).map(\.use) }
    (self.image, origins) = (image, KeyOrigins(image))
  }

  /// - Parameter table: only the statements that use it count.
  package func estimate(_ splits: [PlannedSplit], for table: TableDefinition? = nil) -> SplitEstimate {
    let counted = table.map { statements(using: $0) { _ in true } } ?? statements
    let members = Set(splits.flatMap(\.layout.members).map(\.table.id))
    func side(_ splits: [PlannedSplit]) -> SplitEstimate.Side {
      var (side, places) = (SplitEstimate.Side(), TablePlaces(image, origins, after: splits))
      for statement in counted {
        let cost = StatementCost(statement, image) { places.place(of: $0, preferring: members) }
        for (shard, work) in cost.work { side.work[shard, default: 0] += work * statement.calls }
        if cost.asksEveryPiece { side.askEveryPiece.append((statement.queryID, statement.calls)) }
        if cost.twoPhaseShare > 0.01 {
          side.needTwoPhases.append((statement.queryID, statement.calls * cost.twoPhaseShare))
        }
      }
      return side
    }
    return SplitEstimate(calls: counted.reduce(0) { $0 + $1.calls }, before: side([]), after: side(splits))
  }

  /// Corrects the choice of global indexes and mirrors. Indexes that are requested already stay global.
  package func improved(_ given: PlannedSplit) -> PlannedSplit {
    var split = given
    split.layout.mirrors.removeAll { id in
      guard let table = image.tables[id] else { return true }
      // Each write undoes a mirror.
      return calls(using: table) { $0.deletes || !$0.updated.isEmpty } > 10 + calls(using: table) { _ in true } / 10_000
    }
    let catalog = GlobalIndexes(image)
    for (place, member) in given.layout.members.enumerated()
    where calls(using: member.table, { !$0.inserts && !$0.read.isEmpty }) >= Self.leastCalls {
      for index in image.indexes(of: member.table.id)
      where catalog.obstacle(to: index, splitBy: member.key?.column) == nil {
        guard catalog.option(of: index) != false else { continue }
        if catalog.state(of: index) == nil { split = choosing(index, ofMember: place, in: split) }
        cover(index, of: &split.layout.members[place])
      }
    }
    return split
  }

  private func cover(_ index: IndexDefinition, of member: inout SplitLayout.Member) {
    guard image.featureLevel >= FeatureLevel.scaling, member.table.hasUniqueEntries(index), let key = member.key,
      var options = member.options(of: index, image), !options.includesAllColumns
    else { return }
    let chosen = CoveringColumns(
      table: member.table, statements: statements(using: member.table) { _ in true }, image: image
    )
    .attributes(for: index, splitBy: key.column, present: options.includedAttributes)
    guard chosen != options.includedAttributes else { return }
    options.includedAttributes = chosen
    member.globalIndexes.removeAll { $0.id == index.id }
    if let state = GlobalIndexes(image).state(of: index), state.failure == nil {
      member.rebuiltIndexes.append(.init(id: index.id, options: options))
    } else {
      member.globalIndexes.append(.init(id: index.id, options: options))
    }
  }

  private func choosing(_ index: IndexDefinition, ofMember place: Int, in split: PlannedSplit) -> PlannedSplit {
    let (member, first) = (split.layout.members[place], index.parts[0].column)
    func with(_ options: GlobalIndex.Options?) -> PlannedSplit {
      var changed = split
      changed.layout.members[place].globalIndexes =
        member.globalIndexes.filter { $0.id != index.id } + (options.map { [.init(id: index.id, options: $0)] } ?? [])
      return changed
    }
    func work(_ split: PlannedSplit) -> Double { estimate([split], for: member.table).after.totalWork }
    let places = TablePlaces(image, origins, after: [])
    let reads = statements(using: member.table) { use in
      !use.inserts
        && use.searched.contains(image.tables[use.tableID].map { places.firstAttribute(of: index, in: $0) } ?? 0)
    }
    let plain = GlobalIndex.Options(hashesRuns: first > 0 && member.table.columns[first - 1].sequenceID != nil)
    guard let chosen = member.globalIndexes.first(where: { $0.id == index.id }) else {
      let isCandidate =
        !reads.isEmpty && index.options.condition == nil && findsFewRows(index.parts[0], member.table, reads)
      return isCandidate && work(with(plain)) * SplitEstimate.leastGain < work(split) ? with(plain) : split
    }
    if reads.isEmpty, !index.isUnique, GlobalIndexes(image).option(of: index) == nil { return with(nil) }
    return chosen.options.includesAllColumns && work(with(plain)) < work(split) ? with(plain) : split
  }

  /// `StatementCost` assumes that. An expression has no statistics, so its columns and the rows of its searches must show it.
  private func findsFewRows(_ part: IndexDefinition.Part, _ table: TableDefinition, _ reads: [MeasuredStatement])
    -> Bool
  {
    guard part.expression != nil else { return hasFewRowsPerValue(part.column, table) }
    let (rows, calls) = (reads.map(\.rows).reduce(0, +), reads.map(\.calls).reduce(0, +))
    return rows <= Double(Self.fewRows) * calls
      && table.inputs(of: [part.expression]).contains { hasFewRowsPerValue($0, table) }
  }

  private func hasFewRowsPerValue(_ column: Int, _ table: TableDefinition) -> Bool {
    guard let statistics = image.statistics(of: table.id) else { return false }
    return statistics.columns.contains {
      $0.name == table.columns[column - 1].name && Self.fewRows * $0.distinctCount >= statistics.rowCount
    }
  }

  private func statements(using table: TableDefinition, _ test: (TableUse) -> Bool) -> [MeasuredStatement] {
    let ids = Set(image.ancestry(of: table).map(\.id) + [table.id])
    return zip(statements, uses).filter { $1.contains { ids.contains($0.tableID) && test($0) } }.map(\.0)
  }

  private func calls(using table: TableDefinition, _ test: (TableUse) -> Bool) -> Double {
    statements(using: table, test).reduce(0) { $0 + $1.calls }
  }
}
