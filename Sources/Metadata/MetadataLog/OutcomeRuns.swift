import Metadata
import MetadataWire

/// The latest runs of records that hold only outcomes of transactions. Makes the `OutcomeSummary` from any position in a run to the
/// run's end.
struct OutcomeRuns: Sendable {
  private struct Run {
    /// The record before its first one.
    let start: UInt64
    let last: OutcomeSummary.Position
    let tree: RecordTree
    let transactions: TransactionTable

    init(after start: UInt64, through image: Image) {
      (self.start, last, tree, transactions) = (start, (image.index, image.hash), image.tree, image.transactions)
    }
  }

  /// A subscriber that is further behind gets records.
  private static let maximumRuns = 64
  /// With more decisions, a subscriber gets records too, so that no message is large.
  private static let maximumDecisions = 4096
  /// Limits on the records that are attached to one summary, and to one summary for each shard.
  private static let attachedBytes = (each: 64 << 10, allShards: 2 << 20)

  private var ended: [Run] = []
  /// The last record that belongs to no run.
  private var start: UInt64

  init(after index: UInt64) { start = index }

  mutating func add(_ record: Record, before image: Image) {
    let belongs = record.events.allSatisfy {
      // An abort also drops its transaction's definitions, which every node has.
      if case .transaction(.decided(let id, _, _)) = $0 {
        image.transactions.definitions[id] == nil
      } else {
        $0.isOutcome
      }
    }
    guard !belongs || image.featureLevel < FeatureLevel.scaling else { return }
    if image.index > start { ended.append(Run(after: start, through: image)) }
    if ended.count > Self.maximumRuns { ended.removeFirst() }
    start = record.index
  }

  /// The next position at which a run starts.
  func nextStart(after position: UInt64) -> UInt64 {
    ended.first { $0.start > position }?.start ?? (start > position ? start : .max)
  }

  func summary(after position: UInt64, for reader: OutcomeSummary.Reader, _ image: Image, _ recent: RecentRecords)
    -> OutcomeSummary?
  {
    guard let run = position >= start ? Run(after: start, through: image) : ended.last(where: { $0.start <= position }),
      position < run.last.index, let previous = recent.element(at: position)
    else { return nil }
    var table = TransactionTable()
    table.coordinators = run.transactions.coordinators
    var attached: ArraySlice<RecentRecords.Element> = []
    if let shard = reader.shard {
      for (id, decision) in run.transactions.open {
        // An abort without participants may concern any shard.
        let isNeeded =
          decision.index > position && (decision.participants.contains(shard) || decision.participants.isEmpty)
        // A past transaction without a decision counts as aborted, so no copy of the metadata may lack such a decision.
        if isNeeded || table.isPast(id) { table.open[id] = decision }
      }
      guard table.open.count <= Self.maximumDecisions else { return nil }
      var room = min(Self.attachedBytes.each, Self.attachedBytes.allShards / max(1, image.shards.count))
      attached = (recent.records(after: position, count: room) ?? []).prefix {
        room -= $0.body.count
        return $0.index <= run.last.index && room >= 0
      }
    }
    var summary = OutcomeSummary(
      after: (position, previous.hash), through: run.last, tree: run.tree, transactions: table)
    if attached.last?.index == run.last.index {
      for record in attached { summary.attachRecord(index: record.index, term: record.term, body: record.body) }
    }
    return summary
  }
}
