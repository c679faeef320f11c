import Metadata
import SQLTypes

/// ALTER TABLE: constraints and partitions.
extension AlterTableDecider {
  func addCheck(_ draft: CheckDraft, to table: TableDefinition) throws(Rejection) {
    if let name = draft.name {
      try decision.checkName(name)
      try checkNewConstraint(name, of: table)
    }
    let name =
      draft.name
      ?? GeneratedName.firstFree(table.name, draft.column, "check") { name in constraintExists(name, of: table) }
    let check = CheckDefinition(
      name: name, expression: draft.expression, storageExpression: draft.storageExpression)
    for member in decision.family(of: table.id) {
      try decision.alter(member, changesTablets: true) { table in
        if !table.checks.contains(where: { $0.name == name }) { table.checks.append(check) }
      }
    }
  }

  func replaceCheck(_ check: CheckDefinition, of table: TableDefinition) throws(Rejection) {
    guard table.checks.contains(where: { $0.name == check.name }) else { throw noConstraint(check.name, table) }
    for member in decision.family(of: table.id) {
      try decision.alter(member, changesTablets: true) { table in
        for place in table.checks.indices where table.checks[place].name == check.name { table.checks[place] = check }
      }
    }
  }

  func constraintExists(_ name: String, of table: TableDefinition) -> Bool {
    table.checks.contains { $0.name == name } || table.foreignKeys.contains { $0.name == name }
      || decision.image.indexes(of: table.id).contains { $0.isConstraint && $0.name == name }
  }

  private func checkNewConstraint(_ name: String, of table: TableDefinition) throws(Rejection) {
    guard constraintExists(name, of: table) else { return }
    throw Rejection(
      .duplicateObject, "constraint \"\(name)\" for relation \"\(table.name)\" already exists")
  }

  private func noConstraint(_ name: String, _ table: TableDefinition) -> Rejection {
    Rejection(.undefinedObject, "constraint \"\(name)\" of relation \"\(table.name)\" does not exist")
  }

  // MARK: Keys

  func addKey(_ draft: KeyDraft, to table: TableDefinition) throws(Rejection) {
    var marked = table
    let key = TableDraft(
      schemaID: table.schemaID, name: table.name, ownerID: table.ownerID, columns: [], keys: [draft])
    try TableDecider(decision).markKeyColumns(of: key, in: &marked)
    if let name = draft.name {
      // As in PostgreSQL, the name of the index comes first. Repeatable migrations catch its 42P07.
      try decision.checkNewRelation(name, in: table.schemaID)
      try checkNewConstraint(name, of: table)
    }
    try TableDecider(decision).createKey(draft, of: table)
    guard draft.kind == .primaryKey else { return }
    let columns = draft.columns.compactMap { table.columnNumber($0) }
    for member in decision.family(of: table.id) {
      try decision.alter(member, changesTablets: true) { table in
        for column in columns { table.columns[column - 1].isNotNull = true }
      }
    }
  }

  func dropConstraint(_ name: String, of table: TableDefinition) throws(Rejection) {
    if table.foreignKeys.contains(where: { $0.name == name }) {
      return try decision.alter(table.id, changesTablets: false) { $0.foreignKeys.removeAll { $0.name == name } }
    }
    if table.checks.contains(where: { $0.name == name }) {
      if let parent = table.partition.flatMap({ decision.image.tables[$0.parentID] }),
        parent.checks.contains(where: { $0.name == name })
      {
        throw inheritedConstraint("drop", name, table)
      }
      for member in decision.family(of: table.id) {
        try decision.alter(member, changesTablets: true) { $0.checks.removeAll { $0.name == name } }
      }
      return
    }
    guard let index = decision.image.indexes(of: table.id).first(where: { $0.isConstraint && $0.name == name })
    else {
      throw noConstraint(name, table)
    }
    guard index.parentID == nil else { throw inheritedConstraint("drop", name, table) }
    if table.isMirror, index.constraint == .primaryKey {
      throw Rejection(
        .featureNotSupported, "mirror tables without a primary key are not supported",
        detail: "The rows of its copies are told apart by the key.")
    }
    try ForeignKeyDecider(decision).checkReferences(toIndex: index, of: table)
    let tables = index.constraint == .primaryKey ? decision.family(of: table.id) : []
    IndexDecider(decision).dropIndexTree(index.id)
    for member in tables { try decision.alter(member, changesTablets: true) { _ in } }
  }

