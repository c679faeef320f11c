import Metadata
import SQLTypes

// Relations of the cluster rather than of tables: databases, roles, types, settings, and fixed rows.
extension CatalogView {
  func databases() -> [CatalogRow] {
    image.databases.values.sorted { $0.id < $1.id }.map {
      [
        "oid": .oid($0.id.rawValue), "datname": .name($0.name), "datdba": .oid($0.ownerID.rawValue),
        "encoding": .integer(6),
        "datlocprovider": .text("c"), "datallowconn": .boolean(true), "datconnlimit": .integer(-1),
        "dattablespace": .oid(1663), "datacl": accessList($0.id),
        "datcollate": .text("C"), "datctype": .text("C.UTF-8"),
      ]
    }
  }

  private var sortedRoles: [RoleDefinition] { image.roles.values.sorted { $0.id < $1.id } }

  /// The session's role; a dropped one has only the privileges of PUBLIC.
  var sessionRole: ObjectID { image.role(named: session.user)?.id ?? ObjectID(rawValue: 0) }

  private func verifier(_ role: RoleDefinition) -> StoredValue {
    guard SystemCatalog.opensRestricted(to: sessionRole, image), let verifier = role.verifier else { return .null }
    return .text(RoleVerifier.parts(verifier).scram)
  }

  func authorizationIdentifiers() -> [CatalogRow] {
    (PredefinedRole.allCases.map(\.definition) + sortedRoles).map {
      [
        "oid": .oid($0.id.rawValue), "rolname": .name($0.name), "rolsuper": .boolean($0.isSuperuser),
        "rolinherit": .boolean(image.inherits($0.id)),
        "rolcreaterole": .boolean($0.canCreateRole), "rolcreatedb": .boolean($0.canCreateDatabase),
        "rolcanlogin": .boolean($0.canLogin), "rolbypassrls": .boolean(RoleStanding($0.id, image).bypasses),
        "rolvaliduntil": validUntil($0),
        "rolconnlimit": .integer(Int64($0.connectionLimit)),
        "rolpassword": verifier($0),
      ]
    }
  }

  private func validUntil(_ role: RoleDefinition) -> StoredValue {
    image.option(OptionName.validUntil, of: role.id).flatMap { Int64($0) }.map(StoredValue.integer) ?? .null
  }

  /// pg_roles: like pg_authid, without the password.
  func roles() -> [CatalogRow] {
    authorizationIdentifiers().map { row in
      var row = row
      row["rolpassword"] = .text("********")
      return row
    }
  }

  /// pg_user, or with verifiers pg_shadow.
  func users(withVerifiers: Bool) -> [CatalogRow] {
    sortedRoles.filter(\.canLogin).map {
      [
        "usename": .name($0.name), "usesysid": .oid($0.id.rawValue), "usecreatedb": .boolean($0.canCreateDatabase),
        "usesuper": .boolean($0.isSuperuser), "usebypassrls": .boolean(RoleStanding($0.id, image).bypasses),
        "valuntil": validUntil($0),
        "passwd": withVerifiers ? verifier($0) : .text("********"),
      ]
    }
  }

  func collations() -> [CatalogRow] {
    TextCollation.all.map { collation in
      let provider = collation == .standard ? "d" : collation.locale == nil ? "c" : "i"
      let locale: StoredValue = provider == "c" ? .text(collation.name) : .null
      return [
        "oid": .oid(UInt32(collation.oid)), "collname": .name(collation.name),
        "collnamespace": .oid(Self.catalogSchemaOID),
        "collowner": .oid(Self.bootstrapOwnerOID), "collprovider": .text(provider),
        "collisdeterministic": .boolean(true),
        "collencoding": .integer(-1), "collcollate": locale, "collctype": locale,
        "colliculocale": collation.locale.map { .text($0) } ?? .null,
      ]
    }
  }

