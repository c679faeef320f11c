import Metadata
import MetadataWire

/// Checks a history record by record: each must continue the one before it, and kept states must equal the result of
/// the records before them.
package struct HistoryVerifier: Sendable {
  /// Why a record is rejected.
  package enum Problem: Error, Sendable, Equatable, CustomStringConvertible {
    case undecodable(index: UInt64, String)
    case brokenChain(index: UInt64, previous: UInt64, known: UInt64)

    package var description: String {
      switch self {
      case .undecodable(_, let what): "it is not a record: \(what)"
      case .brokenChain(_, let previous, let known):
        previous == known
          ? "it does not continue record \(known): the hash that it names is another"
          : "it continues record \(previous), but the one before it is \(known)"
      }
    }
  }

  /// The computed state; nil without an initial state, and after a gap.
  package private(set) var image: Image?
  /// The last record; nil before the first.
  package private(set) var last: (index: UInt64, hash: RecordHash)?
  /// The number of records checked.
  package private(set) var count: UInt64 = 0
  /// The next record need not continue the last one: there is a gap.
  private var isGap = true
  /// Indexes of the tree's records, from its first on; empty if not all are known.
  package private(set) var treeIndexes: [UInt64] = []
  /// The permanent records checked, also those before a gap.
  package var permanent: [(index: UInt64, hash: RecordHash)] = []
  /// The first 1000 records in which an older version has left a password.
  package private(set) var recordsWithPasswords: [UInt64] = []

  /// - Parameter image: the state before the first record; nil if not known.
  package init(after image: Image? = nil) {
    self.image = image
  }

  /// Adds the next record as it was logged.
  package mutating func add(index: UInt64, term: UInt64, body: [UInt8]) throws(Problem) {
    let record: Record
    do throws(WireError) { record = try Record(body: body, index: index, term: term) } catch {
      gap()
      throw .undecodable(index: index, error.description)
    }
    let known = last
    last = (index, record.hash)
    count += 1
    if !record.isRoutine { permanent.append((index, record.hash)) }
    if record.holdsPassword, recordsWithPasswords.count < 1000 { recordsWithPasswords.append(index) }
    if let known, !isGap, known.index != record.previousIndex || known.hash != record.previousHash {
      image = nil
      throw .brokenChain(index: index, previous: record.previousIndex, known: known.index)
    }
    isGap = false
    guard image != nil else { return }
    let isNext = image.map(record.continues) ?? false
    guard isNext else {
      let before = image?.index ?? 0
      image = nil
      throw .brokenChain(index: index, previous: record.previousIndex, known: before)
    }
    image?.apply(record)
    if image?.tree.count == UInt64(treeIndexes.count) + 1 { treeIndexes.append(index) }
  }

  /// Records are missing here.
  package mutating func gap() {
    isGap = true
    image = nil
  }

  /// Compares a kept state: returns what is wrong with it, or nil if it is correct or becomes the new starting point.
  package mutating func compare(_ kept: Image) -> String? {
    if let image, image.index == kept.index {
      return image == kept
        ? nil : ImageDifference.text(kept, image).map { "it is not the result of the records: \($0)" }
    }
    if let last, last.index == kept.index, last.hash != kept.hash {
      return "its hash differs from that of record \(kept.index)"
    }
    if image == nil, last == nil || last?.index == kept.index { image = kept }
    return nil
  }
}

/// The differences between two images, as text.
package enum ImageDifference {
  /// Ignores what routine records change.
  package static func textOfDefinitions(_ one: Image, _ other: Image) -> String? {
    var one = one
    (one.tree, one.permanent, one.requests, one.transactions) = (
      other.tree, other.permanent, other.requests, other.transactions
    )
    (one.index, one.hash, one.nextObjectID, one.nextTabletID) = (
      other.index, other.hash, other.nextObjectID, other.nextTabletID
    )
    for (id, sequence) in other.sequences {
      one.sequences[id]?.lastReserved = sequence.lastReserved
      one.versions[id] = other.versions[id]
    }
    for slot in other.streams.slots.values {
      guard let position = slot.position else { continue }
      one.apply(.stream(.slotAdvanced(slot.name, position, confirmedLSN: slot.confirmedLSN)), at: one.index)
    }
    for (name, state) in other.streams.imports {
      one.apply(.stream(.importProgressed(name, state.progress)), at: one.index)
    }
    func withoutProgress(_ table: MigrationTable) -> [Migration] {
      (Array(table.open.values) + table.ended.values).sorted { $0.plan.id < $1.plan.id }.map {
        var migration = $0
        (migration.progress, migration.wayBack, migration.changedIndex) = (nil, nil, 0)
        return migration
      }
    }
    if withoutProgress(one.migrations) == withoutProgress(other.migrations) { one.migrations = other.migrations }
    return text(one, other)
  }

  /// nil if they are equal.
  package static func text(_ one: Image, _ other: Image) -> String? {
    guard one != other else { return nil }
    var parts: [String] = []
    func compare(_ name: String, _ isEqual: Bool) { if !isEqual { parts.append(name) } }
    compare("index \(one.index) and \(other.index)", one.index == other.index)
    compare("hash", one.hash == other.hash)
    compare("tree of records", one.tree == other.tree && one.permanent == other.permanent)
    compare("cluster", one.clusterID == other.clusterID && one.clusterName == other.clusterName)
    compare("feature level", one.featureLevel == other.featureLevel)
    compare("settings", one.settings == other.settings)
    compare("nodes", one.nodes == other.nodes && one.removedNodes == other.removedNodes)
    compare("shards", one.shards == other.shards)
    compare("databases", one.databases == other.databases)
    compare("schemas", one.schemas == other.schemas)
    compare("tables", one.tables == other.tables)
    compare("indexes", one.indexes == other.indexes)
    compare("sequences", one.sequences == other.sequences)
    compare("views", one.views == other.views)
    compare("functions", one.functions == other.functions)
    compare("types", one.types == other.types)
    compare("extensions", one.extensions == other.extensions)
    compare("materialized views", one.materializedViews == other.materializedViews)
    compare("roles", one.roles == other.roles)
    compare("attachments", one.attachments == other.attachments)
    compare("comments", one.comments == other.comments)
    compare("privileges", one.grants == other.grants && one.memberships == other.memberships)
    compare("tablets", one.tablets == other.tablets)
    compare("versions", one.versions == other.versions)
    compare("notes", one.notes == other.notes)
    compare("transactions", one.transactions == other.transactions)
    compare("migrations", one.migrations == other.migrations)
    compare("schema changes", one.schemaChanges == other.schemaChanges)
    compare("manager", one.manager == other.manager)
    compare("requests", one.requests == other.requests)
    return parts.isEmpty ? "they differ" : "they differ in: " + parts.joined(separator: ", ")
  }
}
