import Metadata

/// The texts of events about the objects of SQL, made of the fields of their descriptions.
struct CatalogEventText {
  private typealias Field = ObjectDescription.Field

  /// In characters. The index of the history keeps all changes in memory, and the events have the whole values.
  private static let longestChange = 100

  private let describer: Describer
  private var names: ObjectNames { describer.names }

  init(_ names: ObjectNames) {
    var names = names
    names.isImageExact = false
    describer = Describer(names: names)
  }

  /// Empty for an event of another family.
  func text(_ event: Event) -> String {
    switch event {
    case .databaseCreated, .databaseAltered, .schemaCreated, .schemaAltered, .roleCreated, .roleAltered, .tableCreated,
      .tableAltered,
      .indexCreated, .indexAltered, .sequenceCreated, .sequenceAltered, .viewCreated, .viewReplaced,
      .function(.created), .function(.replaced),
      .type(.created), .type(.altered), .type(.extensionCreated):
      return event.catalogObject.map { "\(names.name(of: $0)) (\($0.id))" + summary($0) } ?? ""
    case .databaseDropped(let id), .schemaDropped(let id), .roleDropped(let id), .tableDropped(let id),
      .indexDropped(let id), .sequenceDropped(let id), .viewDropped(let id), .function(.dropped(let id)),
      .type(.dropped(let id)), .type(.extensionDropped(let id)):
      return names[id]
    case .attachment(let change): return text(change)
    case .commentChanged(let comment):
      let field = describer.fields(of: .comment(comment), on: comment.objectID)[0]
      return names[comment.objectID] + (comment.subject == .object ? "" : ", \(field.name)") + ": \(field.value)"
    case .tableOptionsChanged(let id, let options):
      let all = options.sorted { $0.key < $1.key }.map { "\($0.key) = \($0.value)" }
      return "\(names[id]): \(all.isEmpty ? "(none)" : all.joined(separator: ", "))"
    case .columnDefaultChanged(let id, let column, let expression):
      return "column \(column) of \(names[id]): \(expression ?? "(none)")"
    case .sequenceReserved(let id, let first, let last, let count):
      return "\(names[id]) \(first)…\(last), \(count) values"
    case .sequenceValueSet(let id, let last, let resumesAt):
      return "\(names[id]) " + (last.map { "after \($0)" } ?? "to \(resumesAt)")
    case .privilege(.changed(let grant)):
      let title = grant.title({ names[$0] }, columnName: { names.column(attribute: $0, of: grant.objectID) })
      return "\(title) on \(names[grant.objectID]): \(describer.text(of: grant))"
    case .privilege(.roleGranted(let membership)):
      return "\(names[membership.roleID]) to \(names[membership.memberID])"
        + (membership.isAdmin ? ", with admin option" : "")
    case .privilege(.roleRevoked(let role, let member)): return "\(names[role]) from \(names[member])"
    case .materializedView(.created(let view)): return "\(names[view.tableID]) as \(view.query)"
    case .materializedView(.refreshed(let id, let isPopulated, let index)):
      return isPopulated ? "\(names[id]) as of index \(index)" : "\(names[id]), without rows"
    // `EventText` words these.
    case .clusterCreated, .featureLevelRaised, .clusterRestored, .settingChanged, .nodeRegistered, .nodeAddressChanged,
      .nodeRemoved,
      .shardCreated, .replicaAdded, .replicaRemoved, .tabletCreated, .tabletDropped, .tabletCleared, .noteRecorded,
      .mirrorChanged, .transaction, .manager,
      .migration, .schemaChange, .shard, .node, .stream:
      return ""
    }
  }

  private func text(_ change: AttachmentChange) -> String {
    let parent = names[change.parentID]
    switch change {
    case .set(let attachment):
      let rest = CatalogObject(attachment).map(summary) ?? " " + (field(attachment)?.value ?? "")
      return "\(parent): \(title(attachment)) (\(change.id))" + rest
    case .dropped(let attachment): return "\(parent): \(title(attachment)) (\(change.id)) removed"
    case .drop: return "\(parent): \(names[change.id]) removed"
    }
  }

  /// `trigger tidy`, `row security`.
  func title(_ attachment: Attachment) -> String { field(attachment)?.name ?? "\(attachment.kind) \(attachment.name)" }

  private func field(_ attachment: Attachment) -> Field? {
    ObjectFact(attachment).flatMap { describer.fields(of: $0, on: attachment.parentID).first }
  }

