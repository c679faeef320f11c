import EventLoop
import KeyConstraints
import Metadata
import RowStreams
import SQLAnalysis
import SQLTypes
import WriteRequests

/// MySQL's DELETE from a table to which its own cascades lead back. InnoDB cascades after each row, so the statement never meets
/// the rows that this removes: they do not count, are not returned, and fire no triggers.
@LoopActor
struct CascadingDelete {
  private typealias Changes = ArraySlice<RowwiseWrite.Change>

  /// Each row with children takes several requests. If only the count could tell, more rows than this are deleted together.
  private static let maximumSeparateRows = 1000
  /// Each test of WHERE repeats the search. This limits the rows that all repeats may find.
  private static let maximumRetestedRows = 2_000_000

  private let write: RowwiseWrite
  private let search: RowwisePlan.Search
  private let found: RowStore
  private var retests: Bool { !search.retestedColumns.isEmpty }

  /// nil if the rows can be deleted together.
  init?(_ write: RowwiseWrite, _ search: RowwisePlan.Search, _ found: RowStore) {
    guard search.cascadesToItself || Self.triggersSeeNulls(write, search), write.writes.checksForeignKeys,
      found.rowCount > (search.retestedColumns.isEmpty ? 1 : 0)
    else { return nil }
    (self.write, self.search, self.found) = (write, search, found)
  }

  /// Whether a trigger's OLD must show what ON DELETE SET NULL has done for earlier rows.
  private static func triggersSeeNulls(_ write: RowwiseWrite, _ search: RowwisePlan.Search) -> Bool {
    guard !search.nullingKeys.isEmpty, write.hasMySQLTriggers else { return false }
    return write.session.image.triggers(of: write.plan.table.id).compactMap(\.trigger).contains {
      $0.firing != "D" && $0.kind.contains([.row, .delete])
    }
  }

  func run() async throws {
    if write.plan.isOneOfSeveral, !search.cascadesToItself { return try await runWithPendingActions() }
    if let skipped = try await countSkippedRows() {
      try await write.applyAll(found, search)
      write.outcome.affected -= skipped
      return
    }
    write.keepsKeysForEnd = false
    var (rows, remaining) = (found, found.rowCount)
    var (limit, retestedRows) = (Int64.max, 0)
    while rows.rowCount > 0 {
      let before = remaining
      try await write.forEachSlice(of: rows, search) { changes in
        for batch in try await batches(of: changes) where remaining > 0 {
          if batch.contains(where: write.exceedsLateLimit) { return }
          let present = try await existing(batch).prefix(remaining)
          guard !present.isEmpty else { continue }
          var current = try await withNullsOfActions(present)
          if retests, search.isLimited { limit = current[0].others.first?.integerValue ?? .max }
          if retests, search.isLimited ? remaining < found.rowCount : current.map(\.old) != present.map(\.old) {
            current = try await stillMatching(current, &retestedRows)
          }
          remaining -= current.count
          try await write.apply(current)
          try await write.finishRows(withKeys: true)
        }
      }
      if retests, found.rowCount - remaining < limit { try await refuseNewMatches() }
      // Other rows take the places within the LIMIT of those that are gone.
      guard search.isLimited, search.lateLimit == nil, remaining > 0, remaining < before else { return }
      rows = try await write.lockedRows(search, write.parameters)
    }
  }

