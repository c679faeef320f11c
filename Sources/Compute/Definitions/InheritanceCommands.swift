import EventLoop
import Execution
import Metadata
import Planning
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel

/// INHERITS: what a new table takes from its parents, and how changes of a parent reach the tables below it.
@LoopActor
struct InheritanceCommands {
  let session: ComputeSession
  private var image: Image { session.image }

  // MARK: CREATE TABLE

  /// The parents of a new table, locked against changes.
  func parents(_ names: [RelationName], of schema: SchemaDefinition, isPartitioned: Bool, text: String)
    async throws(SQLError)
    -> [TableDefinition]
  {
    var ids: [ObjectID] = []
    for name in names {
      try session.requireLevel(FeatureLevel.applications, for: "INHERITS")
      guard !isPartitioned else {
        throw SQLError(.wrongObjectType, "a partitioned table or a partition cannot inherit")
      }
      let parent = try session.catalog.table(name, text: text)
      try session.catalog.checkOwner(of: .table(parent))
      guard parent.partitioning == nil, parent.partition == nil, image.materializedViews[parent.id] == nil else {
        throw SQLError(.wrongObjectType, "cannot inherit from \"\(parent.name)\", which is no plain table")
      }
      guard image.schemas[parent.schemaID]?.session == schema.session else {
        throw SQLError(
          schema.session == nil ? .wrongObjectType : .featureNotSupported,
          "temporary and permanent tables cannot inherit from each other")
      }
      guard !ids.contains(parent.id) else { throw Self.repeated(parent) }
      ids.append(parent.id)
    }
    if !ids.isEmpty { try await session.catalogWriter.lockForDefinition(ids) }
    return ids.compactMap { image.tables[$0] }
  }

  /// Puts the parents' columns before the table's own, and merges those with the same name. Returns the names that are only inherited.
  func merge(columnsOf parents: [TableDefinition], into draft: inout TableDraft) throws(SQLError) -> [String] {
    var columns: [ColumnDraft] = []
    for column in parents.flatMap(\.columns) {
      var copy = ColumnDraft(name: column.name, type: column.type, isNotNull: column.isNotNull)
      if column.identity == nil {
        (copy.defaultExpression, copy.isGenerated) = (column.defaultExpression, column.isGenerated)
      }
      guard let place = columns.firstIndex(where: { $0.name == column.name }) else {
        columns.append(copy)
        continue
      }
      session.report(.notice("merging multiple inherited definitions of column \"\(column.name)\""))
      let defaults = Set([columns[place], copy].compactMap(\.defaultExpression))
      guard
        defaults.count < 2 || draft.columns.contains(where: { $0.name == column.name && $0.defaultExpression != nil })
      else {
        throw SQLError(
          SQLState(rawValue: "42611"), "column \"\(column.name)\" inherits conflicting default values",
          hint: "To resolve the conflict, specify a default explicitly.")
      }
      columns[place] = try Self.merged(columns[place], copy)
    }
    let inherited = columns.map(\.name).filter { name in !draft.columns.contains { $0.name == name } }
    let count = columns.count
    for own in draft.columns {
      guard let place = columns[..<count].firstIndex(where: { $0.name == own.name }) else {
        columns.append(own)
        continue
      }
      session.report(.notice("merging column \"\(own.name)\" with inherited definition"))
      columns[place] = try Self.merged(columns[place], own)
    }
    draft.columns = columns
    return inherited
  }

  func merge(checksOf parents: [TableDefinition], into draft: inout TableDraft) throws(SQLError) {
    for check in parents.flatMap(image.inheritance.inheritedChecks) {
      guard let known = draft.checks.first(where: { $0.name == check.name }) else {
        draft.checks.append(
          CheckDraft(
            name: check.name, column: nil, expression: check.expression, storageExpression: check.storageExpression))
        continue
      }
      guard known.storageExpression != check.storageExpression else { continue }
      throw SQLError(.duplicateObject, "constraint \"\(check.name)\" for relation \"\(draft.name)\" already exists")
    }
  }

