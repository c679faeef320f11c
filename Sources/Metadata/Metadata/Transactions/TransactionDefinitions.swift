/// What an undecided transaction defines, record by record. Nobody but the transaction sees it, except that shards have
/// its new tablets already (`Image.withTabletsOfTransactions`).
package struct TransactionDefinitions: Sendable, Hashable {
  package struct Step: Sendable, Hashable {
    /// The record with the events.
    package var index: UInt64
    package var events: [Event]
    package init(index: UInt64, events: [Event]) {
      self.index = index
      self.events = events
    }
  }

  /// By index, ascending.
  package private(set) var steps: [Step] = []
  /// What the steps have made of the catalog, so that the next step need not begin anew. Derived from them.
  fileprivate var catalog: CatalogStep?

  package init() {}

  /// Adds the events of a record that comes after all others.
  package mutating func add(_ events: [Event], at index: UInt64) {
    catalog = nil
    // A transaction that inserts many rows reserves values again and again; the last reservation says it all.
    if events.count == 1, case .sequenceReserved(let id, _, _, _) = events[0] {
      steps.removeAll { step in
        guard step.events.count == 1, case .sequenceReserved(id, _, _, _) = step.events[0] else { return false }
        return true
      }
    }
    steps.append(Step(index: index, events: events))
  }

  /// Keeps the definitions up to a record. Values that were taken from a sequence stay taken, as in PostgreSQL.
  package mutating func undo(after index: UInt64) {
    catalog = nil
    steps = steps.compactMap { step in
      guard step.index > index else { return step }
      let events = step.events.filter { if case .sequenceReserved = $0 { true } else { false } }
      return events.isEmpty ? nil : Step(index: step.index, events: events)
    }
  }

  /// The tablets that it creates.
  package var tablets: [TabletID] { steps.lazy.flatMap(\.events).compactMap(\.createdTablet) }

  package static func == (left: Self, right: Self) -> Bool { left.steps == right.steps }
  package func hash(into hasher: inout Hasher) { hasher.combine(steps) }
}

extension Event {
  /// The tablet that it creates.
  package var createdTablet: TabletID? { if case .tabletCreated(let tablet) = self { tablet.id } else { nil } }
}

extension Image {
  /// The image as the transaction sees it: with its own definitions.
  package func including(_ id: GlobalTransactionID) -> Image {
    guard let definitions = transactions.definitions[id] else { return self }
    var image: Image
    if let known = definitions.catalog.flatMap(taking) {
      image = known
    } else {
      image = self
      for step in definitions.steps { image.define(step, over: self) }
    }
    image.transactions.definitions[id] = nil
    return image
  }

  /// Adds definitions to a transaction.
  mutating func define(_ events: [Event], in id: GlobalTransactionID, at recordIndex: UInt64) {
    var after = including(id)
    after.define(TransactionDefinitions.Step(index: recordIndex, events: events), over: self)
    transactions.apply(.definitionsAdded(id, events), at: recordIndex)
    let step = step(to: after)
    transactions.definitions[id]?.catalog = step
    // Ids of a transaction's objects are never given to others.
    (nextObjectID, nextTabletID) = (after.nextObjectID, after.nextTabletID)
  }

  /// Applies a step of a transaction as the transaction sees it.
  ///
  /// The tablets of a table keep their definition until the commit, or until the transaction uses them
  /// (`redefinition`). Then they get the one that `TableDefinition.definitionIndex` names.
  fileprivate mutating func define(_ step: TransactionDefinitions.Step, over committed: Image) {
    let index = TableDefinition.provisionalBit | step.index
    var created: Set<ObjectID> = []
    for event in step.events {
      switch event {
      case .tableCreated(let table):
        created.insert(table.id)
        apply(event, at: step.index)
      case .tableAltered(var table, let changesTablets):
        guard let old = tables[table.id] else { continue }
        let isRedefined = changesTablets && !created.contains(table.id) && !table.isStored(like: old)
        table.definitionIndex = old.definitionIndex
        // No record gives this version, so that no plan made here is taken for one of a later definition.
        table.version = .max &- step.index
        apply(.tableAltered(table, changesTablets: isRedefined), at: index)
      case .indexCreated(let definition):
        apply(event, at: step.index)
        if mayRefuseRows(definition), !created.contains(definition.tableID) { redefine(definition.tableID, index) }
      case .indexDropped(let id):
        let old = indexes[id]
        apply(event, at: step.index)
        if let old, mayRefuseRows(old) { redefine(old.tableID, index) }
      case .sequenceAltered(var sequence):
        // Others take values meanwhile. One that begins again is a new sequence (`SequenceDecider.restart`).
        if let counted = committed.sequences[sequence.id] {
          (sequence.lastReserved, sequence.resumesAt) = (counted.lastReserved, counted.resumesAt)
        }
        apply(.sequenceAltered(sequence), at: step.index)
      default: apply(event, at: step.index)
      }
    }
  }

