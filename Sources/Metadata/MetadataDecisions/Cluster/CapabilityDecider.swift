import Metadata
import MySQLTables
import SQLTypes

/// Refuses what a shard's kind cannot hold (`ShardCapabilities`). It looks at the image after a request's last command, so a
/// new kind of ALTER needs no code here.
struct CapabilityDecider {
  private let events: [Event]
  private let before: Image
  private let image: Image

  /// - Parameter transaction: the one whose definitions the request adds or decides.
  static func check(_ decision: Decision, since before: Image, in transaction: GlobalTransactionID?) throws(Rejection) {
    guard decision.image.shards.values.contains(where: { $0.capabilities != .sqlite }) else { return }
    let events = decision.events.flatMap(\.parts)
    for event in events {
      switch event {
      // These end work that was checked when it began. A refusal would leave it open for ever.
      case .migration(.routed), .schemaChange(.failed), .transaction(.definitionsUndone): return
      default: break
      }
    }
    let (old, new) = (transaction.map(before.including), transaction.map(decision.image.including))
    try CapabilityDecider(events: events, before: old ?? before, image: new ?? decision.image).checkEvents()
  }

  private func checkEvents() throws(Rejection) {
    var (redefined, mayBePublished) = (Set<ObjectID>(), Set<ObjectID>())
    for event in events {
      switch event {
      case .tableCreated(let table), .tableAltered(let table, _): redefined.insert(table.id)
      case .tableOptionsChanged(let id, _): redefined.insert(id)
      case .indexCreated(let index), .indexAltered(let index): redefined.insert(index.tableID)
      case .indexDropped(let id): if let index = before.indexes[id] { redefined.insert(index.tableID) }
      case .migration(.planned(let plan)):
        try check(plan)
        if !plan.options.addsCopy, let tablet = image.tablets[plan.tabletID] { redefined.insert(tablet.tableID) }
      case .mirrorChanged(let id, let mirror) where mirror?.isWanted == true: try checkAutomaticMirror(of: id)
      case .attachment(.set(let attachment)) where attachment.publication != nil || attachment.membership != nil:
        mayBePublished.formUnion(image.tabletsOfTable.keys)
      case .attachment(.set(let attachment)):
        if let state = attachment.globalIndex, state.request != nil { try checkRequest(of: state, attachment.parentID) }
      // An unlogged table may have become a logged one.
      case .attachment(let change): mayBePublished.insert(change.parentID)
      default: break
      }
    }
    for table in leaves(of: redefined) {
      for shard in shards(of: table) { try checkDefinition(of: table, on: shard) }
      try checkGroup(of: table)
    }
    for table in leaves(of: redefined.union(mayBePublished)) {
      for shard in shards(of: table) where !shard.capabilities.streamsChanges {
        try checkPublications(of: table, shard)
      }
    }
  }

  private func leaves(of ids: Set<ObjectID>) -> [TableDefinition] {
    Set(ids.flatMap(image.leaves).map(\.id)).sorted().compactMap { image.tables[$0] }
  }

  /// The shards that have the table's rows or get them by a move, and one of the class that the table names.
  private func shards(of table: TableDefinition) -> [ShardDefinition] {
    let held = image.tablets(of: table.id).flatMap { tablet in
      let sides = image.migrations.open(of: tablet.id).map { [$0.plan.source, $0.plan.target] } ?? []
      return tablet.holders + sides.filter { image.isKept(tablet.id, on: $0) }
    }
    let named = image.namedClass(of: table).flatMap { name in
      image.shards.values.filter { $0.shardClass == name && $0.takesTablets }.map(\.id).min()
    }
    return (Set(held).sorted() + (named.map { [$0] } ?? [])).compactMap { image.shards[$0] }
  }

  // MARK: Moves

  private func check(_ plan: MigrationPlan) throws(Rejection) {
    guard let table = image.table(of: plan), let target = image.shards[plan.target] else { return }
    if image.shards[plan.source]?.isLeftOut == true {
      throw Rejection(
        .objectNotInPrerequisiteState, "table \"\(table.name)\" has no rows to move",
        detail: "Its shard \(plan.source) was left out of the backup from which this cluster was restored.",
        hint: "Drop the table, and load it again from a backup of the MySQL servers.")
    }
    if plan.options.addsCopy, !target.capabilities.holdsCopies {
      throw refusal("a copy of table \"\(table.name)\"", on: target, hint: "Joins read the table on its other shards.")
    }
    if plan.options.reshaping != nil, !target.capabilities.holdsPieces { throw refusalOfPieces(of: table, on: target) }
  }

  // MARK: Definitions

