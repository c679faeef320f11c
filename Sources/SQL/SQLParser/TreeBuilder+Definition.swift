import SQLTree
import SQLTypes

extension TreeBuilder {
  func createTable(_ body: JSONValue) throws(SQLError) -> Statement {
    guard let relation = body["relation"] else { throw SQLError(.internalError, "CREATE TABLE without a name") }
    var table = CreateTableStatement(name: relationName(relation), ifNotExists: body.flag("if_not_exists"))
    table.isTemporary = relation.string("relpersistence") == "t"
    table.isUnlogged = relation.string("relpersistence") == "u"
    table.onCommit = onCommit(body.string("oncommit"))
    for element in body.list("tableElts") {
      guard let (type, value) = element.node else { continue }
      switch type {
      case "ColumnDef": table.columns.append(try column(value))
      case "Constraint": table.constraints.append(try constraint(value))
      case "TableLikeClause": table.likes.append(try like(value, place: table.columns.count))
      default: table.unsupported = Self.words(type)
      }
    }
    table.partitionBy = try body["partspec"].map { (value) throws(SQLError) in try self.partitionClause(value) }
    let parents = body.list("inhRelations").map(relationNode)
    if let bound = body["partbound"] {
      table.partitionOf = parents.first
      table.bound = try partitionBound(bound)
    } else {
      table.parents = parents
    }
    if body["ofTypename"] != nil { table.unsupported = "CREATE TABLE OF" }
    try checkTablespace(body.optionalString("tablespacename"))
    if body["accessMethod"] != nil { table.unsupported = "USING in CREATE TABLE" }
    table.options = options(body.list("options"))
    if table.unsupported != nil { body.skip() }
    try applyDumpComment(to: &table)
    return .createTable(table)
  }

  private func applyDumpComment(to table: inout CreateTableStatement) throws(SQLError) {
    let locations = table.columns.compactMap(\.type?.location).filter { $0 >= 0 }
    guard let written = locations.compactMap({ DumpComment(behindTypeAt: bytes.dropFirst($0)) }).first else { return }
    guard let comment = written.matching(table.columns.map(\.name)) else {
      throw SQLError(
        .invalidTableDefinition, "the columns do not match those of the mysql_table comment",
        hint: "Restore the table with its original column names, and rename them afterwards.")
    }
    for (name, value) in comment.options.sorted(by: { $0.key < $1.key })
    where !table.options.contains(where: { $0.name == name }) {
      table.options.append(DefinitionOption(name: name, value: .string(value)))
    }
    for place in table.columns.indices
    where comment.unsignedColumns.contains(place) && table.columns[place].type?.name.last == "int8" {
      table.columns[place].type?.modifiers = [.constant(.integer(Int64(SQLType.unsignedBigint.modifier)), location: -1)]
    }
  }

  func column(_ body: JSONValue) throws(SQLError) -> ColumnDeclaration {
    ColumnDeclaration(
      name: body.string("colname"),
      type: try body["typeName"].map { (value) throws(SQLError) in try self.typeName(value) },
      constraints: try columnConstraints(body.list("constraints")),
      collation: body["collClause"].map { $0.names("collname") }, location: body.location)
  }

  func constraint(_ body: JSONValue) throws(SQLError) -> ConstraintDeclaration {
    var constraint = ConstraintDeclaration(
      name: body.optionalString("conname"), kind: try constraintKind(body), location: body.location)
    constraint.isNotValid = body.flag("skip_validation")
    constraint.isNoInherit = body.flag("is_no_inherit")
    constraint.includedColumns = body.names("including")
    constraint.nullsAreEqual = body.flag("nulls_not_distinct")
    constraint.isVirtual = body.string("generated_kind") == "v"
    constraint.indexName = body.optionalString("indexname")
    let isKey = constraint.isKey || body.string("contype") == "CONSTR_EXCLUSION"
    constraint.isDeferrable = isKey && (body.flag("deferrable") || body.flag("initdeferred"))
    constraint.isInitiallyDeferred = isKey && body.flag("initdeferred")
    return constraint
  }

