import EventLoop
import LogStore
import Raft
import SegmentedLog

/// Creates the directory of a replica that has never run, for a group that starts with existing state: a snapshot,
/// optionally the entries before it, and entries after it. All members get the same; the first leader commits what
/// follows the snapshot. Blocks: for commands, not for servers.
package enum NewReplicaDirectory {
  /// - Parameters:
  ///   - configuration: of the replica; its members are the group's first voters.
  ///   - snapshot: the last entry that the snapshot contains.
  ///   - pieces: returns the snapshot's bytes, then nil.
  ///  - history: returns entries up to the snapshot's, in order and without gaps, then nil; or just nil.
  ///   - following: the same for entries after the snapshot's.
  @LoopActor
  package static func create(
    _ configuration: ReplicaConfiguration, at snapshot: LogPosition, pieces: () throws -> [UInt8]?,
    history: () throws -> [Entry]?, following: () throws -> [Entry]?
  ) throws {
    let directory = configuration.dataDirectory
    try FileSystem.createDirectory(directory + "/snapshots")
    let members = Configuration(voters: configuration.members)
    let metadata = SnapshotMetadata(index: snapshot.index, term: snapshot.term, configuration: members)
    let temporary = directory + "/snapshots/new.temporary"
    if snapshot.index > 0 {
      try FileSystem.write(temporary, syncedEveryBytes: 64 << 20, pieces: pieces)
      try SnapshotStore.keep(temporary, metadata, in: directory + "/snapshots")
    }

    let log = try OpenedLog.open(configuration.log, on: try FileDisk(path: directory + "/log"))
    func write(_ writes: [LogWrite]) throws {
      let result = try log.writer.write(writes)
      guard result.isComplete else {
        throw LogStoreError.io(operation: "write to", path: directory + "/log", errno: 28)
      }
      if result.wantsSpare { try log.writer.prepareSpare() }
    }
    try write([.hardState(HardState(term: snapshot.term))])
    var base = metadata
    var isFirst = true
    while let entries = try history() {
      guard let first = entries.first else { continue }
      if isFirst {
        base = SnapshotMetadata(
          index: first.index - 1, term: first.index == 1 ? 0 : first.term, configuration: members)
        if base.index > 0 { try write([.reset(LogBase(snapshot: base, base: base))]) }
        isFirst = false
      }
      try write([.entries(entries)])
    }
    if snapshot.index > 0 {
      try write([
        isFirst ? .reset(LogBase(snapshot: metadata, base: base)) : .compaction(LogBase(snapshot: metadata, base: base))
      ])
    }
    while let entries = try following() {
      if let last = entries.last { try write([.hardState(HardState(term: last.term)), .entries(entries)]) }
    }
    try log.writer.close()
  }

  /// The entries from `next` on, with empty ones where consensus had its own.
  package static func withoutGaps(_ commands: [CommittedEntry], next: inout UInt64) -> [Entry] {
    commands.flatMap { command in
      defer { next = command.index + 1 }
      return stride(from: next, to: command.index, by: 1).map { Entry(index: $0, term: command.term, kind: .noOp) }
        + [Entry(index: command.index, term: command.term, payload: command.payload)]
    }
  }
}