  private func checkDefinition(of table: TableDefinition, on shard: ShardDefinition) throws(Rejection) {
    if !shard.capabilities.holdsPieces { try checkIsWhole(table, on: shard) }
    guard !shard.capabilities.holdsEveryTable else { return }
    do throws(SQLError) {
      _ = try MySQLTable(table, indexes: image.indexes(of: table.id))
    } catch {
      throw Rejection(
        error.sqlState, error.message, detail: error.detail ?? "The table would be on \(name(of: shard)).",
        hint: error.hint ?? Self.elsewhereHint)
    }
  }

  private func checkIsWhole(_ table: TableDefinition, on shard: ShardDefinition) throws(Rejection) {
    if let index = table.indexOfEntries { throw refusalOfGlobalIndex(index, on: shard) }
    guard !image.isSplit(table.id) else { throw refusalOfPieces(of: table, on: shard) }
    let globals = GlobalIndexes(image)
    for index in image.indexes(of: table.id) where globals.option(of: index) == true || globals.of(index: index) != nil
    {
      throw refusalOfGlobalIndex(index.id, on: shard)
    }
  }

  private func checkRequest(of state: GlobalIndexState, _ tableID: ObjectID) throws(Rejection) {
    guard GlobalIndexes(before).states(of: tableID).first(where: { $0.indexID == state.indexID })?.request == nil,
      let shard = image.tables[tableID].flatMap({ shards(of: $0).first { !$0.capabilities.holdsPieces } })
    else { return }
    throw refusalOfGlobalIndex(state.indexID, on: shard)
  }

  private func checkAutomaticMirror(of id: TabletID) throws(Rejection) {
    guard before.tablets[id]?.automaticMirror?.isWanted != true,
      let table = image.tablets[id].flatMap({ image.tables[$0.tableID] }),
      let shard = shards(of: table).first(where: { !$0.capabilities.holdsCopies })
    else { return }
    throw refusal("table \"\(table.name)\" with an automatic mirror", on: shard, hint: Self.elsewhereHint)
  }

  /// The manager brings a group together, and must not move a table to or from such a shard for that.
  private func checkGroup(of table: TableDefinition) throws(Rejection) {
    guard let place = image.groupPlace(of: table), let old = before.tables[table.id],
      before.groupPlace(of: old) != place,
      let own = image.tablet(of: table.id).map(image.destination),
      let other = image.tablets(at: place).map(image.destination).first(where: { $0 != own }),
      let shard = [other, own].compactMap({ image.shards[$0] }).first(where: { !$0.capabilities.isBalanced })
    else { return }
    throw Rejection(
      .featureNotSupported, "table \"\(table.name)\" cannot join table group \"\(place.group)\" from another shard",
      detail:
        "The table is on shard \(own), and the group on shard \(other). Tables move to or from \(name(of: shard)) "
        + "only when asked to.",
      hint: "Move it first: kunlog table move \(image.commandArgument(for: table)) --to \(other).")
  }

  private func checkPublications(of table: TableDefinition, _ shard: ShardDefinition) throws(Rejection) {
    let publications = Publications(of: image.schemas[table.schemaID]?.databaseID ?? WellKnown.firstDatabase, image)
    guard let publication = publications.all.first(where: { publications.target(of: table, in: $0) != nil }) else {
      return
    }
    throw Rejection(
      .featureNotSupported,
      "publication \"\(publication.name)\" cannot include table \"\(table.name)\" on \(name(of: shard))",
      detail: "Replication slots do not read the changes of such a shard.",
      hint: "Leave the table out of the publication and read MySQL's binary log, or keep the table on an SQLite shard.")
  }

  // MARK: Messages

  private static let elsewhereHint =
    "Keep the table on an SQLite shard: WITH (shard_class = hot), or kunlog table move."

  private func name(of shard: ShardDefinition) -> String { "\(shard.capabilities.kindName) shard \(shard.id)" }

  private func refusal(_ what: String, on shard: ShardDefinition, hint: String) -> Rejection {
    Rejection(.featureNotSupported, "\(name(of: shard)) cannot hold \(what)", hint: hint)
  }

  private func refusalOfPieces(of table: TableDefinition, on shard: ShardDefinition) -> Rejection {
    refusal(
      "pieces of table \"\(table.name)\"", on: shard,
      hint: "Use partitions, or merge the pieces first: kunlog table merge \(image.commandArgument(for: table)).")
  }

  private func refusalOfGlobalIndex(_ id: ObjectID, on shard: ShardDefinition) -> Rejection {
    refusal(
      "global index \"\(image.indexes[id]?.name ?? "\(id)")\"", on: shard,
      hint: "Only a split table needs one. Make it an ordinary index: WITH (global = false).")
  }
}
