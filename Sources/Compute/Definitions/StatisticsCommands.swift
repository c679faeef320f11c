import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes

/// CREATE, ALTER, DROP and COMMENT ON STATISTICS.
@LoopActor
struct StatisticsCommands {
  let session: ComputeSession
  let statement: StatisticsStatement

  private static let (maximumKeys, maximumTarget) = (8, Int64(10_000))

  func run() async throws(SQLError) {
    let commands = try statement.names.map(RelationName.init(words:)).map(command).compactMap(\.self)
    if !commands.isEmpty { try await session.append(commands) }
  }

  private func command(for name: RelationName) throws(SQLError) -> Command? {
    if case .create(let table, let kinds, let columns, let expressions) = statement.action {
      var object = StatisticsObject(schemaID: try session.catalog.allowedSchema(name).id, ownerID: session.roleID)
      (object.kinds, object.columns, object.expressions) = (kinds, columns, expressions)
      return try creation(of: object, named: name.name, on: table)
    }
    guard var attachment = try owned(name) else { return nil }
    switch statement.action {
    case .create: break
    case .drop: return .attachment(.drop(attachment.id, parentID: attachment.parentID))
    case .comment(let text): return .setComment(Comment(objectID: attachment.id, subject: .object, text: text))
    case .rename(let new):
      if let schema = attachment.statisticsObject?.schemaID { try session.catalog.check(.create, on: schema) }
      attachment.name = new
    case .setSchema(let schema):
      attachment.statisticsObject?.schemaID = try session.catalog.allowedSchema(
        RelationName(schema: schema, name: name.name)
      ).id
    case .setOwner(let role): attachment.statisticsObject?.ownerID = try session.definitions.owner(role)
    case .setTarget(let target):
      guard target >= -1 else { throw SQLError(.invalidParameterValue, "statistics target \(target) is too low") }
      if target > Self.maximumTarget {
        session.report(.warning(.invalidParameterValue, "lowering statistics target to \(Self.maximumTarget)"))
      }
      attachment.statisticsObject?.target = Int32(min(target, Self.maximumTarget))
    }
    return .attachment(.set(attachment))
  }

  /// nil if IF EXISTS skips it.
  private func owned(_ name: RelationName) throws(SQLError) -> Attachment? {
    if let schema = name.schema, !statement.maySkip { _ = try session.catalog.schema(schema) }
    let schemas = try session.catalog.searchedSchemas(for: name).map(\.id)
    guard let found = session.image.statisticsObject(named: name.name, in: schemas),
      let owner = found.statisticsObject?.ownerID
    else {
      let message = "statistics object \"\((name.schema.map { $0 + "." } ?? "") + name.name)\" does not exist"
      guard statement.maySkip else { throw SQLError(.undefinedObject, message) }
      session.report(.notice(message + ", skipping"))
      return nil
    }
    try session.catalog.checkOwner(owner, found.kind, found.name)
    return found
  }

  /// nil if IF NOT EXISTS skips it.
  private func creation(of given: StatisticsObject, named name: String, on tableName: RelationName) throws(SQLError)
    -> Command?
  {
    let relation = try session.catalog.relation(tableName)
    guard case .table(let table) = relation else {
      throw SQLError(.wrongObjectType, "cannot define statistics for relation \"\(relation.name)\"")
    }
    try session.catalog.checkOwner(of: relation)
    if statement.maySkip, session.image.statisticsObject(named: name, in: [given.schemaID]) != nil {
      session.report(.skipped(.duplicateObject, "statistics object \"\(name)\" already exists, skipping"))
      return nil
    }
    try Self.check(given, on: table)
    let planner = session.state.alterationPlanner(session.image)
    let expressions = try given.expressions.map { (text) throws(SQLError) in
      try planner.condition(text, on: table, rows: [table.name], isValue: true)
    }
    var object = given
    object.columns = table.declaredColumns.map(\.name).filter(given.columns.contains)
    object.expressions = expressions.map(\.text)
    if given.columns.count + expressions.count > 1 {
      object.kinds = StatisticsObject.allKinds.filter { given.kinds.isEmpty || given.kinds.contains($0) }
    }
    var attachment = Attachment(of: table.id, name: name, .statisticsObject(object))
    attachment.columns = object.columns + expressions.flatMap(\.columns)
    attachment.dependencies = [object.schemaID, object.ownerID] + expressions.flatMap(\.dependencies)
    return .attachment(.set(attachment))
  }

  private static func check(_ object: StatisticsObject, on table: TableDefinition) throws(SQLError) {
    let (columns, expressions) = (object.columns, object.expressions)
    let missing = columns.first { table.columnNumber($0) == nil }
    let unknown = object.kinds.first { !StatisticsObject.allKinds.contains($0) }
    let faults: [(Bool, SQLState, String)] = [
      (
        columns.count + expressions.count > maximumKeys, .tooManyColumns,
        "cannot have more than \(maximumKeys) columns in statistics"
      ),
      (missing != nil, .undefinedColumn, "column \"\(missing ?? "")\" does not exist"),
      (
        columns.isEmpty && expressions.count == 1 && !object.kinds.isEmpty, .featureNotSupported,
        "when building statistics on a single expression, statistics kinds may not be specified"
      ),
      (unknown != nil, .syntaxError, "unrecognized statistics kind \"\(unknown ?? "")\""),
      (
        columns.count == 1 && expressions.isEmpty, .invalidObjectDefinition,
        "extended statistics require at least 2 columns"
      ),
      (Set(columns).count < columns.count, .duplicateColumn, "duplicate column name in statistics definition"),
      (Set(expressions).count < expressions.count, .duplicateColumn, "duplicate expression in statistics definition"),
    ]
    if let (_, state, message) = faults.first(where: \.0) { throw SQLError(state, message) }
  }
}
