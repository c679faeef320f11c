import Metadata

/// A table that a plan changes. Guards read these, whatever command has led to the plan.
package struct PlannedWrite: Sendable, Hashable {
  package var table: ObjectID
  /// Some of `insert`, `update` and `delete`.
  package var events: Trigger.Kind

  package init(table: ObjectID, events: Trigger.Kind) { (self.table, self.events) = (table, events) }

  /// The table, its partitions, and the tables of which it is a partition.
  package func affectedTables(in image: Image) -> Set<ObjectID> {
    Set(image.family(of: table).map(\.id)).union(sequence(first: table) { image.tables[$0]?.partition?.parentID })
  }

  /// What the actions of foreign keys may change after these writes, directly or through other actions.
  package static func actions(following writes: [PlannedWrite], in image: Image) -> [PlannedWrite] {
    var (pending, found) = (writes.filter { $0.events != .insert }, [PlannedWrite]())
    while let write = pending.popLast() {
      for (table, key) in image.references(to: write.table) + image.references(below: write.table) {
        let next = PlannedWrite(table: table.id, events: [.update, .delete])
        guard [key.options.onDelete, key.options.onUpdate].contains(where: { $0 != .noAction && $0 != .restrict }),
          !found.contains(next)
        else { continue }
        found.append(next)
        pending.append(next)
      }
    }
    return found
  }
}

extension WritePlan {
  package var writes: [PlannedWrite] {
    switch self {
    case .insert(let plan): [PlannedWrite(table: plan.tableID, events: plan.events)]
    case .modify(let plan): [PlannedWrite(table: plan.relation.tableID, events: plan.event)]
    case .rowwise(let plan):
      ([plan] + plan.companions).map { PlannedWrite(table: $0.table.id, events: Trigger.Kind($0.events)) }
    }
  }
}

extension Plan {
  var writes: [PlannedWrite] { if case .write(let plan) = self { plan.writes } else { [] } }

  /// The query that it returns or inserts.
  package var source: QueryPlan? {
    switch self {
    case .query(let plan): plan
    case .write(.insert(let plan)): if case .query(let query, _) = plan.source { query } else { nil }
    case .write(.rowwise(let plan)): if case .rows(.query(let query, _), _) = plan.source { query } else { nil }
    case .write(.modify): nil
    }
  }
}

extension AnalyzedStatement {
  /// Whether it is one plan that the tablets run without help.
  var isSimple: Bool {
    if case .write(.rowwise) = plan { return false }
    return parts.isEmpty && subqueryLocks.isEmpty && !dependencies.runsRoutines
  }

  /// Whether it reads in one step, and may write in another.
  package var isCompound: Bool {
    if case .write(.insert(let insert)) = plan, case .query = insert.source { return true }
    return !isSimple
  }

  /// Whether several of its plans read tables without locking them. They need one snapshot.
  package var readsInParts: Bool {
    (parts.map(\.statement) + [self]).count { $0.plan.source.map { !$0.relations.isEmpty && $0.locks == nil } == true }
      > 1
  }

  /// Whether one of its plans searches for rows to lock or change, and another reads tables too. The searches must then start from
  /// the statement's snapshot.
  package var searchesInParts: Bool {
    let readers = (parts.map(\.statement) + [self]).filter {
      !$0.searchedTables.isEmpty || $0.plan.source?.relations.isEmpty == false
    }
    guard readers.count > 1, readers.contains(where: { !$0.searchedTables.isEmpty }) else { return false }
    // A queue's worker locks rows with SKIP LOCKED and then changes only those. They stay as they are, and a
    // snapshot would make all workers compete for the same ones.
    let takesJobs =
      readers.count == 2 && readers[0].plan.source?.rowLocks?.wait == .skipLocked && !readers[1].plan.writes.isEmpty
      && readers[1].searchedTables.count == 1 && readers[0].searchedTables.contains(readers[1].searchedTables[0])
    return !(takesJobs && parts.contains(where: \.locksAllTargets))
  }

  /// Whether a query or a STABLE function may run after one of its writes, or after one that its triggers or functions make.
  /// In MySQL's dialect such a read sees those writes.
  package var readsAfterWriting: Bool {
    guard !isSimple, !dependencies.isMySQL else { return false }
    if writes.isEmpty {
      return command == .select && dependencies.runsStableRoutines && !dependencies.volatileRoutines.isEmpty
    }
    guard parts.isEmpty, !dependencies.runsRoutines, case .write(.rowwise(let plan)) = plan else { return true }
    if case .query(let returning)? = plan.returning, !returning.relations.isEmpty { return true }
    return self.plan.source != nil || plan.checks.contains { !$0.query.relations.isEmpty }
      || plan.search?.actions.contains { $0.late != nil } == true || plan.hasReadingCondition
      || plan.rules.hasLateSubquery
  }

  /// Those of `searchedTables` that it needs to find unchanged, because it sees or locks their newest rows.
  package var exposedTables: [ObjectID] {
    var query = plan.source
    if case .write(.rowwise(let plan)) = plan, let search = plan.search { query = search.query }
    guard query?.hidesWrites == true else { return searchedTables }
    return searchedTables.filter((plan.writes.map(\.table) + lockedTables).contains)
  }

  /// The tables that its own plan reads while it locks rows.
  package var searchedTables: [ObjectID] {
    if case .write(.modify(let plan)) = plan { return [plan.relation.tableID] }
    if case .write(.rowwise(let plan)) = plan, case .search(let search) = plan.source {
      return search.query.relations.map(\.tableID)
    }
    return plan.source.flatMap { $0.locks == nil ? nil : $0.relations.map(\.tableID) } ?? []
  }
}
