import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes

/// The mappings of CREATE and ALTER TEXT SEARCH CONFIGURATION.
@LoopActor
struct SearchCommands {
  let session: ComputeSession

  func define(_ function: inout FunctionDefinition, _ options: [DefinitionOption]) throws(SQLError) {
    try session.requireLevel(FeatureLevel.postgreSQL18, for: "CREATE TEXT SEARCH CONFIGURATION")
    guard session.image.functionNames[function.key] == nil else {
      throw SQLError(.uniqueViolation, "text search configuration \"\(function.shownName)\" already exists")
    }
    if let unknown = options.first(where: { !["parser", "copy"].contains($0.name) }) {
      throw SQLError(.syntaxError, "text search configuration parameter \"\(unknown.name)\" not recognized")
    }
    guard options.count == 1 else { throw SQLError(.syntaxError, "cannot specify both PARSER and COPY options") }
    let name = if case .name(let words) = options[0].value { Self.text(words) } else { options[0].value.text }
    if options[0].name == "copy" {
      let own = session.state.planner().names.searchConfiguration(named: name)?.searchConfiguration
      function.searchConfiguration = if let own { own } else { try SearchConfiguration(.named(name)) }
    } else if ["default", "pg_catalog.default"].contains(name.replacing("\"", with: "")) {
      function.searchConfiguration = SearchConfiguration(oid: 0, mapping: "")
    } else {
      throw SQLError(.undefinedObject, "text search parser \"\(name)\" does not exist")
    }
  }

  func changed(_ old: FunctionDefinition, by change: RoutineStatement.MappingChange) throws(SQLError)
    -> FunctionDefinition
  {
    let kinds = try change.tokens.map { name throws(SQLError) in
      guard let kind = TokenKind.allCases.first(where: { $0.alias == name }) else {
        throw SQLError(.invalidParameterValue, "token type \"\(name)\" does not exist")
      }
      return kind
    }
    let given = try change.dictionaries.map(dictionary)
    let former = old.searchConfiguration?.dictionaries ?? [:]
    var new = old
    for kind in kinds.isEmpty ? TokenKind.allCases : kinds {
      var list: [UInt32]? = given
      switch change.action {
      case .add where former[kind] != nil:
        throw SQLError(
          .uniqueViolation, "mapping for token type \"\(kind.alias)\" already exists", hint: "Use ALTER MAPPING.")
      case .add, .alter: break
      case .replace: list = former[kind]?.map { $0 == given[0] ? given[1] : $0 }
      case .drop(let ifExists):
        list = nil
        guard former[kind] == nil else { break }
        let message = "mapping for token type \"\(kind.alias)\" does not exist"
        guard ifExists else { throw SQLError(.undefinedObject, message) }
        session.report(.notice(message + ", skipping"))
      }
      new.searchConfiguration?.dictionaries[kind] = list
    }
    if new != old { try checkIsInNoTablet(old) }
    return new
  }

  private func dictionary(_ words: QualifiedName) throws(SQLError) -> UInt32 {
    if let schema = words.dropLast().last, schema != "pg_catalog" { _ = try session.catalog.schema(schema) }
    guard let oid = SearchLanguage.dictionaries.first(where: { $0.name == words.last })?.oid,
      oid != SearchLanguage.unaccentOID || session.image.hasExtension("unaccent")
    else {
      throw SQLError(.undefinedObject, "text search dictionary \"\(words.joined(separator: "."))\" does not exist")
    }
    return oid
  }

  /// The SQL of indexes, checks and partition keys has a copy of the mapping, which would stay as it is.
  private func checkIsInNoTablet(_ function: FunctionDefinition) throws(SQLError) {
    let (image, mark) = (session.image, SearchConfigurationList.mark(of: function.id.rawValue))
    func uses(_ table: TableDefinition) -> Bool {
      let values = image.indexes(of: table.id).flatMap { $0.parts.map(\.expression) + [$0.options.condition] }
      return (values.compactMap(\.self) + (table.partitioning?.expressions ?? [])).contains {
        $0.storageExpression.contains(mark)
      } || table.checks.contains { $0.storageExpression.contains(mark) }
    }
    guard let table = image.tables.values.filter(uses).min(by: { $0.id < $1.id }) else { return }
    throw SQLError(
      .featureNotSupported, "changing a text search configuration that an index or a check uses is not supported",
      detail: "Table \(table.name) uses \(function.shownName).",
      hint: "Drop the index or check, and create it again afterwards.")
  }

  private static func text(_ words: QualifiedName) -> String {
    words.map(TextFunctions.quoteIdentifier).joined(separator: ".")
  }
}
