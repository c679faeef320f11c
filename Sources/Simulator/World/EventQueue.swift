/// An event at a time. Small and without references, because an hour has hundreds of thousands of them.
struct Event: Sendable {
  /// Virtual time, in microseconds.
  var time: UInt64
  // Events at the same time occur in the order added.
  fileprivate var order: UInt32 = 0
  var kind: EventKind
  /// The node, client or other object concerned.
  var target: UInt8
  /// The target's generation; events of earlier ones are ignored.
  var generation: UInt16
  /// Depends on the kind.
  var value: UInt32

  init(time: UInt64, kind: EventKind, target: Int, generation: UInt16 = 0, value: Int = 0) {
    self.time = time
    self.kind = kind
    self.target = UInt8(target)
    self.generation = generation
    self.value = UInt32(value)
  }
}

/// The kinds of event.
enum EventKind: UInt8, Sendable {
  /// A packet arrives; the value is its slot.
  case arrival
  /// A node's timer is due.
  case nodeTimer
  /// A node's batch of log writes is complete.
  case diskDone
  /// A node's read of the log is complete.
  case diskRead
  /// A node's state machine has applied a batch, or restored a snapshot.
  case applied
  /// A node starts.
  case nodeStart
  /// A paused or busy node resumes.
  case nodeResume
  /// A client's pause is over, or an answer is overdue.
  case clientTimer
  /// A subscriber polls.
  case subscriberTimer
  /// A fault begins; the target is its kind.
  case faultBegins
  /// A fault ends; the value is its episode.
  case faultEnds
  /// A phase of the run begins.
  case phase
  /// A node writes a piece of a snapshot.
  case snapshot
  /// A node with a full disk checks for space.
  case spaceCheck
  /// A connection breaks or is restored; the value holds the peer and the new state.
  case connection
  /// A timer of compute nodes, shards or managers is due; the value is its number.
  case transaction
  /// A step of the `FencingWorld` or `IndexWorld` is due; the value is its slot.
  case step
}

/// Events in order of time: a heap with four children per node, which halves the depth of a binary one.
struct EventQueue {
  private var heap: [Event] = []
  private var added: UInt32 = 0

  var count: Int { heap.count }
  /// Time of the next event.
  var nextTime: UInt64? { heap.first?.time }

  mutating func add(_ event: Event) {
    var event = event
    event.order = added
    added &+= 1
    heap.append(event)
    heap.withUnsafeMutableBufferPointer { heap in
      var position = heap.count - 1
      while position > 0 {
        let parent = (position - 1) >> 2
        guard Self.precedes(event, heap[parent]) else { break }
        heap[position] = heap[parent]
        position = parent
      }
      heap[position] = event
    }
  }

  mutating func popNext() -> Event? {
    guard let first = heap.first, let last = heap.popLast() else { return nil }
    guard !heap.isEmpty else { return first }
    heap.withUnsafeMutableBufferPointer { heap in
      let count = heap.count
      var position = 0
      while true {
        let child = position << 2 + 1
        guard child < count else { break }
        var best = child
        var next = child + 1
        while next < min(child + 4, count) {
          if Self.precedes(heap[next], heap[best]) { best = next }
          next += 1
        }
        guard Self.precedes(heap[best], last) else { break }
        heap[position] = heap[best]
        position = best
      }
      heap[position] = last
    }
    return first
  }

  @inline(__always)
  private static func precedes(_ one: Event, _ other: Event) -> Bool {
    one.time < other.time || (one.time == other.time && one.order < other.order)
  }
}
