import CatalogWrites
import EventLoop
import Execution
import Metadata
import MetadataDecisions
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel
import Settings

/// CREATE TABLE.
extension DefinitionCommands {
  func createTable(_ statement: CreateTableStatement, text: String) async throws(SQLError) {
    let hasExclusions = statement.constraints.contains { if case .exclusion = $0.kind { true } else { false } }
    let hasProperties = (statement.columns.flatMap(\.constraints) + statement.constraints).contains {
      $0.isNoInherit || $0.hasColumnProperty
    }
    guard hasExclusions || hasProperties || !statement.parents.isEmpty else {
      return try await create(statement, text: text)
    }
    try await session.atomically { () throws(SQLError) in try await create(statement, text: text) }
  }

  private func create(_ statement: CreateTableStatement, text: String) async throws(SQLError) {
    try refuseUnsupported(statement)
    let schema = try await session.temporaryObjects.creationSchema(
      statement.name, isTemporary: statement.isTemporary)
    if session.image.relation(named: statement.name.name, in: schema.id) != nil {
      let error = SQLError.existingRelation(statement.name.name)
      guard statement.ifNotExists else { throw error }
      session.report(.skipped(error))
      return
    }
    var draft = TableDraft(schemaID: schema.id, name: statement.name.name, ownerID: session.roleID, columns: [])
    var parent: TableDefinition?
    if let name = statement.partitionOf {
      let table = try session.catalog.table(name, text: text)
      try session.catalog.checkOwner(of: .table(table))
      let isTemporary = session.image.schemas[table.schemaID]?.session != nil
      guard isTemporary == (schema.session != nil) else {
        let (kind, other) = isTemporary ? ("permanent", "temporary") : ("temporary", "permanent")
        throw SQLError(
          .wrongObjectType, "cannot create a \(kind) relation as partition of \(other) relation \"\(table.name)\"")
      }
      parent = table
    }
    try apply(statement.options, to: &draft, isPartition: parent != nil, text: text)
    for column in statement.columns {
      draft.columns.append(try self.column(column, &draft, parent: parent, text: text))
    }
    var copied = try copy(statement.likes, to: &draft, text: text)
    let parents = try await inheritance.parents(
      statement.parents, of: schema, isPartitioned: statement.partitionBy != nil, text: text)
    let inherited = try inheritance.merge(columnsOf: parents, into: &draft)
    try addGenerated(statement.columns, to: &draft, text: text)
    for (name, constraints) in statement.columnConstraints.dropFirst(statement.columns.count) {
      try constraints[0].checkIsInherited()
      if let place = draft.columns.firstIndex(where: { $0.name == name }) {
        draft.columns[place].isNotNull = true
      } else {
        guard let column = parent?.columns.first(where: { $0.name == name }) else {
          throw SQLError.missingColumn(name, of: draft.name)
        }
        draft.columns.append(ColumnDraft(name: name, type: column.type, isNotNull: true))
      }
    }
    if draft.columns.isEmpty, parent == nil {
      guard session.state.isInBlock else { throw SQLError.withoutColumns(draft.name) }
      try session.requireLevel(FeatureLevel.postgreSQL18, for: "a table without columns")
      draft.columns = [ColumnDraft(name: PlaceholderColumn.name, type: .bool)]
    }
    try refuseLetterCaseOnly(draft)
    for constraint in statement.constraints { try apply(constraint, to: &draft) }
    if session.state.dialect.mergesEqualKeys { draft.keys = Self.merged(draft.keys) }
    try refuseIntervalKey(draft, parent: parent)
    try refuseArrayKey(draft, parent: parent)
    copied.ownChecks = try addChecks(statement, parent: parent, to: &draft, text: text)
    try inheritance.merge(checksOf: parents, into: &draft)
    (copied.parents, copied.inherited) = (parents, inherited)
    if let clause = statement.partitionBy {
      draft.partitioning = try partitioning(clause, draft, parent: parent, text: text)
    }
    if let parent, let bound = statement.bound {
      draft.partition = PartitionMembership(
        parentID: parent.id, bound: try await partitionBound(bound, of: parent, text: text))
    }
    let expressions = defaultTexts(statement, draft.columns, text: text)
    guard let membership = draft.partition,
      let standard = session.image.standardPartition(of: membership.parentID, besides: membership.bound)
    else { return try await record(draft, expressions, statement, copied, text: text) }
    let partition = draft
    try await session.atomically { () throws(SQLError) in
      try await session.catalogWriter.lockForDefinition([standard.id])
      try await checkRows(of: standard, besides: partition)
      try await record(partition, expressions, statement, copied, text: text)
    }
  }

