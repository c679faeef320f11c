import EventLoop
import Metadata
import SQLTree
import SQLTypes
import SessionCore

/// Creates and drops a session's temporary schema.
@LoopActor
package struct TemporaryObjectCommands {
  package let catalogWriter: CatalogWriter
  package var session: SessionState { catalogWriter.session }

  /// The session's temporary schema; creates it if there is none.
  package func schema() async throws(SQLError) -> SchemaDefinition {
    try session.catalog.check(.temporary, on: session.databaseID)
    if let schema = session.temporary.schemaID.flatMap({ session.image.schemas[$0] }) { return schema }
    // Not part of a transaction block: the schema stays for the next temporary object.
    let events = try await session.appendAtOnce([
      .createTemporarySchema(session.reference, ownerID: session.roleID, databaseID: session.databaseID)
    ])
    for case .schemaCreated(let schema) in events {
      session.temporary.schemaID = schema.id
      return schema
    }
    throw SQLError(.internalError, "the session's temporary schema was not created")
  }

  /// The schema for a new object: the temporary one if the statement says so.
  package func creationSchema(_ name: RelationName, isTemporary: Bool) async throws(SQLError) -> SchemaDefinition {
    guard isTemporary || name.schema == "pg_temp" else { return try session.catalog.allowedSchema(name) }
    if let schema = name.schema, schema != "pg_temp", session.image.schema(named: schema)?.session != session.reference
    {
      throw SQLError(
        .invalidTableDefinition, "cannot create temporary relation in non-temporary schema")
    }
    return try await schema()
  }

  /// Carries out ON COMMIT DELETE ROWS and ON COMMIT DROP.
  package func transactionEnded() async throws(SQLError) {
    guard !session.temporary.onCommit.isEmpty else { return }
    let tables = session.temporary.onCommit.filter { session.image.tables[$0.key] != nil }
    let dropped = tables.filter { $0.value == .drop }.map(\.key).sorted()
    let cleared = session.temporary.hasRows ? tables.filter { $0.value == .deleteRows }.map(\.key).sorted() : []
    guard !dropped.isEmpty || !cleared.isEmpty || session.temporary.isOverdue else { return }
    var commands: [Command] = []
    if !dropped.isEmpty { commands.append(.dropTables(dropped, isCascade: true)) }
    if !cleared.isEmpty { commands.append(.truncateTables(cleared, restartsSequences: false)) }
    session.temporary.isOverdue = true
    if !commands.isEmpty { try await session.appendAtOnce(commands) }
    session.temporary.onCommit = tables.filter { $0.value == .deleteRows }
    session.temporary.emptied()
  }

  /// Carries out overdue ON COMMIT actions. DROP and DISCARD do not wait for them, because they may remove the obstacle.
  package func catchUp(before statement: Statement) async throws(SQLError) {
    switch statement {
    case .transaction, .drop, .discard: break
    default: try await session.uninterrupted { () throws(SQLError) in try await transactionEnded() }
    }
  }

  /// DISCARD TEMP.
  package func discard() async throws(SQLError) {
    guard let id = session.temporary.schemaID else { return }
    guard !session.isInBlock else {
      return try await session.stating("DISCARD TEMP") { () throws(SQLError) in try await dropRelations(of: id) }
    }
    session.temporary = TemporaryObjects()
    if session.image.schemas[id] != nil { try await catalogWriter.append([.dropSchema(id, isCascade: true)]) }
  }

  /// In a block the schema stays, because it is no part of any transaction.
  private func dropRelations(of schema: ObjectID) async throws(SQLError) {
    catalogWriter.transactions.beginImplicitly()
    let tables = session.image.tables.values.filter { $0.schemaID == schema }.map(\.id).sorted()
    if !tables.isEmpty { try await catalogWriter.append([.dropTables(tables, isCascade: true)]) }
    let views = session.image.views.values.filter { $0.schemaID == schema }.map(\.id).sorted()
    if !views.isEmpty { try await catalogWriter.append([.dropViews(views, isCascade: true)]) }
    let sequences = session.image.sequences.values.filter { $0.schemaID == schema }.map(\.id).sorted()
    if !sequences.isEmpty { try await catalogWriter.append([.dropSequences(sequences, isCascade: true)]) }
    guard !session.image.functions.values.contains(where: { $0.schemaID == schema }),
      !session.image.types.values.contains(where: { $0.schemaID == schema })
    else {
      throw SQLError(
        .featureNotSupported, "DISCARD TEMP of functions and types is not supported in a transaction block",
        hint: "Run it as a statement of its own.")
    }
  }

  /// The client is gone: drops everything without waiting. If the log cannot be reached, the node's next start does it.
  package func end() {
    guard let id = session.temporary.schemaID else { return }
    session.temporary = TemporaryObjects()
    let metadata = session.services.metadata
    LoopActor.start {
      _ = try? await metadata.append(
        AppendRequest(principal: ClusterTask.cleanup.principal, commands: [.dropSchema(id, isCascade: true)]))
    }
  }
}
