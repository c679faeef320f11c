import Coordination
import Metadata

/// A process outside the metadata group: a compute node, a shard's replica or a manager. Its memory ends with it.
final class SimulatedProcess {
  /// Its endpoint in the network.
  let end: Int
  /// Incremented at each crash; callbacks of earlier lives are ignored.
  private(set) var life: UInt32 = 1
  private(set) var isUp = true
  private(set) var isPaused = false
  /// Callbacks held back until the end of a pause.
  private var held: [() -> Void] = []
  /// Requests received: a connection delivers each once.
  var seen: Set<UInt32> = []
  /// Pending requests to shards, by number, with the callbacks for their answers; nil: there was none.
  var calls: [UInt32: (ShardAnswer?) -> Void] = [:]
  /// Pending requests to the metadata group, by attempt.
  var asks: [UInt32: MetadataAsk] = [:]
  /// The node of the metadata group to ask next.
  var metadataTarget = 0
  /// The newest metadata it has seen.
  var image = Image()
  /// The latest timestamp in an answer.
  var clock = Timestamp.zero
  /// It receives no metadata until then.
  var deafUntil: UInt64 = 0

  init(end: Int) { self.end = end }

  func crash() {
    life += 1
    isUp = false
    isPaused = false
    held = []
    seen = []
    calls = [:]
    asks = [:]
    image = Image()
    clock = .zero
  }

  func start() { isUp = true }
  func pause() { isPaused = isUp }

  /// Runs the held callbacks in order.
  func resume() {
    isPaused = false
    let waiting = held
    held = []
    let life = life
    for body in waiting where self.life == life { run(body) }
  }

  /// Runs a callback in the process once it is not paused; does nothing if it is down.
  func run(_ body: @escaping () -> Void) {
    guard isUp else { return }
    if isPaused { held.append(body) } else { body() }
  }
}

/// A request to the metadata group, repeated until it is answered.
final class MetadataAsk {
  let request: AppendRequest
  /// The transaction for which a decision is requested.
  let decides: GlobalTransactionID?
  let deadline: UInt64
  let done: (MetadataAnswer) -> Void
  init(
    _ request: AppendRequest, decides: GlobalTransactionID?, deadline: UInt64,
    done: @escaping (MetadataAnswer) -> Void
  ) {
    self.request = request
    self.decides = decides
    self.deadline = deadline
    self.done = done
  }
}

/// An answer from the metadata group.
enum MetadataAnswer {
  case appended
  /// The final decision.
  case decision(TransactionOutcome, index: UInt64)
  /// The log has forgotten the transaction.
  case past
  case rejected
  /// There was no answer in time.
  case unknown
}