  /// The actions of keys must wait for the statement's other tables, so this applies SET NULL to the triggers' OLD in advance.
  private func runWithPendingActions() async throws {
    guard let checks = write.plan.changes[.delete]?.checks else { return try await write.applyAll(found, search) }
    let (keys, table) = (try await foundKeys(checks), write.plan.table)
    // The pending actions need the former values of these columns.
    let referenced = Set(checks.referenced.flatMap(\.reference.key.referencedColumns))
    let parents = search.nullingKeys.map { key in
      key.referencedTableID == table.id && referenced.isDisjoint(with: Self.nulledColumns(of: key))
        ? ParentRows(.init(tableID: table.id, key: key), among: [keys], write.session.image) : nil
    }
    var (number, deleted) = (0, Set<Int>())
    try await write.forEachSlice(of: found, search) { changes in
      for var change in changes {
        guard let old = change.old else { continue }
        number += 1
        for (key, rows) in zip(search.nullingKeys, parents) {
          if deleted.isEmpty || key.columns.contains(where: { old[$0 - 1].isNull }) { continue }
          guard let rows else {
            throw SQLError(
              .featureNotSupported,
              "DELETE from several tables is not supported if foreign key \"\(key.name)\" may change the rows that a trigger sees",
              hint: "Delete from one table at a time.")
          }
          if rows.number(of: old).map(deleted.contains) == true { try await setNull(key, in: &change) }
        }
        let before = write.outcome.affected
        try await write.apply([change])
        if write.outcome.affected > before { deleted.insert(number) }
        try await write.finishRowForMySQL()
      }
    }
  }

  private func foundKeys(_ checks: ReferenceChecks) async throws -> CheckedKeys {
    var keys = CheckedKeys(checks)
    try await write.forEachSlice(of: found, search) { changes in
      for old in changes.compactMap(\.old) { keys.add(checks.values(of: old, old: old)[...]) }
    }
    return keys
  }

  private var changedMatches: SQLError {
    SQLError(
      .featureNotSupported,
      "this DELETE is not supported, because ON DELETE SET NULL changes which rows of \"\(write.plan.table.name)\" match its WHERE",
      hint: "Select the keys first, and delete the rows by key.")
  }

  private func stillMatching(_ changes: [RowwiseWrite.Change], _ retestedRows: inout Int) async throws -> [RowwiseWrite
    .Change]
  {
    guard retestedRows < Self.maximumRetestedRows else { throw changedMatches }
    var matches: [[StoredValue]] = []
    try await write.forEachSlice(of: write.lockedRows(search, write.parameters), search) {
      matches += $0.map(\.identity)
    }
    retestedRows += matches.count
    if search.isLimited, !matches.starts(with: changes.map(\.identity)) { throw changedMatches }
    let all = Set(matches)
    return changes.filter { all.contains($0.identity) }
  }

  /// Whether MariaDB still meets a row that matches only after SET NULL depends on the index that it scans.
  private func refuseNewMatches() async throws {
    try await write.forEachSlice(of: write.lockedRows(search, write.parameters), search) { changes in
      for old in changes.compactMap(\.old) where search.retestedColumns.contains(where: { old[$0].isNull }) {
        throw changedMatches
      }
    }
  }

  /// WHERE, triggers and RETURNING see what ON DELETE SET NULL has done to the rows since the search.
  private func withNullsOfActions(_ given: Changes) async throws -> [RowwiseWrite.Change] {
    var changes = Array(given)
    guard retests || write.hasTriggers || write.plan.returning != nil else { return changes }
    for key in search.nullingKeys {
      let values = given.map { change in key.columns.map { change.old?[$0 - 1] ?? StoredValue.null } }
      var keys = KeySet()
      for value in values where !value.contains(.null) { keys.insert(value) }
      let lost = try await ForeignKeyChecks(write.writes.keyAccess(write.scope))
        .unused(keys, .init(tableID: write.plan.table.id, key: key))
      for place in changes.indices where lost.contains(values[place]) {
        try await setNull(key, in: &changes[place])
      }
    }
    return changes
  }

  private static func nulledColumns(of key: ForeignKeyDefinition) -> [Int] {
    key.setColumns.isEmpty ? key.columns : key.setColumns
  }

  private func setNull(_ key: ForeignKeyDefinition, in change: inout RowwiseWrite.Change) async throws {
    for column in Self.nulledColumns(of: key) { change.old?[column - 1] = .null }
    guard let old = change.old, search.oldColumns.count == old.count, !search.regenerated.isEmpty else { return }
    let values = try await write.writes.expressions.evaluate(search.regenerated.map { $0.value.bound(old) })
    for (generated, value) in zip(search.regenerated, values) { change.old?[generated.column] = value }
  }