  /// What follows the object's name: its main fields as a phrase, then all others.
  private func summary(_ object: CatalogObject) -> String {
    var rest = fields(of: object).filter { !["database", "schema", "name", "owner", "table"].contains($0.name) }
    func take(_ name: String) -> String { rest.firstIndex { $0.name == name }.map { rest.remove(at: $0).value } ?? "" }
    let phrase: String
    switch object {
    case .role: return rest.compactMap(Self.roleAttribute).map { " " + $0 }.joined()
    case .table(let table):
      phrase = ": " + table.columns.indices.map { take("column \($0 + 1)") }.joined(separator: ", ")
    case .index(let index): phrase = " on \(names[index.tableID]): \(take("kind")) of \(take("columns"))"
    case .sequence: phrase = " \(take("type")) from \(take("start")) by \(take("increment"))"
    case .view: phrase = " as \(take("query"))"
    case .function:
      phrase = " returns \(take("returns set") == "true" ? "setof " : "")\(take("result")) as \(take("body"))"
    case .type(let type): phrase = (type.kindName == "domain" ? " of " : ": ") + rest.removeFirst().value
    case .database, .schema, .extension, .trigger, .policy, .publication, .statistics: phrase = ""
    }
    return phrase + rest.filter { !$0.value.isEmpty }.map { "; \($0.name): \($0.value)" }.joined()
  }

  /// Reservations change a sequence without a new definition, so `ObjectNames` does not know the last one.
  private func fields(of object: CatalogObject) -> [Field] {
    describer.fields(of: object).filter { $0.name != "last reserved" }
  }

  /// A role's field as a word of CREATE ROLE; nil if it has the default value.
  private static func roleAttribute(_ field: Field) -> String? {
    guard !["name", "password"].contains(field.name), !["false", "-1"].contains(field.value) else { return nil }
    guard field.value == "true" else { return "\(field.name) \(field.value)" }
    return ["create role": "createrole", "create database": "createdb"][field.name] ?? field.name
  }

  /// The differences between two definitions of an object; empty if there are none.
  func changes(from former: CatalogObject, to object: CatalogObject) -> String {
    func phrases(_ object: CatalogObject) -> [String] {
      let all = fields(of: object).filter { $0.name != "name" && !$0.value.isEmpty }
      guard object.kind != .role else { return all.compactMap(Self.roleAttribute) }
      // Without positions, which shift when a column is dropped.
      return all.map { "\($0.name.hasPrefix("column ") ? "column" : $0.name) \($0.value)" }
    }
    func shortened(_ phrase: String) -> String {
      phrase.count > Self.longestChange ? phrase.prefix(Self.longestChange) + "…" : phrase
    }
    var changes = former.name == object.name ? [] : ["renamed from \(former.name)"]
    if case (.role(let old), .role(let new)) = (former, object), old.verifier != new.verifier,
      !(new.verifier.map { SealedText.isSealed($0) && SealedText.isExposed($0) } ?? false)
    {
      changes.append(new.verifier == nil ? "password removed" : "new password")
    }
    let (before, after) = (phrases(former), phrases(object))
    let kept = Set(before).intersection(after)
    changes += before.filter { !kept.contains($0) }.map { "no longer " + shortened($0) }
    changes += after.filter { !kept.contains($0) }.map { "now " + shortened($0) }
    return changes.joined(separator: ", ")
  }
}

extension Event {
  /// The whole definition that the event records.
  var catalogObject: CatalogObject? {
    switch self {
    case .databaseCreated(let database), .databaseAltered(let database): .database(database)
    case .schemaCreated(let schema), .schemaAltered(let schema): .schema(schema)
    case .roleCreated(let role), .roleAltered(let role): .role(role)
    case .tableCreated(let table), .tableAltered(let table, _): .table(table)
    case .indexCreated(let index), .indexAltered(let index): .index(index)
    case .sequenceCreated(let sequence), .sequenceAltered(let sequence): .sequence(sequence)
    case .viewCreated(let view), .viewReplaced(let view): .view(view)
    case .function(.created(let function)), .function(.replaced(let function)): .function(function)
    case .type(.created(let type)), .type(.altered(let type)): .type(type)
    case .type(.extensionCreated(let installed)): .extension(installed)
    case .attachment(.set(let attachment)): CatalogObject(attachment)
    default: nil
    }
  }
}
