import EventLoop
import Synchronization

/// Threads for SQLite's blocking calls. If work is queued while threads are busy with long jobs, more threads are
/// started, so that long jobs do not block short ones.
@LoopActor
final class WorkerPool {
  private let queue: WorkerQueue
  /// Runs while work is queued, to start more threads behind long jobs.
  private var watch: LoopTimer?

  /// A job that has run for longer is long.
  private static let longMilliseconds = 10

  /// - Parameter count: how many threads there are besides those that are busy with long jobs.
  init(count: Int) { queue = WorkerQueue(count: max(1, count)) }

  /// Runs the work on one of the threads and returns its result on the loop.
  func run<T: Sendable>(_ work: @escaping @Sendable () -> T) async -> T {
    await withUnsafeContinuation { (continuation: UnsafeContinuation<T, Never>) in
      let isWaiting = queue.append {
        let result = work()
        LoopActor.post { continuation.resume(returning: result) }
      }
      if isWaiting { watchQueue() }
    }
  }

  private func watchQueue() {
    guard watch == nil else { return }
    watch = LoopTimer(afterMilliseconds: Self.longMilliseconds, repeatMilliseconds: Self.longMilliseconds) {
      [weak self] in
      guard let self, !queue.relieve(longNanoseconds: UInt64(Self.longMilliseconds) * 1_000_000) else { return }
      watch?.cancel()
      watch = nil
    }
  }

  /// Ends the threads. No work may be running.
  func shutdown() {
    watch?.cancel()
    queue.shutdown()
  }
}

/// The queued work and the threads.
private final class WorkerQueue: Sendable {
  private typealias Worker = (place: Int, thread: WorkerThread)

  private struct State {
    var waiting: [@Sendable () -> Void] = []
    /// Index of the first item that is still queued.
    var position = 0
    var workers: [WorkerThread] = []
    /// When each thread began its job, on the loop's clock; nil: it is idle.
    var busySince: [UInt64?] = []

    var isEmpty: Bool { position == waiting.count }

    mutating func next() -> (@Sendable () -> Void)? {
      guard !isEmpty else { return nil }
      let work = waiting[position]
      waiting[position] = {}
      position += 1
      if isEmpty {
        waiting.removeAll(keepingCapacity: waiting.count <= 1024)
        position = 0
      }
      return work
    }

    mutating func claim(_ place: Int) -> Worker {
      busySince[place] = Loop.now
      return (place, workers[place])
    }

    mutating func addWorker() -> Int {
      workers.append(WorkerThread(name: "tablet-\(workers.count)"))
      busySince.append(nil)
      return workers.count - 1
    }
  }

  /// With more busy threads than this, the processor is the bottleneck anyway.
  private static let maximumThreads = 24

  private let state = Mutex(State())
  private let count: Int

  init(count: Int) {
    self.count = count
    state.withLock { state in for _ in 0..<count { _ = state.addWorker() } }
  }

  /// Adds work; true if it has to wait for a thread.
  func append(_ work: @escaping @Sendable () -> Void) -> Bool {
    let claimed: Worker? = state.withLock { state in
      state.waiting.append(work)
      guard let resting = state.busySince.firstIndex(of: nil) else { return nil }
      return state.claim(resting)
    }
    // Outside of the lock, which is the first thing that the thread needs.
    if let claimed { wake(claimed) }
    return claimed == nil
  }

  /// Starts a thread if work is queued behind long jobs; false if nothing is queued.
  func relieve(longNanoseconds: UInt64) -> Bool {
    let now = Loop.now
    return state.withLock { state in
      guard !state.isEmpty else { return false }
      let quick = state.busySince.count { $0.map { now < $0 + longNanoseconds } ?? true }
      if quick < count, state.workers.count < Self.maximumThreads { wake(state.claim(state.addWorker())) }
      return true
    }
  }

  private func wake(_ worker: Worker) { worker.thread.post { [self, place = worker.place] in drain(place) } }

  /// Runs on a thread until the queue is empty.
  private func drain(_ worker: Int) {
    while let work = state.withLock({ state in
      let next = state.next()
      state.busySince[worker] = next == nil ? nil : Loop.now
      return next
    }) {
      work()
    }
  }

  func shutdown() {
    state.withLock { state in for worker in state.workers { worker.shutdown() } }
  }
}
