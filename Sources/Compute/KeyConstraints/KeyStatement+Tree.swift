import Metadata
import SQLPlanner
import SQLTree
import SQLTypes

extension KeyStatement {
  /// The syntax tree with the names that the image has, and the oids of the parameters' types, 0 where the planner infers them.
  ///
  /// - Parameter parse: reads the expressions and the condition of an index.
  /// - Throws: an error with the cause `droppedConstraint` if the image does not have the constraint.
  package func tree(in image: Image, parse: any StoredSQLParser) throws(SQLError) -> (tree: Statement, types: [UInt32])
  {
    switch subject {
    case .foreignKey(let id, let purpose):
      guard let reference = image.reference(id), let table = image.tables[reference.tableID],
        let parent = image.tables[reference.key.referencedTableID]
      else { break }
      let key = reference.key
      let operands = zip(key.columns, key.collations(in: table, referringTo: parent)).map { number, collation in
        let column = Expression.named(table.columns[number - 1].name)
        return collation.map { Expression.collate(column, [$0.name], location: -1) } ?? column
      }
      // The column's own collation has the index. A revised one finds all that its former one does, and more only for emoji.
      let indexed = key.columns.indices.map { place -> Expression in
        let column = table.columns[key.columns[place] - 1]
        let (own, referenced) = (column.type.folding, parent.columns[key.referencedColumns[place] - 1].type.folding)
        return own?.former == referenced || own?.revised == referenced && !hasEmoji
          ? .named(column.name) : operands[place]
      }
      let condition = indexed == operands ? matches(operands) : .all([matches(indexed), matches(operands)])
      let tree = tree(purpose, key, parent, operands, TableRows(table, in: image, where: condition))
      guard purpose == .update else { return (tree, []) }
      // New values have the types of the referenced columns, whose range may be larger.
      return (tree, key.columns.map { _ in 0 } + key.referencedColumns.map { parent.columns[$0 - 1].type.oid })
    case .index(let id, let purpose):
      guard let index = image.indexes[id].map(image.indexOfEqualKeys), let table = image.tables[index.tableID] else {
        break
      }
      return (try tree(purpose, index, table, image, parse), [])
    }
    throw SQLError(.undefinedObject, "the constraint was dropped").caused(by: .droppedConstraint)
  }

  private func tree(
    _ purpose: ReferencePurpose, _ key: ForeignKeyDefinition, _ parent: TableDefinition, _ operands: [Expression],
    _ rows: TableRows
  ) -> Statement {
    switch purpose {
    case .findKeys:
      var core = rows.select(operands)
      if keyCount > 1 { core.distinct = .all }
      return .select(SelectStatement(core, isLimitedToOne: keyCount == 1))
    case .findChildren:
      let own = key.referencedColumns.map { Expression.named(rows.table.columns[$0 - 1].name) }
      return .select(SelectStatement(rows.select(operands + own)))
    case .lockOne: return .select(SelectStatement(rows.select([.one]), isLimitedToOne: true, lock: .keyShare))
    case .delete: return rows.delete()
    case .reset(let toNull, let isDelete):
      let columns = isDelete && !key.setColumns.isEmpty ? key.setColumns : key.columns
      return rows.update(columns.map { ($0, toNull ? .null : .defaultValue(location: -1)) })
    case .update:
      return rows.update(
        key.columns.enumerated().map { place, column in
          let value = Expression.parameter(operands.count + place + 1, location: -1)
          let source = parent.columns[key.referencedColumns[place] - 1].type.withoutDomain
          guard rows.table.columns[column - 1].type.withoutDomain.keepsBlanks, source.oid == SQLType.bpchar.oid,
            let length = source.characterLength
          else { return (column, value) }
          // A `char(n)` is stored without its blanks.
          var type = TypeName(name: ["pg_catalog", "bpchar"])
          type.modifiers = [.constant(.integer(Int64(length)), location: -1)]
          return (column, .cast(value, type, location: -1))
        })
    }
  }

  private func tree(
    _ purpose: IndexPurpose, _ index: IndexDefinition, _ table: TableDefinition, _ image: Image,
    _ parse: any StoredSQLParser
  ) throws(SQLError) -> Statement {
    func value(_ stored: IndexExpression) throws(SQLError) -> Expression {
      guard !stored.isComputed else { return .named(IndexValue.columnName(stored.valueNumber)) }
      return try StoredExpression(stored.expression, parse: parse).enclosedTree()
    }
    let operands = try index.parts.map { (part) throws(SQLError) -> Expression in
      guard let stored = part.expression else { return .named(table.name(of: part)) }
      return try value(stored)
    }
    var partial: [Expression] = []
    if let stored = index.options.condition { partial = [try value(stored)] }
    // An index finds the spellings of a value for `=`, but not for IN.
    let operators = image.comparesByValue(index) ? operands.map { _ in "=" } : index.options.exclusion
    // The condition comes first, because a key may fail for rows outside the index, and a new index may not be built yet.
    let tests = partial + (purpose == .findDuplicate ? [] : [matches(operands, by: operators)])
    let rows = TableRows(table, in: image, where: tests.isEmpty ? nil : .all(tests))
    switch purpose {
    case .findViolation where index.options.isExclusion:
      let written = TableRows(table, in: image, where: .all(partial + [matches(operands)]))
      return conflict(between: written, and: rows, operands, index.options.exclusion)
    case .findViolation, .findDuplicate:
      var (core, count) = (rows.select(operands), FunctionCall(name: ["pg_catalog", "count"], arguments: []))
      count.isStar = true
      var having = [Expression.comparison(.function(count), ">", .one)]
      if purpose == .findDuplicate, !index.options.nullsAreEqual {
        having += operands.map { .distinct($0, .null, isNegated: false, location: -1) }
      }
      (core.groupBy, core.having) = (operands, .all(having))
      return .select(SelectStatement(core, isLimitedToOne: true))
    case .locate(let column):
      return .select(SelectStatement(rows.select(operands + [.named(table.columns[column].name)])))
    case .findOne: return .select(SelectStatement(rows.select([.one]), isLimitedToOne: true))
    case .lock:
      let isOfColumns = partial.isEmpty && index.parts.allSatisfy { $0.expression == nil }
      return .select(SelectStatement(rows.select([.one]), lock: isOfColumns ? .keyShare : .share))
    case .delete: return rows.delete()
    }
  }

