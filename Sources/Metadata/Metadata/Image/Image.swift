import HashTreeCollections
import SQLTypes

/// The state after all events up to an index: an immutable value with structural sharing, so that an old or speculative
/// image costs only the differences. The maps are unordered: readers sort.
///
/// What every record changes is stored directly; the rest is behind two references, so that copying an image retains a
/// few objects, not one per map.
package struct Image: Sendable, Equatable {
  /// The last record applied; 0 before the first.
  package var index: UInt64 = 0
  /// The hash of that record, which the next one continues.
  package var hash = RecordHash.zero
  /// All records as a tree, for proofs that a record belongs to the history; empty below `FeatureLevel.recordTree`.
  package var tree = RecordTree()
  package var featureLevel: UInt32 = 0
  package var nextObjectID = ObjectID.firstUser
  package var nextTabletID = TabletID(rawValue: 1)
  /// By topic.
  package var notes: PersistentMap<String, NoteTopic> = [:]
  /// The results of the latest requests, so that a retry gets the first result.
  package var requests = RequestTable()
  private var objects = Boxed(CatalogParts())
  private var activity = Boxed(ImageActivity())

  package init() {}
}

/// The state of open operations, and what only permanent records change.
private struct ImageActivity: Sendable, Equatable {
  var transactions = TransactionTable()
  var manager = ManagerLeadership()
  var migrations = MigrationTable()
  var schemaChanges = SchemaChangeTable()
  var streams = StreamTable()
  var epochs = EpochTable()
  var permanent = PermanentTree()
}

