import EventLoop
import LocalSQL
import Metadata
import ProtocolStorage
import SQLTypes
import StorageModel
import StorageWire
import StreamFormats

/// Turns one commit into messages. It replays each transaction's DDL between its writes, so each change meets the catalog of its moment.
@LoopActor
final class CommitDecoder {
  /// Unrelated transactions can have the same timestamp.
  private enum Origin: Hashable {
    case shard(ShardID)
    case decision(GlobalTransactionID)
    case unknown
  }

  let commit: CommitMerger.Commit
  let encoder: ChangeEncoder
  let spool: ChangeSpool
  let receiver: any MessageReceiver
  /// Of the last message; nil before BEGIN.
  private var lsn: UInt64?
  private var time: Int64 { commit.time - CivilCalendar.unixEpochMicroseconds }

  init(
    _ commit: CommitMerger.Commit, _ encoder: ChangeEncoder, _ thread: WorkerThread, to receiver: any MessageReceiver
  ) {
    (self.commit, self.encoder, spool, self.receiver) = (commit, encoder, ChangeSpool(thread), receiver)
  }

  /// Takes the commit's pieces. Sends nothing if no change is published.
  func run(_ merger: CommitMerger) async throws(SQLError) {
    let usesLabels = commit.image.featureLevel >= FeatureLevel.orderedChanges
    var origins = commit.definitions.map { Origin.decision($0.id) }
    var transactions = origins.map { _ in LoggedTransaction(usesLabels: usesLabels) }
    encoder.use(commit.image)
    let replayed = commit.definitions.flatMap(\.steps).flatMap(\.truncatedTables)
    let cleared = commit.truncated.filter { !replayed.contains($0) }
    send(
      try encoder.messages(truncating: cleared, restartsIdentity: commit.restartsIdentity, cascades: commit.cascades))
    while let (shard, piece) = try await merger.nextPiece(of: commit, for: receiver) {
      let source = LoggedTransaction.Source(
        shard: shard, tablet: TabletID(rawValue: piece.tabletID), definition: Array(piece.definition))
      if commit.definitions.isEmpty, try encoder.shape(of: source, in: commit) == nil { continue }
      let origin: Origin =
        !usesLabels
        ? .unknown : piece.hasTransaction ? .decision(GlobalTransactionID(wire: piece.transaction)) : .shard(shard)
      let place = origins.lastIndex(of: origin) ?? origins.count
      if place == origins.count {
        origins.append(origin)
        transactions.append(LoggedTransaction(usesLabels: usesLabels))
      }
      let changes = Array(piece.changes)
      try await transactions[place].add(
        changes, piece.marks.map(ChangeMark.init(wire:)), of: source, at: spool.append(changes))
    }
    for place in transactions.indices {
      let runs = transactions[place].takeRuns()
      try await send(runs, of: transactions[place].sources, commit.definitions.dropFirst(place).first?.steps ?? [])
    }
    if lsn != nil {
      receiver.send(.commit(commitLSN: commit.lsn, endLSN: commit.lsn + 1, time: time), at: commit.lsn + 1)
    }
  }

  private func send(
    _ all: [LoggedTransaction.Run], of sources: [LoggedTransaction.Source], _ steps: [TransactionDefinitions.Step]
  )
    async throws(SQLError)
  {
    var (runs, catalog) = (all[...], steps.isEmpty ? commit.image : commit.before)
    for step in steps where !step.onlyCounts {
      let earlier = runs.prefix { $0.metadataIndex < step.index }
      runs.removeFirst(earlier.count)
      encoder.use(catalog)
      try await RunSender(earlier, sources, self).run()
      step.apply(to: &catalog, over: commit.before)
      encoder.use(catalog)
      send(
        try encoder.messages(
          truncating: step.truncatedTables, restartsIdentity: step.restartsIdentity,
          cascades: step.events.truncatesWithCascade))
    }
    encoder.use(catalog)
    try await RunSender(runs, sources, self).run()
  }

  func send(_ messages: [LogicalMessage]) {
    for message in messages {
      // Clients tell the changes of a transaction apart by their LSNs.
      var next = lsn ?? commit.changesEnd - min(commit.changesEnd, commit.lengthBytes + 2)
      if lsn == nil {
        receiver.send(
          .begin(commitLSN: commit.lsn, time: time, transactionID: max(3, UInt32(truncatingIfNeeded: commit.lsn))),
          at: next)
      }
      switch message {
      case .insert, .update, .delete, .truncate: next = min(next + 1, commit.lsn - 1)
      case .begin, .commit, .relation, .type, .origin: break
      }
      lsn = next
      receiver.send(message, at: next)
    }
  }
}

/// Takes the messages of a slot.
@LoopActor
protocol MessageReceiver: AnyObject {
  func send(_ message: LogicalMessage, at lsn: UInt64)
  /// Lets others use the loop from time to time. Throws if reading must end.
  ///
  /// - Parameter waits: for news from the shards.
  func serve(waits: Bool) async throws(SQLError)
}

extension TransactionDefinitions.Step {
  /// TRUNCATE replaces each tablet by an empty one.
  var truncatedTables: [ObjectID] {
    zip(events, events.dropFirst()).compactMap {
      if case (.tabletDropped, .tabletCreated(let tablet)) = $0 { tablet.tableID } else { nil }
    }
  }

  /// For a TRUNCATE: RESTART IDENTITY replaces each sequence, or resets one that the transaction has created.
  fileprivate var restartsIdentity: Bool {
    events.contains {
      switch $0 {
      case .sequenceCreated, .sequenceValueSet: true
      default: false
      }
    }
  }

  /// Whether it only takes values of sequences, which happens in the middle of statements.
  fileprivate var onlyCounts: Bool {
    events.allSatisfy {
      switch $0 {
      case .sequenceReserved, .sequenceValueSet: true
      default: false
      }
    }
  }
}

extension [Event] {
  /// Whether their statement is a TRUNCATE … CASCADE, which also empties the referencing tables that only a subscriber has.
  var truncatesWithCascade: Bool {
    contains {
      guard case .schemaChange(.stated(let stated)) = $0,
        case .truncate(_, _, let isCascade)? = try? CatalogText.parse(stated.text).first?.statement
      else { return false }
      return isCascade
    }
  }
}
