import EventLoop
import Metadata
import SQLPlanner
import SQLTypes

/// Enforces foreign keys after a statement has changed rows, in its transaction.
///
/// A referenced row is locked when a row refers to it. Whoever deletes it, or changes its key, holds the same lock, and
/// looks for referring rows only then. So one of the two always sees the other.
@LoopActor
package struct ForeignKeyChecks {
  typealias Reference = ReferenceChecks.Reference

  /// How often it looks for a row that keeps changing its tablet.
  private static let maximumTries = 20

  private let access: any KeyAccess

  package init(_ access: any KeyAccess) { self.access = access }

  /// Checks what a statement has done after `KeyActions`, or notes it for the end of the transaction.
  package func check(_ keys: CheckedKeys) async throws(SQLError) {
    guard access.deferred != nil, access.checksReferences(of: keys.checks.tableID) else { return }
    try keys.refuseMoves()
    if let place = keys.halfNull { throw halfNull(keys.checks.referencing[place].reference) }
    if let place = keys.violatedPostponed { throw missingTable(keys.checks.postponed[place].key) }
    for (reference, changes) in groups(of: keys) where reference.action(for: changes) == .noAction {
      if access.deferred?.defers(reference.key) == true {
        access.changeDeferred { $0.addGone(changes.map(\.old), for: reference.key) }
      } else if access.letsKeysChangeRows {
        try await checkGone(changes.map(\.old), reference)
      } else {
        try await refuse(used(changes.map(\.old), reference), reference)
      }
    }
    // The default may be the very key that is gone. As in PostgreSQL, that check is never deferred.
    for (reference, changes) in groups(of: keys) where reference.action(for: changes) == .setDefault {
      try await checkGone(changes.map(\.old), reference)
    }
    for (reference, changes) in groups(of: keys) where mayHaveMissedRows(reference, changes) {
      guard try await missing(used(changes.map(\.old), reference), reference.key).isEmpty else {
        throw .concurrentUpdate
      }
    }
    for (check, needed) in zip(keys.checks.referencing, keys.needed) where !needed.keys.isEmpty {
      guard let reference = access.image.reference(check.reference.key.id) else { continue }
      if access.deferred?.defers(reference.key) == true {
        access.changeDeferred { $0.addNeeded(needed.keys, by: reference.key.id) }
      } else {
        try await checkNeeded(needed.keys, reference)
      }
    }
  }

  /// Only under READ COMMITTED does an action notice a row that changes its piece.
  private func mayHaveMissedRows(_ reference: Reference, _ changes: [CheckedKeys.Change]) -> Bool {
    guard access.isRepeatableRead, [.cascade, .setNull].contains(reference.action(for: changes)),
      let table = access.image.tables[reference.tableID]
    else { return false }
    return access.image.movesRows(of: table, keeping: reference.key.columns)
  }

  /// Locks the rows that new ones refer to. Returns the keys that the end of the statement must still check.
  package func unresolved(_ keys: CheckedKeys) async throws(SQLError) -> CheckedKeys {
    var rest: [[[StoredValue]]] = []
    for (check, needed) in zip(keys.checks.referencing, keys.needed)
    where access.checksReferences(of: keys.checks.tableID) {
      guard let key = access.image.reference(check.reference.key.id)?.key, access.deferred?.defers(key) == false else {
        rest.append(needed.keys)
        continue
      }
      rest.append(try await missing(needed.keys, key))
    }
    return keys.needing(rest)
  }

  /// The numbers, from 1, of the rows to which rows of these tables may refer.
  package func referencedRows(of keys: CheckedKeys, from tables: Set<ObjectID>) async throws(SQLError) -> Set<Int> {
    var rows: Set<Int> = []
    for (reference, changes) in groups(of: keys) where tables.contains(reference.tableID) {
      let found = Set(try await used(changes.map(\.old), reference))
      // A referring row may spell the key differently, as in another letter case.
      let areExact = found.isSubset(of: changes.map(\.old))
      rows.formUnion(changes.filter { !areExact || found.contains($0.old) }.map(\.row))
    }
    return rows
  }

  /// Those of the keys to which no row refers.
  package func unused(_ keys: KeySet, _ reference: ReferenceChecks.Reference) async throws(SQLError) -> Set<
    [StoredValue]
  > {
    let found = Set(try await used(keys.keys, reference))
    var rest: Set<[StoredValue]> = []
    for key in keys.keys where !found.contains(key) {
      // A referring row may spell the key differently.
      if !found.isEmpty, try await !used([key], reference).isEmpty { continue }
      rest.insert(key)
    }
    return rest
  }

  /// The deleted keys and the changed keys for each foreign key that still exists.
  func groups(of keys: CheckedKeys) -> [(Reference, [CheckedKeys.Change])] {
    zip(keys.checks.referenced, keys.changes).flatMap { check, changes -> [(Reference, [CheckedKeys.Change])] in
      guard !changes.isEmpty, let reference = access.image.reference(check.reference.key.id) else { return [] }
      return [changes.filter { $0.new == nil }, changes.filter { $0.new != nil }].filter { !$0.isEmpty }
        .map { (reference, $0) }
    }
  }

  /// Carries out the checks that wait for the end of the transaction.
  ///
  /// - Parameter keys: only those of these foreign keys; nil for all.
  package func checkDeferred(_ keys: [ObjectID]? = nil) async throws(SQLError) {
    for id in access.deferred?.pending ?? [] where keys?.contains(id) != false {
      var (needed, gone): ([[StoredValue]], [[StoredValue]]) = ([], [])
      access.changeDeferred { (needed, gone) = $0.take(id) }
      if let index = access.image.indexes[id] { try await UniqueKeyChecks(access).check(needed, index) }
      guard let reference = access.image.reference(id) else { continue }
      try await checkGone(gone, reference)
      try await checkNeeded(needed, reference)
    }
  }

  // MARK: Checks

  /// Throws 23503 if one of the keys does not exist although rows refer to it. Locks the others.
  private func checkNeeded(
    _ keys: [[StoredValue]], _ reference: Reference
  ) async throws(SQLError) {
    let missing = try await missing(keys, reference.key)
    // The rows may have been changed since, or deleted.
    guard !missing.isEmpty,
      let key = checksOverwrittenRows(reference) ? missing.first : try await used(missing, reference).first
    else { return }
    if let table = access.image.tables[reference.tableID] {
      access.note(RefusedRows(with: missing, in: reference.key.columns, of: table))
    }
    try refuseMissing(key, reference)
  }

  /// Throws 23503 for a key that the referenced table lacks.
  func refuseMissing(_ key: [StoredValue], _ reference: Reference) throws(SQLError) {
    guard let table = access.image.tables[reference.tableID] else { return }
    let other = access.image.tables[reference.key.referencedTableID]?.name ?? ""
    throw violation(
      "insert or update on table \"\(table.name)\" violates foreign key constraint \"\(reference.key.name)\"",
      detail: shown(key, reference.key.columns, of: table).map { "\($0) is not present in table \"\(other)\"." },
      reference)
  }

  /// MySQL checks a row before a later one of the upsert or REPLACE overwrites it. A key that is missing now was missing then,
  /// unless the statement or its cascades can change the referenced table.
  private func checksOverwrittenRows(_ reference: Reference) -> Bool {
    guard !reference.key.options.isDeferrable, let writes = access.writesOfMySQLInsert,
      writes.first?.table == reference.tableID
    else { return false }
    var (reached, pending) = (Set<ObjectID>(), writes.flatMap { $0.affectedTables(in: access.image) })
    while let table = pending.popLast() {
      if reached.insert(table).inserted { pending += access.image.references(to: table).map(\.table.id) }
    }
    return !reached.contains(reference.key.referencedTableID)
  }

  /// Throws 23503 if rows refer to one of these keys, unless it exists again.
  private func checkGone(
    _ keys: [[StoredValue]], _ reference: Reference
  ) async throws(SQLError) {
    let used = try await used(keys, reference)
    try await refuse(missing(used, reference.key), reference)
  }

  /// Throws 23503 for the first key to which a row still refers, after waiting for transactions that are deleting such rows.
  func refuse(_ keys: [[StoredValue]], _ reference: Reference) async throws(SQLError) {
    for key in keys where try await locksReferringRow(key, reference) { throw stillReferenced(key, reference) }
  }

  private func locksReferringRow(_ key: [StoredValue], _ reference: Reference) async throws(SQLError) -> Bool {
    guard let table = access.image.tables[reference.tableID] else { return false }
    for _ in 0..<Self.maximumTries {
      do {
        if try await !access.newestRows(of: reference.key.statement(.lockOne, on: table, keys: [key])).isEmpty {
          return true
        }
      } catch {
        // A row that is later than the transaction's snapshot cannot be locked, but it counts.
        guard error.sqlState == .serializationFailure, try await !used([key], reference).isEmpty else { throw error }
        return true
      }
      // The row may have gone to a tablet that was asked earlier.
      guard access.image.movesRows(of: table, keeping: reference.key.columns), try await !used([key], reference).isEmpty
      else { return false }
    }
    return true
  }

  /// Those of the keys that the referenced table does not have. The rows of the others are locked.
  func missing(
    _ keys: [[StoredValue]], _ key: ForeignKeyDefinition, tries: Int = 0
  ) async throws(SQLError) -> [[StoredValue]] {
    guard !keys.isEmpty else { return [] }
    guard tries < Self.maximumTries else { throw .concurrentUpdate }
    let keys = asReferenced(keys, key)
    let found = try await access.lockReferenced(keys, by: key)
    var missing = keys.filter { !found.contains($0) }
    if !missing.isEmpty { missing = try await missingByValue(missing, key) }
    guard !missing.isEmpty, try await wereOverlooked(missing, key) else { return missing }
    return try await self.missing(missing, key, tries: tries + 1)
  }

  /// Tablets look keys up by their bytes. This locks the rows that spell a key differently, and returns the other keys.
  private func missingByValue(_ keys: [[StoredValue]], _ key: ForeignKeyDefinition) async throws(SQLError)
    -> [[StoredValue]]
  {
    guard let index = access.image.index(for: key) else { return keys }
    let places = index.parts.compactMap { key.referencedColumns.firstIndex(of: $0.column) }
    let values = keys.map { key in places.map { key[$0] } }
    let found = try await UniqueKeyChecks(access).lockEach(
      values.filter { access.image.hasOtherSpellings($0, in: index) }, index)
    return zip(keys, values).filter { !found.contains($1) }.map(\.0)
  }

  /// The pieces are asked at different moments, between which a row may go from one to another. A query sees one moment.
  private func wereOverlooked(_ keys: [[StoredValue]], _ key: ForeignKeyDefinition) async throws(SQLError) -> Bool {
    guard !access.isRepeatableRead, let index = access.image.index(for: key), access.image.spansPieces(index) else {
      return false
    }
    let places = index.parts.compactMap { key.referencedColumns.firstIndex(of: $0.column) }
    for part in BoundKeyStatement.batches(keys.map { key in places.map { key[$0] } }, of: access.batchSize) {
      if try await !access.rowsOfOneMoment(of: BoundKeyStatement(.index(index.id, .findOne), keys: part)).isEmpty {
        return true
      }
    }
    return false
  }

  /// Those of the keys to which rows refer.
  func used(
    _ keys: [[StoredValue]], _ reference: Reference
  ) async throws(SQLError) -> [[StoredValue]] {
    guard !keys.isEmpty, let table = access.image.tables[reference.tableID] else { return [] }
    var found: [[StoredValue]] = []
    for part in BoundKeyStatement.batches(keys, of: access.batchSize) {
      let query = reference.key.statement(.findKeys, on: table, keys: part)
      let newest = try await access.newestRows(of: query)
      found += newest
      // That has waited for all writers of new references, but may have missed a row on its way to another tablet.
      guard newest.count < part.count, access.image.movesRows(of: table, keeping: reference.key.columns) else {
        continue
      }
      found += Set(try await access.rowsOfOneMoment(of: query)).subtracting(newest)
    }
    found = asReferenced(found, reference.key)
    guard found.count > 1 else { return found }
    // Errors name the first key, as in PostgreSQL.
    let places = Dictionary(zip(keys, keys.indices), uniquingKeysWith: { first, _ in first })
    return found.sorted { (places[$0] ?? .max) < (places[$1] ?? .max) }
  }

  private func asReferenced(_ keys: [[StoredValue]], _ key: ForeignKeyDefinition) -> [[StoredValue]] {
    guard keys.joined().contains(where: { $0.blobValue != nil || $0.textValue?.utf8.last == UInt8(ascii: " ") }),
      let parent = access.image.tables[key.referencedTableID]
    else { return keys }
    return keys.map(KeyColumns(key.referencedColumns, of: parent).stored)
  }

  // MARK: Errors

  private func shown(_ key: [StoredValue], _ columns: [Int], of table: TableDefinition) -> String? {
    access.detail(for: table)?.key(
      columns.map { IndexDefinition.Part(column: $0) }, KeyColumns(columns, of: table).stored(key))
  }

  private func violation(_ message: String, detail: String?, _ reference: Reference) -> SQLError {
    let table = access.image.tables[reference.tableID]
    return SQLError(
      .foreignKeyViolation, message, detail: detail, schema: table.flatMap { access.image.schemas[$0.schemaID]?.name },
      table: table?.name, constraint: reference.key.name)
  }

  private func stillReferenced(_ key: [StoredValue], _ reference: Reference) -> SQLError {
    let table = access.image.tables[reference.tableID]?.name ?? ""
    guard let other = access.image.tables[reference.key.referencedTableID] else {
      return SQLError(.internalError, "a referenced table does not exist")
    }
    return violation(
      "update or delete on table \"\(other.name)\" violates foreign key constraint \"\(reference.key.name)\" "
        + "on table \"\(table)\"",
      detail: shown(key, reference.key.referencedColumns, of: other).map {
        "\($0) is still referenced from table \"\(table)\"."
      },
      reference
    ).caused(by: .stillReferenced)
  }

  private func missingTable(_ key: PostponedForeignKey) -> SQLError {
    let table = access.image.tables[key.tableID]
    return SQLError(
      .foreignKeyViolation,
      "insert or update on table \"\(table?.name ?? "")\" violates foreign key constraint \"\(key.name)\"",
      detail: "The foreign key waits until a MySQL client creates table \"\(key.parent.name)\" with a matching key.",
      schema: table.flatMap { access.image.schemas[$0.schemaID]?.name }, table: table?.name, constraint: key.name)
  }

  private func halfNull(_ reference: Reference) -> SQLError {
    let table = access.image.tables[reference.tableID]?.name ?? ""
    return violation(
      "insert or update on table \"\(table)\" violates foreign key constraint \"\(reference.key.name)\"",
      detail: "MATCH FULL does not allow mixing of null and nonnull key values.", reference)
  }
}

