import EventLoop
import Execution
import Metadata
import MySQLParser
import MySQLSessions
import MySQLValues
import SQLPlanner
import SQLTree
import SystemCatalog

/// CREATE, ALTER and DROP of stored programs. Each is a function of the catalog; a trigger also has an attachment.
@LoopActor
struct MySQLProgramCommands {
  let definitions: MySQLDefinitionCommands

  private var session: ComputeSession { definitions.session }
  private var backend: MySQLBackend { definitions.backend }

  private func find(_ kind: MySQLProgram.Kind, _ name: RelationName) throws(SQLError) -> StoredProgram? {
    guard let database = name.schema ?? backend.variables.database else {
      throw SQLError(mysql: 1046, "No database selected")
    }
    return session.image.storedProgram(kind, named: name.name, in: database)
  }

  private func missing(_ kind: MySQLProgram.Kind, _ name: RelationName) -> SQLError {
    switch kind {
    case .trigger: SQLError(mysql: 1360, "Trigger does not exist")
    case .event: SQLError(mysql: 1539, "Unknown event '\(name.name)'")
    default:
      SQLError(
        mysql: 1305,
        "\(kind.rawValue.uppercased()) \(name.schema ?? backend.variables.database ?? "").\(name.name) does not exist")
    }
  }

  /// Its definer may change it, and so may all who may drop the tables of its database.
  private func checkMayChange(_ program: StoredProgram) throws(SQLError) {
    if let table = program.attachment?.parentID { return try session.catalog.check(.trigger, on: table) }
    guard
      !session.image.privileges(of: session.roleID, on: program.function.schemaID, scope: .contents).contains(.create)
    else { return }
    try session.catalog.checkOwner(
      program.function.ownerID, program.definition.kind.rawValue, program.definition.name.name)
  }

  /// One record with the statement, as other definitions have.
  private func record(_ body: () async throws(SQLError) -> Void) async throws(SQLError) {
    try await definitions.atomically { () throws(SQLError) in
      try await session.state.stating(definitions.text, body)
    }
  }

  func create(_ written: MySQLProgram, orReplace: Bool, ifNotExists: Bool) async throws(SQLError) {
    guard session.image.featureLevel >= FeatureLevel.textSearch else {
      throw SQLError(
        .featureNotSupported, "stored programs need feature level \(FeatureLevel.textSearch)",
        hint: "Once all nodes run this version: kunlog cluster upgrade")
    }
    var definition = written
    definition.name.schema = written.name.schema ?? written.trigger?.table.schema
    (definition.modeText, definition.collation) = (backend.variables.text("sql_mode"), literalCollation)
    let known = try find(written.kind, definition.name)
    if known != nil, !orReplace {
      let number = [.trigger: 1359, .event: 1537][written.kind] ?? 1304
      return try definitions.refuse(
        SQLError(mysql: number, "\(written.kind.rawValue.uppercased()) \(written.name.name) already exists"),
        onlyWarns: ifNotExists)
    }
    if written.schedule != nil, try await !resolveSchedule(&definition) { return }
    let table = try written.trigger.map { trigger throws(SQLError) in try triggerTable(trigger, of: definition.name) }
    let schema = if let table { table.schemaID } else { try allowedSchema(definition.name, for: written.kind) }
    if session.image.featureLevel >= FeatureLevel.mysqlPrograms {
      try definition.inherit(session.image.mysqlCollation(ofSchema: schema))
    }
    let function = try function(
      definition, in: schema, owner: definitions.definer(named: written.definer) ?? session.roleID)
    if let known { try checkMayChange(known) }
    try await record { () throws(SQLError) in
      // A function stays when PostgreSQL's dialect drops its trigger.
      if let old = known?.function.id ?? (table == nil ? nil : session.image.functionNames[function.key]) {
        try await session.append([.function(.drop([old], isCascade: table != nil))])
      }
      try await session.append([.function(.create(function, orReplace: false))])
      guard let id = session.image.functionNames[function.key] else { return }
      try await session.append([.privilege(.revoke(.execute, on: [id], from: [nil], grantOptionOnly: false))])
      if let table { try await session.append([.attachment(.set(attachment(definition, function: id, on: table)))]) }
    }
  }

