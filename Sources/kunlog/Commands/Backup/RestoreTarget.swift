import Backup
import CommandSupport
import Coordination
import Metadata
import MetadataAudit
import MetadataWire
import ProtocolStorage
import StorageNode

/// The positions in a backup's logs that a time or a metadata index stands for. Blocks.
struct RestoreTarget {
  /// A step that does not record its duration has surely ended after the first time, and usually after the second.
  private static let longestStepMicroseconds: Int64 = 600_000_000
  private static let usualStepMicroseconds: Int64 = 3_000_000

  /// Trusted moments of other backups, in place of those of a first or last step that was made under a wrong clock.
  private struct Outside {
    var start: Int64?
    var end: Int64?
  }

  /// From the backup's snapshots to a step that contains the target.
  let steps: [BackupStep]
  let time: Int64
  private(set) var metadataIndex: UInt64
  /// The last entry of each shard at the time. Without one, the metadata index alone ends the shard's log.
  private(set) var shardIndexes: [UInt32: UInt64] = [:]
  /// Why the time is ambiguous.
  private var ambiguity: String?
  private var outside = Outside()
  /// The labels around the time, and the last record of the last step that began before it.
  private var lookups: (records: TimeLookup, shards: [TimeLookup], startIndex: UInt64)?

  /// Without a time and an index, the last moment.
  static func find(in repository: Repository, time: Int64?, index: UInt64?) throws -> RestoreTarget {
    let backups = try repository.requireBackups()
    var found: RestoreTarget?
    if let time {
      let timeline = timeline(of: backups, repository)
      for place in backups.indices.reversed() where found == nil {
        found = try find(
          time: time, in: backups[place], timeline: timeline.map { ($0.flatMap(\.self), $0[..<place].joined().count) },
          repository)
      }
    } else if let index {
      found = try backups.last { try repository.step(of: $0, at: $0.first).metadata.through <= index }
        .flatMap { try find(index: index, in: $0, repository) }
    } else {
      found = try backups.last.map { try RestoreTarget(endOf: repository.chain(of: $0, to: $0.last), repository) }
    }
    guard let found else {
      throw CommandFailure(
        description: "No backup has that moment. They reach from:\n"
          + backups.map { "  " + repository.span(of: $0) }.joined(separator: "\n")
          + "\nFor a later one, run 'kunlog backup archive' first; 'kunlog backup list' shows the indexes.")
    }
    guard let ambiguity = found.ambiguity else { return found }
    throw refusal(of: found.time, ambiguity)
  }

  /// Refuses the time if a clock was wrong around it, and the labels in the logs do not show that.
  func refuse(ifMisledBy clocks: ClockHistory, storageNodeCount: Int) throws {
    guard let (records, shards, startIndex) = lookups, let endIndex = steps.last?.metadata.through else { return }
    /// A step succeeds only if its clock agrees with all storage nodes that answer.
    func hasWrongClock(stepAt index: UInt64) -> Bool {
      clocks.wrongStorageNodes(atRecord: index).count * 2 > storageNodeCount
    }
    let (startsWrong, endsWrong) = (hasWrongClock(stepAt: startIndex), hasWrongClock(stepAt: endIndex))
    for period in clocks.periods {
      let logs = period.jump.isMeta ? [records] : shards
      let isMisled = logs.contains { $0.mayBeMisled(by: period, trustsCheckpoints: !endsWrong) }
      if isMisled || startsWrong && period.affects(time) { throw Self.refusal(of: time, period.description) }
    }
  }

  private static func refusal(of time: Int64, _ ambiguity: String) -> CommandFailure {
    CommandFailure(
      description: "\(AuditTime.text(time)) is ambiguous: \(ambiguity). "
        + "Restore a moment before the clock went wrong or after its correction, or use --index.")
  }

