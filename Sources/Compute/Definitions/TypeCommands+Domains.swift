import EventLoop
import Execution
import Metadata
import Planning
import SQLPlanner
import SQLTree
import SQLTypes
import SessionModel
import TabletSQL

/// Domains and composite types.
extension TypeCommands {
  func createDomain(
    _ name: RelationName, _ declaration: ColumnDeclaration, text: String
  ) async throws(SQLError) {
    guard let written = declaration.type else { throw SQLError(.syntaxError, "a domain needs a type") }
    var domain = TypeDefinition.Domain(
      base: try session.definitions.collated(storable(written, text: text), by: declaration.collation))
    for constraint in declaration.constraints {
      switch constraint.kind {
      case .defaultValue(let expression):
        guard domain.defaultExpression == nil else {
          throw SQLError(.syntaxError, "multiple default expressions", position: place(constraint, text))
        }
        domain.defaultExpression = try session.state.planner().normalizedDefault(
          expression, column: name.name, type: domain.base, text: text)
      case .notNull: domain.isNotNull = true
      case .null:
        guard !domain.isNotNull else {
          throw SQLError(.syntaxError, "conflicting NULL/NOT NULL constraints", position: place(constraint, text))
        }
      default: try add(constraint, to: &domain, of: name.name, text: text)
      }
    }
    try await create(name, .domain(domain))
  }

  private func place(_ constraint: ConstraintDeclaration, _ text: String) -> Int? {
    text.characterPosition(of: constraint.location)
  }

  private func storable(_ name: TypeName, text: String) throws(SQLError) -> SQLType {
    let type = try session.state.planner().resolve(name, text: text)
    guard type.isStorable else {
      throw SQLError(
        .featureNotSupported, "type \(type.displayName) in this place is not supported",
        position: text.characterPosition(of: name.location))
    }
    return type
  }

  /// Adds a CHECK; other constraints are for tables only.
  @discardableResult
  private func add(
    _ constraint: ConstraintDeclaration, to domain: inout TypeDefinition.Domain, of name: String, text: String
  ) throws(SQLError) -> DomainForm.Constraint {
    guard case .check(let expression) = constraint.kind else {
      let words =
        switch constraint.kind {
        case .primaryKey: "primary key"
        case .unique: "unique"
        case .foreignKey: "foreign key"
        case .exclusion: "exclusion"
        default: "these"
        }
      throw SQLError(
        .syntaxError, "\(words) constraints not possible for domains", position: place(constraint, text))
    }
    let column = ColumnDefinition(name: "value", type: domain.base)
    let check = try session.state.planner().check(
      expression, table: name, columns: [column], text: text, isOfDomain: true)
    guard !ComputedCheck.isPlaceholder(check.storageExpression) else {
      throw SQLError(
        .featureNotSupported, "a function that only compute nodes can run in a domain's CHECK is not supported")
    }
    var chosen = constraint.name ?? name + "_check"
    var number = 0
    while domain.constraints.contains(where: { $0.name == chosen }) {
      guard constraint.name == nil else {
        throw SQLError(.duplicateObject, "constraint \"\(chosen)\" for domain \"\(name)\" already exists")
      }
      number += 1
      chosen = "\(name)_check\(number)"
    }
    let added = DomainForm.Constraint(name: chosen, expression: check.expression)
    domain.constraints.append(added)
    return added
  }

  func alterDomain(
    _ name: RelationName, _ change: TypeStatement.DomainChange, text: String
  ) async throws(SQLError) {
    try await self.change(name) { (type) throws(SQLError) in
      guard case .domain(var domain) = type.kind else {
        throw SQLError(.wrongObjectType, "\(type.name) is not a domain")
      }
      domain.base = session.image.described(domain.base)
      switch change {
      case .defaultValue(let expression):
        domain.defaultExpression = try expression.map { (expression) throws(SQLError) in
          try session.state.planner().normalizedDefault(expression, column: type.name, type: domain.base, text: text)
        }
      case .notNull(let isNotNull):
        if isNotNull, !domain.isNotNull {
          try await check(type, NullTest.isNull("value")) { column, table in
            SQLError(.notNullViolation, "column \"\(column)\" of table \"\(table)\" contains null values").about(column)
          }
        }
        domain.isNotNull = isNotNull
      case .addConstraint(let constraint):
        let added = try add(constraint, to: &domain, of: type.name, text: text)
        if !constraint.isNotValid { try await check(type, added) }
      case .dropConstraint(let constraint, let ifExists):
        guard domain.constraints.contains(where: { $0.name == constraint }) else {
          let message = "constraint \"\(constraint)\" of domain \"\(type.name)\" does not exist"
          guard ifExists else { throw SQLError(.undefinedObject, message) }
          return session.report(.skipped(.undefinedObject, message + ", skipping"))
        }
        domain.constraints.removeAll { $0.name == constraint }
      case .validateConstraint(let constraint):
        guard let known = domain.constraints.first(where: { $0.name == constraint }) else {
          throw SQLError(
            .undefinedObject, "constraint \"\(constraint)\" of domain \"\(type.name)\" does not exist")
        }
        try await check(type, known)
      }
      type.kind = .domain(domain)
    }
  }

  private func check(_ type: TypeDefinition, _ constraint: DomainForm.Constraint) async throws(SQLError) {
    try await check(type, "NOT " + StoredExpression.enclosed(constraint.expression)) { column, table in
      SQLError(
        .checkViolation, "column \"\(column)\" of table \"\(table)\" contains values that violate the new constraint")
    }
  }

