import CatalogWrites
import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import TableLocking
import TabletSQL

/// ALTER TABLE.
extension DefinitionCommands {
  func alterTable(
    _ written: AlterTableStatement, text: String, _ scope: StatementScope
  ) async throws(SQLError) {
    let found = try session.catalog.optionalRelation(written.name)
    var statement = try written.withPlainNotNull(for: found, session.image, session.state.settings.version)
    if case .table(let table)? = found, table.hasPlaceholder,
      statement.actions.contains(where: { if case .addColumn = $0 { true } else { false } })
    {
      statement.actions.append(.dropColumn(PlaceholderColumn.name, ifExists: false, isCascade: false))
    }
    guard found != nil || !statement.ifExists else {
      session.report(.skipped(.missingRelation(statement.name.name)))
      return
    }
    if statement.setsIndexOptions { return try await alterIndexOptions(statement, text: text) }
    if case .attachIndex(let part)? = statement.actions.first { return try await attachIndex(part, to: statement.name) }
    let table = try session.catalog.table(statement.name, text: text)
    try session.catalog.checkOwner(of: .table(table))
    try session.transactionCommands.checkNotInUse(table.id, for: "ALTER TABLE")
    guard !statement.actions.isEmpty else { return try await alterOptions(of: table, statement, text: text) }
    guard statement.set.isEmpty, statement.reset.isEmpty else {
      throw SQLError(
        .featureNotSupported, "options beside other changes in one ALTER TABLE are not supported",
        hint: "Use two statements.")
    }
    if !statement.name.includesDescendants, !session.image.partitions(of: table.id).isEmpty {
      for action in statement.actions where !action.isOfDumps { try refuse(onlyFor: table, action) }
    }
    if inheritance.concerns(statement.actions, table) {
      return try await session.atomically { () throws(SQLError) in
        for action in statement.actions {
          try await inheritance.alter(table.id, action, isOnly: !statement.name.includesDescendants, text: text) {
            (id, action) throws(SQLError) in try await alter(id, [action], text: text, scope)
          }
        }
      }
    }
    if statement.actions.contains(where: \.concernsPartitions) {
      for case .detachPartition(let name) in statement.actions where !session.state.isInBlock {
        // As other changes outside of a block, it makes nobody wait behind it.
        try await session.lockCommands.take(.polite) { () throws(SQLError) in
          [try session.catalog.table(name, text: text).id].filter(session.image.isShared).map {
            TableLock($0, .accessExclusive)
          }
        }
      }
      return try await session.atomically { () throws(SQLError) in
        for case .attachPartition(let name, _) in statement.actions {
          try await PartitionTypes(definitions: self).match(name, to: table, text: text, scope)
        }
        try await self.alter(table.id, statement.actions, text: text, scope)
      }
    }
    try await session.awaitSchemaChange(of: table.id, scope)
    func run() async throws(SQLError) {
      if !statement.actions.allSatisfy(\.onlyValidates) {
        try await session.catalogWriter.lockForDefinition([table.id])
      }
      try await alter(table.id, statement.actions, text: text, scope)
    }
    // Tablets do not refuse what contradicts these keys, so nobody may write while the rows are checked.
    guard
      statement.actions.contains(where: { needsQuietTable($0, table, text: text) })
        || isAlteredAtCommit(table) && !statement.actions.allSatisfy(\.onlyValidates)
    else { return try await run() }
    try await session.transactionCommands.checkDeferredKeys(of: table)
    try await session.atomically(run)
  }

  /// Whether one of the table's shards may be unable to hold its altered rows. It can refuse a commit, but not a record.
  func isAlteredAtCommit(_ table: TableDefinition) -> Bool {
    !session.state.isInBlock && !session.image.shards(of: table.id, have: \.holdsEveryTable)
  }

