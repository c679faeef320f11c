import EventLoop
import Execution
import Metadata
import Planning
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel
import TabletSQL

/// What each action of ALTER TABLE comes to.
extension TableAlteration {
  func take(_ action: AlterTableAction) async throws(SQLError) {
    switch action {
    case .addColumn(let declaration, let ifNotExists):
      try await addColumn(declaration, ifNotExists: ifNotExists)
    case .dropColumn(let name, let ifExists, let isCascade):
      try dropColumn(name, ifExists: ifExists, isCascade: isCascade)
    case .setDefault(let name, let expression):
      let type = try column(name).type
      guard try !column(name).isGenerated else {
        throw SQLError(
          .syntaxError, "column \"\(name)\" of relation \"\(table.name)\" is a generated column",
          hint: expression == nil ? "Use ALTER TABLE ... ALTER COLUMN ... DROP EXPRESSION instead." : nil)
      }
      let text = try expression.map { (expression) throws(SQLError) in
        try self.planner.normalizedDefault(expression, column: name, type: type, text: self.text)
      }
      try add(.setDefault(name, expression: text))
    case .setNotNull(let name, let isNotNull):
      let column = try column(name)
      if isNotNull, !column.isNotNull { require(.notNull(name)) }
      try add(.setNotNull(name, isNotNull))
      for command in isNotNull ? ColumnConstraints(table: table, image: after).keepingName(of: name) : [] {
        try add(command)
      }
    case .dropExpression(let name, let ifExists):
      guard try column(name).isGenerated else {
        let message = "column \"\(name)\" of relation \"\(table.name)\" is not a stored generated column"
        guard ifExists else { throw SQLError(.objectNotInPrerequisiteState, message) }
        return notices.append(.skipped(.successfulCompletion, message + ", skipping"))
      }
      try add(.setDefault(name, expression: nil))
    case .setType(let name, let type, let collation, let using):
      try await setType(name, type, collation, using)
    case .addIdentity(let name, let isAlways, let options):
      let type = try column(name).type
      guard [SQLType.int2, .int4, .int8].contains(type) else {
        throw SQLError(.invalidParameterValue, "identity column type must be smallint, integer, or bigint")
      }
      var sequence = OwnedSequenceDraft()
      // As pg_dump writes it: the sequence is in the table's schema.
      if case .names(let words)? = options.first(where: { $0.name == "sequence_name" })?.value {
        sequence.name = words.last
      }
      sequence.options = try definitions.sequenceOptions(options.filter { $0.name != "sequence_name" }, text: text)
      sequence.options.type = type
      try add(.setIdentity(name, isAlways ? .always : .byDefault, sequence))
    case .setIdentity(let name, let isAlways, let options): try setIdentity(name, isAlways: isAlways, options)
    case .dropIdentity(let name, let ifExists):
      if ifExists, try column(name).identity == nil {
        let message = "column \"\(name)\" of relation \"\(table.name)\" is not an identity column, skipping"
        return notices.append(.skipped(.successfulCompletion, message))
      }
      try add(.setIdentity(name, nil, nil))
    case .addConstraint(let constraint): try await addConstraint(constraint)
    case .dropConstraint(let name, let ifExists, let isCascade):
      if ifExists, !hasConstraint(name) {
        let message = "constraint \"\(name)\" of relation \"\(table.name)\" does not exist, skipping"
        return notices.append(.skipped(.successfulCompletion, message))
      }
      if isCascade { self.isCascade = true }
      if let index = after.indexes(of: id).first(where: { $0.name == name && $0.isConstraint }) {
        try drop(definitions.foreignKeys(dependingOn: index, in: after, isCascade: isCascade))
      }
      try add(.dropConstraint(name))
    case .validateConstraint(let name):
      guard hasConstraint(name) else {
        throw SQLError(.undefinedObject, "constraint \"\(name)\" of relation \"\(table.name)\" does not exist")
      }
      if table.checks.contains(where: { $0.name == name }) { require(.check(name), isNew: false) }
      for command in after.marking(check: name, of: id, isValid: true) { try add(command) }
      if let key = table.foreignKeys.first(where: { $0.name == name }) { try await validateForeignKey(key) }
    case .attachPartition(let name, let bound): try await attachPartition(name, bound)
    case .attachIndex: throw SQLError(.wrongObjectType, "\"\(table.name)\" is not an index")
    case .detachPartition(let name): try await detachPartition(name)
    case .alterConstraint(let name, let isDeferrable, let isInitiallyDeferred):
      try add(.alterForeignKey(name, isDeferrable: isDeferrable, isInitiallyDeferred: isInitiallyDeferred))
    case .replicaIdentity(let letter, let index): try setReplicaIdentity(letter, index: index)
    // `InheritanceCommands` takes those.
    case .setLogged(let isLogged): try setLogged(isLogged)
    case .clusterOn: notices.append(.unclustered)
    case .withoutEffect, .inherit: break
    case .unsupported(let name): throw SQLError(.featureNotSupported, "\(name) is not supported")
    }
  }

