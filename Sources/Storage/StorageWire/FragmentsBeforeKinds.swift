import ProtocolStorage
import StorageModel

// Older nodes tell what a fragment does by flags and by its text.
extension ShardFragment.Kind {
  /// For an older compute node's fragment. A constant with the words of ON CONFLICT only makes it take more locks.
  init(beforeKinds wire: Kunlog_Storage_V1_Fragment) {
    self =
      if !wire.isWrite {
        .query
      } else if wire.lockOnly {
        wire.changesNothing ? .lockAgainstWrites : .tabletLock
      } else if wire.changesNothing || wire.locksValues {
        wire.locksValues ? .valueLocks : .rowLocks
      } else {
        Self(ofWrite: wire.sql)
      }
  }

  package init(ofWrite sql: String) {
    let says = { (words: String) in sql.utf8.firstRange(of: words.utf8) != nil }
    self =
      !sql.utf8.starts(with: "INSERT".utf8)
      ? .change : !says("ON CONFLICT") ? .insert : says("DO UPDATE") ? .upsert : .insertOrSkip
  }
}

extension Kunlog_Storage_V1_Fragment {
  /// Says the same to an older storage node.
  mutating func setFlagsBeforeKinds(of fragment: ShardFragment) {
    let kind = fragment.kind
    (isWrite, changesNothing) = (fragment.isWrite, kind.changesNothing)
    (locksValues, lockOnly) = (kind == .valueLocks, kind.locksTablet)
    // Still older ones do not know `lock_only` and run this text, which takes the same lock.
    if kind.locksTablet { sql = fragment.tablets.first.map { "DELETE FROM \"t\($0.id)\" WHERE 0" } ?? "" }
  }
}
