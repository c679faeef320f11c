import Coordination
import EventLoop
import Metadata
import SQLTree
import SQLTypes
import SessionModel

// What is left to do at the end of a transaction, and SET CONSTRAINTS.
extension TransactionControl {
  /// Carries out pending checks before a commit, and tells shards of altered tables. If that fails, the transaction is
  /// rolled back and has ended.
  func complete(_ transaction: SessionTransaction) async throws(SQLError) {
    // The short path has found nothing to do here, and has sent the commit.
    guard transaction.commitRequest == nil else { return }
    do throws(SQLError) {
      guard transaction.unfinishedRollback == nil else {
        throw SQLError(
          .serializationFailure, "the transaction was rolled back because a ROLLBACK TO has failed",
          hint: "Repeat the transaction.")
      }
      if !hasTakenEffect(transaction) {
        if session.epoch.hasEnded { throw .fenced }
        try session.tableLocks.checkNotExpired()
      }
      if !transaction.references.isEmpty || transaction.definitions != nil || !transaction.pending.triggers.isEmpty {
        while !transaction.pending.triggers.isEmpty {
          try await session.triggers.fire(exchange(&transaction.pending.triggers, with: []))
        }
        try await session.checkDeferredKeys()
        try await session.defineTablets(transaction)
      }
      if !transaction.pending.isSilent { try await session.notifications.announce(transaction) }
    } catch {
      let failure = hasTakenEffect(transaction) && !transaction.pending.isSilent ? error.asUnknownCommit : error
      await end(transaction, .commitFailed(failure))
      throw failure
    }
  }

  /// Whether the statement of an implicit transaction has committed by itself, so that it is too late to refuse the commit.
  private func hasTakenEffect(_ transaction: SessionTransaction) -> Bool {
    !transaction.isBlock && transaction.shards.written.isEmpty && transaction.definitions == nil
      && (session.commitProgress == .confirmed || transaction.hasDefined)
  }

  /// Runs the pending checks of a table's unique constraints, before its values get another type.
  package func checkDeferredKeys(of table: TableDefinition) async throws(SQLError) {
    let image = session.image
    do {
      try await session.checkDeferredKeys(
        image.indexes(ofFamily: table.id).map(\.id))
    } catch {
      guard error.sqlState == .uniqueViolation else { throw error }
      throw SQLError(
        .objectInUse, "cannot ALTER TABLE \"\(table.name)\" because it has pending trigger events",
        detail: error.message)
    }
  }

  func setConstraints(_ names: [RelationName], isDeferred: Bool) async throws(SQLError) -> String {
    var keys: [ObjectID] = []
    for name in names {
      let found = try constraints(name)
      guard found.allSatisfy(\.isDeferrable) else {
        throw SQLError(.wrongObjectType, "constraint \"\(name.name)\" is not deferrable")
      }
      keys += found.map(\.id)
    }
    // Several statements of one query are a block too.
    if session.isInBlock { beginImplicitly() }
    guard session.isInBlock, let transaction = session.transaction else {
      session.report(.warning(.noActiveSQLTransaction, "SET CONSTRAINTS can only be used in transaction blocks"))
      return "SET CONSTRAINTS"
    }
    let ids = names.isEmpty ? nil : keys
    transaction.references.set(ids, isDeferred: isDeferred)
    if !isDeferred { try await session.checkDeferredKeys(ids) }
    try await session.triggers.fireDue()
    return "SET CONSTRAINTS"
  }

  /// The foreign keys, keys and constraint triggers of this name in the first schema of the search path that has one.
  private func constraints(_ name: RelationName) throws(SQLError) -> [(id: ObjectID, isDeferrable: Bool)] {
    let image = session.image
    var path = session.searchPath.map { $0 == "$user" ? session.user : $0 }
    if let schema = name.schema { path = [try session.catalog.schema(schema).name] }
    for schema in path {
      guard let schema = image.schema(named: schema) else { continue }
      let tables = Set(image.tableOfForeignKey.values).sorted().compactMap { image.tables[$0] }
      let found = tables.filter { $0.schemaID == schema.id }.flatMap(\.foreignKeys).filter { $0.name == name.name }
      let triggers = image.allAttachments.filter {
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
