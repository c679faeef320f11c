import Metadata
import SQLTree
import SQLTypes
import TabletSQL

/// A table, its partitions and their pieces, down to the tablets, used for routing and pruning.
package struct PartitionTree: Sendable {
  /// A partitioned or split table, or a leaf with a tablet.
  package struct Node: Sendable {
    package var tableID: ObjectID
    package var name: String
    /// The partitioning strategy; nil for a leaf.
    package var strategy: PartitionStrategy?
    /// Indexes of the key columns, from 0.
    package var keyColumns: [Int]
    package var keyNames: [String]
    package var keyTypes: [SQLType]
    package var children: [Child]
    /// Index into the tree's leaves; nil for a partitioned table.
    package var leaf: Int?
    /// Its children are pieces. Without key columns, a row may be in any of them.
    package var isSplit = false
    /// Whether NULL lies between MINVALUE and all values of a range key, as in MySQL.
    var hasNullsFirst = false
    /// How its pieces hash the key.
    package var hashing = PieceHashing.scattered
    /// For a key with expressions, which has no `keyColumns`: a query for its values, and the columns that are its parameters.
    package var computedKey: (sql: String, columns: [Int])?
  }
  package struct Child: Sendable {
    package var bound: PartitionBound
    package var node: Node
  }

  package var root: Node
  package var leaves: [TabletTarget] = []
  package var leafNames: [String] = []

  /// The tree below a table. Omits leaves whose tablet is not placed yet: they have no rows.
  package init(_ tableID: ObjectID, image: Image) {
    root = Node(tableID: tableID, name: "", strategy: nil, keyColumns: [], keyNames: [], keyTypes: [], children: [])
    if let table = image.tables[tableID], let node = makeNode(table, image) { root = node }
  }

  private mutating func makeNode(_ table: TableDefinition, _ image: Image) -> Node? {
    var node = Node(
      tableID: table.id, name: table.name, strategy: table.partitioning?.strategy, keyColumns: [], keyNames: [],
      keyTypes: [], children: [])
    guard let partitioning = table.partitioning else {
      let (first, entries) = (leaves.count, EntryLayout(table, image))
      defer { for place in first..<leaves.count { leaves[place].entries = entries } }
      if let tablet = image.tablet(of: table.id) { return makeLeaf(node, tablet, table) }
      let leaf = node
      for tablet in image.pieces(of: table.id) {
        node.children.append(Child(bound: tablet.piece?.bound ?? .standard, node: makeLeaf(leaf, tablet, table)))
      }
      node.isSplit = true
      if let key = image.pieceKey(of: table.id) {
        node.strategy = if case .range? = node.children.first?.bound { .range } else { .hash }
        (node.keyColumns, node.keyTypes, node.hashing) = ([key.column - 1], [key.type], key.hashing)
        node.keyNames = [quoteIdentifier(table.columns[key.column - 1].name)]
      }
      return node.children.isEmpty ? nil : node
    }
    let (columns, key) = (partitioning.columns.map { $0 - 1 }, table.partitionKey)
    node.keyNames = key.map { $0.isColumn ? quoteIdentifier($0.text) : $0.text }
    node.keyTypes = key.map { $0.isColumn ? $0.type : image.described($0.type) }
    node.hasNullsFirst = table.options[MySQLTable.nullsOption] != nil
    if partitioning.expressions.isEmpty {
      node.keyColumns = columns
    } else {
      let inputs = columns.enumerated().map { "?\($0 + 1) AS \(TabletSchema.quoted(table.columns[$1].name))" }
      let values = partitioning.expressions.map(\.storageExpression)
      node.computedKey = (
        "SELECT \(values.joined(separator: ", ")) FROM (SELECT \(inputs.joined(separator: ", ")))", columns
      )
    }
    for partition in image.partitions(of: table.id) {
      guard let bound = partition.partition?.bound, let child = makeNode(partition, image) else { continue }
      node.children.append(Child(bound: bound, node: child))
    }
    return node
  }

  /// The partition of the rows with these values in these columns, from 0; nil if the values do not tell.
  package func partition(of values: [StoredValue], columns: [Int]) -> ObjectID? {
    var node = root
    while node.leaf == nil, !node.isSplit {
      let key = node.keyColumns.compactMap(columns.firstIndex).map { values[$0] }
      guard key.count == node.keyTypes.count, node.keyTypes.allSatisfy(node.canPrune),
        let child = node.child(forKey: key)
      else { return nil }
      node = node.children[child].node
    }
    return node.tableID
  }

  private mutating func makeLeaf(_ node: Node, _ tablet: TabletDefinition, _ table: TableDefinition) -> Node {
    var leaf = node
    leaf.leaf = leaves.count
    leaves.append(
      TabletTarget(
        tableID: table.id, tabletID: tablet.id, shardID: tablet.shardID, epoch: tablet.epoch,
        definitionIndex: table.definitionIndex, copies: tablet.copies))
    leaves[leaves.count - 1].automaticMirror = tablet.automaticMirror
    leafNames.append(table.name)
    return leaf
  }
}

