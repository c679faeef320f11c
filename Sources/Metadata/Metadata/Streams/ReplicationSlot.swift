import SQLTypes

/// A reader's position in the commits of a database. Shards keep their logs from there on. Since feature level 17.
package struct ReplicationSlot: Sendable, Hashable {
  /// The session that uses a slot.
  package struct Holder: Sendable, Hashable {
    package var session: SessionReference
    package var processID: Int32
    package init(_ session: SessionReference, processID: Int32) {
      (self.session, self.processID) = (session, processID)
    }
  }

  /// Most slots of a cluster.
  package static let maximumCount = 100
  /// The setting of ALTER SYSTEM that limits the log which a shard keeps for a slot.
  package static let limitName = "max_slot_wal_keep_size"
  /// Its default and its highest value.
  package static let limitBytes = 1 << 30

  package var name: String
  package var databaseID: ObjectID
  /// It ends with its holder's session.
  package var isTemporary: Bool
  package var holder: Holder?
  /// nil while it is being created.
  package var position: StreamPosition?
  /// The client has all transactions before this LSN. It is not before the position.
  package var confirmedLSN: UInt64 = 0
  /// Why it cannot be read any more.
  package var invalidation: String?

  package init(name: String, databaseID: ObjectID, isTemporary: Bool, holder: Holder?) {
    (self.name, self.databaseID, self.isTemporary, self.holder) = (name, databaseID, isTemporary, holder)
  }

  /// The command for the end of its holder's session; nil if it has no holder.
  package var release: StreamCommand? {
    guard let session = holder?.session else { return nil }
    return isTemporary || position == nil ? .dropSlot(name, former: session) : .holdSlot(name, nil, former: session)
  }
}

/// Where a change stream can start again.
package struct StreamPosition: Sendable, Hashable {
  /// All later transactions begin after this entry of a shard's log.
  package struct Place: Sendable, Hashable {
    package var index: UInt64
    /// The highest timestamp in the log up to that entry.
    package var floor: Timestamp
    package init(index: UInt64 = 0, floor: Timestamp = .zero) { (self.index, self.floor) = (index, floor) }
  }

  /// Later transactions have at least this LSN.
  package var lsn: UInt64
  /// The client has all transactions up to it.
  package var timestamp: Timestamp
  /// A shard that is missing is newer than the slot, and is read from its beginning.
  package var places: [ShardID: Place]

  package init(lsn: UInt64, timestamp: Timestamp, places: [ShardID: Place]) {
    (self.lsn, self.timestamp, self.places) = (lsn, timestamp, places)
  }
}

extension ReplicationSlot {
  /// How much of its log a shard keeps for a slot.
  package static func limitBytes(in image: Image) -> Int {
    let text = image.properties(of: WellKnown.catalogSchema).settings.first { $0.name == limitName }?.value ?? ""
    let digits = text.prefix { $0.isNumber }
    guard let number = Int(digits), number <= limitBytes else { return limitBytes }
    let shift = ["B": 0, "kB": 10, "GB": 30][String(text.dropFirst(digits.count).drop { $0 == " " })] ?? 20
    return min(number << shift, limitBytes)
  }
}
