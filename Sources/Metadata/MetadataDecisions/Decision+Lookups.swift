import Metadata
import SQLTypes

/// Finds objects in the image, and describes them for messages.
extension Decision {
  func table(_ id: ObjectID) throws(Rejection) -> TableDefinition {
    if let table = image.tables[id] { return table }
    if let relation = image.relation(id) {
      throw Rejection(.wrongObjectType, "\"\(relation.name)\" is not a table")
    }
    throw Rejection(.undefinedTable, "relation with OID \(id) does not exist")
  }

  /// A relation's name for a message: with its schema, except for `public`.
  func displayName(_ name: String, in schemaID: ObjectID) -> String {
    guard let schema = image.schemas[schemaID], schema.name != "public" else { return quotedIdentifier(name) }
    return quotedIdentifier(schema.name) + "." + quotedIdentifier(name)
  }

  /// PostgreSQL's description of a relation: `table t`.
  func description(_ relation: Relation) -> String {
    let kind = image.materializedViews[relation.id] == nil ? relation.kindName : "materialized view"
    return "\(kind) \(displayName(relation.name, in: relation.schemaID))"
  }

  func list<Item>(_ items: [Item], _ text: (Item) -> String) -> String {
    items.map(text).joined(separator: ", ")
  }

  func description(_ attachment: Attachment) -> String {
    "\(attachment.kind) \(attachment.name)"
      + (image.relation(attachment.parentID).map { " on " + description($0) } ?? "")
  }

  func node(_ id: NodeID) throws(Rejection) -> NodeDefinition {
    guard let node = image.nodes[id] else { throw Rejection(.undefinedObject, "node \(id) does not exist") }
    return node
  }

  func shard(_ id: ShardID) throws(Rejection) -> ShardDefinition {
    guard let shard = image.shards[id] else {
      let known = image.shards.keys.sorted()
      let wasRemoved = image.removedShards.contains(id)
      throw Rejection(
        .undefinedObject, wasRemoved ? "shard \(id) was removed" : "shard \(id) does not exist",
        detail: known.isEmpty
          ? "The cluster has no shards." : "The cluster's shards are \(list(known, \.description)).")
    }
    return shard
  }

  /// `constraint c on table t`.
  func description(_ key: ForeignKeyDefinition, of table: TableDefinition) -> String {
    "constraint \(quotedIdentifier(key.name)) on \(description(.table(table)))"
  }

  /// PostgreSQL's description of it.
  func description(_ function: FunctionDefinition) -> String {
    function.isRoutine || function.kind == "operator"
      ? "\(function.isRoutine ? "function" : "operator") \(function.signature)"
      : function.kind == "cast" ? function.signature : function.name
  }

  func sequence(_ id: ObjectID) throws(Rejection) -> SequenceDefinition {
    if let sequence = image.sequences[id] { return sequence }
    if let relation = image.relation(id) {
      throw Rejection(.wrongObjectType, "\"\(relation.name)\" is not a sequence")
    }
    throw Rejection(.undefinedTable, "relation with OID \(id) does not exist")
  }

  /// A table and all partitions below it, parents first.
  func family(of id: ObjectID) -> [ObjectID] {
    [id] + (image.partitionsOfTable[id] ?? []).flatMap(family)
  }

  func ownedSequences(of tables: [ObjectID]) -> [SequenceDefinition] {
    Set(tables).flatMap(image.sequences(ownedBy:)).sorted { $0.id < $1.id }
  }

  // Columns.

  /// PostgreSQL's description of it: `type mood`.
  func description(_ type: TypeDefinition) -> String {
    "type \(displayName(type.name, in: type.schemaID))"
  }
}
