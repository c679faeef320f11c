import Metadata
import SQLTypes

/// An object of an image as text, for listings and differences.
package struct ObjectDescription: Sendable, Equatable, Codable {
  package struct Field: Sendable, Equatable, Codable {
    package var name: String
    package var value: String
    package init(_ name: String, _ value: String) {
      self.name = name
      self.value = value
    }
  }
  /// See `ObjectKind`.
  package var kind: String
  package var id: String
  package var name: String
  package var fields: [Field]
  package init(kind: ObjectKind, id: String, name: String, fields: [Field]) {
    self.kind = kind.rawValue
    self.id = id
    self.name = name
    self.fields = fields
  }
}

extension Image {
  /// All objects of a kind, by id.
  package func descriptions(_ kind: ObjectKind) -> [ObjectDescription] {
    Describer(self).describe(objects(kind)).compactMap(\.self)
  }

  private func objects(_ kind: ObjectKind) -> [ObjectIdentity] {
    switch kind {
    case .cluster: [.cluster]
    case .setting: settings.keys.sorted().map { .setting($0) }
    case .topic: notes.keys.sorted().map { .topic($0) }
    case .node: nodes.keys.sorted().map { .node($0) }
    case .shard: shards.keys.sorted().map { .shard($0) }
    case .tablet: tablets.keys.sorted().map { .tablet($0) }
    case .migration: migrations.open.keys.sorted().map { .migration($0) }
    case .slot: streams.slots.keys.sorted().map { .slot($0) }
    case .import: streams.imports.keys.sorted().map { .import($0) }
    case .database, .schema, .role, .table, .index, .sequence, .view, .function, .type, .extension, .trigger, .policy,
      .publication, .statistics:
      CatalogObject.all(kind, in: self).map { .object($0.id) }
    }
  }

  /// The object with an id, in the form in which `descriptions` lists it.
  package func description(of kind: ObjectKind, _ id: String) -> ObjectDescription? {
    guard let object = ObjectIdentity(kind, id), let found = Describer(self).describe([object])[0] else { return nil }
    return found.kind == kind.rawValue ? found : nil
  }

  /// The number of objects of a kind.
  package func count(_ kind: ObjectKind) -> Int {
    switch kind {
    case .cluster: clusterID == nil ? 0 : 1
    case .setting: settings.count
    case .topic: notes.count
    case .node: nodes.count
    case .shard: shards.count
    case .tablet: tablets.count
    case .migration: migrations.open.count
    case .database: databases.count
    case .schema: schemas.count
    case .role: roles.count
    case .table: tables.count
    case .index: indexes.count
    case .sequence: sequences.count
    case .view: views.count
    case .function: functions.count
    case .type: types.count
    case .extension: extensions.count
    case .trigger, .policy, .publication, .statistics:
      attachments.values.joined().count { CatalogObject($0)?.kind == kind }
    case .slot: streams.slots.count
    case .import: streams.imports.count
    }
  }

  // MARK: - Names

  /// `schema.name` of a relation, or its id.
  package func relationName(_ id: ObjectID) -> String {
    guard let relation = relation(id) else { return "\(id)" }
    return qualified(relation.name, in: relation.schemaID)
  }

  func qualified(_ name: String, in schemaID: ObjectID) -> String {
    "\(schemas[schemaID]?.name ?? (schemaID == GlobalIndexes.schemaID ? GlobalIndexes.schemaName : "\(schemaID)")).\(name)"
  }

  func roleName(_ id: ObjectID) -> String { role(id)?.name ?? "\(id)" }

  func nodeName(_ id: NodeID) -> String { nodes[id]?.name ?? "\(id)" }

}

/// A partition's bound as written in SQL after FOR VALUES.
package enum PartitionText {
  package static func text(_ bound: PartitionBound) -> String {
    switch bound {
    case .hash(let modulus, let remainder): "with (modulus \(modulus), remainder \(remainder))"
    case .list(let values): "in (\(values.map(text).joined(separator: ", ")))"
    case .range(let from, let to):
      "from (\(from.map(text).joined(separator: ", "))) to (\(to.map(text).joined(separator: ", ")))"
    case .standard: "default"
    }
  }

  private static func text(_ datum: PartitionBound.Datum) -> String {
    switch datum {
    case .minimum: "minvalue"
    case .maximum: "maxvalue"
    case .value(let value): text(value)
    }
  }

  private static func text(_ value: StoredValue) -> String {
    switch value {
    case .null: "null"
    case .integer(let integer): "\(integer)"
    case .real(let real): "\(real)"
    case .text(let text): "'\(text)'"
    case .blob(let bytes): "'\(ByteaText.text(bytes))'"
    }
  }
}