  func languages() -> [CatalogRow] {
    [
      ["oid": .oid(12), "lanname": .name("internal")], ["oid": .oid(14), "lanname": .name("sql")],
      ["oid": .oid(Self.proceduralLanguageOID), "lanname": .name("plpgsql"), "lanpltrusted": .boolean(true)],
    ]
  }

  func tablespaces() -> [CatalogRow] {
    [
      ["oid": .oid(1663), "spcname": .name("pg_default"), "spcowner": .oid(Self.bootstrapOwnerOID)],
      ["oid": .oid(1664), "spcname": .name("pg_global"), "spcowner": .oid(Self.bootstrapOwnerOID)],
    ]
  }

  /// The operators that the planner supports, numbered in the order of their table.
  func operators() -> [CatalogRow] {
    let operators = FunctionCatalog.standard.functions.filter {
      $0.kind == .infixOperator || $0.kind == .prefixOperator
    }
    return operators.enumerated().compactMap { number, function -> CatalogRow? in
      guard lists(types: function.argumentTypes.map(\.oid) + [function.resultType.oid]) else { return nil }
      let isPrefix = function.kind == .prefixOperator
      return [
        "oid": .oid(UInt32(9000 + number)), "oprname": .name(function.name),
        "oprnamespace": .oid(Self.catalogSchemaOID), "oprowner": .oid(Self.bootstrapOwnerOID),
        "oprkind": .text(isPrefix ? "l" : "b"), "oprleft": .oid(isPrefix ? 0 : function.argumentTypes[0].oid),
        "oprright": .oid(function.argumentTypes.last?.oid ?? 0), "oprresult": .oid(function.resultType.oid),
      ]
    }
  }

  func settings() -> [CatalogRow] {
    session.settings.sorted { $0.key < $1.key }.map {
      [
        "name": .text($0.key.text), "setting": .text($0.value), "category": .text("Session"), "context": .text("user"),
        "vartype": .text("string"), "source": .text("session"), "reset_val": .text($0.value),
        "boot_val": .text($0.value),
      ]
    }
  }

  /// Keywords that cannot be used as any name, and those that can name columns and tables.
  func keywords() -> [CatalogRow] {
    let columnNames: Set<String> = Set(
      """
      between bigint bit boolean char character coalesce dec decimal exists extract float greatest grouping inout int \
      integer interval least national nchar none normalize nullif numeric out overlay position precision real row setof \
      smallint substring time timestamp treat trim values varchar
      """.split(separator: " ").map(String.init))
    return SQLKeywords.reserved.sorted().map { word in
      let isReserved = !columnNames.contains(word)
      return [
        "word": .text(word), "catcode": .text(isReserved ? "R" : "C"), "barelabel": .boolean(true),
        "catdesc": .text(isReserved ? "reserved" : "unreserved (cannot be function or type name)"),
        "baredesc": .text("can be bare label"),
      ]
    }
  }

  // Views for people rather than clients.

  /// kunlog.table_groups: each tablet of each group; tablets placed together are listed together.
  func tableGroups() -> [CatalogRow] {
    image.tablesOfGroup.keys.sorted().flatMap { group in
      image.places(of: group).flatMap { place in
        image.tablets(at: place).filter { image.showsActivity(of: rootTable($0.tableID), to: sessionRole) }.map {
          tablet in
          [
            "table_group": .text(group), "partition_bound": groupBoundText(tablet),
            "table_name": image.tableName(of: tablet.id).map { .text($0) } ?? .null,
            "tablet": .integer(Int64(clamping: tablet.id.rawValue)), "shard": .integer(Int64(tablet.shardID.rawValue)),
          ]
        }
      }
    }
  }

