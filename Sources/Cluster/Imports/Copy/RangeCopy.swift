/// Copies ranges of a snapshot on one thread.
struct RangeCopy {
  private struct Batch {
    let target: any Database
    var lines: [UInt8] = []
    var rows: UInt64 = 0
  }

  /// Bounds the memory for a table that cannot be divided.
  private static let maximumHashes = 3_000_000
  private static let maximumKeyBytes = 32 << 20
  /// Each reads the whole table, so with more of them a new copy is faster.
  private static let maximumKeylessDeletes = 20
  private static let keysPerDelete = 500

  let source: any Database
  let target: any Database
  /// The cluster in PostgreSQL's dialect.
  let copyTarget: any Database
  let batchLimitBytes: Int
  let didLoad: (_ bytes: Int, _ rows: UInt64) throws -> Void

  /// Copies a range in which the cluster has no rows.
  ///
  /// - Returns: the number of its rows; nil if some have collided with outdated rows of other ranges.
  func load(_ range: ImportedTable, mayCollide: Bool) throws -> UInt64? {
    var isComplete = true
    let rows = try read(range, skipping: { _ in false }) {
      isComplete = try load($0, into: range, mayCollide: mayCollide) && isComplete
    }
    return isComplete ? rows : nil
  }

  /// Deletes the cluster's rows that the snapshot lacks, and loads the rows that the cluster lacks.
  ///
  /// - Returns: the number of the range's rows; nil if it still differs.
  func update(_ range: ImportedTable) throws -> UInt64? {
    // How many of the cluster's rows have each hash and no equal row in the snapshot.
    var unmatched: [Int: Int] = [:]
    func take(_ line: [UInt8]) -> Bool {
      guard case let hash = line.keyedHash, let count = unmatched.removeValue(forKey: hash) else { return false }
      if count > 1 { unmatched[hash] = count - 1 }
      return true
    }
    try target.export(range) { line, _ in
      if unmatched.count < Self.maximumHashes { unmatched[line.keyedHash, default: 0] += 1 }
    }
    guard unmatched.count < Self.maximumHashes else { return nil }
    // As far as memory allows, changed rows wait until their old versions are deleted.
    var (waiting, waitingBytes, isComplete) = ([Batch](), 0, true)
    let rows = try read(range, skipping: take) { batch in
      waitingBytes += batch.lines.count
      if !unmatched.isEmpty, waitingBytes <= TableRanges.rangeBytes { return waiting.append(batch) }
      isComplete = try load(batch, into: range, mayCollide: true) && isComplete
    }
    guard try unmatched.isEmpty || delete(from: range, where: take) else { return nil }
    for batch in waiting { isComplete = try load(batch, into: range, mayCollide: true) && isComplete }
    return isComplete ? rows : nil
  }

  /// - Returns: the number of rows, with the skipped ones.
  private func read(_ range: ImportedTable, skipping isSkipped: ([UInt8]) -> Bool, each: (Batch) throws -> Void) throws
    -> UInt64
  {
    let empty = [Batch(target: target), Batch(target: copyTarget)]
    let limits = empty.map { min(batchLimitBytes, $0.target.loadBytes) }
    var (batches, rows) = (empty, UInt64(0))
    try source.export(range) { line, isForCopy in
      rows += 1
      guard !isSkipped(line) else { return }
      let place = isForCopy ? 1 : 0
      batches[place].lines += line
      batches[place].rows += 1
      if batches[place].lines.count >= limits[place] { try each(exchange(&batches[place], with: empty[place])) }
    }
    for batch in batches where batch.rows > 0 { try each(batch) }
    return rows
  }

  private func load(_ batch: Batch, into table: ImportedTable, mayCollide: Bool) throws -> Bool {
    do { try batch.target.load(batch.lines, into: table) } catch let failure as ImportFailure {
      guard mayCollide, failure.cause == .duplicateKey else { throw failure }
      return false
    }
    try didLoad(batch.lines.count, batch.rows)
    return true
  }

  /// - Returns: whether exactly the outdated rows are gone.
  private func delete(from range: ImportedTable, where isOutdated: ([UInt8]) -> Bool) throws -> Bool {
    let columns = range.stored
    var (items, bytes) = ([[UInt8]](), 0)
    try target.rows(of: range, exportedAs: isOutdated) { row in
      guard bytes < Self.maximumKeyBytes else { return }
      let key = range.key.map { target.literal(row[$0], of: columns[$0]) }
      let item = key.isEmpty ? target.condition(forOneOf: row, in: range) : [40] + key.joined(separator: [44]) + [41]
      items.append(item)
      bytes += item.count + 40
    }
    guard bytes < Self.maximumKeyBytes else { return false }
    let start = Array("DELETE FROM \(target.ownRows(of: range)) ".utf8)
    if range.key.isEmpty {
      return try items.count <= Self.maximumKeylessDeletes && items.allSatisfy { try target.run(start + $0).count == 1 }
    }
    let list = start + "WHERE (\(range.key.map { target.quoted(columns[$0].name) }.joined(separator: ", "))) IN (".utf8
    return try stride(from: 0, to: items.count, by: Self.keysPerDelete).allSatisfy {
      let keys = items[$0...].prefix(Self.keysPerDelete)
      return try target.run(list + keys.joined(separator: [44]) + [41]).count == keys.count
    }
  }
}
