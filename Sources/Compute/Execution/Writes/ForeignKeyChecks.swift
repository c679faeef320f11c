import EventLoop
import Metadata
import SQLPlan
import SQLTypes
import SessionModel
import ShardClient
import TableLocking
import TabletSQL

/// Enforces foreign keys after a statement has changed rows, in its transaction.
///
/// A referenced row is locked when a row refers to it. Whoever deletes it, or changes its key, holds the same lock, and
/// looks for referring rows only then. So one of the two always sees the other.
@LoopActor
struct ForeignKeyChecks {
  typealias Reference = ReferenceChecks.Reference

  let session: ComputeSession

  /// Checks what a statement has done after `KeyActions`, or notes it for the end of the transaction.
  func check(_ keys: CheckedKeys, _ scope: StatementScope) async throws(SQLError) {
    guard let transaction = session.transaction, areMade(for: keys.checks) else { return }
    if let place = keys.halfNull { throw halfNull(keys.checks.referencing[place].reference) }
    for (reference, changes) in groups(of: keys) where reference.action(for: changes) == .noAction {
      if transaction.references.defers(reference.key) {
        transaction.references.addGone(changes.map(\.old), for: reference.key)
      } else if session.dialect.letsKeysChangeRows || session.isAltering {
        try await checkGone(changes.map(\.old), reference, scope)
      } else {
        try await refuse(used(changes.map(\.old), reference, scope), reference, scope)
      }
    }
    for (check, needed) in zip(keys.checks.referencing, keys.needed) where !needed.keys.isEmpty {
      guard let reference = current(check.reference.key.id) else { continue }
      if transaction.references.defers(reference.key) {
        transaction.references.addNeeded(needed.keys, by: reference.key.id)
      } else {
        try await checkNeeded(needed.keys, reference, scope)
      }
    }
  }

  /// Locks the rows that new ones refer to. Returns the keys that the end of the statement must still check.
  func unresolved(_ keys: CheckedKeys, _ scope: StatementScope) async throws(SQLError) -> CheckedKeys {
    var rest: [[[StoredValue]]] = []
    for (check, needed) in zip(keys.checks.referencing, keys.needed) where areMade(for: keys.checks) {
      guard let key = current(check.reference.key.id)?.key, session.transaction?.references.defers(key) == false else {
        rest.append(needed.keys)
        continue
      }
      rest.append(try await missing(needed.keys, key, scope))
    }
    return keys.needing(rest)
  }

  /// The deleted keys and the changed keys for each foreign key that still exists.
  func groups(of keys: CheckedKeys) -> [(Reference, [CheckedKeys.Change])] {
    zip(keys.checks.referenced, keys.changes).flatMap { check, changes -> [(Reference, [CheckedKeys.Change])] in
      guard !changes.isEmpty, let reference = current(check.reference.key.id) else { return [] }
      return [changes.filter { $0.new == nil }, changes.filter { $0.new != nil }].filter { !$0.isEmpty }
        .map { (reference, $0) }
    }
  }

  /// Whether neither the session nor the table has turned them off.
  func areMade(for checks: ReferenceChecks) -> Bool {
    session.checksForeignKeys && !session.isReplica
      && session.image.option(OptionName.uncheckedReferences, of: checks.tableID) == nil
  }

  /// A foreign key as it is now; nil if it was dropped. Plans for the referenced table do not follow its changes.
  private func current(_ id: ObjectID) -> Reference? {
    guard let table = session.image.tableOfForeignKey[id].flatMap({ session.image.tables[$0] }) else { return nil }
    return table.foreignKeys.first { $0.id == id }.map { Reference(tableID: table.id, key: $0) }
  }

  /// Carries out the checks that wait for the end of the transaction.
  ///
  /// - Parameter keys: only those of these foreign keys; nil for all.
  func checkDeferred(_ keys: [ObjectID]? = nil) async throws(SQLError) {
    guard let transaction = session.transaction, !transaction.references.isEmpty else { return }
    try await session.inScope { (scope) throws(SQLError) in
      for id in transaction.references.pending where keys?.contains(id) != false {
        let (needed, gone) = transaction.references.take(id)
        if let index = session.image.indexes[id] {
          try await UniqueKeyChecks(session: session).check(needed, index, scope)
        }
        guard let reference = current(id) else { continue }
        try await checkGone(gone, reference, scope)
        try await checkNeeded(needed, reference, scope)
      }
    }
  }

