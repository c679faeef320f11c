import Metadata
import SQLTypes

/// Foreign keys: what they may refer to, and what they keep from being dropped.
struct ForeignKeyDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  /// The foreign keys of a new table, whose other constraints are known. Their ids begin with `firstID`.
  func foreignKeys(
    of draft: TableDraft, _ table: TableDefinition, firstID: ObjectID
  ) throws(Rejection) -> [ForeignKeyDefinition] {
    var created = table
    let keys = draft.keys.filter { $0.deferral == nil }.map { key in
      UniqueColumns(columns: key.columns.compactMap { table.columnNumber($0) }, isPrimary: key.kind == .primaryKey)
    }
    let taken = Set(texts: draft.keys.compactMap(\.name))
    for (place, key) in draft.foreignKeys.enumerated() {
      let id = ObjectID(rawValue: firstID.rawValue &+ UInt32(place))
      created.foreignKeys.append(try foreignKey(key, of: created, id: id, ownKeys: keys, taken: taken))
    }
    return created.foreignKeys
  }

  /// The columns of a unique index, by number.
  struct UniqueColumns {
    var columns: [Int]
    var isPrimary: Bool
  }

  /// Resolves a new foreign key of a table.
  ///
  /// - Parameters:
  ///   - ownKeys: the table's unique columns, for references to itself.
  ///   - taken: names of constraints that `table` does not contain yet.
  func foreignKey(
    _ draft: ForeignKeyDraft, of table: TableDefinition, id: ObjectID, ownKeys: [UniqueColumns], taken: Set<ExactText>
  ) throws(Rejection) -> ForeignKeyDefinition {
    try decision.require(FeatureLevel.definitions, "foreign keys")
    if table.partition != nil {
      try checkOfPartition(isMatchFull: draft.options.isMatchFull && draft.columns.count > 1)
    }
    let other = try draft.referencedTableID.map { (id) throws(Rejection) in try decision.table(id) } ?? table
    let isOwn = other.id == table.id
    try checkReferenced(other)
    let columns = try numbers(draft.columns, of: table)
    let unique =
      isOwn
      ? ownKeys
      : uniqueColumns(of: other.id)
    let referenced = try referencedColumns(draft, of: other, unique)
    guard columns.count == referenced.count else {
      throw Rejection(
        .invalidForeignKey, "number of referencing and referenced columns for foreign key disagree")
    }
    let name = try constraintName(draft, of: table, taken)
    for (column, target) in zip(columns, referenced) {
      try checkTypes(table.columns[column - 1], other.columns[target - 1], constraint: name)
    }
    if columns.contains(where: { table.columns[$0 - 1].isGenerated }) {
      // These actions would write the column.
      let (update, delete) = (draft.options.onUpdate, draft.options.onDelete)
      let isWritten = [.cascade, .setNull, .setDefault].contains(update)
      guard !isWritten, ![.setNull, .setDefault].contains(delete) else {
        throw Rejection(
          .syntaxError,
          "invalid ON \(isWritten ? "UPDATE" : "DELETE") action for foreign key constraint containing generated column")
      }
    }
    let setColumns = try numbers(draft.setColumns, of: table)
    for (number, name) in zip(setColumns, draft.setColumns) where !columns.contains(number) {
      throw Rejection(
        .invalidColumnReference,
        "column \"\(name)\" referenced in ON DELETE SET action must be part of foreign key")
    }
    return ForeignKeyDefinition(
      id: id, name: name, columns: columns, referencedTableID: other.id, referencedColumns: referenced,
      options: draft.options, setColumns: setColumns)
  }

  /// - Parameter isMatchFull: over several columns. A write through the partitioned table does not tell whose row has the nulls.
  func checkOfPartition(isMatchFull: Bool) throws(Rejection) {
    try decision.require(FeatureLevel.textSearch, "foreign keys of a partition")
    guard isMatchFull else { return }
    throw Rejection(
      .featureNotSupported, "MATCH FULL in a foreign key of a partition is not supported",
      hint: "Declare the foreign key on the partitioned table.")
  }

  func uniqueColumns(of id: ObjectID) -> [UniqueColumns] {
    decision.image.indexes(of: id).compactMap { index in
      index.keyColumns.map { UniqueColumns(columns: $0, isPrimary: index.constraint == .primaryKey) }
    }
  }

  private func checkReferenced(_ table: TableDefinition) throws(Rejection) {
    guard decision.image.materializedViews[table.id] == nil else {
      throw Rejection(.wrongObjectType, "referenced relation \"\(table.name)\" is not a table")
    }
    if table.partition != nil {
      try decision.require(FeatureLevel.applications, "foreign keys that refer to a partition")
    }
  }

  private func numbers(_ names: [String], of table: TableDefinition) throws(Rejection) -> [Int] {
    guard names.count <= 32 else {
      throw Rejection(.tooManyColumns, "cannot have more than 32 keys in a foreign key")
    }
    var numbers: [Int] = []
    for name in names {
      guard let number = table.columnNumber(name) else {
        throw Rejection(
          .undefinedColumn, "column \"\(name)\" referenced in foreign key constraint does not exist", subject: name)
      }
      numbers.append(number)
    }
    return numbers
  }

  private func referencedColumns(
    _ draft: ForeignKeyDraft, of table: TableDefinition, _ unique: [UniqueColumns]
  ) throws(Rejection) -> [Int] {
    guard !draft.referencedColumns.isEmpty else {
      guard let key = unique.first(where: \.isPrimary) else {
        guard decision.image.primaryKey(of: table.id) == nil else {
          throw Rejection(
            .objectNotInPrerequisiteState, "cannot use a deferrable primary key for referenced table \"\(table.name)\"")
        }
        throw Rejection(.undefinedObject, "there is no primary key for referenced table \"\(table.name)\"")
      }
      return key.columns
    }
    let columns = try numbers(draft.referencedColumns, of: table)
    guard Set(columns).count == columns.count else {
      throw Rejection(.invalidForeignKey, "foreign key referenced-columns list must not contain duplicates")
    }
    if !unique.contains(where: { Set($0.columns) == Set(columns) }),
      decision.image.indexes(of: table.id).contains(where: {
        $0.options.deferral != nil && Set($0.parts.map(\.column)) == Set(columns)
      })
    {
      throw Rejection(
        .objectNotInPrerequisiteState,
        "cannot use a deferrable unique constraint for referenced table \"\(table.name)\"")
    }
    guard unique.contains(where: { $0.columns.count == columns.count && Set($0.columns) == Set(columns) }) else {
      throw Rejection(
        .invalidForeignKey,
        "there is no unique constraint matching given keys for referenced table \"\(table.name)\"")
    }
    return columns
  }

  private func constraintName(
    _ draft: ForeignKeyDraft, of table: TableDefinition, _ taken: Set<ExactText>
  ) throws(Rejection) -> String {
    let isTaken = { (name: String) in
      taken.contains(name) || table.foreignKeys.contains { $0.name == name }
        || table.checks.contains { $0.name == name }
        || decision.image.indexes(of: table.id).contains { $0.isConstraint && $0.name == name }
    }
    guard let name = draft.name else {
      return GeneratedName.firstFree(table.name, Decision.nameAddition(draft.columns), "fkey", isTaken: isTaken)
    }
    try decision.checkName(name)
    guard !isTaken(name) else {
      throw Rejection(
        .duplicateObject, "constraint \"\(name)\" for relation \"\(table.name)\" already exists")
    }
    return name
  }

  // MARK: Types

  /// Types whose values are stored alike and compare across types.
  private static let comparable: [Set<UInt32>] = [
    [SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid], [SQLType.text.oid, SQLType.varchar.oid],
    [SQLType.int8.oid, SQLType.xid8.oid],
  ]
  /// PostgreSQL converts a referencing value to a later type of the same list.
  private static let convertible: [[UInt32]] = [
    [
      SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid, SQLType.numeric.oid, SQLType.float4.oid, SQLType.float8.oid,
    ], [SQLType.date.oid, SQLType.timestamp.oid, SQLType.timestamptz.oid],
  ]

  func checkTypes(
    _ column: ColumnDefinition, _ target: ColumnDefinition, constraint: String
  ) throws(Rejection) {
    let (own, other) = (decision.image.described(column.type), decision.image.described(target.type))
    guard own.oid != other.oid else { return }
    // A domain's values are stored and compared as those of its base type.
    let (type, wanted) = (own.withoutDomain.oid, other.withoutDomain.oid)
    guard type != wanted, !Self.comparable.contains(where: { $0.contains(type) && $0.contains(wanted) }) else {
      return
    }
    if own.withoutDomain.isUUID, other.withoutDomain.isUUID { return }
    // Tablets compare a stored integer with a numeric by value.
    if wanted == SQLType.numeric.oid, Self.comparable[0].contains(type) { return }
    let isConvertible = Self.convertible.contains { list in
      guard let from = list.firstIndex(of: type), let to = list.firstIndex(of: wanted) else { return false }
      return from < to
    }
    let detail =
      "Key columns \"\(column.name)\" and \"\(target.name)\" are of incompatible types: "
      + "\(own.displayName) and \(other.displayName)."
    guard !isConvertible else {
      throw Rejection(
        .featureNotSupported, "foreign key constraint \"\(constraint)\" between different types is not supported",
        detail: detail, hint: "Give both columns the same type.")
    }
    throw Rejection(
      .datatypeMismatch, "foreign key constraint \"\(constraint)\" cannot be implemented", detail: detail)
  }

  // MARK: References to what is dropped or emptied

  /// Refuses to empty a table while rows of another may refer to it.
  func checkReferences(toTruncated ids: Set<ObjectID>) throws(Rejection) {
    for id in ids.sorted() {
      guard let table = decision.image.tables[id],
        let referencing = (decision.image.references(to: id) + decision.image.references(below: id)).first(where: {
          !ids.contains($0.table.id)
        })?.table
      else { continue }
      throw Rejection(
        .featureNotSupported, "cannot truncate a table referenced in a foreign key constraint",
        detail: "Table \"\(referencing.name)\" references \"\(table.name)\".",
        hint: "Truncate table \"\(referencing.name)\" at the same time, or use TRUNCATE ... CASCADE.")
    }
  }
}
