/// One thing that a part of the image stores about an object. An object's facts are its whole description: `Describer` words them, and
/// `PartStatements` writes them as SQL.
package indirect enum ObjectFact: Sendable {
  case definition(CatalogObject)
  case state(ClusterObject)
  case materialized(MaterializedViewDefinition)
  case property(Property)
  case viewOption(name: String, value: String)
  /// Of a table or schema.
  case published(by: String, Publication.Membership)
  /// Of a publication: its tables and schemas.
  case members([ObjectID])
  case membership(RoleMembership)
  /// Present even if empty, because a new function starts with a grant.
  case privileges([PrivilegeGrant])
  case comment(Comment)

  /// What an attachment says about its parent; nil if the attachment is an object of its own.
  package init?(_ attachment: Attachment) {
    switch attachment.content {
    case .property(let property): self = .property(property)
    case .option(let value): self = .viewOption(name: attachment.name, value: value)
    case .membership(let membership): self = .published(by: attachment.name, membership)
    case .trigger, .policy, .publication, .statisticsObject: return nil
    }
  }
}

/// An object that SQL does not define.
package indirect enum ClusterObject: Sendable {
  case setting(name: String, value: String)
  case topic(name: String, NoteTopic)
  case node(NodeDefinition)
  case shard(ShardDefinition)
  case tablet(TabletDefinition)
  case migration(Migration)
  case slot(ReplicationSlot)
  case `import`(Import)
}