  /// The foreign keys whose cascades can reach the table.
  private func leadingBack(_ checks: ReferenceChecks) -> [ReferenceChecks.Reference] {
    checks.referenced.map(\.reference).filter { child in
      PlannedWrite.actions(following: [PlannedWrite(table: child.tableID, events: .delete)], in: write.session.image)
        .contains { $0.table == write.plan.table.id }
    }
  }

  /// For a large DELETE from a tree: how many of its rows the cascades of earlier ones remove. nil if it must go row by row.
  /// A DELETE from several tables prefers this too, because its key checks then wait for the other tables.
  private func countSkippedRows() async throws -> Int? {
    guard found.rowCount > Self.maximumSeparateRows || write.plan.isOneOfSeveral, !search.isLimited, !retests,
      !write.hasTriggers, !write.plan.isStepwise,
      write.plan.returning == nil, let checks = write.plan.changes[.delete]?.checks,
      case let ways = leadingBack(checks).filter({ $0.key.options.onDelete == .cascade }), ways.count == 1,
      ways[0].tableID == write.plan.table.id
    else { return nil }
    let keys = try await foundKeys(checks)
    return try await Subtrees(write.writes.keyAccess(write.scope)).countDescendants(among: keys, by: ways[0].key)
  }

  /// In each batch, no row's cascade can reach a later row.
  private func batches(of changes: [RowwiseWrite.Change]) async throws -> [Changes] {
    guard !write.hasTriggers, !write.plan.isStepwise, let checks = write.plan.changes[.delete]?.checks else {
      return changes.map { [$0] }
    }
    var keys = CheckedKeys(checks)
    for old in changes.compactMap(\.old) { keys.add(checks.values(of: old, old: old)[...]) }
    if let batches = batchesForSetNull(of: changes, keys) { return batches }
    let parents = try await ForeignKeyChecks(write.writes.keyAccess(write.scope))
      .referencedRows(of: keys, from: Set(leadingBack(checks).map(\.tableID)))
    let bounds = parents.union([0, changes.count]).sorted()
    return zip(bounds, bounds.dropFirst()).map { changes[$0..<$1] }
  }

  /// If only SET NULL leads back, a batch ends before the first row that refers to one of its rows. nil in other cases.
  private func batchesForSetNull(of changes: [RowwiseWrite.Change], _ keys: CheckedKeys) -> [Changes]? {
    let ways = leadingBack(keys.checks)
    let parents = ways.filter { $0.tableID == write.plan.table.id && $0.key.options.onDelete == .setNull }
      .compactMap { ParentRows($0, among: [keys], write.session.image) }
    guard !search.isLimited, !changes.isEmpty, parents.count == ways.count else { return nil }
    var (batches, start) = ([Changes](), 0)
    for (place, change) in changes.enumerated() {
      let numbers = parents.compactMap { change.old.flatMap($0.number) }
      guard numbers.contains(where: { (start..<place).contains($0 - 1) }) else { continue }
      batches.append(changes[start..<place])
      start = place
    }
    return batches + [changes[start...]]
  }

  /// Tablets only count the rows that they find, so a batch that has lost some is halved.
  private func existing(_ changes: Changes) async throws -> Changes {
    guard let target = search.rowLocks?.targets.first else { return changes }
    let byTablet = Dictionary(grouping: changes) { $0.leaf?.tabletID.rawValue ?? 0 }.sorted { $0.key < $1.key }
    let lookups = byTablet.compactMap { _, group in
      group[0].leaf.map {
        WriteFragment(
          fragment: target.lookup(in: $0), rows: group.map(\.key), kind: .rowLocks, strength: target.strength)
      }
    }
    var outcome = WriteOutcome(columnCount: 0)
    try await write.writes.writer.shards(write.scope).send(lookups, &outcome)
    if outcome.lookedUp == 0 { return [] }
    if outcome.lookedUp >= changes.count { return changes }
    let first = try await existing(changes.prefix(changes.count / 2))
    return try await first + existing(changes.dropFirst(changes.count / 2))
  }
}
