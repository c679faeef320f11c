import EventLoop
import Logging
import Metadata
import MySQLStore
import Replica
import SQLTypes
import StorageEngine
import StorageNode

/// One period in which a wrapper leads: it writes proposals to the primary in batches, and applies them to the state machine.
@LoopActor
final class Leadership {
  private struct Proposal {
    let entry: LogWriter.Entry
    let complete: @LoopActor (Result<UInt64, ReplicaError>) -> Void
  }

  private nonisolated static let batchBytes = 4 << 20
  /// Beyond it, proposals are refused.
  private static let maximumWaitingBytes = 64 << 20

  let store: PrimaryStore
  private let machine: ShardStateMachine
  private let thread: WorkerThread
  private let fail: @LoopActor (String) -> Void
  private(set) var lastIndex: UInt64
  /// The last entry that replicas have acknowledged.
  private(set) var commitIndex: UInt64
  private var waiting: [Proposal] = []
  private var waitingBytes = 0
  /// The batch that MySQL is writing.
  private var written: [Proposal] = []
  private var writing: Task<Void, Never>?
  private var hasEnded = false

  var isWriting: Bool { writing != nil }

  /// - Parameter fail: must call `end`.
  init(
    _ store: PrimaryStore, _ machine: ShardStateMachine, thread: WorkerThread,
    fail: @escaping @LoopActor (String) -> Void
  ) {
    (self.store, self.machine, self.thread, self.fail) = (store, machine, thread, fail)
    (lastIndex, commitIndex) = (store.lastIndex, store.lastIndex)
  }

  /// Applies the entries after the checkpoint, and ends the XA branches that are not prepared according to the log.
  func recover() async throws {
    while case let next = machine.appliedIndex + 1, next <= lastIndex {
      let entries = try await thread.run { [store, lastIndex] in
        try store.entries(in: next...lastIndex, limitBytes: Self.batchBytes)
      }
      guard !entries.isEmpty else { throw SQLError(.dataCorrupted, "_kunlog.log lacks the entries from \(next) on") }
      for entry in entries {
        if case let rows = machine.rows(of: entry.payload), case .finish = rows {
          try await thread.run { [store] in try store.writer.finish(rows) }
        }
        _ = try await machine.apply([entry])
      }
    }
    try await thread.run { [store, prepared = machine.preparedIDs] in
      try store.writer.rollBackBranches(except: prepared)
    }
  }

  /// See `ShardLog.propose`.
  func propose(
    _ payload: [UInt8], onAppended: @LoopActor (UInt64) -> Void,
    then: @escaping @LoopActor (Result<UInt64, ReplicaError>) -> Void
  ) {
    guard payload.count <= PrimaryStore.maximumEntryBytes else {
      return then(.failure(.tooLarge(sizeBytes: payload.count, limitBytes: PrimaryStore.maximumEntryBytes)))
    }
    guard waitingBytes < Self.maximumWaitingBytes else { return then(.failure(.overloaded)) }
    lastIndex += 1
    let logged = CommittedEntry(index: lastIndex, term: store.leadership, payload: payload)
    waiting.append(Proposal(entry: LogWriter.Entry(logged, rows: machine.rows(of: payload)), complete: then))
    waitingBytes += payload.count
    onAppended(lastIndex)
    guard writing == nil else { return }
    writing = Task {
      while !waiting.isEmpty { await writeBatch() }
      writing = nil
    }
  }

  private func writeBatch() async {
    var size = 0
    written = Array(
      waiting.prefix { proposal in
        defer { size += proposal.entry.logged.payload.count }
        return size < Self.batchBytes
      })
    waiting.removeFirst(written.count)
    waitingBytes -= written.reduce(0) { $0 + $1.entry.logged.payload.count }
    do {
      let refusals = try await thread.run { [store, entries = written.map(\.entry)] in try store.writer.write(entries) }
      guard !hasEnded else { return }
      let entries = written.map(\.entry.logged).filter { refusals[$0.index] == nil }
      commitIndex = entries.last?.index ?? commitIndex
      let outputs = if let outputs = machine.applyAtOnce(entries) { outputs } else { try await machine.apply(entries) }
      complete(Dictionary(uniqueKeysWithValues: zip(entries.map(\.index), outputs)), refusals)
    } catch {
      fail("\((error as? RowStoreFailure)?.error ?? error)")
    }
  }

  private func complete(_ outputs: [UInt64: UInt64], _ refusals: [UInt64: SQLError]) {
    for proposal in exchange(&written, with: []) {
      let index = proposal.entry.logged.index
      guard let output = outputs[index] else {
        proposal.complete(.failure(.rejected(refusals[index]?.message ?? "")))
        continue
      }
      machine.whenEffective(index) { proposal.complete($0 == nil ? .success(output) : .failure(.lostLeadership)) }
    }
  }

  /// Fails the proposals that are under way. The next leader finds out which of them the log has.
  func end() {
    hasEnded = true
    for proposal in exchange(&written, with: []) + exchange(&waiting, with: []) {
      proposal.complete(.failure(.lostLeadership))
    }
  }

  /// Returns once it no longer uses the state machine.
  func ended() async { await writing?.value }
}
