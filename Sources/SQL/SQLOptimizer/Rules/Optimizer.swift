/// Rewrites a query by an ordered list of rules. Tests/SQLTests/Files/rules shows what each one does to a plan.
package struct Optimizer {
  /// The moments at which planners call the optimizer.
  enum Stage: Int, CaseIterable {
    /// First, for all plans of a query. Conditions are collected and partitions pruned afterwards.
    case everyPlan
    /// For the plan in which one shard runs the whole query.
    case oneShard
    /// For a plan over several shards or tablets.
    case distributed
    /// For such a plan, if the compute node must do more than merge rows.
    case beforeCutting
    /// Cuts such a plan into islands and a rest for the compute node.
    case cutting
    /// For a fragment of such a plan, unless the keys of another input may decide where its join begins.
    case joinOrder
    /// For any fragment that gets no keys of another input: rewrites that let an index find few rows.
    case indexes
    /// Last, before the SQL of any fragment is written.
    case shardSQL
    /// Last, before the SQL of the compute node is written.
    case computeSQL
  }

  /// Neighbours in a stage share one pass over the tree, except for rules that get only the root. So each of them sees
  /// an outer query before any of them sees its subqueries.
  private static let list: [(rule: any RewriteRule.Type, stages: [Stage])] = [
    (TrimColumns.self, [.everyPlan]),
    (DropSelfJoins.self, [.everyPlan]),
    (FactorOr.self, [.everyPlan]),
    (CompareDates.self, [.everyPlan]),
    (ReduceOuterJoins.self, [.everyPlan]),
    (TurnRightJoins.self, [.everyPlan]),
    (LimitFullJoins.self, [.everyPlan]),
    (SeparateGroupingSets.self, [.everyPlan]),
    (JoinBranches.self, [.everyPlan]),
    (OpenBarriers.self, [.everyPlan]),
    (LimitBarriers.self, [.everyPlan]),
    (ReadIndexValues.self, [.everyPlan]),
    (FirstRows.self, [.everyPlan]),
    (SortGroups.self, [.everyPlan]),

    (MergeSubqueries.self, [.oneShard, .distributed]),
    (GroupBranches.self, [.oneShard, .distributed]),
    (LimitNumberedRows.self, [.oneShard, .distributed]),
    (LimitExists.self, [.distributed]),
    (DropBranches.self, [.distributed]),
    (DropDistinct.self, [.distributed]),
    (StoreRowCounts.self, [.distributed]),
    (LimitBranches.self, [.distributed]),
    (CompleteOrder.self, [.distributed]),
    (LimitJoins.self, [.distributed]),
    (JoinSubqueries.self, [.oneShard, .beforeCutting]),

    (PushSubqueries.self, [.cutting]),
    (SplitLimit.self, [.cutting]),
    (SplitAggregates.self, [.cutting]),
    (GroupJoins.self, [.cutting]),

    (OrderJoins.self, [.oneShard, .joinOrder]),

    (FilterSubqueries.self, [.indexes]),
    (ProbeExtremes.self, [.indexes]),
    (LimitDistinctKeys.self, [.indexes]),
    (LimitNullableKeys.self, [.indexes]),

    (SplitFullJoins.self, [.shardSQL, .computeSQL]),
    (OrderLookups.self, [.shardSQL]),
    (OrderSubqueries.self, [.shardSQL, .computeSQL]),
  ]

  /// For tests: the name of one rule that the optimizer leaves out.
  package static let skippedRuleSetting = "kunlog.skipped_rule"

  package static var ruleNames: [String] { list.map { $0.rule.name } }

  private struct Entry {
    let rule: any RewriteRule.Type
    let settings: [Rule]
    let scope: RuleScope
  }

  /// The rules of each pass, by stage.
  private static let passes = Stage.allCases.map { stage in
    var passes: [[Entry]] = []
    for (rule, stages) in list where stages.contains(stage) {
      if rule.scope == .root || passes.last?.last?.scope ?? .root == .root { passes.append([]) }
      passes[passes.count - 1].append(Entry(rule: rule, settings: rule.settings, scope: rule.scope))
    }
    return passes
  }

  let rewriter: Rewriter
  let facts: QueryFacts

  func run(_ stage: Stage, on query: Query) -> Query {
    var context = RuleContext(stage: stage, rewriter: rewriter, facts: facts, root: query)
    for pass in Self.passes[stage.rawValue] {
      var rules: [(rule: any RewriteRule, scope: RuleScope)] = []
      for entry in pass {
        guard let rule = entry.rule.make(context), isEnabled(entry) else { continue }
        rules.reserveCapacity(pass.count)
        rules.append((rule, entry.scope))
      }
      guard !rules.isEmpty else { continue }
      func apply(to given: Query, isRoot: Bool) -> Query {
        var query = given
        for (rule, scope) in rules where !isRoot || scope != .subqueries {
          if let changed = rule.apply(to: query) { query = changed }
        }
        return query
      }
      let root = context.root
      context.root = rules[0].scope == .root ? apply(to: root, isRoot: true) : rewriter.rewrite(root, by: apply)
    }
    return context.root
  }

  private func isEnabled(_ entry: Entry) -> Bool {
    entry.settings.allSatisfy(rewriter.rules.contains) && facts.skippedRule.map { $0 != entry.rule.name } != false
  }
}