  func alter(_ change: MySQLProgram) async throws(SQLError) {
    guard let known = try find(change.kind, change.name) else { throw missing(change.kind, change.name) }
    try checkMayChange(known)
    var change = change
    (change.modeText, change.collation) = (backend.variables.text("sql_mode"), literalCollation)
    var definition = known.definition.altered(by: change)
    if change.schedule != nil, try await !resolveSchedule(&definition) { return }
    let schema =
      if let name = change.newName { try allowedSchema(name, for: change.kind) } else { known.function.schemaID }
    // Nobody may put statements of their own into another one's event.
    let owner =
      try definitions.definer(named: change.definer) ?? (change.body == nil ? known.function.ownerID : session.roleID)
    var function = try function(definition, in: schema, owner: owner)
    function.id = known.function.id
    if change.kind == .event, change.schedule == nil { function.mysqlTimeZone = known.function.mysqlTimeZone }
    try await record { () throws(SQLError) in try await session.append([.function(.alter(function))]) }
  }

  func drop(_ kind: MySQLProgram.Kind, _ name: RelationName, ifExists: Bool) async throws(SQLError) {
    guard let known = try find(kind, name) else {
      return try definitions.refuse(missing(kind, name), onlyWarns: ifExists)
    }
    try checkMayChange(known)
    try await record { () throws(SQLError) in
      let views = definitions.views(reading: known.function.id).map {
        PostponedView($0, session.state.alterationPlanner(session.image))
      }
      let drops: [Command] = views.isEmpty ? [] : [.dropViews(views.map(\.definition.id), isCascade: false)]
      try await session.append(drops + [.function(.drop([known.function.id], isCascade: kind == .trigger))])
      for view in views { try await definitions.postpone(view) }
    }
  }

  /// Drops the functions of triggers whose tables have gone.
  func dropUnused(_ triggers: [Attachment]) async throws(SQLError) {
    let ids = triggers.filter { session.image.mysqlOrder(of: $0) != nil }.compactMap(\.trigger?.functionID)
    if !ids.isEmpty {
      try await record { () throws(SQLError) in try await session.append([.function(.drop(ids, isCascade: true))]) }
    }
  }

  // MARK: Parts

  private var literalCollation: MySQLCollation? {
    guard session.image.featureLevel >= FeatureLevel.mysqlPrograms else { return nil }
    return try? MySQLCollation.named(backend.variables.text("collation_connection"))
  }

  private func allowedSchema(_ name: RelationName, for kind: MySQLProgram.Kind) throws(SQLError) -> ObjectID {
    let schema = try session.catalog.creationSchema(name)
    try definitions.check(kind == .event ? .event : .routine, in: schema)
    return schema.id
  }

  private func function(_ definition: MySQLProgram, in schema: ObjectID, owner: ObjectID) throws(SQLError)
    -> FunctionDefinition
  {
    let arguments = definition.parameters.map { parameter in
      var argument = FunctionDefinition.Argument(name: parameter.name, type: parameter.type.stored.base)
      // In the catalog, a function's OUT parameters would be its result.
      argument.mode =
        parameter.mode == "in" || definition.kind == .function ? .in : parameter.mode == "out" ? .out : .both
      return argument
    }
    let result =
      definition.result?.stored.with(collation: nil)
      ?? (definition.trigger != nil ? .trigger : arguments.contains(where: \.isOutput) ? .record : .void)
    var function = FunctionDefinition(
      id: ObjectID(rawValue: 0), schemaID: schema, name: definition.functionName, ownerID: owner, arguments: arguments,
      result: result,
      body: definition.stored)
    function.traits = [
      "language": "mysql",
      "kind": definition.kind == .procedure || definition.kind == .event ? "procedure" : "function",
    ]
    function.traits["security"] = definition.isInvoker == true ? nil : "definer"
    function[setting: "search_path"] = MySQLQuoting.name(
      session.image.schemas[schema]?.name ?? "", quote: "\"")
    if definition.kind == .event { function.mysqlTimeZone = backend.variables.text("time_zone") }
    let program = try function.program()
    guard !program.isExtended || session.image.featureLevel >= FeatureLevel.mysqlPrograms else {
      throw SQLError(
        .featureNotSupported, "this stored program needs feature level \(FeatureLevel.mysqlPrograms)",
        hint: "Once all nodes run this version: kunlog cluster upgrade")
    }
    let effects = RoutineEffects(program)
    let writes = definition.assignsArguments || !effects.writtenRelations.isEmpty || effects.callsProcedure
    if definition.kind == .function, definition.isDeterministic == true, !writes { function.volatility = .stable }
    if let table = try definition.trigger.map({ trigger throws(SQLError) in
      try triggerTable(trigger, of: definition.name)
    }),
      let unknown = program.rowColumns.first(where: { MySQLTable(table, session.image).column(named: $0) == nil })
    {
      throw SQLError(mysql: 1054, "Unknown column '\(unknown)' in 'NEW' or 'OLD'")
    }
    return function
  }

