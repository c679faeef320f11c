import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLRoutines
import SQLTree
import SQLTypes

/// CREATE, ALTER, DROP and COMMENT for functions, procedures, aggregates, operators, casts, collations and text search configurations.
@LoopActor
struct RoutineCommands {
  let session: ComputeSession
  private var planner: Planner { session.state.alterationPlanner(session.image) }

  func run(_ statement: RoutineStatement, text: String) async throws(SQLError) {
    switch statement {
    case .create(let definition) where definition.reference.kind == "cast": try await createCast(definition)
    case .create(let definition): try await create(definition, text: text)
    case .alter(let definition):
      let old = try owned(definition.reference)
      var function = old
      try apply(definition, to: &function)
      if function.key != old.key { return try await rename(old, to: function) }
      if function.isStrict == old.isStrict {
        try await session.append([.function(.alter(function))])
      } else {
        try await InlinedFunctions(session: session).append(.function(.alter(function)), changesBody: false)
      }
    case .alterMapping(let reference, let change):
      if (try? planner.routine(reference)) == nil, let builtIn = try? SearchLanguage.named(reference.name.last ?? "") {
        throw SQLError(
          .featureNotSupported, "changing a built-in text search configuration is not supported",
          hint: "Change a copy: CREATE TEXT SEARCH CONFIGURATION own (COPY = \(builtIn.name)).")
      }
      try await session.catalogWriter.append(deriving: { () throws(SQLError) in
        [.function(.alter(try SearchCommands(session: session).changed(owned(reference), by: change)))]
      })
    case .comment(let reference, let text):
      try await session.append([.setComment(Comment(objectID: owned(reference).id, subject: .object, text: text))])
    case .drop(let references, let ifExists, let isCascade):
      var ids: [ObjectID] = []
      for reference in references {
        do { ids.append(try owned(reference).id) } catch {
          guard ifExists, [.undefinedFunction, .undefinedObject, .invalidSchemaName].contains(error.sqlState) else {
            throw error
          }
          session.report(.notice(error.message + ", skipping"))
        }
      }
      guard !ids.isEmpty else { return }
      try await DropCommands(session: session).append(
        [.function(.drop(ids, isCascade: isCascade))], isCascade: isCascade)
    }
  }

  private func rename(_ old: FunctionDefinition, to function: FunctionDefinition) async throws(SQLError) {
    if let aggregate = session.image.functions.values.first(where: { $0.typeObjects.contains(function.id) }) {
      throw SQLError(
        .dependentObjectsStillExist, "cannot rename a function that \(aggregate.kind) \(aggregate.name) calls",
        hint: "Drop the \(aggregate.kind) first.")
    }
    let command = Command.function(.alter(function))
    // The casts change no meaning, so they may stay if the rename fails.
    let overload = NewOverload(session: session, function: function)
    if try !overload.casts(before: command).isEmpty {
      try await session.catalogWriter.append(deriving: { () throws(SQLError) in try overload.casts(before: command) })
    }
    try await session.definitions.append(renaming: command, from: old.name == function.name ? nil : old.name)
  }

  private func owned(_ reference: RoutineStatement.Reference) throws(SQLError) -> FunctionDefinition {
    let function = try planner.routine(reference)
    try session.catalog.checkOwner(function.ownerID, reference.kind, function.shownName)
    return function
  }

  private func create(_ definition: RoutineStatement.Definition, text: String) async throws(SQLError) {
    let name = RelationName(
      schema: definition.reference.name.dropLast().last, name: definition.reference.name.last ?? "")
    let schema = try await session.temporaryObjects.creationSchema(name, isTemporary: false)
    var function = FunctionDefinition(
      id: ObjectID(rawValue: 0), schemaID: schema.id,
      name: FunctionDefinition.prefix(of: definition.reference.kind) + name.name, ownerID: session.roleID,
      arguments: [],
      result: nil,
      returnsSet: definition.returnsSet, body: definition.standardBody ?? "")
    function.traits = ["kind": definition.reference.kind]
    if definition.standardBody != nil { (function.traits["language"], function.traits["body"]) = ("sql", "standard") }
    if function.isAggregate || !function.isRoutine {
      try session.requireLevel(FeatureLevel.applications, for: "CREATE \(function.kind.uppercased())")
    }
    switch function.kind {
    case "aggregate": try planner.define(aggregate: &function, definition, text: text)
    case "operator": try planner.define(operator: &function, definition)
    case FunctionDefinition.searchKind: try SearchCommands(session: session).define(&function, definition.options)
    case "collation":
      guard session.image.functionNames[function.key] == nil else {
        let message = "collation \"\(name.name)\" already exists"
        guard definition.options.contains(where: { $0.name == "if not exists" }) else {
          throw SQLError(.duplicateObject, message)
        }
        return session.report(.skipped(.duplicateObject, message + ", skipping"))
      }
      try planner.define(collation: &function, definition.options)
      if function.traits["provider"] == "libc", let locale = function.traits["locale"],
        Planner.collation(locale, true)?.locale != nil
      {
        session.report(.sortedByICU(locale))
      }
    default:
      try apply(definition, to: &function)
      try planner.sign(&function, definition, text: text)
      if !function.isMySQL { function.level = session.image.featureLevel }
      function = function.keepingOlderTypes(in: session.image)
    }
    for type in function.arguments.map(\.type) where type.isPolymorphicRange {
      try session.requireLevel(FeatureLevel.moreDefinitions, for: "type \(type.displayName)")
    }
    let known = session.image.functionNames[function.key].flatMap { session.image.functions[$0] }
    if let known, definition.orReplace {
      try session.catalog.checkOwner(known.ownerID, definition.reference.kind, known.name)
    }
    if session.state.settings.flag("check_function_bodies"), !function.isAggregate, function.isRoutine {
      let program = try function.program()
      if let name = program.shadowingNames.first,
        ExtraErrors(planner.session.settings[ExtraErrors.setting]).has("shadowed_variables")
      {
        throw SQLError(.duplicateAlias, "variable \"\(name)\" shadows a previously defined variable")
      }
      try planner.check(program, of: function)
    }
    if definition.standardBody != nil { bindBody(of: &function) }
    let command = Command.function(.create(function, orReplace: definition.orReplace))
    if let known {
      return try await InlinedFunctions(session: session).append(command, changesBody: known.body != function.body)
    }
    try await session.catalogWriter.append(deriving: { () throws(SQLError) in
      try NewOverload(session: session, function: function).casts(before: command) + [command]
    })
  }

