import FoundationEssentials
import Metadata
import ProtocolStorage
import StorageEngine

/// A log entry about a tablet that is moving away (`FenceEntry` in shard_log.proto).
package struct FenceEntry: Equatable, Sendable {
  package enum Action: Equatable, Sendable {
    /// Refuse writes from now on.
    case writes
    /// Refuse reads too.
    case reads
    case lift
  }
  var migrationID: MigrationID
  /// The migration's attempt in which it was made.
  var attempt: UInt32
  package var action: Action
  /// The leader's metadata index when it made the entry.
  package var metadataIndex: UInt64
  /// Of the tablet's route; 0 in entries of older versions.
  var epoch: UInt64

  package init(migrationID: MigrationID, attempt: UInt32, action: Action, metadataIndex: UInt64, epoch: UInt64 = 0) {
    self.epoch = epoch
    self.migrationID = migrationID
    self.attempt = attempt
    self.action = action
    self.metadataIndex = metadataIndex
  }
}

/// A log entry about a tablet that arrives from another shard (`ArrivalEntry` in shard_log.proto).
package struct ArrivalEntry: Equatable, Sendable {
  package enum Step: Equatable, Sendable {
    /// The change creates the tablet. `pieces`: see `TabletArrival`.
    case begin(
      TabletChange, sourceIndex: UInt64, logFrom: UInt64, checksum: [UInt8], metadataIndex: UInt64,
      pieces: [TabletID] = [])
    case rows(number: UInt64, changes: [UInt8])
    case loaded
    case changes(ArrivedChanges)
    case ended(metadataIndex: UInt64)
    /// The tablet has moved to another shard and its copy here is kept. The copy follows that shard's log from the
    /// index on.
    case follow(from: UInt64, metadataIndex: UInt64)
    /// The `TransactionParts` with this number hold the entry, which has a large row.
    case inParts(UInt64)
  }
  var migrationID: MigrationID
  var step: Step

  package init(migrationID: MigrationID, step: Step) {
    self.migrationID = migrationID
    self.step = step
  }
}

/// How far a tablet contains the source's log.
package struct MovePosition: Equatable, Comparable, Sendable {
  /// All entries before this one are contained.
  var index: UInt64
  /// Number of pieces of this entry that are contained; `.max`: all.
  var pieces: UInt64

  package init(index: UInt64, pieces: UInt64) {
    self.index = index
    self.pieces = pieces
  }

  /// The position after an entry.
  package init(whole index: UInt64) { self.init(index: index, pieces: .max) }

  package static func < (left: Self, right: Self) -> Bool { (left.index, left.pieces) < (right.index, right.pieces) }
}

/// The tablet's changes in a section of the source's log.
package struct ArrivedChanges: Equatable, Sendable {
  package enum Kind: Equatable, Sendable {
    case nothing
    case rows([UInt8])
    case schema(TabletChange)
  }
  package var after: MovePosition
  package var upTo: MovePosition
  package var kind: Kind
  /// The next read of the source's log begins after this entry; 0: unchanged.
  var logFrom: UInt64 = 0

  package init(after: MovePosition, upTo: MovePosition, kind: Kind, logFrom: UInt64 = 0) {
    self.after = after
    self.upTo = upTo
    self.kind = kind
    self.logFrom = logFrom
  }
}

/// A fence in the shard's state.
package struct TabletFence: Equatable, Sendable {
  var migrationID: MigrationID
  var attempt: UInt32
  /// From this entry on the log has no changes of the tablet.
  package var index: UInt64
  var refusesReads: Bool
  /// Metadata older than this index do not know the fence.
  var metadataIndex: UInt64
}

/// A tablet that is arriving from another shard.
package struct TabletArrival: Equatable, Sendable {
  var migrationID: MigrationID
  /// The snapshot's checksum, and its index in the source's log.
  var checksum: [UInt8]
  var sourceIndex: UInt64
  /// The source's log is read after this entry. All transactions that were open at the snapshot began later.
  package var logFrom: UInt64
  /// Number of row messages that are applied.
  var loaded: UInt64 = 0
  var isLoaded = false
  package var position: MovePosition
  /// The new tablets of a split or merge, of which this one is the first. Rows then come as `TabletShares`.
  package var pieces: [TabletID] = []

  package init(
    migrationID: MigrationID, checksum: [UInt8], sourceIndex: UInt64, logFrom: UInt64, loaded: UInt64 = 0,
    isLoaded: Bool = false, position: MovePosition
  ) {
    self.migrationID = migrationID
    self.checksum = checksum
    self.sourceIndex = sourceIndex
    self.logFrom = logFrom
    self.loaded = loaded
    self.isLoaded = isLoaded
    self.position = position
  }
}