  private func needsQuietTable(_ action: AlterTableAction, _ table: TableDefinition, text: String) -> Bool {
    switch action {
    case .addConstraint(let constraint): constraint.isCheckedByComputeNodes(in: table)
    case .addColumn(let column, _): column.constraints.contains { $0.isCheckedByComputeNodes(in: table) }
    case .setType(let column, let type, _, _):
      session.image.indexes(ofFamily: table.id).contains {
        $0.options.deferral != nil || $0.options.hasOwnConflicts || session.image.comparesByValue($0)
          || $0.isUnique && (try? columnType(type, column, text: text))?.hasSpellings == true
      }
    default: false
    }
  }

  /// ONLY: what partitions must have too cannot change without them.
  private func refuse(onlyFor table: TableDefinition, _ action: AlterTableAction) throws(SQLError) {
    let hint = "Do not specify the ONLY keyword."
    switch action {
    case .addColumn: throw SQLError(.invalidTableDefinition, "column must be added to child tables too")
    case .dropColumn:
      throw SQLError(
        .invalidTableDefinition, "cannot drop column from only the partitioned table when partitions exist", hint: hint)
    case .setType(let name, _, _, _):
      throw SQLError(
        .invalidTableDefinition, "type of inherited column \"\(name)\" must be changed in child tables too")
    case .setNotNull(_, true):
      throw SQLError(.invalidTableDefinition, "constraint must be added to child tables too", hint: hint)
    case .setNotNull(_, false), .dropConstraint:
      throw SQLError(
        .invalidTableDefinition, "cannot remove constraint from only the partitioned table when partitions exist",
        hint: hint)
    case .addConstraint(let constraint):
      if case .check = constraint.kind {
        throw SQLError(.invalidTableDefinition, "constraint must be added to child tables too")
      }
      throw SQLError(.featureNotSupported, "ALTER TABLE ONLY of a partitioned table is not supported", hint: hint)
    default:
      throw SQLError(.featureNotSupported, "ALTER TABLE ONLY of a partitioned table is not supported", hint: hint)
    }
  }

  func alter(
    _ id: ObjectID, _ all: [AlterTableAction], text: String, _ scope: StatementScope
  ) async throws(SQLError) {
    var actions = all[...]
    var attemptsLeft = 10
    // What takes back the parts of the statement that are recorded already.
    var undo: [TableAction] = []
    while !actions.isEmpty {
      session.catalogWriter.beginPlanning()
      let alteration = TableAlteration(self, id, text: text, scope)
      do {
        let rest = try await alteration.take(actions)
        if actions.count == all.count, undo.isEmpty, try await alteration.needsLock(for: all) {
          return try await session.atomically { () throws(SQLError) in
            try await self.session.catalogWriter.lockForDefinition([id])
            try await self.alter(id, all, text: text, scope)
          }
        }
        try await alteration.record()
        if !session.catalogWriter.definesInBlock { undo = alteration.undoing + undo }
        actions = rest
        if !rest.isEmpty { try await session.awaitSchemaChange(of: id, scope) }
      } catch {
        // Somebody else has altered the table meanwhile, or it is about to move.
        let isOutdated = !alteration.isRecorded && (alteration.isOutdated || error.sqlState == .objectInUse)
        guard error.sqlState == .serializationFailure || isOutdated, attemptsLeft > 0 else {
          alteration.sendNotices()
          if undo.isEmpty { throw error }
          throw await session.catalogWriter.undo(with: [.alterTable(id, undo)], after: error)
        }
        attemptsLeft -= 1
        // Until this node has heard of that.
        try? await loopSleep(milliseconds: 10)
        try await session.awaitSchemaChange(of: id, scope)
      }
    }
  }
}

