import Coordination
import FoundationEssentials
import Metadata
import ProtocolStorage
import SQLTypes
import StorageEngine
import StorageWire
import SwiftProtobuf

/// An entry of the shard's log.
package struct ShardEntry: Equatable {
  /// Identifies the proposer and the proposal, so that the proposer recognizes its own entries.
  package struct Origin: Equatable {
    static let lengthBytes = 24
    var nodeID: UInt64
    /// A random number of the node's process.
    var life: UInt64
    var sequence: UInt64

    package init(nodeID: UInt64, life: UInt64, sequence: UInt64) {
      self.nodeID = nodeID
      self.life = life
      self.sequence = sequence
    }
  }
  package enum Kind: Equatable {
    /// Transactions that commit, or with a preparation, one that is prepared.
    case transactions([Member], [TabletChangeset], Preparation? = nil)
    /// The decision on a prepared transaction.
    case finish(GlobalTransactionID, TransactionOutcome, decisionIndex: UInt64)
    case schema(metadataIndex: UInt64, [TabletChange])
    /// A piece of `transactions` that do not fit into one entry, see `body(_:)`.
    case part(transaction: UInt64, number: UInt32, piece: [UInt8], isLast: Bool)
    /// The transaction's parts will not be completed.
    case abandoned(transaction: UInt64)
    /// Concerns a tablet that is moving away.
    case fence(TabletID, FenceEntry)
    /// Concerns a tablet that arrives from another shard.
    case arrival(TabletID, ArrivalEntry)
    /// Changes nothing. Replicas that wait for this number take checksums here.
    case mark(UInt64)
    /// No commits of the epochs that have ended follow.
    case roster(EpochRoster)
    /// No commit with this ticket follows.
    case cancellation(CommitTicket)
  }
  /// A transaction that commits with an entry.
  package struct Member: Equatable {
    var id: TransactionName
    var affected: [UInt64]
    /// That of the compute node's loop; 0: none.
    var epoch: UInt64
    var ticket: CommitTicket?

    package init(id: TransactionName, affected: [UInt64], epoch: UInt64 = 0, ticket: CommitTicket? = nil) {
      (self.epoch, self.ticket) = (ticket?.epoch ?? epoch, ticket)
      self.id = id
      self.affected = affected
    }
  }
  /// The first phase of a transaction over several shards.
  package struct Preparation: Equatable, Sendable {
    var id: GlobalTransactionID
    var participants: [ShardID]
    /// In microseconds since 1970. The same on all shards, unless the coordinator runs an older version.
    var timeMicroseconds: Int64

    package init(id: GlobalTransactionID, participants: [ShardID], timeMicroseconds: Int64) {
      self.id = id
      self.participants = participants
      self.timeMicroseconds = timeMicroseconds
    }
  }

  package var origin: Origin
  var kind: Kind
  /// The leader's clock, and the last record of the metadata log that it knew of; 0 in entries of older versions.
  package var timeMicroseconds: Int64 = 0
  package var metadataIndex: UInt64 = 0
  /// The leader's `CommitClock.lastGiven`; nil in entries of older versions.
  package var timestamp: Timestamp?
  /// The leader's `StorageEngine.oldestSnapshot`.
  package var oldestSnapshot: Timestamp?

  package init(origin: Origin, kind: Kind, timeMicroseconds: Int64 = 0, metadataIndex: UInt64 = 0) {
    self.origin = origin
    self.kind = kind
    self.timeMicroseconds = timeMicroseconds
    self.metadataIndex = metadataIndex
  }
}

/// The bytes are no entry and no state that this version can read.
package struct DamagedEntry: Error, CustomStringConvertible {
  var reason: String
  package var description: String { "an entry of the shard's log cannot be read: \(reason)" }
}

extension ShardEntry {
  /// A message with only the entry's kind.
  @inline(never) func encodedRareKind() throws -> [UInt8] {
    try Kunlog_Storage_V1_ShardEntry.with {
      switch kind {
      case .transactions, .finish, .part: preconditionFailure("frequent kinds are written by hand")
      case .abandoned(let transaction):
        $0.abandoned = transaction
      case .fence(let tablet, let fence): $0.fence = fence.message(tablet)
      case .arrival(let tablet, let arrival): $0.arrival = arrival.message(tablet)
      case .mark(let mark): $0.schema.mark = mark
      case .roster(let roster): $0.roster = roster.wire
      case .cancellation(let ticket): $0.cancellation = CommitOutcomes.Outcome(ticket, index: 0).wire
      case .schema(let metadataIndex, let changes):
        $0.schema.metadataIndex = metadataIndex
        $0.schema.changes = changes.map(TabletChangeCoding.message)
      }
    }.serializedBytes()
  }

