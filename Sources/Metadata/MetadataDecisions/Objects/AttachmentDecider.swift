import Metadata
import SQLTypes

/// Triggers, policies, publications, properties and options.
struct AttachmentDecider {
  let decision: Decision

  init(_ decision: Decision) { self.decision = decision }

  private var level: UInt32 { decision.image.featureLevel }

  func decide(_ change: AttachmentChange) throws(Rejection) {
    switch change {
    case .set(let attachment): try attach(attachment)
    case .drop, .dropped:
      if let known = decision.image.attachments[change.parentID]?.first(where: { $0.id == change.id }) {
        decision.emit(known.removal(at: level))
      }
    }
  }

  private func attach(_ draft: Attachment) throws(Rejection) {
    var attachment = draft.written(at: level)
    for event in decision.events where draft.parentID.rawValue == 0 {
      if case .viewCreated(let view) = event { attachment.parentID = view.id }
      if case .roleCreated(let role) = event { attachment.parentID = role.id }
      if case .databaseCreated(let database) = event { attachment.parentID = database.id }
    }
    if draft.property == .unlogged, draft.parentID.rawValue == 0 {
      for case .tableCreated(let table) in decision.events.reversed() { attachment.parentID = table.id }
    }
    if draft.membership != nil { attachment.dependencies = [try publication(of: draft)] }
    let siblings = decision.image.attachments[attachment.parentID] ?? []
    guard ([attachment.parentID] + draft.dependencies).allSatisfy(decision.image.exists),
      draft.id.rawValue == 0 || siblings.contains(where: { $0.id == draft.id })
    else {
      throw Rejection(.undefinedObject, "an object that \(draft.kind) \"\(draft.name)\" needs does not exist any more")
    }
    guard ((draft.option ?? draft.property?.optionText)?.utf8.count ?? 0) + draft.name.utf8.count <= 8192,
      siblings.count < 1000
    else {
      throw Rejection(
        .programLimitExceeded,
        "an object has at most 1000 triggers, policies and options, and an option at most 8192 bytes")
    }
    if let object = draft.statisticsObject {
      attachment.name = try name(of: draft, object)
    } else if let known = decision.image.attachment(draft.kind, named: draft.name, of: attachment.parentID),
      known.id != draft.id
    {
      guard !draft.isObject else {
        throw Rejection(
          .duplicateObject,
          "\(draft.kind) \"\(draft.name)\" for relation \"\(decision.image.relation(draft.parentID)?.name ?? "")\" already exists"
        )
      }
      attachment.id = known.id
    }
    if attachment.id.rawValue == 0 { attachment.id = decision.nextID }
    if siblings.first(where: { $0.id == attachment.id })?.written(at: level) != attachment {
      decision.emit(.attachment(.set(attachment)))
    }
  }

  /// A name that is free in the schema. A copy by CREATE TABLE … LIKE comes without one.
  private func name(of draft: Attachment, _ object: StatisticsObject) throws(Rejection) -> String {
    let taken = decision.image.statisticsObjects(in: object.schemaID).filter { $0.id != draft.id }.map(\.name)
    guard !taken.contains(draft.name) else {
      throw Rejection(.duplicateObject, "statistics object \"\(draft.name)\" already exists")
    }
    guard draft.name.isEmpty else { return draft.name }
    let keys = (object.columns + object.expressions.map { _ in "expr" }).joined(separator: "_")
    return GeneratedName.firstFree(decision.image.tables[draft.parentID]?.name ?? "", keys, "stat") {
      taken.contains($0)
    }
  }

  /// It may have been created by the same request.
  private func publication(of member: Attachment) throws(Rejection) -> ObjectID {
    let schema = decision.image.schemas[decision.image.tables[member.parentID]?.schemaID ?? member.parentID]
    guard let found = Publications(of: schema?.databaseID ?? WellKnown.firstDatabase, decision.image)[member.name]
    else {
      throw Rejection(.undefinedObject, "publication \"\(member.name)\" does not exist")
    }
    return found.id
  }

  /// Refuses a change of a table after which a trigger or policy lacks a column.
  func checkAttachments(of table: TableDefinition, in image: Image) throws(Rejection) {
    // A later event of the request may have renamed the column, together with the attachment's reference.
    let table = image.tables[table.id] ?? table
    for attachment in image.attachments[table.id] ?? [] {
      guard let column = attachment.columns.first(where: { table.columnNumber($0) == nil })
      else { continue }
      throw Rejection(
        .dependentObjectsStillExist,
        "cannot drop or rename column \(quotedIdentifier(column)) because \(decision.description(attachment)) depends on it",
        hint: attachment.membership != nil
          ? "Drop the table from the publication, and add it again afterwards."
          : "Drop the \(attachment.kind), and create it again afterwards.")
    }
  }

  /// Drops the functions, triggers and policies that need one of these objects, and the views that call one.
  func dropRoutines(needing ids: Set<ObjectID>, _ subject: String, _ isCascade: Bool, pending: Set<ObjectID> = [])
    throws(Rejection)
  {
    let functions = decision.image.functions.values.filter {
      !ids.isDisjoint(with: $0.typeObjects) || !pending.contains($0.id) && !ids.isDisjoint(with: $0.bodyObjects)
    }.sorted {
      $0.id < $1.id
    }
    let attachments = decision.image.attachments {
      !ids.contains($0.parentID) && !ids.isDisjoint(with: $0.dependencies)
    }
    let called = ids.filter { decision.image.functions[$0] != nil }
    let readers =
      called.isEmpty
      ? []
      : decision.image.views.values.map { ($0.id, $0.dependencies) }
        + decision.image.materializedViews.values.map { ($0.tableID, $0.dependencies) }
    let views = readers.filter { !called.isDisjoint(with: $0.1) }.map(\.0).sorted()
    let names =
      functions.map(decision.description) + attachments.filter(\.isObject).map(decision.description)
      + views.compactMap(decision.image.relation).map(decision.description)
    guard isCascade || names.isEmpty else {
      throw Rejection(
        .dependentObjectsStillExist, "cannot drop \(subject) because other objects depend on it",
        detail: names.map { "\($0) depends on \(subject)" }.joined(separator: "\n"), hint: Decision.cascadeHint)
    }
    for attachment in attachments { decision.emit(attachment.removal(at: level)) }
    if !views.isEmpty { try DropDecider(decision).drop(views, true) }
    try FunctionDecider(decision).dropFunctions(functions.map(\.id), true, pending: pending)
  }
}