  // MARK: Checks

  /// Throws 23503 if one of the keys does not exist although rows refer to it. Locks the others.
  private func checkNeeded(
    _ keys: [[StoredValue]], _ reference: Reference, _ scope: StatementScope
  ) async throws(SQLError) {
    let missing = try await missing(keys, reference.key, scope)
    // The rows may have been changed since, or deleted.
    guard !missing.isEmpty, let key = try await used(missing, reference, scope).first,
      let table = session.image.tables[reference.tableID]
    else { return }
    let other = session.image.tables[reference.key.referencedTableID]?.name ?? ""
    throw violation(
      "insert or update on table \"\(table.name)\" violates foreign key constraint \"\(reference.key.name)\"",
      detail: shown(key, reference.key.columns, of: table).map { "\($0) is not present in table \"\(other)\"." },
      reference)
  }

  /// Throws 23503 if rows refer to one of these keys, unless it exists again.
  private func checkGone(
    _ keys: [[StoredValue]], _ reference: Reference, _ scope: StatementScope
  ) async throws(SQLError) {
    let used = try await used(keys, reference, scope)
    try await refuse(missing(used, reference.key, scope), reference, scope)
  }

  /// Throws 23503 for the first key to which a row still refers, after waiting for transactions that are deleting such rows.
  func refuse(_ keys: [[StoredValue]], _ reference: Reference, _ scope: StatementScope) async throws(SQLError) {
    guard !keys.isEmpty, let table = session.image.tables[reference.tableID] else { return }
    for key in keys {
      let condition = self.condition(reference.key, of: table, keys: [key])
      let sql = "SELECT 1 FROM \(text(of: table)) WHERE \(condition.sql) LIMIT 1 FOR KEY SHARE"
      do {
        let rows = try await session.transactions.onNewestRows { () throws(SQLError) in
          try await session.runner.rows(of: .keys(sql, condition.values), scope)
        }
        if rows.rowCount == 0 { continue }
      } catch {
        // A row that is later than the transaction's snapshot cannot be locked, but it counts.
        guard error.sqlState == .serializationFailure, try await !used([key], reference, scope).isEmpty else {
          throw error
        }
      }
      throw stillReferenced(key, reference)
    }
  }

  /// Those of the keys that the referenced table does not have. The rows of the others are locked.
  private func missing(
    _ keys: [[StoredValue]], _ key: ForeignKeyDefinition, _ scope: StatementScope
  ) async throws(SQLError) -> [[StoredValue]] {
    guard !keys.isEmpty else { return [] }
    try await session.lockCommands.take([TableLock(key.referencedTableID, .rowShare)])
    let found = try await session.withReplanning(scope) { () throws(AttemptFailure) in
      guard let lookup = session.services.keyLookups.lookup(key, .find, session) else { return Set<[StoredValue]>() }
      let fragments = lookup.fragments(keys, near: session.transaction?.shards.joined ?? []).map { part in
        WriteFragment(fragment: part.fragment, rows: part.rows.map { keys[$0] }, kind: .rowLocks)
      }
      var outcome = WriteOutcome(columnCount: key.columns.count)
      try await session.writes.shards(scope).send(fragments, &outcome)
      return Set(outcome.rows?.rows ?? [])
    }
    return keys.filter { !found.contains($0) }
  }

  /// Those of the keys to which rows refer.
  func used(
    _ keys: [[StoredValue]], _ reference: Reference, _ scope: StatementScope
  ) async throws(SQLError) -> [[StoredValue]] {
    guard !keys.isEmpty, let table = session.image.tables[reference.tableID] else { return [] }
    let names = operands(reference.key, of: table)
    var found: [[StoredValue]] = []
    for part in KeyCondition.parts(keys, of: session.services.batches.keys) {
      let condition = self.condition(reference.key, of: table, keys: part)
      let select = part.count == 1 ? "SELECT" : "SELECT DISTINCT"
      let limit = part.count == 1 ? " LIMIT 1" : ""
      let sql = "\(select) \(names.joined(separator: ", ")) FROM \(text(of: table)) WHERE \(condition.sql)\(limit)"
      let rows = try await session.transactions.onNewestRows { () throws(SQLError) in
        try await session.runner.rows(of: .keys(sql, condition.values), scope)
      }
      found += (0..<rows.rowCount).map { Array(rows[$0]) }
    }
    guard found.count > 1 else { return found }
    // Errors name the first key, as in PostgreSQL.
    let places = Dictionary(zip(keys, keys.indices), uniquingKeysWith: { first, _ in first })
    return found.sorted { (places[$0] ?? .max) < (places[$1] ?? .max) }
  }

