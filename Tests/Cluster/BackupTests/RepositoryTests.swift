import Backup
import Foundation
import ProtocolStorage
import Synchronization
import Testing

@Suite struct RepositoryTests {
  /// Takes longer for some files than for others, so that jobs end out of order.
  private final class SlowStore: BackupStore {
    let files = Mutex([String: [UInt8]]())

    private func pause(_ name: String) { usleep(UInt32(name.utf8.first ?? 0) % 4 * 10_000) }
    func names() -> [String] { files.withLock { Array($0.keys) } }
    func delete(_ name: String) { files.withLock { $0[name] = nil } }

    func get(_ name: String) throws -> [UInt8] {
      pause(name)
      guard let bytes = files.withLock({ $0[name] }) else { throw BackupError("no such file") }
      return bytes
    }

    func put(_ name: String, _ bytes: [UInt8]) {
      pause(name)
      files.withLock { $0[name] = bytes }
    }
  }

  @Test func backupsAndStepsKeepTheirOrderWhenTheClockIsSetBack() throws {
    let repository = Repository(SlowStore())
    let ahead = BackupStep.with { ($0.backup, $0.time, $0.metadata.through) = (9000, 9000, 5) }
    var corrected = BackupStep.with { $0.time = 1000 }
    corrected.follow(ahead)
    let newest = BackupStep.with { ($0.backup, $0.time, $0.metadata.through) = (2000, 2000, 6) }
    for step in [ahead, corrected, newest] { try repository.put(step) }
    let backups = try repository.backups()
    #expect(backups.map(\.times) == [[9000, 9001], [2000]])
    #expect(try repository.moment(of: backups[0], at: 9001) == 1000)
    #expect(try repository.prune(keeping: 1, newest: 2000) == 1)
    #expect(try repository.backups().map(\.first) == [2000])
  }

  @Test func aKnownTabletKeepsItsPlaceAmongThoseThatAreRead() throws {
    let repository = Repository(SlowStore(), jobs: 4)
    func snapshot(known: [BackupStep.Piece]) throws -> BackupStep.Log {
      let copy = LogCopy(repository)
      try copy.add(snapshot: Data([0]), at: 1)
      for (id, stamp) in zip(UInt8(1)..., ["", "a", "b", "", ""]) {
        let isKnown = id == 2 && !known.isEmpty
        try copy.begin(.with { ($0.id, $0.stamp, $0.isKnown) = (UInt64(id), stamp, isKnown) }, known: known)
        if !isKnown { try copy.add(snapshot: Data([id]), at: 1) }
      }
      return try copy.finish()
    }
    let first = try snapshot(known: [])
    #expect(try first.snapshot.map(repository.get) == [[0, 1], [2], [3], [4, 5]])
    #expect(first.tablets.map { [$0.firstPiece, $0.pieceCount] } == [[1, 1], [2, 1]])
    #expect(try snapshot(known: [first.snapshot[1]]) == first)
  }

  @Test func piecesKeepTheirOrderAndAMissingOneIsNamedInItsTurn() throws {
    let store = SlowStore()
    let repository = Repository(store, jobs: 4)
    let copy = LogCopy(repository)
    for index in UInt64(1)...9 { try copy.add(.with { ($0.index, $0.payload) = (index, Data(count: 4 << 20)) }) }
    let pieces = try copy.finish().entries
    store.delete(pieces[7].sha256 + ".zst")
    var reader = repository.reader(of: pieces)
    var indexes: [UInt64] = []
    let error = #expect(throws: BackupError.self) {
      while let bytes = try reader.next() { indexes += try LogEntries(serializedBytes: bytes).entries.map(\.index) }
    }
    #expect(indexes == [1, 2, 3, 4, 5, 6, 7])
    #expect(error?.description.hasPrefix(pieces[7].sha256 + ".zst is missing") == true)
  }
}
