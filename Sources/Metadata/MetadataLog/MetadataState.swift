import Metadata
import MetadataWire

/// The replicated state of the meta nodes, as a value: the image, the latest records, and at the leader the decisions
/// on appends. No loop, clock or file: a meta node and the simulator run the same code.
///
/// Invariants: the image is the result of all records up to its index, and has the hash of the last one; index, state
/// and request table change together. The speculative image continues the image; it exists only while this replica
/// leads, and records are then committed in the order proposed.
package struct MetadataState: Sendable {
  /// The result of all committed records applied here.
  package private(set) var image = Image()
  /// The latest of these records.
  package private(set) var recent: RecentRecords
  /// For the index of the history.
  package private(set) var repeated = RepeatedRecords()
  /// The inner nodes of the record tree that the last record has completed, the lowest first.
  package private(set) var treeNodes: [RecordHash] = []
  private(set) var outcomes = OutcomeRuns(after: 0)
  private var names = NameHistory(after: 0)
  /// Set only while this replica leads.
  var leadership: Leadership?
  package let mutants: MetadataMutants
  /// The feature level that this program supports.
  package let understands: UInt32
  /// Random bytes that only this process knows, from which the salts of seals are derived.
  package var saltSeed: [UInt8] = []
  /// The last record that holds more than outcomes of transactions. Shards hear of those from their coordinators, so
  /// subscribers need them less urgently.
  package private(set) var urgentIndex: UInt64 = 0
  /// Only for the mutant `keepsSpeculation`.
  private var stale: Image?

  /// - Parameters:
  ///   - recentBytes: how many bytes of records are kept for subscribers that keep up.
  ///   - mutants: deliberate bugs for the simulator to find; none in production.
  ///   - understands: the program's feature level; the simulator mixes older and newer ones.
  package init(recentBytes: Int, mutants: MetadataMutants = [], understands: UInt32 = FeatureLevel.current) {
    self.understands = understands
    recent = RecentRecords(limitBytes: recentBytes)
    self.mutants = mutants
  }

  /// Applies a committed entry. The leader does not decode its own proposals again; the other replicas show that the
  /// result is the same.
  ///
  /// An error ends the replica: a state that lacks an entry must not be used.
  package mutating func apply(index: UInt64, term: UInt64, body: [UInt8]) throws(ApplyError) {
    if leadership != nil {
      guard let known = leadership?.takeFirst(index: index, term: term) else { throw .notProposed(index: index) }
      assert(known.body == body, "entry \(index) is not what this leader proposed")
      try fold(known.record, body)
      leadership?.settle(image)
    } else {
      try fold(try MetadataState.decode(index: index, term: term, body: body), body)
    }
  }

  /// The same for an already decoded entry.
  package mutating func apply(_ record: Record, body: [UInt8]) throws(ApplyError) {
    guard leadership == nil else { return try apply(index: record.index, term: record.term, body: body) }
    try fold(record, body)
  }

  /// Decodes a committed entry. Depends only on the bytes: can run in advance, on any thread.
  package static func decode(index: UInt64, term: UInt64, body: [UInt8]) throws(ApplyError) -> Record {
    do throws(WireError) { return try Record(body: body, index: index, term: term) } catch {
      throw .entry(index: index, error)
    }
  }

  private mutating func fold(_ record: Record, _ body: [UInt8]) throws(ApplyError) {
    guard record.continues(image) else {
      throw .brokenChain(index: record.index, previous: record.previousIndex, known: image.index)
    }
    let isOlder = understands < FeatureLevel.newest
    let isSkipping = isOlder && mutants.contains(.skipsUnknownEvents)
    if isOlder, !isSkipping, record.events.contains(where: { $0.featureLevel > understands }) {
      throw .entry(index: record.index, .unknownEvent)
    }
    let element = RecentRecords.Element(record: record, body: body, before: image)
    outcomes.add(record, before: image)
    names.add(record, before: image)
    treeNodes.removeAll(keepingCapacity: true)
    image.apply(isSkipping ? withoutUnknownEvents(record) : record) { treeNodes.append($0) }
    if mutants.contains(.forgetsRequests) { image.requests = RequestTable() }
    recent.append(element)
    repeated.add(record)
    if !record.isOnlyOutcomes { urgentIndex = record.index }
    guard image.featureLevel <= understands || isSkipping else { throw .featureLevel(image.featureLevel) }
  }

  /// What replaces the records after a position; nil if the next record must be sent as it is.
  package func summary(after position: UInt64, for reader: OutcomeSummary.Reader) -> OutcomeSummary? {
    outcomes.summary(after: position, for: reader, image, recent)
  }

  /// Only for the mutant `skipsUnknownEvents`.
  private func withoutUnknownEvents(_ record: Record) -> Record {
    var known = record
    known.events.removeAll { $0.featureLevel > understands }
    return known
  }

  /// Replaces the state with a snapshot's. Refuses a newer feature level: this program may have skipped unknown parts.
  package mutating func restore(_ image: Image) throws(ApplyError) {
    guard image.featureLevel <= understands || mutants.contains(.skipsUnknownEvents) else {
      throw .featureLevel(image.featureLevel)
    }
    self.image = image
    names = NameHistory(after: image.index)
    outcomes = OutcomeRuns(after: image.index)
    leadership = nil
    recent.removeAll()
  }

  /// Called at each change of this replica's leadership. With `isLeader`, all earlier terms' entries must be applied.
  package mutating func leadershipChanged(isLeader: Bool, term: UInt64) {
    if mutants.contains(.keepsSpeculation), let leadership { stale = leadership.speculation }
    leadership =
      isLeader ? Leadership(term: term, stale ?? image, names, understands: understands, saltSeed: saltSeed) : nil
  }
}

/// Why an entry cannot be applied.
package enum ApplyError: Error, Sendable, Equatable, CustomStringConvertible {
  /// Its bytes are not a record that this program knows.
  case entry(index: UInt64, WireError)
  /// It does not continue the record before it.
  case brokenChain(index: UInt64, previous: UInt64, known: UInt64)
  /// It was committed in this leader's term, but not proposed by it: a bug in consensus.
  case notProposed(index: UInt64)
  /// The cluster is newer than this program.
  case featureLevel(UInt32)

  package var description: String {
    switch self {
    case .entry(let index, let error): "entry \(index) of the metadata log: \(error)"
    case .brokenChain(let index, let previous, let known):
      "entry \(index) of the metadata log continues record \(previous) with a hash other than that of record \(known)"
    case .notProposed(let index):
      "entry \(index) of the metadata log was committed in this leader's term, but not proposed by it"
    case .featureLevel(let level):
      FeatureLevel.outdatedText(level)
    }
  }
}
