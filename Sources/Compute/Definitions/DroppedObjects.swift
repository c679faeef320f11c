import CatalogWrites
import Metadata
import SQLPlanner
import SQLTypes

/// The objects that some commands would drop, and the remaining definitions that name them.
///
/// The log cannot find these dependencies, because they are only in stored SQL.
struct DroppedObjects {
  private let before: Planner
  private var after: Image
  private var ids: Set<ObjectID> = []
  private var words = NameWords.none

  /// nil if the commands drop nothing, or if the log is going to refuse them.
  init?(by commands: [Command], of principal: String, _ before: Planner) {
    var image = before.image
    // An open transaction may end before the log decides, so a conflict with it must not skip the check.
    for id in before.image.transactions.definitions.keys { image.transactions.definitions[id] = nil }
    guard case .success(let events) = image.decision(on: commands, by: principal),
      case let dropped = events.compactMap(\.droppedObject), !dropped.isEmpty
    else { return nil }
    (self.before, after) = (before, image)
    for event in events { after.apply(event, at: image.index + 1) }
    for id in dropped {
      // ALTER TABLE rebuilds some indexes under their names.
      if let old = image.relation(id), after.relation(named: old.name, in: old.schemaID) != nil { continue }
      guard let name = kindAndName(of: id)?.name else { continue }
      ids.insert(id)
      words.add(image.functions[id]?.kind == "cast" ? nil : name)
      if image.types[id] != nil { words.add("_" + name) }
    }
  }

  /// Throws 2BP01 if a remaining definition names one of them.
  func checkUnused() throws(SQLError) {
    if let (user, id) = firstExpression { throw refusal(id, user: "\(user.text) in \(user.owner)") }
    if let (user, id) = firstViewOrFunction { throw refusal(id, user: description(of: user)) }
  }

  var firstExpression: (user: ExpressionUser, needed: ObjectID)? {
    for user in ExpressionUser.all(in: after, naming: words) {
      if let id = user.references(before)?.namedObjects.intersection(ids).min() { return (user, id) }
    }
    for attachment in after.attachments(where: { $0.rule != nil }) {
      guard let rule = attachment.rule, let table = after.asTable(attachment.parentID),
        after.schemas[table.schemaID] != nil
      else { continue }
      for text in rule.arguments where words.occur(in: text) {
        let named = before.constants(inRuleStatement: text, on: table, rows: rule.kind.rowNames)
        guard let id = named.intersection(ids).min() else { continue }
        return (ExpressionUser(part: .attachment(attachment), table: table, text: text), id)
      }
    }
    return nil
  }

  var firstViewOrFunction: (user: ObjectID, needed: ObjectID)? {
    for view in after.viewsOfBothKinds where after.schemas[view.schemaID] != nil && words.occur(in: view.query) {
      if let id = before.references(of: view)?.namedObjects.intersection(ids).min() { return (view.id, id) }
    }
    let bound = after.functions.values.filter { $0.isBound && after.schemas[$0.schemaID] != nil }
    for function in bound.filter({ words.occur(in: $0.body) }).sorted(by: { $0.id < $1.id }) {
      if let id = (try? StoredBody(function, before))?.objects.intersection(ids).min() { return (function.id, id) }
    }
    return nil
  }

  private func kindAndName(of id: ObjectID) -> (kind: String, name: String)? {
    if let relation = before.image.relation(id) { return (relation.kindWords, relation.name) }
    if let function = before.image.functions[id] { return (function.kind, function.shownName) }
    if let type = before.image.types[id] { return ("type", type.name) }
    return before.image.schemas[id].map { ("schema", $0.name) }
  }

  private func description(of id: ObjectID) -> String { kindAndName(of: id).map { "\($0) \($1)" } ?? "" }

  private func refusal(_ id: ObjectID, user: String) -> SQLError {
    SQLError(
      .dependentObjectsStillExist, "cannot drop \(description(of: id)) because other objects depend on it",
      detail: "\(user) depends on \(description(of: id))", hint: "Drop or change that definition first.")
  }
}

extension Event {
  fileprivate var droppedObject: ObjectID? {
    switch self {
    case .tableDropped(let id), .viewDropped(let id), .sequenceDropped(let id), .indexDropped(let id),
      .schemaDropped(let id), .function(.dropped(let id)), .type(.dropped(let id)):
      id
    default: nil
    }
  }
}