  /// Decodes the origin only.
  package static func origin(of bytes: [UInt8]) throws -> Origin {
    guard bytes.count >= Origin.lengthBytes else { throw DamagedEntry(reason: "it is too short") }
    return bytes.withUnsafeBytes { bytes in
      func number(_ place: Int) -> UInt64 {
        UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: place * 8, as: UInt64.self))
      }
      return Origin(nodeID: number(0), life: number(1), sequence: number(2))
    }
  }

  /// Decodes any entry, with the generated code.
  @inline(never) package init(unusual bytes: [UInt8]) throws {
    origin = try Self.origin(of: bytes)
    let message = try Kunlog_Storage_V1_ShardEntry(serializedBytes: Array(bytes[Origin.lengthBytes...]))
    (timeMicroseconds, metadataIndex) = (message.timeMicroseconds, message.metadataIndex)
    if message.hasTimestamp { timestamp = Timestamp(wire: message.timestamp) }
    if message.hasOldestSnapshot { oldestSnapshot = Timestamp(wire: message.oldestSnapshot) }
    switch message.kind {
    case .transaction(let entry):
      let body = try Self.body(of: entry)
      kind = .transactions(body.members, body.changesets, body.preparation)
    case .finish(let finish):
      kind = .finish(
        GlobalTransactionID(wire: finish.globalTransaction), finish.commit ? .commit : .abort,
        decisionIndex: finish.decisionIndex)
    case .part(let part):
      kind = .part(
        transaction: part.transaction, number: part.number, piece: Array(part.piece), isLast: part.isLast)
    case .abandoned(let transaction):
      kind = .abandoned(transaction: transaction)
    case .fence(let fence):
      kind = .fence(TabletID(rawValue: fence.tabletID), try FenceEntry(fence))
    case .arrival(let arrival):
      kind = .arrival(TabletID(rawValue: arrival.tabletID), try ArrivalEntry(arrival))
    case .roster(let roster): kind = .roster(EpochRoster(wire: roster))
    case .cancellation(let outcome): kind = .cancellation(CommitOutcomes.Outcome(wire: outcome).ticket)
    case .schema(let entry) where entry.mark != 0: kind = .mark(entry.mark)
    case .schema(let entry):
      kind = .schema(metadataIndex: entry.metadataIndex, try entry.changes.map(TabletChangeCoding.change))
    case nil:
      throw DamagedEntry(reason: "it is of a kind that this version does not know")
    }
  }
}

extension ShardEntry {
  /// The content of `Kind.transactions`.
  package struct Body: Equatable, Sendable {
    package var members: [Member]
    package var changesets: [TabletChangeset]
    package var preparation: Preparation?

    package init(members: [Member], changesets: [TabletChangeset], preparation: Preparation? = nil) {
      self.members = members
      self.changesets = changesets
      self.preparation = preparation
    }

    func committed(at timestamp: Timestamp) -> Body {
      var body = self
      for place in changesets.indices { body.changesets[place].timestamp = timestamp }
      return body
    }
  }

  static func body(of entry: Kunlog_Storage_V1_TransactionEntry) throws -> Body {
    Body(
      members: entry.transactions.map {
        Member(
          id: TransactionName(Array($0.transactionID)), affected: $0.affected, epoch: $0.epoch,
          ticket: $0.sequence == 0 ? nil : CommitTicket(epoch: $0.epoch, slot: $0.slot, sequence: $0.sequence))
      },
      changesets: try entry.changesets.map(changeset),
      preparation: entry.hasPreparation ? preparation(entry.preparation) : nil)
  }

  static func message(_ changeset: TabletChangeset) throws -> Kunlog_Storage_V1_LoggedChangeset {
    try .with {
      $0.tabletID = changeset.tabletID.rawValue
      $0.changes = Data(try changeset.bytes.read())
      $0.marks = changeset.marks.map(\.wire)
      $0.definitions = changeset.definitions.map { definition in
        TabletChangeCoding.message(
          .alter(changeset.tabletID, definition.table, indexes: definition.indexes)
        ).alter
      }
    }
  }

  static func changeset(_ message: Kunlog_Storage_V1_LoggedChangeset) throws -> TabletChangeset {
    TabletChangeset(
      tabletID: TabletID(rawValue: message.tabletID), bytes: LargeBytes(Array(message.changes)),
      definitions: try message.definitions.map(TabletChangeCoding.redefinition),
      marks: message.marks.map { .init(wire: $0) })
  }

  fileprivate static func message(_ preparation: Preparation) -> Kunlog_Storage_V1_Preparation {
    .with {
      $0.globalTransaction = preparation.id.storageWire
      $0.participants = preparation.participants.map(\.rawValue)
      $0.timeMicroseconds = preparation.timeMicroseconds
    }
  }

  fileprivate static func preparation(_ message: Kunlog_Storage_V1_Preparation) -> Preparation {
    Preparation(
      id: GlobalTransactionID(wire: message.globalTransaction),
      participants: message.participants.map { ShardID(rawValue: $0) }, timeMicroseconds: message.timeMicroseconds)
  }
}

