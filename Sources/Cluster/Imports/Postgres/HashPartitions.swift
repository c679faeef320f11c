import Metadata

/// The cluster has another hash function than PostgreSQL. So an import treats the topmost hash-partitioned table as one table,
/// and each side puts the rows into its own partitions.
struct HashPartitions {
  /// A partitioned table or a partition. Names are pairs of a schema and a table.
  private struct Node {
    var name: [String]
    var isHashed: Bool
    var key: String
    var bound: String

    var text: String { name.joined(separator: ".") }
  }

  private let source: PostgresDatabase
  private var children: [[String]: [Node]] = [:]
  private var roots: [Node] = []

  init(of source: PostgresDatabase) throws {
    self.source = source
    for row in try source.catalogTexts(
      """
      SELECT n.nspname, c.relname, m.nspname, p.relname, partstrat, pg_get_partkeydef(c.oid), pg_get_expr(c.relpartbound, c.oid)
      FROM \(PostgresDatabase.relations) LEFT JOIN pg_partitioned_table ON partrelid = c.oid LEFT JOIN pg_inherits ON inhrelid = c.oid
      LEFT JOIN pg_class p ON p.oid = inhparent LEFT JOIN pg_namespace m ON m.oid = p.relnamespace
      WHERE c.relkind = 'p' OR c.relispartition AND c.relkind IN ('r', 'f') ORDER BY 1, 2
      """)
    {
      children[[row[2], row[3]], default: []].append(
        Node(name: [row[0], row[1]], isHashed: row[4] == "h", key: row[5], bound: row[6]))
    }
    roots = topmost(below: ["", ""])
  }

  private func topmost(below parent: [String]) -> [Node] {
    children[parent, default: []].flatMap { $0.isHashed ? [$0] : topmost(below: $0.name) }
  }

  private func descendants(of node: Node) -> [Node] {
    children[node.name, default: []].flatMap { [$0] + descendants(of: $0) }
  }

  /// Moves the partitions into their topmost hashed parents, and leaves out the other partitioned tables.
  func grouping(_ all: [ImportedTable]) -> [ImportedTable] {
    func keyNames(_ table: ImportedTable) -> [String] { table.key.map { table.stored[$0].name } }
    var named = Dictionary(all.map { ([$0.schema, $0.name], $0) }) { first, _ in first }
    for root in roots {
      guard var table = named[root.name] else { continue }
      for node in descendants(of: root) {
        guard var partition = named.removeValue(forKey: node.name) else { continue }
        // Then it gets REPLICA IDENTITY FULL, which includes the parent's key.
        if keyNames(partition) != keyNames(table) { partition.key = [] }
        table.descendants.append(partition)
        table.sizeBytes += partition.sizeBytes
      }
      named[root.name] = table
    }
    return all.compactMap { named[[$0.schema, $0.name]] }.filter { !$0.leaves.isEmpty }
  }

  /// A row must be accepted and treated alike in whichever partition it lands.
  func findings(_ plan: ImportPlan, _ tables: [ImportedTable]) throws -> [ImportFinding] {
    guard !roots.isEmpty else { return [] }
    let rules = Dictionary(grouping: try source.catalogTexts(Self.rules)) { [$0[0], $0[1]] }
    var findings: [ImportFinding] = []
    for root in roots {
      let reason = "Kunlog puts the rows of table \(root.text) into other hash partitions"
      for node in descendants(of: root) where plan.tables.contains(node.text) || plan.tables.contains(node.name[1]) {
        findings.append(.obstacle("\(reason). Give that table to --table instead of \(node.text)."))
      }
      guard tables.contains(where: { [$0.schema, $0.name] == root.name }) else { continue }
      var problems = descendants(of: root).flatMap { node in
        rules[node.name, default: []].filter { $0[3] == "t" }.map { "\(node.text) has \($0[2])" }
      }
      _ = behavior(of: root, rules, &problems)
      findings.append(
        problems.first.map { .obstacle("\(reason), but \($0).") }
          ?? .note("\(reason), so a query or view that names a partition will see other rows."))
    }
    return findings
  }

  /// Equal for two tables that accept the same rows and treat them alike.
  private func behavior(of node: Node, _ rules: [[String]: [[String]]], _ problems: inout [String]) -> [String] {
    guard !node.key.isEmpty else { return rules[node.name, default: []].map { $0[2] }.sorted() }
    let parts = children[node.name, default: []]
    let behaviors = parts.map { behavior(of: $0, rules, &problems) }
    let other = behaviors.firstIndex { $0 != behaviors[0] }
    guard node.isHashed else {
      if other == nil, parts.contains(where: { $0.bound == "DEFAULT" }) { return behaviors[0] }
      return [node.key] + zip(parts, behaviors).map { "\($0.bound) \($1)" }.sorted()
    }
    if let other {
      problems.append("\(parts[0].text) and \(parts[other].text) differ in constraints, triggers or partitions")
    }
    // Each modulus divides the largest.
    let moduli = parts.compactMap { Int($0.bound.drop { !$0.isNumber }.prefix { $0.isNumber }) }
    if case let largest = moduli.max() ?? 1, moduli.reduce(0, { $0 + largest / $1 }) != largest {
      problems.append("\(node.text) lacks a partition for some remainders")
    }
    return behaviors.first ?? []
  }

  /// What applies to a partition's rows, and whether it depends on which rows share that partition.
  private static let rules = """
    SELECT n.nspname, c.relname, r.* FROM \(PostgresDatabase.relations), LATERAL (
      SELECT concat(c.relkind, c.relpersistence), false
      UNION ALL SELECT concat_ws(' ', attname, attnotnull, pg_get_expr(adbin, adrelid)), false
        FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum AND attgenerated <> ''
        WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
      UNION ALL SELECT pg_get_constraintdef(oid), contype = 'x' AND conparentid = 0
        FROM pg_constraint WHERE conrelid = c.oid AND contype IN ('c', 'f', 'x')
      UNION ALL SELECT format('the foreign key %I referring to it', conname), true
        FROM pg_constraint WHERE confrelid = c.oid AND conparentid = 0
      UNION ALL SELECT concat(tgtype, tgenabled, substring(pg_get_triggerdef(oid) FROM ' FOR EACH ROW .*')), false
        FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal AND tgtype & 1 = 1
      UNION ALL SELECT 'its own unique index' || substring(pg_get_indexdef(indexrelid) FROM ' USING .*'), EXISTS (
          SELECT FROM pg_partition_ancestors(c.oid) JOIN pg_partitioned_table ON partrelid = relid AND partstrat = 'h',
            unnest(partattrs) number
          WHERE NOT EXISTS (SELECT FROM pg_attribute k JOIN pg_attribute a USING (attname)
            WHERE k.attrelid = relid AND k.attnum = number AND a.attrelid = c.oid AND a.attnum = ANY (indkey[0:indnkeyatts - 1])))
        FROM pg_index WHERE indrelid = c.oid AND indisunique
    ) r WHERE c.relispartition AND c.relkind IN ('r', 'p', 'f') ORDER BY 1, 2, 3
    """
}
