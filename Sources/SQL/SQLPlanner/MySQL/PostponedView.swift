import Metadata
import MySQLValues
import SQLTypes

/// A view that reads a missing table or column. It is attached to its schema, in numbered parts that each fit into an option.
package struct PostponedView {
  static let prefix = "mysql view "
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
    let all = OptionFields.parse(Self.parts(of: name, image.properties(of: schemaID)).joined())
    guard all.count >= 8, let id = OptionFields.objectID(all[0]), let owner = OptionFields.objectID(all[1]) else {
      return nil
    }
    definition = ViewDefinition(
      id: id, schemaID: schemaID, name: name, ownerID: owner, query: all[2],
      columns: OptionFields.parse(all[3]).map { .init(name: $0, type: .unknown) }, dependencies: [])
    (securityInvoker, checkOption) = (all[4].isEmpty ? nil : all[4], all[5].isEmpty ? nil : all[5])
    (resultNames, expandedQuery) = (OptionFields.parse(all[6]), all[7])
    grants = all[8...].map(OptionFields.parse).filter { $0.count == 4 }.map { grant in
      let privileges = Privileges(rawValue: UInt32(grant[1]) ?? 0)
      let grantOptions = Privileges(rawValue: UInt32(grant[2]) ?? 0)
      let scope: PrivilegeScope = Int(grant[3]).map { .column(attribute: $0) } ?? .object
      return PrivilegeGrant(
        objectID: id, grantee: OptionFields.objectID(grant[0]), privileges: privileges, grantOptions: grantOptions,
        scope: scope)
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
      OptionFields.text(definition.id), OptionFields.text(definition.ownerID), definition.query,
      ArrayText.text(definition.columns.map(\.name)),
      securityInvoker ?? "", checkOption ?? "", ArrayText.text(resultNames), expandedQuery,
    ]
    for grant in grants {
      let column = if case .column(let attribute) = grant.scope { "\(attribute)" } else { "" }
      all.append(
        ArrayText.text([
          OptionFields.text(grant.grantee), "\(grant.privileges.rawValue)", "\(grant.grantOptions.rawValue)", column,
        ])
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
