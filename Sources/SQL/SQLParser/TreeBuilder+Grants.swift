import SQLTree
import SQLTypes

extension TreeBuilder {
  func grant(_ type: String, _ outer: JSONValue) throws(SQLError) -> GrantStatement {
    let body = outer["action"] ?? outer
    let privileges = (body.list("privileges") + body.list("granted_roles")).compactMap { $0["AccessPriv"] }.map {
      GrantStatement.Privilege(name: $0.string("priv_name"), columns: $0.names("cols"))
    }
    var statement = GrantStatement(
      isGrant: body.flag("is_grant"), [], on: .role, .named(privileges.map { RelationName(name: $0.name) }),
      grantees: grantees(body.list("grantees") + body.list("grantee_roles")),
      hasOption: body.flag("grant_option"))
    for option in options(body.list("opt")) {
      switch (option.name, option.value == .boolean(true)) {
      case ("admin", let isOn): statement.hasOption = isOn || !statement.isGrant
      case ("inherit", let isOn) where statement.isGrant: statement.inherits = isOn
      case ("set", true): break
      default: throw unsupported("this use of a membership's \(option.name.uppercased()) option", at: option.location)
      }
    }
    if type == "GrantRoleStmt" { return statement }

    let word = body.string("objtype").dropFirst("OBJECT_".count).lowercased()
    let synonyms: [String: GrantStatement.Kind] = ["routine": .function, "procedure": .function, "domain": .type]
    guard let kind = synonyms[word] ?? GrantStatement.Kind(rawValue: word) else {
      throw unsupported("a privilege on a \(word)")
    }
    (statement.kind, statement.privileges) = (kind, privileges)
    statement.isCascade = body.string("behavior") == "DROP_CASCADE"
    func names(_ option: String) -> [String]? {
      if case .names(let names)? = options(outer.list("options")).first(where: { $0.name == option })?.value {
        names
      } else {
        nil
      }
    }
    switch (body.string("targtype"), kind) {
    case ("ACL_TARGET_DEFAULTS", _):
      statement.objects = .future(of: names("roles") ?? [""], inSchemas: names("schemas") ?? [])
    case ("ACL_TARGET_ALL_IN_SCHEMA", _): statement.objects = .all(inSchemas: body.names("objects"))
    case (_, .function):
      statement.objects = .routines(
        try all(body.list("objects")) { (object) throws(SQLError) in try routineReference(object, kind: word) })
    case (_, .type):
      statement.objects = .named(body.list("objects").map { objectName($0["List"]?.names("items") ?? []) })
    case (_, .table), (_, .sequence): statement.objects = .named(body.list("objects").map(relationNode))
    default: statement.objects = .named(body.names("objects").map { RelationName(name: $0) })
    }
    return statement
  }

  func grantees(_ values: [JSONValue]) -> [String] {
    values.compactMap { $0["RoleSpec"] }.map {
      $0.string("roletype") == "ROLESPEC_PUBLIC" ? "public" : $0.string("rolename")
    }
  }
}
