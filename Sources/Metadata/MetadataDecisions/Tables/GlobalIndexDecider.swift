import Metadata
import SQLTypes

/// The phases of global indexes, and what other changes mean for them (docs/design/global-indexes.md).
struct GlobalIndexDecider {
  let decision: Decision
  private var image: Image { decision.image }
  private var indexes: GlobalIndexes { GlobalIndexes(image) }

  init(_ decision: Decision) { self.decision = decision }

  // MARK: Commands

  func decide(_ command: GlobalIndexCommand, of id: ObjectID) throws(Rejection) {
    guard let index = image.indexes[id], let table = image.tables[index.tableID], !table.isEntryTable else {
      throw Rejection(.undefinedObject, "index with OID \(id) does not exist")
    }
    var state = indexes.state(of: index) ?? GlobalIndexState(indexID: id)
    let isFilling = state.phase == .writeOnly || state.phase == .filling
    switch command {
    case .request(let options):
      if state.entryTableID != nil, state.request ?? GlobalIndex.Options() != options || indexes.isOutdated(index) {
        state.phase = .retiring
      }
      (state.request, state.failure) = (options, nil)
    case .withdraw: (state.request, state.failure) = (nil, nil)
    case .begin:
      guard state.entryTableID == nil, state.failure == nil, let options = indexes.wanted(index) else { return }
      guard !indexes.mustWait(table) else {
        throw Rejection(.objectInUse, "table \"\(table.name)\" is being moved, split or altered")
      }
      state.entryTableID = EntryTableDecider(decision).create(for: index, of: table, options)
      // Shards then refuse writes that were planned without the entries.
      try decision.alter(table.id, changesTablets: true) { _ in }
    case .advance(let entries, let progress):
      guard entries == state.entryTableID, isFilling else { return }
      (state.phase, state.progress) = (.filling, progress)
    case .complete(let entries):
      guard entries == state.entryTableID, isFilling else { return }
      (state.phase, state.readableSince, state.progress) = (.readable, image.index + 1, GlobalIndexProgress())
    case .retire(let entries, let failure):
      guard entries == state.entryTableID else { return }
      try decision.checkRemark(failure ?? "")
      (state.phase, state.failure) = (.retiring, failure)
    case .end(let entries):
      guard entries == state.entryTableID, state.phase == .retiring else { return }
      dropEntries(&state)
    }
    try record(state, of: table.id)
  }

  /// ALTER INDEX … SET or RESET. Setting `global` also repeats a build that has failed.
  func setOptions(of index: IndexDefinition, _ set: [String: String], _ reset: Set<String>) throws(Rejection) {
    try decision.require(FeatureLevel.scaling, "changes of an index's options")
    var changed = index
    let names = reset.union(set.keys)
    changed.options.parameters.removeAll { names.contains(String($0.prefix { $0 != "=" })) }
    changed.options.parameters += set.map { "\($0.key)=\($0.value)" }.sorted()
    if changed != index { decision.emit(.indexAltered(changed)) }
    if names.contains("global"), var state = indexes.state(of: index) {
      state.failure = nil
      try record(state, of: index.tableID)
    }
    for child in image.partitions(of: index.tableID).flatMap({ image.indexes(of: $0.id) })
    where child.parentID == index.id {
      try setOptions(of: child, set, reset)
    }
  }

  // MARK: Other changes

  /// Drops the entries that no longer match their tables, and retires those that are no longer wanted. Runs after a request's last
  /// command. It compares states, so a new kind of ALTER needs no code here.
  func settle(since before: Image) throws(Rejection) {
    guard image.featureLevel >= FeatureLevel.scaling else { return }
    try requestForNewKeys()
    let emptied = Set(decision.events.compactMap { $0.emptiedTable(before) })
    let changed = emptied.union(decision.events.compactMap { $0.changedTable(before) }).map { id in
      before.tables[id]?.indexOfEntries.flatMap { before.indexes[$0]?.tableID } ?? id
    }
    for id in Set(changed).sorted() {
      for var state in GlobalIndexes(image.tables[id] == nil ? before : image).states(of: id) {
        if let index = image.indexes[state.indexID], let table = image.tables[id] {
          if let global = indexes.of(index: index), !emptied.contains(id), matches(global, table, before) {
            if !isUseful(global) { state.phase = .retiring }
          } else {
            dropEntries(&state)
          }
        } else {
          dropEntries(&state)
          state = GlobalIndexState(indexID: state.indexID)
        }
        if image.tables[id] != nil { try record(state, of: id) }
      }
    }
    if decision.committed == nil { EntryTableDecider(decision).followTables(since: before) }
  }