extension PartitionTree.Node {
  /// Whether a row may be in any of its children.
  package var isLoose: Bool { isSplit && keyColumns.isEmpty }

  /// The child that accepts rows with this key, nil if there is none.
  func child(forKey key: [StoredValue]) -> Int? {
    let exact: Int?
    switch strategy {
    case .hash:
      let hash = isSplit ? hashing.hash(key[0], as: keyTypes[0]) : PartitionHash.hash(key, types: keyTypes)
      exact = children.firstIndex {
        guard case .hash(let modulus, let remainder) = $0.bound else { return false }
        return hash % UInt64(modulus) == UInt64(remainder)
      }
    case .list:
      exact = children.firstIndex {
        guard case .list(let values) = $0.bound else { return false }
        return ListedKeys(values, keyTypes).contains(key)
      }
    case .range:
      // The first piece has the rows whose key is NULL.
      exact =
        key.contains(.null) && !hasNullsFirst ? (isSplit ? 0 : nil) : children.firstIndex { contains(key, $0.bound) }
    case nil: exact = nil
    }
    return exact ?? children.firstIndex { $0.bound == .standard }
  }

  /// Whether each row is certainly in the child that its key of this type names. Earlier versions placed keys of some
  /// types by their bytes; and equal composite values or numeric ranges may still have different bytes.
  package func canPrune(by type: SQLType) -> Bool {
    let base = type.withoutDomain
    guard PartitionHash.isReliable(for: type), base.oid != SQLType.jsonb.oid, base != .nummultirange else {
      return false
    }
    guard strategy != .hash, !isSplit else { return true }
    let byBytes: [SQLType] =
      base.oid == type.oid ? [.citext, .asciiCitext, .timetz] : [.citext, .asciiCitext, .timetz, .numeric, .interval]
    return !byBytes.contains { $0.oid == base.oid }
  }

  private func contains(_ key: [StoredValue], _ bound: PartitionBound) -> Bool {
    guard case .range(let from, let to) = bound else { return false }
    return compare(key, from) >= 0 && compare(key, to) < 0
  }

  /// Compares a key with a bound column by column: negative if the key is below.
  func compare(_ key: [StoredValue], _ bound: [PartitionBound.Datum]) -> Int {
    for (index, datum) in bound.enumerated() {
      switch datum {
      case .minimum: return 1
      case .maximum: return -1
      case .value(let value):
        let order = key[index].isNull ? -1 : ValueOrder.compare(key[index], value, as: keyTypes[index])
        if order != 0 { return order }
      }
    }
    return 0
  }
}

