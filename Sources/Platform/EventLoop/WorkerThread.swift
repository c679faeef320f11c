import CLibUV
import Glibc

/// The worker was shut down before the work was done.
package struct WorkerStopped: Error, CustomStringConvertible {
  /// The worker's name.
  package let name: String
  package var description: String { "worker \(name) is shut down" }
}

/// A thread for blocking work: files, SQLite, digests. Work runs in the order given.
package final class WorkerThread: Sendable {
  /// Used in errors and as the thread's name in a debugger.
  package let name: String
  private let queue: WorkQueue

  /// Starts the thread.
  /// - Parameter isBackground: the work yields the processor to others, but gets at least a tenth.
  package init(name: String, isBackground: Bool = false) {
    self.name = name
    queue = WorkQueue(name: name, isBackground: isBackground)
    var attributes = pthread_attr_t()
    pthread_attr_init(&attributes)
    pthread_attr_setstacksize(&attributes, 64 << 20)
    var thread = pthread_t()
    let reference = Unmanaged.passRetained(queue).toOpaque()
    let failure = pthread_create(
      &thread, &attributes,
      { reference in
        guard let reference else { return nil }
        Unmanaged<WorkQueue>.fromOpaque(reference).takeRetainedValue().drain()
        return nil
      }, reference)
    precondition(failure == 0, "cannot start the thread \(name): \(String(cString: strerror(failure)))")
    pthread_attr_destroy(&attributes)
    pthread_detach(thread)
  }

  deinit { queue.close() }

  /// Adds work without a result. Returns false and does nothing after `shutdown()`.
  @discardableResult
  package func post(_ work: @escaping @Sendable () -> Void) -> Bool {
    queue.append(work)
  }

  /// Runs the work on the thread and returns its result. Throws what the work throws, or `WorkerStopped`.
  package func run<T: Sendable>(_ work: @escaping @Sendable () throws -> T) async throws -> T {
    try await withUnsafeThrowingContinuation { (continuation: UnsafeContinuation<T, any Error>) in
      let isTaken = post { continuation.resume(with: Result { try work() }) }
      if !isTaken { continuation.resume(throwing: WorkerStopped(name: name)) }
    }
  }

  /// Runs the work on the thread, then calls `then` on the loop. Returns false and calls neither after `shutdown()`.
  @discardableResult
  package func run<T: Sendable>(
    _ work: @escaping @Sendable () -> T, then: @escaping @LoopActor @Sendable (T) -> Void
  ) -> Bool {
    post {
      let result = work()
      LoopActor.post { then(result) }
    }
  }

  /// Accepts no more work; the thread ends after the pending work.
  package func shutdown() {
    queue.close()
  }
}

/// The work queue of one thread.
///
/// Unchecked: `works`, `isClosed` and `isAsleep` are used only under `mutex`.
private final class WorkQueue: @unchecked Sendable {
  /// A bare closure would be boxed on its way into an array.
  private struct Work { var run: (@Sendable () -> Void)? }

  private let mutex: UnsafeMutablePointer<pthread_mutex_t> = .allocate(capacity: 1)
  /// A condition variable would cost up to three more system calls for each wake-up, because it hands over the mutex.
  private let alarm: UnsafeMutablePointer<sem_t> = .allocate(capacity: 1)
  private let name: String
  private let isBackground: Bool
  private var works: [Work] = []
  private var isClosed = false
  /// The thread waits for `alarm`, or is about to. Whoever clears this posts it once.
  private var isAsleep = false

  init(name: String, isBackground: Bool) {
    self.name = name
    self.isBackground = isBackground
    pthread_mutex_init(mutex, nil)
    sem_init(alarm, 0, 0)
  }

  deinit {
    sem_destroy(alarm)
    pthread_mutex_destroy(mutex)
    alarm.deallocate()
    mutex.deallocate()
  }

  func append(_ work: @escaping @Sendable () -> Void) -> Bool {
    pthread_mutex_lock(mutex)
    defer { unlockAndWake() }
    guard !isClosed else { return false }
    works.append(Work(run: work))
    return true
  }

  func close() {
    pthread_mutex_lock(mutex)
    isClosed = true
    unlockAndWake()
  }

  private func unlockAndWake() {
    let wakes = exchange(&isAsleep, with: false)
    pthread_mutex_unlock(mutex)
    if wakes { sem_post(alarm) }
  }

  func drain() {
    kunlog_thread_set_name(name)
    if isBackground { kunlog_thread_lower_priority() }
    var taken: [Work] = []
    while true {
      pthread_mutex_lock(mutex)
      while works.isEmpty, !isClosed {
        isAsleep = true
        pthread_mutex_unlock(mutex)
        // Only a signal makes it fail.
        while sem_wait(alarm) != 0 {}
        pthread_mutex_lock(mutex)
      }
      swap(&works, &taken)
      pthread_mutex_unlock(mutex)
      if taken.isEmpty { return }
      for index in taken.indices {
        taken[index].run?()
        // Release the work's captures before the next one runs.
        taken[index].run = nil
      }
      taken.removeAll(keepingCapacity: taken.capacity <= 1024)
    }
  }
}