  private func inheritedConstraint(_ verb: String, _ name: String, _ table: TableDefinition) -> Rejection {
    Rejection(
      .invalidTableDefinition, "cannot \(verb) inherited constraint \"\(name)\" of relation \"\(table.name)\"")
  }

  func renameConstraint(
    _ name: String, _ newName: String, of table: TableDefinition
  ) throws(Rejection) {
    try decision.checkName(newName)
    if let index = decision.image.indexes(of: table.id).first(where: { $0.isConstraint && $0.name == name }) {
      return try ObjectDecider(decision).rename(index, newName)
    }
    if let place = table.foreignKeys.firstIndex(where: { $0.name == name }) {
      try checkNewConstraint(newName, of: table)
      TableFactDecider(decision).moveComment(from: name, to: newName, of: table.id)
      return try decision.alter(table.id, changesTablets: false) { $0.foreignKeys[place].name = newName }
    }
    guard table.checks.contains(where: { $0.name == name }) else {
      throw Rejection(.undefinedObject, "constraint \"\(name)\" for table \"\(table.name)\" does not exist")
    }
    if let parent = table.partition.flatMap({ decision.image.tables[$0.parentID] }),
      parent.checks.contains(where: { $0.name == name })
    {
      throw Rejection(.invalidTableDefinition, "cannot rename inherited constraint \"\(name)\"")
    }
    try checkNewConstraint(newName, of: table)
    for member in decision.family(of: table.id) {
      try decision.alter(member, changesTablets: true) { table in
        for place in table.checks.indices where table.checks[place].name == name { table.checks[place].name = newName }
      }
      TableFactDecider(decision).moveComment(from: name, to: newName, of: member)
    }
  }

  // MARK: Partitions

  /// The rows fit the bound and the constraints of the partitioned table: whoever asks has looked.
  func attachPartition(
    _ id: ObjectID, _ bound: PartitionBound, to parent: TableDefinition
  ) throws(Rejection) {
    let table = try decision.table(id)
    try decision.checkIsPlainTable(id)
    guard let partitioning = parent.partitioning else {
      throw Rejection(.wrongObjectType, "table \"\(parent.name)\" is not partitioned")
    }
    let rules = PartitionRules(
      parentName: parent.name, strategy: partitioning.strategy,
      types: parent.partitionKey.map { decision.image.described($0.type) },
      existing: decision.image.partitions(of: parent.id).filter { $0.id != id }.compactMap { partition in
        partition.partition.map { PartitionRules.Existing(name: partition.name, bound: $0.bound) }
      })
    // A range partition that is attached again gets a new lower bound. As for any bound, the caller knows that the rows fit.
    if table.partition?.parentID == parent.id, case .range(let lower, let upper)? = table.partition?.bound,
      case .range(let newLower, upper) = bound, newLower != lower,
      decision.image.featureLevel >= FeatureLevel.moreDefinitions, decision.image.tableGroup(of: parent) == nil
    {
      let checked = try rules.checked(bound, name: table.name)
      return try decision.alter(id, changesTablets: false) { $0.partition?.bound = checked }
    }
    guard table.partition == nil else {
      throw Rejection(.wrongObjectType, "\"\(table.name)\" is already a partition")
    }
    guard !decision.family(of: id).contains(parent.id) else {
      throw Rejection(
        .duplicateTable, "circular inheritance not allowed",
        detail: "\"\(parent.name)\" is already a child of \"\(table.name)\".")
    }
    guard !table.isMirror, table.options[TableDefinition.groupOption] == nil,
      decision.image.tableGroup(of: parent) == nil
    else {
      throw Rejection(
        .featureNotSupported, "attaching mirror tables, or tables of a table group, is not supported")
    }
    try checkColumns(of: table, fit: parent)
    try orderColumns(of: table, like: parent.columns)
    try ForeignKeyDecider(decision).checkForeignKeys(of: decision.table(id), attachedTo: decision.table(parent.id))
    let checked = try rules.checked(bound, name: table.name)
    // Those of the partitioned table hold for it now.
    let inherited = decision.image.foreignKeys(of: parent.id).map(\.key)
    let hasForeignKeys = !inherited.isEmpty || !decision.image.references(to: parent.id).isEmpty
    for member in decision.family(of: id) {
      try decision.alter(member, changesTablets: hasForeignKeys) {
        guard $0.id == id else { return }
        $0.foreignKeys.removeAll { key in inherited.contains { $0.hasColumns(of: key) } }
        $0.partition = PartitionMembership(parentID: parent.id, bound: checked)
      }
    }
    try attachIndexes(of: parent, to: id)
    try ForeignKeyDecider(decision).announcePartition(id, of: parent.id)
  }

