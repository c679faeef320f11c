import EventLoop

/// Older versions of a tablet, for long snapshots. A reader then pays for the pages that it reads, and not for undoing all that
/// has changed. In return, each page that is overwritten is copied once.
@LoopActor
struct KeptVersions {
  struct Kept {
    let version: TabletVersion
    /// `TabletHistory.schema` and the table's `definitionIndex` at that time.
    let origin: (schema: UInt64, definitionIndex: UInt64)
    /// The commits that it contains and the snapshot does not cover.
    fileprivate(set) var surplus: [TabletHistory.Commit]
    fileprivate let snapshot: Moment
    /// Every snapshot that covers a commit after the version covers this too.
    fileprivate var later: Moment

    fileprivate func serves(_ moment: Moment) -> Bool { moment.covers(snapshot) && !moment.covers(later) }
  }

  /// Undoing so many bytes of changes is cheaper.
  static let worthwhileBytes = 128 << 10
  private static let maximumCount = 32

  private var all: [Kept] = []

  var isEmpty: Bool { all.isEmpty }

  func version(for snapshot: Moment) -> Kept? {
    guard var kept = all.first(where: { $0.serves(snapshot) && $0.version.isReadable }) else { return nil }
    kept.surplus.removeAll { snapshot.covers($0.moment) }
    return kept
  }

  /// Keeps the history's newest version for those of the snapshots that have none.
  ///
  /// - Parameter moment: covers exactly the commits in that version.
  mutating func keepNewest(
    of history: TabletHistory, at moment: Moment, definitionIndex: UInt64, for snapshots: [Moment]
  ) {
    guard let version = history.newest,
      let later = history.commits(after: moment)?.reduce(Moment.never, { $0.common($1.moment) })
    else { return }
    for snapshot in snapshots where all.count < Self.maximumCount && !all.contains(where: { $0.serves(snapshot) }) {
      guard !snapshot.covers(later), let unseen = history.commits(after: snapshot) else { continue }
      all.append(
        Kept(
          version: version, origin: (history.schema, definitionIndex),
          surplus: unseen.filter { moment.covers($0.moment) },
          snapshot: snapshot, later: later))
    }
  }

  mutating func noteCommit(at moment: Moment) {
    for place in all.indices { all[place].later = all[place].later.common(moment) }
  }

  mutating func drop(except snapshots: [Moment]) { all.removeAll { !snapshots.contains(where: $0.serves) } }
}
