import EventLoop
import Metadata

/// What the loops of a node know of each other, in shared memory. Each loop writes its own row; the first one clears that of a loop
/// which has ended.
struct LoopBoard: Sendable {
  enum Column: Int, CaseIterable {
    /// 1 while it takes clients.
    case isServing
    /// Clients that are on their way to it. The first loop counts them up.
    case inTransit
    case connections, sessions
    /// What its statements use.
    case memoryBytes
    /// The latest timestamp that it has seen, which outlives the loop.
    case metadataIndex, microseconds
  }

  /// A line of the processor's cache.
  private static let rowLength = 8

  private let counters: SharedCounters
  private let loopCount: Int
  var descriptor: Int32 { counters.descriptor }

  /// - Parameter descriptor: the first loop's; nil: this is the first.
  init?(loopCount: Int, descriptor: Int32?) {
    guard let counters = SharedCounters(count: loopCount * Self.rowLength, descriptor: descriptor) else { return nil }
    (self.counters, self.loopCount) = (counters, loopCount)
  }

  subscript(loop: Int, column: Column) -> Int {
    get { counters[loop * Self.rowLength + column.rawValue] }
    nonmutating set { add(newValue - self[loop, column], to: column, of: loop) }
  }

  func add(_ amount: Int, to column: Column, of loop: Int) {
    counters.add(amount, to: loop * Self.rowLength + column.rawValue)
  }

  func total(_ column: Column) -> Int { (0..<loopCount).reduce(0) { $0 + self[$1, column] } }

  func clients(of loop: Int) -> Int { self[loop, .inTransit] + self[loop, .connections] }

  /// A reader beside a writer may get the new index with the old microseconds, but never less than the old timestamp.
  subscript(timestampOf loop: Int) -> Timestamp {
    get {
      let microseconds = UInt64(self[loop, .microseconds])
      return Timestamp(metadataIndex: UInt64(self[loop, .metadataIndex]), microseconds: microseconds)
    }
    nonmutating set {
      self[loop, .metadataIndex] = Int(clamping: newValue.metadataIndex)
      self[loop, .microseconds] = Int(clamping: newValue.microseconds)
    }
  }

  func clear(_ loop: Int) {
    for column in Column.allCases where column != .metadataIndex && column != .microseconds { self[loop, column] = 0 }
  }
}
