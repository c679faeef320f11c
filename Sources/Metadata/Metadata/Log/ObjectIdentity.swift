/// The kinds of object that an operator can query.
package enum ObjectKind: String, Sendable, Hashable, CaseIterable {
  case table, index, sequence, view, schema, database, role, shard, node, tablet, migration, setting, topic, cluster
  case function, type, trigger, policy, `extension`, publication, slot, `import`, statistics

  package var isInSchema: Bool { [.table, .index, .sequence, .view, .function, .type, .statistics].contains(self) }

  /// Whether it is a part of a table or view.
  package var isAttached: Bool { self == .trigger || self == .policy }

  package var plural: String {
    [.index: "indexes", .policy: "policies", .statistics: "statistics"][self] ?? rawValue + "s"
  }
}

/// An object's id, of any kind. Ids are never reused: an object that is created again gets a new one.
package enum ObjectIdentity: Sendable, Hashable {
  /// All objects of SQL share one counter.
  case object(ObjectID)
  case tablet(TabletID)
  case shard(ShardID)
  case node(NodeID)
  case migration(MigrationID)
  case setting(String)
  /// Of notes.
  case topic(String)
  case slot(String)
  case `import`(String)
  case cluster
}

extension ObjectIdentity: CustomStringConvertible {
  /// From its description; nil if that is no id of the kind.
  package init?(_ kind: ObjectKind, _ text: String) {
    let identity: ObjectIdentity? =
      switch kind {
      case .cluster: .cluster
      case .setting: .setting(text)
      case .topic: .topic(text)
      case .slot: .slot(text)
      case .import: .import(text)
      case .tablet: UInt64(text).map { .tablet(TabletID(rawValue: $0)) }
      case .migration: UInt64(text).map { .migration(MigrationID(rawValue: $0)) }
      case .node: UInt64(text).map { .node(NodeID(rawValue: $0)) }
      case .shard: UInt32(text).map { .shard(ShardID(rawValue: $0)) }
      case .table, .index, .sequence, .view, .schema, .database, .role, .function, .type, .trigger, .policy, .extension,
        .publication, .statistics:
        UInt32(text).map { .object(ObjectID(rawValue: $0)) }
      }
    guard let identity else { return nil }
    self = identity
  }

  package var description: String {
    switch self {
    case .object(let id): "\(id)"
    case .tablet(let id): "\(id)"
    case .shard(let id): "\(id)"
    case .node(let id): "\(id)"
    case .migration(let id): "\(id)"
    case .setting(let name), .topic(let name), .slot(let name), .import(let name): name
    case .cluster: "cluster"
    }
  }
}
