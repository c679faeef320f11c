import Metadata
import MySQLValues
import SQLPlanner
import SQLTypes

// Finds the rows in the way of ON CONFLICT and REPLACE. No value is locked before a row is, as in every other write. So an answer
// may be outdated, which the insertion finds out.
extension UniqueKeyChecks {
  private struct Proposal {
    let key: UniqueKey
    let index: IndexDefinition
    let table: TableDefinition
    /// The places of the rows that belong to the table, and their values of the key's columns.
    let places: [Int]
    let inputs: [Value]
  }

  private func proposals(_ rows: [[StoredValue]], _ keys: [UniqueKey], _ plan: InsertPlan) throws(SQLError)
    -> [Proposal]
  {
    guard !keys.isEmpty else { return [] }
    let tables = try rows.map { (row) throws(SQLError) in
      plan.router.tree.leaves[try plan.router.leaf(for: row)].tableID
    }
    return keys.compactMap { key in
      guard let index = access.image.indexes[key.indexID], let table = access.image.tables[index.tableID] else {
        return nil
      }
      let places = rows.indices.filter { tables[$0] == table.id }
      let inputs = places.map { place in key.columns.map { rows[place][$0] } }
      return places.isEmpty ? nil : Proposal(key: key, index: index, table: table, places: places, inputs: inputs)
    }
  }

  /// nil if two of them may conflict with each other.
  private func distinctValues(of proposal: Proposal) async throws(SQLError) -> [Value]? {
    let values = try await values(of: proposal.key, proposal.index, proposal.inputs)
    return Set(values.map { name(of: $0, proposal.index, proposal.table) }).count == values.count ? values : nil
  }

  private func exist(_ values: [Value], _ index: IndexDefinition, _ purpose: KeyStatement.IndexPurpose = .findOne)
    async throws(SQLError) -> Bool
  {
    if let found = try await self.values(values, withEntries: purpose == .findOne ? 1 : 2, index) {
      return !found.isEmpty
    }
    return try await existInRows(values, index, purpose)
  }

  /// Each value that a row has, followed by the row's split key.
  private func locate(_ values: [Value], _ index: IndexDefinition, column: Int) async throws(SQLError) -> [Value] {
    guard let keys = try await access.splitKeys(of: values, in: index) else {
      return try await locateInRows(values, index, column: column)
    }
    return zip(values, keys).filter { !$1.isEmpty }.map { $0 + [$1[0]] }
  }

  /// For keys without a `pieceColumn`: whether ON CONFLICT applies to one of the rows, or could because of each other.
  ///
  /// - Parameter locks: false if the caller goes on to lock the row in the way.
  package func mayConflict(_ rows: [[StoredValue]], _ plan: InsertPlan, locks: Bool) async throws(SQLError) -> Bool {
    for proposal in try proposals(rows, plan.guardedKeys.filter { $0.pieceColumn == nil }, plan) {
      guard let values = try await distinctValues(of: proposal) else { return true }
      guard try await exist(values, proposal.index) else { continue }
      guard rows.count == 1, locks else { return true }
      // The row may be about to go, or be younger than the snapshot.
      if try await lockRows(values, proposal.index) { return true }
      guard !access.isRepeatableRead else {
        throw SQLError.concurrentUpdate
      }
    }
    return false
  }

  /// For the other keys: the rows that meet a stored or an earlier row in another piece, by their places, each with that
  /// leaf. nil if the keys of a row to update lead to different pieces, so that their order must decide.
  package func guests(among rows: [[StoredValue]], _ plan: InsertPlan) async throws(SQLError) -> [Int: Int]? {
    var names = [[(name: UInt64, column: Int)]](repeating: [], count: rows.count)
    var (stored, guests): ([UInt64: StoredValue], [Int: Int]) = ([:], [:])
    // A row's own piece sees the conflicts of local keys, so these matter only if there are guests.
    for keys in [plan.guardedKeys, plan.localKeys] where !keys.isEmpty {
      for proposal in try proposals(rows, keys, plan) {
        guard let column = proposal.key.pieceColumn else { continue }
        var values = proposal.inputs
        if let parts = proposal.key.parts {
          values = try await access.evaluate(values.map { row in parts.map { $0.bound(row) } })
        }
        for (place, value) in zip(proposal.places, values) where !value.contains(.null) {
          names[place].append((name(of: value, proposal.index, proposal.table), column))
        }
        for found in try await locate(values.filter { !$0.contains(.null) }, proposal.index, column: column) {
          stored[name(of: found, proposal.index, proposal.table)] = found.last
        }
      }
      var splitKeys = stored
      for (place, row) in rows.enumerated() {
        guard let column = names[place].first?.column else { continue }
        let met = names[place].compactMap { splitKeys[$0.name] }
        let leaves = try met.map { (key) throws(SQLError) in try plan.router.piece(for: row, withKey: key) }
        if plan.onConflict == .update, Set(leaves).count > 1 { return nil }
        guests[place] = try leaves.last == plan.router.leaf(for: row) ? nil : leaves.last
        for (name, _) in names[place] where leaves.isEmpty || plan.onConflict == .update {
          splitKeys[name] = met.last ?? row[column]
        }
      }
      if guests.isEmpty { break }
    }
    return guests
  }

  /// REPLACE: deletes the rows of all pieces that have a value of one of these rows, and returns their number. nil: the rows
  /// replace each other, and nothing was done.
  ///
  /// - Parameter generated: new values of AUTO_INCREMENT, which must replace no row.
  package func removeRows(inTheWayOf rows: [[StoredValue]], _ plan: InsertPlan, generated: Set<Int64>)
    async throws(SQLError) -> Int?
  {
    var deletes: [BoundKeyStatement] = []
    for proposal in try proposals(rows, plan.guardedKeys, plan) {
      guard var values = try await distinctValues(of: proposal) else { return nil }
      if let part = proposal.index.parts.firstIndex(where: { $0.column - 1 == plan.autoIncrement?.column }) {
        let isGenerated = { (value: Value) in value[part].integerValue.map(generated.contains) == true }
        guard try await !exist(values.filter(isGenerated), proposal.index) else {
          throw SQLError(
            .generatedValueTaken, "Rows keep taking the next values of AUTO_INCREMENT; repeat the statement")
        }
        values.removeAll(where: isGenerated)
      }
      values = try await self.values(values, withEntries: 1, proposal.index) ?? values
      deletes += BoundKeyStatement.batches(values, of: access.batchSize).map {
        proposal.index.statement(.delete, keys: $0)
      }
    }
    var count = 0
    for delete in deletes { count += try await access.write(delete) }
    return count
  }

  /// Takes the written values of the plan's `guardedKeys` out of the keys, and checks them now. False: one has a conflict.
  package func confirm(_ keys: inout CheckedKeys, _ plan: InsertPlan) async throws(SQLError) -> Bool {
    for (place, check) in keys.checks.distinct.enumerated() where !keys.distinct[place].keys.isEmpty {
      guard plan.guardedKeys.contains(where: { $0.indexID == check.key.indexID }),
        let index = access.image.indexes[check.key.indexID], index.options.deferral == nil
      else { continue }
      let values = try await values(of: check.key, index, keys.takeDistinct(at: place))
      try await lock(values, index)
      if try await exist(values, index, .findViolation) { return false }
    }
    return true
  }
}
