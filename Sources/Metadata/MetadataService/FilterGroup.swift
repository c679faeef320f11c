import EventLoop
import Metadata
import MetadataLog

/// Subscriptions with the same filter: it runs once for all at the same position, and its result is serialized once.
@LoopActor
final class FilterGroup {
  /// The next records at a position, and their messages; nil if the filter excludes them all.
  struct Step {
    let run: RecordRun
    let messages: SealedRecords.Message?
  }

  let filter: SubscriptionFilter
  let sealed: SealedRecords
  /// The number of subscriptions.
  var members = 0
  /// By the position at which they start, for the records up to `index`.
  private var steps: [UInt64: Step] = [:]
  private var index: UInt64 = 0

  init(_ filter: SubscriptionFilter, _ sealed: SealedRecords) {
    self.filter = filter
    self.sealed = sealed
  }

  /// The step from a position before the last record; nil if the log must be read.
  func step(after position: UInt64, _ state: MetadataState) throws -> Step? {
    if index != state.image.index {
      steps.removeAll(keepingCapacity: true)
      index = state.image.index
    }
    if let known = steps[position] { return known }
    guard let run = state.recent.run(after: position, filter, count: SubscriptionCursor.batchRecords) else {
      return nil
    }
    let step = Step(run: run, messages: run.elements.isEmpty ? nil : try sealed.messages(run.elements))
    steps[position] = step
    return step
  }

  /// Drops the steps, which nobody needs for now.
  func rest() { steps.removeAll() }
}
