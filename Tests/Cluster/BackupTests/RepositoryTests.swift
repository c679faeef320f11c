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
