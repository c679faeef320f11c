import Coordination
import Metadata
import TransactionModel

/// A transaction at a shard's leader. Its reads follow those of the engine.
final class OpenTransaction {
  let name: TransactionName
  let isRepeatableRead: Bool
  let isSerializable: Bool
  /// The state that a REPEATABLE READ transaction sees.
  var snapshot: SimulatedShard.State?
  /// The same as a timestamp.
  var timestamp: Timestamp?
  var readTablets: Set<Int> = []
  var writes: [(cell: Int, value: Cell)] = []
  /// Of its newest request. Earlier ones are stopped.
  var sequence: UInt32 = 0
  /// It fails instead of waiting for a row.
  var isImpatient = false
  var isCommitting = false
  var commitsAlone = false
  var lastHeard: UInt64
  /// Requests that wait for its commit under way.
  var enders: [() -> Void] = []
  /// SERIALIZABLE: the tablets that it has read, with their epochs.
  private(set) var checkedTablets: [Int: UInt64] = [:]
  /// What it has seen there. nil: its statements cannot run again, so the tablets must not change at all.
  private(set) var checkedCells: [Int: Cell]? = [:]
  private var writtenEpochs: [Int: UInt64] = [:]
  private var writeMarks = SavepointMarks()
  private var lockMarks = SavepointMarks()

  init(_ name: TransactionName, _ isolation: Isolation, at time: UInt64) {
    (self.name, lastHeard) = (name, time)
    (isRepeatableRead, isSerializable) = (isolation.hasOneSnapshot, isolation == .serializable)
  }

  func written(_ cell: Int) -> Cell? { writes.last { $0.cell == cell }?.value }

  /// Stops the former request, and brings the savepoints up to date. Returns the continuations of granted waits.
  func begin(_ statement: ShardStatement, _ locks: inout SimulatedLocks) -> [() -> Void] {
    (sequence, isImpatient) = (statement.sequence, statement.preparation != nil)
    let header = statement.header
    var granted = locks.cancelWait(name)
    if let number = header.rollbackTo, let kept = writeMarks.returnTo(number), let mark = lockMarks.returnTo(number) {
      let undone = writes[kept...].map { Cells.tablet($0.cell) }
      noteUnrepeatable(writtenEpochs.filter { undone.contains($0.key) })
      writes.removeLast(undone.count)
      granted += locks.restoreRows(to: mark, name)
    }
    guard statement.write != nil || header.rollbackTo != nil else { return granted }
    if isSerializable { writtenEpochs.merge(statement.epochs, uniquingKeysWith: min) }
    writeMarks.set(innermost: header.savepoint, at: writes.count)
    lockMarks.set(innermost: header.savepoint, at: header.savepoint == nil ? 0 : locks.mark(name))
    return granted
  }

  // MARK: SERIALIZABLE

  func noteReads(of statement: ShardStatement, _ values: [Cell]) {
    guard isSerializable else { return }
    checkedTablets.merge(statement.epochs, uniquingKeysWith: min)
    for (cell, value) in zip(statement.reads, values) where written(cell) == nil { checkedCells?[cell] = value }
  }

  /// A statement on these tablets has failed, or was undone.
  func noteUnrepeatable(_ epochs: [Int: UInt64]) {
    guard isSerializable, !epochs.isEmpty else { return }
    checkedTablets.merge(epochs, uniquingKeysWith: min)
    checkedCells = nil
  }

  func hasRead(tabletWrittenBy other: OpenTransaction) -> Bool {
    other.writes.contains { checkedTablets[Cells.tablet($0.cell)] != nil }
  }
}
