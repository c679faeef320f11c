import Metadata
import SQLTypes

// The objects of SQL in the image's tree: the fields of their descriptions, and lists and folders to browse.
extension ImageTree {
  /// The fields that the tree has as flags, by their names there.
  private static let flags = [
    "superuser": "superuser", "login": "can_login", "create database": "can_create_database",
    "create role": "can_create_role", "returns set": "returns_set", "strict": "strict", "cycle": "cycle",
  ]
  private static let numbers: Set = ["connection limit", "start", "increment", "minimum", "maximum", "cache"]
  /// The fields that the path or the structure shows.
  private static let passedOver: Set = [
    "name", "schema", "password", "last reserved", "labels", "materialized view of",
  ]

  func byID(_ kind: ObjectKind) -> ImageNode { .folder { CatalogObject.all(kind, in: image).map(entry) } }

  /// Folders by schema, with their objects by name.
  func bySchema(_ kind: ObjectKind) -> ImageNode {
    .folder {
      let groups = Dictionary(grouping: CatalogObject.all(kind, in: image)) { $0.schemaID ?? $0.id }
      return groups.sorted { $0.key < $1.key }.map { schema, objects in
        ImageEntry(ObjectNames(image).name(schema), .folder { objects.map(entry).sorted { $0.name < $1.name } })
      }
    }
  }

  func entry(_ object: CatalogObject) -> ImageEntry {
    ImageEntry(ObjectNames(image).name(of: object), .folder { children(of: object) })
  }

  private func children(of object: CatalogObject) -> [ImageEntry] {
    let structure = structure(of: object) + attached(to: object.id)
    let taken = Self.passedOver.union(structure.map(\.name))
    let fields = Describer(image).describe(object).fields.filter {
      !taken.contains($0.name) && !$0.name.hasPrefix("privileges of ")
    }
    let head = [
      ImageEntry("id", .number(object.id.rawValue)), ImageEntry("version", .number(image.versions[object.id] ?? 0)),
    ]
    return head + fields.map(Self.entry(of:)) + structure
  }

  private static func entry(of field: ObjectDescription.Field) -> ImageEntry {
    if let name = flags[field.name] { return ImageEntry(name, .flag(field.value == "true")) }
    guard numbers.contains(field.name) else { return ImageEntry(field.name, .text(field.value)) }
    return ImageEntry(String(field.name.map { $0 == " " ? "_" : $0 }), .number(field.value))
  }

  private func attached(to id: ObjectID) -> [ImageEntry] {
    let entries = (image.attachments[id] ?? []).map {
      ImageEntry("\($0.kind) \($0.name)", .text($0.option ?? $0.property?.optionText ?? "\($0.id)"))
    }
    let grants = (image.grants[id] ?? []).map { grant in
      let lists = [
        ImageEntry("privileges", .list(grant.privileges.words)),
        ImageEntry("grant_options", .list(grant.grantOptions.words)),
      ]
      return ImageEntry(Describer(image).title(of: grant), .folder { lists })
    }
    return entries + folder("privileges", grants)
  }

  /// None if it would be empty.
  private func folder(_ name: String, _ entries: [ImageEntry]) -> [ImageEntry] {
    entries.isEmpty ? [] : [ImageEntry(name, .folder { entries })]
  }

  private func structure(of object: CatalogObject) -> [ImageEntry] {
    switch object {
    case .role(let role):
      [
        ImageEntry("has_password", .flag(role.verifier != nil)),
        ImageEntry("member_of", .list((image.memberships[role.id] ?? []).map { image.roleName($0.roleID) })),
      ]
    case .table(let table): structure(of: table)
    case .index(let index):
      [
        ImageEntry("unique", .flag(index.isUnique)), ImageEntry("primary_key", .flag(index.constraint == .primaryKey)),
        ImageEntry("columns", .list(index.parts.compactMap { image.tables[index.tableID]?.name(of: $0) })),
      ]
    case .sequence(let sequence): [ImageEntry("last_reserved", sequence.lastReserved.map { .number($0) } ?? .text(""))]
    case .view(let view):
      [
        ImageEntry("columns", .list(view.columns.map(\.name))),
        ImageEntry("reads", .list(view.dependencies.map(ObjectNames(image).name))),
      ]
    case .type(let type):
      switch type.kind {
      case .enumeration(let labels): [ImageEntry("values", .list(labels.map(\.name)))]
      case .domain(let domain): [ImageEntry("base", .text(image.described(domain.base).displayName))]
      case .multirange(let range): [ImageEntry("range", .text(range.displayName))]
      case .range(let subtype): [ImageEntry("subtype", .text(subtype.displayName))]
      case .composite(let attributes): [ImageEntry("attributes", .list(attributes.map(\.name)))]
      }
    case .database, .schema, .function, .extension, .trigger, .policy, .publication, .statistics: []
    }
  }

  private func structure(of table: TableDefinition) -> [ImageEntry] {
    var entries: [ImageEntry] = []
    if let view = image.materializedViews[table.id] {
      entries.append(ImageEntry("query", .text(view.query)))
      entries.append(ImageEntry("populated", .flag(view.isPopulated)))
      entries.append(ImageEntry("refreshed_index", .number(view.refreshedIndex)))
    }
    entries += folder("columns", table.columns.map { ImageEntry($0.name, $0.treeNode) })
    entries += folder("checks", table.checks.map { ImageEntry($0.name, .text($0.expression)) })
    entries += folder("indexes", image.indexes(of: table.id).map { entry(.index($0)) })
    if let partitioning = table.partitioning {
      entries.append(ImageEntry("partition_strategy", .text("\(partitioning.strategy)")))
      entries.append(ImageEntry("partition_columns", .list(table.partitionKey.map(\.text))))
      entries.append(ImageEntry("partitions", .list(image.partitions(of: table.id).map(\.name))))
    }
    if let parent = table.partition?.parentID {
      entries.append(ImageEntry("parent", .text(ObjectNames(image).name(parent))))
    }
    if let tablet = image.tablet(of: table.id) { entries.append(ImageEntry("tablet", treeNode(tablet))) }
    if image.isSplit(table.id) {
      entries.append(ImageEntry("pieces", .list(image.pieces(of: table.id).map(\.id.description))))
    }
    return entries
  }
}

extension ColumnDefinition {
  fileprivate var treeNode: ImageNode {
    .folder {
      var entries = [ImageEntry("type", .text(type.displayName)), ImageEntry("not_null", .flag(isNotNull))]
      if let defaultExpression { entries.append(ImageEntry("default", .text(defaultExpression))) }
      if let identity { entries.append(ImageEntry("identity", .text("\(identity)"))) }
      return entries
    }
  }
}
