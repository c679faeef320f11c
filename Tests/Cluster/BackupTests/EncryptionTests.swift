import Backup
import Foundation
import ProtocolStorage
import Testing

@Suite final class EncryptionTests {
  private let folder = NSTemporaryDirectory() + "/" + UUID().uuidString
  private let secret = "0123456789abcdef0123456789abcdef"
  private var store: FolderStore { FolderStore(folder + "/backups") }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  private func key(_ text: String, _ encoding: String.Encoding = .utf8) throws -> BackupKey {
    try FolderStore(folder).put("key", Array(try #require(text.data(using: encoding))))
    return try BackupKey(file: folder + "/key")
  }

  @discardableResult
  private func backUp(_ texts: [String], at time: Int64, into repository: Repository) throws -> BackupStep {
    let pieces = try texts.map { try repository.put(Array($0.utf8)) }
    let step = BackupStep.with { ($0.backup, $0.time, $0.metadata.snapshot) = (time, time, pieces) }
    try repository.put(step)
    return step
  }

  /// Python's `cryptography` made the file from the description of the format.
  @Test func theFirstFormatStaysReadable() throws {
    let file =
      "a3VubG9nIGVuY3J5cHRlZCBiYWNrdXAgMQoAAQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHy9X0oG2HlOCYA40CvmaSNg1WI8B"
    #expect(try key(secret).decrypt(Array(try #require(Data(base64Encoded: file))), name: "a") == Array("rows".utf8))
    #expect(try key(secret).fingerprint == "1fb06d8549a291a0")
    try backUp(["rows"], at: 1000, into: Repository(store, key: try key(secret)))
    #expect(try store.names().contains("7a07466ba600ae7b3dd3a2867608823286e836ad7305b06778ca22fd10e32dda.enc"))
  }

  @Test(arguments: [0, 1, 15, 16, 17, 100]) func everyChangeOfAFileIsNoticed(length: Int) throws {
    let (key, bytes) = (try key(secret), (0..<length).map { UInt8($0) })
    let file = try key.encrypt(bytes, name: "a")
    #expect(key.decrypt(file, name: "a") == bytes)
    #expect(try key.encrypt(bytes, name: "a") != file)
    #expect(key.decrypt(file, name: "b") == nil)
    #expect(key.decrypt(file + [0], name: "a") == nil)
    for place in file.indices {
      var changed = file
      changed[place] ^= 1 << (place % 8)
      #expect(key.decrypt(changed, name: "a") == nil)
      #expect(key.decrypt(Array(file[..<place]), name: "a") == nil)
    }
  }

  @Test func anEditorDoesNotChangeTheKey() throws {
    #expect(try key("\u{feff}" + secret + " \r\n").fingerprint == key(secret).fingerprint)
    #expect(try key(secret + "\r\n", .utf16).fingerprint == key(secret).fingerprint)
    #expect(throws: BackupError.self) { try self.key(self.secret.dropLast() + "\n") }
    for path in [folder, folder + "/none", "/dev/zero"] {
      #expect(throws: BackupError.self) { try BackupKey(file: path) }
    }
  }

  @Test func piecesAreSharedAndPruned() throws {
    let first = try backUp(["kept", "dropped"], at: 1000, into: Repository(store, key: try key(secret)))
    let repository = Repository(store, key: try key(secret))
    try repository.reuse(first)
    let second = try backUp(["kept"], at: 2000, into: repository)
    #expect(repository.writtenBytes == 0)
    #expect(try repository.prune(keeping: 1, newest: 2000) == 1)
    #expect(try store.names().count == 2)
    #expect(try repository.intactChains(of: repository.backups()) == [[second]])
    #expect(try repository.get(second.pieces[0]) == Array("kept".utf8))
  }

  @Test(
    arguments: [
      ("a", "b", "another key"), ("a", nil, "Pass their key"), (nil, "a", "not encrypted"),
    ] as [(String?, String?, String)])
  func aPlaceHasOneKey(written: String?, read: String?, message: String) throws {
    try backUp(["rows"], at: 1000, into: Repository(store, key: try written.map { try key(secret + $0) }))
    let repository = Repository(store, key: try read.map { try key(secret + $0) })
    let error = #expect(throws: BackupError.self) { try repository.backups() }
    #expect(error?.description.contains(message) == true)
  }
}