  private func constraintKind(_ body: JSONValue) throws(SQLError) -> ConstraintDeclaration.Kind {
    if ["CONSTR_CHECK", "CONSTR_FOREIGN"].contains(body.string("contype")), !body.flag("is_enforced") {
      throw unsupported("NOT ENFORCED", at: body.location)
    }
    if body.string("contype") == "CONSTR_FOREIGN" { return .foreignKey(try foreignKey(body)) }
    let isKey = ["CONSTR_PRIMARY", "CONSTR_UNIQUE", "CONSTR_EXCLUSION"].contains(body.string("contype"))
    if !isKey, body.flag("deferrable") || body.flag("initdeferred") { return .unsupported("DEFERRABLE") }
    switch body.string("contype") {
    case "CONSTR_NULL": return .null
    case "CONSTR_NOTNULL": return body.names("keys").first.map { .notNullColumn($0) } ?? .notNull
    case "CONSTR_DEFAULT": return .defaultValue(try required(body["raw_expr"]))
    case "CONSTR_IDENTITY":
      return .identity(isAlways: body.string("generated_when") == "a", options: options(body.list("options")))
    case "CONSTR_GENERATED": return .generated(try required(body["raw_expr"]))
    case "CONSTR_CHECK": return .check(try required(body["raw_expr"]))
    case "CONSTR_PRIMARY", "CONSTR_UNIQUE":
      return body.string("contype") == "CONSTR_PRIMARY" ? .primaryKey(body.names("keys")) : .unique(body.names("keys"))
    case "CONSTR_EXCLUSION": return .exclusion(try exclusion(body))
    case "CONSTR_ATTR_NOT_DEFERRABLE", "CONSTR_ATTR_IMMEDIATE": return .unsupported("NOT DEFERRABLE")
    default: return .unsupported("DEFERRABLE")
    }
  }

  private func partitionClause(_ body: JSONValue) throws(SQLError) -> PartitionClause {
    let strategy: PartitionClause.Strategy =
      switch body.string("strategy") {
      case "PARTITION_STRATEGY_HASH": .hash
      case "PARTITION_STRATEGY_LIST": .list
      default: .range
      }
    let keys = try all(body.list("partParams")) { (value) throws(SQLError) -> PartitionClause.Key in
      let element = value["PartitionElem"] ?? value
      if !element.list("opclass").isEmpty { throw self.unsupported("an operator class", at: element.location) }
      if !element.list("collation").isEmpty {
        throw self.unsupported("COLLATE of a partition key", at: element.location)
      }
      if let name = element.optionalString("name") { return .column(name) }
      return .expression(try self.required(element["expr"]))
    }
    return PartitionClause(strategy: strategy, keys: keys, location: body.location)
  }

  func partitionBound(_ body: JSONValue) throws(SQLError) -> PartitionBoundDeclaration {
    let location = body.location
    if body.flag("is_default") { return .standard(location: location) }
    switch body.string("strategy") {
    case "h":
      return .hash(
        modulus: Int(body.integer("modulus")), remainder: Int(body.integer("remainder")), location: location)
    case "l": return .list(try expressions(body.list("listdatums")), location: location)
    default:
      return .range(
        from: try rangeDatums(body.list("lowerdatums")), to: try rangeDatums(body.list("upperdatums")),
        location: location)
    }
  }

  /// In the grammar's output MINVALUE and MAXVALUE are column names.
  private func rangeDatums(_ values: [JSONValue]) throws(SQLError) -> [PartitionBoundDeclaration.RangeDatum] {
    try all(values) { (value) throws(SQLError) in
      switch try self.expression(value) {
      case .column(["minvalue"], isStar: false, location: _): .minimum
      case .column(["maxvalue"], isStar: false, location: _): .maximum
      case let other: .value(other)
      }
    }
  }

  private func exclusion(_ body: JSONValue) throws(SQLError) -> CreateIndexStatement {
    let pairs = body.list("exclusions").compactMap { $0["List"]?.list("items") }.filter { $0.count == 2 }
    var index = CreateIndexStatement(
      name: nil, table: RelationName(name: ""), parts: try all(pairs.map { $0[0] }, indexPart), isUnique: false,
      ifNotExists: false)
    index.operators = pairs.map { $0[1]["List"]?.names("items").last ?? "" }
    index.method = body.optionalString("access_method") ?? "btree"
    (index.including, index.options) = (body.names("including"), options(body.list("options")))
    index.condition = try optionalExpression(body["where_clause"])
    return index
  }

  private func indexPart(_ value: JSONValue) throws(SQLError) -> CreateIndexStatement.Part {
    let element = value["IndexElem"] ?? value
    let key: CreateIndexStatement.Key =
      if let name = element.optionalString("name") { .column(name) } else { .expression(try required(element["expr"])) }
    var part = CreateIndexStatement.Part(
      key: key, isDescending: element.string("ordering") == "SORTBY_DESC",
      nulls: nullsOrder(element.string("nulls_ordering")), operatorClass: element.names("opclass").last)
    part.collation = element.names("collation")
    return part
  }