  /// - Parameter timeline: the moments of all backups, and how many of them come before this one's.
  private static func find(
    time: Int64, in backup: Repository.Backup, timeline: (all: [Int64], earlier: Int)?, _ repository: Repository
  ) throws -> RestoreTarget? {
    let moments = try backup.times.map { try repository.moment(of: backup, at: $0) }
    if let place = moments.lastIndex(of: time) {
      return try RestoreTarget(endOf: repository.chain(of: backup, to: backup.times[place]), repository)
    }
    let (all, earlier) = timeline ?? (moments, 0)
    var lookup = TimeLookup(time)
    for (number, moment) in zip(UInt64(1)..., all) { lookup.add(moment, at: number) }
    let position = lookup.position
    let (before, after) = (Int(position.index) - earlier - 1, Int(position.latestIndex) - earlier)
    let isEnclosed = before >= 0 && after < moments.count
    guard isEnclosed || position.jump != nil && after > 0 && before < moments.count else { return nil }
    let steps = try repository.chain(of: backup, to: backup.times[min(after, moments.count - 1)])
    let first = before < 0 ? 0 : steps.lastIndex { $0.time <= backup.times[before] } ?? 0
    guard !isEnclosed, let jump = position.jump else {
      return try RestoreTarget(time, in: steps, from: first, repository)
    }
    // The backup began or ended under a wrong clock. Only its entries can show that it contains the time.
    if Int(position.latestIndex) < all.count {
      let outside = Outside(
        start: before < 0 ? all[..<Int(position.index)].last ?? 0 : nil,
        end: after < moments.count ? nil : all[Int(position.latestIndex)])
      let target = try RestoreTarget(time, in: steps, from: first, outside: outside, repository)
      if before >= 0 || target.isAfterFirstStep, after < moments.count || target.isBeforeLastStep { return target }
    }
    guard before >= 0 || earlier == 0 else { return nil }
    return RestoreTarget([], time: time, metadataIndex: 0, ambiguity: "between two steps of the backups, \(jump)")
  }

  /// The moments of each backup, if they show a jump of the clock anywhere.
  private static func timeline(of backups: [Repository.Backup], _ repository: Repository) -> [[Int64]]? {
    // A damaged step of another backup must not prevent the restore.
    var moments = backups.map { backup in backup.times.map { (try? repository.moment(of: backup, at: $0)) ?? $0 } }
    for (place, next) in backups.dropFirst().enumerated() where moments[place].count > 1 {
      // A backup is closed after the next one has begun. That overlap is no jump.
      let last = moments[place].count - 1
      if (0...longestStepMicroseconds).contains(moments[place][last] - next.first) { moments[place][last] = next.first }
    }
    let all = moments.flatMap(\.self)
    return all == all.sorted() ? nil : moments
  }

  private var isAfterFirstStep: Bool {
    metadataIndex > steps[0].metadata.through || shardIndexes.contains { $1 > steps[0].shards[$0]?.through ?? .max }
  }

  private var isBeforeLastStep: Bool {
    let last = steps[steps.count - 1]
    return metadataIndex < last.metadata.through || shardIndexes.contains { $1 < last.shards[$0]?.through ?? 0 }
  }

  /// The moment just before the next record. No clock decides: each shard's log ends where its leader learned of that record.
  private static func find(index: UInt64, in backup: Repository.Backup, _ repository: Repository) throws
    -> RestoreTarget?
  {
    let steps: [BackupStep]
    do { steps = try repository.chain(of: backup, to: backup.last) } catch {
      // A damaged step does not prevent the restore of an earlier moment.
      guard let intact = try repository.intactChains(of: [backup]).first, intact.last?.metadata.through ?? 0 > index
      else { throw error }
      return try find(index: index, in: intact, repository)
    }
    return try find(index: index, in: steps, repository)
  }

  private static func find(index: UInt64, in steps: [BackupStep], _ repository: Repository) throws -> RestoreTarget? {
    guard let place = steps.firstIndex(where: { $0.metadata.through > index }) else {
      guard steps.last?.metadata.through == index else { return nil }
      var target = try RestoreTarget(endOf: steps, repository)
      target.metadataIndex = index
      return target
    }
    for piece in steps[place].metadata.entries {
      let entries = try LogEntries(serializedBytes: repository.get(piece)).entries
      guard let next = entries.first(where: { $0.index > index }) else { continue }
      // A step reads the shards' logs after the metadata, so it has all that was committed before this record.
      return RestoreTarget(Array(steps[...place]), time: try record(next).timeMicroseconds - 1, metadataIndex: index)
    }
    return nil
  }

  private init(_ steps: [BackupStep], time: Int64, metadataIndex: UInt64, ambiguity: String? = nil) {
    (self.steps, self.time, self.metadataIndex, self.ambiguity) = (steps, time, metadataIndex, ambiguity)
  }

  /// The moment of the last step. It is never ambiguous: an entry with a wrong label was archived, so it belongs to it.
  private init(endOf steps: [BackupStep], _ repository: Repository) throws {
    try self.init(steps[steps.count - 1].moment, in: steps, from: steps.count - 1, repository)
  }

