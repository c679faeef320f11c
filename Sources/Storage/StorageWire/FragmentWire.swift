import Coordination
import FoundationEssentials
import Metadata
import ProtocolStorage
import SQLTypes
import StorageModel

// Converts fragments and sessions to messages of the storage protocol and back.

extension ShardFragment {
  package init(wire: Kunlog_Storage_V1_Fragment) {
    guard !wire.hasAdvisoryLock else {
      self.init(AdvisoryLock(wire: wire.advisoryLock), LockWait(wire: wire.lockWait))
      return
    }
    self.init(
      Kind(wire: wire.kind) ?? Kind(beforeKinds: wire), tablets: wire.tablets.map { Tablet(wire: $0) }, sql: wire.sql,
      parameters: Array(wire.parameters), parameterColumns: Int(wire.parameterColumns),
      parameterRows: Int(wire.parameterRows), locking: WriteLocking(wire: wire.locking),
      resultColumns: Int(wire.resultColumns))
    (movesRows, leavesPartition) = (wire.movesRows, wire.leavesPartition)
    (locksGaps, locksSearch, ignoresClock) = (wire.locksGaps, wire.locksSearch, wire.ignoresClock)
    indexedColumns = wire.indexedColumns.map(Int.init)
    (reportsChanges, ignoresSnapshot) = (wire.reportsChanges, wire.ignoresSnapshot)
    keyParameters = wire.keyParameters.map(Int.init)
    if wire.hasLabel { label = ChangeLabel(wire: wire.label) }
    if wire.hasBeganAt { beganAt = Timestamp(wire: wire.beganAt) }
    if wire.hasCounting {
      counting = RowCounting(
        changed: UInt8(clamping: wire.counting.changed), unchanged: UInt8(clamping: wire.counting.unchanged))
    }
    rowLocks = wire.rowLocks.map {
      RowLock(
        tablet: Int($0.tablet), strength: RowLockStrength(wire: $0.strength) ?? .update,
        keyColumns: $0.keyColumns.map(Int.init))
    }
    lockWait = LockWait(wire: wire.lockWait)
    if wire.keyList != .unspecified { keyList = wire.keyList == .removed ? .removed : .written }
    if !wire.skippedRows.isEmpty { heldRows = HeldRows(listed: Set(wire.skippedRows.map { Array($0) })) }
    if let strength = RowLockStrength(wire: wire.unchangedStrength) { unchangedStrength = strength }
  }

  package var wire: Kunlog_Storage_V1_Fragment {
    .with {
      $0.tablets = tablets.map(\.wire)
      $0.sql = sql
      $0.parameters = Data(parameters)
      $0.parameterColumns = UInt32(clamping: parameterColumns)
      $0.parameterRows = UInt32(clamping: parameterRows)
      $0.kind = kind.wire
      $0.movesRows = movesRows
      if leavesPartition { $0.leavesPartition = true }
      ($0.locksGaps, $0.locksSearch, $0.ignoresClock) = (locksGaps, locksSearch, ignoresClock)
      $0.indexedColumns = indexedColumns.map(UInt32.init)
      ($0.reportsChanges, $0.ignoresSnapshot) = (reportsChanges, ignoresSnapshot)
      $0.keyParameters = keyParameters.map(UInt32.init)
      if let label { $0.label = label.wire }
      if let beganAt { $0.beganAt = beganAt.wire }
      $0.locking = locking.wire
      $0.resultColumns = UInt32(clamping: resultColumns)
      if let counting {
        $0.counting.changed = UInt32(counting.changed)
        $0.counting.unchanged = UInt32(counting.unchanged)
      }
      for lock in rowLocks {
        $0.rowLocks.append(
          .with {
            $0.tablet = UInt32(lock.tablet)
            $0.strength = lock.strength.wire
            $0.keyColumns = lock.keyColumns.map(UInt32.init)
          })
      }
      if let advisoryLock { $0.advisoryLock = advisoryLock.wire }
      if lockWait != .block { $0.lockWait = lockWait.wire }
      if let keyList { $0.keyList = keyList == .removed ? .removed : .written }
      if let heldRows { $0.skippedRows = heldRows.listed.map { Data($0) } }
      if unchangedStrength != .noKeyUpdate { $0.unchangedStrength = unchangedStrength.wire }
      $0.setFlagsBeforeKinds(of: self)
    }
  }
}

extension ShardFragment.Kind {
  /// nil: not given, or unknown here.
  fileprivate init?(wire: Kunlog_Storage_V1_FragmentKind) {
    switch wire {
    case .unspecified, .UNRECOGNIZED: return nil
    case .query: self = .query
    case .change: self = .change
    case .insert: self = .insert
    case .insertOrSkip: self = .insertOrSkip
    case .upsert: self = .upsert
    case .rowLocks: self = .rowLocks
    case .valueLocks: self = .valueLocks
    case .tabletLock: self = .tabletLock
    case .lockAgainstWrites: self = .lockAgainstWrites
    }
  }