  private func triggerTable(_ trigger: MySQLProgram.Trigger, of name: RelationName) throws(SQLError) -> TableDefinition
  {
    let table = try session.catalog.table(
      RelationName(schema: trigger.table.schema ?? name.schema, name: trigger.table.name))
    guard let schema = session.image.schemas[table.schemaID], schema.session == nil else {
      throw SQLError(mysql: 1361, "Trigger's '\(table.name)' is view or temporary table")
    }
    guard name.schema ?? schema.name == schema.name else { throw SQLError(mysql: 1435, "Trigger in wrong schema") }
    try session.catalog.check(.trigger, on: table.id)
    return table
  }

  private func attachment(_ definition: MySQLProgram, function: ObjectID, on table: TableDefinition) throws(SQLError)
    -> Attachment
  {
    let events: [String?: Trigger.Kind] = ["insert": .insert, "update": .update, "delete": .delete]
    let kind = Trigger.Kind.row.union(definition.trigger?.isBefore == true ? .before : []).union(
      events[definition.trigger?.event] ?? [])
    let siblings = session.image.triggers(of: table.id).filter {
      $0.trigger?.kind == kind && session.image.mysqlOrder(of: $0) != nil
    }
    let orders = siblings.compactMap(session.image.mysqlOrder)
    var place = orders.count
    if let neighbour = definition.trigger?.neighbour {
      guard let found = siblings.firstIndex(where: { $0.name == neighbour }) else {
        throw SQLError(
          mysql: 4031, "Referenced trigger '\(neighbour)' for the given action time and event type does not exist")
      }
      place = definition.trigger?.precedes == true ? found : found + 1
    }
    let below = place > 0 ? orders[place - 1] : 0
    var trigger = Trigger(kind, functionID: function)
    trigger.arguments = ["\(place < orders.count ? (below + orders[place]) / 2 : below + 1)"]
    var attachment = Attachment(of: table.id, name: definition.name.name, .trigger(trigger))
    attachment.dependencies = [function]
    return attachment
  }

  /// Computes the times of a schedule. false: the event is over already, and is not kept.
  private func resolveSchedule(_ definition: inout MySQLProgram) async throws(SQLError) -> Bool {
    guard var schedule = definition.schedule else { return true }
    let values = try await backend.evaluate([
      .call("now"), schedule.start ?? .call("now"), schedule.end ?? .null, schedule.every ?? .null,
    ])
    let times = values.prefix(3).map { $0.moment(session.conversionContext).flatMap { $0.isZero ? nil : $0 } }
    guard let now = times[0], let start = times[1], (times[2] == nil) == (schedule.end == nil) else {
      throw SQLError(mysql: 1525, "Incorrect AT, STARTS or ENDS value")
    }
    guard times[2]?.timestamp ?? .max > start.timestamp else {
      throw SQLError(mysql: 1543, "ENDS is either invalid or before STARTS")
    }
    guard schedule.every == nil || (1...1_000_000).contains(values[3].integer()) else {
      throw SQLError(mysql: 1542, "INTERVAL is either not positive or too big")
    }
    (schedule.start, schedule.end) = (.string(start.text(digits: 0)), times[2].map { .string($0.text(digits: 0)) })
    schedule.every = schedule.every.map { _ in .integer(Int(values[3].integer())) }
    definition.schedule = schedule
    guard let last = schedule.every == nil ? start : times[2], last.timestamp < now.timestamp else { return true }
    definition.isEnabled = false
    let isKept = definition.isPreserved == true
    backend.warn(
      SQLError(
        mysql: isKept ? 1544 : 1588,
        "Event execution time is in the past. The event \(isKept ? "has been disabled" : "is not kept")"))
    return isKept
  }
}
