import CLibUV
import Glibc
import Synchronization

/// The thread that runs libuv's loop, and the serial executor of `LoopActor`.
///
/// A turn: libuv calls back (sockets, timers, children). Just before it would sleep, the prepare handle runs the jobs
/// of the inbox, then the participants of the turn's end. So a job enqueued on the loop's own thread costs no system
/// call, and all that one turn writes to a connection leaves as one write.
///
/// Unchecked: the initializer uses `loop` and its handles before the thread exists, only that thread afterwards, except
/// for `uv_async_send`, which any thread may call; the inbox has a lock; the rest is isolated to `LoopActor`.
final class LoopExecutor: SerialExecutor, @unchecked Sendable {
  static let shared = LoopExecutor()

  enum Item {
    case job(UnownedJob)
    case body(@LoopActor @Sendable () -> Void)
  }

  private struct Inbox {
    var items: [Item] = []
    /// Whether the loop has already been woken for the inbox.
    var isAwake = false
  }

  /// Marks the tasks of `LoopActor.start`, whose jobs all run here. No other task has it: `Task.init` inherits a lower one.
  ///
  /// A task executor would do the same, but the runtime takes a lock to look for it at each call of an async function.
  static let priority = TaskPriority(rawValue: 33)

  /// Rounds of jobs in one turn, so that jobs that enqueue more jobs cannot starve the sockets.
  private static let maximumRounds = 8

  let loop: UnsafeMutablePointer<uv_loop_t>
  private let wakeup: UnsafeMutablePointer<uv_async_t>
  private let beforeSleep: UnsafeMutablePointer<uv_prepare_t>
  private let stayAwake: UnsafeMutablePointer<uv_idle_t>
  private let inbox = Mutex(Inbox())
  private let thread: pthread_t

  @LoopActor var producers: [any TurnParticipant] = []
  @LoopActor var transmitters: [any TurnParticipant] = []
  /// The participants that are being called, apart from their list, in which they may register again.
  @LoopActor private var due: [any TurnParticipant] = []
  @LoopActor var turns: UInt64 = 0
  /// Spare storage for the inbox, swapped with it so that a busy loop does not allocate.
  @LoopActor private var spare: [Item] = []

  private init() {
    // Writing to a closed connection must return an error, not kill the process.
    signal(SIGPIPE, SIG_IGN)
    loop = .allocate(capacity: 1)
    wakeup = .allocate(capacity: 1)
    beforeSleep = .allocate(capacity: 1)
    stayAwake = .allocate(capacity: 1)
    var status = uv_loop_init(loop)
    precondition(status == 0, "uv_loop_init: \(uvMessage(status))")
    status = uv_async_init(loop, wakeup) { _ in }
    precondition(status == 0, "uv_async_init: \(uvMessage(status))")
    uv_prepare_init(loop, beforeSleep)
    uv_prepare_start(beforeSleep) { _ in
      LoopActor.assumeIsolated { LoopExecutor.shared.endOfTurn() }
    }
    uv_idle_init(loop, stayAwake)

    var attributes = pthread_attr_t()
    pthread_attr_init(&attributes)
    // The loop analyzes statements by recursion over client-supplied trees, up to 500 levels deep: 20 to 60 KB per
    // level in an unoptimized build. Untouched stack takes no memory.
    pthread_attr_setstacksize(&attributes, 64 << 20)
    var created = pthread_t()
    let failure = pthread_create(
      &created, &attributes, { _ in LoopExecutor.threadBody() }, UnsafeMutableRawPointer(loop))
    precondition(failure == 0, "cannot start the event loop's thread: \(String(cString: strerror(failure)))")
    pthread_attr_destroy(&attributes)
    thread = created
    kunlog_set_job_hook { pointer, enqueueInPool in
      let job = unsafeBitCast(pointer, to: UnownedJob.self)
      if job.priority.rawValue == LoopExecutor.priority.rawValue {
        LoopExecutor.shared.enqueue(.job(job))
      } else {
        enqueueInPool?(pointer)
      }
    }
  }

