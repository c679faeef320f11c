import EventLoop
import Execution
import Metadata
import SQLPlan
import SQLRoutines
import SQLTree
import SQLTypes

/// CREATE, ALTER, DROP and COMMENT for functions, procedures and aggregates.
@LoopActor
struct RoutineCommands {
  let session: ComputeSession
  private var planner: Planner { session.alterationPlanner(session.image) }

  func run(_ statement: RoutineStatement, text: String) async throws(SQLError) {
    switch statement {
    case .create(let definition): try await create(definition, text: text)
    case .alter(let definition):
      var function = try owned(definition.reference)
      try apply(definition, to: &function)
      if function.key != session.image.functions[function.id]?.key {
        try planner.checkUnusedByTables([function.id])
        if let aggregate = session.image.functions.values.first(where: { $0.typeObjects.contains(function.id) }) {
          throw SQLError(
            .dependentObjectsStillExist, "cannot rename a function that aggregate \(aggregate.name) calls",
            hint: "Drop the aggregate first.")
        }
      }
      try await session.append([.function(.alter(function))])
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
      try planner.checkUnusedByTables(ids)
      if !ids.isEmpty { try await session.append([.function(.drop(ids, isCascade: isCascade))]) }
    }
  }

  private func owned(_ reference: RoutineStatement.Reference) throws(SQLError) -> FunctionDefinition {
    let function = try planner.routine(reference)
    try session.catalog.checkOwner(function.ownerID, reference.kind, function.name)
    return function
  }

  private func create(_ definition: RoutineStatement.Definition, text: String) async throws(SQLError) {
    let name = RelationName(
      schema: definition.reference.name.dropLast().last, name: definition.reference.name.last ?? "")
    let schema = try await session.temporaryObjects.creationSchema(name, isTemporary: false)
    var function = FunctionDefinition(
      id: ObjectID(rawValue: 0), schemaID: schema.id, name: name.name, ownerID: session.roleID, arguments: [],
      result: nil,
      returnsSet: definition.returnsSet, body: definition.standardBody ?? "")
    function.traits = ["kind": definition.reference.kind]
    if definition.standardBody != nil { (function.traits["language"], function.traits["body"]) = ("sql", "standard") }
    if function.isAggregate {
      try session.requireLevel(FeatureLevel.textSearch, for: "CREATE AGGREGATE")
      try planner.define(aggregate: &function, definition, text: text)
    } else {
      try apply(definition, to: &function)
      try planner.sign(&function, definition, text: text)
    }
    if let known = session.image.functionNames[function.key].flatMap({ session.image.functions[$0] }),
      definition.orReplace
    {
      try session.catalog.checkOwner(known.ownerID, definition.reference.kind, known.name)
    }
    if session.settings.flag("check_function_bodies"), !function.isAggregate {
      try planner.check(function.program(), of: function)
    }
    try await session.append([.function(.create(function, orReplace: definition.orReplace))])
  }

  private func apply(_ definition: RoutineStatement.Definition, to function: inout FunctionDefinition) throws(SQLError)
  {
    guard Set(definition.options.map(\.name)).count == definition.options.count else {
      throw SQLError(.syntaxError, "conflicting or redundant options")
    }
    for option in definition.options {
      let value = option.text
      guard !function.isProcedure || ["as", "language", "security", "name", "schema", "owner"].contains(option.name)
      else {
        throw SQLError(.invalidFunctionDefinition, "invalid attribute in procedure definition")
      }
      switch option.name {
      case "as" where definition.standardBody != nil:
        throw SQLError(.invalidFunctionDefinition, "duplicate function body specified")
      case "as": function.body = value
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
      case "name": function.name = value
      case "schema":
        function.schemaID = try session.catalog.allowedSchema(RelationName(schema: value, name: function.name)).id
      case "owner": function.ownerID = try session.definitions.owner(value)
      default:
        throw SQLError(.featureNotSupported, "the option \(option.name.uppercased()) of functions is not supported")
      }
    }
    for statement in definition.settings {
      for (name, value) in try session.settingCommands.stored(statement, among: Array(function.traits.keys)) {
        function.traits[name] = value
      }
    }
  }
}
