import BinaryCoding
import CZstd
import ProtocolStorage
import SQLTypes
import Synchronization

package typealias BackupStep = Kunlog_Storage_V1_BackupStep
package typealias LogEntries = Kunlog_Storage_V1_LogEntries

/// The backups in a store. Its functions block. There are two kinds of files, and none is ever changed:
///
/// - `<SHA-256>.zst`: a piece of a snapshot or a log. Backups share equal pieces.
/// - `<backup>-<time>.step`: a line with the format, one with the SHA-256 of the rest, and a `BackupStep` as JSON. It is
///   written after its pieces, so a backup that was cut off does not exist.
///
/// With a `BackupKey`, both kinds are encrypted, and named `<masked SHA-256>.enc` and `<backup>-<time>.<fingerprint>.step`.
package final class Repository: Sendable {
  /// A backup, by the times of its steps, ascending.
  package struct Backup: Sendable {
    package var first: Int64
    package var times: [Int64]
    package var last: Int64 { times.last ?? first }
  }

  package static let format = 1
  private static let firstLine = "kunlog backup \(format)"
  private let store: any BackupStore
  private let key: BackupKey?
  /// How many pieces of one shard are read or written at once.
  let jobs: Int
  /// Files that need not be written again.
  private let present = Mutex(Set<String>())
  /// The shards of the step that has them.
  private let reused = Mutex<[UInt32: BackupStep.Log]>([:])
  private let written = Atomic(0)

  package init(_ store: any BackupStore, key: BackupKey? = nil, jobs: Int = 1) {
    (self.store, self.key, self.jobs) = (store, key, jobs)
  }

  /// What this process has added to the store.
  package var writtenBytes: Int { written.load(ordering: .relaxed) }

  /// From now on, pieces of this step that the store has are not written again. Other files may be the remains of a
  /// transfer that was cut off.
  package func reuse(_ step: BackupStep) throws {
    let names = Set(step.pieces.map(fileName)).intersection(try store.names())
    present.withLock { $0 = names }
    reused.withLock { $0 = step.shards }
  }

  /// The tablets of that step whose pieces are all there, by their ids.
  func reusableTablets(ofShard shard: UInt32) -> [UInt64: (stamp: String, pieces: [BackupStep.Piece])] {
    guard let log = reused.withLock({ $0[shard] }) else { return [:] }
    var tablets: [UInt64: (String, [BackupStep.Piece])] = [:]
    for tablet in log.tablets {
      let pieces = Array(log.snapshot.dropFirst(Int(tablet.firstPiece)).prefix(Int(tablet.pieceCount)))
      if present.withLock({ $0.isSuperset(of: pieces.map(fileName)) }) { tablets[tablet.id] = (tablet.stamp, pieces) }
    }
    return tablets
  }

  // MARK: Pieces

  package func put(_ bytes: [UInt8]) throws -> BackupStep.Piece {
    let piece = BackupStep.Piece.with { ($0.sha256, $0.sizeBytes) = (Self.digest(bytes), UInt64(bytes.count)) }
    guard !present.withLock({ $0.contains(fileName(piece)) }) else { return piece }
    let packed = try Self.zstd(ZSTD_compressBound(bytes.count)) { ZSTD_compress($0, $1, bytes, bytes.count, 1) }
    try write(fileName(piece), packed)
    written.add(packed.count, ordering: .relaxed)
    return piece
  }

  package func get(_ piece: BackupStep.Piece) throws -> [UInt8] {
    let packed = try file(fileName(piece))
    guard let bytes = try? Self.zstd(Int(piece.sizeBytes), { ZSTD_decompress($0, $1, packed, packed.count) }),
      Self.digest(bytes) == piece.sha256
    else { throw Self.damaged(fileName(piece)) }
    return bytes
  }

  /// Gives the bytes of pieces in order, and fetches ahead.
  package struct Reader {
    fileprivate let repository: Repository
    fileprivate var waiting: ArraySlice<BackupStep.Piece>
    fileprivate var fetching: OrderedJobs<[UInt8]>

    /// nil after the last.
    package mutating func next() throws -> [UInt8]? {
      while !fetching.isFull, let piece = waiting.popFirst() {
        fetching.add { [repository] in try repository.get(piece) }
      }
      return try fetching.next()
    }
  }

  package func reader(of pieces: [BackupStep.Piece]) -> Reader {
    Reader(repository: self, waiting: pieces[...], fetching: OrderedJobs(width: jobs))
  }

  // MARK: Steps

  /// Oldest first, by their positions in the logs: a wrong clock may have named one. Fails if one needs another key.
  package func backups() throws -> [Backup] {
    var times: [Int64: [Int64]] = [:]
    let fingerprint = key?.fingerprint
    for name in try store.names() where name.hasSuffix(".step") {
      let parts = name.dropLast(5).split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
      let numbers = parts[0].split(separator: "-").compactMap { Int64($0) }
      let needed = parts.dropFirst().first.map(String.init)
      guard numbers.count == 2, needed?.allSatisfy(\.isHexDigit) != false else { continue }
      guard needed == fingerprint else { throw Self.wrongKey(needed: needed, given: fingerprint) }
      times[numbers[0], default: []].append(numbers[1])
    }
    let all = times.map { Backup(first: $0, times: $1.sorted()) }.sorted { $0.first < $1.first }
    guard all.count > 1 else { return all }
    var ordered: [(backup: Backup, base: BackupStep?)] = []
    for backup in all {
      let base = try? step(of: backup, at: backup.first)
      let place = ordered.firstIndex { $0.base.flatMap { base?.precedes($0) } == true }
      ordered.insert((backup, base), at: place ?? ordered.count)
    }
    return ordered.map(\.backup)
  }

  /// The `moment` of a step. It reads the step only if its name does not tell.
  package func moment(of backup: Backup, at time: Int64) throws -> Int64 {
    time.isMultiple(of: 1000) ? time : try step(of: backup, at: time).moment
  }

  package func put(_ step: BackupStep) throws {
    let json: [UInt8] = try step.jsonUTF8Bytes()
    try write(fileName(step.backup, step.time), Array("\(Self.firstLine)\n\(Self.digest(json))\n".utf8) + json)
  }

  package func step(of backup: Backup, at time: Int64) throws -> BackupStep {
    let name = fileName(backup.first, time)
    let lines = try file(name).split(separator: 10, maxSplits: 2).map { String(decoding: $0, as: UTF8.self) }
    guard lines.count == 3, lines[1] == Self.digest(Array(lines[2].utf8)) else { throw Self.damaged(name) }
    guard lines[0] == Self.firstLine else {
      throw BackupError(
        "\(name) is damaged, or a newer version has written it: it does not begin with '\(Self.firstLine)'.")
    }
    guard let step = try? BackupStep(jsonString: lines[2]), step.time == time, step.previous < time,
      step.pieces.allSatisfy({ $0.sha256.allSatisfy(\.isHexDigit) && $0.sizeBytes < 1 << 30 })
    else { throw Self.damaged(name) }
    return step
  }

  /// The steps that lead to one of a backup's steps, in order. Two archivers at once give branches.
  package func chain(of backup: Backup, to time: Int64) throws -> [BackupStep] {
    var steps = [try step(of: backup, at: time)]
    while let previous = steps.last?.previous, previous != 0 { steps.append(try step(of: backup, at: previous)) }
    return steps.reversed()
  }

  /// The longest chain of each backup whose files are all there; empty if there is none. It reads every step, but no piece.
  package func intactChains(of backups: [Backup]) throws -> [[BackupStep]] {
    let names = Set(try store.names())
    return backups.map { backup in
      var intact: [Int64: BackupStep] = [:]
      for time in backup.times {
        guard let step = try? step(of: backup, at: time), step.previous == 0 || intact[step.previous] != nil,
          step.pieces.allSatisfy({ names.contains(fileName($0)) })
        else { continue }
        intact[time] = step
      }
      guard let last = intact.values.max(by: { $0.time < $1.time }) else { return [] }
      return sequence(first: last) { intact[$0.previous] }.reversed()
    }
  }

  /// Deletes all but the newest backups, and the pieces that only those have used. Returns their number.
  ///
  /// - Parameter newest: the backup that was just made. It stays, whatever its time says.
  package func prune(keeping count: Int, newest: Int64) throws -> Int {
    let listed = try backups()
    let all = listed.filter { $0.first != newest } + listed.filter { $0.first == newest }
    let old = all.dropLast(count)
    guard !old.isEmpty else { return 0 }
    var unused = Set(old.flatMap { backup in backup.times.flatMap { (try? step(of: backup, at: $0).pieces) ?? [] } })
    for backup in all.suffix(count) {
      for time in backup.times { unused.subtract(try step(of: backup, at: time).pieces) }
    }
    for backup in old { for time in backup.times.reversed() { try store.delete(fileName(backup.first, time)) } }
    for name in Set(unused.map(fileName)).intersection(try store.names()) { try store.delete(name) }
    return old.count
  }

  private func write(_ name: String, _ bytes: [UInt8]) throws {
    try store.put(name, key?.encrypt(bytes, name: name) ?? bytes)
  }

  private func file(_ name: String) throws -> [UInt8] {
    let bytes: [UInt8]
    do { bytes = try store.get(name) } catch {
      throw BackupError("\(name) is missing or cannot be read (\(error)). \(Self.advice)")
    }
    guard let key else { return bytes }
    guard let plain = key.decrypt(bytes, name: name) else {
      throw BackupError("\(name) is damaged or was changed: it fails authentication. \(Self.advice)")
    }
    return plain
  }

  private func fileName(_ piece: BackupStep.Piece) -> String {
    key.map { $0.mask(piece.sha256) + ".enc" } ?? piece.sha256 + ".zst"
  }

  private func fileName(_ backup: Int64, _ time: Int64) -> String {
    "\(backup)-\(time)\(key.map { "." + $0.fingerprint } ?? "").step"
  }

  private static func wrongKey(needed: String?, given: String?) -> BackupError {
    switch (needed, given) {
    case (nil, _):
      BackupError(
        "That place has backups that are not encrypted. Omit --key-file to use them; encrypted ones need a new place.")
    case (_, nil): BackupError("The backups in that place are encrypted. Pass their key with --key-file.")
    case (let needed?, let given?):
      BackupError(
        "Wrong key: the backups in that place are encrypted with another key (fingerprint \(needed), not \(given)). "
          + "Pass that key with --key-file; a new key needs a new place.")
    }
  }

  private static let advice =
    "Bring it back from a copy, or use another backup; 'kunlog backup create --full' makes a whole one."
  private static func damaged(_ name: String) -> BackupError { BackupError("\(name) is damaged. \(advice)") }

  private static func digest(_ bytes: [UInt8]) -> String {
    var digest = [UInt8](repeating: 0, count: 32)
    bytes.withUnsafeBytes { bytes in
      digest.withUnsafeMutableBytes { SHA256.digest(bytes, UnsafeRawBufferPointer(start: nil, count: 0), into: $0) }
    }
    return ByteaText.hexadecimal(digest)
  }

  private static func zstd(_ capacity: Int, _ call: (UnsafeMutableRawPointer?, Int) -> Int) throws -> [UInt8] {
    try [UInt8](unsafeUninitializedCapacity: capacity) { buffer, count in
      let result = call(buffer.baseAddress, capacity)
      guard ZSTD_isError(result) == 0 else { throw BackupError(String(cString: ZSTD_getErrorName(result))) }
      count = result
    }
  }
}

extension BackupStep {
  /// The chain has all that was committed before the clock showed this time.
  package var moment: Int64 { clockTime != 0 ? clockTime : time }

  /// Makes this step the next one of a backup. If the clock was set back, its `time` becomes a later one that is no whole millisecond.
  package mutating func follow(_ last: BackupStep) {
    (backup, previous) = (last.backup, last.time)
    guard time <= last.time else { return }
    (clockTime, time) = (time, last.time + (last.time % 1000 == 999 ? 2 : 1))
  }

  /// Whether the other step has more of some log, and less of none.
  fileprivate func precedes(_ other: BackupStep) -> Bool {
    let pairs = [(metadata, other.metadata)] + shards.compactMap { id, log in other.shards[id].map { (log, $0) } }
    return pairs.allSatisfy { $0.through <= $1.through } && pairs.contains { $0.through < $1.through }
  }

  package var logs: [Log] { [metadata] + shards.sorted { $0.key < $1.key }.map(\.value) }
  package var pieces: [Piece] { logs.flatMap { $0.snapshot + $0.entries } }
}
