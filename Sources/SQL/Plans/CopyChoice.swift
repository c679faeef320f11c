import Metadata

/// Which copy of a mirror table a query reads.
package struct CopyChoice: Sendable, Hashable {
  private var number: Int?
  /// The copies of automatic mirrors may be read if they were made up to this record of the metadata log.
  package var automaticUpTo: UInt64

  /// The first copy, which writers change first: REPEATABLE READ then sees one snapshot, and the rows found for a
  /// change are the locked ones.
  package static var first: CopyChoice { CopyChoice(number: nil, automaticUpTo: 0) }

  /// The copy on the shard of the query's other tables, so that it runs there whole; else one by this number.
  package static func nearest(_ number: Int) -> CopyChoice { CopyChoice(number: number, automaticUpTo: .max) }

  /// An automatic mirror is read at a copy only if the query needs that shard anyway.
  private func withAutomaticCopies(_ remaining: [[TabletTarget]]) -> [[TabletTarget]] {
    guard remaining.count > 1, remaining.contains(where: { $0.first?.hasAutomaticCopies == true }) else {
      return remaining
    }
    let others = Set(remaining.joined().filter { $0.copies.isEmpty && !$0.hasAutomaticCopies }.map(\.shardID))
    guard others.count == 1 else { return remaining }
    return remaining.map { $0.map { $0.automaticCopy(among: others, upTo: automaticUpTo) ?? $0 } }
  }

  /// The tablets of each relation; for mirror tables, on the shard whose copy is read.
  func chosen(of tablets: [[TabletTarget]]) -> [[TabletTarget]] {
    let remaining = withAutomaticCopies(tablets)
    guard let number, remaining.contains(where: { $0.contains { !$0.copies.isEmpty } }) else { return remaining }
    let mirrors = remaining.joined().filter { !$0.copies.isEmpty }
    var common = mirrors.first?.copies ?? []
    for mirror in mirrors.dropFirst() { common.removeAll { !mirror.copies.contains($0) } }
    let others = Set(remaining.joined().filter(\.copies.isEmpty).map(\.shardID))
    let wanted =
      others.count == 1
      ? others.first : common.isEmpty ? nil : common[Int(UInt(bitPattern: number) % UInt(common.count))]
    return remaining.map { tablets in
      tablets.map { tablet in
        guard let wanted, tablet.copies.contains(wanted) else { return tablet }
        return tablet.on(wanted)
      }
    }
  }

  /// The tablets with those copies that lie on the others' shard; nil if no shard has all.
  package func together(_ tablets: [TabletTarget]) -> [TabletTarget]? {
    let chosen = chosen(of: tablets.map { [$0] }).flatMap(\.self)
    return chosen.allSatisfy { $0.shardID == chosen[0].shardID } ? chosen : nil
  }
}

extension TabletTarget {
  package var hasAutomaticCopies: Bool { automaticMirror?.phase == .serving }

  /// The copy of its automatic mirror on one of these shards. nil if it was made after that record, or the tablet itself is there.
  func automaticCopy(among shards: Set<ShardID>, upTo index: UInt64) -> TabletTarget? {
    guard let automaticMirror, automaticMirror.sinceIndex <= index, !shards.contains(shardID) else { return nil }
    return automaticMirror.copies.first(where: shards.contains).map(on)
  }

  /// The copy on that shard.
  func on(_ shard: ShardID) -> TabletTarget {
    var target = self
    target.shardID = shard
    return target
  }
}

extension Fragment {
  /// One fragment per copy of the written tablet, first copy first; only itself if the table has no copies.
  package var forAllCopies: [Fragment] {
    guard let written = tablets.first, !written.copies.isEmpty else { return [self] }
    return written.copies.enumerated().map { place, shard in
      var fragment = self
      fragment.shardID = shard
      fragment.tablets[0] = written.on(shard)
      fragment.isCopy = place > 0
      return fragment
    }
  }
}