  private static func threadBody() -> UnsafeMutableRawPointer? {
    kunlog_thread_set_name("kunlog-loop")
    // `shared` blocks here until its initializer, which started this thread, has returned.
    uv_run(LoopExecutor.shared.loop, UV_RUN_DEFAULT)
    return nil
  }

  var isCurrentThread: Bool { pthread_equal(pthread_self(), thread) != 0 }

  // MARK: SerialExecutor

  func enqueue(_ job: consuming ExecutorJob) {
    enqueue(.job(UnownedJob(job)))
  }

  func asUnownedSerialExecutor() -> UnownedSerialExecutor {
    UnownedSerialExecutor(complexEquality: self)
  }

  func isSameExclusiveExecutionContext(other: LoopExecutor) -> Bool { other === self }

  func checkIsolated() {
    precondition(isCurrentThread, "not on the event loop's thread")
  }

  func isIsolatingCurrentContext() -> Bool? { isCurrentThread }

  // MARK: Inbox

  /// Adds to the inbox. The loop's own thread checks it before it sleeps; any other thread must wake it, once.
  func enqueue(_ item: consuming Item) {
    let isOwnThread = isCurrentThread
    let item = item
    let mustWake = inbox.withLock { inbox in
      inbox.items.append(item)
      guard !isOwnThread, !inbox.isAwake else { return false }
      inbox.isAwake = true
      return true
    }
    if mustWake { uv_async_send(wakeup) }
  }

  private var hasItems: Bool { inbox.withLock { !$0.items.isEmpty } }

  /// Runs all items and leaves the spare array in their place.
  @LoopActor private func runItems() {
    var items = spare
    spare = []
    inbox.withLock { inbox in
      swap(&inbox.items, &items)
      inbox.isAwake = false
    }
    for item in items {
      switch item {
      case .job(let job): job.runSynchronously(on: asUnownedSerialExecutor())
      case .body(let body): body()
      }
    }
    items.removeAll(keepingCapacity: items.capacity <= 4096)
    spare = items
  }

  @LoopActor private func endOfTurn() {
    turns &+= 1
    for _ in 0..<Self.maximumRounds {
      if hasItems { runItems() } else if producers.isEmpty { break }
      swap(&producers, &due)
      callDue()
    }
    swap(&transmitters, &due)
    callDue()
    // Jobs enqueued by the last calls must not wait for the next socket event.
    let hasMore = !producers.isEmpty || !transmitters.isEmpty || hasItems
    if hasMore {
      uv_idle_start(stayAwake) { _ in }
    } else {
      uv_idle_stop(stayAwake)
    }
  }

  /// Calls the participants in the order in which they registered.
  @LoopActor private func callDue() {
    if due.count > 1 { due.reverse() }
    while let participant = due.popLast() { participant.endOfTurn() }
  }
}

/// libuv's message for a negative status.
func uvMessage(_ status: Int32) -> String {
  status < 0 ? String(cString: uv_strerror(status)) : "success"
}

/// Closes a handle that was allocated by itself and whose `data` retains its owner. Both are freed when libuv is done with them.
func closeAndRelease<Handle>(_ handle: UnsafeMutablePointer<Handle>) {
  uv_close(UnsafeMutableRawPointer(handle).assumingMemoryBound(to: uv_handle_t.self)) { handle in
    guard let handle, let owner = handle.pointee.data else { return }
    handle.deallocate()
    Unmanaged<AnyObject>.fromOpaque(owner).release()
  }
}

/// Calls the closure on the loop with the owner that a handle's `data` points to.
@inline(__always)
func onLoop<Owner: AnyObject & Sendable>(
  _ data: UnsafeMutableRawPointer?, _ type: Owner.Type, _ body: @LoopActor (Owner) -> Void
) {
  guard let data else { return }
  let owner = Unmanaged<Owner>.fromOpaque(data).takeUnretainedValue()
  LoopActor.assumeIsolated { body(owner) }
}
