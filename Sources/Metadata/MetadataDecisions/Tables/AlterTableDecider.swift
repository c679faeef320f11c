import Metadata
import SQLTypes

/// ALTER TABLE. What needs a look at rows has had it: see the commands' descriptions.
struct AlterTableDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  func alterTable(_ id: ObjectID, _ actions: [TableAction]) throws(Rejection) {
    _ = try decision.table(id)
    try decision.checkIsPlainTable(id)
    guard !actions.isEmpty else { throw Rejection(.invalidParameterValue, "ALTER TABLE without an action") }
    for action in actions { try apply(action, to: id) }
  }

  private func apply(_ action: TableAction, to id: ObjectID) throws(Rejection) {
    let table = try decision.table(id)
    for member in decision.family(of: id) { TableFactDecider(decision).removeOrphanedComments(of: member) }
    switch action {
    case .addColumn(let draft, let value): try addColumn(draft, value, to: table)
    case .dropColumn(let name): try dropColumn(name, of: table)
    case .renameColumn(let name, let newName): try renameColumn(name, newName, of: table)
    case .setDefault(let name, let expression): try setDefault(name, expression, of: table)
    case .setNotNull(let name, let isNotNull): try setNotNull(name, isNotNull, of: table)
    case .setType(let name, let type, let expression): try setType(name, type, expression, of: table)
    case .setIdentity(let name, let identity, let draft): try setIdentity(name, identity, draft, of: table)
    case .addCheck(let draft): try addCheck(draft, to: table)
    case .addKey(let draft): try addKey(draft, to: table)
    case .dropConstraint(let name): try dropConstraint(name, of: table)
    case .renameConstraint(let name, let newName): try renameConstraint(name, newName, of: table)
    case .replaceExpression(let old, let new):
      for member in decision.family(of: id) { try decision.rewriteExpressions(of: member) { $0 == old ? new : $0 } }
    case .replaceCheck(let check): try replaceCheck(check, of: table)
    case .attachPartition(let partition, let bound): try attachPartition(partition, bound, to: table)
    case .detachPartition(let partition): try detachPartition(partition, from: table)
    case .addForeignKey(let draft): try ForeignKeyDecider(decision).addForeignKey(draft, to: table)
    case .validateForeignKey(let name): try ForeignKeyDecider(decision).validateForeignKey(name, of: table)
    case .alterForeignKey(let name, let isDeferrable, let isInitiallyDeferred):
      try ForeignKeyDecider(decision).alterForeignKey(
        name, of: table, isDeferrable: isDeferrable, isInitiallyDeferred: isInitiallyDeferred)
    }
  }

  // MARK: Events

  /// The same for a table and all partitions below it.
  private func alterFamily(
    of id: ObjectID, changesTablets: Bool, _ change: (inout TableDefinition) -> Void
  ) throws(Rejection) {
    for member in decision.family(of: id) { try decision.alter(member, changesTablets: changesTablets, change) }
  }

  /// Makes one event of several about the same table, at the place of the first.
  ///
  /// - Parameter before: the image without any of them.
  func joinAlterations(since before: Image) {
    guard decision.events.contains(where: { if case .tableAltered = $0 { true } else { false } }) else { return }
    var joined: [Event] = []
    var places: [ObjectID: Int] = [:]
    for event in decision.events {
      guard case .tableAltered(var table, var changesTablets) = event else {
        joined.append(event)
        continue
      }
      if let place = places[table.id], case .tableAltered(_, let earlier) = joined[place] {
        changesTablets = changesTablets || earlier
      }
      let old = before.tables[table.id]
      // The image of the decision has a record's index already, which may not be the one that it gets.
      table.definitionIndex = old?.definitionIndex ?? 0
      let known = Set(old?.conversions.map(\.recordIndex) ?? [])
      for place in table.conversions.indices where !known.contains(table.conversions[place].recordIndex) {
        table.conversions[place].recordIndex = 0
      }
      if let place = places[table.id] {
        joined[place] = .tableAltered(table, changesTablets: changesTablets)
      } else {
        places[table.id] = joined.count
        joined.append(.tableAltered(table, changesTablets: changesTablets))
      }
    }
    decision.replaceEvents(by: joined)
  }

  // MARK: Columns

  /// A column's position from 1.
  func column(_ name: String, of table: TableDefinition) throws(Rejection) -> Int {
    if let number = table.columnNumber(name) { return number }
    throw Rejection(.undefinedColumn, "column \"\(name)\" of relation \"\(table.name)\" does not exist", subject: name)
  }

  /// Partitions have the columns of their table, no others and no fewer.
  private func checkIsNotInherited(_ verb: String, _ column: String, _ table: TableDefinition) throws(Rejection) {
    guard table.partition != nil else { return }
    throw Rejection(.invalidTableDefinition, "cannot \(verb) inherited column \"\(column)\"")
  }

  private func addColumn(
    _ draft: ColumnDraft, _ value: StoredValue?, to table: TableDefinition
  ) throws(Rejection) {
    guard table.partition == nil else {
      throw Rejection(.wrongObjectType, "cannot add column to a partition")
    }
    guard table.columnNumber(draft.name) == nil else {
      throw Rejection(
        .duplicateColumn, "column \"\(draft.name)\" of relation \"\(table.name)\" already exists", subject: draft.name)
    }
    var column = ColumnDefinition(
      name: draft.name, type: draft.type, isNotNull: draft.isNotNull, defaultExpression: draft.defaultExpression,
      identity: draft.identity)
    column.missingValue = value == .null ? nil : value
    column.isGenerated = draft.isGenerated
    column.keepsNegativeZero = decision.image.keepsNegativeZero(draft.type)
    var sequence: SequenceDefinition?
    if let owned = draft.sequence {
      let made = try ownedSequence(owned, of: table, column: draft.name, type: draft.type, at: table.columns.count + 1)
      column.sequenceID = made.id
      column.isNotNull = true
      if draft.identity == nil { column.defaultExpression = nextValue(of: made) }
      sequence = made
    }
    var changed = table
    changed.columns.append(column)
    try TableDecider(decision).checkColumns(changed)
    if let sequence { decision.emit(.sequenceCreated(sequence)) }
    try alterFamily(of: table.id, changesTablets: true) { $0.columns.append(column) }
  }

  /// The default of a column that a sequence feeds.
  func nextValue(of sequence: SequenceDefinition) -> String {
    "nextval(\(quotedLiteral(decision.displayName(sequence.name, in: sequence.schemaID)))::regclass)"
  }

  private func ownedSequence(
    _ draft: OwnedSequenceDraft, of table: TableDefinition, column: String, type: SQLType, at position: Int
  ) throws(Rejection) -> SequenceDefinition {
    let name = draft.name ?? decision.chosenRelationName(table.name, column, "seq", in: table.schemaID)
    try decision.checkNewRelation(name, in: table.schemaID)
    var options = draft.options
    options.type = options.type ?? type
    options.owner = nil
    var sequence = SequenceDefinition(
      id: decision.nextID, schemaID: table.schemaID, name: name, ownerID: table.ownerID, type: .int8, start: 1,
      increment: 1,
      minimum: 1, maximum: .max)
    try SequenceDecider(decision).apply(options, to: &sequence, isNew: true)
    sequence.ownerTableID = table.id
    sequence.ownerColumn = position
    return sequence
  }

  private func dropColumn(_ name: String, of table: TableDefinition) throws(Rejection) {
    let position = try column(name, of: table)
    try checkIsNotInherited("drop", name, table)
    guard table.columns.count > 1 else {
      throw Rejection(.featureNotSupported, "tables without columns are not supported")
    }
    for member in decision.family(of: table.id) {
      guard let member = decision.image.tables[member] else { continue }
      if member.partitioning?.columns.contains(position) == true {
        throw Rejection(
          .invalidTableDefinition,
          "cannot drop column \"\(name)\" because it is part of the partition key of relation \"\(member.name)\"")
      }
    }
    if table.isMirror, decision.image.primaryKey(of: table.id)?.columns.contains(position) == true {
      throw Rejection(.featureNotSupported, "mirror tables without a primary key are not supported")
    }
    try ForeignKeyDecider(decision).checkReferences(toColumn: position, of: table)
    let kept = (1...table.columns.count).filter { $0 != position }
    try ColumnArrangement(decision: decision, positions: kept).apply(to: table.id)
  }

  private func renameColumn(
    _ name: String, _ newName: String, of table: TableDefinition
  ) throws(Rejection) {
    let position = try column(name, of: table)
    try checkIsNotInherited("rename", name, table)
    for key in decision.family(of: table.id).compactMap({ decision.image.tables[$0]?.partitioning })
    where key.columns.contains(position)
      && key.expressions.contains(where: { $0.expression.hasPrefix("mysql.expression(") })
    {
      throw Rejection(
        .featureNotSupported,
        "renaming column \"\(name)\", which an expression of a partition key reads, is not supported")
    }
    guard table.columnNumber(newName) == nil else {
      throw Rejection(
        .duplicateColumn, "column \"\(newName)\" of relation \"\(table.name)\" already exists", subject: newName)
    }
    var changed = table
    changed.columns[position - 1].name = newName
    try TableDecider(decision).checkColumns(changed)
    try alterFamily(of: table.id, changesTablets: true) { member in
      member.columns[position - 1].name = newName
      guard let key = member.partitioning, key.columns.contains(position) else { return }
      member.partitioning?.expressions = key.expressions.map { renaming(name, to: newName, in: $0) }
    }
  }

  /// The engine's SQL has all columns in quotes. The compute node sends the other text with `replaceExpression`.
  private func renaming(_ name: String, to newName: String, in key: IndexExpression) -> IndexExpression {
    var key = key
    let tokens = StoredTokens(key.storageExpression)
    key.storageExpression = tokens.replacing {
      tokens[$0] == name.quoted(with: "\"") ? (1, newName.quoted(with: "\"")) : nil
    }
    if decision.image.featureLevel < FeatureLevel.replacedExpressions {
      key.expression = StoredTokens(key.expression).renamingForOlderNodes(name, to: newName)
    }
    return key
  }

  private func setDefault(
    _ name: String, _ expression: String?, of table: TableDefinition
  ) throws(Rejection) {
    let position = try column(name, of: table)
    guard table.columns[position - 1].identity == nil else {
      throw Rejection(
        .syntaxError, "column \"\(name)\" of relation \"\(table.name)\" is an identity column",
        hint: expression == nil ? "Use ALTER TABLE ... ALTER COLUMN ... DROP IDENTITY instead." : nil)
    }
    try alterFamily(of: table.id, changesTablets: false) {
      $0.columns[position - 1].defaultExpression = expression
      $0.columns[position - 1].sequenceID = nil
      if expression == nil { $0.columns[position - 1].isGenerated = false }
    }
    // A partition's column gets its values from the sequence of an ancestor.
    let sequences = decision.ownedSequences(of: decision.image.ancestry(of: table).map(\.id))
    for sequence in sequences where sequence.ownerColumn == position {
      try SequenceDecider(decision).linkSerialColumn(to: sequence)
    }
  }

  private func setNotNull(
    _ name: String, _ isNotNull: Bool, of table: TableDefinition
  ) throws(Rejection) {
    let position = try column(name, of: table)
    guard table.columns[position - 1].isNotNull != isNotNull || table.partitioning != nil else { return }
    if !isNotNull {
      guard table.columns[position - 1].identity == nil else {
        throw Rejection(.syntaxError, "column \"\(name)\" of relation \"\(table.name)\" is an identity column")
      }
      if decision.image.primaryKey(of: table.id)?.parts.contains(where: { $0.column == position }) == true {
        throw Rejection(.invalidTableDefinition, "column \"\(name)\" is in a primary key")
      }
      if let parent = table.partition.flatMap({ decision.image.tables[$0.parentID] }),
        parent.columns[position - 1].isNotNull
      {
        throw Rejection(.invalidTableDefinition, "column \"\(name)\" is marked NOT NULL in parent table")
      }
    }
    try alterFamily(of: table.id, changesTablets: true) { $0.columns[position - 1].isNotNull = isNotNull }
  }

  private func setType(
    _ name: String, _ type: SQLType, _ expression: String?, of table: TableDefinition
  ) throws(Rejection) {
    let position = try column(name, of: table)
    try checkIsNotInherited("alter", name, table)
    for member in decision.family(of: table.id) {
      guard let member = decision.image.tables[member], member.partitioning?.columns.contains(position) == true else {
        continue
      }
      throw Rejection(
        .invalidTableDefinition,
        "cannot alter column \"\(name)\" because it is part of the partition key of relation \"\(member.name)\"")
    }
    for leaf in decision.image.leaves(of: table.id) {
      try PieceDecider(decision).prepareForType(
        type.withoutDomain, isConverted: expression != nil, ofColumn: position, in: leaf)
    }
    try ForeignKeyDecider(decision).checkForeignKeys(
      ofColumn: position, in: table, getting: type, isConverted: expression != nil)
    let (root, keepsNegativeZero) = (table, decision.image.keepsNegativeZero(type))
    try alterFamily(of: table.id, changesTablets: true) { table in
      table.columns[position - 1].type = type
      guard let expression else { return }
      table.columns[position - 1].keepsNegativeZero = keepsNegativeZero
      // The rows are written anew, with the missing value that they had. It stays for a tablet that refuses, and keeps its rows.
      table.conversions.append(
        ColumnConversion(
          attribute: table.attributeNumber(ofColumn: position),
          storageExpression: ColumnConversion.renumbered(expression, from: root, to: table)))
      // All conversions of one record stay or go together, and those of this record, which come last, always stay.
      let older = table.conversions.dropLast().map(\.recordIndex)
      let kept = Set(older).sorted().suffix(ColumnConversion.maximumRecords)
      table.conversions.removeAll { $0.recordIndex != 0 && !kept.contains($0.recordIndex) }
    }
    // Another length alone must not make tablets build the trees that an older index lacks.
    if expression != nil || type.collation != table.columns[position - 1].type.collation
      || type.oid != table.columns[position - 1].type.oid
    {
      IndexDecider(decision).sortByLanguage(column: position, of: table.id)
    }
  }

  private func setIdentity(
    _ name: String, _ identity: ColumnDefinition.Identity?, _ draft: OwnedSequenceDraft?, of table: TableDefinition
  ) throws(Rejection) {
    let position = try column(name, of: table)
    let old = table.columns[position - 1]
    let subject = "column \"\(name)\" of relation \"\(table.name)\""
    guard let draft else {
      guard old.identity != nil else {
        throw Rejection(.objectNotInPrerequisiteState, "\(subject) is not an identity column")
      }
      try alterFamily(of: table.id, changesTablets: false) {
        $0.columns[position - 1].identity = identity
        if identity == nil { $0.columns[position - 1].sequenceID = nil }
      }
      if identity == nil, let sequence = old.sequenceID { decision.emit(.sequenceDropped(sequence)) }
      return
    }
    guard old.identity == nil else {
      throw Rejection(.objectNotInPrerequisiteState, "\(subject) is already an identity column")
    }
    guard old.defaultExpression == nil else {
      throw Rejection(.objectNotInPrerequisiteState, "\(subject) already has a default value")
    }
    guard old.isNotNull else {
      throw Rejection(
        .objectNotInPrerequisiteState, "\(subject) must be declared NOT NULL before identity can be added")
    }
    let sequence = try ownedSequence(draft, of: table, column: name, type: old.type, at: position)
    decision.emit(.sequenceCreated(sequence))
    try alterFamily(of: table.id, changesTablets: false) {
      $0.columns[position - 1].identity = identity
      $0.columns[position - 1].sequenceID = sequence.id
    }
  }
}
