import Definitions
import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLValues
import SQLPlanner
import SQLTree
import SQLTypes
import TabletSQL

/// The changes of MySQL's ALTER TABLE, one after another. A single one runs beside the table's writers; several lock it.
@LoopActor
struct MySQLTableChanges {
  let definitions: MySQLDefinitionCommands
  private let first: TableDefinition
  private(set) var isInPlace = false
  /// All changes of the statement.
  private var all: [MySQLDefinition.Change] = []

  init(_ definitions: MySQLDefinitionCommands, _ table: TableDefinition) {
    (self.definitions, first) = (definitions, table)
  }

  var session: ComputeSession { definitions.session }
  /// As it is by now.
  var table: TableDefinition { session.image.tables[first.id] ?? first }
  var seen: MySQLTable { MySQLTable(table, session.image) }
  var name: RelationName { definitions.name(of: .table(table)) }

  func apply(_ changes: [MySQLDefinition.Change]) async throws(SQLError) {
    var statement = self
    (statement.isInPlace, statement.all) = (areInPlace(changes), changes)
    let changes = changes.filter { $0 != .copyAlgorithm }
    guard changes.count > 1 || changes.contains(where: \.setsRowDefault) else {
      for change in changes { try await statement.apply(change) }
      return
    }
    try await definitions.atomically { () throws(SQLError) in
      for change in changes.sorted(by: { $0.turn < $1.turn }) { try await statement.apply(change) }
      try session.state.planner().checkRowDefaults(of: table)
    }
  }

  func apply(_ change: MySQLDefinition.Change) async throws(SQLError) {
    switch change {
    case .addColumn(let column): try await add(column)
    case .changeColumn(let old, let column): try await self.change(self.column(old), to: column)
    case .renameColumn(let old, let new): try await rename(column(old), to: new)
    case .dropColumn(let name): try await dropColumn(name)
    case .setDefault(let name, let value):
      let index = try column(name)
      var column = MySQLDefinition.Column(name: table.columns[index].name, type: seen.type(index))
      column.defaultValue = value
      if table.columns[index].sequenceID == nil {
        try await alter(.setDefault(column.name, definitions.defaultValue(of: column)))
      }
    case .addKey(let key): try await add(key)
    case .renameKey(let old, let new):
      let index = try index(old)
      try checkIsFree(new)
      let value = MySQLTable.indexValue(name: new, isFulltext: index.isFulltext, lengths: index.lengths)
      try await setOptions(
        Dictionary(uniqueKeysWithValues: indexes(of: index).map { (MySQLTable.indexOption($0.name), value) }))
    case .dropKey(let name): try await drop(index(name))
    case .addForeignKey(let name, let key): try await add(key, named: name)
    case .addCheck(let name, let check):
      let named = all.compactMap { if case .addCheck(let name, _) = $0 { name } else { nil } }
      let name = name ?? Self.numbered("CONSTRAINT_", besides: table.checks.map(\.name) + named)
      try await add(check, named: CharacterLength.name(name), isOfColumn: false)
      try await keepWholeName(name)
    case .addColumnCheck(let name, let check): try await add(check, named: name, isOfColumn: true)
    case .dropConstraint(let name):
      if let own = (table.checks.map(\.name) + table.foreignKeys.map(\.name)).first(where: { isNamed($0, name) }) {
        try await alter(.dropConstraint(own, ifExists: false, isCascade: false))
      } else if let key = postponedKeys.first(where: { isNamed($0.name, name) }) {
        try await definitions.record(key.removal(in: session.image))
      } else {
        try await drop(index(name))
      }
    case .ifPossible(let inner):
      do { try await apply(inner) } catch {
        try definitions.refuse(error, onlyWarns: [1054, 1060, 1061, 1068, 1091, 1826].contains(error.mysqlNumber))
      }
    case .collation(let clause, let converts):
      let collation = try resolved(converts || all.defaultCollation.isEmpty ? clause : all.defaultCollation)
      if converts { try await convert(to: collation) }
      try await setOptions([MySQLTable.collationOption: collation.name])
    case .autoIncrement(let next): try await restartCounter(at: next)
    case .comment(let text):
      try await definitions.run(.comment(CommentStatement(target: .relation(name, kind: "table"), text: text)))
    case .copyAlgorithm: break
    case .option(let option): try await setOptions([option.name: option.value.text])
    case .rename(let new):
      try await definitions.renaming { () throws(SQLError) in try await definitions.rename(name, to: new) }
    case .addPartitions(let partitions, let subpartitioning):
      try await definitions.atomically { () throws(SQLError) in try await add(partitions, subpartitioning) }
    case .replacePartitions(let names, let partitions):
      try await definitions.atomically { () throws(SQLError) in try await replacePartitions(names, by: partitions) }
    case .addHashPartitions(let count):
      try await definitions.atomically { () throws(SQLError) in try await addHashPartitions(count) }
    case .repartition(let partitioning):
      try definitions.backend.checkCanReplace(first.id)
      try await definitions.atomically { () throws(SQLError) in try await repartition(partitioning) }
    case .dropPartitions(let names, let onlyRows): try await dropPartitions(names, onlyRows: onlyRows)
    }
  }