  // MARK: Texts

  func text(of table: TableDefinition) -> String {
    let schema = session.image.schemas[table.schemaID]?.name ?? "public"
    return "\(TabletSchema.quoted(schema)).\(TabletSchema.quoted(table.name))"
  }

  func names(_ columns: [Int], of table: TableDefinition) -> [String] {
    columns.map { TabletSchema.quoted(table.columns[$0 - 1].name) }
  }

  private func operands(_ key: ForeignKeyDefinition, of table: TableDefinition) -> [String] {
    session.image.tables[key.referencedTableID].map { key.operands(in: table, referringTo: $0) }
      ?? names(key.columns, of: table)
  }

  /// Finds the rows that refer to these keys.
  func condition(_ key: ForeignKeyDefinition, of table: TableDefinition, keys: [[StoredValue]]) -> KeyCondition {
    let integerTypes = [SQLType.int2.oid, SQLType.int4.oid, SQLType.int8.oid]
    let isInteger = key.columns.map { integerTypes.contains(table.columns[$0 - 1].type.oid) }
    // An integer may refer to a numeric, which is stored as text. Only the integer leads to the right partition.
    let converted = keys.map { values in
      zip(values, isInteger).map { value, isInteger -> StoredValue in
        guard isInteger, case .text(let text) = value else { return value }
        let fraction = text.drop { $0 != "." }
        guard fraction.dropFirst().allSatisfy({ $0 == "0" }) else { return value }
        return Int64(text.dropLast(fraction.count)).map(StoredValue.integer) ?? value
      }
    }
    return KeyCondition(operands(key, of: table), keys: converted)
  }

  private func shown(_ key: [StoredValue], _ columns: [Int], of table: TableDefinition) -> String? {
    guard session.catalog.mayShowRows(of: table) else { return nil }
    return ViolationDetail(table: table, image: session.image, context: session.conversionContext)
      .key(columns.map { IndexDefinition.Part(column: $0) }, key)
  }

  private func violation(_ message: String, detail: String?, _ reference: Reference) -> SQLError {
    let table = session.image.tables[reference.tableID]
    return SQLError(
      .foreignKeyViolation, message, detail: detail, schema: table.flatMap { session.image.schemas[$0.schemaID]?.name },
      table: table?.name, constraint: reference.key.name)
  }

  private func stillReferenced(_ key: [StoredValue], _ reference: Reference) -> SQLError {
    let table = session.image.tables[reference.tableID]?.name ?? ""
    guard let other = session.image.tables[reference.key.referencedTableID] else {
      return SQLError(.internalError, "a referenced table does not exist")
    }
    return violation(
      "update or delete on table \"\(other.name)\" violates foreign key constraint \"\(reference.key.name)\" "
        + "on table \"\(table)\"",
      detail: shown(key, reference.key.referencedColumns, of: other).map {
        "\($0) is still referenced from table \"\(table)\"."
      },
      reference)
  }

  private func halfNull(_ reference: Reference) -> SQLError {
    let table = session.image.tables[reference.tableID]?.name ?? ""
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
  /// Its columns as SQL that compares them as the referenced columns are compared: with or without letter case.
  package func operands(in table: TableDefinition, referringTo other: TableDefinition) -> [String] {
    zip(columns, referencedColumns).map { own, referenced in
      let name = TabletSchema.quoted(table.columns[own - 1].name)
      let folding = other.columns[referenced - 1].type.folding
      guard table.columns[own - 1].type.folding != folding else { return name }
      return "(\(name) COLLATE \(TabletSchema.quoted((folding ?? .binary).name)))"
    }
  }
}

extension ComputeSession {
  var foreignKeyChecks: ForeignKeyChecks { ForeignKeyChecks(session: self) }
}