/// An ALTER TABLE in the making: the commands so far, and what they lead to.
///
/// What must hold for all rows is looked at before it is recorded, and again afterwards, because others write meanwhile.
/// In a transaction block the table is locked instead, and all is part of the block; a statement that could not be taken
/// back otherwise gets a block of its own (`needsLock`). A column that gets another value in
/// each row is recorded first, then filled, then what depends on its values follows.
@LoopActor
final class TableAlteration {
  let definitions: DefinitionCommands
  var session: ComputeSession { definitions.session }
  let id: ObjectID
  let text: String
  let scope: StatementScope
  /// The catalog without the alteration, and with it.
  let before: Image
  private(set) var after: Image
  private(set) var commands: [Command] = []
  private(set) var isRecorded = false
  /// Whether the table has changed since it was looked at.
  var isOutdated: Bool { session.image.versions[id] != before.versions[id] }
  /// SQL for the values that existing rows get in new columns, by attribute number.
  var addedValues: [Int: String] = [:]
  /// The changes of types, by attribute number.
  var conversions: [Int: ValueConversion] = [:]
  /// Keeps rows that cannot be converted out of the table while it is copied; nil: the table is locked instead.
  var conversionCheck: CheckDraft?
  /// They wait until it is certain that the statement does not begin again.
  var notices: [SQLNotice] = []
  /// A column that is filled row by row once it is there.
  var filled: String?
  /// Keys and checks that stand at a new column.
  var dependent: [ConstraintDeclaration] = []
  /// What rows must agree with, and whether that is new, so that rows which others write meanwhile may contradict it.
  var rules: [(rule: RowRule, isNew: Bool)] = []
  /// The tablets write their rows anew.
  var isRewritten = false
  /// Primary keys that came.
  var addedKeys: [String] = []
  /// New foreign keys that are valid once the rows have been looked at again.
  var validated: [String] = []
  /// Views that go with CASCADE.
  var isCascade = false
  /// Columns that are dropped, and the former types of those whose type changes.
  var droppedColumns: [String] = []
  var retypedColumns: [String: SQLType] = [:]
  /// The indexes that are created again, by the id that their replacement has in `after`.
  var replacedIndexes: [ObjectID: IndexDefinition] = [:]

  init(_ definitions: DefinitionCommands, _ id: ObjectID, text: String, _ scope: StatementScope) {
    self.definitions = definitions
    self.id = id
    self.text = text
    self.scope = scope
    before = definitions.session.image
    after = before
  }

  var table: TableDefinition {
    after.tables[id]
      ?? TableDefinition(
        id: id, schemaID: WellKnown.publicSchema, name: "", ownerID: WellKnown.firstRole, columns: [])
  }

  var planner: Planner { session.state.alterationPlanner(after) }

  func tableText(_ image: Image) -> String {
    guard let table = image.tables[id] else { return "" }
    let schema = image.schemas[table.schemaID]?.name ?? "public"
    return TabletSchema.quoted(schema) + "." + TabletSchema.quoted(table.name)
  }

  // MARK: Commands

  /// Adds actions up to the first that has to wait until a column is filled; answers the rest.
  func take(_ actions: ArraySlice<AlterTableAction>) async throws(SQLError) -> ArraySlice<AlterTableAction> {
    var rest = actions
    while filled == nil, let action = rest.popFirst() {
      try await take(action)
      guard filled == nil else { break }
      for constraint in dependent { try await addConstraint(constraint) }
      dependent = []
    }
    // At the end, because a check may compare columns whose types change together, or be dropped by a later action.
    for name in retypedColumns.keys.sorted() { try renewChecks(reading: name) }
    return ArraySlice(dependent.map { AlterTableAction.addConstraint($0) } + rest)
  }

  func add(_ action: TableAction) throws(SQLError) { try add(.alterTable(id, [action])) }

  /// Adds a command; throws why the log would refuse it.
  func add(_ command: Command) throws(SQLError) { try add([command]) }

  /// Adds commands that the log may accept only together.
  func add(_ more: [Command]) throws(SQLError) {
    guard !more.isEmpty else { return }
    commands += more
    after = try before.foreseeing(commands, by: session.user)
  }

  func sendNotices() {
    for notice in notices { session.report(notice) }
    notices = []
  }

