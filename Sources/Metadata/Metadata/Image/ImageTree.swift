import SQLTypes

/// A node of an image viewed as a tree, for the `ls` and `cat` of operators. Children are created on demand.
package enum ImageNode: Sendable {
  case folder(@Sendable () -> [ImageEntry])
  case text(String)
  /// In decimal digits.
  case number(String)
  case flag(Bool)
  case list([String])

  static func number(_ value: some BinaryInteger) -> ImageNode { .number(String(value)) }
}

/// A child of a folder.
package struct ImageEntry: Sendable {
  /// Without slashes: in names of objects they become `%2F`, and percent signs `%25`.
  package var name: String
  package var node: ImageNode
  package init(_ name: String, _ node: ImageNode) {
    self.name = name.contains(where: { $0 == "/" || $0 == "%" }) ? ImageEntry.escaped(name) : name
    self.node = node
  }

  private static func escaped(_ name: String) -> String {
    var result = ""
    for character in name {
      switch character {
      case "/": result += "%2F"
      case "%": result += "%25"
      default: result.append(character)
      }
    }
    return result
  }
}

/// An image as a tree.
package struct ImageTree: Sendable {
  package let image: Image

  package init(_ image: Image) { self.image = image }

  /// Why a path does not exist.
  package struct Missing: Error, Sendable, Equatable, CustomStringConvertible {
    /// The existing part of the path.
    package let parent: String
    package let name: String
    /// The first entries of that folder.
    package let siblings: [String]
    package init(parent: String, name: String, siblings: [String]) {
      self.parent = parent
      self.name = name
      self.siblings = siblings
    }
    package var description: String {
      siblings.isEmpty
        ? "There is nothing below \(parent)."
        : "There is no \(name) in \(parent). There is: \(siblings.joined(separator: ", "))."
    }
  }

  /// The node at a path: names separated by slashes; leading and trailing slashes are ignored.
  package func node(at path: String) throws(Missing) -> ImageNode {
    var node = root
    var parent = ""
    for part in path.split(separator: "/") {
      let name = String(part)
      guard case .folder(let children) = node else {
        throw Missing(parent: parent.isEmpty ? "/" : parent, name: name, siblings: [])
      }
      let entries = children()
      guard let entry = entries.first(where: { $0.name == name }) else {
        throw Missing(
          parent: parent.isEmpty ? "/" : parent, name: name, siblings: entries.prefix(20).map(\.name))
      }
      node = entry.node
      parent += "/" + name
    }
    return node
  }

  /// The root folder.
  package var root: ImageNode {
    .folder {
      [
        ImageEntry("cluster", clusterNode),
        ImageEntry(
          "settings", .folder { image.settings.sorted { $0.key < $1.key }.map { ImageEntry($0.key, .text($0.value)) } }),
        ImageEntry(
          "nodes", .folder { image.nodes.values.sorted { $0.id < $1.id }.map { ImageEntry("\($0.id)", $0.treeNode) } }),
        ImageEntry("removed_nodes", .list(image.removedNodes.sorted().map(\.description))),
        ImageEntry(
          "shards",
          .folder { image.shards.values.sorted { $0.id < $1.id }.map { ImageEntry("\($0.id)", treeNode($0)) } }),
        ImageEntry("removed_shards", .list(image.removedShards.sorted().map(\.description))),
        ImageEntry(
          "databases",
          .folder { image.databases.values.sorted { $0.id < $1.id }.map { ImageEntry($0.name, treeNode($0)) } }),
        ImageEntry(
          "roles",
          .folder { image.roles.values.sorted { $0.id < $1.id }.map { ImageEntry($0.name, treeNode($0)) } }),
        ImageEntry("schemas", schemasNode),
        ImageEntry("tables", bySchema(image.tables.values.map { ($0.schemaID, $0.name, treeNode($0)) })),
        ImageEntry(
          "sequences", bySchema(image.sequences.values.map { ($0.schemaID, $0.name, treeNode($0)) })),
        ImageEntry("views", bySchema(image.views.values.map { ($0.schemaID, $0.name, treeNode($0)) })),
        ImageEntry("types", bySchema(image.types.values.map { ($0.schemaID, $0.name, treeNode($0)) })),
        ImageEntry("extensions", .list(image.extensions.values.map { "\($0.name) \($0.version)" }.sorted())),
        ImageEntry(
          "functions",
          bySchema(image.functions.values.map { ($0.schemaID, $0.signature, treeNode($0)) })),
        ImageEntry(
          "tablets",
          .folder { image.tablets.values.sorted { $0.id < $1.id }.map { ImageEntry("\($0.id)", treeNode($0)) } }),
        ImageEntry("transactions", transactionsNode),
        ImageEntry("migrations", migrationsNode),
        ImageEntry("schema_changes", schemaChangesNode),
        ImageEntry("streams", image.streams.treeNode),
        ImageEntry("epochs", image.epochs.treeNode),
        ImageEntry("manager", managerNode),
        ImageEntry("compaction_holds", holdsNode),
        ImageEntry("notes", notesNode),
        ImageEntry("requests", requestsNode),
      ]
    }
  }
}

