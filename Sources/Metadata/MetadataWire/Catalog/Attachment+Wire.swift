import Metadata
import ProtocolMetadata

extension AttachmentChange {
  var eventKind: Kunlog_Metadata_V1_Event.OneOf_Kind {
    switch (self, topic) {
    case (.set(let attachment), nil): .attachmentSet(attachment.wire)
    case (.drop, _), (.dropped, nil): .attachmentDropped(reference)
    case (.set(let attachment), .rowSecurity): .rowSecuritySet(attachment.wire)
    case (.dropped(let attachment), .rowSecurity): .rowSecurityDropped(attachment.wire)
    case (.set(let attachment), .roleAttribute): .roleAttributeSet(attachment.wire)
    case (.dropped(let attachment), .roleAttribute): .roleAttributeDropped(attachment.wire)
    case (.set(let attachment), .inheritance): .inheritanceSet(attachment.wire)
    case (.dropped(let attachment), .inheritance): .inheritanceDropped(attachment.wire)
    case (.set(let attachment), .statistics): .statisticsSet(attachment.wire)
    case (.dropped(let attachment), .statistics): .statisticsDropped(attachment.wire)
    case (.set(let attachment), .publication): .publicationSet(attachment.wire)
    case (.dropped(let attachment), .publication): .publicationDropped(attachment.wire)
    case (.set(let attachment), .publicationMember): .publicationMemberSet(attachment.wire)
    case (.dropped(let attachment), .publicationMember): .publicationMemberDropped(attachment.wire)
    case (.set(let attachment), .property): .propertySet(attachment.wire)
    case (.dropped(let attachment), .property): .propertyDropped(attachment.wire)
    }
  }

  var commandKind: Kunlog_Metadata_V1_Command.OneOf_Kind {
    if case .set(let attachment) = self { .setAttachment(attachment.wire) } else { .dropAttachment(reference) }
  }

  private var reference: Kunlog_Metadata_V1_AttachmentReference {
    .with { ($0.id, $0.parentID) = (id.rawValue, parentID.rawValue) }
  }

  init(wire: Kunlog_Metadata_V1_AttachmentReference) {
    self = .drop(ObjectID(rawValue: wire.id), parentID: ObjectID(rawValue: wire.parentID))
  }

}

extension Attachment {
  init(wire: Kunlog_Metadata_V1_Attachment, isTyped: Bool = false) throws(WireError) {
    var attachment = Attachment(of: ObjectID(rawValue: wire.parentID), name: wire.name, .option(wire.option))
    (attachment.id, attachment.dependencies, attachment.columns) = (
      ObjectID(rawValue: wire.id), wire.dependencies.map(ObjectID.init), wire.columns
    )
    attachment.isTyped = isTyped
    switch wire.content {
    case .trigger(let given):
      var trigger = Trigger(Trigger.Kind(rawValue: given.type), functionID: ObjectID(rawValue: given.functionID))
      (trigger.arguments, trigger.columns, trigger.condition) = (given.arguments, given.columns, given.condition)
      (trigger.oldTable, trigger.newTable, trigger.firing) = (given.oldTable, given.newTable, given.firing)
      (trigger.isConstraint, trigger.isDeferrable, trigger.isDeferred) = (
        given.isConstraint, given.isDeferrable, given.isDeferred
      )
      attachment.content = .trigger(trigger)
    case .policy(let given):
      var policy = Policy(command: given.command, isPermissive: given.isPermissive)
      (policy.roles, policy.condition, policy.check) = (given.roles.map(ObjectID.init), given.condition, given.check)
      attachment.content = .policy(policy)
    case .publication(let given):
      var publication = Publication()
      publication.actions = Set(given.actions.compactMap(Publication.Action.init))
      (publication.hasAllTables, publication.usesPartitionRoot) = (given.hasAllTables_p, given.usesPartitionRoot)
      attachment.content = .publication(publication)
    case .membership(let given):
      attachment.content = .membership(.init(attributes: given.attributes.map(Int.init), filter: given.filter))
    case .statisticsObject(let given):
      var object = StatisticsObject(
        schemaID: ObjectID(rawValue: given.schemaID), ownerID: ObjectID(rawValue: given.ownerID))
      (object.kinds, object.target) = (given.kinds, given.target)
      (object.columns, object.expressions) = (given.columns, given.expressions)
      attachment.content = .statisticsObject(object)
    case .property(let given):
      let property = try Property(wire: given)
      (attachment.name, attachment.content, attachment.isTyped) = (property.name, .property(property), true)
    case .option, nil:
      if let property = Property(option: wire.name, text: wire.option) { attachment.content = .property(property) }
    }
    self = attachment
  }

  fileprivate var wire: Kunlog_Metadata_V1_Attachment {
    .with {
      ($0.id, $0.parentID, $0.name) = (id.rawValue, parentID.rawValue, name)
      ($0.dependencies, $0.columns) = (dependencies.map(\.rawValue), columns)
      switch content {
      case .option(let value): $0.option = value
      case .property(let property):
        if isTyped { $0.property.value = property.wire } else { $0.option = property.optionText }
      case .publication(let publication):
        $0.publication = .with {
          $0.actions = publication.actions.map(\.rawValue).sorted()
          ($0.hasAllTables_p, $0.usesPartitionRoot) = (publication.hasAllTables, publication.usesPartitionRoot)
        }
      case .membership(let membership):
        $0.membership = .with {
          ($0.attributes, $0.filter) = (membership.attributes.map { UInt32(clamping: $0) }, membership.filter)
        }
      case .statisticsObject(let object):
        $0.statisticsObject = .with {
          ($0.schemaID, $0.ownerID, $0.target) = (object.schemaID.rawValue, object.ownerID.rawValue, object.target)
          ($0.kinds, $0.columns, $0.expressions) = (object.kinds, object.columns, object.expressions)
        }
      case .trigger(let trigger):
        $0.trigger = .with {
          ($0.type, $0.functionID) = (trigger.kind.rawValue, trigger.functionID.rawValue)
          ($0.arguments, $0.columns, $0.condition) = (trigger.arguments, trigger.columns, trigger.condition)
          ($0.oldTable, $0.newTable, $0.firing) = (trigger.oldTable, trigger.newTable, trigger.firing)
          ($0.isConstraint, $0.isDeferrable, $0.isDeferred) = (
            trigger.isConstraint, trigger.isDeferrable, trigger.isDeferred
          )
        }
      case .policy(let policy):
        $0.policy = .with {
          ($0.command, $0.isPermissive, $0.roles) = (policy.command, policy.isPermissive, policy.roles.map(\.rawValue))
          ($0.condition, $0.check) = (policy.condition, policy.check)
        }
      }
    }
  }
}
