import Metadata
import SQLTypes
import TabletSQL

/// EXPLAIN: a plan as a tree of nodes with shards, partitions and the pushed-down SQL; printed as text or JSON in
/// PostgreSQL's format (PostgreSQL 15 manual, EXPLAIN).
package struct Explanation: Sendable {
  /// A step of a plan.
  package struct Node: Sendable {
    /// The title in the text format.
    var title: String
    /// "Node Type" in the JSON format, and the title's other parts as properties.
    var type: String
    var properties: [(name: String, value: Value)] = []
    /// Lines below the title in the text format, properties of the same names in JSON.
    var details: [(name: String, value: String)] = []
    /// The same for numbers, which follow the details. The text format adds the unit.
    var figures: [(name: String, value: Value, unit: String)] = []
    var children: [Node] = []
    /// nil: what its children expect together.
    var estimate: RowEstimate?
    var actual: Work?
  }
  /// What EXPLAIN ANALYZE has measured for a step, over all its runs.
  package struct Work: Sendable {
    package var (loops, rows, sizeBytes) = (0, 0, 0)
    /// Until its first rows, and until its last.
    package var (firstMicroseconds, lastMicroseconds) = (0, 0)

    package init() {}

    package mutating func add(_ other: Work) {
      (loops, rows, sizeBytes) = (loops + other.loops, rows + other.rows, sizeBytes + other.sizeBytes)
      firstMicroseconds += other.firstMicroseconds
      lastMicroseconds += other.lastMicroseconds
    }
  }
  /// What is known beyond the plan.
  package struct Findings: Sendable {
    package var showsCosts = false
    package var showsTimes = true
    /// By a fragment's SQL.
    package var steps: [String: TabletSteps] = [:]
    /// For the whole statement; nil if it has not run.
    package var work: Work?
    /// By `Fragment.name`.
    package var fragmentWork: [String: Work] = [:]
    /// What the shards have measured.
    package var shardRuns: [ShardRuns] = []
    /// The local SQL of the plans with lookups that gave way to ordinary ones.
    package var abandonedLookups: Set<String> = []
    package var sessionValues: SessionValues = [:]

    package init() {}
  }
  enum Value: Sendable {
    case text(String)
    case number(Int)
    case decimal(String)

    var text: String {
      switch self {
      case .text(let text), .decimal(let text): text
      case .number(let number): String(number)
      }
    }
  }

  package var root: Node

  package init(_ statement: AnalyzedStatement, parameters: [StoredValue], _ findings: Findings = Findings()) {
    let builder = Builder(parameters: parameters, findings: findings)
    root = builder.node(statement)
    root.actual = findings.work
    root.addFigures(findings)
    guard var others = builder.otherRequests() else { return }
    var withoutCosts = findings
    withoutCosts.showsCosts = false
    others.addFigures(withoutCosts)
    root.children.append(others)
  }

  /// The text format, line by line.
  package var lines: [String] {
    var lines: [String] = []
    append(root, depth: 0, to: &lines)
    return lines
  }

  private func append(_ node: Node, depth: Int, to lines: inout [String]) {
    lines.append(depth == 0 ? node.title : String(repeating: " ", count: depth * 6 - 4) + "->  " + node.title)
    for detail in node.details + node.figures.map({ ($0.name, $0.value.text + $0.unit) }) {
      lines.append(String(repeating: " ", count: depth * 6 + 2) + "\(detail.name): \(detail.value)")
    }
    for child in node.children { append(child, depth: depth + 1, to: &lines) }
  }
}