  /// Fails if a row of a table with a column of the domain meets a condition, in which `value` is the column.
  private func check(
    _ type: TypeDefinition, _ condition: String, _ error: (String, String) -> SQLError
  ) async throws(SQLError) {
    guard let scope = session.state.scope else { return }
    for table in session.image.tables.values.sorted(by: { $0.id < $1.id }) where table.partition == nil {
      for column in table.columns where column.type.uses(type.id.rawValue) {
        guard !column.type.withoutDomain.uses(type.id.rawValue) else { throw Self.inUse(type, table, column) }
        let alteration = TableAlteration(session.definitions, table.id, text: "", scope)
        let values = "SELECT \(TabletSchema.quoted(column.name)) AS value FROM \(alteration.rows)"
        let row = try await alteration.firstRow("SELECT 1 FROM (\(values)) AS checked WHERE \(condition) LIMIT 1")
        if row != nil { throw error(column.name, table.name) }
      }
    }
  }

  // MARK: Composite types

  func createComposite(_ name: RelationName, _ columns: [ColumnDeclaration], text: String) async throws(SQLError) {
    var attributes: [CompositeForm.Attribute] = []
    for column in columns { attributes.append(try attribute(column, text: text)) }
    try await create(name, .composite(attributes))
  }

  private func attribute(_ column: ColumnDeclaration, text: String) throws(SQLError) -> CompositeForm.Attribute {
    guard let type = column.type else { throw SQLError(.syntaxError, "an attribute needs a type") }
    let collation = session.image.featureLevel >= FeatureLevel.exactValues ? column.collation : nil
    let collated = try session.definitions.collated(storable(type, text: text), by: collation)
    guard collated.collation?.isFolded != true else {
      throw SQLError(.featureNotSupported, "a nondeterministic collation for an attribute is not supported")
    }
    return CompositeForm.Attribute(name: column.name, type: collated)
  }

  func alterAttributes(
    _ name: RelationName, _ changes: [TypeStatement.AttributeChange], text: String
  ) async throws(SQLError) {
    try await change(name) { (type) throws(SQLError) in
      guard case .composite(var attributes) = type.kind else {
        throw SQLError(.wrongObjectType, "\"\(type.name)\" is not a composite type")
      }
      func place(_ attribute: String) throws(SQLError) -> Int {
        guard let place = attributes.firstIndex(where: { $0.name == attribute }) else {
          throw SQLError.missingColumn(attribute, of: type.name)
        }
        return place
      }
      for change in changes {
        switch change {
        case .add(let column):
          try checkIsInNoKey(type)
          attributes.append(try attribute(column, text: text))
        case .rename(let old, let new):
          attributes[try place(old)].name = new
          try checkIsNotNamed(old, of: type)
        case .drop(let attribute, let ifExists):
          if ifExists, !attributes.contains(where: { $0.name == attribute }) {
            session.report(.skipped(.missingColumn(attribute, of: type.name)))
            continue
          }
          try checkIsUnused(type)
          attributes.remove(at: try place(attribute))
        case .setType(let attribute, let new):
          try checkIsUnused(type)
          attributes[try place(attribute)].type = try storable(new, text: text)
        }
      }
      type.kind = .composite(attributes)
    }
  }

  /// Stored values have their fields by place.
  private func checkIsUnused(_ type: TypeDefinition) throws(SQLError) {
    for table in session.image.tables.values.sorted(by: { $0.id < $1.id }) {
      for column in table.columns where column.type.uses(type.id.rawValue) { throw Self.inUse(type, table, column) }
    }
  }

  /// Keys compare the bytes of composite values, and those that are stored would lack the new field.
  private func checkIsInNoKey(_ type: TypeDefinition) throws(SQLError) {
    for table in session.image.tables.values.sorted(by: { $0.id < $1.id }) {
      let unique = session.image.indexes(of: table.id).filter(\.isUnique).flatMap(\.parts).filter {
        $0.expression == nil
      }
      for column in unique.map({ table.columns[$0.column - 1] }) where column.type.uses(type.id.rawValue) {
        var error = Self.inUse(type, table, column)
        error.hint = "A type in a primary key or a unique index cannot get another attribute."
        throw error
      }
    }
  }

  /// Stored definitions select fields by name, and would then find none, or another one.
  private func checkIsNotNamed(_ attribute: String, of type: TypeDefinition) throws(SQLError) {
    let planner = session.state.alterationPlanner(session.image)
    func selects(_ references: StoredReferences?) -> Bool { references?.selects(attribute, of: type.id) == true }
    let user =
      ExpressionUser.all(in: planner.image).first { selects($0.references(planner)) }?.owner
      ?? planner.image.viewsOfBothKinds.first {
        planner.image.schemas[$0.schemaID] != nil && selects(planner.references(of: $0))
      }.map { "view \($0.name)" }
    for bound in BoundFunction.all(using: { _ in true }, planner) where bound.body.selects(attribute, of: type.id) {
      throw bound.refusal
    }
    guard let user else { return }
    throw SQLError(
      .dependentObjectsStillExist,
      "cannot rename attribute \(attribute) of type \(type.name) because \(user) selects it",
      hint: "Drop the view, check, index, policy or generated column, and define it again afterwards.")
  }

  private static func inUse(_ type: TypeDefinition, _ table: TableDefinition, _ column: ColumnDefinition) -> SQLError {
    SQLError(
      .featureNotSupported, "cannot alter type \"\(type.name)\" because column \"\(table.name).\(column.name)\" uses it"
    )
  }
}

extension SQLType {
  /// Whether it is that type, or is made of it.
  fileprivate func uses(_ other: UInt32) -> Bool {
    guard let definition else { return false }
    return definition.type.oid == other || definition.parts.contains { $0.uses(other) }
  }
}