  /// A split asks for the global indexes of the keys that exist. This does so for later ones.
  private func requestForNewKeys() throws(Rejection) {
    for case .indexCreated(let created) in decision.events {
      guard let index = image.indexes[created.id], image.spansPieces(index), indexes.state(of: index) == nil,
        image.tables[index.tableID]?.isEntryTable == false
      else { continue }
      try record(GlobalIndexState(indexID: index.id, request: GlobalIndex.Options()), of: index.tableID)
    }
  }

  /// Whether the entries still have the rows' values, under a key that every row will have.
  private func matches(_ global: GlobalIndex, _ table: TableDefinition, _ before: Image) -> Bool {
    let old = before.tables[table.id]
    let converted = table.conversions.filter { old?.conversions.contains($0) != true }.map(\.attribute)
    let copies = global.entryTable.columns.dropFirst(global.firstCopy)
    for (column, copy) in zip(global.columns, copies) {
      let type = table.columns[column - 1].type.withoutDomain
      guard type == copy.type, type.sqliteCollation == copy.type.sqliteCollation,
        !converted.contains(table.attributeNumber(ofColumn: column))
      else { return false }
    }
    guard image.rowKey(of: table.id)?.id == before.rowKey(of: table.id)?.id, !table.isMirror else { return false }
    if let key = global.computedKey {
      return key == ComputedKey(for: global.index, of: table) && !converted.contains(where: key.inputs.contains)
        && global.enforcesUniqueness == (global.keyCount == ComputedKey.keyNames.count)
    }
    return global.enforcesUniqueness
      ? global.keyColumns == table.leadingColumns(of: global.index)
      : global.keyColumns.dropFirst().allSatisfy { table.columns[$0 - 1].isNotNull }
  }

  private func isUseful(_ global: GlobalIndex) -> Bool {
    indexes.wanted(global.index) != nil && image.pieceKey(of: global.entryTable.id)?.column == 1
      && image.pieceKey(of: global.index.tableID).map { global.columns.contains($0.column) } == true
  }

  private func dropEntries(_ state: inout GlobalIndexState) {
    guard let id = state.entryTableID.take() else { return }
    EntryTableDecider(decision).drop(id)
    (state.phase, state.readableSince, state.progress) = (.writeOnly, 0, GlobalIndexProgress())
  }

  private func record(_ state: GlobalIndexState, of tableID: ObjectID) throws(Rejection) {
    let old = indexes.states(of: tableID).first { $0.indexID == state.indexID }
    let isNeeded = state != GlobalIndexState(indexID: state.indexID)
    for command in image.properties(of: tableID).setting(.globalIndex(state), isNeeded) {
      try RequestDecider(decision).decide(command)
    }
    guard old?.entryTableID != state.entryTableID || (old?.phase == .readable) != (state.phase == .readable) else {
      return
    }
    // The new version outdates cached plans.
    try decision.alter(tableID, changesTablets: false) { _ in }
  }
}

extension Event {
  /// The table of a TRUNCATE, which in a transaction makes new tablets. Those of a split have a later epoch.
  fileprivate func emptiedTable(_ before: Image) -> ObjectID? {
    switch self {
    case .tabletCleared(let id, _): before.tablets[id]?.tableID
    case .tabletCreated(let tablet) where tablet.epoch == 1 && before.tablets[tablet.id] == nil: tablet.tableID
    default: nil
    }
  }

  fileprivate func changedTable(_ before: Image) -> ObjectID? {
    switch self {
    case .tableAltered(let table, _): table.id
    case .indexCreated(let index), .indexAltered(let index): index.tableID
    case .indexDropped(let id): before.indexes[id]?.tableID
    case .tableDropped(let id), .tableOptionsChanged(let id, _): id
    case .tabletCreated(let tablet): tablet.tableID
    case .attachment(let change): change.parentID
    default: nil
    }
  }
}