extension Image {
  var parts: CatalogParts {
    get { objects.box.value }
    _modify { yield &objects.value }
  }
  package var epochs: EpochTable {
    get { activity.box.value.epochs }
    _modify { yield &activity.value.epochs }
  }
  package var permanent: PermanentTree {
    get { activity.box.value.permanent }
    _modify { yield &activity.value.permanent }
  }
  package var streams: StreamTable {
    get { activity.box.value.streams }
    _modify { yield &activity.value.streams }
  }
  package var transactions: TransactionTable {
    get { activity.box.value.transactions }
    _modify { yield &activity.value.transactions }
  }
  package var manager: ManagerLeadership {
    get { activity.box.value.manager }
    _modify { yield &activity.value.manager }
  }
  package var migrations: MigrationTable {
    get { activity.box.value.migrations }
    _modify { yield &activity.value.migrations }
  }
  package var schemaChanges: SchemaChangeTable {
    get { activity.box.value.schemaChanges }
    _modify { yield &activity.value.schemaChanges }
  }
  var typeTable: TypeTable { objects.box.value.types }
  package var types: PersistentMap<ObjectID, TypeDefinition> {
    get { objects.box.value.types.types }
    _modify { yield &objects.value.types.types }
  }
  package var typeNames: PersistentMap<RelationKey, ObjectID> { objects.box.value.types.typeNames }
  /// Types of users and their arrays, with their definitions: what `types` says, ready for use.
  package var describedTypes: PersistentMap<ObjectID, SQLType> { objects.box.value.types.describedTypes }
  package var extensions: PersistentMap<ObjectID, ExtensionDefinition> {
    get { objects.box.value.types.extensions }
    _modify { yield &objects.value.types.extensions }
  }
  /// By object, then by grantee (PUBLIC first); none is empty.
  package var grants: PersistentMap<ObjectID, [PrivilegeGrant]> {
    get { objects.box.value.grants.grants }
    _modify { yield &objects.value.grants.grants }
  }
  /// By object; none is empty.
  package var comments: PersistentMap<ObjectID, [Comment]> {
    get { objects.box.value.comments.comments }
    _modify { yield &objects.value.comments.comments }
  }
  /// By their parents, and there by name.
  package var attachments: PersistentMap<ObjectID, [Attachment]> {
    get { objects.box.value.attachments.attachments }
    _modify { yield &objects.value.attachments.attachments }
  }
  var functionsOfName: PersistentMap<String, [ObjectID]> { objects.box.value.functions.functionsOfName }
  /// By member, then by role.
  package var memberships: PersistentMap<ObjectID, [RoleMembership]> { objects.box.value.roles.memberships }
  /// By their table.
  package var materializedViews: PersistentMap<ObjectID, MaterializedViewDefinition> {
    objects.box.value.materializedViews.materializedViews
  }
  package var functions: PersistentMap<ObjectID, FunctionDefinition> {
    get { objects.box.value.functions.functions }
    _modify { yield &objects.value.functions.functions }
  }
  /// Derived from `functions`.
  package var functionNames: PersistentMap<FunctionKey, ObjectID> { objects.box.value.functions.functionNames }
  package var clusterID: ClusterID? {
    get { objects.box.value.clusterID }
    _modify { yield &objects.value.clusterID }
  }
  package var clusterName: String {
    get { objects.box.value.clusterName }
    _modify { yield &objects.value.clusterName }
  }
  package var settings: PersistentMap<String, String> {
    get { objects.box.value.settings.settings }
    _modify { yield &objects.value.settings.settings }
  }
  package var nodes: PersistentMap<NodeID, NodeDefinition> {
    get { objects.box.value.nodes.nodes }
    _modify { yield &objects.value.nodes.nodes }
  }
  /// Ids that are never used again.
  package var removedNodes: TreeSet<NodeID> {
    get { objects.box.value.nodes.removedNodes }
    _modify { yield &objects.value.nodes.removedNodes }
  }
  package var shards: PersistentMap<ShardID, ShardDefinition> {
    get { objects.box.value.shards.shards }
    _modify { yield &objects.value.shards.shards }
  }
  /// Ids that are never used again.
  package var removedShards: TreeSet<ShardID> {
    get { objects.box.value.shards.removedShards }
    _modify { yield &objects.value.shards.removedShards }
  }
  package var databases: PersistentMap<ObjectID, DatabaseDefinition> {
    get { objects.box.value.namespaces.databases }
    _modify { yield &objects.value.namespaces.databases }
  }
  package var schemas: PersistentMap<ObjectID, SchemaDefinition> {
    get { objects.box.value.namespaces.schemas }
    _modify { yield &objects.value.namespaces.schemas }
  }
  package var tables: PersistentMap<ObjectID, TableDefinition> {
    get { objects.box.value.relations.tables }
    _modify { yield &objects.value.relations.tables }
  }
  package var indexes: PersistentMap<ObjectID, IndexDefinition> {
    get { objects.box.value.relations.indexes }
    _modify { yield &objects.value.relations.indexes }
  }
  package var sequences: PersistentMap<ObjectID, SequenceDefinition> {
    get { objects.box.value.relations.sequences }
    _modify { yield &objects.value.relations.sequences }
  }
  package var views: PersistentMap<ObjectID, ViewDefinition> {
    get { objects.box.value.relations.views }
    _modify { yield &objects.value.relations.views }
  }
  package var roles: PersistentMap<ObjectID, RoleDefinition> {
    get { objects.box.value.roles.roles }
    _modify { yield &objects.value.roles.roles }
  }
  package var tablets: PersistentMap<TabletID, TabletDefinition> {
    get { objects.box.value.tablets.tablets }
    _modify { yield &objects.value.tablets.tablets }
  }
  /// An object's version: the index of the record that last changed it. Compared by `Precondition`.
  package var versions: PersistentMap<ObjectID, UInt64> {
    get { objects.box.value.versions }
    _modify { yield &objects.value.versions }
  }
  // Derived from the maps above by `applying`, for fast lookups.

