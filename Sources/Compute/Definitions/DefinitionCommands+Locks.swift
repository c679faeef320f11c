import EventLoop
import Execution
import Metadata
import SQLPlanner
import SQLTree
import SQLTypes
import TableLocking

// A definition locks the tables that it names before it looks at them. What else it touches is locked when it is recorded.
extension DefinitionCommands {
  /// What a statement locks.
  private struct Claim {
    var names: [RelationName]
    var mode = TableLock.Mode.accessExclusive
    /// Outside of a transaction block, others go on reading and writing while it works.
    var isOnline = false
    /// Allows the statement to a role that does not own the table.
    var privilege: Privileges = []
  }

  func lockNamedTables(of tree: Statement) async throws(SQLError) {
    guard let claim = Self.claim(tree) else { return }
    let isOnline = claim.isOnline && !session.catalogWriter.definesInBlock
    if isOnline {
      try await session.lockCommands.take(.passive) { tables(of: claim).map { TableLock($0, claim.mode) } }
    }
    try await session.lockCommands.take {
      tables(of: claim).map { TableLock($0, isOnline ? .shareUpdateExclusive : claim.mode) }
    }
    // It may commit several times.
    if !session.catalogWriter.definesInBlock { session.state.tableLocks.kept = session.state.tableLocks.mark }
  }

  /// Leaves out names for which the statement is going to fail.
  private func tables(of claim: Claim) -> [ObjectID] {
    claim.names.compactMap { name in
      guard let relation = try? session.catalog.optionalRelation(name) else { return nil }
      let isOwner = (try? session.catalog.checkOwner(of: relation)) != nil
      guard isOwner || !session.image.privileges(of: session.roleID, on: relation.id).isDisjoint(with: claim.privilege)
      else { return nil }
      let id = session.image.indexes[relation.id]?.tableID ?? relation.id
      return session.services.metadata.image.isShared(id) ? id : nil
    }
  }

  private static func claim(_ tree: Statement) -> Claim? {
    switch tree {
    case .alterTable(let statement):
      Claim(names: [statement.name], mode: statement.actions.map(mode).max() ?? .shareUpdateExclusive, isOnline: true)
    case .alterObject(let statement) where [.table, .view, .materializedView].contains(statement.kind):
      Claim(names: [statement.name])
    case .createIndex(let statement): Claim(names: [statement.table], mode: .share, isOnline: true)
    case .truncate(let names, _, _): Claim(names: names, privilege: .truncate)
    case .reorganize(let statement):
      statement.relation.map { Claim(names: [$0], mode: statement.lockMode, isOnline: true) }
    case .refresh(let name, _): Claim(names: [name], mode: .exclusive)
    case .statistics(let statement):
      if case .create(let table, _, _, _) = statement.action {
        Claim(names: [table], mode: .shareUpdateExclusive)
      } else {
        nil
      }
    case .attachment(let statement):
      Claim(names: [statement.relation], mode: .shareRowExclusive, privilege: .trigger)
    case .drop(let statement) where [.table, .view, .materializedView, .index].contains(statement.kind):
      Claim(names: statement.names.map(RelationName.init(words:)), isOnline: statement.kind == .index)
    default: nil
    }
  }

  private static func mode(of action: AlterTableAction) -> TableLock.Mode {
    switch action {
    case .attachPartition, .attachIndex, .withoutEffect, .clusterOn, .unsupported, .validateConstraint:
      return .shareUpdateExclusive
    case .addConstraint(let constraint):
      if case .foreignKey = constraint.kind { return .shareRowExclusive }
      return .accessExclusive
    default: return .accessExclusive
    }
  }
}

extension ReorganizeStatement {
  /// CONCURRENTLY waits for all who use the table, and makes nobody wait.
  var lockMode: TableLock.Mode { command == "REINDEX" && !isConcurrent ? .share : .accessExclusive }

  var relation: RelationName? {
    switch object {
    case .table(let name), .index(let name): name
    case .schema, .database, .everything: nil
    }
  }
}

extension RelationName {
  /// A name as DROP has it.
  init(words: QualifiedName) {
    self.init(
      catalog: words.count > 2 ? words[words.count - 3] : nil, schema: words.count > 1 ? words[words.count - 2] : nil,
      name: words.last ?? "")
  }
}