  /// Looks at the rows, and records what has been added, unless the table has changed since it was looked at.
  func record() async throws(SQLError) {
    sendNotices()
    try keepViews()
    try keepConditions()
    try keepFunctions()
    try DroppedObjects(by: commands, of: session.user, session.state.alterationPlanner(before))?.checkUnused()
    if conversionCheck == nil { try await checkRows() }
    guard !commands.isEmpty else { return }
    try await definitions.tryOut(commands, relation: table.name)
    var version = Precondition(objectID: id, version: before.versions[id] ?? 0)
    let run = SchemaChangeRun(session, id, text: text, scope)
    defer { run.end() }
    let isAlone = !session.catalogWriter.definesInBlock
    var recorded = commands + keptStatistics()
    do {
      if let conversionCheck, let name = conversionCheck.name {
        try await run.begin(
          try await copies(), undo: SchemaChangeUndo(), holding: conversionCheck, preconditions: [version])
        isRecorded = true
        version.version = session.image.versions[id] ?? 0
        recorded.insert(.alterTable(id, [.dropConstraint(name)]), at: 0)
        try await checkRows()
        try await run.untilCopied()
      } else if isAlone {
        try await run.prepare(try await copies(), undo: SchemaChangeUndo(mayFailLate ? undoing : []))
      }
      run.learn(try await session.append(run.recording(recorded), preconditions: [version]))
    } catch {
      await run.fail(error)
      throw error
    }
    isRecorded = true
    try await keepFactsOfReplacedIndexes()
    guard isAlone else {
      try await definitions.computedValues.refill(unfilledIndexes)
      if let filled { try await fill(filled) }
      return
    }
    guard mayFailLate else {
      // The change has taken effect, so a cancel only ends the wait.
      if isRewritten { try? await settle() }
      return
    }
    do {
      if isRewritten { try await settle() }
      try await lookAgain()
      if let filled { try await fill(filled) }
      let valid = validated.map { TableAction.validateForeignKey($0) }
      try await run.complete(valid.isEmpty ? [] : [.alterTable(id, valid)])
    } catch {
      await run.fail(error)
      throw error
    }
  }

  /// Whether the statement can fail after it is recorded.
  private var mayFailLate: Bool { filled != nil || rules.contains(where: \.isNew) }

  /// Whether the statement must run in a transaction of its own, which locks the table, in order to change nothing if it
  /// fails.
  func needsLock(for actions: [AlterTableAction]) async throws(SQLError) -> Bool {
    guard !session.state.isInBlock, before.featureLevel >= FeatureLevel.definitions else { return false }
    if !unfilledIndexes.isEmpty { return true }
    // Writers must not see the table without its replica identity.
    if replacedIndexes.values.contains(where: { after.properties(of: id).replicaIdentity == .index($0.id) }) {
      return true
    }
    if mayFailLate { return !actions.allSatisfy(\.onlyAdds) }
    guard conversions.values.contains(where: { !$0.keepsConstraints }) else { return false }
    conversionCheck = try await onlineConversionCheck()
    return conversionCheck == nil
  }

  /// What takes back the constraints and columns that were added.
  var undoing: [TableAction] {
    guard let old = before.tables[id] else { return [] }
    func constraints(_ table: TableDefinition, _ image: Image) -> [String] {
      table.foreignKeys.map(\.name) + table.checks.map(\.name)
        + image.indexes(of: id).filter { $0.isConstraint }.map(\.name)
    }
    let known = constraints(old, before)
    return constraints(table, after).filter { !known.contains($0) }.map { .dropConstraint($0) }
      + table.columns.compactMap { column in
        guard let number = old.columnNumber(column.name) else { return .dropColumn(column.name) }
        return column.isNotNull && !old.columns[number - 1].isNotNull ? .setNotNull(column.name, false) : nil
      }
  }

