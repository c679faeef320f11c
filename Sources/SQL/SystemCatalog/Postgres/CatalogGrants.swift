import Metadata
import SQLPlanner
import SQLTypes

/// Privileges and memberships as `pg_catalog` shows them.
struct CatalogGrants: CatalogPart {
  let objects: CatalogView
  init(_ objects: CatalogView) { self.objects = objects }

  /// The oids of `pg_publication` and `pg_default_acl`.
  private static let publicationCatalog: UInt32 = 6104
  private static let defaultsCatalog: UInt32 = 826

  /// `relacl` and its kin; NULL if the object has the privileges that it starts with.
  func accessList(_ id: ObjectID, _ scope: PrivilegeScope = .object) -> StoredValue {
    let grants = image.grants[id] ?? []
    let isChanged =
      image.functions[id] != nil
      ? grants != [PrivilegeGrant(objectID: id, grantee: nil, privileges: .execute)]
      : grants.contains { $0.scope == scope || scope == .object && $0.scope == .closed }
    return isChanged ? text(entries(id, scope)) : .null
  }

  private func text(_ entries: [PrivilegeGrant]) -> StoredValue {
    func name(_ role: ObjectID?) -> String { role.map { Quoting.name(names.roleName($0.rawValue)) } ?? "" }
    return .text(
      ArrayText.text(
        entries.map { grant in
          let letters = AccessList.names.filter {
            grant.privileges.words.contains($0.name) && ($0.letter != "m" || objects.version >= .v17)
          }.map {
            "\($0.letter)" + (grant.grantOptions.words.contains($0.name) ? "*" : "")
          }
          return "\(name(grant.grantee))=\(letters.joined())/\(name(grant.grantor))"
        }))
  }

  /// The grants, each with its grantor, and with the owner's own where PostgreSQL lists that.
  func entries(_ id: ObjectID, _ scope: PrivilegeScope) -> [PrivilegeGrant] {
    guard let target = image.privilegeTarget(id), let actual = image.owner(of: id) else { return [] }
    let owner = scope.creator ?? image.schemas[id].map { ObjectID(rawValue: objects.shownOwner(of: $0)) } ?? actual
    let (all, supported) = (image.grants[id] ?? [], image.supportedGrants(on: id))
    var grants = (supported.filter(all.contains) + all.filter { !supported.contains($0) }).filter {
      $0.scope == scope && $0.grantee != owner
    }
    if target == .type, grants.isEmpty, image.isOpen(id) {
      grants = [PrivilegeGrant(objectID: id, grantee: nil, privileges: .usage)]
    }
    var isPublicFirst = target.isPublicByDefault || target == .database && scope == .object
    if case .new(let kind, _) = scope, kind.isPublicByDefault, target == .database,
      !all.contains(where: { $0.scope == .withheld(kind, by: owner) })
    {
      grants.insert(PrivilegeGrant(objectID: id, grantee: nil, privileges: kind.all), at: 0)
      isPublicFirst = true
    }
    if scope == .object || target == .database {
      let place = isPublicFirst && grants.first.map { $0.grantee == nil } == true ? 1 : 0
      grants.insert(
        PrivilegeGrant(
          objectID: id, grantee: owner, privileges: scope.all(on: target, withMaintain: objects.version >= .v17)),
        at: place)
    }
    for place in grants.indices where grants[place].grantor == nil { grants[place].grantor = owner }
    return grants
  }

  var memberships: [RoleMembership] {
    PredefinedRole.memberships + image.memberships.sorted { $0.key < $1.key }.flatMap(\.value)
  }

  /// `pg_shdepend`: the roles that own an object (`o`), are in its privileges (`a`), or are named by a policy (`r`).
  func dependenciesOnRoles() -> [CatalogRow] {
    image.databases.values.sorted { $0.id < $1.id }.flatMap {
      CatalogGrants(objects.seen(from: $0)).dependenciesOnRoles(in: $0.id)
    }
  }