  /// The same for a partition that is not created yet.
  private func checkRows(of standard: TableDefinition, besides partition: TableDraft) async throws(SQLError) {
    let image = session.image
    guard
      case .success(let events) = image.decision(on: [.createTable(partition)], by: session.user),
      let id = events.createdTable
    else { return }
    var after = image
    for event in events { after.apply(event, at: image.index + 1) }
    let then = after
    try await session.state.inScope { (scope) throws(SQLError) in
      try await checkRows(of: standard, besides: id, then, scope)
    }
  }

  private func record(
    _ draft: TableDraft, _ expressions: [String], _ statement: CreateTableStatement, _ copied: TableParts, text: String
  ) async throws(SQLError) {
    let events = try await appendTried(
      [.createTable(draft)] + marking(isUnlogged: statement.isUnlogged), relation: draft.name, expressions: expressions)
    guard let id = events.createdTable else { return }
    for column in session.image.tables[id]?.columns ?? [] {
      guard let sequence = column.sequenceID.flatMap({ session.image.sequences[$0] }), sequence.ownerTableID == id
      else { continue }
      let text =
        "CREATE TABLE will create implicit sequence \"\(sequence.name)\" for serial column \"\(draft.name).\(column.name)\""
      session.report(SQLNotice(severity: .debug, fields: SQLNotice.notice(text).fields))
    }
    remember(id, statement.onCommit)
    if session.image.tables[id]?.hasPlaceholder == true { session.state.transaction?.hasPlaceholders = true }
    try await create(copied, of: id)
    if !copied.parents.isEmpty { try await inheritance.link(id, to: copied.parents, inherited: copied.inherited) }
    let own = (session.image.tables[id]?.checks ?? []).filter { copied.ownChecks.contains($0.expression) }.flatMap {
      session.image.marking(check: $0.name, of: id, isInherited: false)
    }
    let properties = statement.columnConstraints.flatMap { column, constraints in
      session.image.tables[id].map {
        ColumnConstraints(table: $0, image: session.image).recording(constraints, of: column)
      } ?? []
    }
    if !own.isEmpty || !properties.isEmpty { try await session.append(own + properties) }
    for constraint in statement.constraints {
      guard case .exclusion(let index) = constraint.kind, let table = session.image.tables[id] else { continue }
      let draft = try exclusion(
        index, constraint, on: table, session.state.alterationPlanner(session.image), text: text)
      try await appendTried([.createIndex(draft)], relation: table.name)
    }
  }

  /// For the table that the same request creates.
  func marking(isUnlogged: Bool) -> [Command] {
    session.image.properties(of: nil).setting(
      .unlogged, isUnlogged && session.image.featureLevel >= FeatureLevel.orderedChanges)
  }

  private func refuseUnsupported(_ statement: CreateTableStatement) throws(SQLError) {
    if let construct = statement.unsupported {
      throw SQLError(.featureNotSupported, "\(construct) is not supported")
    }
    if statement.onCommit != .preserveRows, !statement.isTemporary {
      throw SQLError(.invalidTableDefinition, "ON COMMIT can only be used on temporary tables")
    }
  }

  /// As in PostgreSQL, a unique constraint that repeats another key gives it its name, if that has none, and goes.
  private static func merged(_ keys: [KeyDraft]) -> [KeyDraft] {
    var kept = keys.filter { $0.kind == .primaryKey }
    for key in keys where key.kind != .primaryKey {
      if let place = kept.firstIndex(where: {
        ($0.columns, $0.includedColumns, $0.deferral, $0.nullsAreEqual) == (
          key.columns, key.includedColumns, key.deferral, key.nullsAreEqual
        )
      }) {
        kept[place].name = kept[place].name ?? key.name
      } else {
        kept.append(key)
      }
    }
    return kept.count == keys.count ? keys : kept
  }

  /// A tablet's primary key compares the bytes of intervals, so one month and thirty days would differ.
  private func refuseIntervalKey(_ draft: TableDraft, parent: TableDefinition?) throws(SQLError) {
    var intervals = Set(texts: draft.columns.filter { $0.type.oid == SQLType.interval.oid }.map(\.name))
    for column in parent?.columns ?? [] where column.type.oid == SQLType.interval.oid { intervals.insert(column.name) }
    for key in draft.keys where key.kind == .primaryKey {
      guard let name = key.columns.first(where: { intervals.contains($0) }) else { continue }
      throw SQLError(
        .featureNotSupported, "primary keys of type interval are not supported", hint: "Use NOT NULL and UNIQUE.",
        table: draft.name, column: name)
    }
  }

