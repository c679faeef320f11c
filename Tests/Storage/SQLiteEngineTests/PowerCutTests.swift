import Coordination
import EventLoop
import Glibc
import Metadata
import SQLTypes
import SQLiteEngine
import StorageEngine
import Synchronization
import TestChance
import Testing

/// A disk that keeps what was synced. Of anything else, a power cut leaves the old or the new state, page by page.
private final class UnreliableDisk: Sendable {
  typealias Image = [String: [UInt8]]

  private struct State {
    /// By inode, because a synced file may get another name.
    var contents: [UInt64: [UInt8]] = [:]
    /// The files of each directory that was synced, with their inodes.
    var names: [String: [String: UInt64]] = [:]
    var chance: Chance
    var cuts: [Image] = []
  }

  private let state: Mutex<State>
  /// Says which syncs do nothing.
  private let ignores: @Sendable (String) -> Bool

  init(seed: UInt64, ignores: @escaping @Sendable (String) -> Bool) {
    state = Mutex(State(chance: Chance(seed: seed)))
    self.ignores = ignores
  }

  private static func inodes(in folder: String) -> [String: UInt64] {
    var found: [String: UInt64] = [:]
    for name in (try? FileSystem.list(folder)) ?? [] where name != "RESERVE" {
      var status = stat()
      guard stat("\(folder)/\(name)", &status) == 0, status.st_mode & S_IFMT == S_IFREG else { continue }
      found[name] = UInt64(status.st_ino)
    }
    return found
  }

  /// Each file has a second name in this folder, so no inode is used twice.
  private static func keep(_ root: String) {
    try? FileSystem.createDirectory("\(root)/inodes")
    for folder in [root, root + "/tablets", root + "/journal"] {
      for (name, inode) in inodes(in: folder) { link("\(folder)/\(name)", "\(root)/inodes/\(inode)") }
    }
  }

  func sync(_ descriptor: Int32, _ path: String, in root: String) {
    cut(root)
    guard !ignores(path) else { return }
    var status = stat()
    fstat(descriptor, &status)
    var bytes = [UInt8](repeating: 0, count: Int(status.st_size))
    let isFile = pread(descriptor, &bytes, bytes.count, 0) >= 0
    state.withLock {
      if isFile { $0.contents[UInt64(status.st_ino)] = bytes } else { $0.names[path] = Self.inodes(in: path) }
    }
  }

  /// Notes what a cut at this moment might leave.
  func cut(_ root: String) {
    Self.keep(root)
    state.withLock { state in
      var image: Image = [:]
      for folder in ["", "/tablets", "/journal"] {
        let (old, new) = (state.names[root + folder] ?? [:], Self.inodes(in: root + folder))
        for name in Set(old.keys).union(new.keys).sorted() {
          guard let inode = state.chance.flag() ? old[name] : new[name] else { continue }
          let (synced, written) = (state.contents[inode] ?? [], (try? FileSystem.read("\(root)/inodes/\(inode)")) ?? [])
          var bytes =
            synced + [UInt8](repeating: 0, count: state.chance.flag() ? max(0, written.count - synced.count) : 0)
          for start in stride(from: 0, to: min(bytes.count, written.count), by: 4096) where state.chance.flag() {
            let page = start..<min(start + 4096, bytes.count, written.count)
            bytes[page] = written[page]
          }
          image["\(folder)/\(name)"] = bytes
        }
      }
      image["/FORMAT"] = try? FileSystem.read(root + "/FORMAT")
      state.cuts.append(image)
    }
  }

  func takeCuts() -> [Image] { state.withLock { exchange(&$0.cuts, with: []) } }
}

/// The engine's own checkpoints and starts, with a cut before each sync and after each entry.
@LoopActor
struct PowerCutTests {
  /// Each leaves out one kind of sync.
  enum Mutant: String, CaseIterable, Sendable {
    case tablet = ".sqlite"
    case journal = ".pages"
    case manifest = "MANIFEST.new"
    case namesOfTablets = "/tablets"
    case namesInJournal = "/journal"
    case nameOfManifest = "-engine"
  }

  private struct Cut {
    let image: UnreliableDisk.Image
    /// The last checkpoint that had ended.
    let promised: UInt64
  }