  func link(_ id: ObjectID, to parents: [TableDefinition], inherited: [String]) async throws(SQLError) {
    for parent in parents { try await session.append(image.inheritance.inheriting(id, from: parent.id, true)) }
    try await note(inherited: inherited, of: id)
  }

  private static func merged(_ inherited: ColumnDraft, _ own: ColumnDraft) throws(SQLError) -> ColumnDraft {
    try checkTypes(inherited.type, own.type, of: own.name)
    var column = own
    column.isNotNull = own.isNotNull || inherited.isNotNull
    if own.defaultExpression == nil, own.sequence == nil, !own.isGenerated {
      (column.defaultExpression, column.isGenerated) = (inherited.defaultExpression, inherited.isGenerated)
    }
    return column
  }

  private static func checkTypes(_ one: SQLType, _ other: SQLType, of column: String) throws(SQLError) {
    guard one == other else {
      throw SQLError(
        .datatypeMismatch, "column \"\(column)\" has a type conflict",
        detail: "\(one.displayName) versus \(other.displayName)")
    }
    guard one.collation ?? .standard != other.collation ?? .standard else { return }
    throw SQLError(.collationMismatch, "column \"\(column)\" has a collation conflict")
  }

  private static func repeated(_ parent: TableDefinition) -> SQLError {
    SQLError(.duplicateTable, "relation \"\(parent.name)\" would be inherited from more than once").about(parent.name)
  }

  /// Adds these to the columns that are only inherited, and removes those that no parent has.
  private func note(inherited names: [String], of id: ObjectID) async throws(SQLError) {
    guard let table = image.tables[id] else { return }
    let numbers = table.columns.indices.filter { place in
      let name = table.columns[place].name
      return names.contains(name) || !image.inheritance.isLocal(column: name, of: table)
    }.map { table.attributeNumber(ofColumn: $0 + 1) }
    let commands = image.properties(of: id).setting(.inheritance(.inheritedColumns(numbers)), !numbers.isEmpty)
    if !commands.isEmpty { try await session.append(commands) }
  }

  // MARK: ALTER TABLE

  /// Whether `alter` must run the actions.
  func concerns(_ actions: [AlterTableAction], _ table: TableDefinition) -> Bool {
    actions.contains { if case .inherit = $0 { true } else { false } }
      || !image.inheritance.parents(of: table.id).isEmpty
      || !image.inheritance.children(of: table.id).isEmpty
  }

  /// Runs one action on a table and on those that inherit from it, within a transaction block.
  ///
  /// - Parameter run: changes one table.
  func alter(
    _ id: ObjectID, _ action: AlterTableAction, isOnly: Bool, text: String,
    _ run: (ObjectID, AlterTableAction) async throws(SQLError) -> Void
  ) async throws(SQLError) {
    guard let table = image.tables[id] else { return }
    if case .inherit(let name, let isOn) = action { return try await inherit(table, from: name, isOn, text: text) }
    try checkIsOwn(action, of: table)
    let heirs = image.inheritance.descendants(of: id)
    try await session.catalogWriter.lockForDefinition([id] + heirs.map(\.id))
    try await run(id, action)
    guard let changed = image.tables[id] else { return }
    let checks = image.inheritance.inheritedChecks(of: changed).filter { new in
      !table.checks.contains { $0.name == new.name }
    }
    if isOnly {
      guard !heirs.isEmpty, !checks.isEmpty || changed.columns.count > table.columns.count || action.changesType else {
        for heir in heirs { try await note(inherited: [], of: heir.id) }
        return
      }
      throw SQLError(
        .invalidTableDefinition, "the change must be made in child tables too", hint: "Do not specify the ONLY keyword."
      )
    }
    for heir in heirs {
      if let passed = try passed(action, from: (table, changed), to: heir) { try await run(heir.id, passed) }
      for check in checks { try await add(check, of: changed, to: heir.id, run) }
      let added = changed.columns.map(\.name).filter { table.columnNumber($0) == nil && heir.columnNumber($0) == nil }
      try await note(inherited: added, of: heir.id)
    }
  }

