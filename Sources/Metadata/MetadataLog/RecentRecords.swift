import Metadata
import MetadataWire
import ProtocolMetadata

/// The latest records, for subscribers that keep up. Those further behind read the log.
package struct RecentRecords: Sendable {
  /// A record as logged: its index, its bytes, and what filters check first. Its events are not kept: most readers want
  /// the bytes, and so many small objects would need more memory than all the rest.
  package struct Element: Sendable {
    package let index: UInt64
    package let term: UInt64
    package let previousIndex: UInt64
    package let hash: RecordHash
    package let body: [UInt8]
    /// Such a record has nothing to hide from any reader.
    private let isOnlyOutcomes: Bool
    let families: EventFamilies
    let subjects: [EventSubject]

    /// - Parameter image: the image before the record, or a later one if that is not available.
    package init(record: Record, body: [UInt8], before image: Image) {
      index = record.index
      term = record.term
      previousIndex = record.previousIndex
      (hash, isOnlyOutcomes) = (record.hash, record.isOnlyOutcomes)
      self.body = body
      families = EventFamilies(of: record.events)
      subjects = EventSubject.of(record.events, image)
    }

    /// The approximate size in memory.
    var sizeBytes: Int { body.count + subjects.count * MemoryLayout<EventSubject>.stride }

    /// The record as a subscriber gets it.
    package func disclosed(_ disclosure: Disclosure) throws(WireError) -> Kunlog_Metadata_V1_SealedRecord {
      var record = Kunlog_Metadata_V1_SealedRecord(index: index, term: term, hash: hash, body: body)
      if disclosure == .secrets, record.body.count < body.count { record.body = .init(body) }
      return isOnlyOutcomes ? record : try record.disclosed(disclosure)
    }

    /// The record, decoded again each time.
    package var record: Record {
      guard let content = try? RecordBody(decoding: body) else {
        preconditionFailure("record \(index) was decoded before, and its bytes have not changed since")
      }
      return Record(content, index: index, term: term, hash: hash)
    }
  }

  /// The limit on the size of kept records; the newest record is always kept.
  private let limitBytes: Int
  private var elements: [Element] = []
  private var sizeBytes = 0

  package init(limitBytes: Int) { self.limitBytes = limitBytes }

  mutating func append(_ element: Element) {
    elements.append(element)
    sizeBytes += element.sizeBytes
    guard sizeBytes > limitBytes else { return }
    // Removes some more than necessary: old ones are no longer in the processor's cache, so one by one would be slow.
    var dropped = 0
    while sizeBytes > limitBytes - limitBytes / 8, dropped < elements.count - 1 {
      sizeBytes -= elements[dropped].sizeBytes
      dropped += 1
    }
    elements.removeFirst(dropped)
  }

  mutating func removeAll() {
    elements = []
    sizeBytes = 0
  }

  /// Up to `count` records after an index; nil if some of them are no longer kept.
  package func records(after index: UInt64, count: Int) -> ArraySlice<Element>? {
    guard let first = elements.first, first.previousIndex <= index else { return nil }
    var (low, high) = (0, elements.count)
    while low < high {
      let middle = (low + high) / 2
      if elements[middle].index <= index { low = middle + 1 } else { high = middle }
    }
    return elements[low..<min(low + count, elements.count)]
  }

  /// The records after an index that pass a filter; nil if some are no longer kept.
  package func run(after index: UInt64, _ filter: SubscriptionFilter, count: Int) -> RecordRun? {
    guard let found = records(after: index, count: count), let last = found.last else { return nil }
    let wanted = filter.isEmpty ? Array(found) : found.filter { filter.passes($0.families, $0.subjects) }
    return RecordRun(elements: wanted, position: last.index)
  }

  package func element(at index: UInt64) -> Element? {
    guard index > 0, let found = records(after: index - 1, count: 1)?.first, found.index == index else { return nil }
    return found
  }
}

/// Consecutive records after filtering: what every subscriber with that filter at that position gets next.
package struct RecordRun: Sendable {
  package let elements: [RecentRecords.Element]
  /// The last record checked.
  package let position: UInt64
}