  private func dependenciesOnRoles(in database: ObjectID) -> [CatalogRow] {
    var rows: [CatalogRow] = []
    func add(_ id: ObjectID, in catalog: UInt32? = nil, column: Int = 0, _ roles: [ObjectID?], _ kind: String) {
      rows += Set(roles.compactMap(\.self)).filter { $0 >= .firstUser }.sorted().map {
        [
          "dbid": .oid(id == database && catalog == nil ? 0 : database.rawValue),
          "classid": .oid(catalog ?? objects.catalog(of: id)), "objid": .oid(id.rawValue),
          "objsubid": .number(column), "refclassid": .oid(CatalogOID.roleCatalog), "refobjid": .oid($0.rawValue),
          "deptype": .text(kind),
        ]
      }
    }
    let owned: [[ObjectID]] = [
      [database], names.schemas.map(\.id), objects.tables.map(\.id), objects.views.map(\.id),
      objects.sequences.map(\.id), objects.definedTypes.map(\.id), objects.functions.map(\.id),
    ]
    for id in owned.joined() {
      let (owner, grants) = (image.owner(of: id), image.grants[id] ?? [])
      func others(_ scope: PrivilegeScope?) -> [ObjectID?] {
        grants.filter { $0.scope == scope }.flatMap { [$0.grantee, $0.grantor] }.filter { $0 != owner }
      }
      add(id, [owner], "o")
      add(id, others(.object), "a")
      guard !grants.isEmpty, let table = image.asTable(id) else { continue }
      for (number, column) in zip(1..., table.columns) {
        add(
          id, column: table.attributeNumber(ofColumn: number), others(image.scope(ofColumn: column.name, of: id)), "a")
      }
    }
    for part in objects.attachments {
      add(part.id, part.policy?.roles ?? [], "r")
      add(part.id, [part.statisticsObject?.ownerID], "o")
    }
    for part in objects.publications.all where part.publication != nil {
      add(part.id, in: Self.publicationCatalog, [part.dependencies.first], "o")
    }
    for id in image.extensions.keys.sorted() { add(id, [image.extensions[id]?.ownerID], "o") }
    for list in defaultLists {
      add(list.id, in: Self.defaultsCatalog, [list.creator], "o")
      add(list.id, in: Self.defaultsCatalog, list.grants.map(\.grantee).filter { $0 != list.creator }, "a")
    }
    return rows
  }

  func members() -> [CatalogRow] {
    memberships.enumerated().map {
      [
        "oid": .oid(CatalogOID.constraintOffset - 1 - UInt32($0)), "roleid": .oid($1.roleID.rawValue),
        "member": .oid($1.memberID.rawValue), "grantor": .oid(CatalogOID.bootstrapOwner),
        "admin_option": .boolean($1.isAdmin),
        "inherit_option": .boolean(image.inherits($1.memberID)), "set_option": .boolean(true),
      ]
    }
  }

  func defaultPrivileges() -> [CatalogRow] {
    let letters: [PrivilegeTarget: String] = [.table: "r", .sequence: "S", .function: "f", .type: "T", .schema: "n"]
    return defaultLists.map {
      [
        "oid": .oid($0.id.rawValue), "defaclrole": .oid($0.creator.rawValue),
        "defaclnamespace": .oid($0.schema?.rawValue ?? 0),
        "defaclobjtype": .text(letters[$0.kind] ?? ""), "defaclacl": text($0.grants),
      ]
    }
  }

  /// What ALTER DEFAULT PRIVILEGES has set for one role's new objects of one kind.
  private typealias DefaultList = (
    id: ObjectID, creator: ObjectID, schema: ObjectID?, kind: PrivilegeTarget, grants: [PrivilegeGrant]
  )

  private var defaultLists: [DefaultList] {
    var lists: [DefaultList] = []
    for id in image.databases.values.filter({ $0.name == session.database }).map(\.id) + names.schemas.map(\.id) {
      let scopes = (image.grants[id] ?? []).map { grant -> PrivilegeScope in
        if case .withheld(let kind, let creator) = grant.scope { .new(kind, of: creator) } else { grant.scope }
      }
      for scope in Set(scopes).sorted() {
        guard case .new(let kind, let creator) = scope else { continue }
        let oid = ObjectID(rawValue: ObjectID.firstUser.rawValue + UInt32(lists.count))
        lists.append((oid, creator, image.schemas[id]?.id, kind, entries(id, scope)))
      }
    }
    return lists
  }
}
