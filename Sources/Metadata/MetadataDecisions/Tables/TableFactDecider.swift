import Metadata
import SQLTypes

/// Keeps comments, grants and properties in step with the columns and constraints that they name.
struct TableFactDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  /// Removes the facts about columns and constraints that the changed tables no longer have. Runs after a request's
  /// last command.
  func removeOrphans(since before: Image) {
    var changed: Set<ObjectID> = []
    for event in decision.events {
      if case .tableAltered(let table, _) = event { changed.insert(table.id) }
      if case .indexDropped(let id) = event, let index = before.indexes[id] { changed.insert(index.tableID) }
      if case .attachment(.drop(_, let id)) = event { removeOrphanedFirings(below: id) }
      if case .tableAltered(let table, _) = event, table.partition != before.tables[table.id]?.partition {
        removeOrphanedFirings(below: table.id)
      }
    }
    for table in changed.sorted().compactMap({ decision.image.tables[$0] }) {
      removeOrphanedComments(of: table.id)
      for var grant in decision.image.grants[table.id] ?? [] {
        guard case .column(let number) = grant.scope, table.droppedAttributes.contains(number) else { continue }
        (grant.privileges, grant.grantOptions) = ([], [])
        decision.emit(.privilege(.changed(grant)))
      }
      for attachment in decision.image.attachments[table.id] ?? [] {
        switch attachment.property {
        case .unvalidatedCheck(let name), .inheritance(.ownCheck(let name)):
          if table.checks.contains(where: { $0.name == name }) { continue }
          decision.emit(attachment.removal(at: decision.image.featureLevel))
        case .notNullName(let number, _) where table.definition(ofAttribute: number)?.isNotNull != true,
          .virtualColumn(let number) where table.definition(ofAttribute: number)?.isGenerated != true:
          decision.emit(attachment.removal(at: decision.image.featureLevel))
        default: break
        }
      }
    }
  }

  /// After DROP TRIGGER and DETACH PARTITION.
  private func removeOrphanedFirings(below id: ObjectID) {
    let image = decision.image
    for table in decision.family(of: id).compactMap({ image.tables[$0] }) {
      for attachment in image.attachments[table.id] ?? [] {
        guard case .triggerFiring(let trigger, _)? = attachment.property,
          !image.ancestry(of: table).flatMap({ image.attachments[$0.id] ?? [] }).contains(where: { $0.id == trigger })
        else { continue }
        decision.emit(attachment.removal(at: image.featureLevel))
      }
    }
  }

  /// Also runs before a constraint gets a name: the same request, or an older version, may have left a comment under it.
  func removeOrphanedComments(of id: ObjectID) {
    guard let comments = decision.image.comments[id], let table = decision.image.tables[id] else { return }
    for comment in comments {
      let exists =
        switch comment.subject {
        case .object: true
        case .column(let number): !table.droppedAttributes.contains(number)
        case .constraint(let name): AlterTableDecider(decision).constraintExists(name, of: table)
        }
      if !exists { set(nil, on: comment.subject, of: id) }
    }
  }

  /// Moves the comment of a renamed constraint.
  func moveComment(from name: String, to newName: String, of id: ObjectID) {
    let text = decision.image.comment(on: id, .constraint(name))
    set(nil, on: .constraint(name), of: id)
    set(text, on: .constraint(newName), of: id)
  }

  /// A detached partition's checks stay NOT VALID. Until now, only an ancestor had that property.
  func keepUnvalidatedChecks(of table: TableDefinition, leaving parent: TableDefinition) throws(Rejection) {
    let ancestors = decision.image.ancestry(of: parent).map { decision.image.properties(of: $0.id) }
    for check in parent.checks where ancestors.contains(where: { $0.contains(.unvalidatedCheck(check.name)) }) {
      try AttachmentDecider(decision).decide(.set(Attachment(of: table.id, .unvalidatedCheck(check.name))))
    }
  }

  private func set(_ text: String?, on subject: Comment.Subject, of id: ObjectID) {
    guard decision.image.comment(on: id, subject) != text else { return }
    decision.emit(.commentChanged(Comment(objectID: id, subject: subject, text: text)))
  }
}
