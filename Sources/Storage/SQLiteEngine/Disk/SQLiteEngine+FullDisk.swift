import EventLoop
import Glibc
import Metadata
import SQLTypes
import StorageEngine

// Logged entries must be applied eventually. If the disk is full, the engine first frees its RESERVE file and then
// waits for space. Nothing is lost and the process goes on, but a waiting replica does not lead. A node with a full
// disk also starts: opening its tablets takes no space.
extension SQLiteEngine {
  private static let waitMilliseconds = 200
  /// With this much free space, opening a tablet does not fail for lack of it.
  private static let plentyBytes: UInt64 = 16 << 20

  /// Prepares a retry after `apply` has failed; returns once there may be space. Throws the error if its cause is not a
  /// full disk.
  ///
  /// The retry applies the logged changes of transactions that ran here, because a full disk may have rolled back their
  /// open SQLite transactions. Their locks stay, so that nobody reads rows without their changes.
  func awaitSpace(for entries: [EngineEntry], after error: SQLError) async throws(SQLError) {
    try await makeSpace(after: error)
    let touched = Set(entries.flatMap(\.tablets))
    while true {
      guard !isEnding else { throw error }
      if await refresh(touched) { return }
      // There is space, so the cause is another one.
      guard let space = try? FileSystem.space(directory.path), space.freeBytes < Self.plentyBytes else { throw error }
      try? await loopSleep(milliseconds: Self.waitMilliseconds)
    }
  }

  /// Does the work, and repeats it while the disk is full. The work must cope with what a failed attempt has left.
  func withSpace<Success: Sendable>(
    _ work: @LoopActor () async -> Result<Success, SQLError>
  ) async throws(SQLError) -> Success {
    while true {
      do throws(SQLError) {
        let done = try await work().get()
        foundSpace()
        return done
      } catch {
        try await makeSpace(after: error)
      }
    }
  }

  /// Frees the reserve; if there is none, waits a moment. Throws the error if its cause is not a full disk.
  private func makeSpace(after error: SQLError) async throws(SQLError) {
    guard !isEnding, error.isForWantOfSpace(at: directory.path) else { throw error }
    guard await !useReserve() else { return }
    if !isFull {
      isFull = true
      onFull?(.waits)
    }
    try? await loopSleep(milliseconds: Self.waitMilliseconds)
  }

  /// Frees the RESERVE file; false if there is none.
  @discardableResult
  func useReserve() async -> Bool {
    let directory = directory
    guard await workers.run({ directory.useReserve() }) else { return false }
    onFull?(.usesReserve)
    return true
  }

  /// The entries are applied.
  func foundSpace(for entries: [EngineEntry]) {
    for case .commit(let id, _, _) in entries where !resumed.isEmpty { resumed.remove(id) }
    foundSpace()
  }

  /// Tells that space was found, unless others still wait for it.
  private func foundSpace() {
    guard isFull, waitingForSpace == 0 else { return }
    isFull = false
    onFull?(.hasSpace)
  }

  /// Reads again how far tablets have been applied, since part of a failed batch may be committed. False: they cannot
  /// be read now.
  func refresh(_ ids: Set<TabletID>) async -> Bool {
    let directory = directory
    let known = ids.filter { tablets[$0]?.isLost == false }.sorted()
    let findings = await workers.run {
      known.map { id in (id, TabletFile.summary(directory.tabletPath(id), id)) }
    }
    for (id, finding) in findings {
      switch finding {
      case .tablet(let summary): tablets[id] = summary
      // The tablet exists and is intact, but there is no space to open it.
      case .unfinished, .damaged, .noSpace: return false
      }
    }
    return true
  }

  /// Creates the RESERVE file again once there is enough space.
  func renewReserve() async {
    let directory = directory
    await workers.run { [reserveBytes] in directory.renewReserve(bytes: reserveBytes) }
  }
}

extension SQLError {
  /// Whether the cause is a full file system at the path.
  func isForWantOfSpace(at path: String) -> Bool {
    // If SQLite cannot even create a file, it does not say why.
    sqlState == .diskFull || sqlState == .ioError && EngineDirectory.isFull(path)
  }
}

extension EngineDirectory {
  private var reserve: String { "\(path)/RESERVE" }

  /// Whether its file system has too little space to open a tablet.
  var isFull: Bool { Self.isFull(path) }

  /// With less free space, a file system counts as full.
  private static let fullBytes: UInt64 = 1 << 20

  fileprivate static func isFull(_ path: String) -> Bool {
    (try? FileSystem.space(path)).map { $0.freeBytes < fullBytes } ?? false
  }

  /// Deletes the RESERVE file; false if there was none.
  func useReserve() -> Bool { unlink(reserve) == 0 }

  /// Creates the RESERVE file, unless that would take more than an eighth of the free space. Failures are ignored: the
  /// reserve is useful, not necessary.
  func renewReserve(bytes: Int) {
    guard !FileSystem.exists(reserve), let space = try? FileSystem.space(path),
      space.freeBytes >= UInt64(bytes) * 8
    else { return }
    let descriptor = Glibc.open(reserve, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { return }
    let code = posix_fallocate(descriptor, 0, off_t(bytes))
    close(descriptor)
    if code != 0 { unlink(reserve) }
  }
}