  func column(_ name: String) throws(SQLError) -> ColumnDefinition {
    if let number = table.columnNumber(name) { return table.columns[number - 1] }
    throw SQLError.missingColumn(name, of: table.name)
  }

  private func hasConstraint(_ name: String) -> Bool {
    table.checks.contains { $0.name == name } || table.foreignKeys.contains { $0.name == name }
      || after.indexes(of: id).contains { $0.isConstraint && $0.name == name }
  }

  // MARK: Columns

  private func addColumn(_ declaration: ColumnDeclaration, ifNotExists: Bool) async throws(SQLError) {
    let name = declaration.name
    if ifNotExists, table.columnNumber(name) != nil {
      let message = "column \"\(name)\" of relation \"\(table.name)\" already exists"
      return notices.append(.skipped(SQLError(.duplicateColumn, message).about(name)))
    }
    var draft = TableDraft(schemaID: table.schemaID, name: table.name, ownerID: table.ownerID, columns: [])
    var column = try definitions.column(declaration, &draft, parent: nil, text: text)
    if let expression = declaration.generation {
      column.defaultExpression = try planner.generation(
        expression, column: name, table: table.name, columns: table.columns + [column.definition], text: text)
      try definitions.computedValues.checkExpression(
        column.defaultExpression ?? "", table: table.name, columns: table.columns)
    }
    let (value, isVolatile) = try await missingValue(declaration, column)
    let needsValue = column.isNotNull && value == .null
    if isVolatile || needsValue, try await hasRows() {
      guard isVolatile else { throw nullError(name) }
      filled = name
    }
    try add(.addColumn(column, missingValue: value == .null ? nil : value))
    // Where each row gets a value of its own, the table is empty, or is filled before anything looks at the column.
    let standard = isVolatile ? nil : column.defaultExpression ?? column.type.domainDefault
    addedValues[table.attributeCount] = planner.assignment(
      of: standard.map(StoredExpression.enclosed) ?? "NULL", to: column.type.withoutDomain)
    try addProperties(declaration.constraints, of: name)
    for constraint in declaration.constraints {
      switch constraint.kind {
      case .primaryKey, .unique, .check, .foreignKey: dependent.append(constraint.of(column: name))
      default: break
      }
    }
  }

  func addProperties(_ constraints: [ConstraintDeclaration], of column: String) throws(SQLError) {
    for command in ColumnConstraints(table: table, image: after).recording(constraints, of: column) { try add(command) }
  }

  /// The new column's value for existing rows, and whether each row gets its own.
  private func missingValue(
    _ declaration: ColumnDeclaration, _ column: ColumnDraft
  ) async throws(SQLError) -> (StoredValue, isVolatile: Bool) {
    if column.sequence != nil || column.isGenerated { return (.null, true) }
    for constraint in declaration.constraints {
      guard case .defaultValue(let expression) = constraint.kind else { continue }
      if expression.isRowDefault { return (.null, true) }
      if try planner.isVolatile(expression, text: text) { return (.null, true) }
      return (try await session.expressions.scalarValues([expression], [column.type], text: text)[0], false)
    }
    // A domain gives its default, and may refuse NULL.
    guard column.type.withoutDomain != column.type else { return (.null, false) }
    let standard = column.type.domainDefault ?? "NULL"
    let expression = try StoredExpression(standard).enclosedTree()
    if try planner.isVolatile(expression, text: standard) { return (.null, true) }
    guard try await hasRows() else { return (.null, false) }
    return (try await session.expressions.scalarValues([expression], [column.type], text: standard)[0], false)
  }

  private func dropColumn(_ name: String, ifExists: Bool, isCascade: Bool) throws(SQLError) {
    if ifExists, table.columnNumber(name) == nil {
      let message = "column \"\(name)\" of relation \"\(table.name)\" does not exist, skipping"
      return notices.append(.skipped(.successfulCompletion, message))
    }
    try dropGenerated(from: name, isCascade: isCascade)
    let position = table.columnNumber(name)
    if isCascade {
      self.isCascade = true
      try dropReferences(toColumn: name)
    }
    let attached = attachments(using: name).filter { isCascade || $0.statisticsObject != nil }
    if !attached.isEmpty { try add(attached.map { .attachment(.drop($0.id, parentID: $0.parentID)) }) }
    // Checks that read the column go with it.
    let image = after
    for member in image.family(of: id) {
      for check in image.ownChecks(of: member, below: id) where StoredExpression(check.expression).reads(name) {
        try add(.alterTable(member.id, [.dropConstraint(check.name)]))
      }
    }
    if let position {
      let sequences = Set(after.sequences(ownedBy: id).filter { $0.ownerColumn == position }.map(\.id))
      let users =
        sequences.isEmpty ? [] : planner.defaults(calling: sequences).filter { $0.column != name || $0.table.id != id }
      if let user = users.first {
        throw SQLError(
          .dependentObjectsStillExist,
          "cannot drop column \(name) of table \(table.name) because other objects depend on it",
          detail: "default value for column \(user.column) of table \(user.table.name) depends on its sequence",
          hint: "Drop that default first.")
      }
    }
    droppedColumns.append(name)
    _ = try dropIndexes(reading: name)
    try add(.dropColumn(name))
  }

