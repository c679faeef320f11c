import Metadata

// What a plan needs of the compute node. The short path and batches both go by this.
extension AnalyzedStatement {
  /// Whether tablets run the whole plan once its parameters have values. It is then one request if those lead to one shard.
  package var fitsOneRequest: Bool {
    guard isSimple, !undoesMirror, dependencies.clockLiteral == nil else {
      return false
    }
    switch plan {
    case .query(let plan):
      return command == .select && !columns.isEmpty && plan.rowCounts.isEmpty
        && (plan.pushdown != nil || plan.relations.isEmpty)
        && (plan.locks == nil || plan.rowLocks?.wait == .block)
    case .write(.modify(let plan)): return plan.checks == nil && plan.fallback == nil
    case .write(.insert(let plan)): return if case .values = plan.source { plan.guardedKeys.isEmpty } else { false }
    case .write(.rowwise): return false
    }
  }

  private var undoesMirror: Bool {
    let locks = if case .query(let plan) = plan { plan.locks != nil } else { false }
    return dependencies.tablets.values.contains { tablet in
      guard let phase = tablet.automaticMirror?.phase else { return false }
      return locks ? phase > .undone : phase >= .closing && writes.contains { $0.table == tablet.tableID }
    }
  }

  /// Whether each run writes at most one row, and only the order of the runs within a tablet can matter.
  package func canBeBatched(in image: @autoclosure () -> Image) -> Bool {
    guard fitsOneRequest, !dependencies.readsStatementTime else { return false }
    switch plan {
    case .write(.modify(let plan)):
      // On several shards, rows would be locked in another order than the client has chosen.
      return plan.isKeyed && plan.relation.tablets.count == 1 && plan.relation.tablets[0].copies.isEmpty
    case .write(.insert(let plan)):
      guard case .values(let rows) = plan.source, rows.count == 1, plan.autoIncrement == nil else { return false }
      let tablets = plan.router.tree.leaves
      return tablets.allSatisfy(\.copies.isEmpty) && (tablets.count == 1 || plan.isPlain && columns.isEmpty)
        && plan.checks.map { plan.isPlain && !$0.refersToItself(image()) } ?? true
    case .query, .write(.rowwise): return false
    }
  }
}

extension ReferenceChecks {
  /// Then a row could refer to a later one.
  fileprivate func refersToItself(_ image: Image) -> Bool {
    let own = Set(image.family(of: tableID).map(\.id))
    return referencing.contains {
      !own.isDisjoint(with: image.family(of: $0.reference.key.referencedTableID).map(\.id))
    }
  }
}
