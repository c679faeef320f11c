import EventLoop
import Glibc
import Synchronization

/// The open connections of blocking work, so that another thread can end it.
final class Sockets: Sendable {
  private let state = Mutex((open: Set<Int32>(), isInterrupted: false))
  private let waitObserver = Mutex<(@Sendable (String?) throws -> Void)?>(nil)

  func observeWaits(_ observer: @escaping @Sendable (String?) throws -> Void) {
    waitObserver.withLock { $0 = observer }
  }

  /// Tells the observer what the work waits for; nil: the wait is over.
  func showWait(_ text: String?) throws { try waitObserver.withLock { try $0?(text) } }

  /// Call `remove` before the socket is closed.
  func add(_ socket: Int32) throws -> Int32 {
    // The libraries close theirs at an error, and another connection could get its number.
    let copy = fcntl(socket, F_DUPFD_CLOEXEC, 0)
    try state.withLock {
      guard $0.isInterrupted else { return _ = $0.open.insert(copy) }
      close(copy)
      throw Self.interruption
    }
    return copy
  }

  func remove(_ copy: Int32) { state.withLock { if $0.open.remove(copy) != nil { close(copy) } } }

  private static let interruption = ImportFailure("it was interrupted", .retry)

  /// Makes all calls fail, now and later.
  func interrupt() {
    state.withLock {
      $0.isInterrupted = true
      for socket in $0.open { shutdown(socket, Int32(SHUT_RDWR)) }
    }
  }

  func check() throws { if state.withLock({ $0.isInterrupted }) { throw Self.interruption } }

  /// Runs the body, and interrupts it after the time. nil: it was late.
  func limited<Value>(toMilliseconds milliseconds: Int, _ body: () throws -> Value) throws -> Value? {
    let ended = Sockets()
    let watchdog = Awaited(onThread: { [self] () -> Bool in
      guard (try? ended.sleep(milliseconds: milliseconds)) != nil else { return false }
      interrupt()
      return true
    })
    let result = Result(catching: body)
    ended.interrupt()
    return try watchdog.value() ? nil : result.get()
  }

  func sleep(milliseconds: Int) throws {
    for start in stride(from: 0, to: milliseconds, by: 20) {
      try check()
      usleep(UInt32(min(20, milliseconds - start) * 1000))
    }
  }
}

/// A result that one thread waits for.
///
/// Unchecked: the semaphore orders the one write before the one read.
final class Awaited<Value>: @unchecked Sendable {
  private let semaphore = UnsafeMutablePointer<sem_t>.allocate(capacity: 1)
  private var result: Result<Value, any Error>?

  private init() { sem_init(semaphore, 0, 0) }

  deinit {
    sem_destroy(semaphore)
    semaphore.deallocate()
  }

  /// Runs the work on a thread of its own. The caller leaves what it uses alone until `value` returns.
  convenience init(onThread work: @escaping () throws -> Value) {
    self.init()
    nonisolated(unsafe) let work = work
    let thread = WorkerThread(name: "import")
    _ = thread.post { self.give(Result(catching: work)) }
    thread.shutdown()
  }

  convenience init(onLoop work: @escaping @LoopActor @Sendable () async throws -> Value) where Value: Sendable {
    self.init()
    Task { @LoopActor in
      do { give(.success(try await work())) } catch { give(.failure(error)) }
    }
  }

  private func give(_ result: Result<Value, any Error>) {
    self.result = result
    sem_post(semaphore)
  }

  /// The same as `value`, but it stops waiting when the sockets are interrupted.
  func value(unlessInterrupted sockets: Sockets) throws -> Value {
    while sem_trywait(semaphore) != 0 { try sockets.sleep(milliseconds: 2) }
    return try result!.get()
  }

  /// Call it once.
  func value() throws -> Value {
    while sem_wait(semaphore) != 0 {}
    return try result!.get()
  }
}

/// A clock for any thread.
var nowMilliseconds: UInt64 {
  var time = timespec()
  clock_gettime(CLOCK_MONOTONIC, &time)
  return UInt64(time.tv_sec) * 1000 + UInt64(time.tv_nsec) / 1_000_000
}