  /// - Parameter first: the place of the last step that surely began before the time.
  private init(
    _ time: Int64, in steps: [BackupStep], from first: Int, outside: Outside = Outside(), _ repository: Repository
  ) throws {
    self.init(steps, time: time, metadataIndex: 0)
    self.outside = outside
    var (labels, clocks) = ([(index: UInt64, label: Int64)](), ClockHistory())
    var records = try lookUp(in: steps.map(\.metadata), from: first, repository) { entry in
      let record = try Self.record(entry)
      labels.append((entry.index, record.timeMicroseconds))
      clocks.add(record)
      return record.timeMicroseconds
    }
    records.clocks = clocks
    // The last record that a shard knew of at the time.
    var known: (record: UInt64, shard: TimeLookup.Position)?
    // For each shard, the last label up to the time, and the last record that its leader knew of then.
    var lastInTime: [UInt32: (label: Int64, record: UInt64)] = [:]
    lookups = (records, [], steps[first].metadata.through)
    for shard in steps[steps.count - 1].shards.keys.sorted() {
      var learned: [(entry: UInt64, record: UInt64)] = []
      var entries = try lookUp(in: steps.map { $0.shards[shard] }, from: first, repository) { entry in
        let decoded = try ShardEntry(encoded: Array(entry.payload))
        if decoded.metadataIndex > learned.last?.record ?? 0 { learned.append((entry.index, decoded.metadataIndex)) }
        if decoded.metadataIndex > 0, decoded.timeMicroseconds <= time {
          lastInTime[shard] = (decoded.timeMicroseconds, decoded.metadataIndex)
        }
        return decoded.timeMicroseconds
      }
      entries.clocks = clocks
      lookups?.shards.append(entries)
      let position = entries.position
      let index = isAtStep ? position.latestIndex : position.index
      shardIndexes[shard] = index
      if let record = learned.last(where: { $0.entry <= index })?.record, record > known?.record ?? 0 {
        known = (record, position)
      }
      if let jump = position.jump, !isAtStep { ambiguity = "in the log of shard \(shard), \(jump)" }
    }
    let record = labels.last { $0.index <= known?.record ?? 0 }
    var position = records.position
    if let known, let record { position.include(record, knownTo: known.shard, at: time) }
    metadataIndex = isAtStep ? max(position.latestIndex, record?.index ?? 0) : position.index
    guard !isAtStep else { return }
    if let jump = position.jump { ambiguity = "in the metadata log after index \(position.index), \(jump)" }
    if ambiguity == nil, let last = labels.last(where: { $0.index <= metadataIndex }) {
      ambiguity = Self.doubt(about: last, lastInTime)
    }
  }

  /// A record under a clock that was behind leaves no trace in an idle metadata log. But shards then learn of it too late.
  private static func doubt(
    about record: (index: UInt64, label: Int64), _ shards: [UInt32: (label: Int64, record: UInt64)]
  ) -> String? {
    let late = shards.filter {
      $0.value.record < record.index && $0.value.label - record.label > SteadyClock.toleratedMicroseconds
    }
    return late.keys.min().map {
      "shard \($0) did not know record \(record.index) of \(AuditTime.text(record.label)) yet, "
        + "so the clock of a meta node jumped back, or the shard could not reach the meta nodes"
    }
  }

  var isAtStep: Bool { steps.last?.moment == time }

  private static func record(_ entry: LogEntries.Entry) throws -> Record {
    try Record(body: Array(entry.payload), index: entry.index, term: entry.term)
  }

  /// - Parameter logs: one log's part of each step.
  private func lookUp(
    in logs: [BackupStep.Log?], from first: Int, _ repository: Repository, label: (LogEntries.Entry) throws -> Int64
  ) throws -> TimeLookup {
    var lookup = TimeLookup(time, after: (first > 0 ? logs[first - 1]?.through : logs[0]?.snapshotIndex) ?? 0)
    // As a label: unlike after a checkpoint, no entry with an earlier one can have been on its way.
    if let start = outside.start { lookup.add(start, at: logs[0]?.snapshotIndex ?? 0) }
    for place in first..<steps.count {
      var reader = repository.reader(of: logs[place]?.entries ?? [])
      do {
        while let bytes = try reader.next() {
          for entry in try LogEntries(serializedBytes: bytes).entries { lookup.add(try label(entry), at: entry.index) }
        }
      } catch  where lookup.isFarBeyond(now: steps[place].moment) {
        // Damage long after the moment does not prevent its restore.
      }
      // The steps in between were made with a wrong clock.
      guard place == first && outside.start == nil || place == steps.count - 1 && outside.end == nil else { continue }
      let (moment, duration) = (steps[place].moment, steps[place].durationMicroseconds)
      let assumed = isAtStep ? Self.usualStepMicroseconds : Self.longestStepMicroseconds
      lookup.add(checkpoint: moment...moment + (duration > 0 ? duration : assumed))
    }
    if let end = outside.end { lookup.add(checkpoint: end...end) }
    return lookup
  }
}
