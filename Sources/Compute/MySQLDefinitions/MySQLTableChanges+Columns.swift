import Definitions
import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLSessions
import MySQLValues
import Planning
import SQLParser
import SQLPlanner
import SQLTree
import SQLTypes

extension MySQLTableChanges {
  func column(_ name: String) throws(SQLError) -> Int {
    guard let index = seen.column(named: name) else {
      throw SQLError(mysql: 1054, "Unknown column '\(name)' in '\(table.name)'")
    }
    return index
  }

  private func checkIsFree(column name: String, besides index: Int? = nil) throws(SQLError) {
    if let other = seen.column(named: name), other != index {
      throw SQLError(mysql: 1060, "Duplicate column name '\(name)'")
    }
  }

  func add(_ written: MySQLDefinition.Column) async throws(SQLError) {
    var column = written
    column.type = try definitions.completed(column, seen.collation)
    try checkIsFree(column: column.name)
    try definitions.checkVisibility(of: column, isInKey: false)
    if case .after(let other)? = column.position { _ = try self.column(other) }
    var declaration = try await definitions.declaration(of: column)
    var actions: [AlterTableAction] = []
    // Rows that are there get zero or the empty text, unless the mode refuses that value.
    let refusesZero =
      [.date, .datetime, .timestamp].contains(column.type.name)
      && definitions.backend.variables.mode.isSuperset(of: [.strict, .noZeroDate])
    if declaration.constraints.map(\.kind) == [.notNull], !refusesZero, let text = column.type.implicitDefaultText {
      declaration.constraints.append(ConstraintDeclaration(kind: .defaultValue(.string(text))))
      actions = [.setDefault(column.name, nil)]
    }
    try await keepCheck(named: column.name)
    // These are recorded first: generated values for existing rows must fit the declared type, and `*` must never show an invisible column.
    var early = [MySQLTable.invisibleOption: invisibleList(with: column, as: table.attributeCount + 1)]
    if column.generation != nil { early[MySQLTable.columnOption(table.attributeCount + 1)] = column.type.encoded }
    let former = Dictionary(uniqueKeysWithValues: early.keys.map { ($0, table.options[$0]) })
    try await setOptions(early)
    do { try await alter([.addColumn(declaration, ifNotExists: false)] + actions) } catch {
      try? await setOptions(former)
      throw error
    }
    try await note(column)
  }

  func change(_ index: Int, to written: MySQLDefinition.Column) async throws(SQLError) {
    var column = written
    column.type = try definitions.completed(column, seen.collation, was: seen.type(index))
    let old = table.columns[index]
    guard old.name == column.name else {
      return try await definitions.atomically { () throws(SQLError) in
        try await rename(index, to: column.name)
        try await change(index, to: column)
      }
    }
    guard column.generation == nil else {
      throw SQLError(
        .featureNotSupported, "changing a generated column is not supported", hint: "Drop it and add it again.")
    }
    if case .after(let other)? = column.position, try self.column(other) == index {
      throw SQLError(mysql: 1054, "Unknown column '\(other)' in '\(table.name)'")
    }
    try definitions.checkVisibility(of: column, isInKey: seen.keyKind(index) == "PRI")
    if column.isInvisible, seen.visibleColumns == [index] { throw .noVisibleColumn }
    let keys = keysLosingPrefix(of: index, as: column.type)
    guard keys.isEmpty else {
      return try await apply([.changeColumn(old.name, column)] + keys.flatMap { [.dropKey($0.name!), .addKey($0)] })
    }
    let checks = try checksDepending(onTypeOf: index, becoming: column)
    // A new counter needs the table locked until it is above all rows.
    guard column.isAutoIncrement && old.identity == nil || !checks.isEmpty else {
      return try await redefine(index, as: column)
    }
    try await definitions.atomically { () throws(SQLError) in
      for check in checks { try await alter(.dropConstraint(check.name, ifExists: false, isCascade: false)) }
      try await redefine(index, as: column)
      for check in checks {
        try await alter(.addConstraint(ConstraintDeclaration(name: check.name, kind: .check(check.tree))))
      }
    }
  }