  /// Tablets compare arrays by their text.
  private func refuseArrayKey(_ draft: TableDraft, parent: TableDefinition?) throws(SQLError) {
    let columns = draft.columns.map { ($0.name, $0.type) } + (parent?.columns ?? []).map { ($0.name, $0.type) }
    for key in draft.keys {
      guard let (name, type) = columns.first(where: { $0.1.hasSeveralForms && key.columns.contains($0.0) }) else {
        continue
      }
      throw SQLError(
        .featureNotSupported, "unique keys of type \(type.displayName) are not supported", table: draft.name,
        column: name)
    }
  }

  /// SQLite ignores the case of ASCII letters in names (SQLite, "Identifiers"), so such columns would collide in a
  /// tablet.
  private func refuseLetterCaseOnly(_ draft: TableDraft) throws(SQLError) {
    var seen: [ExactText: String] = [:]
    for column in draft.columns {
      let folded = String(decoding: column.name.utf8.map { (65...90).contains($0) ? $0 | 0x20 : $0 }, as: UTF8.self)
      if let other = seen[folded], other != column.name {
        throw SQLError(
          .featureNotSupported,
          "columns \"\(other)\" and \"\(column.name)\", whose names differ in case only, are not supported",
          table: draft.name, column: column.name)
      }
      seen[folded] = column.name
    }
  }

  /// WITH (…).
  func apply(
    _ options: [DefinitionOption], to draft: inout TableDraft, isPartition: Bool, text: String
  ) throws(SQLError) {
    for option in options {
      let place = text.characterPosition(of: option.location)
      switch option.name {
      case TableDefinition.shardOption where option.value.text == TableDefinition.allShards:
        guard !isPartition else {
          throw SQLError(.featureNotSupported, "a partition cannot be a mirror table", position: place)
        }
        draft.options[option.name] = TableDefinition.allShards
      case TableDefinition.shardOption:
        guard case .integer(let number) = option.value, let shard = UInt32(exactly: number) else {
          throw SQLError(
            .invalidParameterValue, "invalid value for integer option \"shard\"",
            hint: "Give the number of a shard, or all for a copy on every shard.", position: place)
        }
        guard session.image.shards[ShardID(rawValue: shard)] != nil else {
          let known = session.image.shards.keys.sorted().map { "\($0)" }.joined(separator: ", ")
          throw SQLError(
            .undefinedObject, "shard \(number) does not exist",
            hint: known.isEmpty ? "The cluster has no shards yet." : "The cluster has the shards \(known).",
            position: place)
        }
        draft.shardID = ShardID(rawValue: shard)
      case TableDefinition.classOption, TableDefinition.coldAfterOption,
        _
      where TableDefinition.heapOptions.contains(option.name)
        || option.name.hasPrefix(TableDefinition.mysqlOptionPrefix):
        draft.options[option.name] = try option.tableValue(at: place)
      case "oids" where SettingDefinition.boolean(option.value.text) == false: break
      case TableDefinition.groupOption:
        guard !isPartition else {
          throw SQLError(
            .invalidTableDefinition, "cannot name a table group for a partition",
            detail: "A partition is in the group of its table.", hint: "Name the group for the partitioned table.",
            position: place)
        }
        guard !option.value.text.isEmpty else {
          throw SQLError(.invalidParameterValue, "parameter \"tablegroup\" needs a name", position: place)
        }
        draft.options[option.name] = option.value.text
      default:
        throw SQLError(.invalidParameterValue, "unrecognized parameter \"\(option.name)\"", position: place)
      }
    }
    if session.image.featureLevel >= FeatureLevel.postgreSQL18 {
      draft.options[TableDefinition.orderOption] = TableDefinition.order(of: options.map(\.name))
    }
  }

  // MARK: Columns

  private static let serialTypes: [String: SQLType] = [
    "serial": .int4, "serial4": .int4, "bigserial": .int8, "serial8": .int8, "smallserial": .int2, "serial2": .int2,
  ]

