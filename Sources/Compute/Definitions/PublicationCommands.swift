import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import Settings

/// Statements about publications.
@LoopActor
struct PublicationCommands {
  let session: ComputeSession
  /// Of the statement.
  let text: String

  private var publications: Publications { Publications(of: session.databaseID, session.image) }

  func run(_ statement: PublicationStatement) async throws(SQLError) {
    try session.requireLevel(FeatureLevel.streams, for: statement.commandName)
    var commands: [Command] = []
    for name in statement.names {
      if case .create(let hasAllTables, let members, let options) = statement.action {
        commands += try create(name, hasAllTables: hasAllTables, members, options)
      } else if let publication = publications[name] {
        try session.catalog.checkOwner(publication.dependencies[0], "publication", name)
        commands += try change(publication, statement.action)
      } else if case .drop(ifExists: true) = statement.action {
        session.report(.notice("publication \"\(name)\" does not exist, skipping"))
      } else {
        throw SQLError(.undefinedObject, "publication \"\(name)\" does not exist")
      }
    }
    if !commands.isEmpty { try await session.append(commands) }
  }

  private func create(
    _ name: String, hasAllTables: Bool, _ members: [PublicationStatement.Member], _ options: [DefinitionOption]
  ) throws(SQLError) -> [Command] {
    try session.catalog.check(.create, on: session.databaseID)
    try checkIsFree(name)
    if hasAllTables { try checkSuperuser("create FOR ALL TABLES publication") }
    var publication = try applying(options, to: Publication())
    publication.hasAllTables = hasAllTables
    var attachment = Attachment(of: session.databaseID, name: name, .publication(publication))
    attachment.dependencies = [session.roleID]
    let added = try attachments(members, of: attachment)
    try checkColumnLists(adding: added)
    return ([attachment] + added).map(Self.set)
  }

  private func change(_ old: Attachment, _ action: PublicationStatement.Action) throws(SQLError) -> [Command] {
    let present = publications.members(of: old)
    var new = old
    switch action {
    case .create: return []
    case .drop: return (present + [old]).map(Self.drop)
    case .comment(let text): return [.setComment(Comment(objectID: old.id, subject: .object, text: text))]
    case .setOptions(let options):
      new.content = .publication(try applying(options, to: old.publication ?? Publication()))
    case .setOwner(let name):
      new.dependencies = [try RoleCommands(session: session).grantee(name).id]
      if !session.image.acts(session.roleID, as: new.dependencies[0]) {
        try checkSuperuser("give a publication to \(name)")
      }
    case .rename(let name):
      try checkIsFree(name)
      return ([old] + present).map { attachment in
        var renamed = attachment
        renamed.name = name
        return Self.set(renamed)
      }
    case .set(let members):
      let added = try attachments(members, of: old)
      try checkColumnLists(adding: added)
      return present.map(Self.drop) + added.map(Self.set)
    case .add(let members):
      let added = try attachments(members, of: old)
      try checkColumnLists(adding: added, to: present)
      if let known = present.first(where: { member in added.contains { $0.parentID == member.parentID } }) {
        throw SQLError(.duplicateObject, "\(name(of: known)) is already member of publication \"\(old.name)\"")
      }
      return added.map(Self.set)
    case .remove(let members):
      return try attachments(members, of: old).map { (member) throws(SQLError) in
        if let known = present.first(where: { $0.parentID == member.parentID }) { return Self.drop(known) }
        throw SQLError(.undefinedObject, "\(name(of: member)) is not part of the publication")
      }
    }
    return [Self.set(new)]
  }

  private static func set(_ attachment: Attachment) -> Command { .attachment(.set(attachment)) }
  private static func drop(_ attachment: Attachment) -> Command {
    .attachment(.drop(attachment.id, parentID: attachment.parentID))
  }

  private func name(of member: Attachment) -> String {
    session.image.tables[member.parentID].map { "relation \"\($0.name)\"" }
      ?? "schema \"\(session.image.schemas[member.parentID]?.name ?? "")\""
  }

  private func checkIsFree(_ name: String) throws(SQLError) {
    if publications[name] != nil { throw SQLError(.duplicateObject, "publication \"\(name)\" already exists") }
  }

  private func checkSuperuser(_ purpose: String) throws(SQLError) {
    if !session.isSuperuser { throw SQLError(.insufficientPrivilege, "must be superuser to \(purpose)") }
  }

  private func applying(_ options: [DefinitionOption], to old: Publication) throws(SQLError) -> Publication {
    var publication = old
    for option in options {
      switch option.name {
      case "publish":
        let words = option.text.lowercased().split { $0 == "," || $0 == " " }.map(String.init)
        if let unknown = words.first(where: { Publication.Action(rawValue: $0) == nil }) {
          throw SQLError(.syntaxError, "unrecognized value for publication option \"publish\": \"\(unknown)\"")
        }
        publication.actions = Set(words.compactMap(Publication.Action.init))
      case "publish_via_partition_root":
        guard let flag = option.value == .none ? true : SettingDefinition.boolean(option.text) else {
          throw SQLError(.syntaxError, "\(option.name) requires a Boolean value")
        }
        publication.usesPartitionRoot = flag
      default: throw SQLError(.syntaxError, "unrecognized publication parameter: \"\(option.name)\"")
      }
    }
    return publication
  }