  /// Tables, views, sequences and indexes share one namespace per schema, as in PostgreSQL.
  package var relationNames: PersistentMap<RelationKey, ObjectID> {
    get { objects.box.value.relations.relationNames }
    _modify { yield &objects.value.relations.relationNames }
  }
  package var schemaNames: PersistentMap<String, ObjectID> {
    get { objects.box.value.namespaces.schemaNames }
    _modify { yield &objects.value.namespaces.schemaNames }
  }
  package var roleNames: PersistentMap<String, ObjectID> {
    get { objects.box.value.roles.roleNames }
    _modify { yield &objects.value.roles.roleNames }
  }
  /// Ascending.
  package var tabletsOfTable: PersistentMap<ObjectID, [TabletID]> {
    get { objects.box.value.tablets.tabletsOfTable }
    _modify { yield &objects.value.tablets.tabletsOfTable }
  }
  /// Tablets of mirror tables, and those with an automatic mirror.
  package var mirrors: TreeSet<TabletID> { objects.box.value.tablets.mirrors }
  /// The number of tablets on a shard, including copies of mirror tables; no entry for none.
  package var tabletCounts: PersistentMap<ShardID, Int> { objects.box.value.tablets.tabletCounts }
  /// Partitions of a partitioned table, in order of creation.
  package var partitionsOfTable: PersistentMap<ObjectID, [ObjectID]> {
    get { objects.box.value.relations.partitionsOfTable }
    _modify { yield &objects.value.relations.partitionsOfTable }
  }
  /// Indexes of a table, in order of creation.
  package var indexesOfTable: PersistentMap<ObjectID, [ObjectID]> {
    get { objects.box.value.relations.indexesOfTable }
    _modify { yield &objects.value.relations.indexesOfTable }
  }

  var expressionWords: ExpressionWords { objects.box.value.relations.expressionWords }
  var splitTables: TreeSet<ObjectID> { objects.box.value.tablets.splitTables }
  var parentsBeyondStatistics: TreeSet<ObjectID> { objects.box.value.attachments.parentsBeyondStatistics }

  /// The sequences that a table's columns own, ascending.
  package func sequences(ownedBy table: ObjectID) -> [SequenceDefinition] {
    (objects.box.value.relations.sequencesOfTable[table] ?? []).compactMap { sequences[$0] }
  }

  /// Tables with foreign keys that refer to a table, ascending.
  package var referencingTables: PersistentMap<ObjectID, [ObjectID]> { objects.box.value.relations.referencingTables }
  /// The table that declares a foreign key, by the key's id.
  package var tableOfForeignKey: PersistentMap<ObjectID, ObjectID> { objects.box.value.relations.tableOfForeignKey }

  /// Tables of a table group, without partitions, in order of creation.
  package var tablesOfGroup: PersistentMap<String, [ObjectID]> { objects.box.value.relations.tablesOfGroup }

  /// The table or partition of a tablet, with its schema; nil: it was dropped.
  package func tableName(of tablet: TabletID) -> String? {
    tablets[tablet].flatMap { tables[$0.tableID] }.map { $0.qualifiedName(in: self) }
  }

  /// What names the table in a `kunlog table` command. That is its id if a shell would need quotes, or if no name finds it.
  package func commandArgument(for table: TableDefinition) -> String {
    guard let schema = schemas[table.schemaID] else { return "\(table.id)" }
    let database = schema.databaseID.flatMap { $0 == WellKnown.firstDatabase ? nil : databases[$0]?.name }
    let name = [database, schema.name, table.name].compactMap { $0.map(quotedIdentifier) }.joined(separator: ".")
    return name.contains(where: "\"$".contains) ? "\(table.id)" : name
  }
}

/// A value behind a reference, with copy on write.
private struct Boxed<Value: Sendable & Equatable>: Sendable, Equatable {
  /// Unchecked: changed only while there is no other reference.
  final class Box: @unchecked Sendable {
    var value: Value
    init(_ value: Value) { self.value = value }
  }
  /// Reading a field through the box copies only that field, also without the optimizer. Changes go through `value`.
  private(set) var box: Box

  init(_ value: Value) { box = Box(value) }

  var value: Value {
    get { box.value }
    _modify {
      if !isKnownUniquelyReferenced(&box) { box = Box(box.value) }
      yield &box.value
    }
  }

  /// Whether both are the same value, without comparing it.
  func isSame(as other: Self) -> Bool { box === other.box }

  static func == (left: Self, right: Self) -> Bool { left.box === right.box || left.value == right.value }
}

