import SQLTree
import SQLTypes

/// CREATE and ALTER of types, domains and extensions. nil: a statement that is not supported.
extension TreeBuilder {
  private func createRange(_ body: JSONValue) throws(SQLError) -> TypeStatement {
    var (subtype, multirange) = (TypeName?.none, RelationName?.none)
    for option in body.list("params").compactMap({ $0["DefElem"] }) {
      switch option.string("defname") {
      case "subtype": subtype = try typeName(option["arg"]?["TypeName"])
      case "multirange_type_name": multirange = objectName(try typeName(option["arg"]?["TypeName"]).name)
      // A hint for PostgreSQL's indexes.
      case "subtype_diff": option.skip()
      case let name: throw unsupported("a range type with \(name.uppercased())", at: option.location)
      }
    }
    guard let subtype else { throw SQLError(.syntaxError, "type attribute \"subtype\" is required") }
    return .createRange(objectName(body.names("typeName")), subtype: subtype, multirange: multirange)
  }

  func typeStatement(_ type: String, _ body: JSONValue) throws(SQLError) -> Statement? {
    switch type {
    case "CreateEnumStmt":
      return .type(.createEnum(objectName(body.names("typeName")), labels: body.names("vals")))
    case "CreateRangeStmt": return .type(try createRange(body))
    case "AlterEnumStmt":
      let name = objectName(body.names("typeName"))
      if let old = body.optionalString("oldVal") {
        return .type(.renameLabel(name, old, to: body.string("newVal")))
      }
      return .type(
        .addLabel(
          name, body.string("newVal"), neighbour: body.optionalString("newValNeighbor"),
          isAfter: body.flag("newValIsAfter"), ifNotExists: body.flag("skipIfNewValExists")))
    case "CompositeTypeStmt":
      guard let name = body["typevar"] else { return nil }
      let columns = try all(body.list("coldeflist")) { (value) throws(SQLError) in
        try self.column(value["ColumnDef"] ?? value)
      }
      return .type(.createComposite(relationName(name), columns))
    case "CreateDomainStmt":
      let name = objectName(body.names("domainname"))
      let base = try typeName(body["typeName"])
      let constraints = try all(body.list("constraints")) { (value) throws(SQLError) in
        try self.constraint(value["Constraint"] ?? value)
      }
      return .type(
        .createDomain(
          name,
          ColumnDeclaration(
            name: "value", type: base, constraints: constraints,
            collation: body["collClause"].map { $0.names("collname") }, location: base.location)))
    case "AlterDomainStmt":
      return try alterDomain(body).map { .type(.alterDomain(objectName(body.names("typeName")), $0)) }
    case "CreateExtensionStmt":
      return .createExtension(
        CreateExtensionStatement(
          name: body.string("extname"), ifNotExists: body.flag("if_not_exists"), options: options(body.list("options")))
      )
    default: return nil
    }
  }

  private func alterDomain(_ body: JSONValue) throws(SQLError) -> TypeStatement.DomainChange? {
    let name = body.string("name")
    switch body.string("subtype") {
    case "T": return .defaultValue(try optionalExpression(body["def"]))
    case "N": return .notNull(false)
    case "O": return .notNull(true)
    case "C":
      guard let constraint = body["def"]?["Constraint"] else { return nil }
      let added = try self.constraint(constraint)
      return constraint.string("contype") == "CONSTR_NOTNULL" ? .notNull(true) : .addConstraint(added)
    case "X": return .dropConstraint(name, ifExists: body.flag("missing_ok"))
    case "V": return .validateConstraint(name)
    default: return nil
    }
  }

  /// ALTER TYPE name ADD ATTRIBUTE and its like, which the grammar gives as ALTER TABLE.
  func alterAttributes(_ name: RelationName, _ commands: [JSONValue]) throws(SQLError) -> Statement? {
    var changes: [TypeStatement.AttributeChange] = []
    for command in commands {
      let attribute = command.string("name")
      switch command.string("subtype") {
      case "AT_AddColumn":
        guard let column = command["def"]?["ColumnDef"] else { return nil }
        changes.append(.add(try self.column(column)))
      case "AT_DropColumn": changes.append(.drop(attribute, ifExists: command.flag("missing_ok")))
      case "AT_AlterColumnType":
        guard let type = command["def"]?["ColumnDef"]?["typeName"] else { return nil }
        changes.append(.setType(attribute, try typeName(type)))
      default: return nil
      }
    }
    return .type(.alterAttributes(name, changes))
  }

  /// RENAME, SET SCHEMA and OWNER TO of a type or domain; nil: of something else.
  func alterType(_ kind: String, _ object: JSONValue?, _ change: AlterObjectStatement.Change) -> Statement? {
    guard kind == "OBJECT_TYPE" || kind == "OBJECT_DOMAIN", let object else { return nil }
    let names = object["TypeName"]?.names("names") ?? object["List"]?.names("items") ?? []
    return .type(.alter(objectName(names), isDomain: kind == "OBJECT_DOMAIN", change))
  }

  /// `schema.name` as the grammar lists it.
  func objectName(_ words: [String]) -> RelationName {
    RelationName(
      catalog: words.count > 2 ? words[words.count - 3] : nil, schema: words.count > 1 ? words[words.count - 2] : nil,
      name: words.last ?? "", location: -1)
  }
}
