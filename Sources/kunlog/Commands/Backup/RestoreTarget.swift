import Backup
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

  /// From the backup's snapshots to a step that contains the target.
  let steps: [BackupStep]
  let time: Int64
  private(set) var metadataIndex: UInt64
  /// The last entry of each shard at the time. Without one, the metadata index alone ends the shard's log.
  private(set) var shardIndexes: [UInt32: UInt64] = [:]
  /// Why the time is ambiguous.
  private var ambiguity: String?

  /// Without a time and an index, the last moment.
  static func find(in repository: Repository, time: Int64?, index: UInt64?) throws -> RestoreTarget {
    let backups = try repository.requireBackups()
    var found: RestoreTarget?
    if let time {
      for place in backups.indices.reversed() where found == nil {
        found = try find(time: time, in: backups[place], after: backups[..<place].last, repository)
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
    throw CommandFailure(
      description: "\(AuditTime.text(found.time)) is ambiguous: \(ambiguity). "
        + "Restore a moment before the clock went wrong or after its correction, or use --index.")
  }

  private static func find(
    time: Int64, in backup: Repository.Backup, after previous: Repository.Backup?, _ repository: Repository
  ) throws -> RestoreTarget? {
    let moments = try backup.times.map { try repository.moment(of: backup, at: $0) }
    if let place = moments.lastIndex(of: time) {
      return try RestoreTarget(endOf: repository.chain(of: backup, to: backup.times[place]), repository)
    }
    // Backups overlap by much only if a clock has jumped between them.
    var earlier: [Int64] = []
    if let previous, previous.last > backup.first + longestStepMicroseconds {
      earlier = previous.times.compactMap { try? repository.moment(of: previous, at: $0) }
    }
    var lookup = TimeLookup(time)
    for (number, moment) in zip(UInt64(1)..., earlier + moments) { lookup.add(moment, at: number) }
    let position = lookup.position
    let (before, after) = (Int(position.index) - earlier.count - 1, Int(position.latestIndex) - earlier.count)
    guard before >= 0, after < moments.count else {
      guard let jump = position.jump, after > 0 else { return nil }
      return RestoreTarget([], time: time, metadataIndex: 0, ambiguity: "between two steps of the backups, \(jump)")
    }
    let steps = try repository.chain(of: backup, to: backup.times[after])
    return try RestoreTarget(
      time, in: steps, from: steps.lastIndex { $0.time <= backup.times[before] } ?? 0, repository)
  }

  /// The moment just before the next record. If clocks do not tell when that was, each shard's log ends where its leader learned of it.
  private static func find(index: UInt64, in backup: Repository.Backup, _ repository: Repository) throws
    -> RestoreTarget?
  {
    let steps = try repository.chain(of: backup, to: backup.last)
    guard let place = steps.firstIndex(where: { $0.metadata.through > index }) else {
      guard steps.last?.metadata.through == index else { return nil }
      var target = try RestoreTarget(endOf: steps, repository)
      target.metadataIndex = index
      return target
    }
    var last = steps[place - 1].metadata.through
    for piece in steps[place].metadata.entries {
      for entry in try LogEntries(serializedBytes: repository.get(piece)).entries {
        defer { last = entry.index }
        guard entry.index > index else { continue }
        let time = try label(ofRecord: entry) - 1
        let target = try find(time: time, in: backup, after: nil, repository)
        if let target, target.ambiguity == nil, target.metadataIndex == last { return target }
        return RestoreTarget(Array(steps[...place]), time: time, metadataIndex: index)
      }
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
  private init(_ time: Int64, in steps: [BackupStep], from first: Int, _ repository: Repository) throws {
    self.init(steps, time: time, metadataIndex: 0)
    // The last record that a shard knew of at the time.
    var known: (record: UInt64, shard: TimeLookup.Position)?
    for shard in steps[steps.count - 1].shards.keys.sorted() {
      var learned: [(entry: UInt64, record: UInt64)] = []
      let position = try lookUp(in: steps.map { $0.shards[shard] }, from: first, repository) { entry in
        let decoded = try ShardEntry(encoded: Array(entry.payload))
        if decoded.metadataIndex > learned.last?.record ?? 0 { learned.append((entry.index, decoded.metadataIndex)) }
        return decoded.timeMicroseconds
      }
      let index = isAtStep ? position.latestIndex : position.index
      shardIndexes[shard] = index
      if let record = learned.last(where: { $0.entry <= index })?.record, record > known?.record ?? 0 {
        known = (record, position)
      }
      if let jump = position.jump, !isAtStep { ambiguity = "in the log of shard \(shard), \(jump)" }
    }
    var record: (index: UInt64, label: Int64)?
    var position = try lookUp(in: steps.map(\.metadata), from: first, repository) { entry in
      let label = try Self.label(ofRecord: entry)
      if entry.index <= known?.record ?? 0 { record = (entry.index, label) }
      return label
    }
    if let known, let record { position.include(record, knownTo: known.shard, at: time) }
    metadataIndex = isAtStep ? max(position.latestIndex, record?.index ?? 0) : position.index
    if let jump = position.jump, !isAtStep { ambiguity = "in the metadata log after index \(position.index), \(jump)" }
  }

  private var isAtStep: Bool { steps.last?.moment == time }

  private static func label(ofRecord entry: LogEntries.Entry) throws -> Int64 {
    try Record(body: Array(entry.payload), index: entry.index, term: entry.term).timeMicroseconds
  }

  /// - Parameter logs: one log's part of each step.
  private func lookUp(
    in logs: [BackupStep.Log?], from first: Int, _ repository: Repository, label: (LogEntries.Entry) throws -> Int64
  ) throws -> TimeLookup.Position {
    var lookup = TimeLookup(time, after: (first > 0 ? logs[first - 1]?.through : logs[0]?.snapshotIndex) ?? 0)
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
      guard place == first || place == steps.count - 1 else { continue }
      let (moment, duration) = (steps[place].moment, steps[place].durationMicroseconds)
      let assumed = isAtStep ? Self.usualStepMicroseconds : Self.longestStepMicroseconds
      lookup.add(checkpoint: moment...moment + (duration > 0 ? duration : assumed))
    }
    return lookup.position
  }
}
