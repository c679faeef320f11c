import CSQLite
import Glibc
import SQLTypes
import Synchronization

/// The memory that one statement may use in one process: what SQLite allocates for it, and what functions keep.
///
/// No allocation fails, because SQLite would then roll back the whole transaction. Instead, SQLite's limit for the length
/// of a value or row follows what is left, so that the statement fails when it next makes one. Work without a budget, such
/// as applying a shard's log, is neither counted nor refused.
///
/// Confined like the statement's connection.
package final class MemoryBudget {
  /// The least that a statement gets. Clients set `work_mem` far lower for PostgreSQL, which then uses the disk.
  package static let minimumBytes = 256 << 20
  /// The largest row that is stored or sent: a value of 256 MiB, and some more columns.
  package static let maximumRowBytes = 257 << 20
  /// A value is copied on its way through SQLite, for which a statement gets this multiple of its largest one in addition.
  private static let copies = 8
  /// The process's total is changed in steps of this size, so that small statements share nothing.
  private static let stepBytes = 1 << 20
  /// A statement gets this much even if others have used up the process's budget.
  private static let assuredBytes = 4 << 20

  private let limitBytes: Int
  private var usedBytes = 0
  private var largestValueBytes = 0
  /// Its part of the process's total.
  private var reservedBytes = 0
  private var isLarge = false
  /// Why the present step has to fail. With little room, SQLite cannot keep the message of a function's error.
  private(set) var refusal: SQLError?
  /// The connection whose statement is in `sqlite3_step`, and its own limit for lengths.
  private var running: (database: OpaquePointer, lengthBytes: Int32)?

  /// - Parameter workMemoryBytes: the session's `work_mem`.
  package init(workMemoryBytes: Int) { limitBytes = max(workMemoryBytes, Self.minimumBytes) }

  deinit {
    if reservedBytes > 0 { ProcessMemory.add(-reservedBytes) }
    // glibc keeps freed memory for the thread that has used it.
    if isLarge { malloc_trim(0) }
  }

  // MARK: The thread's budget

  private static let key = {
    var key = pthread_key_t()
    pthread_key_create(&key, nil)
    return key
  }()

  /// The budget that pays for the work of this thread. Whoever sets it keeps it alive, and removes it.
  package static var current: MemoryBudget? {
    get { pthread_getspecific(key).map { Unmanaged<MemoryBudget>.fromOpaque($0).takeUnretainedValue() } }
    set { pthread_setspecific(key, newValue.map { Unmanaged.passUnretained($0).toOpaque() }) }
  }

  /// Uses `current`, if there is one, without retaining it.
  @inline(__always) private static func charge(_ body: (MemoryBudget) -> Void) {
    guard let budget = pthread_getspecific(key) else { return }
    Unmanaged<MemoryBudget>.fromOpaque(budget)._withUnsafeGuaranteedRef(body)
  }

  /// Makes SQLite report its allocations. Must come before its first use; returns SQLite's result code.
  static func installAllocator() -> Int32 {
    var methods = sqlite3_mem_methods()
    methods.xMalloc = { size in
      let memory = malloc(Int(size))
      MemoryBudget.charge { $0.add(malloc_usable_size(memory), forValue: Int(size)) }
      return memory
    }
    methods.xFree = { memory in
      MemoryBudget.charge { $0.add(-malloc_usable_size(memory)) }
      free(memory)
    }
    methods.xRealloc = { memory, size in
      let before = malloc_usable_size(memory)
      guard let grown = realloc(memory, Int(size)) else { return nil }
      MemoryBudget.charge { $0.add(malloc_usable_size(grown) - before, forValue: Int(size)) }
      return grown
    }
    methods.xSize = { Int32(clamping: malloc_usable_size($0)) }
    methods.xRoundup = { ($0 + 7) & ~7 }
    methods.xInit = { _ in SQLITE_OK }
    methods.xShutdown = { _ in }
    return kunlog_sqlite3_set_allocator(&methods)
  }

  // MARK: Counting

  /// Whether the statement has so little that it can have no large value.
  var isSmall: Bool { reservedBytes == 0 }

  /// What the process leaves to the statement.
  private var processRoomBytes: Int {
    let others = ProcessMemory.usedBytes - reservedBytes
    return max(Self.assuredBytes, ProcessMemory.limitBytes - others)
  }

  /// Negative if the budget is exceeded.
  private var roomBytes: Int { min(ownLimitBytes, processRoomBytes) - usedBytes }

  private var ownLimitBytes: Int { limitBytes + Self.copies * largestValueBytes }

  private func note(valueBytes: Int) {
    if valueBytes >= Self.stepBytes {
      largestValueBytes = max(largestValueBytes, min(valueBytes, Self.maximumRowBytes))
    }
  }

  private func add(_ bytes: Int, forValue valueBytes: Int) {
    note(valueBytes: valueBytes)
    add(bytes)
  }

  /// Counts memory that was taken, or given back if negative.
  func add(_ bytes: Int) {
    usedBytes += bytes
    guard abs(usedBytes - reservedBytes) >= Self.stepBytes, max(0, usedBytes) != reservedBytes else { return }
    ProcessMemory.add(max(0, usedBytes) - reservedBytes)
    reservedBytes = max(0, usedBytes)
    if reservedBytes > Self.assuredBytes { isLarge = true }
    limitLengths()
  }

  /// Whether so much more would leave half of its room.
  func canSpare(_ bytes: Int) -> Bool { bytes <= roomBytes / 2 }

  /// Checks that the statement could take this much more.
  /// - Throws: 53200.
  func require(_ bytes: Int) throws(SQLError) {
    if bytes > roomBytes { throw refuse(failure(needing: bytes)) }
  }

  private func refuse(_ error: SQLError) -> SQLError {
    refusal = error
    return error
  }

  /// Counts memory that the statement is about to take.
  /// - Throws: 53200.
  func take(_ bytes: Int) throws(SQLError) {
    try require(bytes)
    add(bytes)
  }

  /// Checks the budget before a function makes a value of this size, which SQLite then copies.
  static func require(valueBytes: Double) throws(SQLError) {
    // The functions refuse values beyond PostgreSQL's limit themselves, with its error.
    guard valueBytes >= Double(stepBytes), valueBytes < Double(1 << 30), let current else { return }
    let bytes = Int(valueBytes)
    current.isLarge = true
    if bytes > maximumRowBytes, 2 * bytes > current.limitBytes { throw current.refuse(.valueTooLarge) }
    current.note(valueBytes: bytes)
    try current.require(2 * bytes)
  }

  /// The same as a `TextFunctions.SizeCheck`.
  static func admit(_ bytes: Int) throws(SQLError) { try require(valueBytes: Double(bytes)) }

  private func failure(needing bytes: Int) -> SQLError {
    guard processRoomBytes < ownLimitBytes, bytes <= ownLimitBytes - usedBytes else {
      return SQLError(
        .outOfMemory, "the statement needs more memory than work_mem allows",
        detail: "The limit is \(limitBytes >> 20)MB on each node.",
        hint: "Aggregate or sort fewer rows, end the recursion earlier, or raise work_mem for the session.")
    }
    return SQLError(
      .outOfMemory, "the statements on this node need more memory than its option --query-memory allows",
      detail: "The limit is \(ProcessMemory.limitBytes >> 20)MB for all of them.",
      hint: "Try again when fewer large statements run, or start the node with a higher limit.")
  }

  // MARK: Stopping SQLite

  private func limitLengths() {
    guard let running else { return }
    let longest = longestValueBytes
    if longest == 1, roomBytes < 0, refusal == nil { refusal = failure(needing: 0) }
    sqlite3_limit(running.database, SQLITE_LIMIT_LENGTH, min(running.lengthBytes, Int32(clamping: longest)))
  }

  /// A new largest value brings its own room.
  private var longestValueBytes: Int {
    let processRoom = processRoomBytes
    guard min(ownLimitBytes, processRoom) > usedBytes else { return 1 }
    return min(processRoom - usedBytes, max(limitBytes - usedBytes, Self.maximumRowBytes))
  }

  /// `sqlite3_step` within the budget.
  /// - Returns: SQLite's result code, and the error for the client if the budget has ended the statement.
  func step(_ statement: OpaquePointer, of database: OpaquePointer) -> (result: Int32, failure: SQLError?) {
    // A routine runs statements within a step of its caller.
    let outer = running
    let lengthBytes = sqlite3_limit(database, SQLITE_LIMIT_LENGTH, -1)
    running = outer?.database == database ? outer : (database, lengthBytes)
    limitLengths()
    let result = sqlite3_step(statement)
    var failure = result == SQLITE_ROW || result == SQLITE_DONE ? nil : refusal
    if failure == nil, result == SQLITE_TOOBIG, lengthBytes > SQLiteDatabase.briefBytes {
      failure = longestValueBytes < Self.maximumRowBytes ? self.failure(needing: 0) : .valueTooLarge
    }
    (running, refusal) = (outer, nil)
    sqlite3_limit(database, SQLITE_LIMIT_LENGTH, lengthBytes)
    limitLengths()
    return (result, failure)
  }
}