  func renameColumn(_ name: String, to newName: String) throws(SQLError) {
    let indexes = try dropIndexes(reading: name)
    try add(renamingInAttachments(name, to: newName) + [.alterTable(id, [.renameColumn(name, to: newName)])])
    try restore(indexes, renaming: name, to: newName)
    try renewChecks(reading: name, renamedTo: newName)
    for column in generatedColumns(from: name) + defaults(reading: name) {
      let text = StoredExpression(column.defaultExpression ?? "").renaming(name, to: newName)
      try add(.setDefault(column.name, expression: text))
    }
    guard before.featureLevel >= FeatureLevel.replacedExpressions else { return }
    // At the end, when no check or index has the same text as a partition key any more.
    for key in after.family(of: id).flatMap({ $0.partitioning?.expressions ?? [] }) {
      let old = StoredExpression(key.expression)
      if old.reads(name) { try add(.replaceExpression(old.text, with: old.renaming(name, to: newName))) }
    }
  }

  /// The generated columns that are computed from a column.
  func generatedColumns(from name: String) -> [ColumnDefinition] {
    table.columns.filter { $0.isGenerated && StoredExpression($0.defaultExpression ?? "").reads(name) }
  }

  /// The columns whose default reads a column, as MySQL's dialect allows.
  private func defaults(reading name: String) -> [ColumnDefinition] {
    table.columns.filter { planner.hasRowDefault($0) && StoredExpression($0.defaultExpression ?? "").reads(name) }
  }

  private func dropGenerated(from name: String, isCascade: Bool) throws(SQLError) {
    if let user = defaults(reading: name).first {
      throw SQLError(
        .dependentObjectsStillExist, "cannot drop column \(name) because the default of column \(user.name) reads it",
        hint: "Drop that default first.")
    }
    let dependent = generatedColumns(from: name)
    guard !dependent.isEmpty else { return }
    guard isCascade else {
      throw SQLError(
        .dependentObjectsStillExist,
        "cannot drop column \(name) of table \(table.name) because other objects depend on it",
        detail: dependent.map {
          "column \($0.name) of table \(table.name) depends on column \(name) of table \(table.name)"
        }.joined(separator: "\n"), hint: "Use DROP ... CASCADE to drop the dependent objects too.")
    }
    for column in dependent { try dropColumn(column.name, ifExists: false, isCascade: true) }
  }

  private func setIdentity(
    _ name: String, isAlways: Bool?, _ options: [DefinitionOption]
  ) throws(SQLError) {
    let column = try column(name)
    guard let identity = column.identity else {
      throw SQLError(
        .objectNotInPrerequisiteState, "column \"\(name)\" of relation \"\(table.name)\" is not an identity column")
    }
    let wanted = isAlways.map { $0 ? ColumnDefinition.Identity.always : .byDefault } ?? identity
    if wanted != identity { try add(.setIdentity(name, wanted, nil)) }
    guard !options.isEmpty, let sequence = column.sequenceID else { return }
    try add(.alterSequence(sequence, try definitions.sequenceOptions(options, text: text)))
  }

  /// Translates the checks that read a column anew, also those that only a partition has.
  func renewChecks(reading column: String, renamedTo newName: String? = nil) throws(SQLError) {
    for member in after.family(of: id) {
      for check in after.ownChecks(of: member, below: id) where StoredExpression(check.expression).reads(column) {
        let isOld = before.tables[member.id]?.checks.contains(check) == true
        let kept = isOld ? keepingMeaning(check.expression, in: member.id) : check.expression
        let text = newName.map { StoredExpression(kept).renaming(column, to: $0) } ?? kept
        let expression = try StoredExpression(text).enclosedTree()
        let translated = try planner.keepingFunctions(of: check, on: before.tables[member.id] ?? member).check(
          expression, on: member, text: text)
        let renewed = CheckDefinition(
          name: check.name, expression: translated.expression, storageExpression: translated.storageExpression)
        try add(.alterTable(member.id, [.replaceCheck(renewed)]))
      }
    }
  }
}

extension ConstraintDeclaration {
  /// A constraint that stands at a column as one of the table.
  func of(column: String) -> ConstraintDeclaration {
    var constraint = self
    switch kind {
    case .primaryKey: constraint.kind = .primaryKey([column])
    case .unique: constraint.kind = .unique([column])
    case .foreignKey(var key):
      key.columns = [column]
      constraint.kind = .foreignKey(key)
    default: break
    }
    return constraint
  }
}
