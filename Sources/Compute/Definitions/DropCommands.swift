import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes

/// Records commands that drop objects, so that no stored SQL is left that names one. See `DroppedObjects`.
@LoopActor
struct DropCommands {
  let session: ComputeSession

  /// With CASCADE, it also drops the expressions, views and functions that name a dropped object.
  func append(_ commands: [Command], isCascade: Bool) async throws(SQLError) {
    guard isCascade, cascade(commands).expression != nil else { return try await record(commands, isCascade) }
    try await session.atomically { () throws(SQLError) in
      for _ in 0..<ExpressionUser.all(in: session.image).count + session.image.allAttachments.count {
        guard let user = cascade(commands).expression, try await drop(user) else { break }
      }
      try await record(commands, isCascade)
    }
  }

  /// The command that drops an object with CASCADE.
  static func removal(of id: ObjectID, in image: Image) -> Command {
    switch image.privilegeTarget(id) {
    case .schema: .dropSchema(id, isCascade: true)
    case .function: .function(.drop([id], isCascade: true))
    case .type: .type(.drop([id], isCascade: true))
    case .sequence: .dropSequences([id], isCascade: true)
    case _ where image.views[id] != nil: .dropViews([id], isCascade: true)
    case _ where image.materializedViews[id] != nil: .materializedView(.drop([id], isCascade: true))
    default: .dropTables([id], isCascade: true)
    }
  }

  private func record(_ commands: [Command], _ isCascade: Bool) async throws(SQLError) {
    try await session.catalogWriter.append(deriving: { () throws(SQLError) in
      let (all, expression) = isCascade ? cascade(commands) : (commands, nil)
      if !isCascade || expression != nil { try dropped(by: all)?.checkUnused() }
      return all
    })
  }

  private func dropped(by commands: [Command]) -> DroppedObjects? {
    DroppedObjects(by: commands, of: session.user, session.state.alterationPlanner(session.image))
  }

  /// Adds the commands for dependent views and functions, and finds an expression that must be dropped before them.
  private func cascade(_ commands: [Command]) -> (commands: [Command], expression: ExpressionUser?) {
    var all = commands
    while let dropped = dropped(by: all) {
      if let id = dropped.firstViewOrFunction?.user {
        all.append(Self.removal(of: id, in: session.image))
        continue
      }
      let user = dropped.firstExpression?.user
      // A function goes with the default of its argument.
      guard let user, case .argumentDefault = user.part else { return (all, user) }
      all.append(Self.removal(of: user.table.id, in: session.image))
    }
    return (all, nil)
  }

  /// Returns false for a partition key or an argument's default, which cannot go without its table or function.
  private func drop(_ user: ExpressionUser) async throws(SQLError) -> Bool {
    func alter(_ action: AlterTableAction) async throws(SQLError) {
      guard let scope = session.state.scope else { return }
      try await session.catalogWriter.lockForDefinition([user.table.id])
      let alteration = TableAlteration(session.definitions, user.table.id, text: "", scope)
      try await alteration.take(action)
      try await alteration.record()
    }
    func alterDomain(_ change: TypeStatement.DomainChange) async throws(SQLError) {
      let name = RelationName(schema: session.image.schemas[user.table.schemaID]?.name, name: user.table.name)
      try await TypeCommands(session: session).alterDomain(name, change, text: "")
    }
    switch user.part {
    case .column(let column) where column.isGenerated:
      try await alter(.dropColumn(column.name, ifExists: false, isCascade: true))
    case .column(let column): try await alter(.setDefault(column.name, nil))
    case .check(let name): try await alter(.dropConstraint(name, ifExists: false, isCascade: true))
    case .index(let index) where index.isConstraint:
      try await alter(.dropConstraint(index.name, ifExists: false, isCascade: true))
    case .index(let index):
      try await session.catalogWriter.lockForDefinition([user.table.id])
      try await session.append([.dropIndexes([index.id], isCascade: true)])
    case .viewDefault(let column):
      try await session.append(
        session.image.properties(of: user.table.id).setting(.viewDefault(column: column, expression: ""), false))
    case .domainDefault: try await alterDomain(.defaultValue(nil))
    case .domainCheck(let name): try await alterDomain(.dropConstraint(name, ifExists: false))
    case .attachment(let attachment):
      try await session.append([.attachment(.drop(attachment.id, parentID: attachment.parentID))])
    case .partitionKey, .argumentDefault: return false
    }
    return true
  }
}