extension ImageTree {
  private var clusterNode: ImageNode {
    .folder {
      [
        ImageEntry("id", .text(ByteaText.hexadecimal(image.clusterID?.rawValue ?? []))),
        ImageEntry("name", .text(image.clusterName)),
        ImageEntry("feature_level", .number(image.featureLevel)), ImageEntry("index", .number(image.index)),
        ImageEntry("hash", .text("\(image.hash)")), ImageEntry("next_object_id", .number(image.nextObjectID.rawValue)),
        ImageEntry("next_tablet_id", .number(image.nextTabletID.rawValue)),
        ImageEntry("next_migration_id", .number(image.migrations.nextID.rawValue)),
      ]
    }
  }

  private var schemasNode: ImageNode {
    .folder {
      image.schemas.values.sorted { $0.id < $1.id }.map { schema in
        ImageEntry(
          schema.name,
          .folder { objectEntries(schema.id) + [ImageEntry("owner", .text(roleName(schema.ownerID)))] })
      }
    }
  }

  /// Folders by schema, with their objects by name.
  private func bySchema(_ objects: [(schema: ObjectID, name: String, node: ImageNode)]) -> ImageNode {
    let groups = Dictionary(grouping: objects, by: \.schema)
    return .folder {
      groups.keys.sorted().map { schema in
        ImageEntry(
          image.schemas[schema]?.name ?? "\(schema)",
          .folder { (groups[schema] ?? []).sorted { $0.name < $1.name }.map { ImageEntry($0.name, $0.node) } })
      }
    }
  }

  private func objectEntries(_ id: ObjectID) -> [ImageEntry] {
    var entries = [ImageEntry("id", .number(id.rawValue)), ImageEntry("version", .number(image.versions[id] ?? 0))]
    entries += (image.attachments[id] ?? []).map {
      ImageEntry("\($0.kind) \($0.name)", .text($0.option ?? $0.property?.optionText ?? "\($0.id)"))
    }
    if let text = image.comment(on: id) { entries.append(ImageEntry("comment", .text(text))) }
    if let list = image.grants[id] {
      entries.append(
        ImageEntry(
          "privileges",
          .folder {
            list.map { grant in
              ImageEntry(
                grant.title(roleName),
                .folder {
                  [
                    ImageEntry("privileges", .list(grant.privileges.words)),
                    ImageEntry("grant_options", .list(grant.grantOptions.words)),
                  ]
                })
            }
          }))
    }
    return entries
  }

  private func roleName(_ id: ObjectID) -> String { image.role(id)?.name ?? "\(id)" }

  private func treeNode(_ shard: ShardDefinition) -> ImageNode {
    .folder {
      [
        ImageEntry("name", .text(shard.name)), ImageEntry("replicas", .list(shard.replicas.map(\.description))),
        ImageEntry("tablets", .number(image.tabletCounts[shard.id] ?? 0)),
        ImageEntry("draining", .flag(shard.isDraining)),
        ImageEntry("class", .text(shard.shardClass)),
      ] + (shard.fullsync == Fullsync() ? [] : [ImageEntry("fullsync", .text(shard.fullsync.description))])
    }
  }

  private func treeNode(_ database: DatabaseDefinition) -> ImageNode {
    .folder { objectEntries(database.id) + [ImageEntry("owner", .text(roleName(database.ownerID)))] }
  }

  /// Without the verifier: it is not a plain password, but need not be visible either.
  private func treeNode(_ role: RoleDefinition) -> ImageNode {
    .folder {
      objectEntries(role.id) + [
        ImageEntry("superuser", .flag(role.isSuperuser)), ImageEntry("can_login", .flag(role.canLogin)),
        ImageEntry("can_create_database", .flag(role.canCreateDatabase)),
        ImageEntry("can_create_role", .flag(role.canCreateRole)),
        ImageEntry("connection_limit", .number(role.connectionLimit)),
        ImageEntry("has_password", .flag(role.verifier != nil)),
        ImageEntry("member_of", .list((image.memberships[role.id] ?? []).map { roleName($0.roleID) })),
      ]
    }
  }

