import Metadata
import SQLTypes

/// Definitions that take effect with the commit of a transaction.
extension TransactionDecider {
  func addDefinitions(_ id: GlobalTransactionID, _ commands: [Command]) throws(Rejection) {
    try checkTransactionID(id)
    try checkCoordinator(id)
    guard decision.image.transactions.open[id] == nil, !decision.image.transactions.isPast(id) else {
      throw Rejection(
        .serializationFailure, "the transaction was rolled back because its compute node did not respond",
        hint: "Repeat the transaction.")
    }
    for command in commands where !command.isDefinition {
      if case .createDatabase = command, decision.image.featureLevel >= FeatureLevel.moreDefinitions { continue }
      throw Rejection(.featureNotSupported, "\(command.kind.rawValue) cannot be part of a transaction")
    }
    let before = decision.image.including(id)
    let inner = Decision(image: before, understood: decision.understood, committed: decision.image)
    try RequestDecider(inner).decide(all: commands)
    try IndexDecider(inner).settleValueColumns(since: before)
    TableFactDecider(inner).removeOrphans(since: before)
    try GlobalIndexDecider(inner).settle(since: before)
    AlterTableDecider(inner).joinAlterations(since: before)
    guard !inner.events.isEmpty else { return }
    for case .migration in inner.events {
      throw Rejection(
        .lockNotAvailable, "a table that moves to another shard cannot be dropped or truncated in a transaction",
        hint: "Repeat the transaction once the table has moved.")
    }
    decision.emit(.transaction(.definitionsAdded(id, inner.events)))
  }

  func undoDefinitions(_ id: GlobalTransactionID, after index: UInt64) throws(Rejection) {
    try checkTransactionID(id)
    guard let definitions = decision.image.transactions.definitions[id] else { return }
    var remaining = definitions
    remaining.undo(after: index)
    guard remaining != definitions else { return }
    decision.emit(.transaction(.definitionsUndone(id, after: index)))
  }

  /// A committed transaction's definitions as events that take effect: only what lasts, such as a table as it is after
  /// all changes.
  func lastingEvents(of id: GlobalTransactionID) throws(Rejection) -> [Event] {
    var after = decision.image.including(id)
    after.transactions = decision.image.transactions
    // Whether tablets get the definition with the record. A foreign key gives the table to which it refers a new one that
    // may differ in nothing else.
    var altered: [ObjectID: Bool] = [:]
    for table in after.tables.values where TableDefinition.isProvisional(table.definitionIndex) {
      altered[table.id] = true
    }
    for case .tableAltered(let table, let changesTablets) in decision.image.transactions.definitions[id]?.steps.flatMap(
      \.events)
      ?? []
    where after.tables[table.id] != nil {
      altered[table.id] = altered[table.id] ?? false || changesTablets && decision.image.tables[table.id] != nil
    }
    for id in altered.keys { after.tables[id]?.settle(after: decision.image.tables[id]) }
    var events = ImageTransition(from: decision.image, to: after).events.filter { event in
      switch event {
      case .tableAltered(let table, _): altered[table.id] == nil
      case .columnDefaultChanged(let id, _, _), .tableOptionsChanged(let id, _): altered[id] == nil
      default: true
      }
    }
    for (id, changesTablets) in altered.sorted(by: { $0.key < $1.key })
    where decision.image.tables[id] != nil || changesTablets {
      if let table = after.tables[id] { events.append(.tableAltered(table, changesTablets: changesTablets)) }
    }
    for case .tabletCreated(let tablet) in events {
      for shard in tablet.holders where decision.image.shards[shard] == nil {
        throw Rejection(
          .serializationFailure, "the transaction cannot commit: shard \(shard) was removed",
          hint: "Repeat the transaction.")
      }
    }
    let stated = decision.image.transactions.definitions[id]?.steps.flatMap(\.events) ?? []
    return events + stated.filter { if case .schemaChange(.stated) = $0 { true } else { false } }
  }

  /// Refuses changes that contradict what other undecided transactions define or drop.
  func checkDefinitions(ofOthersThan id: GlobalTransactionID?, since before: Image) throws(Rejection) {
    guard before.transactions.definitions.contains(where: { $0.key != id }) else { return }
    // The new tablets of a split. Definitions that contradict it have ended it.
    for case .migration(.routed) in decision.events { return }
    let own = DefinitionClaims.of(decision.events, before)
    guard !own.isEmpty else { return }
    for (other, definitions) in before.transactions.definitions.sorted(by: { $0.key < $1.key }) where other != id {
      var claims = DefinitionClaims()
      for step in definitions.steps { claims.add(step.events, before) }
      if let name = own.names.intersection(claims.names).min(by: { $0.name < $1.name }) {
        let (state, kind): (SQLState, String) =
          switch (name.schemaID, name.databaseID) {
          case (nil, nil): (.duplicateDatabase, "database")
          case (nil, _): (.duplicateSchema, "schema")
          default: (.duplicateTable, "relation")
          }
        throw Rejection(
          state, "\(kind) \"\(name.name)\" already exists",
          detail: "A transaction that has not ended yet has created it.", subject: name.name)
      }
      guard let object = own.conflict(with: claims, in: before) else { continue }
      let name =
        (before.relation(object) ?? before.including(other).relation(object))?.name ?? before.schemas[object]?.name
      throw Rejection(
        .lockNotAvailable, "could not obtain lock on \(name.map { "\"\($0)\"" } ?? "object \(object)")",
        detail: Rejection.openDefinitions,
        hint: "Repeat the statement once that transaction has ended.", cause: .openDefinitions)
    }
  }
}

extension TableDefinition {
  /// Replaces what only the transaction has seen by what holds for all.
  fileprivate mutating func settle(after old: TableDefinition?) {
    definitionIndex = old?.definitionIndex ?? 0
    // The creation of a table gives it version 1.
    version = (old?.version ?? 1) &+ 1
    for place in conversions.indices where Self.isProvisional(conversions[place].recordIndex) {
      conversions[place].recordIndex = 0
    }
  }
}