extension Explanation.Node {
  /// Appends estimates and measurements where PostgreSQL has them. Those of several runs are averages, as there.
  fileprivate mutating func addFigures(_ findings: Explanation.Findings) {
    for place in children.indices { children[place].addFigures(findings) }
    let parts = children.compactMap(\.estimate)
    let expected =
      estimate
      ?? RowEstimate(
        rows: type == "ModifyTable" ? 0 : parts.map(\.rows).max() ?? 1,
        widthBytes: type == "ModifyTable" ? 0 : parts.first?.widthBytes ?? 0,
        work: parts.map { $0.work + $0.rows }.reduce(0, +))
    estimate = expected
    if findings.showsCosts {
      let cost = Self.decimal(Int(min(expected.cost, 1e15) * 100), places: 2)
      let rows = Int(min(expected.rows, 1e18).rounded(expected.rows < 1 ? .up : .toNearestOrEven))
      title += "  (cost=0.00..\(cost) rows=\(rows) width=\(expected.widthBytes))"
      properties =
        properties.filter { $0.name != "Plan Rows" } + [
          ("Startup Cost", .decimal("0.00")), ("Total Cost", .decimal(cost)), ("Plan Rows", .number(rows)),
          ("Plan Width", .number(expected.widthBytes)),
        ]
    }
    guard let actual else { return }
    let loops = max(1, actual.loops)
    let (first, last) = (
      Self.decimal(actual.firstMicroseconds / loops, places: 3),
      Self.decimal(actual.lastMicroseconds / loops, places: 3)
    )
    let time = findings.showsTimes ? "time=\(first)..\(last) " : ""
    title += actual.loops == 0 ? " (never executed)" : " (actual \(time)rows=\(actual.rows / loops) loops=\(loops))"
    if findings.showsTimes {
      properties += [("Actual Startup Time", .decimal(first)), ("Actual Total Time", .decimal(last))]
    }
    properties += [("Actual Rows", .number(actual.rows / loops)), ("Actual Loops", .number(actual.loops))]
    if actual.sizeBytes > 0 { details.append(("Received", "\(actual.sizeBytes) bytes")) }
  }

  static func decimal(_ units: Int, places: Int) -> String {
    let digits = String(repeating: "0", count: max(0, places + 1 - String(units).count)) + String(units)
    return "\(digits.dropLast(places)).\(digits.suffix(places))"
  }
}

private final class Builder {
  private let parameters: [StoredValue]
  private let findings: Explanation.Findings
  /// Those that no node shows yet.
  private var shardRuns: [ShardRuns]

  init(parameters: [StoredValue], findings: Explanation.Findings) {
    (self.parameters, self.findings, shardRuns) = (parameters, findings, findings.shardRuns)
  }

  func node(_ statement: AnalyzedStatement) -> Explanation.Node {
    var node = plan(of: statement)
    let parts = statement.parts.map {
      Explanation.Node(
        title: "\($0.title)  (\($0.name), runs \($0.followsMain ? "last" : "first"))", type: "Statement Part",
        properties: [("Subplan Name", .text($0.title))], children: [plan(of: $0.statement)])
    }
    node.children = parts + node.children
    return node
  }

  private func plan(of statement: AnalyzedStatement) -> Explanation.Node {
    switch statement.plan {
    case .query(let plan):
      var node = query(plan)
      if let locks = plan.locks {
        node.details.append(("Row Locks", "\(locks.clause) on \(locks.relations.map(\.name).joined(separator: ", "))"))
      }
      return node
    case .write(.insert(let plan)): return insert(plan)
    case .write(.rowwise(let plan)):
      let word = [.insert: "Insert", .update: "Update", .delete: "Delete"][statement.command] ?? "Merge"
      var node = write(word, plan.table.name)
      node.details += copies(plan.search?.relation?.tablets ?? [])
      let changes = plan.events.compactMap { plan.changes[$0] }.map { template($0.template) }
      if !changes.isEmpty { node.details.append(("Remote SQL", changes.joined(separator: "; "))) }
      if case .rows(.query(let source, _), _) = plan.source { node.children = [query(source)] }
      if let search = plan.search { node.children.append(query(search.query)) }
      return node
    case .write(.modify(let plan)): return modify(plan.knowing(findings.sessionValues), statement.command)
    }
  }

  private func write(_ word: String, _ relation: String) -> Explanation.Node {
    Explanation.Node(
      title: "\(word) on \(relation)", type: "ModifyTable",
      properties: [("Operation", .text(word)), ("Relation Name", .text(relation))])
  }

  // MARK: - Queries

  private func query(_ plan: QueryPlan) -> Explanation.Node {
    let plan = plan.knowing(findings.sessionValues)
    let covered = plan.covered(for: parameters)
    var node = tier(covered?.plan ?? plan)
    if let covered { node.details.insert(("Global Index Only", covered.source.global.index.name), at: 0) }
    node.estimate = plan.estimate
    return node
  }