  private func treeNode(_ table: TableDefinition) -> ImageNode {
    .folder {
      var entries = objectEntries(table.id)
      entries.append(ImageEntry("owner", .text(roleName(table.ownerID))))
      if let view = image.materializedViews[table.id] {
        entries.append(ImageEntry("query", .text(view.query)))
        entries.append(ImageEntry("populated", .flag(view.isPopulated)))
        entries.append(ImageEntry("refreshed_index", .number(view.refreshedIndex)))
      }
      entries.append(ImageEntry("columns", .folder { table.columns.map { ImageEntry($0.name, $0.treeNode) } }))
      if !table.checks.isEmpty {
        entries.append(
          ImageEntry("checks", .folder { table.checks.map { ImageEntry($0.name, .text($0.expression)) } }))
      }
      let indexes = image.indexes(of: table.id)
      if !indexes.isEmpty {
        entries.append(ImageEntry("indexes", .folder { indexes.map { ImageEntry($0.name, treeNode($0, table)) } }))
      }
      if let partitioning = table.partitioning {
        let columns = table.partitionKey.map(\.text)
        entries.append(ImageEntry("partition_strategy", .text("\(partitioning.strategy)")))
        entries.append(ImageEntry("partition_columns", .list(columns)))
        entries.append(ImageEntry("partitions", .list(image.partitions(of: table.id).map(\.name))))
      }
      if let partition = table.partition {
        entries.append(ImageEntry("parent", .text(image.tables[partition.parentID]?.name ?? "\(partition.parentID)")))
      }
      if let tablet = image.tablet(of: table.id) { entries.append(ImageEntry("tablet", treeNode(tablet))) }
      if image.isSplit(table.id) {
        entries.append(ImageEntry("pieces", .list(image.pieces(of: table.id).map(\.id.description))))
      }
      return entries
    }
  }

  private func treeNode(_ index: IndexDefinition, _ table: TableDefinition) -> ImageNode {
    .folder {
      objectEntries(index.id) + [
        ImageEntry("unique", .flag(index.isUnique)), ImageEntry("primary_key", .flag(index.constraint == .primaryKey)),
        ImageEntry(
          "columns",
          .list(index.parts.map { table.name(of: $0) })),
      ]
    }
  }

  private func treeNode(_ sequence: SequenceDefinition) -> ImageNode {
    .folder {
      objectEntries(sequence.id) + [
        ImageEntry("owner", .text(roleName(sequence.ownerID))), ImageEntry("type", .text(sequence.type.displayName)),
        ImageEntry("start", .number(sequence.start)), ImageEntry("increment", .number(sequence.increment)),
        ImageEntry("minimum", .number(sequence.minimum)), ImageEntry("maximum", .number(sequence.maximum)),
        ImageEntry("last_reserved", sequence.lastReserved.map { .number($0) } ?? .text("")),
      ]
    }
  }

  private func treeNode(_ view: ViewDefinition) -> ImageNode {
    .folder {
      objectEntries(view.id) + [
        ImageEntry("owner", .text(roleName(view.ownerID))), ImageEntry("query", .text(view.query)),
        ImageEntry("columns", .list(view.columns.map(\.name))),
        ImageEntry("reads", .list(view.dependencies.map { image.relation($0)?.name ?? "\($0)" })),
      ]
    }
  }

  private func treeNode(_ function: FunctionDefinition) -> ImageNode {
    .folder {
      objectEntries(function.id) + [
        ImageEntry("owner", .text(roleName(function.ownerID))),
        ImageEntry("result", .text(function.result?.displayName ?? "void")),
        ImageEntry("returns_set", .flag(function.returnsSet)),
        ImageEntry("volatility", .text(function.volatility.rawValue)), ImageEntry("strict", .flag(function.isStrict)),
        ImageEntry("body", .text(function.body)),
      ]
    }
  }

  private func treeNode(_ type: TypeDefinition) -> ImageNode {
    .folder {
      let parts: ImageEntry =
        switch type.kind {
        case .enumeration(let labels): ImageEntry("values", .list(labels.map(\.name)))
        case .domain(let domain): ImageEntry("base", .text(image.described(domain.base).displayName))
        case .composite(let attributes): ImageEntry("attributes", .list(attributes.map(\.name)))
        }
      return objectEntries(type.id) + [ImageEntry("owner", .text(roleName(type.ownerID))), parts]
    }
  }

  private func treeNode(_ tablet: TabletDefinition) -> ImageNode {
    .folder {
      var entries = [
        ImageEntry("id", .number(tablet.id.rawValue)),
        ImageEntry("table", .text(image.tables[tablet.tableID]?.name ?? "\(tablet.tableID)")),
        ImageEntry("shard", .number(tablet.shardID.rawValue)), ImageEntry("epoch", .number(tablet.epoch)),
        ImageEntry("generation", .number(tablet.generation)),
      ]
      if let bound = image.boundText(of: tablet) { entries.append(ImageEntry("bound", .text(bound))) }
      if tablet.isMirror { entries.append(ImageEntry("copies", .list(tablet.copies.map(\.description)))) }
      if let migration = image.migrations.open(of: tablet.id) {
        entries.append(ImageEntry("migration", .number(migration.plan.id.rawValue)))
      }
      return entries
    }
  }
}

extension NodeDefinition {
  fileprivate var treeNode: ImageNode {
    .folder {
      var entries = [
        ImageEntry("name", .text(name)), ImageEntry("role", .text("\(role)")), ImageEntry("host", .text(host)),
        ImageEntry("port", .number(port)),
      ]
      if let postgresPort { entries.append(ImageEntry("postgres_port", .number(postgresPort))) }
      if let failure { entries.append(ImageEntry("failure", .text(failure))) }
      if let drainSeconds { entries.append(ImageEntry("drain_seconds", .number(Int(drainSeconds)))) }
      if loopCount > 1 { entries.append(ImageEntry("loops", .number(loopCount))) }
      return entries
    }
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
