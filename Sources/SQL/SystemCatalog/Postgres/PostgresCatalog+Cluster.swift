import Metadata
import SQLPlanner
import SQLTypes

// Relations of the cluster rather than of tables: databases, roles, settings, and fixed rows.
extension PostgresCatalog {
  func databases() -> [CatalogRow] {
    image.databases.values.sorted { $0.id < $1.id }.map {
      [
        "oid": .oid($0.id.rawValue), "datname": .name($0.name), "datdba": .oid($0.ownerID.rawValue),
        "encoding": .integer(6),
        "datlocprovider": .text("c"), "datallowconn": .boolean(true), "datconnlimit": .integer(-1),
        "dattablespace": .oid(1663), "datacl": CatalogGrants(objects).accessList($0.id),
        "datcollate": .text(image.properties(of: $0.id).collate ?? "C"),
        "datctype": .text(image.properties(of: $0.id).characterClasses ?? "C.UTF-8"),
      ]
    }
  }

  private var sortedRoles: [RoleDefinition] { image.roles.values.sorted { $0.id < $1.id } }

  private func verifier(_ role: RoleDefinition) -> StoredValue {
    guard SystemRelations.opensRestricted(to: objects.sessionRole, image), let verifier = role.verifier else {
      return .null
    }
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
        "rolreplication": .boolean(image.properties(of: $0.id).contains(.role(.replicates))),
        "rolconnlimit": .integer(Int64($0.connectionLimit)),
        "rolpassword": verifier($0),
      ]
    }
  }

  private func validUntil(_ role: RoleDefinition) -> StoredValue {
    image.properties(of: role.id).validUntil.map(StoredValue.integer) ?? .null
  }

  private func configuration(of role: ObjectID) -> StoredValue {
    CatalogRow.list(image.properties(of: role).settings.map { (objects.settingColumns($0, $1)["name"] ?? $0, $1) })
  }

  /// pg_roles: like pg_authid, without the password.
  func roles() -> [CatalogRow] {
    authorizationIdentifiers().map { row in
      var row = row
      row["rolpassword"] = .text("********")
      row["rolconfig"] = row["oid"]?.integerValue.map { configuration(of: ObjectID(rawValue: UInt32($0))) }
      return row
    }
  }

  /// pg_user, or with verifiers pg_shadow.
  func users(withVerifiers: Bool) -> [CatalogRow] {
    sortedRoles.filter(\.canLogin).map {
      [
        "usename": .name($0.name), "usesysid": .oid($0.id.rawValue), "usecreatedb": .boolean($0.canCreateDatabase),
        "usesuper": .boolean($0.isSuperuser), "usebypassrls": .boolean(RoleStanding($0.id, image).bypasses),
        "valuntil": validUntil($0), "userepl": .boolean(image.properties(of: $0.id).contains(.role(.replicates))),
        "passwd": withVerifiers ? verifier($0) : .text("********"), "useconfig": configuration(of: $0.id),
      ]
    }
  }

  func groups() -> [CatalogRow] {
    let members = Dictionary(grouping: CatalogGrants(objects).memberships, by: \.roleID)
    return (PredefinedRole.allCases.map(\.definition) + sortedRoles).filter { !$0.canLogin }.map { role in
      let list = members[role.id]?.map { "\($0.memberID.rawValue)" } ?? []
      return ["groname": .name(role.name), "grosysid": .oid(role.id.rawValue), "grolist": CatalogRow.array(list)]
    }
  }

  /// Nothing conflicts with recovery, so the counters are 0.
  func databaseConflicts() -> [CatalogRow] {
    image.databases.values.sorted { $0.id < $1.id }.map { ["datid": .oid($0.id.rawValue), "datname": .name($0.name)] }
  }

  func collations() -> [CatalogRow] {
    TextCollation.all.map { collation in
      let provider = collation == .standard ? "d" : collation.locale == nil ? "c" : "i"
      let locale: StoredValue = provider == "c" ? .text(collation.name) : .null
      return [
        "oid": .oid(UInt32(collation.oid)), "collname": .name(collation.name),
        "collnamespace": .oid(CatalogOID.catalogSchema),
        "collowner": .oid(CatalogOID.bootstrapOwner), "collprovider": .text(provider),
        "collisdeterministic": .boolean(!collation.isFolded),
        "collencoding": .integer(-1), "collcollate": locale, "collctype": locale,
        "colliculocale": collation.locale.map { .text($0) } ?? .null,
        "colllocale": collation.locale.map { .text($0) } ?? .null,
      ]
    }
  }

  private var offered: [(name: String, version: String, summary: String, isInstalled: Bool)] {
    [("plpgsql", "1.0", "PL/pgSQL procedural language", true)]
      + BuiltInExtension.all.map { ($0.name, $0.version, $0.summary, image.hasExtension($0.name)) }
  }

  func availableExtensions() -> [CatalogRow] {
    offered.map {
      [
        "name": .name($0.name), "default_version": .text($0.version),
        "installed_version": $0.isInstalled ? .text($0.version) : .null, "comment": .text($0.summary),
      ]
    }
  }

  func extensionVersions() -> [CatalogRow] {
    offered.map {
      [
        "name": .name($0.name), "version": .text($0.version), "installed": .boolean($0.isInstalled),
        "trusted": .boolean(true), "relocatable": .boolean($0.name != "plpgsql"), "comment": .text($0.summary),
      ]
    }
  }

  static let mysqlLanguage: UInt32 = 14_200

  func languages() -> [CatalogRow] {
    [
      ["oid": .oid(Self.mysqlLanguage), "lanname": .name("mysql"), "lanpltrusted": .boolean(true)],
      ["oid": .oid(12), "lanname": .name("internal")], ["oid": .oid(13), "lanname": .name("c")],
      ["oid": .oid(14), "lanname": .name("sql")],
      [
        "oid": .oid(CatalogOID.proceduralLanguage), "lanname": .name("plpgsql"), "lanpltrusted": .boolean(true),
        "lanispl": .boolean(true), "lanowner": .oid(CatalogOID.bootstrapOwner),
        "lanplcallfoid": .oid(SystemFunctions.handlerOID),
      ],
    ]
  }

  func tablespaces() -> [CatalogRow] {
    [
      ["oid": .oid(1663), "spcname": .name("pg_default"), "spcowner": .oid(CatalogOID.bootstrapOwner)],
      ["oid": .oid(1664), "spcname": .name("pg_global"), "spcowner": .oid(CatalogOID.bootstrapOwner)],
    ]
  }

  /// The operators that the planner supports, numbered in the order of their table.
  static let operatorsByOID = Dictionary(
    uniqueKeysWithValues: zip(
      UInt32(9000)...,
      FunctionCatalog.planning.functions.filter { $0.kind == .infixOperator || $0.kind == .prefixOperator }))

  func operators() -> [CatalogRow] {
    Self.operatorsByOID.sorted { $0.key < $1.key }.compactMap { oid, function -> CatalogRow? in
      guard lists(types: function.argumentTypes.map(\.oid) + [function.resultType.oid]) else { return nil }
      let isPrefix = function.kind == .prefixOperator
      return [
        "oid": .oid(oid), "oprname": .name(function.name),
        "oprnamespace": .oid(CatalogOID.catalogSchema), "oprowner": .oid(CatalogOID.bootstrapOwner),
        "oprkind": .text(isPrefix ? "l" : "b"), "oprleft": .oid(isPrefix ? 0 : function.argumentTypes[0].oid),
        "oprright": .oid(function.argumentTypes.last?.oid ?? 0), "oprresult": .oid(function.resultType.oid),
      ]
    }
  }

  func settings() -> [CatalogRow] {
    session.settings.merging(objects.unusedSettings) { own, _ in own }.sorted { $0.key < $1.key }.map {
      var row: CatalogRow = [
        "name": .text($0.key.text), "setting": .text($0.value), "category": .text("Session"), "context": .text("user"),
        "vartype": .text("string"), "source": .text("session"), "reset_val": .text($0.value),
        "boot_val": .text($0.value),
      ]
      for (column, text) in objects.settingColumns($0.key.text, $0.value) { row[column] = .text(text) }
      return row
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
}
