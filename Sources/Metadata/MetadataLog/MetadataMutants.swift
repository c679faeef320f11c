/// Deliberate bugs that the simulator can enable in this module, to prove that it finds them (docs/testing/simulator.md).
package struct MetadataMutants: OptionSet, Sendable {
  package let rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }

  /// A retried request is carried out twice (jetcd 0.8.2): request ids of applied records are not kept.
  package static let forgetsRequests = MetadataMutants(rawValue: 1 << 0)
  /// A deposed leader continues to decide based on what it had in flight.
  package static let keepsSpeculation = MetadataMutants(rawValue: 1 << 1)
  /// A refusal is sent before the state it is based on is committed.
  package static let refusesBeforeFinal = MetadataMutants(rawValue: 1 << 2)
  /// A subscriber whose position has been compacted continues after the gap without the image (etcd #18089, #19179).
  package static let skipsCompactedRecords = MetadataMutants(rawValue: 1 << 3)
  /// A bookmark is one record ahead of the delivery, so a subscriber that resumes there loses it (EventStore #4970).
  package static let bookmarksAhead = MetadataMutants(rawValue: 1 << 4)
  /// A subscriber gets the last record of a batch again.
  package static let repeatsBatchEnds = MetadataMutants(rawValue: 1 << 5)
  /// A subscriber that is far behind is served only if nobody else needs anything, which is never (etcd #17529).
  package static let starvesBehind = MetadataMutants(rawValue: 1 << 6)
  /// Records that a subscriber does not take are read and buffered for it anyway (etcd #16839).
  package static let buffersForSlow = MetadataMutants(rawValue: 1 << 7)
  /// An older program skips events that it does not know, and continues.
  package static let skipsUnknownEvents = MetadataMutants(rawValue: 1 << 8)
}