  private func orderColumns(of table: TableDefinition, like columns: [ColumnDefinition]) throws(Rejection) {
    let positions = columns.compactMap { table.columnNumber($0.name) }
    guard positions != positions.sorted() else { return }
    try decision.require(FeatureLevel.moreDefinitions, "partitions with another order of columns")
    try ColumnArrangement(decision: decision, positions: positions).apply(to: table.id)
  }

  private func checkColumns(of table: TableDefinition, fit parent: TableDefinition) throws(Rejection) {
    for column in table.columns where parent.columnNumber(column.name) == nil {
      throw Rejection(
        .datatypeMismatch,
        "table \"\(table.name)\" contains column \"\(column.name)\" not found in parent "
          + "\"\(parent.name)\"", detail: "The new partition may contain only the columns present in parent.")
    }
    for column in parent.columns {
      guard let number = table.columnNumber(column.name) else {
        throw Rejection(.datatypeMismatch, "child table is missing column \"\(column.name)\"")
      }
      guard table.columns[number - 1].type == column.type else {
        throw Rejection(
          .datatypeMismatch, "child table \"\(table.name)\" has different type for column \"\(column.name)\"")
      }
      guard table.columns[number - 1].isNotNull || !column.isNotNull else {
        throw Rejection(
          .datatypeMismatch, "column \"\(column.name)\" in child table must be marked NOT NULL")
      }
    }
    for check in parent.checks where !table.checks.contains(where: { $0.name == check.name }) {
      throw Rejection(.datatypeMismatch, "child table is missing constraint \"\(check.name)\"")
    }
  }

  private func attachIndexes(of parent: TableDefinition, to id: ObjectID) throws(Rejection) {
    for index in decision.image.indexes(of: parent.id) {
      guard let table = decision.image.tables[id] else { return }
      if try IndexDecider(decision).attach(index, to: table), index.constraint == .primaryKey {
        for member in decision.family(of: id) { try decision.alter(member, changesTablets: true) { _ in } }
      }
    }
  }

  func detachPartition(_ id: ObjectID, from parent: TableDefinition) throws(Rejection) {
    let table = try decision.table(id)
    guard parent.partitioning != nil else {
      throw Rejection(.wrongObjectType, "table \"\(parent.name)\" is not partitioned")
    }
    guard table.partition?.parentID == parent.id else {
      throw Rejection(
        .undefinedTable, "relation \"\(table.name)\" is not a partition of relation \"\(parent.name)\"",
        subject: table.name)
    }
    guard decision.image.tableGroup(of: parent) == nil else {
      throw Rejection(.featureNotSupported, "detaching partitions of a table group is not supported")
    }
    let inherited = decision.image.foreignKeys(of: parent.id).map(\.key)
    for var index in decision.image.indexes(of: id) where index.parentID != nil {
      index.parentID = nil
      decision.emit(.indexAltered(index))
    }
    try decision.alter(id, changesTablets: false) { table in
      table.partition = nil
      // An identity belongs to the partitioned table.
      for place in table.columns.indices where table.columns[place].identity != nil {
        table.columns[place].identity = nil
        table.columns[place].sequenceID = nil
      }
    }
    try ForeignKeyDecider(decision).keepForeignKeys(inherited, on: id)
    try TableFactDecider(decision).keepUnvalidatedChecks(of: table, leaving: parent)
    try orderColumns(of: table, like: table.declaredColumns)
  }
}