extension ShardState {
  /// Applies a fence entry. Returns whether it changed the state.
  package mutating func apply(_ fence: FenceEntry, to tablet: TabletID, at index: UInt64) -> Bool {
    let known = fences[tablet]
    let isSame = known?.migrationID == fence.migrationID && known?.attempt == fence.attempt
    switch fence.action {
    case .writes:
      // A fence without its tablet would never be removed.
      guard !isSame, fence.metadataIndex >= metadataIndex else { return false }
      fences[tablet] = TabletFence(
        migrationID: fence.migrationID, attempt: fence.attempt, index: index, refusesReads: false,
        metadataIndex: fence.metadataIndex)
    case .reads:
      guard isSame else { return false }
      fences[tablet]!.refusesReads = true
    case .lift:
      guard isSame else { return false }
      // The tablet may have a new copy elsewhere. A leader whose metadata do not know that copy must not serve requests
      // that do not know it either.
      metadataIndex = max(metadataIndex, fence.metadataIndex)
      fences[tablet] = nil
    }
    return true
  }

  /// Applies an arrival entry and returns the engine's part; nil if it does not continue the present state.
  package mutating func apply(_ entry: ArrivalEntry, of tablet: TabletID) -> ArrivalEffect? {
    if case .begin(let change, let sourceIndex, let logFrom, let checksum, let metadataIndex, let pieces) = entry.step {
      guard metadataIndex >= self.metadataIndex else { return nil }
      self.metadataIndex = metadataIndex
      arrivals[tablet] = TabletArrival(
        migrationID: entry.migrationID, checksum: checksum, sourceIndex: sourceIndex, logFrom: logFrom,
        position: MovePosition(whole: sourceIndex))
      guard !pieces.isEmpty, case .create(_, let table, let indexes, let generation) = change else {
        return .schema(change)
      }
      arrivals[tablet]?.pieces = pieces
      return .pieces(pieces.map { .create($0, table, indexes: indexes, generation: generation) })
    }
    if case .follow(let from, let metadataIndex) = entry.step {
      // The tablet may have come back meanwhile and contain newer changes than the log that it would follow.
      guard arrivals[tablet]?.migrationID != entry.migrationID, metadataIndex >= self.metadataIndex else { return nil }
      self.metadataIndex = metadataIndex
      arrivals[tablet] = TabletArrival(
        migrationID: entry.migrationID, checksum: [], sourceIndex: from, logFrom: from, isLoaded: true,
        position: MovePosition(whole: from))
      return ArrivalEffect.none
    }
    guard var arrival = arrivals[tablet], arrival.migrationID == entry.migrationID else { return nil }
    defer { if arrivals[tablet] != nil { arrivals[tablet] = arrival } }
    switch entry.step {
    case .begin, .follow, .inParts: return nil
    case .rows(let number, let changes):
      guard number == arrival.loaded, !arrival.isLoaded else { return nil }
      arrival.loaded += 1
      return arrival.pieces.isEmpty ? .rows(changes) : .shares(changes)
    case .loaded:
      arrival.isLoaded = true
      return ArrivalEffect.none
    case .changes(let changes):
      guard arrival.isLoaded, changes.after == arrival.position, changes.upTo > changes.after else { return nil }
      arrival.position = changes.upTo
      arrival.logFrom = max(arrival.logFrom, changes.logFrom)
      switch changes.kind {
      case .nothing: return ArrivalEffect.none
      case .rows(let bytes): return arrival.pieces.isEmpty ? .rows(bytes) : .shares(bytes)
      case .schema(let change): return .schema(change)
      }
    case .ended(let metadataIndex):
      self.metadataIndex = max(self.metadataIndex, metadataIndex)
      arrivals[tablet] = nil
      return ArrivalEffect.none
    }
  }

  /// Forgets a dropped tablet.
  package mutating func dropped(_ tablet: TabletID) {
    fences[tablet] = nil
    arrivals[tablet] = nil
  }
}

/// What the engine must do for an arrival entry.
package enum ArrivalEffect: Equatable {
  case none
  case rows([UInt8])
  case schema(TabletChange)
  /// The same for a split or merge.
  case shares([UInt8])
  case pieces([TabletChange])
}

// Protocol messages.

extension FenceEntry {
  init(_ message: Kunlog_Storage_V1_FenceEntry) throws {
    migrationID = MigrationID(rawValue: message.migrationID)
    attempt = message.attempt
    (metadataIndex, epoch) = (message.metadataIndex, message.epoch)
    switch message.action {
    case .writes: action = .writes
    case .reads: action = .reads
    case .lift: action = .lift
    case .UNRECOGNIZED: throw DamagedEntry(reason: "its fence is of a kind that this version does not know")
    }
  }

  func message(_ tablet: TabletID) -> Kunlog_Storage_V1_FenceEntry {
    .with {
      $0.tabletID = tablet.rawValue
      $0.migrationID = migrationID.rawValue
      $0.attempt = attempt
      ($0.metadataIndex, $0.epoch) = (metadataIndex, epoch)
      $0.action =
        switch action {
        case .writes: .writes
        case .reads: .reads
        case .lift: .lift
        }
    }
  }
}

