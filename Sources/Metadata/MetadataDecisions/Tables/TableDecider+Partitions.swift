import Metadata
import SQLTypes

/// Partitioned tables and their partitions.
extension TableDecider {
  /// The key of a new partitioned table, as column numbers.
  func resolved(_ draft: PartitioningDraft, _ table: TableDefinition) throws(Rejection) -> Partitioning {
    if draft.strategy == .list, (draft.expressions.isEmpty ? draft.columns.count : draft.expressions.count) != 1 {
      guard table.options[TableDefinition.partitionColumnsOption] != nil else {
        throw Rejection(.invalidObjectDefinition, "cannot use \"list\" partition strategy with more than one column")
      }
      try decision.require(FeatureLevel.mysqlTables, "list partitions by several columns")
    }
    guard !draft.columns.isEmpty, draft.columns.count <= 32 else {
      throw Rejection(.tooManyColumns, "cannot partition using more than 32 columns")
    }
    var columns: [Int] = []
    for name in draft.columns {
      guard let number = table.columnNumber(name) else {
        throw Rejection(.undefinedColumn, "column \"\(name)\" named in partition key does not exist", subject: name)
      }
      columns.append(number)
    }
    if !draft.expressions.isEmpty { try decision.require(FeatureLevel.applications, "expressions in partition keys") }
    return Partitioning(strategy: draft.strategy, columns: columns, expressions: draft.expressions)
  }

  /// Makes a table the partition described by a draft: the parent's columns and checks, with the draft's overrides, and
  /// a bound that does not conflict with those of other partitions.
  func inherit(
    from membership: PartitionMembership, into table: inout TableDefinition, _ draft: TableDraft
  ) throws(Rejection) {
    let parent = try decision.table(membership.parentID)
    guard let partitioning = parent.partitioning else {
      throw Rejection(.invalidObjectDefinition, "table \"\(parent.name)\" is not partitioned")
    }
    (table.columns, table.declaredPositions) = (parent.columns, parent.declaredPositions)
    for place in table.columns.indices {
      table.columns[place].missingValue = nil
      table.columns[place].keepsNegativeZero = decision.image.keepsNegativeZero(parent.columns[place].type)
    }
    table.checks = parent.checks
    var seen: Set<ExactText> = []
    for column in draft.columns {
      guard let number = parent.columnNumber(column.name) else {
        throw Rejection(.undefinedColumn, "column \"\(column.name)\" does not exist", subject: column.name)
      }
      guard seen.insert(column.name).inserted else {
        throw Rejection(.duplicateColumn, "column \"\(column.name)\" specified more than once", subject: column.name)
      }
      guard column.identity == nil, column.sequence == nil else {
        throw Rejection(.featureNotSupported, "identity columns are not supported on partitions")
      }
      if column.isNotNull { table.columns[number - 1].isNotNull = true }
      if let expression = column.defaultExpression {
        table.columns[number - 1].defaultExpression = expression
        table.columns[number - 1].sequenceID = nil
      }
    }
    let types = parent.partitionKey.map { decision.image.described($0.type) }
    let rules = PartitionRules(
      parentName: parent.name, strategy: partitioning.strategy, types: types,
      existing: decision.image.partitions(of: parent.id).compactMap { partition in
        partition.partition.map { PartitionRules.Existing(name: partition.name, bound: $0.bound) }
      })
    table.partition?.bound = try rules.checked(membership.bound, name: table.name)
  }

  /// Creates a new partition's counterparts of its parent's indexes and keys.
  func inheritIndexes(
    of parentID: ObjectID, by table: TableDefinition, _ draft: TableDraft
  ) throws(Rejection) {
    // These names are reserved for the draft's own keys.
    let reserved = Set(texts: draft.keys.compactMap(\.name))
    for index in decision.image.indexes(of: parentID) {
      let name = IndexDecider(decision).generatedIndexName(
        table, parts: index.parts, constraint: index.constraint, taken: reserved, options: index.options)
      try IndexDecider(decision).createIndexTree(
        on: table, name: name, parts: index.parts, isUnique: index.isUnique, constraint: index.constraint,
        parentID: index.id, options: index.options)
    }
  }

  /// Partitions can only enforce a unique index of the whole table if it includes the partition key.
  func checkUniqueness(
    on table: TableDefinition, parts: [IndexDefinition.Part], constraint: IndexDefinition.Constraint?
  ) throws(Rejection) {
    guard let partitioning = table.partitioning else { return }
    guard partitioning.expressions.isEmpty else {
      throw Rejection(
        .featureNotSupported,
        "unsupported \(constraint == .primaryKey ? "PRIMARY KEY" : "UNIQUE") constraint with partition key definition",
        detail: "The partition key has an expression.", hint: "Give each partition its own key.")
    }
    for column in partitioning.columns where !parts.contains(where: { $0.column == column }) {
      let kind = constraint == .primaryKey ? "PRIMARY KEY" : "UNIQUE"
      throw Rejection(
        .featureNotSupported, "unique constraint on partitioned table must include all partitioning columns",
        detail: "\(kind) constraint on table \"\(table.name)\" lacks column \"\(table.columns[column - 1].name)\" "
          + "which is part of the partition key.", cause: .keyLacksPartitionColumns)
    }
  }
}