  /// Whether a tablet may be unable to have its rows in the index. It must then get the index before the commit.
  fileprivate func mayRefuseRows(_ index: IndexDefinition) -> Bool {
    index.isUnique || !shards(of: index.tableID, have: \.holdsEveryTable)
  }

  private mutating func redefine(_ id: ObjectID, _ index: UInt64) {
    tables[id]?.definitionIndex = index
    tables[id]?.version = .max &- (index ^ TableDefinition.provisionalBit)
  }

  /// Tables whose tablets get another `definitionIndex` with the transaction's commit. Each with the record that last
  /// changed it.
  package func tablesAltered(by id: GlobalTransactionID) -> [ObjectID: UInt64] {
    var altered: [ObjectID: UInt64] = [:]
    for step in transactions.definitions[id]?.steps ?? [] {
      for table in step.alteredTables(in: self) { altered[table] = step.index }
    }
    return altered
  }

  /// What a tablet becomes for the transaction that has defined its table anew; nil if no transaction has.
  ///
  /// - Parameter index: `TableDefinition.definitionIndex` as the transaction sees it, or the one that tells a shard of a
  ///   change of which only others must learn.
  package func redefinition(of tablet: TabletID, at index: UInt64) -> (
    table: TableDefinition, indexes: [IndexDefinition]
  )? {
    guard let (id, image, present) = definer(of: tablet, at: index), var table = present else { return nil }
    if table.definitionIndex != index {
      guard !isOutdated(index, table, id) else { return nil }
      table.definitionIndex = index
    }
    let later = transactions.definitions[id]?.laterIndexes(in: image) ?? []
    return (table, image.indexes(of: table.id).filter { !later.contains($0.id) }.sorted { $0.id < $1.id })
  }

  /// Whether the transaction that has given that definition to a tablet has replaced it by another one.
  package func isOutdated(_ index: UInt64, of tablet: TabletID) -> Bool {
    guard let (id, _, present) = definer(of: tablet, at: index), let table = present else { return false }
    return table.definitionIndex != index && isOutdated(index, table, id)
  }

  private func isOutdated(_ index: UInt64, _ table: TableDefinition, _ id: GlobalTransactionID) -> Bool {
    TableDefinition.isProvisional(table.definitionIndex)
      || tablesAltered(by: id)[table.id] != index ^ TableDefinition.provisionalBit
  }

  /// The transaction with that record, its image, and the tablet's table there.
  private func definer(
    of tablet: TabletID, at index: UInt64
  ) -> (id: GlobalTransactionID, image: Image, table: TableDefinition?)? {
    let record = index ^ TableDefinition.provisionalBit
    for (id, definitions) in transactions.definitions where definitions.steps.contains(where: { $0.index == record }) {
      let image = including(id)
      return (id, image, image.tablets[tablet].flatMap { image.tables[$0.tableID] })
    }
    return nil
  }

  /// The image as shards need it: with the tablets that undecided transactions have created. What transactions drop
  /// stays, as they may be rolled back.
  package var withTabletsOfTransactions: Image {
    var image = self
    for (_, definitions) in transactions.definitions.sorted(by: { $0.key < $1.key }) {
      for step in definitions.steps { image.createTablets(of: step) }
    }
    return image
  }

  /// A new tablet has the definition with which its table was created.
  fileprivate mutating func createTablets(of step: TransactionDefinitions.Step) {
    var created: Set<ObjectID> = []
    for event in step.events {
      switch event {
      case .tableCreated(let table): created.insert(table.id)
      case .tabletCreated, .type(.created), .type(.altered): break
      case .indexCreated(let index) where created.contains(index.tableID): break
      case .tableAltered(var table, _) where created.contains(table.id):
        table.definitionIndex = 0
        apply(.tableAltered(table, changesTablets: false), at: step.index)
        continue
      default: continue
      }
      apply(event, at: step.index)
    }
  }

  /// The sequence, even if an undecided transaction has created it.
  package func sequenceOfAnyone(_ id: ObjectID) -> SequenceDefinition? {
    if let sequence = sequences[id] { return sequence }
    // Asked for each value that is taken: cheaper than an image with all definitions.
    var found: SequenceDefinition?
    for event in transactions.definitions.values.lazy.flatMap(\.steps).flatMap(\.events) {
      switch event {
      case .sequenceCreated(let sequence), .sequenceAltered(let sequence): if sequence.id == id { found = sequence }
      case .sequenceReserved(id, _, let last, _): found?.lastReserved = last
      case .sequenceValueSet(id, let last, let resumesAt):
        found?.lastReserved = last
        found?.resumesAt = resumesAt
      case .sequenceDropped(id): found = nil
      default: break
      }
    }
    return found
  }

  /// The undecided transaction that has created the sequence.
  package func definer(ofSequence id: ObjectID) -> GlobalTransactionID? {
    transactions.definitions.first { _, definitions in
      definitions.steps.contains { step in
        step.events.contains { if case .sequenceCreated(let sequence) = $0 { sequence.id == id } else { false } }
      }
    }?.key
  }

}