  /// Makes a column. Its key constraints are added to the table.
  func column(
    _ declaration: ColumnDeclaration, _ draft: inout TableDraft, parent: TableDefinition?, text: String
  ) throws(SQLError) -> ColumnDraft {
    var column: ColumnDraft
    if let name = declaration.type {
      if name.name.count == 1, name.arrayDimensions == 0, let type = Self.serialTypes[name.name[0]] {
        column = ColumnDraft(
          name: declaration.name, type: type, isNotNull: true,
          sequence: OwnedSequenceDraft(options: SequenceOptions(type: type)))
      } else {
        column = ColumnDraft(name: declaration.name, type: try columnType(name, declaration.name, text: text))
      }
    } else {
      let type = parent?.columns.first { $0.name == declaration.name }?.type ?? .text
      column = ColumnDraft(name: declaration.name, type: type)
    }
    do { column.type = try collated(column.type, by: declaration.collation) } catch {
      throw error.at(text.characterPosition(of: declaration.location))
    }
    var isNull = false
    for constraint in declaration.constraints {
      switch constraint.kind {
      case .null: isNull = true
      case .notNull:
        try constraint.checkIsInherited()
        column.isNotNull = true
      default: try apply(constraint, to: &column, &draft, text: text)
      }
    }
    if isNull, column.isNotNull {
      throw SQLError(
        .syntaxError, "conflicting NULL/NOT NULL declarations for column \"\(column.name)\" of table \"\(draft.name)\"",
        position: text.characterPosition(of: declaration.location))
    }
    return column
  }

  func columnType(_ name: TypeName, _ column: String, text: String) throws(SQLError) -> SQLType {
    let type = try session.state.planner().resolve(name, text: text)
    guard type.isStorable else {
      throw SQLError(
        .featureNotSupported, "columns of type \(type.displayName) are not supported",
        position: text.characterPosition(of: name.location),
        column: column)
    }
    return type
  }

  /// The type of a column or domain with what its COLLATE says, if it has one.
  func collated(_ type: SQLType, by name: QualifiedName?) throws(SQLError) -> SQLType {
    guard let name else { return type }
    let collated = try type.collated(
      by: session.state.planner().collation(name), ordersParts: session.image.featureLevel >= FeatureLevel.exactValues)
    if collated.collation?.isByCodePoint == false {
      try session.requireLevel(FeatureLevel.definitions, for: "collation \"\(name.last ?? "")\"")
    }
    return session.image.featureLevel < FeatureLevel.definitions ? type : collated
  }

  private func apply(
    _ constraint: ConstraintDeclaration, to column: inout ColumnDraft, _ draft: inout TableDraft, text: String
  ) throws(SQLError) {
    let place = text.characterPosition(of: constraint.location)
    switch constraint.kind {
    case .defaultValue(let expression):
      guard column.defaultExpression == nil, column.sequence == nil else {
        throw SQLError(
          .syntaxError, "multiple default values specified for column \"\(column.name)\" of table \"\(draft.name)\"",
          position: place)
      }
      column.defaultExpression = try session.state.planner().normalizedDefault(
        expression, column: column.name, type: column.type, text: text)
    case .identity(let isAlways, let options):
      guard column.sequence == nil, column.defaultExpression == nil else {
        throw SQLError(
          .syntaxError, "both default and identity specified for column \"\(column.name)\" of table \"\(draft.name)\"",
          position: place)
      }
      guard [SQLType.int2, .int4, .int8].contains(column.type) else {
        throw SQLError(
          .invalidParameterValue, "identity column type must be smallint, integer, or bigint", position: place)
      }
      column.identity = isAlways ? .always : .byDefault
      column.isNotNull = true
      var sequence = try sequenceOptions(options, text: text)
      sequence.type = column.type
      column.sequence = OwnedSequenceDraft(options: sequence)
    case .primaryKey, .unique:
      draft.keys.append(key(constraint, columns: [column.name]))
      if case .primaryKey = constraint.kind { column.isNotNull = true }
    case .check: break
    case .null, .notNull, .notNullColumn: break
    case .generated:
      if constraint.isVirtual { try session.requireLevel(FeatureLevel.postgreSQL18, for: "a virtual generated column") }
      guard !column.isGenerated else {
        throw SQLError(
          .syntaxError,
          "multiple generation clauses specified for column \"\(column.name)\" of table \"\(draft.name)\"",
          position: place)
      }
      guard column.defaultExpression == nil, column.sequence == nil else {
        let other = column.identity == nil ? "default" : "identity"
        throw SQLError(
          .syntaxError,
          "both \(other) and generation expression specified for column \"\(column.name)\" of table \"\(draft.name)\"",
          position: place)
      }
      // Its expression can only be read when all columns are known.
      column.isGenerated = true
    case .foreignKey(let key):
      draft.foreignKeys.append(try foreignKey(key, name: constraint.name, columns: [column.name], in: draft))
    case .exclusion: break
    case .unsupported(let name): throw SQLError(.featureNotSupported, "\(name) is not supported", position: place)
    }
  }

