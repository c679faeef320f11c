import Metadata
import SQLTypes

/// CREATE TABLE and TRUNCATE.
struct TableDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func createTable(_ draft: TableDraft) throws(Rejection) {
    try decision.checkNewRelation(draft.name, in: draft.schemaID)
    try decision.checkRole(draft.ownerID)
    let id = decision.nextID
    var table = TableDefinition(
      id: id, schemaID: draft.schemaID, name: draft.name, ownerID: draft.ownerID, columns: [],
      partition: draft.partition, options: draft.options)
    var sequences: [SequenceDefinition] = []
    if let membership = draft.partition {
      try inherit(from: membership, into: &table, draft)
      table.setValueNumbers(decision.image.tables[membership.parentID]?.valueNumbers ?? [])
    } else {
      (table.columns, sequences) = try columns(of: draft, tableID: id)
    }
    try PlacementDecider(decision).checkGroup(of: table)
    try checkColumns(table)
    try markKeyColumns(of: draft, in: &table)
    if let partitioning = draft.partitioning { table.partitioning = try resolved(partitioning, table) }
    try addChecks(draft, to: &table)
    if !draft.foreignKeys.isEmpty {
      let firstID = ObjectID(rawValue: id.rawValue + 1 + UInt32(sequences.count))
      table.foreignKeys = try ForeignKeyDecider(decision).foreignKeys(of: draft, table, firstID: firstID)
    }
    try PlacementDecider(decision).checkClassOptions(table)
    try PlacementDecider(decision).takeClassOfGroup(&table)
    if draft.shardID != nil, table.partitioning != nil {
      throw Rejection(
        .invalidObjectDefinition, "cannot place partitioned table \"\(table.name)\" on a shard",
        detail: "A partitioned table has no rows of its own.", hint: "Name the shard for each of its partitions.")
    }
    let copies = try PlacementDecider(decision).checkedCopies(of: table, draft)
    var shardID = copies?.first
    if shardID == nil, table.partitioning == nil {
      shardID = try PlacementDecider(decision).placement(draft.shardID, of: table)
    }

