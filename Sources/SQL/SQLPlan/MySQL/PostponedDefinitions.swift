import Metadata
import MySQLValues
import SQLTypes

// MySQL lets a foreign key or view name a missing table, and dumps rely on that. The catalog refers to tables by id. So until
// the table exists, it keeps such a definition in attached options, which SQL cannot set.

/// A foreign key whose referenced table is missing. It is attached to its own table.
package struct PostponedForeignKey: Sendable {
  fileprivate static let prefix = "mysql foreign key "
  /// Stored by position.
  private static let actions: [ForeignKeyDefinition.Action] = [.noAction, .restrict, .cascade, .setNull, .setDefault]

  package let tableID: ObjectID
  package let draft: ForeignKeyDraft
  package let parent: (schema: String, name: String)
  /// The role that needs the REFERENCES privilege on the new table; nil if the key has existed before.
  package let declarerID: ObjectID?

  package var name: String { draft.name ?? "" }

  package init(of tableID: ObjectID, _ draft: ForeignKeyDraft, parent: (String, String), declarerID: ObjectID?) {
    (self.tableID, self.draft, self.parent, self.declarerID) = (tableID, draft, parent, declarerID)
  }

  package init?(_ attachment: Attachment) {
    guard let text = attachment.option, attachment.name.hasPrefix(Self.prefix), case let fields = fields(of: text),
      fields.count >= 5
    else { return nil }
    var options = ForeignKeyOptions()
    for (place, action) in Self.actions.enumerated() {
      if Int(fields[3]) == place { options.onDelete = action }
      if Int(fields[4]) == place { options.onUpdate = action }
    }
    let draft = ForeignKeyDraft(
      name: String(attachment.name.dropFirst(Self.prefix.count)), columns: attachment.columns, referencedTableID: nil,
      referencedColumns: Array(fields[5...]), options: options)
    self.init(of: attachment.parentID, draft, parent: (fields[0], fields[1]), declarerID: objectID(fields[2]))
  }

  /// Those of a table, and of the partitioned tables above it.
  package static func all(of table: ObjectID, _ image: Image) -> [PostponedForeignKey] {
    guard !image.attachments.isEmpty else { return [] }
    let inherited = image.tables[table]?.partition.map { all(of: $0.parentID, image) } ?? []
    return (image.attachments[table]?.compactMap(Self.init) ?? []) + inherited
  }

  /// The numbers of its columns, from 1.
  package func columns(in table: TableDefinition) -> [Int] { draft.columns.compactMap { table.columnNumber($0) } }

  package var creation: Command {
    let actions = [draft.options.onDelete, draft.options.onUpdate].map { "\(Self.actions.firstIndex(of: $0) ?? 0)" }
    let fields: [String] = [parent.schema, parent.name, field(declarerID)] + actions + draft.referencedColumns
    var attachment = Attachment(of: tableID, name: Self.prefix + name, .option(ArrayText.text(fields)))
    attachment.columns = draft.columns
    return .attachment(.set(attachment))
  }

  package func removal(in image: Image) -> [Command] {
    image.properties(of: tableID).setting(option: Self.prefix + name, to: nil)
  }
}