  private func tier(_ plan: QueryPlan) -> Explanation.Node {
    // Without parameter values, the plan is shown as if they pruned nothing.
    switch plan.bind(parameters) {
    case .pushdown(let fragment):
      let node = Explanation.Node(
        title: "Remote Query on shard \(fragment.shardID)  (tier 1: whole statement)", type: "Remote Query",
        properties: [("Shard", .number(Int(fragment.shardID.rawValue))), ("Tier", .number(1))],
        details: plan.relations.compactMap(partitions) + remoteSQL(fragment.sql))
      return withSteps(node, of: fragment, plan.relations, plan.estimate)
    case .merge(let fragments, let merge):
      let type = merge.order.isEmpty ? "Append" : "Merge Append"
      var node = Explanation.Node(
        title: "\(type)  (tier 2: merged on the compute node)", type: type, properties: [("Tier", .number(2))])
      if let limit = merge.limit { node.details.append(("Limit", text(limit))) }
      if let offset = merge.offset { node.details.append(("Offset", text(offset))) }
      let relations = merge.placement.relations.map { plan.relations[$0] }
      node.details += relations.compactMap(partitions) + globalIndexes(merge.probes.map(\.source))
      node.children = scans(fragments, relations, plan.estimate)
      return node
    case .local(let inputs, let sql, _, let lookups, _):
      if let lookups, !findings.abandonedLookups.contains(lookups.sql) { return local(lookups, plan) }
      var node = Explanation.Node(
        title: "Local Query  (\(inputs.isEmpty ? "no tables" : "tier 3: on the compute node"))", type: "Local Query",
        properties: inputs.isEmpty ? [] : [("Tier", .number(3))], details: [("Local SQL", sql)])
      if lookups != nil { node.details.append(("Lookups", "abandoned")) }
      node.children = inputs.compactMap { input($0, plan) }
      if node.children.count == 1 {
        node.properties += node.children[0].properties.filter { $0.name == "Relation Name" }
      }
      for case .local(let local) in plan.distributed where local.sql == sql {
        node.children = local.steps.nodes(over: node.children)
        break
      }
      return node
    }
  }

  private func local(_ lookups: BoundLookups, _ plan: QueryPlan) -> Explanation.Node {
    let tables = lookups.plan.lookups.enumerated().map { number, lookup in
      let (access, first) = (lookup.access, lookups.firstRows(number))
      var estimate = access.estimate
      if let first { estimate = RowEstimate(rows: min(estimate.rows, Double(first))) }
      return withTotals(
        Explanation.Node(
          title: "Remote Lookup on \(access.name) as \(lookup.name)", type: "Remote Lookup",
          properties: [("Relation Name", .text(access.name)), ("Alias", .text(lookup.name))],
          details: first.map { [("First Rows", "\($0)")] } ?? [],
          children: scans(lookups.examples(number), [access], estimate, input: lookup.name), estimate: estimate))
    }
    return Explanation.Node(
      title: "Local Query  (tier 3: on the compute node)", type: "Local Query", properties: [("Tier", .number(3))],
      details: [("Local SQL", lookups.sql)],
      children: lookups.plan.local.steps.nodes(over: lookups.inputs.compactMap { input($0, plan) } + tables))
  }

  private func input(_ input: BoundInput, _ plan: QueryPlan) -> Explanation.Node? {
    switch (input.source, input.origin) {
    case (.fragments(let fragments), let origin?):
      let relations = origin.placement.relations.map { plan.relations[$0] }
      // With keys or a limit, its shards take other steps than they have explained.
      let isNarrowed = !input.narrowing.links.isEmpty || input.narrowing.prefix != nil
      let node = Explanation.Node(
        title: "Remote Scan on \(relations.map(\.name).joined(separator: ", ")) as \(input.table)", type: "Remote Scan",
        properties: [("Relation Name", .text(relations[0].name)), ("Alias", .text(input.table))],
        details: relations.compactMap(partitions) + narrowing(input.narrowing) + globalIndexes(input.entrySources),
        children: scans(fragments, relations, input.estimate, input: input.table, isNarrowed: isNarrowed),
        estimate: input.estimate)
      return withTotals(node)
    case (.virtual(let relation, _, _), _) where relation.content == .given:
      return Explanation.Node(
        title: "CTE Scan on \(relation.name) as \(input.table)", type: "CTE Scan",
        properties: [("CTE Name", .text(relation.name)), ("Alias", .text(input.table))])
    case (.virtual(let relation, _, _), _):
      return Explanation.Node(
        title: "Catalog Scan on \(relation.schema).\(relation.name) as \(input.table)", type: "Catalog Scan",
        properties: [
          ("Relation Name", .text(relation.name)), ("Schema", .text(relation.schema)), ("Alias", .text(input.table)),
        ])
    default: return nil
    }
  }

