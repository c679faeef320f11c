import EventLoop
import Execution
import Metadata
import Planning
import SQLPlanner
import SQLTree
import SQLTypes
import SessionCore

/// A `bpchar` without a length keeps trailing blanks only from feature level 29, so a partition may differ from its parent in that.
/// Likewise, a parent from before level 29 has bigint for `xid8`.
@LoopActor
struct PartitionTypes {
  let definitions: DefinitionCommands
  private var session: ComputeSession { definitions.session }

  /// Gives a future partition's columns the form that the parent's have, unless a value would lose its blanks.
  func match(_ name: RelationName, to parent: TableDefinition, text: String, _ scope: StatementScope)
    async throws(SQLError)
  {
    let child = try session.catalog.table(name, text: text)
    for column in child.columns
    where column.type == .xid8 && parent.columns.contains(where: { $0.name == column.name && $0.type == .int8 }) {
      try session.catalog.checkOwner(of: .table(child))
      try await session.catalogWriter.lockForDefinition([child.id])
      let target = TypeName(name: ["pg_catalog", "int8"])
      try await definitions.alter(
        child.id, [.setType(column.name, target, collation: nil, using: nil)], text: text, scope)
    }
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
      try await definitions.alter(
        child.id, [.setType(wanted.name, target, collation: type.collation.map { [$0.name] }, using: nil)], text: text,
        scope)
    }
  }
}
