import EventLoop
import Metadata
import SQLTypes
import StorageEngine
import StorageModel

/// What a transaction sees of a tablet: the commits up to a moment, and its own changes.
///
/// A fork holds that for SQLite. It is only a cache, which is brought up to date before each statement, or made anew if
/// that is less work.
@LoopActor
final class TabletView {
  /// A fork, and what it contains.
  struct Cache {
    var fork: Fork
    /// The commits that it contains.
    fileprivate var moment: Moment
    /// `TabletHistory.schema` and the `definitionIndex` when it was made. Without constraints it fits no schema.
    fileprivate let origin: (schema: UInt64, definitionIndex: UInt64)
    /// How much of the own changes it contains.
    fileprivate var mark = 0
    /// Changesets that it contains after those, and that are to be undone.
    fileprivate var surplus: [LargeBytes] = []
    /// Whether other transactions' commits were applied to its version, or undone.
    fileprivate var hasForeignChanges = false
  }

  /// Each kind has a fork of its own, so that statements of different kinds can take turns without undoing anything.
  enum Kind: Equatable {
    /// With all commits.
    case newest
    /// With the commits of a snapshot.
    case past
    /// Either, without the last own changes.
    case earlier(isPast: Bool)
  }

  /// What is to be applied to a fork.
  struct Update {
    struct Step: Sendable {
      let changes: LargeBytes
      var isUndone = false
      /// It undoes another transaction's commit.
      var isForeign = false
    }

    /// As it is afterwards.
    fileprivate(set) var cache: Cache
    fileprivate(set) var steps: [Step] = []
    fileprivate(set) var isNew = false
    /// The rows that it brings back may violate the table's present constraints.
    fileprivate(set) var dropsConstraints = false
    /// Only own changes may violate them, so the index that identifies rows stays unique.
    fileprivate(set) var keepsIdentity = false
    fileprivate var redefines = false
    fileprivate let kind: Kind
  }

  /// Changes that are not yet the view's own. A class keeps the view below 1 KiB, beyond which malloc is slow.
  final class PendingChanges {
    let changes: OwnChanges
    let footprint: WriteFootprint
    init(_ changes: OwnChanges, _ footprint: WriteFootprint) { (self.changes, self.footprint) = (changes, footprint) }
  }

  /// A larger fork is not shown to others.
  private static let mostShownPages = 32

  private(set) var own = OwnChanges()
  /// Shows the own changes only up to this mark.
  var limit: Int?
  /// Whether it has locked rows or the whole tablet, even without changing them.
  var holdsLocks = false
  /// Of all its changes, even undone ones.
  private(set) var footprint = WriteFootprint()
  /// A running update that has had to wait for a gap lock younger than itself. Further searches wait behind it. Otherwise the
  /// victims of deadlocks, which start again, could keep it waiting for ever.
  var overtakenUpdate: PendingChanges?
  /// Replaces `own` for the trials of other writers (`GapTrial`). It is set while a statement that has locked its rows is being tried
  /// itself, and from the start of the commit.
  var announced: PendingChanges?
  /// Covers the commits that its writes have seen.
  private(set) var writtenAfter = Moment.zero
  /// The rows that it has written although they had changed since a snapshot, by `Row.name`, among its changes up to the
  /// mark. That snapshot shows them as it has written them.
  private(set) var overtaken: (snapshot: Moment, mark: Int, rows: Set<Int>)?
  /// The keys that have left this piece since a snapshot, and that it has written in another piece, by `Row.name`.
  private var displaced: (snapshot: Moment, rows: Set<Int>)?
  /// Whether the primary key is the table's only unique value. Known once `overtaken` is.
  var hasOnlyPrimaryKey = false
  /// See `TabletHistory.Commit`.
  var movedRows: [Int: RowMove] = [:]
  var mayReinsert = false
  /// What was changed after a snapshot, by the commits up to a sequence number.
  var later: (snapshot: Moment, sequence: UInt64, rows: ChangedRows)?
  private var newest: Cache?
  /// On `newest`. It is committed before anything but a short write uses a fork.
  var openFork: OpenFork?
  private var past: Cache?
  private var earlier: (kind: Kind, cache: Cache)?
  /// A fork with exactly the changes that the log has got.
  private var sealed: Cache?
  private var kindInUse = Kind.newest