/// `Image.withTabletsOfTransactions`, kept up to date step by step.
package struct ShardCatalog: Sendable {
  /// The last answer.
  private var last: (metadata: Image, image: Image)?

  package init() {}

  /// The image for the present metadata.
  package mutating func image(_ metadata: Image) -> Image {
    guard !metadata.transactions.definitions.isEmpty else {
      last = nil
      return metadata
    }
    if let last, last.metadata.index == metadata.index { return last.image }
    let image =
      last.flatMap { Self.image(metadata, after: $0.metadata, $0.image) } ?? metadata.withTabletsOfTransactions
    last = (metadata, image)
    return image
  }

  /// The image made from an earlier one; nil if more than new steps came in between.
  private static func image(_ metadata: Image, after old: Image, _ image: Image) -> Image? {
    guard metadata.hasCatalog(of: old) else { return nil }
    var next = metadata
    next.takeCatalog(of: image)
    let definitions = metadata.transactions.definitions
    guard old.transactions.definitions.allSatisfy({ definitions[$0.key] != nil }) else { return nil }
    for (id, definitions) in definitions.sorted(by: { $0.key < $1.key }) {
      let known = old.transactions.definitions[id]?.steps.last?.index ?? 0
      let place = definitions.steps.lastIndex { $0.index <= known }
      guard known == 0 || place.map({ definitions.steps[$0].index }) == known else { return nil }
      for step in definitions.steps[(place.map { $0 + 1 } ?? 0)...] { next.createTablets(of: step) }
    }
    return next
  }
}

extension TransactionDefinitions.Step {
  /// Advances the transaction's image by this step.
  package func apply(to image: inout Image, over committed: Image) { image.define(self, over: committed) }

  fileprivate func alteredTables(in image: Image) -> [ObjectID] {
    events.compactMap { event in
      switch event {
      case .tableAltered(let table, true): table.id
      case .indexCreated(let index) where image.mayRefuseRows(index): index.tableID
      case .indexDropped(let id): image.indexes[id]?.tableID
      default: nil
      }
    }
  }
}

extension TransactionDefinitions {
  /// Indexes that only make queries faster, of tables that were there before them. They are built after the commit,
  /// beside the writers.
  fileprivate func laterIndexes(in image: Image) -> Set<ObjectID> {
    var later: Set<ObjectID> = []
    for step in steps {
      var created: Set<ObjectID> = []
      for event in step.events {
        switch event {
        case .tableCreated(let table): created.insert(table.id)
        case .indexCreated(let index) where !image.mayRefuseRows(index) && !created.contains(index.tableID):
          later.insert(index.id)
        default: break
        }
      }
    }
    return later
  }
}

extension TableDefinition {
  /// Marks a `definitionIndex` that a transaction has given, with the record's index. The commit replaces it.
  package static let provisionalBit: UInt64 = 1 << 62

  /// Whether a transaction that has not ended yet has given this `definitionIndex`.
  package static func isProvisional(_ definitionIndex: UInt64) -> Bool { definitionIndex >= provisionalBit }

  /// Whether tablets of both hold the same, apart from indexes.
  package func isStored(like other: TableDefinition) -> Bool {
    guard columns.count == other.columns.count else { return false }
    var same = other
    (same.schemaID, same.name, same.ownerID, same.options) = (schemaID, name, ownerID, options)
    (same.partitioning, same.partition, same.foreignKeys) = (partitioning, partition, foreignKeys)
    (same.version, same.definitionIndex) = (version, definitionIndex)
    for place in columns.indices {
      same.columns[place].defaultExpression = columns[place].defaultExpression
      same.columns[place].identity = columns[place].identity
      same.columns[place].isGenerated = columns[place].isGenerated
      same.columns[place].sequenceID = columns[place].sequenceID
    }
    return same == self
  }
}

extension Command {
  /// The sequence from which it takes values, or whose next value it sets.
  package var countedSequence: ObjectID? {
    switch self {
    case .reserveSequence(let id, _), .setSequenceValue(let id, _, _): id
    default: nil
    }
  }
}

extension AppendRequest {
  /// The transaction whose definitions it adds or decides.
  package var definingTransaction: GlobalTransactionID? {
    switch commands.first {
    case .transaction(.addDefinitions(let id, _)), .transaction(.undoDefinitions(let id, _)),
      .transaction(.decide(let id, _, _)):
      id
    default: nil
    }
  }
}

extension Event {
  /// The definitions that it adds to a transaction, else the event itself.
  package var parts: [Event] {
    if case .transaction(.definitionsAdded(_, let events)) = self { events } else { [self] }
  }
}

extension [Event] {
  /// The tables that they alter, at once or with the commit of a transaction.
  package var alteredTables: [TableDefinition] {
    flatMap(\.parts).compactMap { if case .tableAltered(let table, _) = $0 { table } else { nil } }
  }
}
