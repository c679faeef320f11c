import Coordination
import Metadata
import SQLTree
import SQLTypes

// Deferred constraints before the end of the transaction: SET CONSTRAINTS, and ALTER TABLE.
extension TransactionCommands {
  /// Throws 55006 if a running statement or a deferred trigger still needs the table as it is.
  package func checkNotInUse(_ table: ObjectID, for command: String) throws(SQLError) {
    let family = Set(session.image.family(of: table).map(\.id))
    let refusal = "cannot \(command) \"\(session.catalog.name(of: table))\" because it"
    guard family.isDisjoint(with: session.scope?.tablesOfCallers ?? []) else {
      throw SQLError(.objectInUse, "\(refusal) is being used by active queries in this session")
    }
    for firing in session.transaction?.pending.triggers ?? [] {
      // A trigger whose WHEN is still to be evaluated may not fire at all.
      for armed in firing.triggers where armed.trigger.condition.isEmpty || armed.isDecidedAtWrite {
        if family.contains(armed.relation) { throw SQLError(.objectInUse, "\(refusal) has pending trigger events") }
      }
    }
  }

  /// Runs the pending checks of a table's unique constraints, before its values get another type.
  package func checkDeferredKeys(of table: TableDefinition) async throws(SQLError) {
    let image = session.image
    do {
      try await writes.checkDeferredKeys(
        image.indexes(ofFamily: table.id).map(\.id))
    } catch {
      guard error.sqlState == .uniqueViolation else { throw error }
      throw SQLError(
        .objectInUse, "cannot ALTER TABLE \"\(table.name)\" because it has pending trigger events",
        detail: error.message)
    }
  }

  package func setConstraints(_ names: [RelationName], isDeferred: Bool) async throws(SQLError) -> String {
    var keys: [ObjectID] = []
    for name in names {
      let found = try constraints(name)
      guard found.allSatisfy(\.isDeferrable) else {
        throw SQLError(.wrongObjectType, "constraint \"\(name.name)\" is not deferrable")
      }
      keys += found.map(\.id)
    }
    if !session.isInBlock {
      session.report(.warning(.noActiveSQLTransaction, "SET CONSTRAINTS can only be used in transaction blocks"))
    }
    // As in PostgreSQL, it holds for the rest of a pipeline despite the warning.
    transactions.beginImplicitly()
    let ids = names.isEmpty ? nil : keys
    session.transaction?.references.set(ids, isDeferred: isDeferred)
    if !isDeferred { try await writes.checkDeferredKeys(ids) }
    try await writes.triggers.fireDue()
    return "SET CONSTRAINTS"
  }

  /// The foreign keys, keys and constraint triggers of this name in the first schema of the search path that has one.
  private func constraints(_ name: RelationName) throws(SQLError) -> [(id: ObjectID, isDeferrable: Bool)] {
    let image = session.image
    if let schema = name.schema { _ = try session.catalog.schema(schema) }
    for schema in try session.catalog.searchedSchemas(for: name) {
      let tables = Set(image.tableOfForeignKey.values).sorted().compactMap { image.tables[$0] }
      let found = tables.filter { $0.schemaID == schema.id }.flatMap(\.foreignKeys).filter { $0.name == name.name }
      let triggers = image.attachments {
        $0.name == name.name && $0.trigger?.isConstraint == true && image.tables[$0.parentID]?.schemaID == schema.id
      }
      var keys: [(id: ObjectID, isDeferrable: Bool)] = []
      if case .index(let index)? = image.relation(named: name.name, in: schema.id), index.isConstraint {
        let all = image.indexes(ofFamily: index.tableID)
        keys = all.filter { sequence(first: $0) { $0.parentID.flatMap { image.indexes[$0] } }.contains(index) }
          .map { ($0.id, index.options.deferral != nil) }
      }
      if found.count + triggers.count + keys.count > 0 {
        return keys + found.map { ($0.id, $0.options.isDeferrable) }
          + triggers.map { ($0.id, $0.trigger?.isDeferrable == true) }
      }
    }
    throw SQLError(.undefinedObject, "constraint \"\(name.name)\" does not exist")
  }
}