  /// What a change of a table means for one below it, besides new checks.
  private func passed(
    _ action: AlterTableAction, from parent: (before: TableDefinition, after: TableDefinition), to heir: TableDefinition
  )
    throws(SQLError) -> AlterTableAction?
  {
    switch action {
    case .addColumn(var column, _):
      guard parent.before.columnNumber(column.name) == nil, let added = parent.after.columns.last else { return nil }
      if let number = heir.columnNumber(column.name) {
        try Self.checkTypes(added.type, heir.columns[number - 1].type, of: column.name)
        return added.isNotNull ? .setNotNull(column.name, true) : nil
      }
      guard added.sequenceID == nil else {
        throw SQLError(
          .featureNotSupported,
          "adding a serial or identity column to a table from which others inherit is not supported")
      }
      column.constraints = column.constraints.filter(\.isInherited) + (added.isNotNull ? [.init(kind: .notNull)] : [])
      return .addColumn(column, ifNotExists: false)
    case .dropColumn(let name, _, _):
      guard let number = heir.columnNumber(name), image.inheritance.inheritanceCount(ofColumn: name, in: heir.id) == 0,
        image.inheritance.inheritedColumns(of: heir.id).contains(heir.attributeNumber(ofColumn: number))
      else { return nil }
      return action
    case .dropConstraint(let name, _, let isCascade):
      let isGone =
        image.inheritance.inheritedChecks(of: parent.before).contains { $0.name == name }
        && image.inheritance.inheritanceCount(ofCheck: name, in: heir.id) == 0
      return isGone ? .dropConstraint(name, ifExists: true, isCascade: isCascade) : nil
    case .validateConstraint(let name):
      return image.inheritance.inheritanceCount(ofCheck: name, in: heir.id) > 0 ? action : nil
    case .setDefault, .setNotNull, .dropExpression, .setType: return action
    default: return nil
    }
  }

  private func add(
    _ check: CheckDefinition, of parent: TableDefinition, to id: ObjectID,
    _ run: (ObjectID, AlterTableAction) async throws(SQLError) -> Void
  ) async throws(SQLError) {
    let isThere = image.tables[id]?.checks.contains {
      $0.name == check.name && $0.storageExpression == check.storageExpression
    }
    guard isThere != true else { return }
    let expression = try StoredExpression(check.expression).enclosedTree()
    var constraint = ConstraintDeclaration(name: check.name, kind: .check(expression))
    constraint.isNotValid = image.properties(of: parent.id).contains(.unvalidatedCheck(check.name))
    try await run(id, .addConstraint(constraint))
  }

  /// What a table has from its parents changes only with them.
  private func checkIsOwn(_ action: AlterTableAction, of table: TableDefinition) throws(SQLError) {
    switch action {
    case .dropColumn(let name, _, _), .setType(let name, _, _, _):
      try checkIsOwn(column: name, of: table, besides: [], to: action.changesType ? "alter" : "drop")
      guard action.changesType else { return }
      let family = [table.id] + image.inheritance.descendants(of: table.id).map(\.id)
      for heir in image.inheritance.descendants(of: table.id) {
        try checkIsOwn(column: name, of: heir, besides: family, to: "alter")
      }
    case .dropConstraint(let name, _, _) where image.inheritance.inheritanceCount(ofCheck: name, in: table.id) > 0:
      throw SQLError(
        .invalidTableDefinition, "cannot drop inherited constraint \"\(name)\" of relation \"\(table.name)\"")
    default: break
    }
  }