  /// A failure is only a warning, because a dump of an earlier release may create a function before the objects that it names.
  private func bindBody(of function: inout FunctionDefinition) {
    do { function = try planner.bindingBody(of: function) } catch {
      let message = "names in \(function.kind) \(function.name) will be looked up when it runs: \(error.message)"
      session.report(.warning(error.sqlState, message, hint: error.hint))
    }
  }

  /// A cast has no schema in SQL. It is kept in that of the type whose owner makes it.
  private func createCast(_ definition: RoutineStatement.Definition) async throws(SQLError) {
    try session.requireLevel(FeatureLevel.applications, for: "CREATE CAST")
    let image = session.image
    var cast = FunctionDefinition(
      id: ObjectID(rawValue: 0), schemaID: ObjectID(rawValue: 0), name: FunctionDefinition.castName,
      ownerID: session.roleID,
      arguments: [], result: nil, body: "")
    cast.traits["kind"] = "cast"
    try planner.define(cast: &cast, definition)
    let own = cast.arguments.compactMap { image.types[ObjectID(rawValue: $0.type.oid)] }.first {
      (try? session.catalog.checkOwner($0.ownerID, "type", $0.name)) != nil
    }
    guard own != nil || session.isSuperuser else {
      throw SQLError(.insufficientPrivilege, "must be owner of the source type or the target type")
    }
    cast.schemaID = if let own { own.schemaID } else { try session.catalog.schema("public").id }
    try await session.append([.function(.create(cast, orReplace: false))])
  }

  private func apply(_ definition: RoutineStatement.Definition, to function: inout FunctionDefinition) throws(SQLError)
  {
    guard Set(definition.options.map(\.name)).count == definition.options.count else {
      throw SQLError(.syntaxError, "conflicting or redundant options")
    }
    let isUnaccent =
      definition.options.contains { $0.value == .names(FunctionDefinition.unaccentInC) }
      && definition.options.contains { $0.name == "language" && $0.text.lowercased() == "c" }
    for option in definition.options {
      let value = option.text
      guard !function.isProcedure || ["as", "language", "security", "name", "schema", "owner"].contains(option.name)
      else {
        throw SQLError(.invalidFunctionDefinition, "invalid attribute in procedure definition")
      }
      switch option.name {
      case "as" where definition.standardBody != nil:
        throw SQLError(.invalidFunctionDefinition, "duplicate function body specified")
      case "as" where isUnaccent:
        (function.body, function.traits["symbol"]) = ("SELECT pg_catalog.unaccent($1, $2)", value)
      case "as": function.body = value
      case "language" where isUnaccent:
        guard session.isSuperuser else { throw SQLError(.insufficientPrivilege, "permission denied for language c") }
        function.traits[option.name] = "sql"
      case "language" where !["sql", "plpgsql", "mysql"].contains(value.lowercased()):
        throw SQLError(
          .featureNotSupported, "functions in language \"\(value)\" are not supported",
          hint: "The languages are sql and plpgsql.")
      case "leakproof" where value == "true" && !session.isSuperuser:
        throw SQLError(.insufficientPrivilege, "only superuser can define a leakproof function")
      case "language", "parallel", "cost", "rows", "leakproof": function.traits[option.name] = value.lowercased()
      case "volatility": function.volatility = .init(rawValue: value) ?? .volatile
      case "strict": function.isStrict = value == "true"
      case "security": function.traits[option.name] = value == "true" ? "definer" : nil
      case "name": function.name = FunctionDefinition.prefix(of: function.kind) + value
      case "schema":
        function.schemaID = try session.catalog.allowedSchema(RelationName(schema: value, name: function.name)).id
      case "owner": function.ownerID = try session.definitions.owner(value)
      default:
        throw SQLError(.featureNotSupported, "the option \(option.name.uppercased()) of functions is not supported")
      }
    }
    for statement in definition.settings {
      for (name, value) in try session.settingCommands.stored(statement, among: function.settings.map(\.name)) {
        function[setting: name] = value
      }
    }
  }
}