  /// Adds up the work of the node's fragments, which run side by side.
  private func withTotals(_ given: Explanation.Node) -> Explanation.Node {
    guard findings.work != nil else { return given }
    let parts = given.children.compactMap(\.actual)
    var (node, work) = (given, parts.max { $0.lastMicroseconds < $1.lastMicroseconds } ?? Explanation.Work())
    (work.rows, work.sizeBytes) = (parts.map(\.rows).reduce(0, +), parts.map(\.sizeBytes).reduce(0, +))
    node.actual = work
    return node
  }

  private func narrowing(_ narrowing: Narrowing) -> [(name: String, value: String)] {
    let links = narrowing.links.map { "\($0.name) from i\($0.source)" }
    return (links.isEmpty ? [] : [("Keys", links.joined(separator: ", "))])
      + (narrowing.prefix.map { [("First Rows For Limit", text($0.limit))] } ?? [])
  }

  private func globalIndexes(_ sources: [EntrySource]) -> [(name: String, value: String)] {
    let names = Set(texts: sources.map(\.global.index.name)).map(\.text).sorted()
    return names.isEmpty ? [] : [("Pieces From Global Index", names.joined(separator: ", "))]
  }

  private func partitions(_ access: RelationAccess) -> (name: String, value: String)? {
    guard access.tablets.count != 1 || access.tabletNames.first != access.name else { return nil }
    let remaining = access.remaining(parameters)
    return ("Partitions", "\(remaining.count) of \(access.tablets.count) of \(access.name)")
  }

  private func scans(
    _ fragments: [Fragment], _ relations: [RelationAccess], _ estimate: RowEstimate, verb: String = "Scan",
    input: String? = nil, isNarrowed: Bool = false
  ) -> [Explanation.Node] {
    fragments.map { fragment in
      let names = zip(relations, fragment.tablets).map { access, tablet in
        access.tablets.firstIndex { $0.tabletID == tablet.tabletID }.map { access.tabletNames[$0] } ?? access.name
      }
      let (part, name) = (estimate.part(of: fragments.count), input.map(fragment.name))
      let node = Explanation.Node(
        title: "Remote \(verb) on \(names.joined(separator: ", "))  (shard \(fragment.shardID))",
        type: "Remote \(verb)",
        properties: [("Relation Name", .text(names[0])), ("Shard", .number(Int(fragment.shardID.rawValue)))],
        details: remoteSQL(fragment.sql), estimate: part,
        actual: findings.work == nil ? nil : name.map { findings.fragmentWork[$0] ?? Explanation.Work() })
      return withSteps(node, of: fragment, relations, part, name: name, isNarrowed: isNarrowed, isWrite: verb != "Scan")
    }
  }

  /// Adds the steps that the fragment's shard has measured, or else those that it has explained.
  ///
  /// - Parameter name: its `Fragment.name`, if it belongs to an input.
  private func withSteps(
    _ node: Explanation.Node, of fragment: Fragment, _ relations: [RelationAccess], _ estimate: RowEstimate,
    name: String? = nil, isNarrowed: Bool = false, isWrite: Bool = false
  ) -> Explanation.Node {
    // A write is sent with further clauses if foreign keys or global indexes need its rows.
    let runs = takeRuns {
      isWrite
        ? $0.writtenTablet == fragment.tablets.first?.tabletID && $0.shard == fragment.shardID
        : $0.sql == fragment.sql || name != nil && $0.name == name
    }
    var node = node.with(runs, showsTimes: findings.showsTimes)
    node.children = runs.flatMap { $0.steps.nodes(relations, estimate, parameters: parameters) }
    if node.children.isEmpty, !isNarrowed {
      node.children = findings.steps[fragment.sql]?.nodes(relations, estimate, parameters: parameters) ?? []
    }
    return node
  }

  private func takeRuns(where isWanted: (ShardRuns) -> Bool) -> [ShardRuns] {
    defer { shardRuns.removeAll(where: isWanted) }
    return shardRuns.filter(isWanted)
  }

