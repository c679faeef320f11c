import EventLoop
import Glibc
import Logging
import ProtocolRaft
import Raft
import SegmentedLog
import SwiftProtobuf

/// A snapshot that is stored durably.
package struct StoredSnapshot: Sendable, Equatable {
  package var metadata: SnapshotMetadata
  package var path: String
  var sizeBytes: Int
  var checksum: UInt32
}

/// Why a snapshot cannot be stored or read.
package struct SnapshotError: Error, Sendable, CustomStringConvertible {
  package var description: String
}

/// A replica's snapshots: files `<index>.snapshot`, each with an `<index>.description`, which is written last and so
/// proves that the snapshot is complete. An incoming one is in `<index>.incoming` until it is complete and verified.
///
/// The two latest are kept: one may still be read while the next one arrives. A separate thread does the file work.
@LoopActor
package final class SnapshotStore {
  package nonisolated let directory: String
  private var thread: WorkerThread?
  private var kept: [StoredSnapshot] = []
  private var incoming: (offer: SnapshotOffer, receivedBytes: Int)?
  private var temporaries = 0

  package nonisolated init(directory: String) { self.directory = directory }

  /// The latest; nil if there is none.
  package var latest: StoredSnapshot? { kept.last }

  /// All snapshots, oldest first.
  var all: [SnapshotMetadata] { kept.map(\.metadata) }

  /// The same with their files.
  var stored: [StoredSnapshot] { kept }

  /// The snapshot at an entry.
  package func stored(at index: UInt64) -> StoredSnapshot? { kept.first { $0.metadata.index == index } }

  /// A path for a new snapshot.
  package var temporaryPath: String {
    temporaries += 1
    return directory + "/new-\(temporaries).temporary"
  }

  var worker: WorkerThread {
    if let thread { return thread }
    let started = WorkerThread(name: "snapshots")
    thread = started
    return started
  }

  package func close() {
    thread?.shutdown()
    thread = nil
  }

  /// Reads the directory and deletes temporary files. The snapshots' bytes are not read: see `verify`.
  package func open() async throws {
    let directory = directory
    kept = try await worker.run { try Self.read(directory) }
    release()
  }

  /// Forgets the snapshots whose bytes are damaged. It reads all of them, beside the store's other work.
  package func verify() async {
    for stored in kept {
      let found = try? await WorkerThread(name: "verify", isBackground: true).run { try Self.measure(stored.path) }
      guard found?.checksum != stored.checksum || found?.sizeBytes != stored.sizeBytes, kept.contains(stored) else {
        continue
      }
      Self.logger.error("ignoring the snapshot \(stored.path): it is damaged or missing")
      kept.removeAll { $0 == stored }
    }
  }

  /// Ends the idle thread: snapshots are rare.
  private func release() {
    thread?.shutdown()
    thread = nil
  }

  /// Stores a written file as a snapshot.
  package func adopt(_ path: String, metadata: SnapshotMetadata) async throws {
    let directory = directory
    let stored = try await worker.run { () throws -> StoredSnapshot in
      let (size, checksum) = try Self.measure(path)
      let written = StoredSnapshot(metadata: metadata, path: path, sizeBytes: size, checksum: checksum)
      return try HeavyFileWork.run { try Self.keep(written, in: directory) }
    }
    await add(stored)
  }

  /// Deletes a file that is not needed after all.
  func discard(_ path: String) async {
    _ = try? await worker.run { try FileSystem.remove(path) }
  }

  /// Prepares to receive a snapshot from the leader; returns how many of its bytes are here from an earlier attempt.
  package func beginIncoming(_ offer: SnapshotOffer) async throws -> Int {
    if let current = incoming, current.offer.metadata == offer.metadata, current.offer.checksum == offer.checksum {
      incoming?.offer = offer
      return current.receivedBytes
    }
    incoming = (offer, 0)
    let directory = directory
    let path = incomingPath(offer)
    try await worker.run {
      for name in try FileSystem.list(directory) where name.hasSuffix(".incoming") {
        try FileSystem.remove(directory + "/" + name)
      }
      try FileSystem.write(path, [])
    }
    return 0
  }

  /// Writes the next bytes, which must continue the earlier ones.
  package func receive(_ offer: SnapshotOffer, _ bytes: [UInt8], at offset: Int) async throws {
    guard let current = incoming, current.offer == offer else {
      throw SnapshotError(description: "another snapshot is being received")
    }
    guard offset == current.receivedBytes, offset + bytes.count <= offer.sizeBytes else {
      throw SnapshotError(description: "expected bytes at \(current.receivedBytes), not at \(offset)")
    }
    let path = incomingPath(offer)
    try await worker.run { try FileSystem.writeSteadily(path, bytes, at: offset) }
    guard let now = incoming, now.offer == offer, now.receivedBytes == offset else {
      throw SnapshotError(description: "another snapshot is being received")
    }
    incoming?.receivedBytes = offset + bytes.count
  }

  /// Verifies the received snapshot and stores it.
  package func finishIncoming(_ offer: SnapshotOffer) async throws {
    guard let current = incoming, current.offer == offer, current.receivedBytes == offer.sizeBytes else {
      throw SnapshotError(description: "the snapshot is not complete")
    }
    incoming = nil
    let directory = directory
    let path = incomingPath(offer)
    let stored = try await worker.run { () throws -> StoredSnapshot in
      let (size, checksum) = try Self.measure(path)
      guard size == offer.sizeBytes, checksum == offer.checksum else {
        try FileSystem.remove(path)
        throw SnapshotError(description: "the snapshot's checksum does not match")
      }
      return try Self.keep(
        StoredSnapshot(metadata: offer.metadata, path: path, sizeBytes: size, checksum: checksum), in: directory)
    }
    await add(stored)
  }

  private func incomingPath(_ offer: SnapshotOffer) -> String { directory + "/\(offer.metadata.index).incoming" }

  private func add(_ stored: StoredSnapshot) async {
    kept.removeAll { $0.metadata.index == stored.metadata.index }
    kept.append(stored)
    kept.sort { $0.metadata.index < $1.metadata.index }
    if kept.count > 2 { await remove(before: kept[1].metadata.index) }
  }

  func remove(before index: UInt64) async {
    guard let old = kept.first, old.metadata.index < index else { return }
    kept.removeFirst()
    let directory = directory
    _ = try? await worker.run {
      try FileSystem.remove(directory + "/\(old.metadata.index).description")
      try FileRemover().remove([old.path])
    }
  }

  /// Stores a written file as a snapshot, in a directory that no store has opened. Blocks.
  nonisolated static func keep(_ path: String, _ metadata: SnapshotMetadata, in directory: String) throws {
    let (size, checksum) = try measure(path)
    _ = try keep(StoredSnapshot(metadata: metadata, path: path, sizeBytes: size, checksum: checksum), in: directory)
  }

  // MARK: - On the thread

  private nonisolated static func read(_ directory: String) throws -> [StoredSnapshot] {
    try FileSystem.createDirectory(directory)
    var found: [StoredSnapshot] = []
    let names = try FileSystem.list(directory)
    for name in names {
      if name.hasSuffix(".temporary") || name.hasSuffix(".incoming") {
        try FileSystem.remove(directory + "/" + name)
      } else if name.hasSuffix(".description") {
        let bytes = try FileSystem.read(directory + "/" + name)
        guard let stored = described(bytes, name: name, in: directory) else {
          logger.error("ignoring the snapshot of \(directory)/\(name): it is damaged or missing")
          continue
        }
        found.append(stored)
      }
    }
    return found.sorted { $0.metadata.index < $1.metadata.index }
  }

  private nonisolated static let logger = Logger(label: "snapshots")

  /// Decodes a description file; nil if it is damaged.
  package nonisolated static func described(_ bytes: [UInt8], name: String, in directory: String) -> StoredSnapshot? {
    guard let header = try? Kunlog_Raft_V1_SnapshotHeader(serializedBytes: bytes), header.unknownFields.data.isEmpty,
      let configuration = Configuration(encoded: Array(header.configuration)), name == "\(header.index).description"
    else { return nil }
    // Decoding ignores some bits of a varint, so compare the bytes with a fresh encoding.
    guard let written: [UInt8] = try? header.serializedBytes(), written == bytes else { return nil }
    // Descriptions of earlier versions have no checksum.
    if header.hasDescriptionChecksum, header.descriptionChecksum != checksum(of: header) { return nil }
    return StoredSnapshot(
      metadata: SnapshotMetadata(index: header.index, term: header.indexTerm, configuration: configuration),
      path: directory + "/\(header.index).snapshot", sizeBytes: Int(clamping: header.sizeBytes),
      checksum: header.checksum)
  }

  /// Covers the whole description except this checksum.
  private nonisolated static func checksum(of header: Kunlog_Raft_V1_SnapshotHeader) -> UInt32 {
    var bare = header
    bare.clearDescriptionChecksum()
    let bytes: [UInt8] = (try? bare.serializedBytes()) ?? []
    return bytes.withUnsafeBytes { CRC32C.checksum($0) }
  }

  private nonisolated static func keep(
    _ snapshot: StoredSnapshot, in directory: String
  ) throws -> StoredSnapshot {
    var stored = snapshot
    stored.path = directory + "/\(snapshot.metadata.index).snapshot"
    try FileSystem.syncFile(snapshot.path)
    try FileSystem.rename(snapshot.path, stored.path)
    var header = Kunlog_Raft_V1_SnapshotHeader.with {
      $0.index = snapshot.metadata.index
      $0.indexTerm = snapshot.metadata.term
      $0.configuration = .init(snapshot.metadata.configuration.encoded())
      $0.sizeBytes = UInt64(snapshot.sizeBytes)
      $0.checksum = snapshot.checksum
    }
    header.descriptionChecksum = checksum(of: header)
    let bytes: [UInt8] = try header.serializedBytes()
    try FileSystem.atomicReplace(directory + "/\(snapshot.metadata.index).description", bytes)
    return stored
  }

  nonisolated static func measure(_ path: String) throws -> (sizeBytes: Int, checksum: UInt32) {
    let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileError("open", path) }
    defer { Glibc.close(descriptor) }
    var sum = CRC32C()
    var size = 0
    var buffer = [UInt8](repeating: 0, count: 256 * 1024)
    while true {
      let count = Glibc.read(descriptor, &buffer, buffer.count)
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw FileError("read", path) }
      if count == 0 { return (size, sum.value) }
      buffer.withUnsafeBytes { sum.update(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
      size += count
    }
  }

}
