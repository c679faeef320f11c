import Metadata

/// Every event that concerned an object, for each object that had the name: what `kunlog log blame` shows.
package struct ObjectHistory: Sendable {
  /// A record that concerns the object.
  package struct Entry: Sendable, Equatable {
    /// With only the events that concern it, and the statements.
    package var record: Record
    /// Of those events.
    package var texts: [String]
    /// Notes about the record.
    package var notes: [FoundRecord] = []
    /// The record that caused this one, if available.
    package var cause: FoundRecord?
  }

  /// One object that had the name.
  package struct Life: Sendable, Equatable {
    package var identity: ObjectIdentity
    /// The record that created it; nil if that is before the history.
    package var createdAt: UInt64?
    /// The record that dropped it; nil while it exists.
    package var droppedAt: UInt64?
    package var entries: [Entry]
  }

  package let head: HistoryHead
  package let found: [FoundRecord]
  /// The records of `relatedIndexes`, as far as they are kept.
  package var related: [UInt64: FoundRecord] = [:]

  /// - Parameter found: the answer to `query(for:)`.
  package init(_ head: HistoryHead, _ found: [FoundRecord]) { (self.head, self.found) = (head, found) }

  /// Searches records that start with the first one, or after the image.
  package init(of reference: ObjectReference, in records: [Record], after image: Image = Image()) {
    var index = HistoryIndex(image)
    for record in records { index.add(record) }
    let query = Self.query(for: reference)
    let (head, candidates) = index.plan(query, present: image)
    self.init(head, records.filter { candidates.contains($0.index) }.compactMap { index.find(query, head, in: $0) })
    let wanted = Set(relatedIndexes)
    for record in records where wanted.contains(record.index) {
      related[record.index] = index.find(Self.query(for: nil), HistoryHead(), in: record)
    }
  }

  /// - Parameter reference: nil for related records.
  package static func query(for reference: ObjectReference?) -> HistoryQuery {
    var query = HistoryQuery()
    (query.object, query.withTexts) = (reference, true)
    return query
  }

  /// The causes of its records, and the notes about them.
  package var relatedIndexes: [UInt64] { Set(found.flatMap(\.notes) + found.compactMap(\.record.cause)).sorted() }

  /// Those with at least one entry, the earliest first.
  package var lives: [Life] {
    head.lives.enumerated().map { place, life in
      Life(
        identity: life.identity, createdAt: life.createdAt, droppedAt: life.droppedAt,
        entries: found.compactMap { entry($0, place) })
    }.filter { !$0.entries.isEmpty }.sorted { $0.entries[0].record.index < $1.entries[0].record.index }
  }

  private func entry(_ found: FoundRecord, _ life: Int) -> Entry? {
    let own = found.events.filter { $0.lives.contains(life) }
    guard !own.isEmpty else { return nil }
    var record = found.record
    record.events = own.map { found.record.events[$0.ordinal] } + found.record.events.filter { $0.statement != nil }
    return Entry(
      record: record, texts: own.map(\.text), notes: found.notes.compactMap { related[$0] },
      cause: record.cause.flatMap { related[$0] })
  }
}