  private func checkIsOwn(column: String, of table: TableDefinition, besides family: [ObjectID], to verb: String)
    throws(SQLError)
  {
    guard
      image.inheritance.parents(of: table.id).contains(where: {
        !family.contains($0.id) && $0.columnNumber(column) != nil
      })
    else { return }
    throw SQLError(.invalidTableDefinition, "cannot \(verb) inherited column \"\(column)\"")
  }

  /// The tables in which a column or a check gets its new name.
  func renaming(_ change: AlterObjectStatement.Change, of table: TableDefinition, isOnly: Bool) throws(SQLError)
    -> [TableDefinition]
  {
    var family = [table] + image.inheritance.descendants(of: table.id)
    if case .columnName(let name, _) = change {
      for member in family { try checkIsOwn(column: name, of: member, besides: family.map(\.id), to: "rename") }
    } else if case .constraintName(let name, _) = change {
      guard image.inheritance.inheritanceCount(ofCheck: name, in: table.id) == 0 else {
        throw SQLError(.invalidTableDefinition, "cannot rename inherited constraint \"\(name)\"")
      }
      if !image.inheritance.inheritedChecks(of: table).contains(where: { $0.name == name }) { family = [table] }
    }
    guard !isOnly || family.count == 1 else {
      throw SQLError(.invalidTableDefinition, "it must be renamed in child tables too")
    }
    return family
  }

  private func inherit(_ table: TableDefinition, from name: RelationName, _ isOn: Bool, text: String)
    async throws(SQLError)
  {
    let named = try session.catalog.table(name, text: text)
    guard isOn != image.inheritance.parents(of: table.id).contains(where: { $0.id == named.id }) else {
      throw isOn
        ? Self.repeated(named)
        : SQLError(.undefinedTable, "relation \"\(named.name)\" is not a parent of relation \"\(table.name)\"").about(
          named.name)
    }
    try await session.catalogWriter.lockForDefinition([table.id, named.id])
    if isOn, let schema = image.schemas[table.schemaID] {
      let isPartitioned =
        table.partitioning != nil || table.partition != nil || image.materializedViews[table.id] != nil
      for parent in try await parents([name], of: schema, isPartitioned: isPartitioned, text: text) {
        try check(table, fits: parent)
      }
    }
    try await session.append(image.inheritance.inheriting(table.id, from: named.id, isOn))
    try await note(inherited: [], of: table.id)
  }

  private func check(_ table: TableDefinition, fits parent: TableDefinition) throws(SQLError) {
    guard parent.id != table.id, !image.inheritance.descendants(of: table.id).contains(where: { $0.id == parent.id })
    else {
      throw SQLError(.duplicateTable, "circular inheritance not allowed")
    }
    for column in parent.columns {
      guard let own = table.columnNumber(column.name).map({ table.columns[$0 - 1] }) else {
        throw SQLError(.datatypeMismatch, "child table is missing column \"\(column.name)\"")
      }
      try Self.checkTypes(column.type, own.type, of: column.name)
      guard own.isNotNull || !column.isNotNull, own.isGenerated || !column.isGenerated else {
        throw SQLError(
          .datatypeMismatch, "column \"\(column.name)\" in child table must be NOT NULL or generated as in its parent")
      }
    }
    for check in image.inheritance.inheritedChecks(of: parent)
    where !image.inheritance.inheritedChecks(of: table).contains(where: {
      $0.name == check.name && $0.storageExpression == check.storageExpression
    }) {
      throw SQLError(.datatypeMismatch, "child table is missing constraint \"\(check.name)\"")
    }
  }
}

extension AlterTableAction {
  fileprivate var changesType: Bool { if case .setType = self { true } else { false } }
}

extension ConstraintDeclaration {
  /// Of a new column, besides NOT NULL and checks.
  fileprivate var isInherited: Bool {
    switch kind {
    case .defaultValue, .generated: true
    default: false
    }
  }
}

extension DefinitionCommands {
  var inheritance: InheritanceCommands { InheritanceCommands(session: session) }
}