/// A view that reads a missing table or column. It is attached to its schema, in numbered parts that each fit into an option.
package struct PostponedView {
  fileprivate static let prefix = "mysql view "
  private static let scalarsPerPart = 2000
  private static func option(_ name: String, part: Int) -> String { "\(prefix)\(part) \(name)" }

  /// Without the types of its columns and its dependencies, which follow from the new table.
  package let definition: ViewDefinition
  package let grants: [PrivilegeGrant]
  package let securityInvoker: String?
  package let checkOption: String?
  /// The names of the query's results, and the same query with the columns that `*` stood for.
  private let resultNames: [String]
  private let expandedQuery: String

  /// - Parameter planner: with the last image in which the query could be read.
  package init(_ view: ViewDefinition, _ planner: Planner) {
    let image = planner.image
    var columns: [ObjectID: [(old: String, new: String)]] = [:]
    for table in view.dependencies.compactMap({ image.asTable($0) }) {
      columns[table.id] = MySQLTable(table, image).visibleColumns.map {
        (table.columns[$0].name, table.columns[$0].name)
      }
    }
    resultNames = planner.columns(ofQuery: view.query)?.map(\.name) ?? []
    expandedQuery = (try? planner.query(of: view, writtenFor: image, columns: columns)) ?? view.query
    (definition, grants) = (view, image.grants[view.id] ?? [])
    securityInvoker = image.properties(of: view.id).option("security_invoker")
    checkOption = image.properties(of: view.id).option("check_option")
  }

  package init?(named name: String, in schemaID: ObjectID, _ image: Image) {
    let all = fields(of: Self.parts(of: name, image.properties(of: schemaID)).joined())
    guard all.count >= 8, let id = objectID(all[0]), let owner = objectID(all[1]) else { return nil }
    definition = ViewDefinition(
      id: id, schemaID: schemaID, name: name, ownerID: owner, query: all[2],
      columns: fields(of: all[3]).map { .init(name: $0, type: .unknown) }, dependencies: [])
    (securityInvoker, checkOption) = (all[4].isEmpty ? nil : all[4], all[5].isEmpty ? nil : all[5])
    (resultNames, expandedQuery) = (fields(of: all[6]), all[7])
    grants = all[8...].map(fields).filter { $0.count == 4 }.map { grant in
      let privileges = Privileges(rawValue: UInt32(grant[1]) ?? 0)
      let grantOptions = Privileges(rawValue: UInt32(grant[2]) ?? 0)
      let scope: PrivilegeScope = Int(grant[3]).map { .column(attribute: $0) } ?? .object
      return PrivilegeGrant(
        objectID: id, grantee: objectID(grant[0]), privileges: privileges, grantOptions: grantOptions, scope: scope)
    }
  }

  /// nil unless the attachment is a view's first part.
  package init?(_ attachment: Attachment, _ image: Image) {
    let prefix = Self.option("", part: 0)
    guard attachment.option != nil, attachment.name.hasPrefix(prefix) else { return nil }
    self.init(named: String(attachment.name.dropFirst(prefix.count)), in: attachment.parentID, image)
  }

  package static func all(in schemaID: ObjectID, _ image: Image) -> [PostponedView] {
    (image.attachments[schemaID] ?? []).compactMap { PostponedView($0, image) }
  }

  /// Whether the role could read the view, and so may see its name and its query.
  package func isShown(to role: ObjectID, _ image: Image) -> Bool {
    image.isMember(role, of: definition.ownerID)
      || image.privileges(of: role, on: definition.schemaID, scope: .contents).contains(.select)
      || grants.contains { grant in
        grant.scope == .object && grant.privileges.contains(.select)
          && grant.grantee.map { image.isMember(role, of: $0) } != false
      }
  }

  package var security: String { securityInvoker == "true" ? "INVOKER" : "DEFINER" }

  /// The error of a statement that uses the view.
  package func failure(_ image: Image) -> SQLError {
    let name = "\(image.schemas[definition.schemaID]?.name ?? "").\(definition.name)"
    return SQLError(
      mysql: 1356, "View '\(name)' references invalid table(s) or column(s). Create them, or drop the view")
  }

  private static func parts(of name: String, _ properties: ObjectProperties) -> [String] {
    var parts: [String] = []
    while let part = properties.option(option(name, part: parts.count)) { parts.append(part) }
    return parts
  }

  /// The view over the relations that have its names now. Its columns keep their meaning if those have other columns.
  package func rebound(by planner: Planner) -> ViewDefinition {
    var view = definition
    if planner.columns(ofQuery: view.query)?.map(\.name) != resultNames { view.query = expandedQuery }
    return view
  }

  package func creation(in image: Image) -> [Command] {
    var all: [String] = [
      field(definition.id), field(definition.ownerID), definition.query, ArrayText.text(definition.columns.map(\.name)),
      securityInvoker ?? "", checkOption ?? "", ArrayText.text(resultNames), expandedQuery,
    ]
    for grant in grants {
      let column = if case .column(let attribute) = grant.scope { "\(attribute)" } else { "" }
      all.append(
        ArrayText.text([field(grant.grantee), "\(grant.privileges.rawValue)", "\(grant.grantOptions.rawValue)", column])
      )
    }
    let scalars = Array(ArrayText.text(all).unicodeScalars)
    return removal(in: image)
      + stride(from: 0, to: scalars.count, by: Self.scalarsPerPart).enumerated().map { part, start -> Command in
        let text = String(String.UnicodeScalarView(scalars[start...].prefix(Self.scalarsPerPart)))
        let name = Self.option(definition.name, part: part)
        return .attachment(.set(Attachment(of: definition.schemaID, name: name, .option(text))))
      }
  }

  package func removal(in image: Image) -> [Command] {
    let properties = image.properties(of: definition.schemaID)
    return Self.parts(of: definition.name, properties).indices.flatMap {
      properties.setting(option: Self.option(definition.name, part: $0), to: nil)
    }
  }
}

extension Image {
  /// The options that hold postponed foreign keys and views, the oldest first.
  package var postponedDefinitions: [Attachment] {
    attachments.values.joined().filter {
      $0.name.hasPrefix(PostponedForeignKey.prefix) || $0.name.hasPrefix(PostponedView.prefix)
    }.sorted { $0.id < $1.id }
  }
}

private func fields(of text: String) -> [String] { (try? ArrayText.parse(text))?.texts.map { $0 ?? "" } ?? [] }
private func field(_ id: ObjectID?) -> String { id.map { "\($0.rawValue)" } ?? "" }
private func objectID(_ field: String) -> ObjectID? { UInt32(field).map { ObjectID(rawValue: $0) } }
