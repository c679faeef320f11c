import CommandSupport
import Coordination
import EventLoop
import Metadata
import MetadataDecisions
import MetadataLog

/// The state from which a rebuilt group of meta nodes goes on, and its first record.
struct RebuildPlan {
  /// The lost log may have had records that no storage node has heard of. Their indexes, and the values of sequences that they
  /// reserved, are not used again.
  private static let skippedIndexes: UInt64 = 10_000
  private static let skippedValues: Int64 = 10_000

  private(set) var contents: MetadataBackup.Contents
  /// The records between the backup and `contents`; nil if there is a gap, so that the history cannot be kept.
  private(set) var later: [MetadataBackup.SealedRecord]?
  private(set) var index: UInt64 = 0
  private(set) var events: [Event] = []
  /// What was decided, a line for each transaction.
  private(set) var decided: [(text: String, isCertain: Bool)] = []
  private var leftOutNotices: [String] = []

  /// Takes the newer of the two; nil if there is neither.
  @LoopActor
  init?(backup: MetadataBackup.Contents?, copy: ShardSurvey.Copy?) {
    if let backup, backup.image.index >= copy?.image.index ?? 0 {
      (contents, later) = (backup, [])
      events = copy.map { backup.image.events(takingSecretsOf: $0.image) } ?? []
      return
    }
    guard let copy, let clusterID = copy.image.clusterID else { return nil }
    var image = copy.image
    if let backup, let first = copy.records.firstIndex(where: { $0.record.continues(backup.image) }) {
      later = Array(copy.records[first...])
      // The image must be exactly what its history leads to, and the copy's may stem from summaries.
      image = backup.image
      for sealed in copy.records[first...] { image.apply(sealed.record) }
    }
    let header = MetadataBackup.Header(
      clusterID: clusterID, clusterName: copy.image.clusterName, index: copy.image.index, hash: copy.image.hash,
      term: max(copy.records.last?.record.term ?? 1, backup?.header.term ?? 1),
      historyAfter: later == nil ? nil : backup?.header.historyAfter, timeMicroseconds: Loop.wallClockMicroseconds(),
      principal: "rebuild")
    // Only an admin's backup has the secrets.
    events = image.events(takingSecretsOf: copy.image)
    contents = MetadataBackup.Contents(header: header, image: image)
    (contents.chronicle, contents.lacksPermanentRecords) = (
      backup?.chronicle ?? [], backup?.lacksPermanentRecords ?? false
    )
  }

  /// What does not survive the rebuild, a sentence for each.
  func losses(_ archives: [RunningArchive]) -> [String] {
    let image = contents.image
    let slots = image.streams.sortedSlots.filter { !$0.isTemporary && $0.invalidation == nil }.map {
      "Replication slot \($0.name) is dropped. Set up its subscriber again."
    }
    let imports = image.streams.sortedImports.filter { !$0.phase.hasEnded }.map { "Import \($0.plan.name) ends." }
    let first = contents.header.historyAfter ?? image.index
    var rebuilt = image
    for event in events { rebuilt.apply(event, at: index) }
    let secrets =
      rebuilt.lacksSecrets ? ["Passwords or the signing key are lost, because the backup is not an admin's."] : []
    return leftOutNotices + slots + imports + secrets
      + archives.filter { $0.metadataIndex < first || $0.metadataIndex > image.index }.map {
        "The archive of \($0.name) ends at record \($0.metadataIndex), which the new log does not continue. "
          + "No moment between that and the next backup can be restored."
      }
  }

  /// Call it after `decide`, whose transactions may have created tables.
  mutating func leaveOutMySQLShards() {
    var image = contents.image
    for event in events { image.apply(event, at: index) }
    let leftOut = LeftOutRestoration(image)
    events += leftOut.events
    leftOutNotices = leftOut.notices
  }

  /// - Parameter chosen: the outcomes that the operator knows, by the transactions' ids.
  mutating func decide(_ lost: [LostDecision], chosen: [String: TransactionOutcome], after knownIndex: UInt64) throws {
    index = max(knownIndex, contents.image.index) + Self.skippedIndexes
    if let unknown = chosen.keys.sorted().first(where: { name in !lost.contains { "\($0.id)" == name && !$0.isCertain }
    }) {
      throw CommandFailure(description: "Transaction \(unknown) is not in doubt. --dry-run lists those that are.")
    }
    var image = contents.image
    func record(_ command: Command) -> Rejection? {
      switch MetadataDecisions.decide(AppendRequest(principal: "rebuild", commands: [command]), image) {
      case .failure(let rejection): return rejection
      case .success(let new):
        for event in new { image.apply(event, at: index) }
        events += new
        return nil
      }
    }
    for transaction in lost {
      let (id, shards) = (transaction.id, transaction.prepared.sorted())
      var outcome = chosen["\(id)"] ?? transaction.outcome
      var reason = chosen["\(id)"] == nil ? transaction.reason : "the operator says so"
      if let refusal = record(.transaction(.decide(id, outcome, participants: shards))) {
        guard transaction.finished == nil, record(.transaction(.decide(id, .abort, participants: shards))) == nil else {
          throw CommandFailure(description: "Transaction \(id) cannot be decided: \(refusal.message)")
        }
        (outcome, reason) = (.abort, refusal.message)
      }
      decided.append(("\(id) \(outcome == .commit ? "commits" : "is rolled back"): \(reason)", transaction.isCertain))
    }
    for sequence in image.sequences.values.sorted(by: { $0.id < $1.id })
    where sequence.hasRoom(for: 100 * Self.skippedValues) {
      _ = record(.reserveSequence(sequence.id, count: Self.skippedValues))
    }
    for doubt in decided where !doubt.isCertain {
      _ = record(.recordNote(topic: "rebuild", content: Array(doubt.text.utf8)))
    }
  }
}

extension SequenceDefinition {
  /// A short sequence is not advanced: that would use it up.
  fileprivate func hasRoom(for count: Int64) -> Bool {
    (Double(maximum) - Double(minimum)) / abs(Double(increment)) > Double(count)
  }
}