  /// Returns what went wrong after some cut; nil: nothing.
  private func run(seed: UInt64, _ mutant: Mutant?) async throws -> String? {
    let disk = UnreliableDisk(seed: seed) { path in mutant.map { path.hasSuffix($0.rawValue) } ?? false }
    let root = "/tmp/kunlog-\(getpid())-\(UInt32.random(in: 0...UInt32.max))-engine"
    defer { try? FileSystem.remove(root) }
    let fixture = try await EngineFixture.durable {
      $0.directory = root
      $0.sync = { disk.sync($0, $1, in: root) }
    }
    _ = disk.takeCuts()
    var (chance, log, cuts, promised) = (Chance(seed: seed), [EngineEntry](), [Cut](), UInt64(0))
    var tablets: [UInt64] = []
    for step in 1...UInt64(14) {
      if step % 5 == 1 {
        let id = TabletID(rawValue: step)
        // A tablet that is dropped is gone at once, although the manifest names it.
        let changes: [TabletChange] =
          [
            .create(
              id, EngineFixture.accounts, indexes: [EngineFixture.primaryKey, EngineFixture.uniqueName], generation: 1)
          ]
          + (tablets.count == 2 ? [.drop(TabletID(rawValue: tablets.removeFirst()))] : [])
        fixture.index += 1
        log.append(.schema(changes, index: fixture.index))
        try await fixture.engine.apply([log[log.count - 1]])
        tablets.append(step)
      } else {
        let tablet = chance.pick(tablets)
        let changes = try await fixture.writeAlone(
          "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 40) "
            + "INSERT OR REPLACE INTO t\(tablet) SELECT i * \(step) % 211, (i * \(step) % 211) || printf('%.300c', 'x'), \(step) FROM n",
          tablet)
        log.append(.changes(changes, index: fixture.index))
      }
      disk.cut(root)
      if step % 3 == 0 { try await fixture.checkpoint() }
      cuts += disk.takeCuts().map { Cut(image: $0, promised: promised) }
      if step % 3 == 0 { promised = fixture.index }
    }
    var expected: [UInt64: TabletChecksum] = [:]
    for tablet in tablets { expected[tablet] = try await fixture.checksum(tablet) }
    await fixture.finish()
    for cut in cuts { if let fault = try await fault(after: cut, log, expected) { return fault } }
    return nil
  }

  private func fault(after cut: Cut, _ log: [EngineEntry], _ expected: [UInt64: TabletChecksum]) async throws -> String?
  {
    let fixture = EngineFixture { $0.sync = { _, _ in } }
    for folder in ["/tablets", "/journal"] { try FileSystem.createDirectory(fixture.directory + folder) }
    for (name, bytes) in cut.image { try FileSystem.write(fixture.directory + name, bytes) }
    var fault: String?
    do {
      let state = try await fixture.open()
      if state.index < cut.promised { fault = "checkpoint \(cut.promised) is lost" }
      try await fixture.engine.apply(log.filter { $0.index > state.index })
      if !fixture.engine.wantedTablets.isEmpty { fault = "tablets \(fixture.engine.wantedTablets) are lost" }
      for (tablet, checksum) in expected where fault == nil {
        if try await fixture.checksum(tablet) != checksum { fault = "tablet \(tablet) has other rows" }
      }
    } catch {
      fault = "\(error)"
    }
    await fixture.finish()
    return fault
  }

  @Test(arguments: [1, 2] as [UInt64])
  func `After any cut, the last checkpoint and the log give all rows`(seed: UInt64) async throws {
    #expect(try await run(seed: seed, nil) == nil)
  }

  @Test(arguments: Mutant.allCases)
  func `Each sync is needed`(mutant: Mutant) async throws {
    var fault: String?
    for seed in 1...UInt64(20) where fault == nil { fault = try await run(seed: seed, mutant) }
    #expect(fault != nil)
  }

  @Test func `A sync that has failed is never tried again, and the next start has the checkpoint before`() async throws
  {
    let fails = Atomic(false)
    let calls = Atomic(0)
    let fixture = try await EngineFixture.durable {
      $0.sync = { (_, path) throws(FileError) in
        calls.add(1, ordering: .relaxed)
        if fails.exchange(false, ordering: .relaxed) { throw FileError("sync", path, number: EIO) }
      }
    }
    try await fixture.createAccounts(1)
    try await fixture.checkpoint()
    try await fixture.writeAlone("INSERT INTO t1 (id, name) VALUES (1, 'one')", 1)
    fails.store(true, ordering: .relaxed)
    calls.store(0, ordering: .relaxed)
    for _ in 1...2 {
      let error = await #expect(throws: SQLError.self) { try await fixture.engine.checkpoint(at: 2, nodeState: []) }
      #expect(error.map(fixture.engine.isFatal) == true)
    }
    #expect(calls.load(ordering: .relaxed) == 1)
    await fixture.closeAndRenew()
    #expect(try await fixture.open().index == 1)
    #expect(try await fixture.readAlone("SELECT count(*) FROM t1", [1]) == [[.integer(0)]])
    await fixture.finish()
  }
}