extension ArrivalEntry {
  package init(_ message: Kunlog_Storage_V1_ArrivalEntry) throws {
    let tablet = TabletID(rawValue: message.tabletID)
    migrationID = MigrationID(rawValue: message.migrationID)
    switch message.step {
    case .begin(let begin):
      step = .begin(
        try TabletChangeCoding.create(tablet, begin.tablet), sourceIndex: begin.sourceIndex, logFrom: begin.logFrom,
        checksum: Array(begin.checksum), metadataIndex: begin.metadataIndex, pieces: begin.pieceIds.map(TabletID.init))
    case .rows(let rows): step = .rows(number: rows.number, changes: Array(rows.changes))
    case .loaded: step = .loaded
    case .changes(let changes): step = .changes(try ArrivedChanges(changes))
    case .ended(let ended): step = .ended(metadataIndex: ended.metadataIndex)
    case .follow(let follow): step = .follow(from: follow.from, metadataIndex: follow.metadataIndex)
    case .inParts(let number): step = .inParts(number)
    case nil: throw DamagedEntry(reason: "its arrival is of a kind that this version does not know")
    }
  }

  package func message(_ tablet: TabletID) -> Kunlog_Storage_V1_ArrivalEntry {
    .with {
      $0.tabletID = tablet.rawValue
      $0.migrationID = migrationID.rawValue
      switch step {
      case .begin(let change, let sourceIndex, let logFrom, let checksum, let metadataIndex, let pieces):
        $0.begin.pieceIds = pieces.map(\.rawValue)
        $0.begin.tablet = TabletChangeCoding.message(change).create
        $0.begin.sourceIndex = sourceIndex
        $0.begin.logFrom = logFrom
        $0.begin.checksum = Data(checksum)
        $0.begin.metadataIndex = metadataIndex
      case .rows(let number, let changes):
        $0.rows.number = number
        $0.rows.changes = Data(changes)
      case .loaded: $0.loaded = true
      case .inParts(let number): $0.inParts = number
      case .changes(let changes): $0.changes = changes.message
      case .ended(let metadataIndex): $0.ended.metadataIndex = metadataIndex
      case .follow(let from, let metadataIndex):
        $0.follow.from = from
        $0.follow.metadataIndex = metadataIndex
      }
    }
  }
}

extension MovePosition {
  init(_ message: Kunlog_Storage_V1_MovePosition) {
    self.init(index: message.index, pieces: message.pieces)
  }

  var message: Kunlog_Storage_V1_MovePosition {
    .with {
      $0.index = index
      $0.pieces = pieces
    }
  }
}

extension ArrivedChanges {
  init(_ message: Kunlog_Storage_V1_ArrivedChanges) throws {
    after = MovePosition(message.after)
    upTo = MovePosition(message.upTo)
    logFrom = message.logFrom
    switch message.kind {
    case .changes(let bytes): kind = .rows(Array(bytes))
    case .schema(let change): kind = .schema(try TabletChangeCoding.change(change))
    case nil: kind = .nothing
    }
  }

  var message: Kunlog_Storage_V1_ArrivedChanges {
    .with {
      $0.after = after.message
      $0.upTo = upTo.message
      $0.logFrom = logFrom
      switch kind {
      case .nothing: break
      case .rows(let bytes): $0.changes = Data(bytes)
      case .schema(let change): $0.schema = TabletChangeCoding.message(change)
      }
    }
  }
}

extension TabletFence {
  init(_ message: Kunlog_Storage_V1_TabletFence) {
    self.init(
      migrationID: MigrationID(rawValue: message.migrationID), attempt: message.attempt, index: message.index,
      refusesReads: message.reads, metadataIndex: message.metadataIndex)
  }

  func message(_ tablet: TabletID) -> Kunlog_Storage_V1_TabletFence {
    .with {
      $0.tabletID = tablet.rawValue
      $0.migrationID = migrationID.rawValue
      $0.attempt = attempt
      $0.index = index
      $0.reads = refusesReads
      $0.metadataIndex = metadataIndex
    }
  }
}

extension TabletArrival {
  init(_ message: Kunlog_Storage_V1_TabletArrival) {
    self.init(
      migrationID: MigrationID(rawValue: message.migrationID), checksum: Array(message.checksum),
      sourceIndex: message.sourceIndex, logFrom: message.logFrom, loaded: message.loaded, isLoaded: message.isLoaded,
      position: MovePosition(message.position))
    pieces = message.pieceIds.map(TabletID.init)
  }

  func message(_ tablet: TabletID) -> Kunlog_Storage_V1_TabletArrival {
    .with {
      $0.tabletID = tablet.rawValue
      $0.migrationID = migrationID.rawValue
      $0.checksum = Data(checksum)
      $0.sourceIndex = sourceIndex
      $0.logFrom = logFrom
      $0.loaded = loaded
      $0.isLoaded = isLoaded
      $0.position = position.message
      $0.pieceIds = pieces.map(\.rawValue)
    }
  }
}