  fileprivate var wire: Kunlog_Storage_V1_FragmentKind {
    switch self {
    case .advisoryLock: .unspecified
    case .query: .query
    case .change: .change
    case .insert: .insert
    case .insertOrSkip: .insertOrSkip
    case .upsert: .upsert
    case .rowLocks: .rowLocks
    case .valueLocks: .valueLocks
    case .tabletLock: .tabletLock
    case .lockAgainstWrites: .lockAgainstWrites
    }
  }
}

extension ShardFragment.Tablet {
  package init(wire: Kunlog_Storage_V1_TabletReference) {
    self.init(
      id: TabletID(rawValue: wire.tabletID), epoch: wire.epoch, definitionIndex: wire.definitionIndex,
      isFormer: wire.isFormer)
    searchedColumns = ColumnMask(bits: wire.searchedColumns)
    isSearchedByUniqueKey = wire.isSearchedByUniqueKey
    isAntiJoined = wire.isAntiJoined
  }

  package var wire: Kunlog_Storage_V1_TabletReference {
    .with {
      $0.tabletID = id.rawValue
      $0.epoch = epoch
      $0.definitionIndex = definitionIndex
      $0.isFormer = isFormer
      $0.searchedColumns = searchedColumns.bits
      $0.isSearchedByUniqueKey = isSearchedByUniqueKey
      $0.isAntiJoined = isAntiJoined
    }
  }
}

extension RowLockStrength {
  /// nil: not given.
  fileprivate init?(wire: Kunlog_Storage_V1_RowLockStrength) {
    switch wire {
    case .unspecified: return nil
    case .keyShare: self = .keyShare
    case .share: self = .share
    case .noKeyUpdate: self = .noKeyUpdate
    case .update, .UNRECOGNIZED: self = .update
    }
  }

  fileprivate var wire: Kunlog_Storage_V1_RowLockStrength {
    switch self {
    case .keyShare: .keyShare
    case .share: .share
    case .noKeyUpdate: .noKeyUpdate
    case .update: .update
    }
  }
}

extension LockWait {
  fileprivate init(wire: Kunlog_Storage_V1_LockWait) {
    switch wire {
    case .block, .UNRECOGNIZED: self = .block
    case .fail: self = .noWait
    case .skip: self = .skipLocked
    }
  }

  fileprivate var wire: Kunlog_Storage_V1_LockWait {
    switch self {
    case .block: .block
    case .noWait: .fail
    case .skipLocked: .skip
    }
  }
}

extension AdvisoryLock {
  package init(wire: Kunlog_Storage_V1_AdvisoryLock) {
    self.init(name: Array(wire.name), isShared: wire.isShared, releases: wire.releases, reclaims: wire.reclaims)
  }

  package var wire: Kunlog_Storage_V1_AdvisoryLock {
    .with {
      $0.name = Data(name)
      $0.isShared = isShared
      $0.releases = releases
      $0.reclaims = reclaims
    }
  }
}

extension WriteLocking {
  /// Treats an unknown value as the strictest one.
  fileprivate init(wire: Kunlog_Storage_V1_WriteLocking) {
    switch wire {
    case .rows: self = .rows
    case .keyedRows: self = .keyedRows
    case .tablet, .UNRECOGNIZED: self = .tablet
    }
  }

  fileprivate var wire: Kunlog_Storage_V1_WriteLocking {
    switch self {
    case .tablet: .tablet
    case .rows: .rows
    case .keyedRows: .keyedRows
    }
  }
}

extension ShardSession {
  package init(wire: Kunlog_Storage_V1_SessionContext) {
    var formats = ValueFormats()
    (formats.dateStyle, formats.intervalStyle, formats.byteaOutput) = (
      wire.dateStyle, wire.intervalStyle, wire.byteaOutput
    )
    (formats.extraFloatDigits, formats.search) = (wire.extraFloatDigits, wire.searchSettings)
    formats.modes = SessionModes(rawValue: wire.modes)
    self.init(
      transactionTimeMicroseconds: wire.transactionTimeMicroseconds,
      statementTimeMicroseconds: wire.statementTimeMicroseconds,
      Settings(
        timeZone: wire.timeZone, user: wire.user, sessionUser: wire.sessionUser, database: wire.database,
        formats: formats,
        workMemoryBytes: Int(clamping: wire.workMemoryBytes), epoch: wire.epoch,
        scanWatch: ScanWatch(wire: wire.scanWatch)))
  }

  package var wire: Kunlog_Storage_V1_SessionContext {
    .with {
      $0.transactionTimeMicroseconds = transactionTimeMicroseconds
      $0.statementTimeMicroseconds = statementTimeMicroseconds
      $0.timeZone = settings.timeZone
      $0.user = settings.user
      $0.epoch = settings.epoch
      $0.scanWatch = settings.scanWatch.wire
      $0.sessionUser = settings.sessionUser
      $0.workMemoryBytes = UInt64(clamping: settings.workMemoryBytes)
      $0.database = settings.database
      $0.dateStyle = settings.formats.dateStyle
      $0.intervalStyle = settings.formats.intervalStyle
      $0.byteaOutput = settings.formats.byteaOutput
      $0.extraFloatDigits = settings.formats.extraFloatDigits
      $0.searchSettings = settings.formats.search
      $0.modes = settings.formats.modes.rawValue
    }
  }
}
