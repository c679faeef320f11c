import Metadata

/// Stops a source's writes with locks, and makes that last while the cluster already serves. For servers on which
/// `WriteStopper.stopWrites` would take longer than a cutover may.
protocol StagedStop {
  /// The locks end with it.
  var holder: any Database { get }

  /// Returns once no transaction writes the tables.
  func lock() throws
  /// Throws if the locks were lost. Otherwise the server does the work of `stopWrites` under them, even if the manager dies.
  func beginLasting() throws
  func awaitLasting() throws
}

extension Cut {
  /// Call it in the phase `cut`. If the source has crashed during a `StagedStop`, it has accepted writes again.
  func completeStagedStop() throws {
    guard try run.targetExists(), case let bookmark = Bookmark(run.plan, in: try run.writer()),
      try bookmark.hasStagedStop()
    else { return }
    let sources = try Sources(run.plan, run.sockets)
    try sources.primary.completeStagedStop(run.plan)
    try sources.awaitStandby(run.plan)
    let (tables, end) = (try sources.reader.tables(run.plan), try sources.reader.endOfLog())
    let feed = try sources.reader.feed(run.plan, tables, from: bookmark.position(of: tables))
    var (written, isAtEnd) = (Set<String>(), false)
    while !isAtEnd {
      switch try feed.next(before: end) {
      case .change(let place, _)?, .truncate(let place)?, .gap(let place, _)?: written.insert(tables[place].fullName)
      case .position(let position)?: isAtEnd = position.value >= end
      default: break
      }
    }
    try bookmark.set(hasStagedStop: false)
    guard written.isEmpty else {
      throw ImportFailure(
        "the source has lost its locks just after the cutover, and has accepted writes that the cluster lacks, to "
          + written.sorted().joined(separator: ", "))
    }
  }
}

extension Sources {
  /// Returns once the reader's log has all that the primary has committed.
  func awaitStandby(_ plan: ImportPlan) throws {
    if reader !== primary { try primary.send(marker: "\(UInt64.random(in: 1...UInt64.max))", plan, to: reader) }
  }
}
