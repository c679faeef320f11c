/// What an event means for the histories of objects.
package struct EventEffect: Sendable {
  /// The objects that it concerns, the main one first.
  package var subjects: [ObjectIdentity]
  /// The object that it creates or redefines.
  package var defined: DefinedObject?
  package var isCreation = false
  package var ended: ObjectIdentity?

  static func concerns(_ subjects: [ObjectIdentity]) -> Self { Self(subjects: subjects) }

  static func creates(_ object: DefinedObject, also others: [ObjectIdentity] = []) -> Self {
    Self(subjects: [object.identity] + object.owners + others, defined: object, isCreation: true)
  }

  static func redefines(_ object: DefinedObject) -> Self {
    Self(subjects: [object.identity] + object.owners, defined: object)
  }

  static func ends(_ object: ObjectIdentity, also others: [ObjectIdentity] = []) -> Self {
    Self(subjects: [object] + others, ended: object)
  }
}

/// The id, name and owners of an object that an event defines.
package struct DefinedObject: Sendable, Equatable {
  package var identity: ObjectIdentity
  package var kind: ObjectKind
  /// Its schema, or the table of a trigger or policy.
  package var schemaID: ObjectID?
  package var name: String
  /// Objects whose history includes it: an index is in that of its table, a tablet in those of its table and shard.
  package var owners: [ObjectIdentity]

  package init(
    _ kind: ObjectKind, _ identity: ObjectIdentity, _ name: String, in schemaID: ObjectID? = nil,
    owners: [ObjectIdentity] = []
  ) {
    (self.kind, self.identity, self.name, self.schemaID, self.owners) = (kind, identity, name, schemaID, owners)
  }

  init(_ database: DatabaseDefinition) { self.init(.database, .object(database.id), database.name) }
  init(_ schema: SchemaDefinition) { self.init(.schema, .object(schema.id), schema.name) }
  init(_ table: TableDefinition) {
    self.init(
      .table, .object(table.id), table.name, in: table.schemaID,
      owners: table.partition.map { [.object($0.parentID)] } ?? [])
  }
  init(_ index: IndexDefinition) {
    self.init(.index, .object(index.id), index.name, in: index.schemaID, owners: [.object(index.tableID)])
  }
  init(_ sequence: SequenceDefinition) {
    self.init(
      .sequence, .object(sequence.id), sequence.name, in: sequence.schemaID,
      owners: sequence.ownerTableID.map { [.object($0)] } ?? [])
  }
  init(_ view: ViewDefinition) { self.init(.view, .object(view.id), view.name, in: view.schemaID) }
  init(_ role: RoleDefinition) { self.init(.role, .object(role.id), role.name) }
  init(_ function: FunctionDefinition) {
    self.init(.function, .object(function.id), function.name, in: function.schemaID)
  }
  init(_ type: TypeDefinition) { self.init(.type, .object(type.id), type.name, in: type.schemaID) }
}

extension Event {
  package var subjects: [ObjectIdentity] { effect.subjects }
  package var definedObject: DefinedObject? { effect.defined }
  package var endedObject: ObjectIdentity? { effect.ended }

  package var effect: EventEffect {
    switch self {
    case .clusterCreated: .creates(DefinedObject(.cluster, .cluster, "cluster"))
    case .featureLevelRaised, .clusterRestored: .concerns([.cluster])
    case .settingChanged(let name, let value):
      EventEffect(
        subjects: [.setting(name)], defined: DefinedObject(.setting, .setting(name), name),
        ended: value == nil ? .setting(name) : nil)
    case .noteRecorded(let topic, _): .redefines(DefinedObject(.topic, .topic(topic), topic))
    case .nodeRegistered(let node): .creates(DefinedObject(.node, .node(node.id), node.name))
    case .nodeAddressChanged(let id, _, _, _): .concerns([.node(id)])
    case .nodeRemoved(let id): .ends(.node(id))
    case .shardCreated(let shard):
      .creates(DefinedObject(.shard, .shard(shard.id), shard.name), also: shard.replicas.map { .node($0) })
    case .replicaAdded(let shard, let node), .replicaRemoved(let shard, let node):
      .concerns([.shard(shard), .node(node)])
    case .databaseCreated(let database): .creates(DefinedObject(database))
    case .databaseAltered(let database): .redefines(DefinedObject(database))
    case .schemaCreated(let schema): .creates(DefinedObject(schema))
    case .schemaAltered(let schema): .redefines(DefinedObject(schema))
    case .tableCreated(let table): .creates(DefinedObject(table))
    case .tableAltered(let table, _): .redefines(DefinedObject(table))
    case .indexCreated(let index): .creates(DefinedObject(index))
    case .indexAltered(let index): .redefines(DefinedObject(index))
    case .sequenceCreated(let sequence): .creates(DefinedObject(sequence))
    case .sequenceAltered(let sequence): .redefines(DefinedObject(sequence))
    case .viewCreated(let view): .creates(DefinedObject(view))
    case .viewReplaced(let view): .redefines(DefinedObject(view))
    case .roleCreated(let role): .creates(DefinedObject(role))
    case .roleAltered(let role): .redefines(DefinedObject(role))
    case .databaseDropped(let id), .schemaDropped(let id), .tableDropped(let id), .indexDropped(let id),
      .sequenceDropped(let id), .viewDropped(let id), .roleDropped(let id):
      .ends(.object(id))
    case .tableOptionsChanged(let id, _), .columnDefaultChanged(let id, _, _), .sequenceReserved(let id, _, _, _),
      .sequenceValueSet(let id, _, _):
      .concerns([.object(id)])
    case .commentChanged(let comment): .concerns([.object(comment.objectID)])
    case .tabletCreated(let tablet):
      .creates(
        DefinedObject(
          .tablet, .tablet(tablet.id), "\(tablet.id)", owners: [.object(tablet.tableID), .shard(tablet.shardID)]))
    case .tabletCleared(let id, _), .mirrorChanged(let id, _): .concerns([.tablet(id)])
    case .tabletDropped(let id): .ends(.tablet(id))
    case .function(let event): event.effect
    case .transaction(let event): event.effect
    case .manager(let event): event.effect
    case .migration(let event): event.effect
    case .privilege(let event): event.effect
    case .materializedView(let event): event.effect
    case .type(let event): event.effect
    case .schemaChange(let event): event.effect
    case .shard(let event): event.effect
    case .node(let event): event.effect
    case .stream(let event): event.effect
    case .attachment(let event): event.effect
    }
  }
}