  /// The checks whose meaning depends on the column's old or new declaration, such as its sign or its labels.
  private func checksDepending(onTypeOf index: Int, becoming column: MySQLDefinition.Column) throws(SQLError)
    -> [(name: String, tree: Expression)]
  {
    let (planner, name) = (session.state.planner(), table.columns[index].name)
    guard seen.type(index) != column.type else { return [] }
    func depends(_ tree: Expression, on type: MySQLType) -> Bool {
      var columns = table.columns
      columns[index].type = type.stored
      let texts = [[], columns.indices.map { $0 == index ? type : nil }].map {
        try? planner.check(tree, table: table.name, columns: columns, declared: $0, text: "").storageExpression
      }
      return texts[0] != texts[1]
    }
    var found: [(name: String, tree: Expression)] = []
    for check in table.checks where check.name != name || !seen.isColumnCheck(name) {
      let tree = try StoredExpression(check.expression).enclosedTree()
      if depends(tree, on: seen.type(index)) || depends(tree, on: column.type) { found.append((check.name, tree)) }
    }
    return found
  }

  private func redefine(_ index: Int, as column: MySQLDefinition.Column) async throws(SQLError) {
    let old = table.columns[index]
    let declaration = try await definitions.declaration(of: column)
    var actions: [AlterTableAction] = []
    // The new definition brings its own check.
    if seen.isColumnCheck(old.name) {
      actions.append(.dropConstraint(old.name, ifExists: false, isCascade: false))
    }
    if old.isGenerated {
      actions.append(.dropExpression(old.name, ifExists: false))
    } else if old.identity != nil, !column.isAutoIncrement {
      actions.append(.dropIdentity(old.name, ifExists: false))
    } else if old.defaultExpression != nil {
      actions.append(.setDefault(old.name, nil))
    }
    let replacesNull = try await column.isNotNull && !column.isAutoIncrement ? replacesNull(in: index) : false
    let stored = definitions.stored(column, was: (seen.type(index), old.type))
    let isNotNull = column.isNotNull || column.isAutoIncrement || seen.keyKind(index) == "PRI"
    // Outside strict mode, an invalid uuid becomes NULL. No other conversion gives NULL.
    let makesNull = stored.isUUID && !old.type.isUUID && !definitions.backend.variables.mode.contains(.strict)
    let retyped = retyping(
      index, to: column.type, stored: stored, replacingNull: replacesNull || isNotNull && makesNull)
    try await warn(of: retyped, column: old.name, replacesNull: replacesNull)
    actions += retyped
    actions.append(.setNotNull(old.name, isNotNull))
    for kind in declaration.constraints.map(\.kind) {
      if case .defaultValue(let value) = kind { actions.append(.setDefault(old.name, value)) }
      guard case .identity(_, let options) = kind else { continue }
      let type = DefinitionOption(name: "as", value: .name(TypeName(stored).name))
      actions.append(
        old.identity == nil
          ? .addIdentity(old.name, isAlways: false, options: options)
          : .setIdentity(old.name, isAlways: nil, options: [type] + options))
    }
    try await alter(actions)
    try await note(column)
    guard column.isAutoIncrement, old.identity == nil else { return }
    try await refuseZeros(in: old.name)
    try await restartCounter(at: 1)
  }

  /// MySQL gives such rows generated values when their column becomes AUTO_INCREMENT.
  private func refuseZeros(in column: String) async throws(SQLError) {
    let isZero = Expression.not(.column([column], isStar: false, location: -1), location: -1)
    guard !definitions.backend.variables.mode.contains(.noAutoValueOnZero), !session.catalogWriter.isNew(table.id),
      try await aggregate(.call("max", isZero)) == 1
    else { return }
    throw SQLError(
      .featureNotSupported, "generating AUTO_INCREMENT values for the zeros in column '\(column)' is not supported",
      hint: "Update these rows first, or add NO_AUTO_VALUE_ON_ZERO to sql_mode to keep them.")
  }

  /// Outside strict mode, a column that becomes NOT NULL gets another value where it has NULL: see `defaultForNull`.
  func replacesNull(in index: Int) async throws(SQLError) -> Bool {
    guard !definitions.backend.variables.mode.contains(.strict), !table.columns[index].isNotNull,
      !session.catalogWriter.isNew(table.id)
    else { return false }
    let value = Expression.column([table.columns[index].name], isStar: false, location: -1)
    return try await aggregate(.call("max", .isNull(value, isNegated: false, location: -1))) == 1
  }

  /// Shards cannot warn. So outside strict mode the compute node first makes each value fit by itself.
  private func warn(of actions: [AlterTableAction], column: String, replacesNull: Bool) async throws(SQLError) {
    guard !definitions.backend.variables.mode.contains(.strict), case .setType(_, _, _, var value?)? = actions.first
    else { return }
    if replacesNull { session.report(.warning(SQLState(rawValue: "M1265"), "Data truncated for column '\(column)'")) }
    if case .coalesce(let items, _) = value { value = items[0] }
    guard case .function(var call) = value else { return }
    call.name = ["mysql", "warning"]
    _ = try await aggregate(.call("count", .function(call)))
  }