  /// kunlog.schema_changes: those under way that copy or check rows, and the last that ended.
  func schemaChanges() -> [CatalogRow] {
    let all = Array(image.schemaChanges.open.values) + Array(image.schemaChanges.ended.values)
    let shown = all.filter { image.showsActivity(of: $0.plan.objectID, to: sessionRole) }
    return shown.sorted { $0.plan.id < $1.plan.id }.map { change -> CatalogRow in
      func remark(_ text: String) -> StoredValue {
        text.isEmpty ? .null : .text(image.remark(text, about: change.plan.objectID, for: sessionRole))
      }
      return [
        "change": .integer(Int64(clamping: change.plan.id.rawValue)),
        "table_name": image.relation(change.plan.objectID).map { .text($0.name) } ?? .null,
        "state": .text(change.state), "percent": .integer(Int64(change.percent)),
        "is_paused": .boolean(change.isPaused), "remark": remark(change.reason),
        "statement": remark(change.plan.text), "started_index": .integer(Int64(clamping: change.startedIndex)),
        "changed_index": .integer(Int64(clamping: change.changedIndex)),
      ]
    }
  }

  private func rootTable(_ id: ObjectID) -> ObjectID {
    image.tables[id]?.partition.map { rootTable($0.parentID) } ?? id
  }

  private func groupBoundText(_ tablet: TabletDefinition) -> StoredValue {
    var bounds: [String] = []
    var table = image.tables[tablet.tableID]
    while let present = table, let bound = partitionBoundText(present) {
      bounds.append(bound)
      table = present.partition.flatMap { image.tables[$0.parentID] }
    }
    return bounds.isEmpty ? .null : .text(bounds.reversed().joined(separator: ", "))
  }

  func tablesView() -> [CatalogRow] {
    tables.filter { image.materializedViews[$0.id] == nil }.map {
      [
        "schemaname": .name(schemaName($0.schemaID)), "tablename": .name($0.name),
        "tableowner": .name(roleName($0.ownerID.rawValue)),
        "hasindexes": .boolean(!(image.indexesOfTable[$0.id] ?? []).isEmpty),
      ]
    }
  }

  func materializedViewsView() -> [CatalogRow] {
    tables.compactMap { table in
      guard let view = image.materializedViews[table.id] else { return nil }
      return [
        "schemaname": .name(schemaName(table.schemaID)), "matviewname": .name(table.name),
        "matviewowner": .name(roleName(table.ownerID.rawValue)),
        "hasindexes": .boolean(!(image.indexesOfTable[table.id] ?? []).isEmpty),
        "ispopulated": .boolean(view.isPopulated), "definition": .text(definition(of: view, table)),
      ]
    }
  }

  func viewsView() -> [CatalogRow] {
    views.map {
      [
        "schemaname": .name(schemaName($0.schemaID)), "viewname": .name($0.name),
        "viewowner": .name(roleName($0.ownerID.rawValue)),
        "definition": .text(definition(of: $0)),
      ]
    }
  }

  func indexesView() -> [CatalogRow] {
    indexes.compactMap { index in
      guard let table = image.tables[index.tableID] else { return nil }
      return [
        "schemaname": .name(schemaName(index.schemaID)), "tablename": .name(table.name), "indexname": .name(index.name),
        "indexdef": indexDefinition(index.id.rawValue).map { .text($0) } ?? .null,
      ]
    }
  }

  func sequencesView() -> [CatalogRow] {
    sequences.map {
      [
        "schemaname": .name(schemaName($0.schemaID)), "sequencename": .name($0.name),
        "sequenceowner": .name(roleName($0.ownerID.rawValue)), "data_type": .integer(Int64($0.type.oid)),
        "start_value": .integer($0.start), "min_value": .integer($0.minimum), "max_value": .integer($0.maximum),
        "increment_by": .integer($0.increment), "cycle": .boolean($0.isCycle), "cache_size": .integer($0.cache),
        "last_value": lastValue(of: $0),
      ]
    }
  }

  private func lastValue(of sequence: SequenceDefinition) -> StoredValue {
    guard !image.privileges(of: sessionRole, on: sequence.id).isDisjoint(with: [.select, .usage]) else { return .null }
    return sequence.lastReserved.map { .integer($0) } ?? .null
  }
}
