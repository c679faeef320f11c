import Coordination
import Metadata
import Plans
import SQLTypes

/// One life of a compute node in the `IndexWorld`, with writers, a reader and a builder.
final class IndexNode {
  let id: NodeID
  unowned let world: IndexWorld
  var ledger: CommitLedger
  var pausedUntil: UInt64 = 0
  var deafUntil: UInt64 = 0
  /// The shards of each open transaction.
  var joined: [TransactionName: Set<ShardID>] = [:]
  private(set) var image: Image
  private var isAlive = true

  init(_ id: NodeID, _ world: IndexWorld) {
    (self.id, self.world, image) = (id, world, world.image)
    ledger = CommitLedger(node: id, startMicroseconds: world.result.microseconds)
  }

  func start() {
    for _ in 0..<(world.options.clients ?? 2) { write() }
    read()
    build()
  }

  func kill() {
    isAlive = false
    for name in joined.keys { leave(name) }
  }

  func leave(_ name: TransactionName) {
    for shard in joined.removeValue(forKey: name) ?? [] { world.shard(shard).release(name) }
  }

  func later(milliseconds: UInt64 = 30, _ body: @escaping () -> Void) {
    world.after(milliseconds: milliseconds) { [self] in
      guard isAlive else { return }
      guard pausedUntil <= world.nowMilliseconds else { return later(milliseconds: 300, body) }
      if deafUntil <= world.nowMilliseconds, world.chance.below(4) == 0 { image = world.image }
      body()
    }
  }

  private func tablet(for row: IndexRow, of table: ObjectID, _ plan: Image) -> TabletTarget {
    let router = PartitionRouter(tree: PartitionTree(table, image: plan))
    guard let leaf = try? router.leaf(for: row) else { preconditionFailure("the pieces cover all hash values") }
    return router.tree.leaves[leaf]
  }

  // MARK: Writers, as `ShardWrites`

  private func write() {
    later(milliseconds: 600) { [self] in
      let transaction = IndexTransaction(self) { _ in self.write() }
      changeRow(transaction) { [self] in
        if world.chance.below(3) == 0 { changeRow(transaction, then: transaction.commit) } else { transaction.commit() }
      }
    }
  }

  /// Nobody looks for a duplicate `code` in all pieces, so some builds fail.
  private func changeRow(_ transaction: IndexTransaction, then next: @escaping () -> Void) {
    let random: IndexRow = [12, 60, 4, 3].map { (bound: Int) in .integer(Int64(world.chance.below(bound))) }
    let (plan, name, key, column) = (image, transaction.name, [random[0]], world.chance.below(4))
    let piece = tablet(for: random, of: world.tableID, plan)
    transaction.add(piece) { [self, unowned transaction] shard in
      let old = shard.rows(of: piece, name)[key]
      var new = old == nil ? random : column == 0 ? nil : old
      if column > 0 { new?[column] = world.chance.below(8) == 0 ? .null : random[column] }
      guard shard.write((piece, key, new), name) == .done else { return .waits }
      guard let layout = piece.entries else { return .done }
      let change: IndexRow = [old, new].flatMap { row in layout.columns.map { row?[$0] ?? .null } }
      for (place, global) in layout.indexes.enumerated() {
        guard let (removed, added) = try? layout.difference(in: place, after: [change[...]], { _, _ in [] }) else {
          return .fails
        }
        for entry in removed { delete(entry, from: global, plan, transaction) }
        for entry in added { insert(entry, into: global, plan, transaction) { _ in .fails } }
      }
      return .done
    }
    transaction.send(then: next)
  }

  private func delete(_ entry: IndexRow, from global: GlobalIndex, _ plan: Image, _ transaction: IndexTransaction) {
    let (target, key) = (tablet(for: entry, of: global.entryTable.id, plan), Array(entry.prefix(global.keyCount)))
    transaction.add(target) { [name = transaction.name] shard in
      shard.rows(of: target, name)[key] == entry ? shard.write((target, key, nil), name) : .done
    }
  }

  private func insert(
    _ entry: IndexRow, into global: GlobalIndex, _ plan: Image, _ transaction: IndexTransaction,
    onConflict: @escaping (IndexRow) -> IndexShard.Outcome
  ) {
    let (target, key) = (tablet(for: entry, of: global.entryTable.id, plan), Array(entry.prefix(global.keyCount)))
    transaction.add(target) { [name = transaction.name] shard in
      shard.rows(of: target, name)[key].map(onConflict) ?? shard.write((target, key, entry), name)
    }
  }

  // MARK: Readers

