import HashTreeCollections

/// Triggers, policies, publications, properties and options, by the objects that they belong to.
struct AttachmentTable: ImagePart {
  var attachments: PersistentMap<ObjectID, [Attachment]> = [:]
  /// Derived from `attachments`.
  private var parents: PersistentMap<ObjectID, ObjectID> = [:]
  /// Most tables have only statistics.
  private(set) var parentsBeyondStatistics: TreeSet<ObjectID> = []

  subscript(id: ObjectID) -> Attachment? { parents[id].flatMap { attachments[$0] }?.first { $0.id == id } }

  mutating func removeAll(of parent: ObjectID) {
    for attachment in attachments[parent] ?? [] where parents[attachment.id] == parent { parents[attachment.id] = nil }
    attachments[parent] = nil
    parentsBeyondStatistics.remove(parent)
  }

  mutating func apply(_ change: AttachmentChange) {
    defer {
      if attachments[change.parentID]?.allSatisfy(\.isStatistics) == false {
        parentsBeyondStatistics.insert(change.parentID)
      } else {
        parentsBeyondStatistics.remove(change.parentID)
      }
    }
    if parents[change.id] == change.parentID { parents[change.id] = nil }
    attachments.remove(at: change.parentID) { $0.id == change.id }
    guard case .set(let attachment) = change else { return }
    parents[attachment.id] = attachment.parentID
    attachments[change.parentID] = ((attachments[change.parentID] ?? []) + [attachment]).sorted {
      ($0.name, $0.id) < ($1.name, $1.id)
    }
  }

  func removals(since older: Self, in image: Image) -> [Event] {
    older.attachments.keys(differingFrom: attachments).filter { image.exists($0) }.flatMap { id in
      (older.attachments[id] ?? []).filter { old in attachments[id]?.contains { $0.id == old.id } != true }
    }.map { $0.removal(at: image.featureLevel) }
  }

  func changes(since older: Self) -> [EventSection] {
    [
      attachments.changes(since: older.attachments) { old, new in
        new.filter { old?.contains($0) != true }.map { .attachment(.set($0)) }
      }
    ]
  }

  func facts(about object: ObjectIdentity, in image: Image) -> [ObjectFact] {
    guard case .object(let id) = object else { return [] }
    guard let own = self[id].flatMap(CatalogObject.init) else {
      return (attachments[id] ?? []).compactMap(ObjectFact.init)
    }
    guard case .publication(let attachment, _) = own else { return [.definition(own)] }
    return [
      .definition(own), .members(Publications(of: attachment.parentID, image).members(of: attachment).map(\.parentID)),
    ]
  }

  func objects(differingIn other: Self) -> [ObjectIdentity] {
    attachments.keys(changedIn: other.attachments).flatMap { parent -> [ObjectID] in
      let changed = Set(attachments[parent] ?? []).symmetricDifference(other.attachments[parent] ?? [])
      return [parent] + changed.flatMap { $0.membership == nil ? [$0.id] : $0.dependencies }
    }.map(ObjectIdentity.object)
  }
}

/// Both the command and its event (attachment.proto).
package enum AttachmentChange: Sendable, Hashable {
  case set(Attachment)
  case drop(ObjectID, parentID: ObjectID)
  /// The event for `drop` of an attachment with a topic. Since feature level 29.
  case dropped(Attachment)

  package var id: ObjectID {
    switch self {
    case .set(let attachment), .dropped(let attachment): attachment.id
    case .drop(let id, _): id
    }
  }

  package var parentID: ObjectID {
    switch self {
    case .set(let attachment), .dropped(let attachment): attachment.parentID
    case .drop(_, let parentID): parentID
    }
  }

  /// nil for `AttachmentSet` and `AttachmentDropped`.
  package var topic: Attachment.Topic? {
    switch self {
    case .set(let attachment), .dropped(let attachment): attachment.isTyped ? attachment.topic : nil
    case .drop: nil
    }
  }

  var header: EventHeader {
    guard case .set(let attachment) = self else {
      let level = topic == nil ? FeatureLevel.routines : FeatureLevel.typedProperties
      return EventHeader(topic?.kinds.dropped ?? .attachmentDropped, since: level, concernsTablets: true)
    }
    let level =
      switch attachment.content {
      case .property(.notNullName), .property(.virtualColumn): FeatureLevel.postgreSQL18
      case .property(.globalIndex), .property(.unlogged), .property(.triggerFiring), .statisticsObject:
        FeatureLevel.typedProperties
      case _ where topic != nil: FeatureLevel.typedProperties
      case .publication, .membership: FeatureLevel.streams
      case .trigger(let rule) where rule.kind.contains(.formerRule): FeatureLevel.moreDefinitions
      case .trigger where attachment.rule != nil: FeatureLevel.applications
      case .trigger, .policy, .property, .option: FeatureLevel.routines
      }
    return EventHeader(topic?.kinds.set ?? .attachmentSet, since: level, concernsTablets: !attachment.isStatistics)
  }

  var effect: EventEffect {
    let (own, parent) = (ObjectIdentity.object(id), ObjectIdentity.object(parentID))
    switch self {
    case .set(let part) where part.membership != nil, .dropped(let part) where part.membership != nil:
      return .concerns(part.dependencies.map { .object($0) } + [parent])
    case .drop, .dropped: return .ends(own, also: [parent])
    case .set(let part):
      return switch part.content {
      case .trigger: .redefines(DefinedObject(.trigger, own, part.name, in: parentID, owners: [parent]))
      case .policy: .redefines(DefinedObject(.policy, own, part.name, in: parentID, owners: [parent]))
      case .publication: .redefines(DefinedObject(.publication, own, part.name, owners: [parent]))
      case .statisticsObject(let object):
        .redefines(DefinedObject(.statistics, own, part.name, in: object.schemaID, owners: [parent]))
      case .membership, .property, .option: .concerns([parent])
      }
    }
  }
}
