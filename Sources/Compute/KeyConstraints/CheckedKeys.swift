import Metadata
import SQLPlanner
import SQLTypes

/// Keys, each once, in the order in which they came.
package struct KeySet {
  package private(set) var keys: [[StoredValue]] = []
  private var seen: Set<[StoredValue]> = []

  package init() {}

  package mutating func insert(_ key: [StoredValue]) { if seen.insert(key).inserted { keys.append(key) } }
}

/// What a statement's rows mean for foreign keys and `UniqueKey`s, without repetitions.
package struct CheckedKeys {
  /// A key that was deleted, or changed to `new`.
  struct Change: Hashable {
    var old: [StoredValue]
    var new: [StoredValue]?
    /// The number of its row in the statement.
    var row: Int
  }

  package let checks: ReferenceChecks
  /// Keys that must exist, by the place of their check in `checks.referencing`.
  private(set) var needed: [KeySet]
  /// The columns of values that only one row may have, by the place of their check in `checks.distinct`.
  private(set) var distinct: [KeySet]
  /// By the place of their check in `checks.referenced`.
  private(set) var changes: [[Change]]
  /// The place of a check with MATCH FULL that found a row with some nulls.
  private(set) var halfNull: Int?
  /// The place of a check in `checks.postponed` that a row has violated.
  private(set) var violatedPostponed: Int?
  /// By foreign key: the references that their rows did not have before. Only for `NewReferences`.
  package private(set) var newReferences: [ObjectID: KeySet] = [:]
  package private(set) var rowCount = 0

  package init(_ checks: ReferenceChecks) {
    self.checks = checks
    needed = checks.referencing.map { _ in KeySet() }
    distinct = checks.distinct.map { _ in KeySet() }
    changes = checks.referenced.map { _ in [] }
  }

  /// For the whole rows of a plan that `givesReferences`.
  package init(_ checks: ReferenceChecks, inserted rows: [[StoredValue]]) {
    self.init(checks)
    for row in rows { add(checks.written.map { row[$0] }[...]) }
  }

  /// Adds the values that a tablet returned for one row.
  ///
  /// - Parameter kept: the foreign keys whose references need no check.
  package mutating func add(_ values: ArraySlice<StoredValue>, kept: [ObjectID] = []) {
    let first = values.startIndex
    rowCount += 1
    for (place, check) in checks.referencing.enumerated() where !kept.contains(check.reference.key.id) {
      let key = check.values.map { values[first + $0] }
      guard key.contains(.null) else {
        needed[place].insert(key)
        continue
      }
      if check.reference.key.options.isMatchFull, key.contains(where: { !$0.isNull }) { halfNull = place }
    }
    if let place = checks.postponed.firstIndex(where: { $0.isViolated(by: values) }) { violatedPostponed = place }
    for (place, check) in checks.distinct.enumerated() {
      let inputs = check.values.map { values[first + $0] }
      if check.key.parts != nil || check.key.nullsAreEqual || !inputs.contains(.null) { distinct[place].insert(inputs) }
    }
    for (place, check) in checks.referenced.enumerated() where check.isReferenced(values, isOld: true) {
      // A row that leaves the referenced partition is deleted from it.
      let new = check.new != nil && check.isReferenced(values, isOld: false) ? check.new : nil
      let change = Change(
        old: check.old.map { values[first + $0] }, new: new?.map { values[first + $0] }, row: rowCount)
      if !change.old.contains(.null), change.old != change.new { changes[place].append(change) }
    }
  }

  /// Adds the keys of further inserted rows.
  package mutating func add(inserted other: CheckedKeys) {
    (rowCount, halfNull) = (rowCount + other.rowCount, other.halfNull ?? halfNull)
    violatedPostponed = other.violatedPostponed ?? violatedPostponed
    for place in needed.indices { for key in other.needed[place].keys { needed[place].insert(key) } }
    for place in distinct.indices { for key in other.distinct[place].keys { distinct[place].insert(key) } }
  }

  mutating func takeDistinct(at place: Int) -> [[StoredValue]] { exchange(&distinct[place], with: KeySet()).keys }

  /// - Parameter old: nil for an inserted row.
  package mutating func addNewReferences(of row: [StoredValue], old: [StoredValue]?) {
    for key in checks.referencing.map(\.reference.key) {
      guard key.columns.contains(where: { row[$0 - 1] != old?[$0 - 1] }) else { continue }
      newReferences[key.id, default: KeySet()].insert(key.columns.map { row[$0 - 1] })
    }
  }

  /// The keys that were deleted or changed, for a place in `checks.referenced`.
  package func formerKeys(at place: Int) -> [[StoredValue]] { changes[place].map(\.old) }

  /// Throws 0A000 if a row has left a `closedPartition`.
  func refuseMoves() throws(SQLError) {
    for (check, changes) in zip(checks.referenced, changes) {
      guard let name = check.closedPartition, changes.contains(where: { $0.new == nil }) else { continue }
      throw SQLError(
        .featureNotSupported, "cannot move a row out of partitioned table \"\(name)\", which a foreign key references",
        hint: "Let the foreign key reference the topmost partitioned table.")
    }
  }

  /// Whether a referenced key was deleted or changed.
  package var hasChanges: Bool { changes.contains { !$0.isEmpty } }

  /// The most written keys that one check has.
  package var largestCount: Int { (needed + distinct).map(\.keys.count).max() ?? 0 }

  /// Whether a referenced key got a new value.
  package var hasUpdates: Bool { changes.joined().contains { $0.new != nil } }

  /// The deleted and changed keys, separately for each row that has any.
  package var changesByRow: some Sequence<CheckedKeys> { batches(ofRows: 1) }

  /// The deleted and changed keys, for this many rows at a time.
  package func batches(ofRows size: Int) -> some Sequence<CheckedKeys> {
    let all = changes.indices.flatMap { place in changes[place].map { (place: place, change: $0) } }
    let batches = Dictionary(grouping: all) { ($0.change.row - 1) / size }
    return batches.sorted { $0.key < $1.key }.lazy.map { [checks] _, own in
      var batch = CheckedKeys(checks)
      for (place, change) in own { batch.changes[place].append(change) }
      return batch
    }
  }

  /// Only the deleted keys, or only the changed ones.
  package func onlyChanges(deleted: Bool) -> CheckedKeys {
    var part = CheckedKeys(checks)
    part.changes = changes.map { $0.filter { ($0.new == nil) == deleted } }
    return part
  }

  /// Only these of the keys that must exist.
  func needing(_ keys: [[[StoredValue]]]) -> CheckedKeys {
    var rest = CheckedKeys(checks)
    (rest.halfNull, rest.violatedPostponed) = (halfNull, violatedPostponed)
    for (place, all) in keys.enumerated() { for key in all { rest.needed[place].insert(key) } }
    return rest
  }
}
