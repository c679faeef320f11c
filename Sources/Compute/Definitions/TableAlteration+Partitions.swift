import CatalogWrites
import EventLoop
import Execution
import KeyConstraints
import Metadata
import Planning
import SQLPlan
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

extension DefinitionCommands {
  /// A `bpchar` without a length keeps trailing blanks only from feature level 24. Gives a future partition's columns the form that
  /// the parent's have, unless a value would lose its blanks.
  func matchBlanks(of name: RelationName, to parent: TableDefinition, text: String, _ scope: StatementScope)
    async throws(SQLError)
  {
    let child = try session.catalog.table(name, text: text)
    for wanted in parent.columns
    where (wanted.type.elementType ?? wanted.type).oid == SQLType.bpchar.oid && wanted.type.modifier < 0 {
      guard let type = child.columns.first(where: { $0.name == wanted.name })?.type, type.oid == wanted.type.oid,
        type.modifier < 0, type.keepsBlanks != wanted.type.keepsBlanks
      else { continue }
      try session.catalog.checkOwner(of: .table(child))
      try await session.catalogWriter.lockForDefinition([child.id])
      let (column, texts) = (Quoting.name(wanted.name), type.isArray ? "text[]" : "text")
      let query =
        "SELECT 1 FROM \(session.image.sqlName(of: child)) WHERE to_jsonb(\(column)) <> to_jsonb(\(column)::\(texts)) LIMIT 1"
      let source = try await session.internalStatements.open(InternalStatement(query), scope).source
      defer { source.close() }
      guard try await source.next()?.rowCount ?? 0 == 0 else {
        throw SQLError(
          .featureNotSupported, "column \"\(wanted.name)\" has trailing spaces, which \"\(parent.name)\" does not keep",
          hint:
            "First run ALTER TABLE \(session.image.sqlName(of: parent)) ALTER \(column) TYPE bpchar\(type.isArray ? "[]" : "")."
        )
      }
      var target = TypeName(name: ["pg_catalog", wanted.type.keepsBlanks ? "bpchar" : TypeName.trimmedCharacters])
      target.arrayDimensions = type.isArray ? 1 : 0
      try await alter(
        child.id, [.setType(wanted.name, target, collation: type.collation.map { [$0.name] }, using: nil)], text: text,
        scope)
    }
  }
}
