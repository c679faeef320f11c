import Metadata
import SQLPlanner
import SQLTypes

extension CatalogView {
  var publications: Publications {
    Publications(of: image.database(named: session.database)?.id ?? WellKnown.firstDatabase, image)
  }
}

// Publications and replication slots.
extension PostgresCatalog {
  func publicationRows() -> [CatalogRow] {
    objects.publications.all.compactMap { attachment in
      guard let publication = attachment.publication else { return nil }
      var row: CatalogRow = [
        "oid": .oid(attachment.id.rawValue), "pubname": .name(attachment.name),
        "pubowner": .oid(attachment.dependencies.first?.rawValue ?? 0),
        "puballtables": .boolean(publication.hasAllTables),
        "pubviaroot": .boolean(publication.usesPartitionRoot), "pubgencols": .text("n"),
      ]
      for action in Publication.Action.allCases {
        row["pub" + action.rawValue] = .boolean(publication.actions.contains(action))
      }
      return row
    }
  }

  private var members: [Attachment] { objects.publications.all.flatMap(objects.publications.members) }

  func publishedRelations() -> [CatalogRow] {
    members.compactMap { member in
      guard let membership = member.membership, image.tables[member.parentID] != nil else { return nil }
      return [
        "oid": .oid(member.id.rawValue), "prpubid": .oid(member.dependencies[0].rawValue),
        "prrelid": .oid(member.parentID.rawValue), "prqual": CatalogRow.condition(membership.filter),
        "prattrs": CatalogRow.optional(membership.vector),
      ]
    }
  }

  func publishedSchemas() -> [CatalogRow] {
    members.filter { image.schemas[$0.parentID] != nil }.map {
      [
        "oid": .oid($0.id.rawValue), "pnpubid": .oid($0.dependencies[0].rawValue),
        "pnnspid": .oid($0.parentID.rawValue),
      ]
    }
  }

  func publicationTablesView() -> [CatalogRow] {
    objects.publications.all.flatMap { publication in
      objects.publications.targets(of: publication).map { table, membership -> CatalogRow in
        let listed = membership.attributes.compactMap(table.column(ofAttribute:)).map { table.columns[$0 - 1] }
        return [
          "pubname": .name(publication.name), "schemaname": .name(image.schemas[table.schemaID]?.name ?? ""),
          "tablename": .name(table.name),
          "attnames": .text(ArrayText.text((listed.isEmpty ? table.columns : listed).map(\.name))),
          "rowfilter": CatalogRow.optional(membership.filter) { DefinitionText(objects).condition($0, of: table) },
        ]
      }
    }
  }

  /// `pg_get_publication_tables`.
  func publishedTables(of name: String) throws(SQLError) -> [[String?]] {
    guard let publication = objects.publications[name] else {
      throw SQLError(.undefinedObject, "publication \"\(name)\" does not exist")
    }
    return objects.publications.targets(of: publication).map { table, membership in
      [
        "\(table.id)", CatalogRow.optional(membership.vector).textValue,
        CatalogRow.condition(membership.filter).textValue,
      ]
    }
  }

  /// What the metadata log knows of the streams that are being read.
  func senderRows() -> [CatalogRow] {
    image.streams.sortedSlots.compactMap { slot in
      guard let holder = slot.holder, slot.position != nil else { return nil }
      var row: CatalogRow = [
        "pid": .number(Int(holder.processID)), "state": .text("streaming"), "sync_state": .text("async"),
        "flush_lsn": .lsn(slot.confirmedLSN),
      ]
      let unknown = """
        usesysid usename application_name client_addr client_hostname client_port backend_start backend_xmin sent_lsn \
        write_lsn replay_lsn write_lag flush_lag replay_lag reply_time
        """
      for name in unknown.split(separator: " ") { row[String(name)] = .null }
      return row
    }
  }

  func slotRows() -> [CatalogRow] {
    image.streams.sortedSlots.map { slot in
      [
        "slot_name": .name(slot.name), "plugin": .name("pgoutput"), "slot_type": .text("logical"),
        "datoid": .oid(slot.databaseID.rawValue), "database": .name(image.databases[slot.databaseID]?.name ?? ""),
        "temporary": .boolean(slot.isTemporary), "active": .boolean(slot.holder != nil),
        "active_pid": slot.holder.map { .number(Int($0.processID)) } ?? .null, "xmin": .null, "catalog_xmin": .null,
        "restart_lsn": slot.invalidation == nil ? slot.position.map { .lsn($0.lsn) } ?? .null : .null,
        "confirmed_flush_lsn": slot.position == nil ? .null : .lsn(slot.confirmedLSN),
        "wal_status": .text(slot.invalidation == nil ? "reserved" : "lost"), "safe_wal_size": .null,
      ]
    }
  }
}

extension Publication.Membership {
  /// The column list as an `int2vector`.
  fileprivate var vector: String { attributes.map(String.init).joined(separator: " ") }
}