  func isDropped(column: String) -> Bool {
    all.contains { if case .dropColumn(let name) = $0 { name.lowercased() == column.lowercased() } else { false } }
  }

  private func resolved(_ clause: CollationClause) throws(SQLError) -> MySQLCollation {
    try clause.resolved(in: session.image.mysqlCollation(ofSchema: table.schemaID), current: seen.collation)
      ?? seen.collation
  }

  /// The names of the columns whose values would get another type, with those types.
  func newTypes(after changes: [MySQLDefinition.Change]) throws(SQLError) -> [(name: String, type: SQLType)] {
    var columns: [MySQLDefinition.Column] = []
    for change in changes {
      switch change {
      case .changeColumn(_, let column), .ifPossible(.changeColumn(_, let column)): columns.append(column)
      case .collation(let clause, converts: true): columns += try textColumns(convertedTo: resolved(clause))
      default: break
      }
    }
    var found: [(name: String, type: SQLType)] = []
    for var column in columns {
      guard let index = seen.column(named: column.name), case let old = table.columns[index] else { continue }
      column.type = try definitions.completed(column, resolved(changes.defaultCollation), was: seen.type(index))
      let type = definitions.stored(column, was: (seen.type(index), old.type))
      if type != old.type || type.collation != old.type.collation { found.append((old.name, type)) }
    }
    return found
  }

  func alter(_ actions: AlterTableAction...) async throws(SQLError) { try await alter(actions) }

  func alter(_ actions: [AlterTableAction]) async throws(SQLError) {
    var statement = AlterTableStatement(name: name, ifExists: false)
    statement.actions = actions
    if !actions.isEmpty { try await definitions.quietly(.alterTable(statement)) }
  }

  /// nil removes an option.
  func setOptions(_ options: [String: String?]) async throws(SQLError) {
    var statement = AlterTableStatement(name: name, ifExists: false)
    for (name, value) in options where table.options[name] != value {
      if let value {
        statement.set.append(.init(name: name, value: .string(value)))
      } else {
        statement.reset.append(.init(name: name, value: .none))
      }
    }
    if !statement.set.isEmpty || !statement.reset.isEmpty { try await definitions.run(.alterTable(statement)) }
  }

  static func numbered(_ prefix: String, from first: Int = 1, besides taken: [String]) -> String {
    (first...).lazy.map { prefix + String($0) }.first { name in !taken.contains { $0.lowercased() == name.lowercased() }
    }!
  }

  /// Frameworks give constraints names of 64 characters, which is more than the catalog stores.
  private func keepWholeName(_ name: String) async throws(SQLError) {
    let stored = CharacterLength.name(name)
    try await setOptions([MySQLTable.wholeNameOption(stored): stored == name ? nil : name])
  }

