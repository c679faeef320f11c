import EventLoop
import Raft
import ReplicaCore

/// Outputs of the entries just applied, until they reach the proposers.
struct AppliedBatch {
  var commands: [CommittedEntry] = []
  var outputs: [UInt64] = []
  private var position = 0

  init() {}

  init(_ commands: [CommittedEntry], _ outputs: [UInt64]) {
    self.commands = commands
    self.outputs = outputs
  }

  /// The output of the command at an index. Call in order of indexes.
  mutating func output(of index: UInt64) -> UInt64 {
    while commands[position].index < index { position += 1 }
    precondition(commands[position].index == index, "a proposal that was applied is a command of the batch")
    return outputs[position]
  }
}

/// Passes committed entries to the state machine, one batch at a time.
extension Replica {
  func apply(from: UInt64, through: UInt64) {
    guard let log else { return }
    isApplying = true
    let limitBytes = configuration.applyBatchBytes
    // What was read ahead was already committed, so the log still holds the same.
    let read = ahead.flatMap { $0.from == from ? $0 : nil }
    ahead = nil
    if read == nil, let entries = log.recentEntries(from: from, through: through, limitBytes: limitBytes) {
      return apply(entries)
    }
    (read ?? EntryRead(log, from: from, through: through, limitBytes: limitBytes)).whenDone { result in
      switch result {
      case .success(let entries):
        if let last = entries.last?.index, last < through, let log = self.log {
          // Read the next batch while this one is applied.
          self.ahead = EntryRead(log, from: last + 1, through: through, limitBytes: limitBytes)
        }
        self.apply(entries)
      case .failure where read != nil: self.apply(from: from, through: through)
      case .failure(let error):
        // A snapshot that arrived during the read replaces the entries.
        if !self.core.hasSnapshotToRestore, self.log != nil { self.fail(error.description) }
        self.rest(.applied(through: from - 1, sizeBytes: 0))
      }
    }
  }

  private func apply(_ entries: [Entry]) {
    var commands: [CommittedEntry] = []
    commands.reserveCapacity(entries.count)
    for entry in entries where entry.kind == .command {
      commands.append(CommittedEntry(index: entry.index, term: entry.term, payload: entry.payload))
    }
    let (last, size) = (entries[entries.count - 1].index, entries.reduce(0) { $0 + $1.sizeBytes })
    guard !commands.isEmpty, snapshots.latest?.metadata.index == measuredSnapshot,
      let outputs = machine.applyAtOnce(commands)
    else {
      LoopActor.start { [commands] in await self.apply(commands, through: last, sizeBytes: size) }
      return
    }
    // The last batch's outputs have reached their proposers: those actions come before this one.
    applied = AppliedBatch(commands, outputs)
    rest(.applied(through: last, sizeBytes: size))
  }

  private func apply(_ commands: [CommittedEntry], through last: UInt64, sizeBytes size: Int) async {
    if snapshots.latest?.metadata.index != measuredSnapshot { await measureSnapshot() }
    do {
      let outputs = commands.isEmpty ? [] : try await machine.apply(commands)
      if outputs.count == commands.count {
        // Nothing may suspend from here to `rest`: any other event would drop the outputs.
        applied = AppliedBatch(commands, outputs)
      } else {
        fail("the state machine returned \(outputs.count) outputs for \(commands.count) entries")
      }
    } catch {
      fail("the state machine cannot apply entries \(commands[0].index) to \(last): \(error)")
    }
    rest(.applied(through: last, sizeBytes: size))
  }

  func restore(_ metadata: SnapshotMetadata) {
    isApplying = true
    Task { @LoopActor in
      if let stored = self.snapshots.stored(at: metadata.index) {
        do {
          try await self.machine.restoreSnapshot(from: stored.path, index: metadata.index)
          self.logger.info("restored the snapshot at entry \(metadata.index)")
        } catch {
          self.fail("cannot restore the snapshot at entry \(metadata.index): \(error)")
        }
      } else {
        self.fail("the snapshot at entry \(metadata.index) is missing in \(self.snapshots.directory)")
      }
      self.rest(.snapshotRestored(metadata))
    }
  }

  /// The state machine is idle; the core decides what comes next, unless the replica has ended.
  private func rest(_ event: ReplicaCore.Event) {
    isApplying = false
    guard log == nil else { return handle(event) }
    let waiting = whenApplierRests
    whenApplierRests = []
    for body in waiting { body() }
  }
}
