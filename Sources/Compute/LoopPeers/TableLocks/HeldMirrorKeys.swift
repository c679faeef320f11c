import FoundationEssentials
import Metadata
import SQLTypes

/// The keys that a loop's sessions have checked at the copies of automatic mirrors. Their table locks have only hashes as names,
/// and SKIP LOCKED needs the values.
struct HeldMirrorKeys {
  private struct Key {
    /// The session's `mark` before it took the lock.
    let mark: Int
    let table: ObjectID
    let values: [StoredValue]
  }

  private var keys: [SessionReference: [Key]] = [:]

  mutating func add(_ values: [StoredValue], of table: ObjectID, _ owner: SessionReference, mark: Int) {
    keys[owner, default: []].append(Key(mark: mark, table: table, values: values))
  }

  /// Returns whether the owner has any left.
  mutating func release(to mark: Int, _ owner: SessionReference) -> Bool {
    let kept = keys.removeValue(forKey: owner)?.filter { $0.mark < mark } ?? []
    if !kept.isEmpty { keys[owner] = kept }
    return !kept.isEmpty
  }

  /// As `PeerAnswer.mirrorKeys`.
  func encoded(in image: Image, except owner: SessionReference? = nil) -> [Data] {
    let serving = Set(
      image.mirrors.compactMap { image.tablets[$0] }.filter { $0.automaticMirror?.phase == .serving }.map(\.tableID))
    return keys.filter { $0.key != owner }.values.joined().filter { !serving.contains($0.table) }.map {
      Data(RowCodec.encode([.integer(Int64($0.table.rawValue))] + $0.values))
    }
  }
}

extension SessionTableLocks {
  /// By table, the keys of undone mirrors that other sessions of the cluster hold.
  package func mirrorKeysOfOthers() async throws(SQLError) -> [ObjectID: Set<[StoredValue]>] {
    let index = services.metadata.catalogIndex
    guard let lists = await services.peers.broadcast(from: epoch.number, index: index, { _ in .listTableLocks(true) })
    else { throw services.fences.unconfirmed }
    let own = services.tableLocks.mirrorKeys.encoded(in: services.metadata.image, except: owner)
    var found: [ObjectID: Set<[StoredValue]>] = [:]
    for bytes in own + lists.flatMap(\.answer.mirrorKeys) {
      guard let row = try? RowCodec.decode(Array(bytes)), let table = row.first?.integerValue else { continue }
      found[ObjectID(rawValue: UInt32(clamping: table)), default: []].insert(Array(row.dropFirst()))
    }
    return found
  }
}