/// A catalog, and what the definitions of a transaction have made of it.
package struct CatalogStep: Sendable {
  fileprivate var before: Boxed<CatalogParts>
  fileprivate var after: Boxed<CatalogParts>
}

extension Image {
  /// The step from this image's catalog to the other's.
  func step(to after: Image) -> CatalogStep { CatalogStep(before: objects, after: after.objects) }

  /// The image after the step; nil if the step began with another catalog.
  func taking(_ step: CatalogStep) -> Image? {
    guard step.before.isSame(as: objects) else { return nil }
    var image = self
    image.objects = step.after
    return image
  }

  /// Whether nothing has changed between the two catalogs.
  package func hasCatalog(of other: Image) -> Bool { objects.isSame(as: other.objects) }

  /// Replaces the catalog.
  mutating func takeCatalog(of other: Image) { objects = other.objects }
}

/// A relation's name within its schema.
package struct RelationKey: Sendable, Hashable {
  package var schemaID: ObjectID
  package var name: String
  package init(schemaID: ObjectID, name: String) {
    self.schemaID = schemaID
    self.name = name
  }
}

/// A relation of any kind.
package indirect enum Relation: Sendable, Equatable {
  case table(TableDefinition)
  case index(IndexDefinition)
  case sequence(SequenceDefinition)
  case view(ViewDefinition)
}

extension Image {
  /// The relation with that name, of any kind.
  package func relation(named name: String, in schemaID: ObjectID) -> Relation? {
    relationNames[RelationKey(schemaID: schemaID, name: name)].flatMap(relation)
  }

  package func relation(_ id: ObjectID) -> Relation? {
    if let table = tables[id] { return .table(table) }
    if let index = indexes[id] { return .index(index) }
    if let sequence = sequences[id] { return .sequence(sequence) }
    return views[id].map { .view($0) }
  }

  package func schema(named name: String) -> SchemaDefinition? { schemaNames[name].flatMap { schemas[$0] } }

  package func role(named name: String) -> RoleDefinition? {
    roleNames[name].flatMap { roles[$0] } ?? PredefinedRole.allCases.first { $0.name == name }?.definition
  }

  /// Unlike `roles`, this and `role(named:)` also find the predefined ones.
  package func role(_ id: ObjectID) -> RoleDefinition? { roles[id] ?? PredefinedRole(id)?.definition }

  /// The database of this name.
  package func database(named name: String) -> DatabaseDefinition? { databases.values.first { $0.name == name } }

  /// The tablet with all rows of a table; nil if it is partitioned or split.
  package func tablet(of tableID: ObjectID) -> TabletDefinition? {
    tabletsOfTable[tableID]?.last.flatMap { tablets[$0] }.flatMap { $0.piece == nil ? $0 : nil }
  }

  /// Direct partitions, in order of creation.
  package func partitions(of tableID: ObjectID) -> [TableDefinition] {
    (partitionsOfTable[tableID] ?? []).compactMap { tables[$0] }
  }

  /// The table itself if it has a tablet, else all partitions below it that have one, depth first.
  package func leaves(of tableID: ObjectID) -> [TableDefinition] {
    guard let table = tables[tableID] else { return [] }
    guard table.partitioning != nil else { return [table] }
    return (partitionsOfTable[tableID] ?? []).flatMap(leaves)
  }

  package func indexes(of tableID: ObjectID) -> [IndexDefinition] {
    (indexesOfTable[tableID] ?? []).compactMap { indexes[$0] }
  }

  package func primaryKey(of tableID: ObjectID) -> IndexDefinition? {
    indexes(of: tableID).first { $0.constraint == .primaryKey }
  }

  /// The key that identifies the table's rows; nil: its tablets number them.
  package func rowKey(of tableID: ObjectID) -> IndexDefinition? { indexes(of: tableID).first(where: \.isRowKey) }

  /// The indexes of a table and of all partitions below it.
  package func indexes(ofFamily tableID: ObjectID) -> [IndexDefinition] {
    indexes(of: tableID) + (partitionsOfTable[tableID] ?? []).flatMap(indexes(ofFamily:))
  }
}