  /// `a = $1 AND b = $2`, for any of the keys.
  ///
  /// - Parameter operators: for each operand; empty for `=`.
  private func matches(_ operands: [Expression], by operators: [String] = []) -> Expression {
    if isNull == [false], keyCount > 1, operators.isEmpty {
      return .inList(operands[0], (1...keyCount).map { .parameter($0, location: -1) }, isNegated: false, location: -1)
    }
    var number = 0
    let alternatives = (0..<keyCount).map { _ in
      Expression.all(
        operands.enumerated().map { place, operand in
          // IS NULL would also match a composite value whose fields are null.
          guard !isNull[place] else { return .distinct(operand, .null, isNegated: true, location: -1) }
          number += 1
          return .comparison(operand, operators.isEmpty ? "=" : operators[place], .parameter(number, location: -1))
        })
    }
    return keyCount == 1 ? alternatives[0] : .or(alternatives, location: -1)
  }

  /// Returns the keys of two different rows for which all operators hold.
  private func conflict(
    between first: TableRows, and second: TableRows, _ operands: [Expression], _ operators: [String]
  ) -> Statement {
    let keys = operands.indices.map { "k\($0)" }
    let names = keys + ["place"]
    func candidates(_ rows: TableRows) -> SelectStatement {
      var core = rows.select(operands + [.named("ctid")])
      for (place, name) in names.enumerated() { core.targets[place].alias = name }
      return SelectStatement(core)
    }
    var core = SelectCore(
      targets: ["a", "b"].flatMap { side in keys.map { SelectTarget(expression: .named(side, $0)) } })
    core.condition = .all(zip(names, operators + ["<>"]).map { .comparison(.named("a", $0), $1, .named("b", $0)) })
    let readsOnce = first.condition == second.condition
    core.from = [("a", first), ("b", second)].map { side, rows in
      readsOnce
        ? .table(RelationName(name: "candidates"), alias: TableAlias(name: side))
        : .subquery(candidates(rows), isLateral: false, alias: TableAlias(name: side), location: -1)
    }
    var query = SelectStatement(core, isLimitedToOne: true)
    if readsOnce {
      let shared = CommonTable(name: "candidates", materialization: .always, statement: .select(candidates(first)))
      query.with = WithClause(isRecursive: false, tables: [shared])
    }
    return .select(query)
  }
}

/// The rows of a table that meet a condition.
private struct TableRows {
  let table: TableDefinition
  let name: RelationName
  let condition: Expression?

  init(_ table: TableDefinition, in image: Image, where condition: Expression?) {
    (self.table, self.condition) = (table, condition)
    // A constraint covers partitions, but not tables that inherit.
    name = RelationName(
      schema: image.schemas[table.schemaID]?.name ?? "public", name: table.name,
      includesDescendants: table.partitioning != nil)
  }

  func select(_ values: [Expression]) -> SelectCore {
    var core = SelectCore(targets: values.map { SelectTarget(expression: $0) })
    (core.from, core.condition) = ([.table(name, alias: nil)], condition)
    return core
  }

  func delete() -> Statement {
    var statement = DeleteStatement(table: name)
    statement.condition = condition
    return .delete(statement)
  }

  func update(_ values: [(column: Int, value: Expression)]) -> Statement {
    let assignments = values.map {
      Assignment(targets: [AssignmentTarget(column: table.columns[$0 - 1].name)], value: $1)
    }
    var statement = UpdateStatement(table: name, assignments: assignments)
    statement.condition = condition
    return .update(statement)
  }
}

extension SelectStatement {
  fileprivate init(_ core: SelectCore, isLimitedToOne: Bool = false, lock: RowLockStrength? = nil) {
    self.init(body: .select(core))
    if isLimitedToOne { limit = .one }
    if let lock { locking = [LockingClause(strength: lock, wait: .block, relations: [])] }
  }
}

extension Expression {
  fileprivate static let one = constant(.integer(1), location: -1)
  fileprivate static let null = constant(.null, location: -1)

  fileprivate static func named(_ name: String...) -> Expression { .column(name, isStar: false, location: -1) }

  fileprivate static func comparison(_ left: Expression, _ name: String, _ right: Expression) -> Expression {
    .binary([name], left: left, right: right, location: -1)
  }

  fileprivate static func all(_ tests: [Expression]) -> Expression {
    tests.count == 1 ? tests[0] : .and(tests, location: -1)
  }
}

extension SQLError.Cause {
  /// A constraint was dropped while its check waited for a table lock.
  package static let droppedConstraint = Self("dropped_constraint")
}