/// The replicated state of a shard without its tablets.
package struct ShardState: Equatable, Sendable {
  /// The metadata index of the last schema entry.
  package var metadataIndex: UInt64 = 0
  package var recent = CommitsBeforeEpochs()
  package var outcomes = CommitOutcomes()
  package var parts = TransactionParts()
  /// Prepared transactions that are not decided yet.
  var prepared: [GlobalTransactionID: PreparedTransaction] = [:]
  /// The last record of the metadata log whose decision to commit was carried out here.
  var decisionIndex: UInt64 = 0
  /// Tablets that are moving away and refuse writes, or reads too.
  package var fences: [TabletID: TabletFence] = [:]
  /// Tablets that are arriving from other shards.
  package var arrivals: [TabletID: TabletArrival] = [:]

  package init(
    metadataIndex: UInt64 = 0, recent: CommitsBeforeEpochs = CommitsBeforeEpochs(),
    parts: TransactionParts = TransactionParts(), prepared: [GlobalTransactionID: PreparedTransaction] = [:],
    decisionIndex: UInt64 = 0, fences: [TabletID: TabletFence] = [:], arrivals: [TabletID: TabletArrival] = [:]
  ) {
    self.metadataIndex = metadataIndex
    self.recent = recent
    self.parts = parts
    self.prepared = prepared
    self.decisionIndex = decisionIndex
    self.fences = fences
    self.arrivals = arrivals
  }
}

/// A transaction that is durable here and not decided yet.
package struct PreparedTransaction: Equatable, Sendable {
  var transaction: TransactionName
  var preparation: ShardEntry.Preparation
  var changesets: [TabletChangeset]
  /// The entry that prepared it.
  var index: UInt64
}

extension ShardState {
  /// Whether it has changes on disk. They may be too large for `encoded`.
  var hasSpilled: Bool {
    parts.pending.values.contains { $0.bytes.inMemory == nil }
      || prepared.values.contains { $0.changesets.contains { $0.bytes.inMemory == nil } }
  }

  package func encoded() throws -> [UInt8] {
    try Kunlog_Storage_V1_ShardState.with {
      $0.metadataIndex = metadataIndex
      $0.decisionIndex = decisionIndex
      $0.recent = recent.all.map { transaction in
        .with {
          $0.transactionID = Data(transaction.id.bytes)
          $0.index = transaction.index
          $0.affected = transaction.affected
        }
      }
      if outcomes.roster != EpochRoster() { $0.roster = outcomes.roster.wire }
      $0.outcomes = outcomes.all.map(\.wire)
      $0.pending = try parts.all.map { key, parts in
        try .with {
          $0.nodeID = key.nodeID
          $0.life = key.life
          $0.transaction = key.transaction
          $0.term = parts.term
          // Only their number and their sum matter.
          $0.pieces = [Data(try parts.bytes.read())] + repeatElement(Data(), count: parts.count - 1)
        }
      }
      $0.prepared = try prepared.values.sorted { $0.index < $1.index }.map { prepared in
        try .with {
          $0.transactionID = Data(prepared.transaction.bytes)
          $0.preparation = ShardEntry.message(prepared.preparation)
          $0.changesets = try prepared.changesets.map(ShardEntry.message)
          $0.index = prepared.index
        }
      }
      $0.fences = fences.sorted { $0.key < $1.key }.map { $0.value.message($0.key) }
      $0.arrivals = arrivals.sorted { $0.key < $1.key }.map { $0.value.message($0.key) }
    }.serializedBytes()
  }

  /// Empty bytes are the initial state.
  package init(encoded bytes: [UInt8]) throws {
    let message = try Kunlog_Storage_V1_ShardState(serializedBytes: bytes)
    metadataIndex = message.metadataIndex
    decisionIndex = message.decisionIndex
    for transaction in message.recent {
      recent.append(
        CommitsBeforeEpochs.Transaction(
          id: TransactionName(Array(transaction.transactionID)), index: transaction.index,
          affected: transaction.affected))
    }
    outcomes.apply(EpochRoster(wire: message.roster))
    for outcome in message.outcomes { outcomes.apply(CommitOutcomes.Outcome(wire: outcome)) }
    for pending in message.pending where !pending.pieces.isEmpty {
      parts.restore(
        TransactionParts.Key(nodeID: pending.nodeID, life: pending.life, transaction: pending.transaction),
        TransactionParts.Pending(
          term: pending.term, count: pending.pieces.count, bytes: LargeBytes(Array(pending.pieces.joined()))))
    }
    for entry in message.prepared {
      let preparation = ShardEntry.preparation(entry.preparation)
      prepared[preparation.id] = PreparedTransaction(
        transaction: TransactionName(Array(entry.transactionID)), preparation: preparation,
        changesets: try entry.changesets.map(ShardEntry.changeset), index: entry.index)
    }
    for fence in message.fences { fences[TabletID(rawValue: fence.tabletID)] = TabletFence(fence) }
    for arrival in message.arrivals { arrivals[TabletID(rawValue: arrival.tabletID)] = TabletArrival(arrival) }
  }
}