/// Finds the tablet for a row.
package struct PartitionRouter: Sendable {
  package var tree: PartitionTree
  /// The partition that the statement names: rows must belong to it.
  package var onlyBelow: TableDefinition?
  private let evaluate: Evaluate?

  /// - Parameter evaluate: computes keys that are expressions.
  package init(tree: PartitionTree, onlyBelow: TableDefinition? = nil, evaluate: Evaluate? = nil) {
    (self.tree, self.onlyBelow, self.evaluate) = (tree, onlyBelow, evaluate)
  }

  /// Index into the tree's leaves for a complete row of the root table. Throws 23514 if no partition accepts it.
  package func leaf(for row: [StoredValue]) throws(SQLError) -> Int {
    try descend(from: tree.root, isBelow: onlyBelow == nil, row, entersPieces: { _ in true }) { $0.leaf ?? 0 }
  }

  /// The leaf in the row's partition that holds this split key.
  package func piece(for row: [StoredValue], withKey key: StoredValue) throws(SQLError) -> Int {
    try descend(from: tree.root, isBelow: onlyBelow == nil, row, entersPieces: \.isLoose) { node in
      node.leaf ?? node.child(forKey: [key]).flatMap { node.children[$0].node.leaf } ?? 0
    }
  }

  /// The leaves that may have a row of which only some columns are known. Those must include the partitions' keys.
  func leaves(for row: [StoredValue], knowing columns: [Int]) throws(SQLError) -> [Int] {
    try descend(from: tree.root, isBelow: onlyBelow == nil, row) {
      !$0.isLoose && $0.keyColumns.allSatisfy(columns.contains)
    } read: { node in
      node.leaf.map { [$0] } ?? node.children.compactMap(\.node.leaf)
    }
  }

  /// Finds the row's node, and copies none on the way.
  ///
  /// - Parameters:
  ///   - isBelow: whether `onlyBelow` has been passed.
  ///   - entersPieces: whether to go on from a split table to one of its pieces.
  private func descend<Found>(
    from node: PartitionTree.Node, isBelow: Bool, _ row: [StoredValue],
    entersPieces: (PartitionTree.Node) -> Bool, read: (PartitionTree.Node) -> Found
  ) throws(SQLError) -> Found {
    let isBelow = isBelow || node.tableID == onlyBelow?.id
    guard node.leaf == nil, !node.isSplit || entersPieces(node) else {
      if !isBelow, let onlyBelow { throw violation(onlyBelow) }
      return read(node)
    }
    let child: Int
    if node.isLoose {
      child = Int(PartitionHash.hash(bytes: RowCodec.encode(row)) % UInt64(node.children.count))
    } else {
      let key = try key(of: row, in: node)
      guard let found = node.child(forKey: key) else {
        if !isBelow, let onlyBelow { throw violation(onlyBelow) }
        throw noPartition(node, key)
      }
      child = found
    }
    return try descend(from: node.children[child].node, isBelow: isBelow, row, entersPieces: entersPieces, read: read)
  }

  private func key(of row: [StoredValue], in node: PartitionTree.Node) throws(SQLError) -> [StoredValue] {
    guard let (sql, columns) = node.computedKey else { return node.keyColumns.map { row[$0] } }
    guard let evaluate else {
      throw SQLError(.internalError, "the partition key of \"\(node.name)\" cannot be computed here")
    }
    return try evaluate(sql, columns.map { row[$0] })
  }

  private func violation(_ table: TableDefinition) -> SQLError {
    var error = SQLError(
      .checkViolation, "new row for relation \"\(table.name)\" violates partition constraint", table: table.name)
    if case .hash? = table.partition?.bound {
      error.hint = "Write to the partitioned table. For PostgreSQL's dumps: pg_dump --load-via-partition-root."
    }
    return error.caused(by: .otherPartition)
  }

  private func noPartition(_ node: PartitionTree.Node, _ key: [StoredValue]) -> SQLError {
    let names = node.keyNames.joined(separator: ", ")
    let values = zip(key, node.keyTypes).map { ValueText.text($0, $1, .standard) }.joined(separator: ", ")
    return SQLError(
      .checkViolation, "no partition of relation \"\(node.name)\" found for row",
      detail: "Partition key of the failing row contains (\(names)) = (\(values)).", table: node.name
    ).caused(by: .noPartition)
  }
}

/// Runs a query of SQLite over immutable functions, and returns its row.
package typealias Evaluate = @Sendable (String, [StoredValue]) throws(SQLError) -> [StoredValue]