  /// A constraint of an older release has only the first 63 bytes of its name.
  private func isNamed(_ stored: String, _ name: String) -> Bool {
    let whole = seen.wholeName(ofConstraint: stored)
    return whole.lowercased() == (whole == stored ? CharacterLength.name(name) : name).lowercased()
  }

  // MARK: Checks

  private func add(_ check: MySQLDefinition.Written, named name: String, isOfColumn: Bool) async throws(SQLError) {
    guard !table.checks.contains(where: { $0.name == name }) else {
      throw SQLError(mysql: 1826, "Duplicate CHECK constraint name '\(name)'")
    }
    let isAmbiguous = !isOfColumn && table.columnNumber(name) != nil
    try await setOptions([MySQLTable.checkOption(name): isAmbiguous ? "table" : nil])
    try await alter(
      .addConstraint(
        ConstraintDeclaration(name: name, kind: .check(check.stored(as: .bool, level: session.image.featureLevel)))))
  }

  /// Keeps a check with the table before a column takes its name.
  func keepCheck(named name: String) async throws(SQLError) {
    guard table.checks.contains(where: { $0.name == name }) else { return }
    try await setOptions([MySQLTable.checkOption(name): "table"])
  }

  // MARK: Keys

  private func index(_ name: String) throws(SQLError) -> MySQLTable.Index {
    guard let index = seen.indexes.first(where: { $0.name.lowercased() == name.lowercased() })
    else { throw SQLError(mysql: 1091, "Can't DROP '\(name)'; check that it exists") }
    return index
  }

  /// The indexes that make up a key. One that enforces prefixes is the last.
  func indexes(of key: MySQLTable.Index) -> [IndexDefinition] {
    guard key.lengths.contains(where: { $0 != nil }) else { return [key.definition] }
    let all = seen.indexes.filter { $0.name == key.name && $0.lengths == key.lengths }.map(\.definition)
    return all.filter { $0.keyColumns != nil } + all.filter { $0.keyColumns == nil }
  }

  private func checkIsFree(_ name: String) throws(SQLError) {
    guard (try? index(name)) == nil else {
      throw name == "PRIMARY"
        ? SQLError(mysql: 1068, "Multiple primary key defined") : SQLError(mysql: 1061, "Duplicate key name '\(name)'")
    }
  }

  func add(_ key: MySQLDefinition.Key) async throws(SQLError) {
    let columns = try MySQLDefinitionCommands.spelled(key.columns, as: table.columns.map(\.name))
    let shown =
      key.kind == .primary
      ? "PRIMARY"
      : key.name
        ?? ((try? index(columns[0])) == nil
          ? columns[0] : Self.numbered(columns[0] + "_", from: 2, besides: seen.indexes.map(\.name)))
    try checkIsFree(shown)
    if key.kind == .primary {
      var actions: [AlterTableAction] = []
      for index in columns.compactMap(seen.column(named:)) where !table.columns[index].isGenerated {
        guard try await replacesNull(in: index) else { continue }
        actions += retyping(index, to: seen.type(index), stored: table.columns[index].type, replacingNull: true)
      }
      actions.append(.addConstraint(ConstraintDeclaration(kind: .primaryKey(columns))))
      guard prefixIndex(of: key, on: columns) != nil else { return try await alter(actions) }
      return try await definitions.atomically { () throws(SQLError) in
        try await alter(actions)
        try await enforcePrefixes(ofPrimaryKey: key, on: columns)
      }
    }
    let parts = key.indexParts(on: columns)
    var statement = CreateIndexStatement(
      name: nil, table: name, parts: parts, isUnique: key.kind == .unique, ifNotExists: false)
    if key.kind == .fulltext {
      if let other = columns.first(where: { seen.column(named: $0).map { !seen.type($0).isText } == true }) {
        throw SQLError(mysql: 1283, "Column '\(other)' cannot be part of FULLTEXT index")
      }
      statement.method = "gin"
      for place in parts.indices {
        (statement.parts[place].operatorClass, statement.parts[place].isDescending) = (KeyTable.wordClass, false)
      }
    }
    let option = MySQLTable.indexValue(
      name: shown, isFulltext: key.kind == .fulltext, lengths: prefixLengths(of: key, on: columns))
    guard key.kind == .unique, let prefixes = prefixIndex(of: key, on: columns) else {
      return try await create(statement, named: shown, option: option)
    }
    // The stricter index comes first, so that duplicates leave no half of the key.
    try await create(prefixes, named: shown + ".prefix", option: option)
    do { try await create(statement, named: shown, option: option) } catch {
      if session.transaction == nil { try? await drop(index(shown)) }
      throw error
    }
  }

