import Metadata
import SQLPlanner
import SQLTypes

/// Keeps the meaning of the conditions of policies, triggers and publications when what they name changes.
struct AttachedConditions {
  /// The planners for the catalog without the change, and with it.
  let before: Planner
  let after: Planner

  /// The attachments with conditions that belong to changed objects or use them, as they were before.
  func attachments(using isChanged: (ObjectID) -> Bool) -> [Attachment] {
    before.image.attachments {
      isChanged($0.parentID) || $0.dependencies.contains(where: isChanged)
    }
    .filter { $0.rule == nil && !$0.conditions.isEmpty && current($0) != nil }
  }

  func current(_ old: Attachment) -> Attachment? { after.image.attachments[old.parentID]?.first { $0.id == old.id } }

  /// The attachment with the new names in its former conditions.
  func rewritten(_ old: Attachment, qualifiesColumns: Bool = false) -> Attachment {
    guard var new = current(old), let table = after.image.asTable(old.parentID) else { return old }
    new.conditions = zip(old.conditions, references(of: old, before)).map { text, references in
      references?.text(in: after, rows: old.rowNames(of: table), qualifiesColumns: qualifiesColumns) ?? text
    }
    return new
  }

  /// The attachment with the same meaning after columns were added or renamed; nil if there is none.
  func withLaterColumns(_ old: Attachment) -> Attachment? {
    [false, true].map { rewritten(old, qualifiesColumns: $0) }.first { keepsMeaning(old, as: $0) }
  }

  /// Whether the new conditions read the same columns as the old ones.
  func keepsMeaning(_ old: Attachment, as new: Attachment) -> Bool {
    zip(references(of: old, before), references(of: new, after)).allSatisfy { former, present in
      // A condition that could not be resolved before must not block the change that repairs it.
      former.map { present?.hasColumns(of: $0) == true } ?? true
    }
  }

  func refusal(_ attachment: Attachment) -> SQLError {
    let table = before.image.relation(attachment.parentID)?.name ?? ""
    return SQLError(
      .dependentObjectsStillExist,
      "this change would alter the meaning of \(attachment.kind) \(attachment.name) on table \(table)",
      hint: "Drop the \(attachment.kind), and create it again afterwards.")
  }

  private func references(of attachment: Attachment, _ planner: Planner) -> [StoredReferences?] {
    let table = planner.image.asTable(attachment.parentID)
    return attachment.conditions.map { text in
      table.flatMap { planner.references(of: text, on: $0, rows: attachment.rowNames(of: $0)) }
    }
  }
}

extension Attachment {
  /// The stored expressions of a policy, a trigger, a statistics object or a publication's table. Their number cannot be changed.
  var conditions: [String] {
    get {
      statisticsObject?.expressions
        ?? [policy?.condition, policy?.check, (trigger ?? rule)?.condition, membership?.filter].compactMap(\.self)
        .filter {
          !$0.isEmpty
        }
    }
    set {
      var rest = newValue[...]
      func renew(_ text: inout String) { if !text.isEmpty { text = rest.removeFirst() } }
      switch content {
      case .policy(var policy):
        renew(&policy.condition)
        renew(&policy.check)
        content = .policy(policy)
      case .trigger(var trigger):
        renew(&trigger.condition)
        content = .trigger(trigger)
      case .membership(var membership):
        renew(&membership.filter)
        content = .membership(membership)
      case .statisticsObject(var object):
        object.expressions = newValue
        statisticsObject = object
      case .publication, .property, .option: break
      }
    }
  }

  /// The names by which its conditions know rows of its table.
  func rowNames(of table: TableDefinition) -> [String] {
    if case .trigger(let trigger) = content { trigger.kind.rowNames } else { [table.name] }
  }
}

extension Trigger.Kind {
  /// The rows that WHEN may read.
  var rowNames: [String] {
    contains(.row) ? (contains(.insert) ? [] : ["old"]) + (contains(.delete) ? [] : ["new"]) : []
  }
}
