import EventLoop
import Metadata
import SQLPlanner
import SQLTypes

/// Enforces what a tablet cannot: deferrable keys, those that span the pieces of a table without a global index, NULLS NOT
/// DISTINCT, exclusion constraints, and keys whose values have several `Spellings`.
///
/// Written values are locked: by the tablet that has the row, and for the last four also at the tablet that is the value's home.
/// So no other transaction can commit a row with one of them, and it is enough to count the newest rows.
@LoopActor
package struct UniqueKeyChecks {
  typealias Value = [StoredValue]

  let access: any KeyAccess

  package init(_ access: any KeyAccess) { self.access = access }

  /// Checks what a statement has written, or notes it for the end of the transaction.
  package func check(_ keys: CheckedKeys) async throws(SQLError) {
    guard access.deferred != nil else { return }
    for (check, written) in zip(keys.checks.distinct, keys.distinct) where !written.keys.isEmpty {
      guard let index = access.image.indexes[check.key.indexID] else { continue }
      let values = try await values(of: check.key, index, written.keys)
      try await lock(values, index)
      guard check.isCounted else { continue }
      if let deferral = index.options.deferral,
        access.deferred?.defers(index.id, initially: deferral == .initiallyDeferred) == true
      {
        access.changeDeferred { $0.addNeeded(values, by: index.id) }
      } else {
        try await self.check(values, index)
      }
    }
  }

  /// Throws 23505 or 23P01 if a row with one of the values conflicts with another.
  func check(_ values: [Value], _ index: IndexDefinition) async throws(SQLError) {
    guard let table = access.image.tables[index.tableID] else { return }
    for (own, values) in byGlobalIndex(values, index, table) {
      guard let found = try await firstConflict(values, own) else { continue }
      access.note(RefusedRows(with: [found], in: index.parts.map(\.column), of: table))
      throw violation(found, index, table)
    }
  }

  /// Only partitions have global indexes. Pairs these with their values, and the table's index with the rest.
  private func byGlobalIndex(_ values: [Value], _ index: IndexDefinition, _ table: TableDefinition)
    -> [(IndexDefinition, [Value])]
  {
    guard table.partitioning != nil else { return [(index, values)] }
    let image = access.image
    let global = image.leaves(of: table.id).flatMap { GlobalIndexes(image).of(table: $0.id) }.map(\.index).filter {
      own in
      sequence(first: own) { $0.parentID.flatMap { image.indexes[$0] } }.contains { $0.id == index.id }
    }
    guard !global.isEmpty else { return [(index, values)] }
    let (tree, columns) = (PartitionTree(table.id, image: image), index.parts.map { $0.column - 1 })
    let partitions = Set(global.map(\.tableID))
    let groups = Dictionary(grouping: values) {
      tree.partition(of: $0, columns: columns).flatMap { partitions.contains($0) ? $0 : nil } ?? table.id
    }
    return (global + [index]).compactMap { own in groups[own.tableID].map { (own, $0) } }
  }

  private func firstConflict(_ values: [Value], _ index: IndexDefinition) async throws(SQLError) -> Value? {
    let suspects = try await self.values(values, withEntries: 2, index) ?? values
    for part in BoundKeyStatement.batches(suspects, of: access.batchSize) {
      let query = index.statement(.findViolation, keys: part)
      var found = try await access.newestRows(of: query).first
      if found != nil, access.image.needsGuard(index), !access.isRepeatableRead {
        _ = try await lockRows(part, index)
        found = try await access.newestRows(of: query).first
      }
      if let found { return found }
    }
    return nil
  }

  private func violation(_ found: Value, _ index: IndexDefinition, _ table: TableDefinition) -> SQLError {
    let (detail, schema) = (access.detail(for: table), access.image.schemas[table.schemaID]?.name)
    guard !index.options.isExclusion else {
      return SQLError(
        .exclusionViolation, "conflicting key value violates exclusion constraint \"\(index.name)\"",
        detail: detail?.conflict(index.parts, found, with: "existing key"), schema: schema, table: table.name,
        constraint: index.name)
    }
    let error = SQLError.duplicate(in: index, of: table, access.image)
    return detail?.explain(error, duplicate: found, of: index.parts) ?? error
  }

  // MARK: Values

  /// Those of the rows' values that can conflict without the tablet noticing it.
  func values(of key: UniqueKey, _ index: IndexDefinition, _ inputs: [[StoredValue]]) async throws(SQLError)
    -> [Value]
  {
    var values = inputs
    if let parts = key.parts {
      values = try await access.evaluate(inputs.map { row in parts.map { $0.bound(row) } })
    }
    if !key.nullsAreEqual {
      values.removeAll { $0.contains(.null) }
    } else if key.parts != nil {
      values = values.filter { $0.last != .null }.map { Array($0.dropLast()) }
    }
    let image = access.image
    guard index.isAlwaysUnique, !image.spansPieces(index) else { return values }
    if image.comparesByValue(index) {
      return values.filter { $0.contains(.null) || image.hasOtherSpellings($0, in: index) }
    }
    return key.nullsAreEqual ? values.filter { $0.contains(.null) } : values
  }

  /// Those of the values that have at least this many entries; nil if no global index can tell.
  func values(_ values: [Value], withEntries count: Int, _ index: IndexDefinition) async throws(SQLError) -> [Value]? {
    let image = access.image
    if image.comparesByValue(index), values.contains(where: { image.hasOtherSpellings($0, in: index) }) { return nil }
    return try await access.splitKeys(of: values, in: index).map {
      zip(values, $0).filter { $1.count >= count }.map(\.0)
    }
  }

  /// The same number for values that can conflict. Others that share one only wait for each other.
  func name(of value: Value, _ index: IndexDefinition, _ table: TableDefinition) -> UInt64 {
    let types = index.parts.map { table.type(of: $0).withoutDomain }
    let hashed = types.indices.filter { !index.options.isExclusion || index.options.exclusion[$0] == "=" }.map {
      (value[$0], types[$0])
    }
    .filter { !$1.holdsNames || !index.isUnique || !access.image.mixesNamesAndOIDs($1) }
    .flatMap { value, type -> [(StoredValue, SQLType)] in
      // The names of former keys must stay those that older nodes lock.
      guard type.hasSpellings, index.isUnique, !access.image.isFormerKey(index) else { return [(value, type)] }
      return Spellings(of: value, as: type).identity.map { ($0, .text) }
    }
    .filter { PartitionHash.isReliable(for: $1) && $1.stored.oid != SQLType.timetz.oid }
    return PartitionHash.hash(
      hashed.map(\.0) + [.integer(Int64(index.id.rawValue))], types: hashed.map(\.1) + [.int8])
  }

  /// Locks values at their homes, if the index is guarded.
  func lock(_ values: [Value], _ index: IndexDefinition) async throws(SQLError) {
    let index = access.image.indexOfEqualKeys(index)
    guard !values.isEmpty, let table = access.image.tables[index.tableID], access.image.needsGuard(index) else {
      return
    }
    try await access.lockValues(values.map { name(of: $0, index, table) }.sorted(), in: table)
  }

  /// Waits for those who take rows with these values out of the index, as they lock no value at its home. Returns whether a row stays.
  func lockRows(_ values: [Value], _ index: IndexDefinition) async throws(SQLError) -> Bool {
    try await !access.rows(of: index.statement(.lock, keys: values)).isEmpty
  }

  /// Locks the rows with these values of a unique index. Returns the values that have one.
  func lockEach(_ values: [Value], _ index: IndexDefinition) async throws(SQLError) -> Set<Value> {
    // An older key may have several rows for one value, so their number does not tell that each value has one.
    let isCounted =
      !access.image.isFormerKey(index)
      && !access.image.keyTypes(of: index).contains(where: access.image.mixesNamesAndOIDs)
    var found: Set<Value> = []
    for batch in BoundKeyStatement.batches(values, of: isCounted ? access.batchSize : 1) {
      let count = try await access.rows(of: index.statement(.lock, keys: batch)).count
      if count >= Set(batch).count {
        found.formUnion(batch)
      } else if count > 0 {
        var asked: Set<Value> = []
        for value in batch where asked.insert(value).inserted {
          if try await lockRows([value], index) { found.insert(value) }
        }
      }
    }
    return found
  }
}

extension IndexDefinition {
  func statement(_ purpose: KeyStatement.IndexPurpose, keys: [[StoredValue]]) -> BoundKeyStatement {
    BoundKeyStatement(.index(id, purpose), keys: keys)
  }
}