  init(_ own: OwnChanges = OwnChanges()) { self.own = own }

  /// Changes the fork of the last update in place.
  private func withCurrent<Value>(_ body: (inout Cache?) -> Value) -> Value {
    switch kindInUse {
    case .newest: return body(&newest)
    case .past: return body(&past)
    case .earlier:
      var cache = earlier?.kind == kindInUse ? earlier?.cache : nil
      defer { earlier = cache.map { (kindInUse, $0) } }
      return body(&cache)
    }
  }

  /// Whether it has a fork of this snapshot, which can be read whatever has happened since.
  func hasFork(at snapshot: Moment) -> Bool { past?.moment == snapshot }

  // MARK: Bringing a fork up to date

  /// Takes out a fork and says what it lacks. `finish` puts it back. nil: the history no longer goes back to the snapshot.
  ///
  /// - Parameters:
  ///   - snapshot: nil: all commits.
  ///   - history: with a newest version.
  ///   - isWritten: a statement will write to the fork, and needs the present unique indexes.
  ///   - savepoint: the own changes after it are left out.
  func update(
    to snapshot: Moment?, _ history: TabletHistory, definitionIndex: UInt64, isWritten: Bool,
    hidingSince savepoint: UInt32? = nil
  ) -> Update? {
    openFork.take()?.commit()
    let shown = limit ?? own.mark(before: savepoint)
    kindInUse =
      savepoint != nil && shown < own.mark ? .earlier(isPast: snapshot != nil) : snapshot == nil ? .newest : .past
    let former = withCurrent { $0.take() }
    func fits(_ origin: (schema: UInt64, definitionIndex: UInt64)) -> Bool {
      snapshot == nil || isWritten ? origin.schema == history.schema : origin.definitionIndex == definitionIndex
    }
    var found = former.flatMap { cache in
      fits(cache.origin) && cache.mark <= shown && !cache.fork.file.isDamaged
        ? catchUp(cache, to: snapshot, history) : nil
    }
    if found == nil {
      // A kept version lacks the rows that the transaction has written on top of later commits.
      let kept = snapshot.flatMap(history.kept.version).flatMap {
        fits($0.origin) && newerRows(than: snapshot).isEmpty ? $0 : nil
      }
      found = newFork(at: snapshot, from: kept, history, definitionIndex: definitionIndex, isWritten: isWritten)
    }
    guard var update = found else { return nil }
    let lacking = update.cache.mark..<shown
    if !lacking.isEmpty { update.steps.append(Update.Step(changes: own[lacking])) }
    update.redefines = !lacking.isEmpty && own.redefines(after: lacking.lowerBound)
    update.cache.mark = lacking.upperBound
    return update
  }

  /// - Parameter kept: nil: it begins with the newest version.
  private func newFork(
    at snapshot: Moment?, from kept: KeptVersions.Kept?, _ history: TabletHistory, definitionIndex: UInt64,
    isWritten: Bool
  ) -> Update? {
    guard let version = kept?.version ?? history.newest,
      let later = kept?.surplus ?? history.commits(after: snapshot ?? .never)
    else { return nil }
    let copy = kept == nil ? history.shownFork.map { PageFile(copying: $0.file) } : nil
    let schema = kept?.origin.schema ?? history.schema
    let fork = Fork(tablet: history.tablet, schema: schema, file: copy ?? PageFile(version), version: history.version)
    let isAltered = snapshot?.covers(history.alteredSince) == false
    // An own row may have a unique value that another row still has in the snapshot.
    let mayRepeatValues = !later.isEmpty && !hasOnlyPrimaryKey && !newerRows(than: snapshot).isEmpty
    let dropsConstraints = !isWritten && !later.isEmpty && (isAltered || mayRepeatValues)
    return Update(
      cache: Cache(
        fork: fork, moment: snapshot ?? history.applied,
        origin: (dropsConstraints ? PageFile.newStamp() : schema, definitionIndex),
        hasForeignChanges: !later.isEmpty || !history.ahead.isEmpty || copy != nil || kept != nil),
      steps: (copy == nil && kept == nil ? history.ahead : []).map { Update.Step(changes: $0.changes) }
        + later.reversed().map { Update.Step(changes: $0.changes, isUndone: true, isForeign: true) }, isNew: true,
      dropsConstraints: dropsConstraints, keepsIdentity: !isAltered, kind: kindInUse)
  }

