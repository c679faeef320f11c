/// The latest consecutive records that have one principal, no cause, and one event that repeats the previous one.
/// The history's index needs only their indexes and times, so it need not read and decode them again.
package struct RepeatedRecords: Sendable {
  /// Consecutive records.
  package struct Span: Sendable, Equatable {
    package var indexes: ClosedRange<UInt64>
    /// In microseconds.
    package var times: ClosedRange<Int64>
    package var count: Int

    package init(index: UInt64, time: Int64) { (indexes, times, count) = (index...index, time...time, 1) }

    /// Adds the records that follow.
    package mutating func extend(by next: Span) {
      indexes = indexes.lowerBound...next.indexes.upperBound
      times = min(times.lowerBound, next.times.lowerBound)...max(times.upperBound, next.times.upperBound)
      count += next.count
    }
  }

  /// At this number, the older half is dropped.
  private static let maximumCount = 130_000

  package private(set) var principal = ""
  /// The event of the first record; nil if there are no records.
  package private(set) var event: Event?
  private var records: [(index: UInt64, time: Int64)] = []

  package init() {}

  /// Adds the next record. If it is different, the earlier ones are dropped.
  package mutating func add(_ record: Record) {
    let next = record.soleEvent
    if let event, next?.repeats(event) == true, record.principal == principal,
      record.previousIndex == records.last?.index
    {
      if records.count == Self.maximumCount { records.removeFirst(Self.maximumCount / 2) }
    } else {
      (principal, event) = (record.principal, next)
      records.removeAll(keepingCapacity: records.count < 1024)
    }
    if next != nil { records.append((record.index, record.timeMicroseconds)) }
  }

  /// Up to `limit` records after one of these; nil if none follows, or if that record is not among them.
  package func span(after index: UInt64, limit: Int) -> Span? {
    var (low, high) = (0, records.count)
    while low < high {
      let middle = (low + high) / 2
      if records[middle].index <= index { low = middle + 1 } else { high = middle }
    }
    guard low > 0, low < records.count else { return nil }
    var span = Span(index: records[low].index, time: records[low].time)
    for (index, time) in records[low...].prefix(limit).dropFirst() { span.extend(by: Span(index: index, time: time)) }
    return span
  }
}

extension Record {
  /// Its event, if it has exactly one, and no cause.
  package var soleEvent: Event? { events.count == 1 && cause == nil ? events[0] : nil }
}

extension Event {
  /// Whether both are notes or outcomes, with the same kind and subjects.
  package func repeats(_ other: Event) -> Bool {
    switch (self, other) {
    case (.noteRecorded(let topic, _), .noteRecorded(let same, _)): topic == same
    case (.transaction(.decided(let id, _, let shards)), .transaction(.decided(let otherID, _, let same))):
      id.coordinator == otherID.coordinator && shards == same
    case (.transaction(.resolved(let id)), .transaction(.resolved(let otherID))): id.coordinator == otherID.coordinator
    default: false
    }
  }
}