extension ReferenceChecks.Reference {
  /// - Parameter changes: all deleted, or all changed.
  func action(for changes: [CheckedKeys.Change]) -> ForeignKeyDefinition.Action {
    changes.first?.new == nil ? key.options.onDelete : key.options.onUpdate
  }
}

extension ForeignKeyDefinition {
  /// For each column, the collation that compares it like the referenced column, with or without letter case; nil if its own does.
  package func collations(in table: TableDefinition, referringTo other: TableDefinition) -> [TextCollation?] {
    zip(columns, referencedColumns).map { own, referenced in
      let folding = other.columns[referenced - 1].type.folding
      guard table.columns[own - 1].type.folding != folding else { return nil }
      return folding ?? .binary
    }
  }

  /// A statement on the table's rows that refer to these keys.
  func statement(
    _ purpose: KeyStatement.ReferencePurpose, on table: TableDefinition, keys: [[StoredValue]],
    newKey: [StoredValue] = []
  ) -> BoundKeyStatement {
    let integerTypes = [SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid]
    let own = KeyColumns(columns, of: table)
    let isInteger = own.types.map { integerTypes.contains($0.oid) }
    // An integer may refer to a numeric, which is stored as text. Only the integer leads to the right partition.
    let converted = keys.map { values in
      zip(own.stored(values), isInteger).map { value, isInteger -> StoredValue in
        guard isInteger, case .text(let text) = value else { return value }
        let fraction = text.drop { $0 != "." }
        guard fraction.dropFirst().allSatisfy({ $0 == "0" }) else { return value }
        return Int64(text.dropLast(fraction.count)).map(StoredValue.integer) ?? value
      }
    }
    let hasEmoji =
      own.types.contains { $0.folding == .folded }
      && keys.joined().contains { $0.textValue?.unicodeScalars.contains { $0.value >= 0xFFFD } == true }
    return BoundKeyStatement(.foreignKey(id, purpose), keys: converted, newKey: newKey, hasEmoji: hasEmoji)
  }
}

extension Image {
  /// Whether an update can take a row to another piece without changing these columns. It then does not lock the row's parent.
  package func movesRows(of table: TableDefinition, keeping columns: [Int]) -> Bool {
    leaves(of: table.id).contains { leaf in
      isSplit(leaf.id) && pieceKey(of: leaf.id).map { !columns.contains($0.column) } == true
    }
  }

  /// A foreign key as it is now; nil if it was dropped. Plans for the referenced table do not follow its changes.
  func reference(_ id: ObjectID) -> ReferenceChecks.Reference? {
    guard let table = tableOfForeignKey[id].flatMap({ tables[$0] }) else { return nil }
    return table.foreignKeys.first { $0.id == id }.map { ReferenceChecks.Reference(tableID: table.id, key: $0) }
  }
}