  /// nil: a new fork is needed, or is less work.
  private func catchUp(_ cache: Cache, to snapshot: Moment?, _ history: TabletHistory) -> Update? {
    var update = Update(cache: cache, kind: kindInUse)
    update.steps = cache.surplus.reversed().map { Update.Step(changes: $0, isUndone: true) }
    update.cache.surplus = []
    guard snapshot == nil else { return cache.moment == snapshot ? update : nil }
    guard let commits = history.commits(after: cache.moment) else { return nil }
    update.steps += commits.map { Update.Step(changes: $0.changes) }
    update.cache.moment = history.applied
    if !commits.isEmpty { update.cache.hasForeignChanges = true }
    let newForkBytes = history.ahead.reduce(own.sizeBytes(before: cache.mark)) { $0 + $1.changes.count }
    let isWorthIt = own.definition != nil || update.steps.reduce(0) { $0 + $1.changes.count } <= newForkBytes
    return isWorthIt ? update : nil
  }

  /// The steps have been applied.
  func finish(_ update: Update) -> Fork {
    var cache = update.cache
    if update.redefines || update.dropsConstraints { cache.fork.schema = PageFile.newStamp() }
    if update.steps.contains(where: \.isUndone) { cache.fork.hasUndoneChanges = true }
    kindInUse = update.kind
    withCurrent { $0 = cache }
    return cache.fork
  }

  /// The open fork, if it has exactly all commits and all own changes.
  func currentOpenFork(_ history: TabletHistory) -> OpenFork? {
    guard openFork?.connection != nil, let newest, newest.moment == history.applied,
      newest.origin.schema == history.schema, newest.mark == own.mark, newest.surplus.isEmpty
    else { return nil }
    return openFork
  }

  /// Chooses the fork for the next write, if it has exactly the own changes and lacks only the commits after the returned moment.
  func useLaggingFork(_ history: TabletHistory) -> (fork: Fork, moment: Moment)? {
    guard own.mark > 0, let newest, newest.moment != history.applied, newest.origin.schema == history.schema,
      newest.mark == own.mark, newest.surplus.isEmpty, own.definitions.isEmpty
    else { return nil }
    kindInUse = .newest
    return (newest.fork, newest.moment)
  }

  /// A write was tried in the open fork. If SQLite has rolled back the earlier ones, the next update applies them again.
  func noteWrite(in open: OpenFork) {
    guard open.connection?.isInTransaction != true else { return open.countWrite() }
    newest?.mark = open.mark
    openFork.take()?.commit()
  }

  // MARK: Changes

  /// A statement has made these changes in the fork of the last update. Unless they are kept, the next one undoes them.
  func ran(_ changes: LargeBytes) { if !changes.isEmpty { withCurrent { $0?.surplus.append(changes) } } }

  /// Makes a statement's changes the transaction's.
  ///
  /// - Parameters:
  ///   - areAsRun: whether the fork has exactly these.
  ///   - seen: covers the commits that the statement has seen.
  func keep(_ written: ForkWrite, label: ChangeLabel?, areAsRun: Bool, seen: Moment) {
    if written.hasLocks { holdsLocks = true }
    guard !written.changes.isEmpty else { return }
    own.append(written.changes, columnCount: written.columnCount, label: label)
    writtenAfter = seen
    footprint.formUnion(written.footprint)
    guard areAsRun else { return }
    withCurrent { [mark = own.mark] in
      $0?.surplus = []
      $0?.mark = mark
    }
  }