    decision.emit(.tableCreated(table))
    for sequence in sequences { decision.emit(.sequenceCreated(sequence)) }
    try ForeignKeyDecider(decision).announceReferences(from: table)
    if let parentID = table.partition?.parentID {
      try inheritIndexes(of: parentID, by: table, draft)
      try ForeignKeyDecider(decision).announcePartition(id, of: parentID)
    }
    for key in draft.keys { try createKey(key, of: table) }
    if let shardID {
      var tablet = TabletDefinition(
        id: decision.image.nextTabletID, tableID: id, shardID: shardID, copies: copies ?? [])
      tablet.isPinned = draft.shardID != nil && RebalanceSettings(decision.image).mode == .needed
      decision.emit(.tabletCreated(tablet))
    }
  }

  func truncateTables(_ ids: [ObjectID], _ restartsSequences: Bool) throws(Rejection) {
    var seen: Set<ObjectID> = []
    try ForeignKeyDecider(decision).checkReferences(toTruncated: Set(ids))
    for id in ids {
      _ = try decision.table(id)
      try decision.checkIsPlainTable(id)
      for member in decision.family(of: id) where seen.insert(member).inserted {
        for tablet in decision.image.tablets(of: member) {
          try decision.checkNotCut(tablet, decision.image.tables[member]?.name ?? "")
          if decision.committed != nil {
            try replace(tablet)
          } else {
            decision.emit(.tabletCleared(tablet.id, generation: tablet.generation + 1))
          }
        }
      }
    }
    guard restartsSequences else { return }
    for sequence in decision.ownedSequences(of: Array(seen)) {
      try SequenceDecider(decision).restart(sequence, at: sequence.start)
    }
  }

  /// TRUNCATE in a transaction: the rows stay in the old tablet until the commit, and new ones go to an empty one.
  private func replace(_ tablet: TabletDefinition) throws(Rejection) {
    guard decision.image.migrations.open(of: tablet.id)?.plan.options.givesWay != false else {
      throw Rejection(
        .lockNotAvailable, "a table that moves to another shard cannot be truncated in a transaction",
        hint: "Repeat the transaction once the table has moved.")
    }
    decision.emit(.tabletDropped(tablet.id))
    var empty = tablet
    (empty.id, empty.epoch, empty.generation) = (decision.image.nextTabletID, 1, 1)
    empty.automaticMirror = tablet.automaticMirror?.isWanted == true ? AutomaticMirror(isWanted: true) : nil
    decision.emit(.tabletCreated(empty))
  }

  /// The columns of a table that is not a partition, and the sequences created with them.
  private func columns(
    of draft: TableDraft, tableID: ObjectID
  ) throws(Rejection) -> ([ColumnDefinition], [SequenceDefinition]) {
    var columns: [ColumnDefinition] = []
    var sequences: [SequenceDefinition] = []
    var taken = Set(texts: [draft.name])
    for (position, column) in draft.columns.enumerated() {
      var definition = ColumnDefinition(
        name: column.name, type: column.type, isNotNull: column.isNotNull,
        defaultExpression: column.defaultExpression, identity: column.identity)
      definition.isGenerated = column.isGenerated
      definition.keepsNegativeZero = decision.image.keepsNegativeZero(column.type)
      if let owned = column.sequence {
        let name =
          owned.name ?? decision.chosenRelationName(draft.name, column.name, "seq", in: draft.schemaID, taken: taken)
        if owned.name != nil { try decision.checkNewRelation(name, in: draft.schemaID) }
        guard taken.insert(name).inserted else {
          throw Rejection(.duplicateTable, "relation \"\(name)\" already exists", subject: name)
        }
        var options = owned.options
        options.type = options.type ?? column.type
        options.owner = nil
        var sequence = SequenceDefinition(
          id: ObjectID(rawValue: tableID.rawValue + 1 + UInt32(sequences.count)), schemaID: draft.schemaID, name: name,
          ownerID: draft.ownerID, type: .int8, start: 1, increment: 1, minimum: 1, maximum: .max)
        try SequenceDecider(decision).apply(options, to: &sequence, isNew: true)
        sequence.ownerTableID = tableID
        sequence.ownerColumn = position + 1
        sequences.append(sequence)
        definition.sequenceID = sequence.id
        definition.isNotNull = true
        if column.identity == nil {
          let text = decision.displayName(name, in: draft.schemaID)
          definition.defaultExpression = "nextval(\(quotedLiteral(text))::regclass)"
        }
      }
      columns.append(definition)
    }
    return (columns, sequences)
  }

  func checkColumns(_ table: TableDefinition) throws(Rejection) {
    guard table.columns.count <= 1600 else {
      throw Rejection(.tooManyColumns, "tables can have at most 1600 columns")
    }
    var names: Set<ExactText> = []
    for column in table.columns {
      try decision.checkName(column.name)
      guard names.insert(column.name).inserted else {
        throw Rejection(.duplicateColumn, "column \"\(column.name)\" specified more than once", subject: column.name)
      }
      guard !Self.systemColumns.contains(column.name) else {
        throw Rejection(
          .duplicateColumn, "column name \"\(column.name)\" conflicts with a system column name", subject: column.name)
      }
    }
  }

  /// PostgreSQL's, and the hidden key of tables without a primary key.
  private static let systemColumns: Set<String> = [
    "tableoid", "cmax", "xmax", "cmin", "xmin", "ctid", "_kunlog_row_id",
  ]

  // Keys.

  /// Checks the columns of keys, and makes those of the primary key NOT NULL.
  func markKeyColumns(of draft: TableDraft, in table: inout TableDefinition) throws(Rejection) {
    var hasPrimaryKey =
      decision.image.primaryKey(of: table.id) != nil
      || table.partition.map { decision.image.primaryKey(of: $0.parentID) != nil } ?? false
    for key in draft.keys {
      if key.kind == .primaryKey {
        guard !hasPrimaryKey else {
          throw Rejection(
            .invalidTableDefinition, "multiple primary keys for table \"\(table.name)\" are not allowed")
        }
        hasPrimaryKey = true
      }
      guard !key.columns.isEmpty, key.columns.count + key.includedColumns.count <= 32 else {
        throw Rejection(.tooManyColumns, "cannot use more than 32 columns in an index")
      }
      var seen: Set<ExactText> = []
      for name in key.columns {
        guard let number = table.columnNumber(name) else {
          throw Rejection(.undefinedColumn, "column \"\(name)\" named in key does not exist", subject: name)
        }
        guard seen.insert(name).inserted else {
          let kind = key.kind == .primaryKey ? "primary key" : "unique"
          throw Rejection(.duplicateColumn, "column \"\(name)\" appears twice in \(kind) constraint", subject: name)
        }
        if key.kind == .primaryKey { table.columns[number - 1].isNotNull = true }
      }
      for name in key.includedColumns where table.columnNumber(name) == nil {
        throw Rejection(.undefinedColumn, "column \"\(name)\" named in key does not exist", subject: name)
      }
    }
  }

  func createKey(_ key: KeyDraft, of table: TableDefinition) throws(Rejection) {
    let parts = key.columns.compactMap { table.columnNumber($0) }.map { IndexDefinition.Part(column: $0) }
    let name =
      key.name
      ?? (key.kind == .primaryKey
        ? decision.chosenRelationName(table.name, nil, "pkey", in: table.schemaID)
        : decision.chosenRelationName(
          table.name, Decision.nameAddition(key.columns + key.includedColumns), "key", in: table.schemaID))
    if let named = key.name {
      if table.checks.contains(where: { $0.name == named }) {
        throw Rejection(
          .duplicateObject, "constraint \"\(named)\" for relation \"\(table.name)\" already exists")
      }
      try decision.checkNewRelation(named, in: table.schemaID)
    }
    guard key.featureLevel <= max(1, decision.image.featureLevel) else {
      throw Rejection(
        .featureNotSupported, "the options of constraint \"\(name)\" need feature level \(key.featureLevel)",
        hint: "Once all nodes run this version: kunlog cluster upgrade")
    }
    var options = IndexOptions(
      includedColumns: key.includedColumns.compactMap(table.columnNumber), deferral: key.deferral)
    options.nullsAreEqual = key.nullsAreEqual
    try IndexDecider(decision).createIndexTree(
      on: table, name: name, parts: parts, isUnique: true, constraint: key.kind, parentID: nil, options: options)
  }

  // Checks.

  private func addChecks(_ draft: TableDraft, to table: inout TableDefinition) throws(Rejection) {
    var taken = Set(texts: table.checks.map(\.name) + draft.keys.compactMap(\.name))
    let explicit = draft.checks.compactMap(\.name)
    for name in explicit {
      try decision.checkName(name)
      guard taken.insert(name).inserted else {
        throw Rejection(
          .duplicateObject, "constraint \"\(name)\" for relation \"\(table.name)\" already exists")
      }
    }
    for check in draft.checks {
      let name = check.name ?? GeneratedName.firstFree(table.name, check.column, "check") { taken.contains($0) }
      taken.insert(name)
      table.checks.append(
        CheckDefinition(name: name, expression: check.expression, storageExpression: check.storageExpression))
    }
  }
}
