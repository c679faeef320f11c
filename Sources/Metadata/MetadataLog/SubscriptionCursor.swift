import Metadata
import MetadataWire

/// A subscriber's position in the log, which determines what it gets next. It holds at most one batch read for the
/// subscriber; the rest stays in the log.
///
/// Invariant: all records up to `position` have been handed out or filtered, each once, in order, or are included in an
/// image or a summary that was handed out.
package struct SubscriptionCursor: Sendable {
  /// The start and the filters of a subscription.
  package struct Request: Sendable {
    /// Records after this index; 0: from the beginning.
    package var afterIndex: UInt64 = 0
    /// Start with the image if the records after `afterIndex` are not all available.
    package var allowsImage = false
    /// Always start with the image.
    package var wantsImage = false
    /// End after the records that this replica has applied when the subscription starts.
    package var endsAtPresent = false
    /// For audits: records no longer in the log come from the archive; if that does not go back far enough, the
    /// subscription starts with the oldest available record.
    package var readsArchive = false
    package var filter = SubscriptionFilter()
    /// Set if summaries may replace records. Not with a filter or `endsAtPresent`.
    package var summaryReader: OutcomeSummary.Reader?
    package init() {}
  }

  /// What the driver of the cursor must do.
  package enum Step: Sendable {
    /// Send these, then ask again. May be empty if all records were filtered.
    case records([RecentRecords.Element])
    /// Send the summary, then ask again.
    case summary(OutcomeSummary)
    /// Send the image, then ask again.
    case image(Image)
    /// Send the index: everything up to it has been delivered.
    case bookmark(UInt64)
    /// Read applied entries from this index on (also from the archive, if the request says so), call `logRead` or
    /// `logCompacted`, then ask again.
    case readLog(from: UInt64)
    /// The subscriber is up to date: ask again after the next change, or when a bookmark is due.
    case wait
    /// The subscriber is ahead of this replica. Ask again after the next change; give up after some seconds.
    case behind
    /// End the stream: its records have been compacted, and an image was not allowed.
    case compacted(firstIndex: UInt64)
    /// End the stream as requested.
    case finished
  }

  /// The maximum number of records per step, whatever the credit.
  package static let batchRecords = 64
  /// The position up to which the subscriber has been served.
  package private(set) var position: UInt64

  private let request: Request
  private var isStarted = false
  private var end: UInt64?
  /// Read from the log but not yet handed out, from `nextPending` on.
  private var pending: [RecentRecords.Element] = []
  private var nextPending = 0
  /// The first record still in the log, if the one after `position` is not.
  private var compactedTo: UInt64?

  package init(_ request: Request) {
    self.request = request
    position = request.afterIndex
  }

  /// - Parameters:
  ///   - credit: how many records the subscriber takes now. 0: only `wait`, `behind`, or an end.
  ///   - isBookmarkDue: nothing has been sent for so long that the subscriber should get its position.
  package mutating func next(_ state: MetadataState, credit: Int, isBookmarkDue: Bool) -> Step {
    if !isStarted, let step = start(state) { return step }
    if let end, position >= end { return .finished }
    if credit == 0, state.mutants.contains(.buffersForSlow),
      (pending.last?.record.index ?? position) < state.image.index
    {
      return .readLog(from: (pending.last?.record.index ?? position) + 1)
    }
    guard credit > 0 else { return .wait }
    if state.mutants.contains(.starvesBehind), state.image.index > position + 100 { return .wait }
    if let compactedTo { return jump(state, compactedTo) }
    if nextPending < pending.count { return handOutPending(min(credit, Self.batchRecords)) }
    if position < state.image.index {
      if let reader = request.summaryReader, let summary = state.summary(after: position, for: reader) {
        position = summary.index
        return .summary(summary)
      }
      if let recent = state.recent.records(after: position, count: min(credit, Self.batchRecords)) {
        let last = request.summaryReader == nil ? .max : state.outcomes.nextStart(after: position)
        return handOut(recent.prefix { $0.index <= last }, state.mutants)
      }
      // Before reading the log, so that it is sent even if the filter excludes the whole log.
      if isBookmarkDue { return bookmark(state.mutants) }
      return .readLog(from: position + 1)
    }
    return isBookmarkDue ? bookmark(state.mutants) : .wait
  }

  /// The number of records read for the subscriber but not handed out: at most one read.
  package var pendingCount: Int { pending.count - nextPending }

  /// Their size.
  package var pendingBytes: Int { pending[nextPending...].reduce(0) { $0 + $1.sizeBytes } }

  /// The entries requested by `readLog`, in order; none if none is applied there yet.
  /// - Parameter image: the current one, by which the filter finds the tables to which objects belong.
  package mutating func logRead(
    _ entries: [(index: UInt64, term: UInt64, body: [UInt8])], _ image: Image
  ) throws(ApplyError) {
    var elements: [RecentRecords.Element] = []
    elements.reserveCapacity(entries.count)
    // Without the read-ahead mutant, nothing is pending when the log is read.
    elements += pending[nextPending...]
    for entry in entries where entry.index > max(position, elements.last?.record.index ?? 0) {
      let record = try MetadataState.decode(index: entry.index, term: entry.term, body: entry.body)
      elements.append(RecentRecords.Element(record: record, body: entry.body, before: image))
    }
    pending = elements
    nextPending = 0
  }

  /// The log starts at this index, after the requested one.
  package mutating func logCompacted(firstIndex: UInt64) { compactedTo = firstIndex }

  /// Drops records read for a subscriber that does not take them; they are read again later.
  package mutating func dropPending() {
    pending = []
    nextPending = 0
  }

  /// The subscriber's position, if it gets the same as all others with its filter there: nothing was read for it alone,
  /// and it has neither a fixed end nor summaries. nil: see `next`.
  package var sharedPosition: UInt64? {
    isStarted && end == nil && request.summaryReader == nil && compactedTo == nil && nextPending == pending.count
      ? position : nil
  }

  /// The subscriber got a run that starts at its `sharedPosition`.
  package mutating func advance(over run: RecordRun) {
    assert(sharedPosition != nil && run.position > position, "the run is not what comes next")
    position = run.position
  }

  private mutating func start(_ state: MetadataState) -> Step? {
    if request.wantsImage {
      isStarted = true
      return image(state)
    }
    guard state.image.index >= position else { return .behind }
    isStarted = true
    if request.endsAtPresent { end = state.image.index }
    return nil
  }

  private mutating func image(_ state: MetadataState) -> Step {
    if request.endsAtPresent, end == nil { end = state.image.index }
    position = state.image.index
    pending = []
    nextPending = 0
    return .image(state.image)
  }

  private mutating func jump(_ state: MetadataState, _ firstIndex: UInt64) -> Step {
    compactedTo = nil
    if request.readsArchive || state.mutants.contains(.skipsCompactedRecords) {
      position = firstIndex - 1
      return .records([])
    }
    return request.allowsImage ? image(state) : .compacted(firstIndex: firstIndex)
  }

  private mutating func handOutPending(_ count: Int) -> Step {
    let slice = pending[nextPending..<min(nextPending + count, pending.count)]
    nextPending = slice.endIndex
    if nextPending == pending.count {
      pending = []
      nextPending = 0
    }
    return handOut(slice, [])
  }

  private mutating func handOut(_ elements: ArraySlice<RecentRecords.Element>, _ mutants: MetadataMutants) -> Step {
    var wanted: [RecentRecords.Element] = []
    wanted.reserveCapacity(elements.count)
    for element in elements {
      if let end, element.index > end {
        position = end
        return .records(wanted)
      }
      if request.filter.passes(element.families, element.subjects) { wanted.append(element) }
      position = element.index
    }
    if mutants.contains(.repeatsBatchEnds), elements.count == Self.batchRecords, let last = elements.last {
      position = last.previousIndex
    }
    return .records(wanted)
  }

  private func bookmark(_ mutants: MetadataMutants) -> Step {
    .bookmark(mutants.contains(.bookmarksAhead) ? position + 1 : position)
  }
}