  /// Call it once the table has the key's whole columns as its primary key.
  func enforcePrefixes(ofPrimaryKey key: MySQLDefinition.Key, on columns: [String]) async throws(SQLError) {
    guard let prefixes = prefixIndex(of: key, on: columns) else { return }
    let option = MySQLTable.indexValue(name: "PRIMARY", isFulltext: false, lengths: prefixLengths(of: key, on: columns))
    try await setOptions([MySQLTable.indexOption(index("PRIMARY").definition.name): option])
    try await create(prefixes, named: "PRIMARY.prefix", option: option)
  }

  /// nil for a whole column.
  private func prefixLengths(of key: MySQLDefinition.Key, on columns: [String]) -> [Int?] {
    zip(columns, key.lengths).map { name, length in
      seen.column(named: name).map { seen.type($0).hasPrefix(length) } == true ? length : nil
    }
  }

  /// The index that keeps a key's prefixes unique; nil if the key gets none.
  private func prefixIndex(of key: MySQLDefinition.Key, on columns: [String]) -> CreateIndexStatement? {
    let lengths = prefixLengths(of: key, on: columns)
    guard lengths.contains(where: { $0 != nil }), session.image.featureLevel >= FeatureLevel.mysqlTables else {
      return nil
    }
    var parts = key.indexParts(on: columns)
    for case (let place, let length?) in lengths.enumerated() {
      let arguments: [Expression] = [
        .column([columns[place]], isStar: false, location: -1), .integer(1), .integer(length),
      ]
      parts[place].key = .expression(.function(FunctionCall(name: ["pg_catalog", "substr"], arguments: arguments)))
    }
    return CreateIndexStatement(name: nil, table: name, parts: parts, isUnique: true, ifNotExists: false)
  }

  private func create(_ index: CreateIndexStatement, named name: String, option: String) async throws(SQLError) {
    // Indexes share the names of their schema with tables, none of which has such a name in MySQL.
    var (statement, stem) = (index, "\(table.name).\(name)")
    while stem.utf8.count > 58 { stem.removeLast() }
    let own = (0...).lazy.map { $0 == 0 ? stem : "\(stem).\($0)" }.first {
      session.image.relation(named: $0, in: table.schemaID) == nil
    }!
    statement.name = own
    try await definitions.run(.createIndex(statement))
    try await setOptions([MySQLTable.indexOption(own): option])
  }

  /// The unique keys that enforce a prefix of a column, if its new type has no such prefix.
  func keysLosingPrefix(of column: Int, as type: MySQLType) -> [MySQLDefinition.Key] {
    seen.indexes.compactMap { index in
      guard let columns = index.definition.keyColumns, indexes(of: index).count > 1,
        zip(columns, index.lengths).contains(where: { $0 == column + 1 && $1 != nil && !type.hasPrefix($1) })
      else { return nil }
      var key = MySQLDefinition.Key(
        index.name == "PRIMARY" ? .primary : .unique, name: index.name, columns: table.names(of: columns))
      key.lengths = index.lengths
      for (place, part) in index.definition.parts.enumerated() { key.parts[place].isDescending = part.isDescending }
      return key
    }
  }

  private func drop(_ key: MySQLTable.Index) async throws(SQLError) {
    for index in indexes(of: key) { try await drop(index) }
  }

  private func drop(_ index: IndexDefinition) async throws(SQLError) {
    let own = index.name
    if index.constraint == nil {
      try await definitions.run(
        .drop(DropStatement(kind: .index, names: [[name.schema ?? "", own]], ifExists: false, isCascade: false)))
    } else {
      try await alter(.dropConstraint(own, ifExists: false, isCascade: false))
    }
    try await setOptions([MySQLTable.indexOption(own): nil])
  }