  /// Takes a snapshot, and later looks up a row's values in the indexes that are readable by then.
  private func read() {
    let (index, snapshot) = (world.image.index, world.checker.committed)
    later(milliseconds: world.chance.below(8) == 0 ? 2000 : 100) { [self] in
      let transaction = IndexTransaction(self) { _ in self.read() }
      let row = snapshot[world.tableID]?[[.integer(Int64(world.chance.below(12) as Int))]]
      for global in GlobalIndexes(image).of(table: world.tableID) where global.isReadable {
        guard global.hasAllEntries(at: index) || world.options.mutant == .readsYoungerIndex else { continue }
        let value = row?[global.columns[0] - 1] ?? .integer(0)
        let target = tablet(for: [value], of: global.entryTable.id, image)
        transaction.add(target) { [self, name = transaction.name] shard in
          let found = shard.rows(of: target, name, at: index).values.filter { $0[0] == value }
          world.result.transactions.snapshots += 1
          world.judge(IndexChecker.lookedUp(value, in: global, found: found, snapshot: snapshot))
          return .done
        }
      }
      transaction.send(then: transaction.commit)
    }
  }

  // MARK: The builder, as `GlobalIndexBuilder` and `EntryFiller`

  /// It takes neither the advisory lock nor the table lock, which a paused node can lose.
  private func build() {
    later(milliseconds: 400) { [self] in
      switch GlobalIndexStep.next(for: world.tableID, in: image) {
      case nil: build()
      case .begin(let ids): record(ids.map { .migration(.globalIndex($0, .begin)) })
      case .fill(let global): fill(global, GlobalIndexes(image).state(of: global.index)?.progress ?? .init())
      case .drop(let global): drop(global, retiredAt: image.index)
      }
    }
  }

  private func record(_ commands: [Command]) {
    later { [self] in
      world.append(commands)
      build()
    }
  }

  private func fill(_ global: GlobalIndex, _ start: GlobalIndexProgress) {
    let (plan, entries) = (image, global.entryTable.id)
    guard let current = GlobalIndexes(plan).of(index: global.index), current.entryTable.id == entries,
      current.phase == .writeOnly || current.phase == .filling
    else { return build() }
    var (progress, hasDuplicate) = (start, false)
    let pieces = PartitionTree(world.tableID, image: plan).leaves
    guard let piece = progress.enterPiece(among: pieces.dropLast(world.options.mutant == .readableBeforeFilled ? 1 : 0))
    else { return record([global.command(.complete(entryTableID: entries))]) }
    let transaction = IndexTransaction(self) { [self] isCommitted in
      if hasDuplicate { return record([global.command(.retire(entryTableID: entries, failure: "duplicate"))]) }
      if isCommitted { world.append([global.command(.advance(entryTableID: entries, progress))]) }
      fill(global, isCommitted ? progress : start)
    }
    transaction.add(piece) { [self, unowned transaction] shard in
      func id(_ row: IndexRow) -> Int64 { row.first?.integerValue ?? -1 }
      let rest = shard.rows(of: piece, transaction.name).values.filter { id($0) > id(progress.lastKey) }
      let rows = rest.sorted { id($0) < id($1) }.prefix(3)
      if world.options.mutant != .fillsWithoutLocks {
        guard shard.lock(rows.map { [$0[0]] }, of: piece, .share, transaction.name) else { return .fails }
        if world.options.mutant != .fillsAfterLostLocks { transaction.locked = [piece.shardID] }
      }
      world.aimFault(at: self, shard)
      progress.pass(rows.count, upTo: rows.count == 3 ? [rows[2][0]] : nil)
      for entry in rows.map({ row in global.columns.map { row[$0 - 1] } }) where entry[0] != .null {
        insert(entry, into: global, plan, transaction) {
          hasDuplicate = $0 != entry
          return hasDuplicate ? .fails : .done
        }
      }
      return .done
    }
    transaction.send(then: transaction.commit)
  }

  /// Waits until all nodes know that the index retires, and then for the transactions that were open at that moment.
  private func drop(_ global: GlobalIndex, retiredAt index: UInt64, older: Set<TransactionName>? = nil) {
    let open = Set(world.nodes.flatMap(\.joined.keys))
    let left = older?.intersection(open) ?? (world.nodes.allSatisfy { $0.image.index >= index } ? open : nil)
    guard left == [] else {
      return later(milliseconds: 200) { self.drop(global, retiredAt: index, older: left) }
    }
    record([global.command(.end(entryTableID: global.entryTable.id))])
  }
}