  /// Adds the expressions of generated columns, which may refer to all others.
  private func addGenerated(
    _ declarations: [ColumnDeclaration], to draft: inout TableDraft, text: String
  ) throws(SQLError) {
    guard draft.columns.contains(where: \.isGenerated) else { return }
    let columns = draft.columns.map(\.definition)
    for declaration in declarations {
      guard let expression = declaration.generation,
        let place = draft.columns.firstIndex(where: { $0.name == declaration.name })
      else { continue }
      draft.columns[place].defaultExpression = try session.state.planner().generation(
        expression, column: declaration.name, table: draft.name, columns: columns, text: text)
      try computedValues.checkExpression(
        draft.columns[place].defaultExpression ?? "", table: draft.name, columns: columns)
    }
  }

  // MARK: Constraints of the table

  private func apply(_ constraint: ConstraintDeclaration, to draft: inout TableDraft) throws(SQLError) {
    guard constraint.indexName == nil else {
      throw SQLError(.featureNotSupported, "cannot use an existing index in CREATE TABLE")
    }
    switch constraint.kind {
    case .primaryKey(let columns), .unique(let columns): draft.keys.append(key(constraint, columns: columns))
    case .foreignKey(let key):
      draft.foreignKeys.append(try foreignKey(key, name: constraint.name, columns: key.columns, in: draft))

    case .unsupported(let name): throw SQLError(.featureNotSupported, "\(name) is not supported")
    default: break
    }
  }

  /// Adds the CHECK constraints of columns and table. Each may refer to all columns. Returns the texts of those that are NO INHERIT.
  private func addChecks(
    _ statement: CreateTableStatement, parent: TableDefinition?, to draft: inout TableDraft, text: String
  ) throws(SQLError) -> [String] {
    var own: [String] = []
    let columns =
      parent?.columns
      ?? draft.columns.map { ColumnDefinition(name: $0.name, type: $0.type, isNotNull: $0.isNotNull) }
    let constraints = statement.columns.flatMap(\.constraints) + statement.constraints
    for constraint in constraints {
      guard case .check(let expression) = constraint.kind else { continue }
      guard !constraint.isNoInherit || statement.partitionBy == nil else {
        throw SQLError(
          .invalidTableDefinition, "cannot add NO INHERIT constraint to partitioned table \"\(draft.name)\"")
      }
      let check = try session.state.planner().check(
        expression, table: draft.name, columns: columns, declared: MySQLTable.declaredTypes(in: draft), text: text)
      try session.state.checkDomains(in: check.expression, table: draft.name, columns: columns)
      draft.checks.append(
        CheckDraft(
          name: constraint.name, column: check.column, expression: check.expression,
          storageExpression: check.storageExpression))
      if constraint.isNoInherit { own.append(check.expression) }
    }
    return own
  }
}

extension SQLType {
  /// Whether columns can have this type: tablets can store and compare its values.
  var isStorable: Bool {
    let storable: [SQLType] = [
      .bool, .int2, .int4, .int8, .float4, .float8, .numeric, .text, .varchar, .bpchar, .name, .bytea, .date, .time,
      .timetz, .timestamp, .timestamptz, .interval, .uuid, .jsonb, .json, .oid, .citext, .asciiCitext,
    ]
    guard (elementType ?? self).oid != SQLType.record.oid else { return false }
    let stored = (self.stored.elementType ?? self).stored
    // The oids of functions and operators change with the program's version.
    return [.regclass, .regtype, .regnamespace, .regrole].contains(stored) || storable.contains { $0.oid == stored.oid }
  }

  /// Whether equal values can be stored as different bytes. Tablets would not find duplicates, so such types cannot be
  /// in a key.
  var hasSeveralForms: Bool {
    guard let elementType else { return false }
    return [SQLType.numeric, .jsonb, .interval, .float4, .float8, .citext, .asciiCitext].contains {
      $0.oid == elementType.stored.oid
    }
  }
}

extension ColumnDraft {
  /// The column as far as expressions need it.
  var definition: ColumnDefinition {
    var definition = ColumnDefinition(name: name, type: type, isNotNull: isNotNull)
    definition.isGenerated = isGenerated
    return definition
  }
}

extension ColumnDeclaration {
  /// The expression of a generated column.
  var generation: Expression? {
    for constraint in constraints { if case .generated(let expression) = constraint.kind { return expression } }
    return nil
  }
}
