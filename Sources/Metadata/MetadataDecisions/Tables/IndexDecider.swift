import Metadata
import SQLTypes

/// CREATE INDEX and DROP INDEX.
struct IndexDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func createIndex(_ draft: IndexDraft) throws(Rejection) {
    let table = try decision.table(draft.tableID)
    guard !draft.parts.isEmpty, draft.parts.count <= 32 else {
      throw Rejection(.tooManyColumns, "cannot use more than 32 columns in an index")
    }
    let columns = draft.parts.filter { $0.expression == nil }.map(\.column) + draft.options.includedColumns
    for column in columns where !table.columns.indices.contains(column - 1) {
      throw Rejection(.undefinedColumn, "column number \(column) of table \"\(table.name)\" does not exist")
    }
    guard !draft.options.isExclusion || table.partitioning == nil && !table.isMirror else {
      throw Rejection(
        .featureNotSupported,
        "exclusion constraints are not supported on \(table.isMirror ? "mirror" : "partitioned") tables")
    }
    guard draft.options.deferral == nil || draft.options.isExclusion else {
      throw Rejection(.featureNotSupported, "only a constraint can be deferred")
    }
    if let name = draft.name { try decision.checkNewRelation(name, in: table.schemaID) }
    let name =
      draft.name
      ?? generatedIndexName(
        table, parts: draft.parts, constraint: nil, taken: [], options: draft.options)
    try createIndexTree(
      on: table, name: name, parts: draft.parts, isUnique: draft.isUnique, constraint: nil, parentID: nil,
      options: draft.options)
  }

  /// Creates an index, and its counterparts on all partitions below.
  func createIndexTree(
    on table: TableDefinition, name: String, parts: [IndexDefinition.Part], isUnique: Bool,
    constraint: IndexDefinition.Constraint?, parentID: ObjectID?, options: IndexOptions = IndexOptions()
  ) throws(Rejection) {
    if isUnique { try TableDecider(decision).checkUniqueness(on: table, parts: parts, constraint: constraint) }
    var index = IndexDefinition(
      id: decision.nextID, schemaID: table.schemaID, name: name, tableID: table.id, parts: parts, isUnique: isUnique,
      constraint: constraint, parentID: parentID, options: options)
    index.options.defaultCollation = decision.image.defaultCollation(for: index, on: table)
    if index.isConstraint { TableFactDecider(decision).removeOrphanedComments(of: table.id) }
    decision.emit(.indexCreated(index))
    for partition in decision.image.partitions(of: table.id) { try attach(index, to: partition) }
  }

  /// The index of a partitioned table finds its like among the partition's, or gets a new one: then this returns true.
  @discardableResult
  func attach(_ index: IndexDefinition, to partition: TableDefinition) throws(Rejection) -> Bool {
    let like = decision.image.indexes(of: partition.id).first {
      $0.parentID == nil && $0.constraint == index.constraint && $0.isDefined(like: index)
    }
    if var like, decision.image.featureLevel >= FeatureLevel.definitions {
      like.parentID = index.id
      decision.emit(.indexAltered(like))
      return false
    }
    guard index.constraint != .primaryKey || decision.image.primaryKey(of: partition.id) == nil else {
      throw Rejection(.invalidTableDefinition, "multiple primary keys for table \"\(partition.name)\" are not allowed")
    }
    let name = generatedIndexName(
      partition, parts: index.parts, constraint: index.constraint, taken: [], options: index.options)
    try createIndexTree(
      on: partition, name: name, parts: index.parts, isUnique: index.isUnique, constraint: index.constraint,
      parentID: index.id, options: index.options)
    return true
  }

  /// Lets the indexes of a column follow its new collation.
  func sortByLanguage(column: Int, of id: ObjectID) {
    for var index in decision.image.indexes(ofFamily: id) where index.parts.contains(where: { $0.column == column }) {
      guard let table = decision.image.tables[index.tableID],
        case let collation = decision.image.defaultCollation(for: index, on: table),
        collation != index.options.defaultCollation
      else { continue }
      index.options.defaultCollation = collation
      decision.emit(.indexAltered(index))
    }
  }

  func generatedIndexName(
    _ table: TableDefinition, parts: [IndexDefinition.Part], constraint: IndexDefinition.Constraint?,
    taken: Set<ExactText>, options: IndexOptions = IndexOptions()
  ) -> String {
    if constraint == .primaryKey {
      return decision.chosenRelationName(table.name, nil, "pkey", in: table.schemaID, taken: taken)
    }
    let columns = table.indexColumnNames(parts) + options.includedColumns.map { table.columns[$0 - 1].name }
    return decision.chosenRelationName(
      table.name, Decision.nameAddition(columns), options.isExclusion ? "excl" : constraint == nil ? "idx" : "key",
      in: table.schemaID, taken: taken)
  }

  func dropIndexes(_ ids: [ObjectID]) throws(Rejection) {
    for id in ids {
      guard let index = decision.image.indexes[id] else {
        guard let relation = decision.image.relation(id) else {
          throw Rejection(.undefinedObject, "index with OID \(id) does not exist")
        }
        throw Rejection(.wrongObjectType, "\"\(relation.name)\" is not an index")
      }
      let name = decision.displayName(index.name, in: index.schemaID)
      if let parent = index.parentID.flatMap({ decision.image.indexes[$0] }), !ids.contains(parent.id) {
        let parentName = decision.displayName(parent.name, in: parent.schemaID)
        throw Rejection(
          .dependentObjectsStillExist, "cannot drop index \(name) because index \(parentName) requires it",
          hint: "You can drop index \(parentName) instead.")
      }
      if index.isConstraint, let table = decision.image.tables[index.tableID] {
        let constraint =
          "constraint \(quotedIdentifier(index.name)) on table \(decision.displayName(table.name, in: table.schemaID))"
        throw Rejection(
          .dependentObjectsStillExist, "cannot drop index \(name) because \(constraint) requires it",
          hint: "You can drop \(constraint) instead.")
      }
    }
    for id in ids {
      if let index = decision.image.indexes[id], let table = decision.image.tables[index.tableID] {
        try ForeignKeyDecider(decision).checkReferences(toIndex: index, of: table)
      }
      dropIndexTree(id)
    }
  }

  func dropIndexTree(_ id: ObjectID) {
    guard decision.image.indexes[id] != nil else { return }
    for child in decision.image.indexes.values.filter({ $0.parentID == id }).sorted(by: { $0.id < $1.id }) {
      dropIndexTree(child.id)
    }
    decision.emit(.indexDropped(id))
  }
}