  /// An integer that is computed from all rows; 0 for NULL.
  private func aggregate(_ expression: Expression) async throws(SQLError) -> Int64 {
    let query = SelectStatement([expression], from: [.table(name, alias: nil)], mode: [])
    var result: Int64 = 0
    try await definitions.atomically { () throws(SQLError) in
      result = try await definitions.backend.evaluate([.subquery(Subquery(kind: .scalar, query: query))])[0].integer()
    }
    return result
  }

  /// Values are looked at only if some might not fit.
  func retyping(_ index: Int, to type: MySQLType, stored: SQLType, replacingNull: Bool) -> [AlterTableAction] {
    let old = table.columns[index]
    let isWider =
      type.contains(seen.type(index)) && MySQLValue.Kind(old.type) == MySQLValue.Kind(stored) && old.type != .bool
    if isWider, !replacingNull, old.type == stored, old.type.collation == stored.collation { return [] }
    func fitted(_ value: Expression, to type: MySQLType) -> Expression {
      let mode = Expression.integer(Int(definitions.backend.variables.mode.rawValue))
      let arguments = [value, .string(type.encoded), .string(old.name), mode]
      return .function(FunctionCall(name: ["mysql", "fitted"], arguments: arguments))
    }
    var value = Expression.column([old.name], isStar: false, location: -1)
    // INSERT takes a text's bytes for the bits, but MODIFY reads it as a number.
    if type.name == .bit, MySQLValue.Kind(old.type) == .text {
      value = fitted(value, to: MySQLType(.bigint, isUnsigned: stored == .unsignedBigint))
    }
    value = fitted(value, to: type)
    // MariaDB gives a timestamp the present time; MySQL 8 and Kunlog refuse its NULL.
    if replacingNull, type.name != .timestamp, let text = type.name == .enumeration ? "" : type.implicitDefaultText {
      value = .coalesce([value, defaultForNull(in: old) ?? .string(text)], location: -1)
    }
    return [
      .setType(
        old.name, TypeName(stored), collation: stored.collation.map { [$0.name] },
        using: isWider && !replacingNull ? nil : value)
    ]
  }

  /// MariaDB replaces NULL with the column's former constant default if it alters the table in place, and otherwise with zero.
  private func defaultForNull(in column: ColumnDefinition) -> Expression? {
    guard isInPlace, let text = column.defaultExpression, text.hasPrefix("'"),
      case .select(let query)? = try? SQLParser.parse("VALUES (\(text))").first?.statement,
      case .values(let rows) = query.body
    else { return nil }
    return rows[0][0]
  }

  /// Whether MariaDB would make these changes without copying the table.
  func areInPlace(_ changes: [MySQLDefinition.Change]) -> Bool {
    changes.allSatisfy { change in
      switch change {
      case .changeColumn(let name, let new):
        guard let old = seen.column(named: name).map({ seen.type($0) }) else { return false }
        return old.name == new.type.name && new.type.contains(old) && (old.name != .char || old.contains(new.type))
      case .addCheck, .addForeignKey, .collation(_, converts: true), .repartition, .copyAlgorithm: return false
      default: return true
      }
    }
  }

  /// Records what PostgreSQL's dialect has no words for.
  private func note(_ column: MySQLDefinition.Column) async throws(SQLError) {
    let index = try self.column(column.name)
    let attribute = table.attributeNumber(ofColumn: index + 1)
    var options = [
      MySQLTable.columnOption(attribute): column.type.encoded,
      MySQLTable.invisibleOption: invisibleList(with: column, as: attribute),
    ]
    if let position = column.position {
      var order = seen.order.filter { $0 != index }
      let previous =
        if case .after(let other) = position { order.firstIndex(of: try self.column(other)) ?? -1 } else { -1 }
      order.insert(index, at: previous + 1)
      options[MySQLTable.orderOption] = MySQLTable.listValue(order.map { table.attributeNumber(ofColumn: $0 + 1) })
    }
    if column.position != nil || column.isInvisible != seen.invisibleColumns.contains(index) {
      try await definitions.keepingViewColumns(of: table.id) { () throws(SQLError) in try await setOptions(options) }
    } else {
      try await setOptions(options)
    }
    try await setComment(of: column)
  }

  /// The value of `MySQLTable.invisibleOption` once the column has this attribute number.
  private func invisibleList(with column: MySQLDefinition.Column, as attribute: Int) -> String? {
    let others = seen.invisibleColumns.map { table.attributeNumber(ofColumn: $0 + 1) }.filter { $0 != attribute }
    return MySQLTable.listValue((others + (column.isInvisible ? [attribute] : [])).sorted())
  }

