import Dispatch
import EventLoop
import Synchronization

/// Runs blocking jobs side by side, and gives their results in the order in which they were added. While one job waits
/// for a disk or a command, others use the processor. Blocks.
struct OrderedJobs<Value: Sendable> {
  private final class Job: Sendable {
    let done = DispatchSemaphore(value: 0)
    let result = Mutex<Result<Value, any Error>?>(nil)
  }

  private let width: Int
  private var idle: [WorkerThread] = []
  private var running: [(job: Job, worker: WorkerThread)] = []

  init(width: Int) { self.width = width }

  /// Whether all threads have a job. If so, call `next` before `add`.
  var isFull: Bool { running.count >= width }

  mutating func add(_ work: @escaping @Sendable () throws -> Value) {
    let (job, worker) = (Job(), idle.popLast() ?? WorkerThread(name: "pieces", isBackground: true))
    running.append((job, worker))
    worker.post {
      let result = Result { try work() }
      job.result.withLock { $0 = result }
      job.done.signal()
    }
  }

  /// Waits for the oldest job; nil if there is none. After a failure it waits for all, so that they clean up.
  mutating func next() throws -> Value? {
    guard !running.isEmpty else { return nil }
    let (job, worker) = running.removeFirst()
    job.done.wait()
    idle.append(worker)
    do { return try job.result.withLock { $0 }?.get() } catch {
      for other in running { other.job.done.wait() }
      running = []
      throw error
    }
  }
}