  // MARK: Tables and schemas

  /// A schema publishes all columns of its tables, so a publication cannot have both schemas and column lists.
  private func checkColumnLists(adding added: [Attachment], to present: [Attachment] = []) throws(SQLError) {
    let isSchema = { (member: Attachment) in session.image.schemas[member.parentID] != nil }
    let tables = added.contains(where: isSchema) ? added + present : present.contains(where: isSchema) ? added : []
    guard let listed = tables.first(where: { $0.membership?.attributes.isEmpty == false }) else { return }
    throw SQLError(
      .invalidParameterValue, "cannot use column list for \(name(of: listed)) in publication \"\(listed.name)\"",
      detail: "A publication with TABLES IN SCHEMA cannot have column lists.")
  }

  private func attachments(_ members: [PublicationStatement.Member], of publication: Attachment) throws(SQLError)
    -> [Attachment]
  {
    guard members.isEmpty || publication.publication?.hasAllTables != true else {
      throw SQLError(.objectNotInPrerequisiteState, "publication \"\(publication.name)\" is defined as FOR ALL TABLES")
    }
    var all: [Attachment] = []
    for member in members {
      for attachment in try attachments(member, of: publication) {
        guard let known = all.first(where: { $0.parentID == attachment.parentID }) else {
          all.append(attachment)
          continue
        }
        guard known.content == attachment.content else {
          throw SQLError(.duplicateObject, "conflicting column lists or WHERE clauses for \(name(of: known))")
        }
      }
    }
    return all
  }

  private func attachments(_ member: PublicationStatement.Member, of publication: Attachment) throws(SQLError)
    -> [Attachment]
  {
    switch member {
    case .schema(let name):
      try checkSuperuser("publish the tables of a schema")
      let schema = try session.catalog.creationSchema(RelationName(schema: name, name: ""))
      return [Attachment(of: schema.id, name: publication.name, .membership(.init()))]
    case .table(let name, let columns, let filter, let filterText):
      let table = try session.catalog.table(name, text: text)
      let heirs = name.includesDescendants ? session.image.inheritance.descendants(of: table.id) : []
      return try ([table] + heirs).map { (table) throws(SQLError) in
        try attachment(table, columns: columns, filter: filter, filterText, of: publication)
      }
    }
  }

  private func attachment(
    _ table: TableDefinition, columns: [String], filter: Expression?, _ filterText: String, of publication: Attachment
  ) throws(SQLError) -> Attachment {
    try session.catalog.checkOwner(of: .table(table))
    guard publications.canPublish(table) else {
      throw SQLError(
        .invalidParameterValue, "cannot add relation \"\(table.name)\" to publication",
        detail: "Temporary tables, unlogged tables and materialized views cannot be published.")
    }
    guard
      table.partitioning == nil || publication.publication?.usesPartitionRoot == true
        || columns.isEmpty && filter == nil
    else {
      throw SQLError(
        .invalidParameterValue, "cannot use a column list or WHERE clause for relation \"\(table.name)\"",
        detail: "For a partitioned table they need publish_via_partition_root.")
    }
    let attributes = try columns.map { (name) throws(SQLError) in
      guard let number = table.columnNumber(name) else {
        throw SQLError.missingColumn(name, of: table.name)
      }
      guard !table.columns[number - 1].isGenerated else {
        throw SQLError(.invalidColumnReference, "cannot use generated column \"\(name)\" in publication column list")
      }
      return table.attributeNumber(ofColumn: number)
    }
    let planner = session.state.alterationPlanner(session.image)
    let condition = try planner.condition(filterText, on: table, rows: [table.name])
    if let filter { try checkIsImmutable(filter, on: table, callsOthers: !condition.dependencies.isEmpty) }
    var attachment = Attachment(
      of: table.id, name: publication.name,
      .membership(.init(attributes: Set(attributes).sorted(), filter: condition.text)))
    attachment.columns = columns + condition.columns
    return attachment
  }

  /// Each reader of a stream must find the same rows.
  private func checkIsImmutable(_ filter: Expression, on table: TableDefinition, callsOthers: Bool) throws(SQLError) {
    let planner = session.state.alterationPlanner(session.image)
    guard callsOthers || (try? planner.indexExpression(filter, .condition, of: table, text: text)) == nil else {
      return
    }
    throw SQLError(
      .featureNotSupported, "invalid publication WHERE expression",
      detail: "Only columns, constants, and immutable built-in functions and operators are allowed.")
  }
}