  func createIndex(_ body: JSONValue) throws(SQLError) -> Statement {
    guard let relation = body["relation"] else { throw SQLError(.internalError, "CREATE INDEX without a table") }
    try checkTablespace(body.optionalString("tableSpace"))
    let parts = try all(body.list("indexParams"), indexPart)
    var index = CreateIndexStatement(
      name: body.optionalString("idxname"), table: relationName(relation), parts: parts, isUnique: body.flag("unique"),
      ifNotExists: body.flag("if_not_exists"))
    index.isConcurrent = body.flag("concurrent")
    (index.nullsAreEqual, index.options) = (body.flag("nulls_not_distinct"), options(body.list("options")))
    index.method = body.optionalString("accessMethod") ?? "btree"
    index.including = body.list("indexIncludingParams").map { ($0["IndexElem"] ?? $0).string("name") }
    index.condition = try optionalExpression(body["whereClause"])
    return .createIndex(index)
  }

  func createSequence(_ body: JSONValue) throws(SQLError) -> Statement {
    guard let relation = body["sequence"] else { throw SQLError(.internalError, "CREATE SEQUENCE without a name") }
    var sequence = CreateSequenceStatement(
      name: relationName(relation), ifNotExists: body.flag("if_not_exists"), options: options(body.list("options")))
    sequence.isTemporary = relation.string("relpersistence") == "t"
    return .createSequence(sequence)
  }

  func createView(_ body: JSONValue) throws(SQLError) -> Statement {
    guard let view = body["view"] else { throw SQLError(.internalError, "CREATE VIEW without a name") }

    let query = try selectNode(body["query"])

    var statement = CreateViewStatement(
      name: relationName(view), columnNames: body.names("aliases"), query: query, queryText: textBehindAs(),
      orReplace: body.flag("replace"))
    statement.isTemporary = view.string("relpersistence") == "t"
    statement.options = options(body.list("options"))
    let tokens = ownTokens
    if let check = ["LOCAL_CHECK_OPTION": "local", "CASCADED_CHECK_OPTION": "cascaded"][body.string("withCheckOption")],
      let start = tokens.firstIndex(where: { $0.keyword == "as" }),
      let end = tokens.lastIndex(where: { $0.keyword == "with" })
    {
      statement.options.append(DefinitionOption(name: "check_option", value: .string(check)))
      statement.queryText = text(tokens[start + 1].start, tokens[end - 1].end)
    }
    if query.with?.location == -1, let open = tokens.firstIndex(where: { $0.keyword == "(" }),
      let close = tokens.first(where: { $0.keyword == ")" })
    {
      let name = tokens[open - 1]
      statement.queryText =
        "WITH RECURSIVE \(text(name.start, close.end)) AS (\(statement.queryText)\n) TABLE \(text(name.start, name.end))"
    }
    return .createView(statement)
  }

  /// The text of a view's query: everything after the first AS outside parentheses. AS is a reserved word, so no
  /// earlier name can be confused with it.
  func textBehindAs() -> String {
    bytes.withUnsafeBufferPointer { all in
      var scanner = SQLScanner(UnsafeBufferPointer(rebasing: all[..<statementEnd]), from: statementStart)
      var depth = 0
      while let token = scanner.next() {
        if scanner.isSign(token, UInt8(ascii: "(")) { depth += 1 }
        if scanner.isSign(token, UInt8(ascii: ")")) { depth -= 1 }
        guard depth == 0, scanner.matches(token, "as"), let first = scanner.next() else { continue }
        var end = statementEnd
        while end > first.start, all[end - 1] == 32 || (9...13).contains(all[end - 1]) { end -= 1 }
        return String(decoding: all[first.start..<end], as: UTF8.self)
      }
      return ""
    }
  }

  func drop(_ body: JSONValue) -> Statement {
    let names = body.list("objects").map { object -> QualifiedName in
      if let items = object["List"] { return items.names("items") }
      if let type = object["TypeName"] { return type.names("names") }
      if let function = object["ObjectWithArgs"] { return function.names("objname") }
      return [object.name]
    }
    let kind: DropStatement.Kind
    switch body.string("removeType") {
    case "OBJECT_TABLE": kind = .table
    case "OBJECT_INDEX": kind = .index
    case "OBJECT_SEQUENCE": kind = .sequence
    case "OBJECT_VIEW": kind = .view
    case "OBJECT_SCHEMA": kind = .schema
    case "OBJECT_MATVIEW": kind = .materializedView
    case "OBJECT_TYPE": kind = .type
    case "OBJECT_DOMAIN": kind = .domain
    case "OBJECT_EXTENSION": kind = .installedExtension
    case let other: kind = .other(other.dropFirst("OBJECT_".count).map { $0 == "_" ? " " : String($0) }.joined())
    }
    return .drop(
      DropStatement(
        kind: kind, names: names, ifExists: body.flag("missing_ok"),
        isCascade: body.string("behavior") == "DROP_CASCADE"))
  }
}
