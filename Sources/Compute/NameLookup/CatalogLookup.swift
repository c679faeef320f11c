import EventLoop
import Metadata
import Plans
import SQLTree
import SQLTypes

/// Finds the objects that statements name.
@LoopActor
package struct CatalogLookup {
  let session: any CatalogUser

  package init(_ session: any CatalogUser) { self.session = session }

  /// Where a name is looked up: in its own schema if that exists, or else along the search path. Throws 42501 without USAGE.
  package func searchedSchemas(for name: RelationName) throws(SQLError) -> [SchemaDefinition] {
    guard let written = name.schema else { return session.searchPath.compactMap(session.image.schema) }
    guard let schema = session.image.schema(named: written) else { return [] }
    if session.checksUsageAtLookup { try checkUsage(of: schema.id) }
    return [schema]
  }

  private func checkCatalog(_ name: RelationName) throws(SQLError) {
    guard let catalog = name.catalog, catalog != session.database else { return }
    throw SQLError(
      .featureNotSupported,
      "cross-database references are not implemented: \"\(catalog).\(name.schema ?? "").\(name.name)\"")
  }

  /// The schema of this name; throws 3F000 if there is none.
  package func schema(_ name: String) throws(SQLError) -> SchemaDefinition {
    guard let schema = session.image.schema(named: name) else {
      throw SQLError.missingSchema(name)
    }
    return schema
  }

  /// The schema for a new object.
  package func creationSchema(_ name: RelationName) throws(SQLError) -> SchemaDefinition {
    try checkCatalog(name)
    if let schemaName = name.schema {
      if schemaName == "pg_catalog" || schemaName == "information_schema" {
        throw SQLError(
          .insufficientPrivilege, "permission denied to create \"\(schemaName).\(name.name)\"",
          detail: "System catalog modifications are currently disallowed.")
      }
      return try schema(schemaName)
    }
    guard let schema = session.usableSchemas.compactMap(session.image.schema).first else {
      throw SQLError(.invalidSchemaName, "no schema has been selected to create in").caused(by: .noSchemaSelected)
    }
    return schema
  }

  /// The relation of this name; nil if there is none.
  package func optionalRelation(_ name: RelationName) throws(SQLError) -> Relation? {
    try checkCatalog(name)
    for schema in try searchedSchemas(for: name) {
      if let relation = session.image.relation(named: name.name, in: schema.id) { return relation }
    }
    return nil
  }

  /// The relation of this name; throws 42P01 if there is none.
  package func relation(_ name: RelationName, text: String = "") throws(SQLError) -> Relation {
    if let relation = try optionalRelation(name) { return relation }
    let shown = name.schema.map { "\($0).\(name.name)" } ?? name.name
    throw SQLError(
      .undefinedTable, "relation \"\(shown)\" does not exist",
      position: text.isEmpty ? nil : text.characterPosition(of: name.location)
    ).about(shown)
  }

  /// The table of this name.
  package func table(_ name: RelationName, text: String = "") throws(SQLError) -> TableDefinition {
    guard case .table(let table) = try relation(name, text: text) else {
      throw SQLError(.wrongObjectType, "\"\(name.name)\" is not a table")
    }
    return table
  }

}
