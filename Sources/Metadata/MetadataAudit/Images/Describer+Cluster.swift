import Metadata
import SQLTypes

// The objects that SQL does not define.
extension Describer {
  func describeCluster() -> ObjectDescription {
    ObjectDescription(
      kind: .cluster, id: ByteaText.hexadecimal(image.clusterID?.rawValue ?? []), name: image.clusterName,
      fields: [
        .init("id", ByteaText.hexadecimal(image.clusterID?.rawValue ?? [])), .init("name", image.clusterName),
        .init("feature level", "\(image.featureLevel)"),
        .init("removed nodes", image.removedNodes.sorted().map(\.description).joined(separator: ", ")),
        .init("manager", image.manager.nodeID.map { "\(image.nodeName($0)), epoch \(image.manager.epoch)" } ?? ""),
        .init("open transactions", image.transactions.open.isEmpty ? "" : "\(image.transactions.open.count)"),
      ])
  }

  func describe(_ object: ClusterObject) -> ObjectDescription {
    switch object {
    case .setting(let name, let value):
      ObjectDescription(kind: .setting, id: name, name: name, fields: [Field("value", value)])
    case .topic(let name, let topic):
      ObjectDescription(
        kind: .topic, id: name, name: name,
        fields: [Field("notes", "\(topic.count)"), Field("last", "\(topic.lastIndex)")])
    case .node(let node): describe(node)
    case .shard(let shard): describe(shard)
    case .tablet(let tablet): describe(tablet)
    case .migration(let migration): describe(migration)
    case .slot(let slot): describe(slot)
    case .import(let state): describe(state)
    }
  }

  package func describe(_ node: NodeDefinition) -> ObjectDescription {
    let loops = node.loopCount > 1 ? [ObjectDescription.Field("loops", "\(node.loopCount)")] : []
    return ObjectDescription(
      kind: .node, id: "\(node.id)", name: node.name,
      fields: [
        .init("role", "\(node.role)"), .init("name", node.name), .init("address", "\(node.host):\(node.port)"),
      ] + loops + (node.postgresPort.map { [.init("psql", "\(node.host):\($0)")] } ?? [])
        + (node.failure.map { [.init("failed", $0)] } ?? [])
        + (node.drainSeconds.map { [.init("drained within", "\($0) s")] } ?? []))
  }

  package func describe(_ shard: ShardDefinition) -> ObjectDescription {
    var fields = [Field("name", shard.name), Field("replicas", shard.replicas.map(image.nodeName))]
    fields += Field.present([
      "class": shard.shardClass, "fullsync": shard.fullsync == Fullsync() ? nil : shard.fullsync.description,
    ])
    if let mysql = shard.mysql {
      fields.append(Field("MySQL servers", mysql.sortedServers.map { "\($0.server) (\(image.nodeName($0.node)))" }))
      fields += Field.present([
        "term": "\(mysql.term)", "primary": mysql.primary.map(image.nodeName),
        "successor": mysql.successor.map(image.nodeName),
      ])
      fields += Field.flags(["has had a primary": mysql.hasHadPrimary && mysql.primary == nil])
    }
    fields += Field.flags(["draining": shard.isDraining])
    return ObjectDescription(kind: .shard, id: "\(shard.id)", name: shard.name, fields: fields)
  }

  package func describe(_ tablet: TabletDefinition) -> ObjectDescription {
    var fields = Field.present([
      "table": names.qualified(tablet.tableID), "shard": "\(tablet.shardID)", "epoch": "\(tablet.epoch)",
      "generation": "\(tablet.generation)", "copies": tablet.copies.map(\.description).joined(separator: ", "),
      "bound": image.boundText(of: tablet), "automatic mirror": tablet.automaticMirror?.text,
    ])
    fields += Field.flags(["split automatically": tablet.piece?.isAutomatic == true, "pinned": tablet.isPinned])
    return ObjectDescription(kind: .tablet, id: "\(tablet.id)", name: "\(tablet.id)", fields: fields)
  }

  package func describe(_ migration: Migration) -> ObjectDescription {
    ObjectDescription(
      kind: .migration, id: "\(migration.plan.id)", name: "\(migration.plan.id)",
      fields: [
        .init("tablet", "\(migration.plan.tabletID)"), .init("from shard", "\(migration.plan.source)"),
        .init("to shard", "\(migration.plan.target)"),
        .init("phase", migration.isPaused ? migration.phase.text + ", paused" : migration.phase.text),
        .init("attempt", "\(migration.attempt)"), .init("remark", migration.remark),
      ])
  }

  package func describe(_ slot: ReplicationSlot) -> ObjectDescription {
    let fields = Field.present([
      "name": slot.name, "database": names.name(slot.databaseID),
      "confirmed": slot.position == nil ? nil : LSNText.text(slot.confirmedLSN), "invalid": slot.invalidation,
      "used by": slot.holder.map { "process \($0.processID) of \(image.nodeName($0.session.nodeID))" },
    ])
    return ObjectDescription(
      kind: .slot, id: slot.name, name: slot.name, fields: fields + Field.flags(["temporary": slot.isTemporary]))
  }

  package func describe(_ state: Import) -> ObjectDescription {
    let plan = state.plan
    var fields = Field.present([
      "name": plan.name, "source": plan.source, "database": plan.database, "phase": state.phase.rawValue,
      "owner": plan.owner, "standby": plan.standby, "password file": plan.passwordFile, "dump folder": plan.dumpFolder,
      "tables": plan.tables.joined(separator: ", "), "maximum lag": "\(plan.maximumLagMilliseconds) ms",
      "bytes per second": plan.bytesPerSecond == 0 ? nil : "\(plan.bytesPerSecond)",
      "requested": state.request?.rawValue, "problem": state.problem, "progress": "\(state.progress.rows) rows",
      "proof": state.proof?.text, "tables to resync": state.tablesToResync.joined(separator: ", "),
    ])
    fields += Field.flags([
      "keeps source": plan.keepsSource, "privileged roles": plan.keepsRoleAttributes, "paused": state.isPaused,
      "keeps owners": plan.keepsOwners,
    ])
    return ObjectDescription(kind: .import, id: plan.name, name: plan.name, fields: fields)
  }
}