  /// The scans that are no part of the plan, such as those of foreign keys, triggers and functions; nil if there are none.
  func otherRequests() -> Explanation.Node? {
    let children = shardRuns.compactMap { runs -> Explanation.Node? in
      let steps = runs.steps.nodes([], RowEstimate(), parameters: [])
      guard !steps.isEmpty else { return nil }
      return Explanation.Node(
        title: "Request to shard \(runs.shard)", type: "Request",
        properties: [("Shard", .number(Int(runs.shard.rawValue)))], details: remoteSQL(runs.sql), children: steps
      ).with([runs], showsTimes: findings.showsTimes)
    }
    return children.isEmpty
      ? nil : Explanation.Node(title: "Other Requests", type: "Other Requests", children: children)
  }

  private func remoteSQL(_ text: String) -> [(name: String, value: String)] {
    let parts = PathChoice.split(text)
    let sql = PathChoice.standardText(of: parts)
    let count = parts.choices.flatMap(\.paths).count { !$0.probe.isEmpty }
    // The steps below it show the indexes.
    return [("Remote SQL", OptionalSQL.removed(from: sql) ?? sql)] + (count > 1 ? [("Plans Compared", "\(count)")] : [])
  }

  // MARK: - Writes

  private func insert(_ plan: InsertPlan) -> Explanation.Node {
    let tree = plan.router.tree
    var node = write("Insert", tree.root.name)
    if tree.leaves.count != 1 || tree.leafNames.first != tree.root.name {
      let shards = Set(tree.leaves.map(\.shardID)).sorted().map(\.description).joined(separator: ", ")
      node.details.append(("Partitions", "routed to \(tree.leaves.count) on shards \(shards)"))
    }
    node.details += copies(tree.leaves)
    node.details.append(("Remote SQL", template(plan.template)))
    switch plan.source {
    case .values(let rows):
      node.children = [
        Explanation.Node(
          title: "Values  (rows=\(rows.count))", type: "Values Scan", properties: [("Plan Rows", .number(rows.count))],
          estimate: RowEstimate(rows: Double(rows.count)))
      ]
    case .query(let query, _): node.children = [self.query(query)]
    case .rows: node.children = [Explanation.Node(title: "Copy", type: "Copy")]
    }
    return node
  }

  /// The shards of a mirror table's copies.
  private func copies(_ tablets: [TabletTarget]) -> [(name: String, value: String)] {
    guard let copies = tablets.first?.copies, !copies.isEmpty else { return [] }
    return [("Copies", "shards " + copies.map(\.description).joined(separator: ", "))]
  }

  private func modify(_ plan: ModifyPlan, _ command: AnalyzedStatement.Command) -> Explanation.Node {
    let word = command == .delete ? "Delete" : "Update"
    var node = write(word, plan.relation.name)
    node.details =
      [plan.relation].compactMap(partitions) + globalIndexes(plan.relation.probes(parameters).map(\.source))
    node.children = scans(plan.bind(parameters), [plan.relation], plan.relation.estimate, verb: word)
    return node
  }

  private func template(_ template: SQLTemplate) -> String {
    template.parts.withoutPaths.map { part in
      switch part {
      case .text(let text): text
      case .table: "tablet"
      case .tabletID: "tablet id"
      case .tableOID: "table oid"
      case .keyTable: "key table"
      case .choice, .index, .keys: ""
      }
    }.joined()
  }

  private func text(_ parameter: PlanParameter) -> String {
    switch parameter {
    case .constant(.integer(let value)): String(value)
    case .constant: "ALL"
    case .parameter(let number): "$\(number)"
    case .mysqlCall(let name, _): name
    case .expression(let expression): expression.sql
    case .nextValue: "nextval"
    }
  }
}

extension Fragment {
  /// Tells the fragments of a query's inputs apart, whatever keys they get.
  package func name(in input: String) -> String { ([input] + tablets.map { "\($0.tabletID)" }).joined(separator: " ") }
}

extension BoundLookups {
  /// One fragment of each input and of each lookup.
  package var samples: [Fragment] {
    inputs.compactMap { $0.fragments?.first } + plan.lookups.indices.compactMap { examples($0).first }
  }
}

extension Planner {
  /// The output of EXPLAIN, with partitions pruned by the given values of $1, $2 …
  package func explain(_ statement: AnalyzedStatement, parameters: [StoredValue] = []) -> Explanation {
    Explanation(statement, parameters: parameters)
  }
}
