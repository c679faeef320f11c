import SQLTree
import SQLTypes

// Rules, and the operators, casts and collations of users.
extension TreeBuilder {
  func rule(_ body: JSONValue) throws(SQLError) -> AttachmentStatement.Rule {
    var rule = AttachmentStatement.Rule()
    (rule.event, rule.isInstead, rule.orReplace) = (
      String(body.string("event").dropFirst("CMD_".count)), body.flag("instead"), body.flag("replace")
    )
    guard rule.event != "SELECT" else { throw unsupported("a rule ON SELECT") }
    let tokens = ownTokens
    let head = tokens.prefix { $0.depth > 0 || $0.keyword != "do" }
    let condition = head.drop { $0.keyword != "where" }.dropFirst()
    rule.condition = condition.first.map { text($0.start, condition.last!.end) } ?? ""
    if let word = tokens.dropFirst(head.count).first, let next = tokens.dropFirst(head.count + 1).first {
      rule.runsForEachRow = text(word.end, next.start).contains(AttachmentStatement.Rule.eachRowMark)
    }
    guard !body.list("actions").isEmpty else { return rule }
    var rest = tokens.dropFirst(head.count + 1).drop { ["instead", "also"].contains($0.keyword) }
    func isSign(_ token: SQLToken?, _ sign: String) -> Bool { token.map { text($0.start, $0.end) } == sign }
    if isSign(rest.first, "(") { rest = rest.dropFirst().dropLast() }
    rule.statements = rest.split { isSign($0, ";") }.map { text($0.first!.start, $0.last!.end) }
    return rule
  }

  static let searchKind = "text search configuration"

  /// ALTER TEXT SEARCH CONFIGURATION … MAPPING.
  func mappingChange(_ body: JSONValue) -> RoutineStatement {
    let kind = body.string("kind")
    var action: RoutineStatement.MappingChange.Action =
      kind.hasSuffix("ADD_MAPPING") ? .add : .drop(ifExists: body.flag("missing_ok"))
    if body.flag("override") { action = .alter }
    if body.flag("replace") { action = .replace }
    return .alterMapping(
      .init(body.names("cfgname"), types: nil, kind: Self.searchKind),
      .init(
        action, tokens: body.names("tokentype"),
        dictionaries: body.list("dicts").map { $0["List"]?.names("items") ?? [] }))
  }

  /// CREATE OPERATOR, COLLATION and TEXT SEARCH CONFIGURATION.
  func definition(_ body: JSONValue, kind: String) throws(SQLError) -> RoutineStatement {
    var definition = RoutineStatement.Definition(.init(body.names("defnames"), types: nil, kind: kind))
    if body.flag("if_not_exists") { definition.options = [DefinitionOption(name: "if not exists", value: .none)] }
    for item in body.list("definition") {
      let (name, value) = (item["DefElem"]?.string("defname").lowercased() ?? "", item["DefElem"]?["arg"])
      if ["leftarg", "rightarg"].contains(name), let type = value?["TypeName"] {
        definition.parameters.append(
          .init(name: name, type: try typeName(type, inRoutine: true), mode: "i", standard: nil))
      } else {
        definition.options.append(DefinitionOption(name: name, value: options([item])[0].value))
      }
    }
    definition.parameters.sort { $0.name < $1.name }
    return .create(definition)
  }

  /// CREATE CAST. Its parameters are the source, the target, and those of its function.
  func castDefinition(_ body: JSONValue) throws(SQLError) -> RoutineStatement {
    guard body["func"] != nil || body.flag("inout") else { throw unsupported("a cast WITHOUT FUNCTION") }
    var definition = RoutineStatement.Definition(.init([], types: nil, kind: "cast"))
    var types = try [typeName(body["sourcetype"], inRoutine: true), typeName(body["targettype"], inRoutine: true)]
    let context = body.string("context").dropFirst("COERCION_".count).lowercased()
    definition.options = [DefinitionOption(name: "context", value: .string(context))]
    if let function = body["func"] {
      let reference = try routineReference(function, kind: "function")
      definition.options.append(DefinitionOption(name: "function", value: .name(reference.name)))
      types += reference.types ?? [types[0]]
    }
    definition.parameters = types.map { .init(name: "", type: $0, mode: "i", standard: nil) }
    return .create(definition)
  }

  /// An object as DROP, ALTER and COMMENT name it.
  func reference(_ object: JSONValue, kind: String) throws(SQLError) -> RoutineStatement.Reference {
    switch kind {
    case "collation", Self.searchKind: return .init(object["List"]?.names("items") ?? [], types: nil, kind: kind)
    case "cast", "operator":
      // A prefix operator has NONE for its left type.
      let listed = (object["List"]?.list("items") ?? object["ObjectWithArgs"]?.list("objargs") ?? []).compactMap {
        $0["TypeName"]
      }
      let types = try all(listed) { (type) throws(SQLError) in try typeName(type, inRoutine: true) }
      return .init(object["ObjectWithArgs"]?.names("objname") ?? [], types: types, kind: kind)
    default: return try routineReference(object, kind: kind)
    }
  }
}