  /// - Parameter changes: all own changes, on disk.
  func spilled(_ changes: LargeBytes) { own.spilled(changes) }

  /// Adds to `overtaken`, for the own changes up to the mark.
  func overtake(_ rows: Set<Int>, of snapshot: Moment, upTo mark: Int) {
    let known = overtaken?.snapshot == snapshot ? overtaken!.rows : []
    if !rows.isSubset(of: known) { (past, earlier) = (nil, nil) }
    overtaken = (snapshot, mark, known.union(rows))
  }

  /// A read that does not see the own changes after the mark must see their rows as the snapshot has them.
  func forgetOvertaken(after mark: Int) {
    guard let known = overtaken, known.mark > mark, !known.rows.isEmpty else { return }
    (overtaken, past, earlier) = (nil, nil, nil)
  }

  /// Sets `displaced`.
  func displace(_ rows: Set<Int>, from snapshot: Moment) {
    guard rows != (displaced?.snapshot == snapshot ? displaced?.rows ?? [] : []) else { return }
    (displaced, past, earlier) = ((snapshot, rows), nil, nil)
  }

  /// The rows whose commits are not undone for this snapshot.
  func newerRows(than snapshot: Moment?) -> Set<Int> {
    let own = overtaken?.snapshot == snapshot ? overtaken?.rows ?? [] : []
    guard let displaced, displaced.snapshot == snapshot else { return own }
    return own.union(displaced.rows)
  }

  /// The table is altered when a statement needs it.
  func define(_ definition: TabletRedefinition, columnCount: Int) { own.append(definition, columnCount: columnCount) }

  func setSavepoint(_ innermost: UInt32?) { own.setSavepoint(innermost) }

  func rollback(toSavepoint number: UInt32) { undo(to: own.returnTo(savepoint: number)) }

  /// Drops the own changes after the mark.
  func undo(to mark: Int) {
    func undone(_ cache: Cache?) -> Cache? {
      guard var cache, cache.mark > mark else { return cache }
      guard !own.redefines(after: mark) else { return nil }
      cache.surplus.insert(own[mark..<cache.mark], at: 0)
      cache.mark = mark
      return cache
    }
    if let known = overtaken, known.mark > mark {
      if !known.rows.isEmpty { past = nil }
      overtaken = nil
    }
    (newest, past, earlier) = (undone(newest), undone(past), nil)
    own.truncate(to: mark)
  }

  /// Frees the changes, once the log has a copy. Their definitions are no longer needed either.
  func dropChanges() {
    openFork.take()?.commit()
    let mark = own.redefines(after: 0) ? 0 : own.mark
    func ifComplete(_ cache: Cache?) -> Cache? {
      guard let cache, mark > 0, cache.mark == mark, cache.surplus.isEmpty, !cache.fork.file.isDamaged,
        !cache.hasForeignChanges || cache.fork.file.changedPageCount <= Self.mostShownPages
      else { return nil }
      return cache
    }
    sealed = ifComplete(newest.take()) ?? ifComplete(past)
    announced = PendingChanges(exchange(&own, with: OwnChanges()), footprint)
    (past, earlier) = (nil, nil)
  }

  /// After `dropChanges`: the tablet as it is if the transaction commits next; nil if no fork has that.
  func forkAfterCommit(_ history: TabletHistory) -> Fork? {
    guard let sealed, sealed.moment == history.applied, sealed.fork.schema == history.schema else { return nil }
    return sealed.fork.file.changedPageCount <= Self.mostShownPages ? sealed.fork : nil
  }

  /// After `dropChanges`: a version of the file with the logged changes and no others; nil if no fork has that.
  var forkWithOwnChangesOnly: Fork? { sealed?.hasForeignChanges == false ? sealed?.fork : nil }

  /// Frees that fork, whose pages may take space that the commit needs.
  func dropFork() { sealed = nil }
}

extension TabletHistory {
  /// Covers the commits applied so far, and no later one.
  var applied: Moment { Moment(timestamp: .never, sequence: last.sequence) }
}