  /// Runs statements in the transaction to which the alteration belongs: the running block, or one of their own.
  func apart<Result>(_ body: () async throws(SQLError) -> Result) async throws(SQLError) -> Result {
    guard !session.catalogWriter.definesInBlock else { return try await body() }
    let outer = session.transaction
    session.state.transaction = nil
    defer { session.state.transaction = outer }
    session.transactions.beginImplicitly()
    do {
      let result = try await body()
      if let transaction = session.transaction { session.transactions.rollback(transaction) }
      return result
    } catch {
      if let transaction = session.transaction { session.transactions.rollback(transaction) }
      throw error
    }
  }

  /// Waits until the tablets have written their rows anew. Rows that came since they were looked at may contradict a key: then it goes
  /// again.
  private func settle() async throws(SQLError) {
    while true {
      do {
        _ = try await firstRow("SELECT count(*) FROM \(tableText(session.image))")
        return
      } catch {
        switch error.sqlState {
        // The shard has not caught up yet.
        case .cannotConnectNow: try scope.check()
        case .systemError where !addedKeys.isEmpty:
          throw SQLError(
            .uniqueViolation, "could not create unique index \"\(addedKeys[0])\"", detail: error.detail,
            table: table.name, constraint: addedKeys[0])
        default: throw error
        }
      }
    }
  }
}

extension DefinitionCommands {
  /// ALTER INDEX … ATTACH PARTITION. A partition has its index from the partitioned table already. If a dump knows it by
  /// another name, as after the rename of a column, the dump has made a second one: the inherited one takes its place.
  private func attachIndex(_ part: RelationName, to whole: RelationName) async throws(SQLError) {
    guard case .index(let index) = try session.catalog.relation(part),
      case .index(let parent) = try session.catalog.relation(whole)
    else { throw SQLError(.wrongObjectType, "\"\(part.name)\" is not an index") }
    guard let inherited = session.image.indexes(of: index.tableID).first(where: { $0.parentID == parent.id }),
      inherited.isDefined(like: index)
    else {
      throw SQLError(
        .invalidObjectDefinition, "cannot attach index \"\(index.name)\" as a partition of index \"\(parent.name)\"",
        detail: "It is no index of a partition, or the definitions differ.")
    }
    // Indexes with the same definition may have got each other's names.
    guard index.parentID == nil else { return }
    try session.catalog.checkOwner(of: .index(index))
    try session.catalog.checkOwner(of: .index(parent))
    let removal: Command =
      index.constraint == nil
      ? .dropIndexes([index.id], isCascade: false) : .alterTable(index.tableID, [.dropConstraint(index.name)])
    var renamed = inherited
    renamed.name = index.name
    let facts = IndexReplacement(before: session.image, after: session.image).commands(from: index, to: renamed)
    try await session.append([removal, .alterObject(inherited.id, .name(index.name))] + facts)
  }
}

extension ConstraintDeclaration {
  fileprivate func isCheckedByComputeNodes(in table: TableDefinition) -> Bool {
    switch kind {
    case .exclusion: true
    case .primaryKey(let names), .unique(let names):
      isDeferrable || nullsAreEqual || table.columns.contains { names.contains($0.name) && $0.type.hasSpellings }
    default: isDeferrable
    }
  }
}

extension AlterTableAction {
  /// Whether dumps use it with ONLY on partitioned tables, where it means the same without.
  fileprivate var isOfDumps: Bool {
    switch self {
    case .attachPartition, .setDefault, .replicaIdentity, .setLogged: return true
    case .addConstraint(let constraint):
      switch constraint.kind {
      case .primaryKey, .unique: return true
      default: return false
      }
    default: return false
    }
  }

  /// Whether `TableAlteration.undoing` takes it back completely.
  fileprivate var onlyAdds: Bool {
    switch self {
    case .addColumn, .setNotNull(_, true), .withoutEffect, .clusterOn: true
    case .addConstraint(let constraint): constraint.indexName == nil
    default: false
    }
  }

  /// New rows obey the constraint already, so writers can go on.
  fileprivate var onlyValidates: Bool { if case .validateConstraint = self { true } else { false } }

  fileprivate var concernsPartitions: Bool {
    switch self {
    case .attachPartition, .detachPartition: true
    default: false
    }
  }
}
