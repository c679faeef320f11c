import Metadata
import SQLTypes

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
        ImageEntry("databases", byID(.database)), ImageEntry("roles", byID(.role)),
        ImageEntry("schemas", byID(.schema)),
        ImageEntry("tables", bySchema(.table)), ImageEntry("sequences", bySchema(.sequence)),
        ImageEntry("views", bySchema(.view)), ImageEntry("types", bySchema(.type)),
        ImageEntry("extensions", .list(image.extensions.values.map { "\($0.name) \($0.version)" }.sorted())),
        ImageEntry("functions", bySchema(.function)),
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

  private func treeNode(_ shard: ShardDefinition) -> ImageNode {
    .folder {
      [
        ImageEntry("name", .text(shard.name)), ImageEntry("replicas", .list(shard.replicas.map(\.description))),
        ImageEntry("tablets", .number(image.tabletCounts[shard.id] ?? 0)),
        ImageEntry("draining", .flag(shard.isDraining)),
        ImageEntry("class", .text(shard.shardClass)),
      ] + (shard.fullsync == Fullsync() ? [] : [ImageEntry("fullsync", .text(shard.fullsync.description))])
        + (shard.mysql.map { [ImageEntry("mysql", treeNode($0))] } ?? [])
    }
  }

  private func treeNode(_ mysql: MySQLReplication) -> ImageNode {
    .folder {
      [
        ImageEntry("servers", .list(mysql.sortedServers.map { "\($0.node) at \($0.server)" })),
        ImageEntry("term", .number(mysql.term)),
      ] + (mysql.primary.map { [ImageEntry("primary", .number($0.rawValue))] } ?? [])
        + (mysql.successor.map { [ImageEntry("successor", .number($0.rawValue))] } ?? [])
    }
  }

  func treeNode(_ tablet: TabletDefinition) -> ImageNode {
    .folder {
      var entries = [
        ImageEntry("id", .number(tablet.id.rawValue)),
        ImageEntry("table", .text(image.tables[tablet.tableID]?.name ?? "\(tablet.tableID)")),
        ImageEntry("shard", .number(tablet.shardID.rawValue)), ImageEntry("epoch", .number(tablet.epoch)),
        ImageEntry("generation", .number(tablet.generation)),
      ]
      if let bound = image.boundText(of: tablet) { entries.append(ImageEntry("bound", .text(bound))) }
      if let mirror = tablet.automaticMirror { entries.append(ImageEntry("automatic_mirror", .text(mirror.text))) }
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
