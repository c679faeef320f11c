import CatalogWrites
import EventLoop
import Execution
import KeyConstraints
import Metadata
import Planning
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore
import SessionModel
import TableLocking
import TabletSQL

/// ATTACH and DETACH PARTITION. They run in a transaction block, so that what was found in the rows still holds when
/// they take effect.
extension TableAlteration {
  func attachPartition(_ name: RelationName, _ bound: PartitionBoundDeclaration) async throws(SQLError) {
    let partition = try session.catalog.table(name, text: text)
    try session.catalog.checkOwner(of: .table(partition))
    guard before.inheritance.parents(of: partition.id).isEmpty, before.inheritance.children(of: partition.id).isEmpty
    else {
      throw SQLError(
        .wrongObjectType, "cannot attach a table that inherits, or from which others inherit, as a partition")
    }
    guard table.partitioning != nil else {
      throw SQLError(.wrongObjectType, "table \"\(table.name)\" is not partitioned")
    }
    let bound = try await definitions.partitionBound(bound, of: table, text: text)
    guard after.tables[partition.id]?.partition == nil else {
      throw SQLError(.wrongObjectType, "\"\(partition.name)\" is already a partition")
    }
    let standard = before.standardPartition(of: id, besides: bound)
    try await session.catalogWriter.lockForDefinition([partition.id] + (standard.map { [$0.id] } ?? []))
    try await session.lockCommands.take(
      DefinitionLocks(before).locks(forNewPartitionOf: id).filter {
        session.services.metadata.image.isShared($0.relation)
      })
    try add(.attachPartition(partition.id, bound))
    guard !session.catalogWriter.isNew(partition.id) else {
      if let standard { try await definitions.checkRows(of: standard, besides: partition.id, after, scope) }
      return
    }
    try await checkBound(of: partition)
    for index in after.indexes(of: partition.id) where index.isUnique && before.indexes[index.id] == nil {
      let trial = IndexTrial(table: partition, parts: index.parts, options: index.options, image: after)
      guard let key = try await firstRow(trial.duplicate(in: before.sqlName(of: partition))) else { continue }
      throw trial.error(key, index: index.name, session.conversionContext)
    }
    if let standard { try await definitions.checkRows(of: standard, besides: partition.id, after, scope) }
    for (declaring, key) in after.foreignKeys(of: id) {
      try await checkForeignKey(key, of: declaring, named: partition.name, in: before.sqlName(of: partition))
    }
  }

  func detachPartition(_ name: RelationName) async throws(SQLError) {
    let partition = try session.catalog.table(name, text: text)
    let references = before.references(to: id)
    try await session.catalogWriter.lockForDefinition([partition.id] + references.map(\.table.id))
    try add(.detachPartition(partition.id))
    for (other, key) in references {
      let (own, referring) = (partition.names(of: key.referencedColumns), other.names(of: key.columns))
      let pairs = zip(own, referring).map {
        "referenced.\(TabletSchema.quoted($0)) = referencing.\(TabletSchema.quoted($1))"
      }
      let list = own.map { "referenced.\(TabletSchema.quoted($0))" }.joined(separator: ", ")
      let sql =
        "SELECT \(list) FROM \(before.sqlName(of: partition)) AS referenced JOIN \(before.sqlName(of: other)) "
        + "AS referencing ON \(pairs.joined(separator: " AND ")) LIMIT 1"
      guard let row = try await firstRow(sql) else { continue }
      let detail = ViolationDetail(table: partition, image: before, context: session.conversionContext)
      throw SQLError(
        .foreignKeyViolation,
        "removing partition \"\(partition.name)\" violates foreign key constraint \"\(key.name)\"",
        detail:
          "\(detail.key(key.referencedColumns.map { IndexDefinition.Part(column: $0) }, row)) is still referenced "
          + "from table \"\(other.name)\".", table: other.name, constraint: key.name)
    }
  }

  /// Looks whether the rows of a table that becomes a partition fit its bound.
  func checkBound(of partition: TableDefinition) async throws(SQLError) {
    let schema = TabletSchema.quoted(before.schemas[partition.schemaID]?.name ?? "public")
    let name = schema + "." + TabletSchema.quoted(partition.name)
    if case .hash? = after.tables[partition.id]?.partition?.bound {
      guard try await firstRow("SELECT 1 FROM \(name) LIMIT 1") == nil else {
        throw SQLError(
          .featureNotSupported, "attaching a table with rows as a hash partition is not supported",
          hint: "Attach it empty, then insert the rows.")
      }
      return
    }
    guard let condition = planner.partitionCondition(of: partition.id) else { return }
    guard try await firstRow("SELECT 1 FROM \(name) WHERE NOT (\(condition)) LIMIT 1") == nil else {
      throw SQLError(
        .checkViolation, "partition constraint of relation \"\(partition.name)\" is violated by some row",
        table: partition.name)
    }
  }
}

extension DefinitionCommands {
  /// Throws 23514 if a default partition has rows that belong to a new partition.
  ///
  /// - Parameter after: the catalog with the new partition.
  func checkRows(
    of standard: TableDefinition, besides partition: ObjectID, _ after: Image, _ scope: StatementScope
  ) async throws(SQLError) {
    guard let condition = session.state.alterationPlanner(after).partitionCondition(of: partition) else { return }
    let sql = "SELECT 1 FROM \(session.image.sqlName(of: standard)) WHERE (\(condition)) LIMIT 1"
    guard try await session.internalStatements.rows(of: InternalStatement(sql), scope).rowCount > 0 else { return }
    throw SQLError(
      .checkViolation,
      "updated partition constraint for default partition \"\(standard.name)\" would be violated by some row",
      table: standard.name)
  }
}

extension Image {
  /// The default partition beside which a partition with that bound is added; nil if there is none.
  func standardPartition(of parent: ObjectID, besides bound: PartitionBound) -> TableDefinition? {
    bound == .standard ? nil : partitions(of: parent).first { $0.partition?.bound == .standard }
  }

  /// A table's name in SQL text.
  package func sqlName(of table: TableDefinition) -> String {
    TabletSchema.quoted(schemas[table.schemaID]?.name ?? "public") + "." + TabletSchema.quoted(table.name)
  }
}