  var postponedKeys: [PostponedForeignKey] { PostponedForeignKey.all(of: table.id, session.image) }

  /// As in MySQL, its columns get an index if they have none.
  private func add(_ written: ForeignKeyDeclaration, named given: String?) async throws(SQLError) {
    var key = written
    key.columns = try MySQLDefinitionCommands.spelled(key.columns, as: table.columns.map(\.name))
    key.table.schema = key.table.schema ?? name.schema
    let taken = table.foreignKeys.map(\.name) + postponedKeys.map(\.name)
    let own =
      given.map(CharacterLength.name)
      ?? Self.numbered("\(String(table.name.unicodeScalars.prefix(54)))_ibfk_", besides: taken)
    guard !taken.contains(own) else {
      throw SQLError(mysql: 1826, "Duplicate FOREIGN KEY constraint name '\(own)'")
    }
    if let parent = try? session.catalog.table(key.table) {
      key.referencedColumns = try MySQLDefinitionCommands.spelled(key.referencedColumns, as: parent.columns.map(\.name))
      var constraint = ConstraintDeclaration(name: own, kind: .foreignKey(key))
      constraint.isNotValid = !session.writes.checksForeignKeys
      try await alter(.addConstraint(constraint))
    } else {
      guard !session.writes.checksForeignKeys, session.image.isShared(table.id) else {
        throw SQLError(
          .invalidForeignKey,
          "A foreign key of '\(table.name)' refers to table '\(key.table.name)', which doesn't exist")
      }
      var draft = ForeignKeyDraft(
        name: own, columns: key.columns, referencedTableID: nil, referencedColumns: key.referencedColumns)
      (draft.options.onDelete, draft.options.onUpdate) = (key.onDelete.definition, key.onUpdate.definition)
      try await definitions.postpone(
        PostponedForeignKey(
          of: table.id, draft, parent: (key.table.schema ?? "", key.table.name), declarerID: session.roleID))
    }
    if let given { try await keepWholeName(given) }
    guard
      !seen.indexes.contains(where: {
        !$0.isFulltext && table.names(of: $0.definition.parts.map(\.column).prefix { $0 > 0 }).starts(with: key.columns)
      })
    else { return }
    try await add(
      MySQLDefinition.Key(.plain, name: given.flatMap { (try? index($0)) == nil ? $0 : nil }, columns: key.columns))
  }
}

extension MySQLDefinition.Key {
  /// - Parameter columns: its columns, as their table spells them.
  fileprivate func indexParts(on columns: [String]) -> [CreateIndexStatement.Part] {
    zip(columns, parts).map { CreateIndexStatement.Part(key: .column($0), isDescending: $1.isDescending) }
  }
}

extension MySQLType {
  /// Whether a prefix of this length can be less than the whole value.
  fileprivate func hasPrefix(_ count: Int?) -> Bool {
    guard let count, isText || stored.oid == SQLType.bytea.oid else { return false }
    return count > 0 && count < length ?? .max
  }
}

extension MySQLDefinition.Change {
  /// Such a default can be checked only after the change.
  fileprivate var setsRowDefault: Bool {
    switch self {
    case .addColumn(let column), .changeColumn(_, let column):
      column.defaultValue?.stored(as: .text).isRowDefault == true
    case .setDefault(_, let value): value?.stored(as: .text).isRowDefault == true
    case .ifPossible(let change): change.setsRowDefault
    default: false
    }
  }

  /// MySQL looks at all changes together. Here, what is needed by others comes before them.
  fileprivate var turn: Int {
    switch self {
    case .ifPossible(let change): change.turn
    case .dropConstraint, .collation(_, converts: false): 0
    case .dropKey: 1
    case .dropColumn: 2
    case .addKey, .addCheck, .addColumnCheck: 4
    case .addForeignKey, .autoIncrement, .rename: 5
    case .repartition: 6
    default: 3
    }
  }
}