  func setComment(of column: MySQLDefinition.Column) async throws(SQLError) {
    let number = table.attributeNumber(ofColumn: try self.column(column.name) + 1)
    guard session.image.comment(on: table.id, .column(number)) != column.comment else { return }
    try await definitions.run(
      .comment(CommentStatement(target: .column(name, name: column.name), text: column.comment)))
  }

  func rename(_ index: Int, to new: String) async throws(SQLError) {
    let old = table.columns[index].name
    try checkIsFree(column: new, besides: index)
    guard old != new else { return }
    let hasCheck = seen.isColumnCheck(old)
    try await keepCheck(named: new)
    for change in [AlterObjectStatement.Change.columnName(old, to: new)]
      + (hasCheck ? [.constraintName(old, to: new)] : [])
    {
      try await definitions.run(
        .alterObject(AlterObjectStatement(kind: .table, name: name, ifExists: false, change: change)))
    }
  }

  /// Indexes keep their other columns.
  func dropColumn(_ name: String) async throws(SQLError) {
    guard let index = seen.column(named: name) else {
      throw SQLError(mysql: 1091, "Can't DROP COLUMN `\(name)`; check that it exists")
    }
    if seen.visibleColumns == [index], table.columns.count > 1 { throw .noVisibleColumn }
    let postponed = postponedKeys.first { $0.columns(in: table).contains(index + 1) }
    if let key = table.foreignKeys.first(where: { $0.columns.contains(index + 1) })?.name ?? postponed?.name {
      throw SQLError(
        mysql: 1828, "Cannot drop column '\(name)': the foreign key '\(key)' needs it; drop that first")
    }
    for check in table.checks where !seen.isColumnCheck(check.name) {
      let expression = StoredExpression(check.expression)
      let named = table.columns.map(\.name).filter { expression.reads($0) }
      guard named.contains(table.columns[index].name), named.count > 1, !named.allSatisfy(isDropped) else { continue }
      throw SQLError(mysql: 1054, "Cannot drop column '\(name)': the check '\(check.name)' needs it; drop that first")
    }
    let (before, indexes) = (table, seen.indexes.filter { $0.definition.parts.contains { $0.column == index + 1 } })
    let remaining = indexes.filter { $0.definition.parts.count > 1 }
    if let unique = remaining.first(where: \.definition.isUnique) {
      throw SQLError(mysql: 1072, "Column '\(name)' is a part of the unique key '\(unique.name)'; drop that first")
    }
    let options =
      [MySQLTable.columnOption(before.attributeNumber(ofColumn: index + 1))]
      + indexes.flatMap(self.indexes(of:)).map { MySQLTable.indexOption($0.name) }
    try await alter(.dropColumn(before.columns[index].name, ifExists: false, isCascade: false))
    try await setOptions(Dictionary(options.map { ($0, nil) }) { first, _ in first })
    for old in remaining {
      let columns = before.names(of: old.definition.parts.map(\.column).filter { $0 != index + 1 })
      if !columns.isEmpty {
        try await add(MySQLDefinition.Key(old.isFulltext ? .fulltext : .plain, name: old.name, columns: columns))
      }
    }
  }

  func textColumns(convertedTo collation: MySQLCollation) throws(SQLError) -> [MySQLDefinition.Column] {
    try definitions.copy(of: name).changes.compactMap {
      guard case .addColumn(var column) = $0, column.type.isText else { return nil }
      (column.type.collation, column.collation, column.olderOrder) = (collation, CollationClause(), nil)
      return column
    }
  }

  func convert(to collation: MySQLCollation) async throws(SQLError) {
    var changes: [MySQLDefinition.Change] = []
    let all = try definitions.copy(of: name).changes
    for column in try textColumns(convertedTo: collation) {
      changes.append(.changeColumn(column.name, column))
      for case .addColumnCheck(column.name, let check) in all { changes.append(.addColumnCheck(column.name, check)) }
    }
    try await apply(changes)
  }

  /// Never below what the rows have.
  func restartCounter(at wanted: Int64) async throws(SQLError) {
    guard let (index, sequence) = seen.autoIncrement else { return }
    var next = max(1, wanted)
    if !session.catalogWriter.isNew(table.id) {
      let highest = try await aggregate(.call("max", .column([table.columns[index].name], isStar: false, location: -1)))
      next = max(next, min(highest, .max - 1) + 1)
    }
    try await definitions.run(
      .alterSequence(
        definitions.name(of: .sequence(sequence)), ifExists: false,
        options: [.init(name: "restart", value: .integer(min(next, sequence.maximum)))]))
  }
}
