/// The events that build an image from the empty one, in an order that depends only on the image. Created on demand, so
/// that a large image needs no second copy. Snapshots store the rest separately: index, hash, counters, versions,
/// removed nodes, requests, notes and open operations.
package struct SnapshotEvents: Sendable {
  private enum Kind: CaseIterable {
    case cluster, tables, indexes, sequences, views, tablets, materializedViews, functions, grants, attachments,
      comments
  }

  private let image: Image
  private var kinds = Kind.allCases[...]
  private var current: Kind?
  private var small: [Event] = []
  /// Ids of the current kind, ascending; those from `next` on remain.
  private var identities: [UInt64] = []
  private var next = 0

  package init(_ image: Image) { self.image = image }

  /// Up to `count` further events, at least one; nil after the last.
  package mutating func take(_ count: Int) -> [Event]? {
    while next == identities.count {
      guard let kind = kinds.popFirst() else { return nil }
      begin(kind)
      if kind == .cluster, !small.isEmpty { return small }
    }
    let taken = identities[next..<min(next + count, identities.count)]
    next = taken.endIndex
    switch current {
    case .grants: return taken.flatMap(grants)
    case .attachments:
      return taken.flatMap { image.attachments[ObjectID(rawValue: UInt32($0))] ?? [] }.map { .attachment(.set($0)) }
    case .comments: return taken.flatMap(comments)
    default: return taken.compactMap(event)
    }
  }

  private mutating func begin(_ kind: Kind) {
    next = 0
    current = kind
    switch kind {
    case .cluster:
      identities = []
      small = clusterEvents
    case .tables: identities = image.tables.keys.map { UInt64($0.rawValue) }.sorted()
    case .indexes: identities = image.indexes.keys.map { UInt64($0.rawValue) }.sorted()
    case .sequences: identities = image.sequences.keys.map { UInt64($0.rawValue) }.sorted()
    case .views: identities = image.views.keys.map { UInt64($0.rawValue) }.sorted()
    case .tablets: identities = image.tablets.keys.map(\.rawValue).sorted()
    case .materializedViews: identities = image.materializedViews.keys.map { UInt64($0.rawValue) }.sorted()
    case .functions: identities = image.functions.keys.map { UInt64($0.rawValue) }.sorted()
    case .grants: identities = image.grants.keys.map { UInt64($0.rawValue) }.sorted()
    case .attachments: identities = image.attachments.keys.map { UInt64($0.rawValue) }.sorted()
    case .comments: identities = image.comments.keys.map { UInt64($0.rawValue) }.sorted()
    }
  }

  private func grants(_ identity: UInt64) -> [Event] {
    let object = ObjectID(rawValue: UInt32(truncatingIfNeeded: identity))
    return (image.grants[object] ?? []).map { .privilege(.changed($0)) }
  }

  private func comments(_ identity: UInt64) -> [Event] {
    (image.comments[ObjectID(rawValue: UInt32(truncatingIfNeeded: identity))] ?? []).map { .commentChanged($0) }
  }

  private func event(_ identity: UInt64) -> Event? {
    let object = ObjectID(rawValue: UInt32(truncatingIfNeeded: identity))
    return switch current {
    case .tables: image.tables[object].map { .tableCreated($0) }
    case .indexes: image.indexes[object].map { .indexCreated($0) }
    case .sequences: image.sequences[object].map { .sequenceCreated($0) }
    case .views: image.views[object].map { .viewCreated($0) }
    case .tablets: image.tablets[TabletID(rawValue: identity)].map { .tabletCreated($0) }
    case .materializedViews: image.materializedViews[object].map { .materializedView(.created($0)) }
    case .functions: image.functions[object].map { .function(.created($0)) }
    case .cluster, .attachments, .grants, .comments, nil: nil
    }
  }

  /// The events of the kinds with few objects.
  private var clusterEvents: [Event] {
    var events: [Event] = []
    if let id = image.clusterID {
      events.append(.clusterCreated(id, name: image.clusterName, featureLevel: image.featureLevel))
    }
    for (name, value) in image.settings.sorted(by: { $0.key < $1.key }) {
      events.append(.settingChanged(name: name, value: value))
    }
    for node in image.nodes.values.sorted(by: { $0.id < $1.id }) { events.append(.nodeRegistered(node)) }
    for shard in image.shards.values.sorted(by: { $0.id < $1.id }) { events.append(.shardCreated(shard)) }
    for role in image.roles.values.sorted(by: { $0.id < $1.id }) { events.append(.roleCreated(role)) }
    for (_, list) in image.memberships.sorted(by: { $0.key < $1.key }) {
      events += list.map { .privilege(.roleGranted($0)) }
    }
    for database in image.databases.values.sorted(by: { $0.id < $1.id }) { events.append(.databaseCreated(database)) }
    for schema in image.schemas.values.sorted(by: { $0.id < $1.id }) { events.append(.schemaCreated(schema)) }
    for type in image.types.values.sorted(by: { $0.id < $1.id }) { events.append(.type(.created(type))) }
    for installed in image.extensions.values.sorted(by: { $0.id < $1.id }) {
      events.append(.type(.extensionCreated(installed)))
    }
    return events + image.streams.events(since: StreamTable()) + image.epochs.events(since: EpochTable())
  }
}