extension SQLError {
  fileprivate static let valueTooLarge = SQLError(
    .programLimitExceeded, "a value or row is larger than 256 MiB",
    hint:
      "Split it into several rows. With a higher work_mem, a statement can compute with it, but not store or return it."
  )

  /// For a row beyond `MemoryBudget.maximumRowBytes`.
  package static func rowTooLarge(bytes: Int) -> SQLError {
    SQLError(
      .programLimitExceeded, "row is too big: size \(bytes), maximum size 256 MiB", hint: "Split it into several rows.")
  }
}

/// The budget of all statements of a process.
package enum ProcessMemory {
  private static let used = Atomic(0)
  private static let limit = Atomic(standardBytes)

  /// Counts in place of this process, if several have one budget.
  ///
  /// Unsafe: set before the first statement runs, and only read afterwards.
  nonisolated(unsafe) package static var shared: (add: @Sendable (Int) -> Void, total: @Sendable () -> Int)?

  static var usedBytes: Int { shared?.total() ?? used.load(ordering: .relaxed) }

  static func add(_ bytes: Int) {
    if let shared { shared.add(bytes) } else { used.add(bytes, ordering: .relaxed) }
  }

  /// By default a quarter of the machine's memory, and at most an eighth of the address space.
  package static var limitBytes: Int {
    get { limit.load(ordering: .relaxed) }
    set { limit.store(newValue, ordering: .relaxed) }
  }

  private static var standardBytes: Int {
    var space = rlimit()
    getrlimit(__rlimit_resource_t(RLIMIT_AS.rawValue), &space)
    let machine = sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE))
    return min(machine / 4, Int(clamping: space.rlim_cur) / 8)
  }
}
