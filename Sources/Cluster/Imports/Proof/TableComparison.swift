import Synchronization

/// Compares the rows of tables, several at a time. The receiver must have the changes up to the snapshot, and no others.
final class TableComparison {
  /// It does not depend on the order of the rows. `Hasher` has a random key in each process.
  struct Checksum: Equatable {
    var rows: UInt64 = 0
    var sum: UInt64 = 0
    var bytes: UInt64 = 0

    mutating func add(_ hash: UInt64, rows count: UInt64 = 1) { (rows, sum) = (rows + count, sum &+ hash) }
  }

  struct Result {
    var total = Checksum()
    /// The smallest table first.
    var sizes: [(table: ImportedTable, bytes: UInt64)] = []
    /// Sorted by name.
    var differences: [(table: ImportedTable, text: String)] = []
  }

  /// The search for a row keeps about this many keys, and 2 to the power of `bucketBits` checksums.
  private static let maximumKeys: UInt64 = 20_000
  private static let bucketBits = 12
  private static let rowsPerReport: UInt64 = 8192

  private let control: ImportControl
  private let workers: Workers
  private let sides: [String]
  private let result = Mutex(Result())

  /// - Parameter sides: the names of the sender and the receiver.
  init(_ control: ImportControl, _ workers: Workers, sides: [String]) {
    (self.control, self.workers, self.sides) = (control, workers, sides)
  }

  func compare(_ tables: [ImportedTable]) throws -> Result {
    control.change { ($0.comparedRows, $0.tablesToCompare) = (0, UInt32(tables.count)) }
    defer { control.change { ($0.comparedRows, $0.tablesToCompare) = (0, 0) } }
    try workers.eachTable(tables) { [self] table, sender, receiver in
      let whole = table.withGeneratedValues
      let (sent, received) = (try checksum(whole, sender), try checksum(whole, receiver))
      result.withLock {
        $0.total.add(sent.sum, rows: sent.rows)
        $0.sizes.append((table, sent.bytes))
      }
      if sent != received {
        let counts = "\(sides[0]) has \(sent.rows) rows, \(sides[1]) \(received.rows)"
        var row = try differingRow(of: whole, [sender, receiver], among: max(sent.rows, received.rows))
        if try whole != table && checksum(table, sender) == checksum(table, receiver) {
          row +=
            " (only in a generated column: UPDATE such rows in \(sides[0]) to recompute it, or make it a plain column)"
        }
        let text = sent.rows == received.rows ? row : "\(row) (\(counts))"
        result.withLock { $0.differences.append((table, text)) }
      } else if let row = try sender.rowBeyondLimits(in: table, only: .disguised) {
        result.withLock { $0.differences.append((table, "\(row.text). \(ValueLimit.remedy)")) }
      }
      try control.advance { $0.tablesToCompare -= 1 }
    }
    return result.withLock {
      Result(
        total: $0.total, sizes: $0.sizes.sorted { ($0.bytes, $0.table.name) < ($1.bytes, $1.table.name) },
        differences: $0.differences.sorted { $0.table.text < $1.table.text })
    }
  }

  private static func hash(_ bytes: [UInt8]) -> UInt64 { UInt64(truncatingIfNeeded: bytes.keyedHash) }

  private func checksum(_ table: ImportedTable, _ database: any Database) throws -> Checksum {
    var result = Checksum()
    // Each side counts for half.
    try database.scanForComparison(table) { line, _ in
      result.add(Self.hash(line))
      result.bytes += UInt64(line.count)
      if result.rows % Self.rowsPerReport == 0 { try control.advance { $0.comparedRows += Self.rowsPerReport / 2 } }
    }
    control.change { $0.comparedRows += result.rows % Self.rowsPerReport / 2 }
    return result
  }

  /// Describes one row by its key.
  ///
  /// Each pass over the table sorts the rows into buckets by further bits of their keys' hashes, and keeps one bucket that differs.
  private func differingRow(of table: ImportedTable, _ databases: [any Database], among count: UInt64) throws -> String
  {
    guard !table.key.isEmpty else { return "the rows differ, and have no key to name them by" }
    let columns = table.stored
    var (count, bits, chosen) = (count, 0, UInt64(0))
    func scan(_ each: (_ side: Int, _ key: [UInt8], _ keyHash: UInt64, _ rowHash: UInt64) -> Void) throws {
      for (side, database) in databases.enumerated() {
        try database.scanForComparison(table) { line, fields in
          let key = database.keyText(fields(), of: table, columns: columns)
          if case let hash = Self.hash(key), hash & (1 << bits - 1) == chosen { each(side, key, hash, Self.hash(line)) }
        }
      }
    }
    let (empty, unstable) = ([Checksum(), Checksum()], "somebody else writes to it in \(sides[1])")
    while count > Self.maximumKeys, bits + Self.bucketBits < 64 {
      var buckets = Array(repeating: empty, count: 1 << Self.bucketBits)
      try scan { side, _, key, row in buckets[Int(key >> bits & (1 << Self.bucketBits - 1))][side].add(row) }
      guard let place = buckets.firstIndex(where: { $0[0] != $0[1] }) else { return unstable }
      (count, chosen) = (max(buckets[place][0].rows, buckets[place][1].rows), chosen | UInt64(place) << bits)
      bits += Self.bucketBits
    }
    var rows: [UInt64: (key: [UInt8], sums: [Checksum])] = [:]
    try scan { side, key, hash, row in
      rows[hash, default: (Array(key.prefix(ImportedTable.shownKeyBytes + 1)), empty)].sums[side].add(row)
    }
    guard
      let (key, sums) = rows.values.filter({ $0.sums[0] != $0.sums[1] }).min(by: {
        $0.key.lexicographicallyPrecedes($1.key)
      })
    else {
      return unstable
    }
    let fault = sums.firstIndex { $0.rows == 0 }.map { "is missing in \(sides[$0])" } ?? "differs"
    return "\(table.rowText(key: key)) \(fault)"
  }
}

extension ImportedTable {
  /// Reads the stored generated columns too, after the others. Each side computes them, and may get other values.
  fileprivate var withGeneratedValues: ImportedTable {
    guard case let generated = columns.filter({ $0.isGenerated && !$0.isVirtual }), !generated.isEmpty else {
      return self
    }
    // COPY reads them only through a query.
    var table = restricted(to: "true")
    table.columns = stored + generated
    for place in table.columns.indices { table.columns[place].isGenerated = false }
    return table
  }
}
